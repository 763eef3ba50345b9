/** Estimates cheaply whether the nodes' output would fail a test. */

import { stripVTControlCharacters } from 'node:util';
import { fatalKindOf } from '#packages/core/fatal-lines';
import type { Setup } from './setup.ts';

/** Returns a predicate that tells whether any line of a text is fatal. */
export function fatalOutputTest({ logs }: Setup): (text: string) => boolean {
  const fatal = logs.fatal.map((parts) => new RegExp(...parts));
  const ignore = logs.ignore.map((parts) => new RegExp(...parts));
  const isFatal = (line: string): boolean =>
    (fatalKindOf(line) !== undefined || fatal.some((one) => one.test(line))) &&
    !ignore.some((one) => one.test(line));
  return (text) => stripVTControlCharacters(text).split('\n').some(isFatal);
}
