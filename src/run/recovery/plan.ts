/** Decides what a test does after its workload. The rest of the final phase follows this plan. */

import { isOnlyEventual } from '#checkers/consistency';
import type { Invocation } from '#packages/core/history/operation';
import type { StallLimits } from '../../system-kind/stall.ts';
import { hasMinimalFinalPhase } from '../../system-kind/step-loop.ts';
import type { Session } from '../../system-kind/system.ts';
import { systems } from '../../systems/index.ts';
import { type EvidenceName, isCheckable } from '../rules/evidence.ts';
import { callsReturn, followersApply } from '../rules/replication.ts';
import type { Rule } from '../rules/rule.ts';
import { followersServe, writesAreVisible } from '../rules/service.ts';
import { known } from '../spec/known.ts';
import { evidenceOf, type ObservedTest as Test } from './evidence.ts';
import { isWriteOnce, newDecision, withNewKeys } from './requests/write-once.ts';

/** The name of a step of the final plan. `steps.ts` has the function of each. */
export type StepName =
  | 'one-write'
  | 'service'
  | 'calls'
  | 'failed-joins'
  | 'unread-keys'
  | 'workload-write'
  | 'refusing-nodes'
  | 'failed-operations'
  | 'service-again'
  | 'read-back'
  | 'old-data'
  | 'members'
  | 'convergence'
  | 'idle-leader'
  | 'voters'
  | 'final-checks'
  | 'inspection'
  | 'answers';

/** The final reads, which are part of the history. */
interface Reads {
  /** The clients that must be served again, and then send the workload's final operations. */
  readonly clients: 'all' | 'one-per-node';
  /** Where the sweep reads each key. `serving-nodes` omits those that only redirect. */
  readonly sweep: 'every-node' | 'serving-nodes' | 'once';
  /** Whether the final operations omit the reads that the sweep sends anyway. */
  readonly omitsSweptReads: boolean;
}

/** What a healed cluster must do, and how long it is given. */
interface Expectations {
  readonly limits: StallLimits;
  /**
   * `exact`: a transfer must elect its target, and a membership change must succeed as requested.
   * `best-effort`: any new leader will do, and the cluster gets help to remove its leader.
   */
  readonly operations: 'exact' | 'best-effort';
  /** Whether a new leader gets a write, in case it appends no entry of its own. */
  readonly promptsNewLeader: boolean;
  /** Whether a cluster that did not serve the final reads is still probed, to explain its stall. */
  readonly probesAfterTimeout: boolean;
}

/** What the system offers to the probes. */
interface Probes {
  /** Whether probes decide new keys, instead of overwriting one. */
  readonly isWriteOnce: boolean;
  /** Opens a connection for probes. */
  readonly connect: Session['connect'];
  /** One request of each kind that the system must serve. */
  readonly requests: readonly Invocation[];
  /** What the rules can use in this run. */
  readonly evidence: readonly EvidenceName[];
}

/** What a test reads, probes and expects after its faults have healed. */
export interface FinalPlan extends Reads, Expectations, Probes {
  /** The probes that follow the final reads, in order. The first that fails ends them. */
  readonly steps: readonly StepName[];
  /** Whether a key outside the workload is taken to work, although no sentinel has shown that. */
  readonly assumesProbeKey: boolean;
  /** Whether the last response ends a wait for probes at once, instead of at the next poll. */
  readonly wakesOnResponse: boolean;
}

/**
 * A single test is `full`. A hunt's tests are `reduced`, which omits redundant reads. Even that
 * costs more than a short workload, so the episodes of a server's search and most tests of the step
 * loop are `minimal`.
 */
type Extent = 'full' | 'reduced' | 'minimal';

function extentOf({ spec, stage }: Test): Extent {
  if (spec.sim?.minimalFinalPhase) return 'minimal';
  if (spec.sim?.shortFinalPhase !== true) return 'full';
  return stage.environment === 'step-loop' && hasMinimalFinalPhase(spec) ? 'minimal' : 'reduced';
}

