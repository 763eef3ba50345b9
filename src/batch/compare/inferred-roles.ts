/** Takes the roles of a simulated system that reports none from its messages, as a hunt does. */

import { stoppedBy } from '../../run/execute/job-signal.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { subjectName } from '../../run/spec/subjects.ts';
import { worldKindOf } from '../../run/spec/worlds.ts';
import { offerIn } from '../../run/triggers/offer.ts';
import type { Inferred } from '../../system-kind/messages/inferred.ts';
import { hasUnknownLeader } from '../unknown-leader.ts';

/** By the name of a subject. */
export type InferredRoles = ReadonlyMap<string, Inferred>;

const mayShowRoles = (spec: TestSpec): boolean =>
  !worldKindOf(spec).hasHosts &&
  spec.systemFile !== undefined &&
  spec.nodes > 1 &&
  hasUnknownLeader(spec) &&
  offerIn(spec)?.isUnmapped === true;

/** `specs`: one test of each subject. */
export async function inferRoles(
  specs: readonly TestSpec[],
  signal: AbortSignal = new AbortController().signal,
): Promise<InferredRoles> {
  const found = new Map<string, Inferred>();
  for (const spec of specs.filter(mayShowRoles)) {
    const { inferMapping } = await import('../../run/messages/infer/infer.ts');
    const { system, systemOptions, nodes } = spec;
    const request = { system, systemOptions: Object(systemOptions), nodes };
    const { inferred } = await stoppedBy(signal, () => inferMapping(request));
    if (inferred?.roles) found.set(subjectName(spec), inferred);
  }
  return found;
}
