/** Which workloads each shipped system must pass without faults. */

import { accepts, canCheck, declaredBy } from '#src/run/spec/guarantee';
import { type SystemKind, systems } from '#src/systems/index';
import { shippedWorkloads } from '#workloads/index';

// A system with workloads of its own, such as `maelstrom`, runs the user's program.
export const shipped = [...systems.values()].filter(
  ({ file, ownWorkloads }) => !file && !ownWorkloads,
);

const accepted = (system: SystemKind): readonly string[] =>
  [...shippedWorkloads.values()]
    .filter((workload) => accepts(system, workload))
    .filter((workload) => canCheck(workload, declaredBy(system, {}), system))
    .map(({ name }) => name);

/**
 * One implementation emulates the other workloads on any key-value client. Redis, which starts
 * fastest, runs all that it accepts; these cover numbers, lists, transactions and locks elsewhere.
 */
const emulated = ['register', 'set', 'rw-register', 'bank', 'store', 'lock'];

/** Raft stands for the replicated logs, which share a state machine. NATS has its own `append`. */
const runsAll = ['raft', 'caspaxos', 'single-decree', 'redis', 'nats'];

export const chosen = (system: SystemKind): readonly string[] =>
  accepted(system).filter(
    (name) =>
      runsAll.includes(system.name) ||
      emulated.includes(name) ||
      system.nativeWorkloads?.includes(name),
  );

export const load = {
  clients: 4,
  rate: 100,
  time: 1,
  opTimeoutMs: 10_000,
  recoveryTimeoutMs: 10_000,
};
