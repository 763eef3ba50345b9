/** Places in the source, as keys and as text. */

import type { Place } from './types.ts';

const framesShown = 3;

export const placeKey = ({ file, line }: Place): string => `${file}:${line}`;

/** The shortest end of a path that no other has, which does not depend on the project's folder. */
function nameAmong(files: readonly string[], file: string): string {
  const all = file.split('/');
  const namesakes = files.map((one) => one.split('/')).filter((one) => one.at(-1) === all.at(-1));
  // Without the folders that they share, which include that of the project.
  const parts = all
    .slice(all.findIndex((part, i) => namesakes.some((one) => one[i] !== part)))
    .filter(Boolean);
  const ends = parts.map((_, i) => parts.slice(-1 - i).join('/'));
  const isUnique = (end: string): boolean =>
    files.every((other) => other === file || !`/${other}`.endsWith(`/${end}`));
  return ends.find(isUnique) ?? parts.join('/');
}

/** The names that are shown for files, by their paths. */
export type FileNames = ReadonlyMap<string, string>;

/** Names each file with only the folders that distinguish it from the others. */
export function fileNames(paths: readonly string[]): FileNames {
  const files = [...new Set(paths)];
  return new Map(files.map((file) => [file, nameAmong(files, file)]));
}

export const placeText = ({ file, line }: Place, names: FileNames): string =>
  `${names.get(file)}:${line}`;

/** Formats a stack as "raft.go:41 ← raft.go:97". A helper's callers show why it ran. */
export const stackText = (stack: readonly Place[], names: FileNames): string =>
  [...new Set(stack.map((place) => placeText(place, names)))].slice(0, framesShown).join(' ← ');
