/** Places in the source, as keys and as text. */

import type { Place } from './types.ts';

const framesShown = 3;

export const placeKey = ({ file, line }: Place): string => `${file}:${line}`;

const placeText = ({ file, line }: Place): string => `${file.split('/').at(-1)}:${line}`;

/** Such as "raft.go:41 ← raft.go:97". A helper's callers show why it ran. */
export const stackText = (stack: readonly Place[]): string =>
  [...new Set(stack.map(placeText))].slice(0, framesShown).join(' ← ');
