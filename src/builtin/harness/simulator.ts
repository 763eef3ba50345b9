/** The simulator of the built-in algorithms, as the harness sees it. */

import { attemptTimeoutAcross } from '#packages/core/client/retries';
import type { Operation } from '#packages/core/history/operation';
import { modelledOptions } from '../../sim/modelled.ts';
import type { NodeEnd } from '../../sim/process.ts';
import { defaultSimOptions } from '../../sim/test-options.ts';
import type {
  InProcessCluster,
  InProcessContext,
  InProcessOptions,
  InProcessSimulator,
} from '../../system-kind/simulator.ts';
import type { Control } from '../../system-kind/stage.ts';
import type { SystemKind } from '../../system-kind/system.ts';
import { SimCluster, type SimProgram, type Traced } from '../sim/index.ts';
import { limitTraffic, type SimulatedTest, stageOf } from './stage.ts';
import { simulatedEvents } from './triggers.ts';

/** The options of `simulate` that only built-in algorithms have. */
export interface BuiltinObservers {
  /**
   * Receives protocol events. If omitted, replicas do not create them, which is faster. Has no
   * effect on the run.
   */
  readonly observe?: ((event: Traced) => void) | undefined;
  /** Receives the cluster before anything happens in it. */
  readonly onCluster?: (cluster: SimCluster) => void;
}

export const simulatorOf = (kind: SystemKind): InProcessSimulator => ({
  runs: 'in-process',
  models: modelledOptions['built-in'],
  triggers: ['event', 'disk'],
  create: (context, options) => create(kind, context, options),
});

function create(
  kind: SystemKind,
  context: InProcessContext,
  options: InProcessOptions & BuiltinObservers,
): InProcessCluster {
  const { spec, nodes, spares, control } = context;
  const { observers, watchEvents } = simulatedEvents(spec, options);
  const programOf = (systemOptions: unknown) => kind.simulated?.(systemOptions) as SimProgram;
  const { sim = defaultSimOptions, regions } = spec;
  const attemptTimeoutMs = attemptTimeoutAcross(regions, sim.clients.attemptTimeoutMs);
  const cluster = new SimCluster({
    nodes,
    ...(spares && { spares }),
    program: programOf(spec.systemOptions),
    upgraded: (change) => programOf(kind.upgraded?.(spec.systemOptions, change)),
    seed: spec.seed,
    options: { ...sim, clients: { ...sim.clients, attemptTimeoutMs } },
    onEnd(end) {
      options.onEnd?.(end);
      recordEnd(control, end);
    },
    ...observers,
    hash: options.hash === true,
    serialise: options.serialise === true,
    measure: options.measure === true,
  });
  options.onCluster?.(cluster);
  const test: SimulatedTest = { ...context, kind, cluster, evidence: {} };
  if (options.core === 'some') limitTraffic(test);
  return {
    timeline: cluster.timeline,
    stage: { ...stageOf(test, options.core), watchEvents },
    down: () => cluster.down,
    summary(history) {
      const traceHash = cluster.traceHash(history.map(withoutEvidence));
      return {
        ...(traceHash !== undefined && { traceHash }),
        counters: cluster.counters,
        ends: cluster.ends,
        ...(spec.sim?.finalChecks && { finalChecks: test.evidence }),
      };
    },
  };
}

function recordEnd(control: Control, { node, timeNs, error, cause, isForGood }: NodeEnd): void {
  // The node restarts when the disk fault is healed.
  if (cause === 'injected' && !isForGood) return;
  control.remark({ time: timeNs, f: isForGood ? 'node-lost' : 'node-exit', node, error });
}

/**
 * These fields only repeat earlier events. Omitting them keeps the hashes of runs that
 * were recorded without them.
 */
const unhashed = new Set(['strikes', 'waiting', 'affected', 'observation', 'isHarnessFailure']);

function withoutEvidence(op: Operation): Operation {
  if (op.process !== 'nemesis' || typeof op.value !== 'object' || op.value === null) return op;
  const fields = Object.entries(op.value);
  const hashed = fields.filter(([name]) => !unhashed.has(name));
  return hashed.length === fields.length ? op : { ...op, value: Object.fromEntries(hashed) };
}
