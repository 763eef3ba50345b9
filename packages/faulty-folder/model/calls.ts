/**
 * Names for the calls that change a disk, such as `fsync wal/*.log`. They are the same in every
 * run, and on real and simulated disks.
 */

export const callOperations = ['create', 'write', 'truncate', 'fsync', 'rename', 'remove'] as const;
export type CallOperation = (typeof callOperations)[number];

/** Stands for the predecessor of a process's first call. */
export const processStart = 'start';

/** The pattern that matches every call. */
export const anyCall = 'any';

/** The pattern of a call that no node has yet made after the same previous call. */
export const newCall = 'new';

/** The moment between two consecutive calls of a node. */
export interface CallGap {
  readonly before: string;
  /** In a pattern, any call if omitted. */
  readonly after?: string | undefined;
}

const isMixedCase = (word: string): boolean => /[a-z]/.test(word) && /.[A-Z]/.test(word);

/** Such as `currentEpoch` and `RocksDB`. */
const camelCase = /^[A-Za-z][a-z]{2,}(?:[A-Z][a-z]{2,})*(?:Id|DB)?$/;

function isGenerated(word: string): boolean {
  if (/\d/.test(word)) return /^[\da-f]+$/i.test(word) || isMixedCase(word);
  return (
    /^[a-f]{8,}$/i.test(word) || (word.length >= 6 && isMixedCase(word) && !camelCase.test(word))
  );
}

/** Replaces numbers, hashes and the random parts of temporary names by `*`. */
export const maskNames = (text: string): string =>
  text
    .replace(/tmp\w{6,}/g, 'tmp*')
    .replace(/[\da-z]+/gi, (word) => (isGenerated(word) ? '*' : word.replace(/\d+/g, '*')))
    .replace(/\*(?:[-_]?\*)+/g, '*');

/** Consecutive calls mostly concern one file. */
let latest = { path: '', masked: '.' };

/** `path` is relative to the data directory; for a rename, it is the new one. */
export function callName(operation: CallOperation, path: string): string {
  if (path !== latest.path) latest = { path, masked: maskNames(path) || '.' };
  return `${operation} ${latest.masked}`;
}

/** The pattern may contain a literal file name, or be only an operation, on any file. */
function callMatcher(pattern = anyCall): (call: string | undefined) => boolean {
  if (pattern === anyCall) return () => true;
  const masked = maskNames(pattern);
  if (callOperations.some((operation) => operation === pattern))
    return (call) => call?.startsWith(`${pattern} `) === true;
  return (call) => call === masked;
}

export function gapMatcher(pattern: CallGap): (gap: CallGap) => boolean {
  const [isBefore, isAfter] = [callMatcher(pattern.before), callMatcher(pattern.after)];
  return (gap) => isBefore(gap.before) && isAfter(gap.after);
}
