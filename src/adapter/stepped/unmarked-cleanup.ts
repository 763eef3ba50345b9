/** Recognizes glue from before the marks of `output-marks.ts`. */

import { existsSync, readFileSync } from 'node:fs';
import { copiesOfAdapter } from '../sdk/find.ts';
import { stampOf } from '../sdk/stamp.ts';
import { crashedNode, outputMark } from './output-marks.ts';

/**
 * Whether the glue of this adapter runs the destructors or `finally` blocks of a crashed node, but
 * does not mark their output. That of Python and Rust did so until 0.9.0, when copies had no stamp.
 */
export function hasUnmarkedCleanup(file: string): boolean {
  if (!existsSync(file)) return false;
  const texts = copiesOfAdapter(file)
    .filter(({ age, path }) => age === 'old' && /\.(?:py|rs)$/.test(path))
    .map(({ path }) => readFileSync(path, 'utf8'));
  const mark = outputMark(crashedNode).trimEnd();
  return texts.some((text) => !stampOf(text)) && !texts.some((text) => text.includes(mark));
}
