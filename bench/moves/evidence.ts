/** Searches the episodes of a bug for evidence that it needs a certain move. */

import { mixName } from '#src/sim/mix';
import { type Fork, intercepted } from './fork.ts';
import type { Subject, Suspect, Test } from './subject.ts';

export interface Evidence {
  readonly bug: string;
  /** The seed of the test whose episode was forked. */
  readonly seed: number;
  readonly failuresWith: string;
  readonly failuresWithout: string;
}

interface Search {
  readonly firstSeed: number;
  readonly episodes: number;
  /** The hunt's kinds of fault, if they are not the default ones. */
  readonly nemesis?: readonly string[] | undefined;
}

const episodesPerTest = 10;

/** The search of a bug ends after this many failing episodes. */
const failuresMax = 300;

/**
 * The uses of a move at which an episode is forked. The last three are the likeliest causes of its
 * failure, and a fork at the first compares it with episodes that lack the move altogether.
 */
const usesToTry = (uses: number): Set<number> =>
  new Set([uses, uses - 1, uses - 2, 1].filter((use) => use >= 1));

/**
 * A fork must pass these stages, each on new continuations. The early ones reject most forks
 * cheaply. Only the last is reported, and a move without effect passes it less than once in 1000.
 */
const stages = [
  { continuations: 1, fewestWith: 1, mostWithout: 0 },
  { continuations: 4, fewestWith: 2, mostWithout: 0 },
  { continuations: 40, fewestWith: 14, mostWithout: 2 },
];

type Point = Pick<Fork, 'move' | 'use'>;

/** Returns the failure counts with and without the move, if they pass all stages. */
async function compareAt(test: Test, episodeSeed: number, point: Point) {
  let first = 0;
  async function failures(count: number, skips: boolean): Promise<Suspect[]> {
    const suspects: Suspect[] = [];
    for (let continuation = first; continuation < first + count; continuation += 1) {
      const fork = { ...point, skips, continuation };
      const { result } = await intercepted(() => test.search(episodeSeed), fork);
      if (result) suspects.push(result);
    }
    return suspects;
  }
  let counts: Pick<Evidence, 'failuresWith' | 'failuresWithout'> | undefined;
  for (const { continuations, fewestWith, mostWithout } of stages) {
    const without = await failures(continuations, true);
    if (without.length > mostWithout) return undefined;
    const withMove = await failures(continuations, false);
    if (withMove.length < fewestWith) return undefined;
    counts = {
      failuresWith: `${withMove.length} of ${continuations}`,
      failuresWithout: `${without.length} of ${continuations}`,
    };
    first += continuations;
  }
  return counts;
}

async function compareUses(test: Test, episodeSeed: number, move: string, uses: number) {
  for (const use of usesToTry(uses)) {
    const counts = await compareAt(test, episodeSeed, { move, use });
    if (counts) return counts;
  }
  return undefined;
}

/** Returns the first evidence that the bug needs the move. */
export async function findEvidence(
  subject: Subject,
  move: string,
  { firstSeed, episodes, nemesis }: Search,
): Promise<Evidence | undefined> {
  let failures = 0;
  for (let seed = firstSeed; seed < firstSeed + episodes / episodesPerTest; seed += 1) {
    const test = subject.testOf(seed, nemesis);
    for (let i = 0; test && i < episodesPerTest && failures < failuresMax; i += 1) {
      const episodeSeed = mixName(seed, `episode/${i}`);
      if (!test.enables(episodeSeed, move)) continue;
      const { result: suspect, uses } = await intercepted(() => test.search(episodeSeed));
      if (suspect === undefined || !uses.has(move)) continue;
      failures += 1;
      const counts = await compareUses(test, episodeSeed, move, uses.get(move) ?? 0);
      if (counts && (await test.confirms(suspect))) return { bug: subject.bug, seed, ...counts };
    }
  }
  return undefined;
}
