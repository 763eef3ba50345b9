/** What a hunt can see of the protocol of an external system: its elections and its invariants. */

import type { Outcome } from '../../run/outcome.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { worldKindOf } from '../../run/spec/worlds.ts';
import { systems } from '../../systems/index.ts';
import type { ProtocolDepth } from '../formats/hunt-coverage.ts';
import { electionTimeoutFor, type HistoryOf } from './election-timeout.ts';
import { isElectionLayout } from './generate/focus.ts';
import type { Run } from './runner.ts';
import type { HuntSubject } from './subject.ts';

const offerFor = ({ system, systemOptions, world }: TestSpec) =>
  systems.get(system)?.events?.(systemOptions, world);

/** Whether the test's system reports when a node becomes leader. */
export const showsElections = (spec: TestSpec): boolean =>
  offerFor(spec)?.names.includes('becomeLeader') === true;

/** By invariant: the line that would declare it. */
function invariantNeeds(spec: TestSpec): Record<string, string> {
  const { missing = [], readsMessages } = offerFor(spec) ?? {};
  // Users cannot edit a shipped adapter, and a single node has no protocol.
  const canAdd = spec.nodes > 1 && (spec.systemFile !== undefined || spec.system === 'maelstrom');
  if (!canAdd) return {};
  const canMap =
    readsMessages === false && !worldKindOf(spec).hasHosts && spec.systemFile !== undefined;
  return Object.fromEntries([
    ...(canMap ? [['the rules of Raft or Paxos', 'run `dissent adapter --save-mapping`']] : []),
    ...missing.flatMap(({ invariants, line }) =>
      invariants.map((name) => [name, `add to events  ${line}`]),
    ),
  ]);
}

/**
 * What is known before the hunt starts, from its first tests. It may run a cluster. Undefined if
 * there is no protocol to see.
 */
async function protocolOf(
  subject: HuntSubject,
  tests: readonly TestSpec[],
  run: HistoryOf,
): Promise<ProtocolDepth | undefined> {
  const needs: Record<string, string> = Object.assign({}, ...tests.map(invariantNeeds));
  const test = tests.find(({ focus }) => isElectionLayout(focus));
  const hasEvents = tests.some((one) => offerFor(one)?.declared.length);
  if (test === undefined) return hasEvents || Object.keys(needs).length > 0 ? { needs } : undefined;
  return { needs, electionTimeout: await electionTimeoutFor(subject, test, run) };
}

export type ElectionTimeout = ProtocolDepth['electionTimeout'];

/** Measures the election timeout when it is first called. */
export type DeferredTimeout = () => Promise<ElectionTimeout>;

/** What the world of a hunt gets from the measurement of the election timeout. */
export interface Measurement<O extends Outcome = Outcome> {
  readonly deferredTimeout?: DeferredTimeout | undefined;
  /**
   * Its runs that violated safety. The world removes each, and reports it in place of a seed's
   * test.
   */
  readonly failed: Run<O>[];
}

/** Returns the election timeout only if it was measured. A declared one may vary between tests. */
export const measuredMs = (timeout: ElectionTimeout): number | undefined =>
  timeout?.source === 'measured' ? timeout.ms : undefined;

/**
 * Determines what the hunt can observe of the protocol, and measures an unknown election timeout.
 * With `canDefer`, the tests before the first election test do not wait for the measurement.
 */
export async function planProtocol(
  subject: HuntSubject,
  tests: readonly TestSpec[],
  run: HistoryOf,
  canDefer: boolean,
): Promise<{ protocol: ProtocolDepth | undefined; deferredTimeout?: DeferredTimeout }> {
  const unmeasured = await protocolOf(subject, tests, async () => []);
  if (unmeasured?.electionTimeout?.source !== 'assumed') return { protocol: unmeasured };
  const measure = () => protocolOf(subject, tests, run);
  if (!canDefer || isElectionLayout(tests[0]?.focus)) return { protocol: await measure() };
  let measured: ReturnType<typeof measure> | undefined;
  return {
    protocol: { needs: unmeasured.needs },
    async deferredTimeout() {
      measured ??= measure();
      return (await measured)?.electionTimeout;
    },
  };
}
