/**
 * Probes for a system whose keys are decided once. It cannot overwrite a probe's key, and a node
 * may return a decided value from memory. So only a decision on a new key shows a working quorum.
 */

import type { Invocation } from '#packages/core/history/operation';
import { consensus, decisionMarker } from '#workloads/consensus';
import type { Marker } from '#workloads/native';
import type { Session } from '../../../system-kind/system.ts';
import type { TestSpec } from '../../spec/spec.ts';

/**
 * Whether a key may accept only one write: in the consensus workload, on a system that allows that.
 */
export const isWriteOnce = (
  { workload }: Pick<TestSpec, 'workload'>,
  { mayBeWriteOnce }: Pick<Session, 'mayBeWriteOnce'>,
): boolean => workload === consensus.name && mayBeWriteOnce === true;

type Deciding = Pick<Session, 'decisionMarker'>;

/** The marker that decides new keys, in the form of the system's requests. */
export const decisionMarkerOf = (system: Deciding): Marker<unknown> =>
  system.decisionMarker ?? decisionMarker;

/** A probe that gets a new key each time that it is sent, from `withNewKeys`. */
export const newDecision: Invocation = { f: 'decide' };

/** Other users of `decisionMarker` have lower values. */
const firstValue = 100_000;

/**
 * Wraps the connections of a test's probes, so that each `newDecision` gets an unused key. They all
 * need the same wrapper, or keys would recur.
 */
export function withNewKeys(system: Deciding & Pick<Session, 'connect'>): Session['connect'] {
  const marker = decisionMarkerOf(system);
  let value = firstValue;
  return (node) => {
    const connection = system.connect(node);
    return {
      call: (request, timeoutMs) =>
        connection.call(request === newDecision ? marker.write(value++) : request, timeoutMs),
      close: () => connection.close(),
    };
  };
}
