/**
 * Placeholders such as `{client.port}` and `{key|base64}`, and command lines, as YAML adapters have
 * them.
 */

const placeholder = /(\$?)\{([\p{L}_][\p{L}\p{N}_.-]*)((?:\|[\w-]*)*)\}/gu;

export const filters: ReadonlyMap<string, (text: string) => string> = new Map([
  ['base64', (text: string) => Buffer.from(text).toString('base64')],
  ['hex', (text: string) => Buffer.from(text).toString('hex')],
  ['json', (text: string) => JSON.stringify(text)],
  ['url', (text: string) => encodeURIComponent(text)],
  ['raw', (text: string) => text],
  // Only a structured body has types: see `isNumberPlaceholder`.
  ['number', (text: string) => text],
]);

export interface Placeholder {
  readonly name: string;
  readonly filters: readonly string[];
  /** `${NAME}` is left to a shell, unless NAME is a placeholder. */
  readonly mayBeVariable: boolean;
}

/** Returns the value of a placeholder; undefined leaves it as it is. */
export type Values = (name: string, mayBeVariable?: boolean) => string | undefined;

export const placeholdersIn = (text: string): readonly Placeholder[] =>
  [...text.matchAll(placeholder)].map(([, dollar, name = '', chain = '']) => ({
    name,
    filters: chain.split('|').slice(1),
    mayBeVariable: dollar === '$',
  }));

/** Whether the text is one placeholder whose last filter is `number`. */
export function isNumberPlaceholder(text: string): boolean {
  if (!text.endsWith('|number}')) return false;
  const [before, dollar, , , ...after] = partsOf(text);
  return before === '' && dollar === '' && after.length === 1 && after[0] === '';
}

/**
 * `inUrl`: values are percent-encoded, unless their last filter is `url` or `raw`. Values are never
 * scanned for placeholders.
 */
export function filled(text: string, values: Values, inUrl = false): string {
  if (!text.includes('{')) return text;
  const parts = partsOf(text);
  let result = parts[0] ?? '';
  for (let at = 1; at < parts.length; at += 4) {
    const [dollar, name = '', chain = ''] = [parts[at], parts[at + 1], parts[at + 2]];
    const value = name === 'lbrace' ? '{' : values(name, dollar === '$');
    const inserted = value === undefined ? `{${name}${chain}}` : filtered(value, chain, inUrl);
    result += `${dollar}${inserted}${parts[at + 3]}`;
  }
  return result;
}

function filtered(value: string, chain: string, inUrl: boolean): string {
  if (chain === '') return inUrl ? encodeURIComponent(value) : value;
  const names = chain.split('|').slice(1);
  if (inUrl && !['url', 'raw'].includes(names.at(-1) ?? '')) names.push('url');
  return names.reduce((result, one) => filters.get(one)?.(result) ?? result, value);
}

/** An adapter has few templates, and every request fills some. */
const parsed = new Map<string, readonly string[]>();

/** Literal text, and then for each placeholder its three groups and the text after it. */
function partsOf(text: string): readonly string[] {
  let parts = parsed.get(text);
  if (parts === undefined) {
    parts = text.split(placeholder);
    parsed.set(text, parts);
  }
  return parts;
}

const token = /'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(\n)|\\([\s"'\\])|(\s+)|(["'])|([^\s"'\\]+|.)/gs;

/**
 * Splits a command line as a POSIX shell does, without expanding anything. Unlike there, a
 * backslash before an ordinary character stays, so that Windows paths work. Throws RangeError for a
 * quote that is not closed.
 */
export function wordsOf(line: string): readonly string[] {
  const words: string[] = [];
  let word: string | undefined;
  for (const [, single, double, continued, escaped, space, open, plain] of line.matchAll(token)) {
    if (open !== undefined) throw new RangeError(`has a ${open} that is never closed`);
    if (space !== undefined) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else if (continued === undefined) {
      word = (word ?? '') + (single ?? double?.replace(/\\(["\\$`])/g, '$1') ?? escaped ?? plain);
    }
  }
  return word === undefined ? words : [...words, word];
}

export function isCommandLine(line: string): boolean {
  try {
    return wordsOf(line).length > 0;
  } catch {
    return false;
  }
}
