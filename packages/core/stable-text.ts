/** Reduces an error message to what is the same in every occurrence of its bug. */

/** A file name and a line, such as `node.rs:455`, with or without a column. */
const sourcePlace =
  /(\b[\w-]+\.(?:rs|go|java|kt|scala|clj|py|rb|[cm]?[jt]s|[ch]|cc|[ch]pp|cs|erl|exs?|zig):\d+)(?::\d+)?/;

const dateWords =
  /\b(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)\b/g;

const inputMax = 2000;

/** Any word with a digit may be a node, a key, an index, an address or a time. A list of them has any length. */
const withoutValues = (text: string): string =>
  text
    .replace(dateWords, '0')
    .replace(/\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b/g, '0')
    .replace(/[\wµ]+/g, (word) => (/\d/.test(word) ? 'N' : word))
    .replace(/"N"|(?<!\w)-N\b/g, 'N')
    .replace(/\bN(?:[-+.,:/ ]+N\b)+/g, 'N');

/** The other fields of a structured log line describe the occasion. */
function messageOf(line: string): string {
  if (!line.startsWith('{')) return line;
  const fields = [...line.matchAll(/"(?:msg|message|error)": ?"((?:[^"\\]|\\.)*)/g)];
  return fields.map(([, text]) => text).join(': ') || line;
}

/** Text that a terminal prints unchanged, and that a file of known failures can hold: there, `#` and `|` end a signature. */
export const asLine = (text = ''): string => text.replace(/[\p{C}\ufffd\s#|]+/gu, ' ').trim();

/** One line, with `N` for every value. Source lines stay: they tell two failed `unwrap` calls of one file apart. */
export function stableText(text: string): string {
  const message = asLine(messageOf(text.slice(0, inputMax)))
    .replace(/(?<=^|[ "'(=])(?:file:\/\/)?\/(?:[^ /"'()]+\/)+/g, '')
    .replace(/, left: .*, right: .*(?= \(\S+:\d+\)$)/, '');
  // The place identifies the bug, and a dumped structure varies.
  const brief = sourcePlace.test(message) ? message.replace(/(?<=.)\{.*\}/, '{...}') : message;
  return brief
    .split(sourcePlace)
    .map((part, i) => (i % 2 === 0 ? withoutValues(part) : part))
    .join('')
    .trim();
}
