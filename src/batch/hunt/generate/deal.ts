/** Choices that cover all their values within a few seeds. */

import { independentStream, shuffle } from '#packages/core/random/random';

/**
 * Stratified sampling: the card at this turn, from a deck that is reshuffled whenever it runs out.
 * So every value occurs before any repeats, and decks with different names are independent.
 */
export function deal<T>(deck: readonly T[], turn: number, name: string): T {
  const random = independentStream(Math.floor(turn / deck.length), `deck/${name}`);
  return shuffle(random, deck)[turn % deck.length] as T;
}

/** Returns the integers from 0 to `length - 1`. */
export const upTo = (length: number): number[] => Array.from({ length }, (_, i) => i);
