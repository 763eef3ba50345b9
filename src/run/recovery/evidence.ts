/** Says which evidence a run has. The plan of its probes and its claims both follow from that. */

import type { MessageKey } from '#checkers/protocol/step';
import { patternsOf } from '../../system-kind/events/patterns.ts';
import { inferredMappings } from '../../system-kind/messages/inferred.ts';
import { mappedIn } from '../../system-kind/messages/mapping.ts';
import { adapterOf, systems } from '../../systems/index.ts';
import type { RunningTest } from '../execute/running-test.ts';
import { alwaysWrites } from '../rules/activity.ts';
import { hasBackgroundLoss } from '../rules/answers.ts';
import type { EvidenceName } from '../rules/evidence.ts';
import { leaseMsOf } from '../rules/leases.ts';
import { known } from '../spec/known.ts';
import type { TestSpec } from '../spec/spec.ts';

export type ObservedTest = Pick<RunningTest, 'spec' | 'workload' | 'stage' | 'sentinel'>;

/** Returns the evidence that the rules can use in this run. */
export function evidenceOf({ spec, workload, stage, sentinel }: ObservedTest): EvidenceName[] {
  const { system, liveness } = stage;
  const kind = known(systems, 'system', spec.system);
  const logsApplies =
    system.loggedProgress !== undefined &&
    kind.events?.(spec.systemOptions, spec.world).declared.some(({ key }) => key === 'apply');
  const has: Record<EvidenceName, boolean> = {
    'commit indices': system.hasLog ?? kind.hasLog ?? kind.leaderless !== true,
    'applied indices': system.appliedIndices !== undefined || logsApplies === true,
    'reliable links': system.calm !== undefined || !hasBackgroundLoss(spec),
    'read-back': alwaysWrites(spec, workload),
    'old data': sentinel !== undefined || spec.finalChecks !== undefined,
    'chosen nodes': system.openCalls === undefined,
    'open calls': system.openCalls !== undefined,
    'open requests': system.owing !== undefined,
    leases: leaseMsOf(spec) !== undefined,
    'message counts': spec.world === 'sim',
    'node memory': liveness.inspect !== undefined,
  };
  return (Object.keys(has) as EvidenceName[]).filter((name) => has[name]);
}

/** Whether the adapter's own mapping has this kind of message. */
export const declaresMessage = ({ system }: TestSpec, message: MessageKey): boolean =>
  mappedIn(adapterOf(system)?.events).some(({ kind }) => kind === message);

/** Whether the adapter's mapping has this kind of message or, without one, the inferred mapping. */
export function mapsMessage(spec: TestSpec, message: MessageKey): boolean {
  const written = mappedIn(adapterOf(spec.system)?.events);
  const mapped = written.length === 0 && spec.inferred ? inferredMappings(spec.inferred) : written;
  return mapped.some(({ kind }) => kind === message);
}

/** Whether the messages show a Raft or, if they show no Paxos either, the patterns of the log. */
export function isRaft(spec: TestSpec): boolean {
  if (mapsMessage(spec, 'appendEntries')) return true;
  const logged = patternsOf(adapterOf(spec.system)?.events).filter(({ event }) => !event.isEffect);
  const logs = (...keys: string[]): boolean => logged.some(({ key }) => keys.includes(key));
  return (
    logs('candidate', 'vote') &&
    !logs('promise', 'accept', 'decide') &&
    !mapsMessage(spec, 'accept')
  );
}
