/**
 * Describes a simulated run in sentences, for `explore.ts`: its faults, requests, messages,
 * restarts and protocol events.
 */

import { faultWords } from '#reports/trace/fault-words';
import type { AlgorithmKind } from '#src/builtin/consensus/algorithm-kind';
import { eventWords, messageWords } from '#src/builtin/consensus/words';
import type { SimEvent, Traced } from '../../../builtin/sim/index.ts';
import type { SimulatedOutcome } from '../../../run/outcome.ts';
import { algorithmOf } from '../../../systems/index.ts';

/** An event of a run, in words. */
export interface Happened {
  readonly ms: number;
  readonly words: string;
}

/** The protocol events (`traced`) and simulator events (`seen`) of a run. */
export interface Watched {
  readonly traced: readonly Traced[];
  readonly seen: readonly SimEvent[];
}

/** Describes the faults, requests and events of a run, in order of time. */
export function happenedIn(
  system: string,
  { faults, history }: Pick<SimulatedOutcome, 'faults' | 'history'>,
  { traced, seen }: Watched,
): readonly Happened[] {
  const algorithm = algorithmOf(system);
  const injected = faults
    .filter(({ outcome }) => outcome.kind === 'installed')
    .map((fault) => ({ ms: fault.startNs / 1e6, words: faultWords(fault) }));
  const requests = history.flatMap(({ type, process, time, f, key, node }) => {
    if (type !== 'invoke' || process === 'nemesis') return [];
    const what = key === undefined ? f : `${f} of ${key}`;
    return [{ ms: time / 1e6, words: `a client asks ${node} for ${what}` }];
  });
  const protocol = traced.map((event) => ({
    ms: event.timeNs / 1e6,
    words: algorithm === undefined ? event.ev : eventWords(event, algorithm).words,
  }));
  const between = betweenNodes(seen, algorithm);
  return [...injected, ...requests, ...between, ...protocol].toSorted((a, b) => a.ms - b.ms);
}

/**
 * Describes the restarts and messages of a run. A message is dated by its delivery or loss, since
 * that is what randomness decides.
 */
function betweenNodes(
  seen: readonly SimEvent[],
  algorithm: AlgorithmKind | undefined,
): readonly Happened[] {
  const names = new Map<number, string>();
  return seen.flatMap((event): readonly Happened[] => {
    const ms = event.timeNs / 1e6;
    if (event.kind === 'sent') {
      const { id, message, from } = event;
      names.set(id, `"${messageWords(message, algorithm)[0]}" from ${from}`);
      return [];
    }
    if (event.kind === 'started') return [{ ms, words: `${event.node} is up` }];
    if (event.kind !== 'delivered' && event.kind !== 'lost') return [];
    const name = names.get(event.id) ?? `a message from ${event.from}`;
    if (event.kind === 'delivered') return [{ ms, words: `${name} reaches ${event.to}` }];
    const why = event.why === 'lost' ? '' : `: ${event.why}`;
    return [{ ms, words: `${name} to ${event.to} is lost${why}` }];
  });
}
