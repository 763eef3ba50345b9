/** Gives a simulated hunt the protocol rules, if its adapter maps no messages. */

import type { Inference } from '../../run/messages/infer/infer.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { offerIn } from '../../run/triggers/offer.ts';
import type { Captured } from '../../sim/runtime/net/capture.ts';
import { ignoreInterruption, type Workers } from '../worker/workers.ts';
import type { HuntSubject } from './subject.ts';

/** Users cannot edit a shipped adapter. */
export const isUsers = ({ system, systemFile }: TestSpec): boolean =>
  systemFile !== undefined || system === 'maelstrom';

/**
 * `like` is any test of the hunt. `trial` is the traffic of the hunt's probe, if that has sent
 * requests.
 */
export async function inferFor(
  subject: HuntSubject,
  like: TestSpec,
  trial: Captured | undefined,
  workers: Workers,
): Promise<Inference> {
  if (!isUsers(like) || subject.nodes === 1 || !offerIn(like)?.isUnmapped) return {};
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
