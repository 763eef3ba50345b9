/**
 * Limits the number and the restarts of client programs on the JVM, in simulated tests. A client
 * has a process for each node that it uses, and a new one after each timeout, so their starts would
 * otherwise take most of a test's CPU time.
 */

import type { TestSpec } from '../../../run/spec/spec.ts';
import type { HostInputs } from '../../../system-kind/simulated-system.ts';
import { adapterOf } from '../../../systems/index.ts';
import type { HuntSubject } from '../subject.ts';
import type { Plan } from './plan.ts';

const restartsPerTest = 12;
const maxRestartMs = 10_000;
/** The least number of clients. Races need concurrent requests, even on a single node. */
const minClients = 3;

/**
 * Whether a JVM ran. `host` lists the files that a trial run read, which also reveals a JVM behind
 * a start script.
 */
export const hasJvm = (host: HostInputs | undefined): boolean =>
  Object.keys(host?.files ?? {}).some((file) => file.endsWith('/libjvm.so'));

/** Whether the adapter's clients are programs, and its trial run has used a JVM. */
export const startsJvms = ({ system }: HuntSubject, host: HostInputs | undefined): boolean =>
  adapterOf(system)?.clientProgram !== undefined && hasJvm(host);

/**
 * Generates the test of a seed's plan with `generate`. If the system's clients are costly, it gets
 * about one per node, and they restart seldom.
 */
export function withAffordableClients(plan: Plan, generate: (plan: Plan) => TestSpec): TestSpec {
  const [{ subject }, usual] = [plan, generate(plan)];
  if (subject.hasCostlyClients !== true) return usual;
  const clients = subject.clients ?? Math.max(minClients, usual.nodes);
  const spec = generate({ ...plan, subject: { ...subject, clients } });
  const clientRestartMs = Math.min(maxRestartMs, Math.ceil((1000 * spec.time) / restartsPerTest));
  return { ...spec, ...(spec.sim && { sim: { clientRestartMs, ...spec.sim } }) };
}
