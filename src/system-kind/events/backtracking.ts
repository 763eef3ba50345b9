/**
 * Detects catastrophic backtracking without running the pattern. A backtracking matcher tries every
 * path through the pattern's position automaton, so its cost is the automaton's ambiguity.
 */

import type { AST } from '@eslint-community/regexpp';
import { parseRegExp } from './regex-syntax.ts';

interface Position {
  readonly id: number;
  /** A bit for each character of the alphabet. */
  readonly accepts: bigint;
  /** With one entry for each way to get there. */
  readonly next: Position[];
}

interface Fragment {
  readonly first: readonly Position[];
  readonly last: readonly Position[];
  readonly isNullable: boolean;
}

const empty: Fragment = { first: [], last: [], isNullable: true };

/** A larger bound counts as none. */
const maxCopies = 64;
/** Positions, edges and copies. */
const maxSize = 4000;

class Automaton {
  readonly positions: Position[] = [];
  readonly alphabet: readonly string[];
  size = 0;
  readonly #flags: string;

  constructor(pattern: RegExp) {
    const latin1 = Array.from({ length: 256 }, (_, code) => String.fromCharCode(code));
    this.alphabet = [...new Set([...latin1, ...Array.from(pattern.source)])];
    this.#flags = pattern.flags;
    this.#choice(parseRegExp(pattern).alternatives);
  }

  #choice(alternatives: readonly AST.Alternative[]): Fragment {
    const parts = alternatives.map(({ elements }) =>
      elements.reduce((a, element) => this.#join(a, this.#term(element)), empty),
    );
    return {
      first: parts.flatMap(({ first }) => first),
      last: parts.flatMap(({ last }) => last),
      isNullable: parts.some(({ isNullable }) => isNullable),
    };
  }

  #join(a: Fragment, b: Fragment): Fragment {
    this.size += a.last.length * b.first.length;
    for (const { next } of a.last) next.push(...b.first);
    return {
      first: a.isNullable ? [...a.first, ...b.first] : a.first,
      last: b.isNullable ? [...a.last, ...b.last] : b.last,
      isNullable: a.isNullable && b.isNullable,
    };
  }

  #term(term: AST.Element): Fragment {
    const { element, min, max } =
      term.type === 'Quantifier' ? term : { element: term, min: 1, max: 1 };
    const isLoop = max > maxCopies;
    let rest = empty;
    for (let copy = isLoop ? 1 : max; copy > 0 && ++this.size <= maxSize; copy -= 1) {
      const one =
        'alternatives' in element ? this.#choice(element.alternatives) : this.#position(element);
      if (isLoop) this.#join(one, one);
      rest = this.#join(one, rest);
      if (copy > min) rest = { ...rest, isNullable: true };
    }
    return element.type === 'Assertion' ? empty : rest;
  }

  #position({ type, raw }: AST.Element): Fragment {
    // The backslash of an incomplete \c stands for itself.
    const source = type === 'Backreference' ? '.' : raw.replace(/^\\$/, '\\\\');
    const pattern = new RegExp(source, this.#flags);
    const accepts = BigInt(`0b${this.alphabet.map((one) => Number(pattern.test(one))).join('')}`);
    const position = { id: this.positions.length, accepts, next: [] };
    this.positions.push(position);
    return { first: [position], last: [position], isNullable: false };
  }
}

/** Whether two different paths lead from a position back to it on the same text. */
function hasAmbiguousLoop(start: Position): boolean {
  const keyOf = (a: Position, b: Position, hasForked: boolean): number =>
    (a.id * maxSize + b.id) * 2 + Number(hasForked);
  const pairs = new Map<number, readonly [Position, Position, boolean]>([
    [-1, [start, start, false]],
  ]);
  for (const [a, b, hasForked] of pairs.values()) {
    for (const [i, p] of a.next.entries()) {
      for (const [j, q] of b.next.entries()) {
        const forks = hasForked || i !== j;
        if (p.accepts & q.accepts) pairs.set(keyOf(p, q, forks), [p, q, forks]);
      }
    }
    if (pairs.has(keyOf(start, start, true))) return true;
  }
  return false;
}

/** Four consecutive loops that all match the repeated text exceed this, and three do not. */
const pumping = { repeats: 200, maxPaths: 1e6, maxWordLength: 4 };

/** Counts the paths on a word, one bit per character, that is repeated many times. */
function isSlowOn(word: readonly bigint[], positions: readonly Position[]): boolean {
  let paths = new Map(positions.map((one) => [one, 1]));
  for (let step = 0; step < pumping.repeats * word.length && paths.size > 0; step += 1) {
    const character = word[step % word.length] ?? 0n;
    const after = new Map<Position, number>();
    for (const [{ next }, count] of paths) {
      if (count > pumping.maxPaths) return true;
      for (const one of next)
        if (one.accepts & character) after.set(one, (after.get(one) ?? 0) + count);
    }
    paths = after;
  }
  return false;
}

/** Single characters, and the short words that the pattern spells more than twice. */
function wordsOf({ positions, alphabet }: Automaton): bigint[][] {
  const bits = alphabet.map((_, bit) => 1n << BigInt(bit));
  const characters = Map.groupBy(bits, (bit) =>
    positions.map(({ accepts }) => Number((accepts & bit) > 0n)).join(''),
  );
  const spelled = positions.map(({ accepts }) => accepts & -accepts);
  const words = spelled.flatMap((_, from) =>
    Array.from({ length: pumping.maxWordLength - 1 }, (_, more) =>
      spelled.slice(from, from + 2 + more),
    ),
  );
  return [
    ...characters.values().map((alike) => alike.slice(0, 1)),
    ...Map.groupBy(words, String)
      .values()
      .flatMap((same) => same.slice(2, 3)),
  ];
}

/** Continues a sentence about the pattern. */
export function backtrackingProblem(pattern: RegExp): string | undefined {
  const automaton = new Automaton(pattern);
  const { positions, size } = automaton;
  if (size > maxSize) return 'is too complex; replace counted repetitions with + or *';
  const isSlow = wordsOf(automaton).some((word) => isSlowOn(word, positions));
  // Every cycle has an edge that does not lead forward.
  const loops = positions.filter(({ id, next }) => next.some((one) => one.id <= id));
  if (!isSlow && !loops.some(hasAmbiguousLoop)) return undefined;
  return 'can backtrack catastrophically: its repetitions match the same text in many ways; avoid nested ones such as (\\w+)*, and prefer \\S+ to .*';
}
