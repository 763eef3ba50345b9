/** Detects the format of a history from its beginning. */

import type { Mapping } from './field-map.ts';
import { isLogged } from './jepsen-log.ts';
import type { HistoryFormat } from './reader.ts';
import { plumeEvent } from './sessions.ts';
import { headerOf } from './table.ts';

/** Large, because a log may begin with many lines that are not operations. */
export const sniffedLength = 1 << 23;

/** The prefix that is searched for the first value. */
const headLength = 1 << 16;

const blankOrComment = /^(?:\s+|(?:;|\/\/|#(?=\s))[^\n]*(?:\n|$))+/;

/** How each format begins, after whitespace and comments. */
const signatures: readonly (readonly [RegExp, HistoryFormat])[] = [
  // A list of sessions, by itself or in a document.
  [
    /^(?:\{[^[]*"data"\s*:\s*)?\[\s*(?:\[\s*\]\s*,\s*)*\[\s*\{\s*"(?:events|committed|success)"/,
    'dbcop',
  ],
  // An object that continues on the next line.
  [/^\{\s*(?:"[^\n]*)?\n\s*["}]/, 'json'],
  // The same, where a list or an object opens at the end of the first line.
  [/^\{\s*"[^\n]*[[{:][ \t\r]*\n/, 'json'],
  [/^\{\s*["'}]/, 'jsonl'],
  // Single quotes mean a Python repr, for which the JSON reader has advice.
  [/^\[\s*(?:[[\]]|\{\s*["'}])/, 'json'],
  [/^\{\s*:(?=[^\n]*:f :(?:get|put|append)\b)(?=[^\n]*:key\s)/, 'porcupine-kv'],
  [/^[[(]?\s*(?:\{\s*[:#^]|#[A-Za-z:]|\^[:{"A-Za-z]|[()])/, 'edn'],
];

const extensions: readonly (readonly [RegExp, HistoryFormat])[] = [
  [/\.(?:jsonl|ndjson)$/i, 'jsonl'],
  [/\.json$/i, 'json'],
  [/\.edn$/i, 'edn'],
  [/\.log$/i, 'jepsen-log'],
  [/\.[ct]sv$/i, 'csv'],
];

const byName = (file: string): HistoryFormat | undefined => {
  const unpacked = file.replace(/\.(?:gz|zst|zstd)$/i, '');
  return extensions.find(([pattern]) => pattern.test(unpacked))?.[1];
};

/**
 * Whether the first line ends with a comma inside of its object, as in `{"operations": [{...},`.
 */
function staysOpen(head: string): boolean {
  const [line = ''] = head.split('\n', 1);
  const bare = line.replaceAll(/"(?:[^"\\]|\\.)*"/g, '').trimEnd();
  return bare.endsWith(',') && bare.split('{').length > bare.split('}').length;
}

function byContent(text: string, mapping?: Mapping): HistoryFormat | undefined {
  const head = text.slice(0, headLength).replace(blankOrComment, '');
  const matched = signatures.find(([pattern]) => pattern.test(head))?.[1];
  if (matched === 'jsonl' && staysOpen(head)) return 'json';
  if (matched !== undefined) return matched;
  for (const line of text.split('\n')) {
    if (plumeEvent.test(line)) return 'plume';
    if (isLogged(line)) return 'jepsen-log';
    // JSON lines after a title line, which the reader will report.
    if (/^\{\s*"/.test(line)) return 'jsonl';
    if (headerOf(line, mapping) !== undefined) return 'csv';
  }
  return undefined;
}

/**
 * The format of a text from its beginning, by content or else by file name. Undefined if more text
 * is needed.
 */
export function formatOf(
  file: string,
  text: string,
  isComplete: boolean,
  mapping?: Mapping,
): HistoryFormat | 'unknown' | undefined {
  const named = byName(file);
  // Wait for a complete first line.
  const found =
    isComplete || text.includes('\n', 1) || text.length > headLength
      ? byContent(text, mapping)
      : undefined;
  // Maps with keys are EDN too: the name decides.
  if (found === 'porcupine-kv' && named === 'edn') return named;
  if (found !== undefined) return found;
  return isComplete || text.length > sniffedLength ? (named ?? 'unknown') : undefined;
}
