/**
 * Intercepts the adversary's moves and probes in this process, to count their uses in an episode
 * and to fork it at one of them. An episode is deterministic, so a second run reaches the same use.
 */

import { type MoveContext, moves } from '#src/adapter/stepped/explorer/moves';
import { probes } from '#src/adapter/stepped/explorer/probes';

/** A point at which an episode leaves its original execution. */
export interface Fork {
  readonly move: string;
  /** Which use of the move it is, from 1. */
  readonly use: number;
  /** Whether this use and all later ones are skipped. */
  readonly skips: boolean;
  /** Selects the adversary's random choices after the fork. Those of 0 are the original ones. */
  readonly continuation: number;
}

/** Continuations begin this far apart in the adversary's random stream. */
const drawsBetweenContinuations = 1009;

let current: { readonly fork: Fork | undefined; readonly uses: Map<string, number> } | undefined;

for (const [name, move] of Object.entries({ ...moves, ...probes })) {
  const make = move.make.bind(move);
  move.make = (context: MoveContext, ...targets: unknown[]): void => {
    const use = (current?.uses.get(name) ?? 0) + 1;
    current?.uses.set(name, use);
    const fork = current?.fork?.move === name ? current.fork : undefined;
    const isSkipped = fork?.skips && use >= fork.use;
    if (!isSkipped) Reflect.apply(make, undefined, [context, ...targets]);
    if (use !== fork?.use) return;
    for (let i = 0; i < fork.continuation * drawsBetweenContinuations; i += 1)
      context.queue.rng.fraction();
  };
}

/** Runs one episode, and returns its result with the number of uses of each move. */
export async function intercepted<T>(run: () => Promise<T>, fork?: Fork) {
  const uses = new Map<string, number>();
  current = { fork, uses };
  try {
    return { result: await run(), uses };
  } finally {
    current = undefined;
  }
}
