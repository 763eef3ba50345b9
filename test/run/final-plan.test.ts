import assert from 'node:assert/strict';
import { workloadOf } from '#src/run/folder/recorded';
import { finalPlanOf } from '#src/run/recovery/plan';
import { buildSpec } from '#src/run/spec/build-spec';

const requests = [{ f: 'write' }, { f: 'read' }];
const stepped = { requests, hasLog: false, appliedIndices: () => new Map() };
const inHunt = { world: 'sim', sim: { shortFinalPhase: true } };

const start = 'service failed-joins unread-keys';
const probes = 'refusing-nodes failed-operations service-again read-back old-data members';
const minimal = 'one-write failed-joins unread-keys members voters final-checks answers';

/** The title, the environment, the test, the running system, and the expected part of the plan. */
const cases: [string, string, object, object, object][] = [
  [
    'a simulated built-in algorithm',
    'simulated-built-in',
    { system: 'raft', world: 'sim' },
    { liveness: { inspect: () => undefined } },
    {
      limits: 'strict',
      operations: 'exact',
      promptsNewLeader: false,
      probesAfterTimeout: true,
      steps: `${start} service-again old-data members convergence idle-leader final-checks inspection refusing-nodes failed-operations read-back answers`,
    },
  ],
  [
    'a real built-in algorithm',
    'real',
    { system: 'raft' },
    {},
    {
      limits: 'lenient',
      operations: 'best-effort',
      promptsNewLeader: true,
      probesAfterTimeout: false,
      steps: `${start} ${probes} convergence final-checks answers`,
    },
  ],
  [
    'a real server',
    'real',
    {},
    { requests, hasLog: true },
    {
      clients: 'all',
      sweep: 'every-node',
      omitsSweptReads: false,
      wakesOnResponse: false,
      steps: `${start} ${probes} convergence final-checks answers`,
    },
  ],
  [
    'a server without a key for probes',
    'real',
    {},
    { requests: [{ f: 'read' }], hasLog: false },
    { steps: `${start} workload-write ${probes} final-checks answers` },
  ],
  [
    'a network that keeps losing packets',
    'simulated-program',
    { world: 'sim', sim: { network: { loss: 0.1 } } },
    { requests, hasLog: false },
    { steps: `${start} ${probes} final-checks` },
  ],
  [
    'a simulated program in a hunt',
    'simulated-program',
    inHunt,
    stepped,
    {
      clients: 'all',
      sweep: 'serving-nodes',
      omitsSweptReads: true,
      wakesOnResponse: true,
      assumesProbeKey: false,
    },
  ],
  [
    'a single test in the step loop',
    'step-loop',
    { world: 'sim' },
    stepped,
    { sweep: 'every-node', limits: 'lenient' },
  ],
  [
    'the step loop in a hunt',
    'step-loop',
    { ...inHunt, finalChecks: ['survivors'] },
    stepped,
    { clients: 'one-per-node', sweep: 'once', assumesProbeKey: true, steps: minimal },
  ],
  [
    'the step loop with a later final check',
    'step-loop',
    { ...inHunt, finalChecks: ['failover'] },
    stepped,
    {
      sweep: 'serving-nodes',
      steps: `${start} ${probes} voters final-checks members voters answers`,
    },
  ],
  [
    'the step loop under eventual consistency',
    'step-loop',
    { ...inHunt, consistencyModels: ['eventual'] },
    stepped,
    { clients: 'all', sweep: 'serving-nodes', steps: minimal },
  ],
  [
    'the step loop with a queue to drain',
    'step-loop',
    { ...inHunt, workload: 'ack-queue' },
    stepped,
    { clients: 'all', omitsSweptReads: false, steps: minimal },
  ],
  [
    'write-once keys in the step loop',
    'step-loop',
    { ...inHunt, workload: 'consensus' },
    { ...stepped, mayBeWriteOnce: true },
    { isWriteOnce: true, sweep: 'serving-nodes', requests: [{ f: 'decide' }] },
  ],
  [
    'registers that are written with compare-and-set',
    'real',
    {},
    { ...stepped, mayBeWriteOnce: true },
    { isWriteOnce: false, assumesProbeKey: false, requests },
  ],
];

describe('the plan of the final phase', () => {
  for (const [title, environment, test, system, expected] of cases) {
    it(`fits ${title}`, () => {
      const spec = {
        ...buildSpec({ system: 'raft' }, 1),
        system: 'etcd',
        workloadOptions: {},
        ...test,
      };
      const plan = finalPlanOf({
        spec,
        workload: workloadOf({ spec }),
        stage: { environment, system, liveness: Object(system).liveness ?? {} },
      });
      assert.partialDeepStrictEqual({ ...plan, steps: plan.steps.join(' ') }, expected);
    });
  }
});