function readsOf({ spec, workload, stage }: Test, extent: Extent): Reads {
  if (extent === 'full') return { clients: 'all', sweep: 'every-node', omitsSweptReads: false };
  // A follow-up continues a client's final operation, so neither can be omitted.
  const omitsSweptReads = workload.finalFollowUp === undefined;
  const comparesReplicas = isOnlyEventual(spec.consistencyModels);
  // Each node may remember a different decision.
  const sweep = isWriteOnce(spec, stage.system) ? 'serving-nodes' : 'once';
  return extent === 'minimal' && omitsSweptReads && !comparesReplicas
    ? { clients: 'one-per-node', sweep, omitsSweptReads }
    : { clients: 'all', sweep: 'serving-nodes', omitsSweptReads };
}

/** Nodes whose memory Dissent can read have a known design, and waiting for them costs little. */
const ofKnownDesign: Expectations = {
  limits: 'strict',
  operations: 'exact',
  promptsNewLeader: false,
  probesAfterTimeout: true,
};

const ofAnyDesign: Expectations = {
  limits: 'lenient',
  operations: 'best-effort',
  promptsNewLeader: true,
  probesAfterTimeout: false,
};

function probesOf(test: Test): Probes {
  const { spec } = test;
  const { system } = test.stage;
  const kind = known(systems, 'system', spec.system);
  const decides = isWriteOnce(spec, system);
  return {
    isWriteOnce: decides,
    connect: decides ? withNewKeys(system) : (node) => system.connect(node),
    requests: decides ? [newDecision] : (system.requests ?? kind.requests ?? []),
    evidence: evidenceOf(test),
  };
}

const when = (condition: boolean, ...steps: StepName[]): StepName[] => (condition ? steps : []);

/** The steps that repeat the workload's requests, or write its keys. */
const ofWorkload: readonly StepName[] = [
  'workload-write',
  'refusing-nodes',
  'failed-operations',
  'read-back',
];

function stepsOf({ spec }: Test, extent: Extent, probes: Probes): StepName[] {
  const { evidence } = probes;
  const forRule = (rule: Rule, step: StepName) => when(isCheckable(rule, evidence), step);
  const given = (name: EvidenceName, step: StepName) => when(evidence.includes(name), step);
  const voters = forRule(followersApply, 'voters');
  const recovered: StepName[] = [...forRule(callsReturn, 'calls'), 'failed-joins', 'unread-keys'];
  const answers = given('reliable links', 'answers');
  // One write suffices, because the final reads have shown that every node's clients are served.
  if (extent === 'minimal')
    return ['one-write', ...recovered, 'members', ...voters, 'final-checks', ...answers];
  // A system with a key for probes has two requests: a write and a read.
  const hasProbeKey = probes.isWriteOnce || probes.requests.length >= 2;
  const steps: StepName[] = [
    'service',
    ...recovered,
    ...when(!hasProbeKey, 'workload-write'),
    ...forRule(followersServe, 'refusing-nodes'),
    'failed-operations',
    'service-again',
    ...forRule(writesAreVisible, 'read-back'),
    'old-data',
    'members',
    ...given('commit indices', 'convergence'),
    // Calm periods are long, so other nodes get them only in the final check `idle`.
    ...given('node memory', 'idle-leader'),
    // Voters come before the final checks too, whose faults may repair one that is stuck.
    ...voters,
    'final-checks',
    ...when(spec.finalChecks !== undefined, 'members', ...voters),
  ];
  if (!evidence.includes('node memory')) return [...steps, ...answers];
  // Further writes may cause a compaction, which would hide what an inspection looks for.
  const isLate = (step: StepName): boolean => ofWorkload.includes(step);
  return [
    ...steps.filter((step) => !isLate(step)),
    'inspection',
    ...steps.filter(isLate),
    ...answers,
  ];
}

/** Computes the plan of a test's final phase. It has no side effects. */
export function finalPlanOf(test: Test): FinalPlan {
  const extent = extentOf(test);
  const probes = probesOf(test);
  return {
    ...readsOf(test, extent),
    ...(probes.evidence.includes('node memory') ? ofKnownDesign : ofAnyDesign),
    ...probes,
    steps: stepsOf(test, extent, probes),
    assumesProbeKey: extent === 'minimal' || probes.isWriteOnce,
    wakesOnResponse: extent !== 'full',
  };
}
