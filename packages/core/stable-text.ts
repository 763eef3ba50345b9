/** Reduces an error message to what is the same in every occurrence of its bug. */

/** A file name and a line, such as `node.rs:455`, with or without a column. */
const sourcePlace =
  /(\b[\w-]+\.(?:rs|go|java|kt|scala|clj|py|rb|[cm]?[jt]s|[ch]|cc|[ch]pp|cs|erl|exs?|zig):\d+)(?::\d+)?/;

export const sourcePlacesIn = (text: string): string[] =>
  text.split(sourcePlace).filter((_, i) => i % 2 === 1);

const dateWords =
  /\b(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)\b/g;

const inputMax = 2000;

/** The digits of these are part of a name, also within an identifier such as `Crc32Mismatch`. */
const namesWithDigits =
  /crc(?:8|16|32|64)|sha(?:1|2|3|224|256|384|512)(?!\d)|md5|xxh(?:ash)?\d+|blake[23]|adler32|murmur[23]|fnv\d+|aes\d{3}|ed25519|x509|utf(?:8|16|32)|base(?:32|58|64)|lz4|ext[234]|ipv[46]|http[123]|sqlite3|(?:int|float)(?:8|16|32|64)|(?:^|_)[iuf](?:8|16|32|64|128)$|phase_?[123]|^p[12][ab]$|_v\d$|^v\d(?=[a-z]{4})/gi;

/** A number after its label, or a code such as `E1001`. Dates and times look similar. */
const errorCode = new RegExp(
  [
    /\b(?:os error|[eE]rrno|(?:\w+_)?code|\w*Code|[sS]tatus|signal|rc|SQLSTATE)[ :=(]{1,3}-?(?:0x[\da-fA-F]{1,8}|\d{1,5})\b(?![-.:/]\d)/,
    /\b[eE]rr(?:or)?(?:[ =(]|: )-?\d{1,5}(?=$|[),;\]]|: | \()/,
    /\bE(?:RR(?:OR)?)?[-_]?\d{2,5}\b(?! \d\d:|[-.:/]\d)/,
    /\b(?:SHA|CRC|UTF|sha|crc|utf)-\d{1,3}\b/,
    // The only place that a binary without symbols has.
    /(?<= at [\w.-]{1,99})\+0x[\da-f]+$/,
  ]
    .map(({ source }) => source)
    .join('|')
    .replace(/.*/, '($&)'),
);

/** The fields of a dumped error that tell its kind. */
const errorFields =
  /\b(?:(?:kind|code|errno|error|source|cause|reason): -?\w+|(?:kind|code|error|reason|message|msg): "[^"{}\\]*")/g;

const isValue = (word: string): boolean => /\d/.test(word.replace(namesWithDigits, ''));

/** A value may be a node, a key, an index, an address or a time. A list of them has any length. */
const withoutValues = (text: string): string =>
  text
    .replace(dateWords, '0')
    .replace(/\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b/g, '0')
    .replace(/[\wµ]+/g, (word) => (isValue(word) ? 'N' : word))
    .replace(/"N"|(?<!\w)-N\b/g, 'N')
    .replace(/\bN(?:[-+.,:/ ]+N\b)+/g, 'N');

/** Changes the text between the matches of a pattern, and keeps the pattern's one group. */
const outside = (pattern: RegExp, text: string, change: (part: string) => string): string =>
  text
    .split(pattern)
    .map((part, i) => (i % 2 === 0 ? change(part) : part))
    .join('');

/** Where the place identifies the bug, a dumped structure only varies. */
const withoutDump = (text: string): string =>
  sourcePlace.test(text) || text.includes(', ...}')
    ? text.replace(
        /(?<=.)\{.*\}/,
        (dump) => `{${[...new Set(dump.match(errorFields)), '...'].join(', ')}}`,
      )
    : text;

/** The other fields of a structured log line describe the occasion. */
function messageOf(line: string): string {
  if (!line.startsWith('{')) return line;
  const fields = [...line.matchAll(/"(?:msg|message|error)": ?"((?:[^"\\]|\\.)*)/g)];
  return fields.map(([, text]) => text).join(': ') || line;
}

/** The source line that wrote a structured log line, as one field or as a file and a number. */
function callerOf(line: string): string | undefined {
  if (!line.startsWith('{')) return undefined;
  const [, number] = /"(?:line|lineno|line_number)": ?(\d+)/.exec(line) ?? [];
  const fields = line.matchAll(/"(?:caller|source|file|filename|pathname)": ?"([^"]*)"/g);
  return [...fields].flatMap(([, text = '']) => sourcePlacesIn(`${text}:${number ?? ''}`))[0];
}

/**
 * Text that a terminal prints unchanged, and that a file of known failures can hold: there, `#` and
 * `|` end a signature.
 */
export const asLine = (text = ''): string => text.replace(/[\p{C}\ufffd\s#|]+/gu, ' ').trim();

/**
 * One line, with `N` for every value. Source lines, error codes and error kinds tell bugs apart.
 */
export function stableText(text: string): string {
  const line = text.slice(0, inputMax);
  const message = asLine(messageOf(line))
    .replace(/(?<=^|[ "'(=])(?:file:\/\/)?\/(?:[^ /"'()]+\/)+/g, '')
    .replace(/, left: .*, right: .*(?= \((?:\S+, in )?\S+:\d+\)$)/, '');
  const brief = withoutDump(message);
  const stable = (part: string) => outside(errorCode, part, withoutValues);
  const caller = messageOf(line) === line ? undefined : callerOf(line);
  return outside(sourcePlace, brief, stable).trim() + (caller ? ` (logged at ${caller})` : '');
}

/** Whether a crash is the recorded one, whose source line an edit may have moved. */
export function isSameCrash(signature: string, recorded: string): boolean {
  const withoutLines = (text: string): string =>
    text.replace(/(?<=\.[a-z]+):\d+|(?<=\+)0x[\da-f]+$/g, '');
  return withoutLines(signature) === withoutLines(recorded);
}

/** What the kernel, a shell or the simulator says about any crash. */
const genericWords =
  /\S+: line N\b|\bthread (?:".*"|N)|\S+\+N$|\b(?:exit (?:code|status)|segmentation fault|bus error|illegal instruction|floating point exception|core dumped|no reason known|aborted|killed|terminated|signal|panic|fatal|error|by|at|in|N)\b/gi;

/**
 * Whether a crash has neither a message nor a place, so that unrelated bugs share its signature.
 */
export const isAnonymousCrash = (signature: string): boolean =>
  signature.startsWith('crash:') &&
  !/\p{L}/u.test(
    signature
      .slice('crash:'.length)
      // Bash appends the command.
      .replace(
        /(: line N:? (?:Segmentation fault|Aborted|Bus error|Illegal instruction|Killed)).*/,
        '$1',
      )
      .replace(/\bSIG[A-Z\d]+\b/g, '')
      .replace(genericWords, ''),
  );
