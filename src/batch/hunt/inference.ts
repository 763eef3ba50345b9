/**
 * Infers a mapping from a system's messages to those of Raft or Paxos, so that a simulated hunt can
 * check the protocol rules although the adapter maps no messages.
 */

import type { Inference } from '../../run/messages/infer/infer.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { offerIn } from '../../run/triggers/offer.ts';
import type { Captured } from '../../sim/runtime/net/capture.ts';
import { ignoreInterruption, type Workers } from '../worker/workers.ts';
import type { HuntSubject } from './subject.ts';

/**
 * Whether the test's system is the user's own. A shipped adapter gets neither inferences nor
 * advice, because users cannot edit it.
 */
export const isUserSystem = ({ system, systemFile }: TestSpec): boolean =>
  systemFile !== undefined || system === 'maelstrom';

/**
 * Returns the inferred mapping or the reason why none can be inferred, and an empty result if the
 * system needs none. `sampleTest` is any test of the hunt. `trial` is the traffic of the trial run
 * that began the hunt, if that run sent requests.
 */
export async function inferFor(
  subject: HuntSubject,
  sampleTest: TestSpec,
  trial: Captured | undefined,
  workers: Workers,
): Promise<Inference> {
  if (!isUserSystem(sampleTest) || subject.nodes === 1 || !offerIn(sampleTest)?.isUnmapped)
    return {};
  const { system, systemFile, systemOptions = {}, nodes, workload, workloadFile } = subject;
  const request = {
    system,
    systemFile,
    systemOptions,
    ...(nodes !== undefined && { nodes }),
    ...(workload !== undefined && workloadFile === undefined && { workload }),
  };
  return (await workers.call('inferMapping', request, trial).catch(ignoreInterruption)) ?? {};
}
