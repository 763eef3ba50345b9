/**
 * Probes for a system whose keys are decided once. It cannot overwrite a probe's key, and a node
 * may return a decided value from memory. So only a decision on a new key shows a working quorum.
 */

import type { Invocation } from '#packages/core/history/operation';
import { consensus, decisionMarker } from '#workloads/consensus';
import type { Session } from '../../../system-kind/system.ts';
import type { TestSpec } from '../../spec/spec.ts';

/**
 * Whether a key may accept only one write: in the consensus workload, on a system that allows that.
 */
export const isWriteOnce = (
  { workload }: Pick<TestSpec, 'workload'>,
  { mayBeWriteOnce }: Pick<Session, 'mayBeWriteOnce'>,
): boolean => workload === consensus.name && mayBeWriteOnce === true;

/** A probe that gets a new key each time that it is sent, from `withNewKeys`. */
export const newDecision: Invocation = { f: 'decide' };

/** Other users of `decisionMarker` have lower values. */
const firstValue = 100_000;

/**
 * Wraps the connections of a test's probes, so that each `newDecision` gets an unused key. They all
 * need the same wrapper, or keys would recur.
 */
export function withNewKeys(system: Pick<Session, 'connect'>): Session['connect'] {
  let value = firstValue;
  return (node) => {
    const connection = system.connect(node);
    return {
      call: (request, timeoutMs) =>
        connection.call(
          request === newDecision ? decisionMarker.write(value++) : request,
          timeoutMs,
        ),
      close: () => connection.close(),
    };
  };
}
