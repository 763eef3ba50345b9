/**
 * Determines what a hunt can observe of an external system's protocol: its election timeout, its
 * elections and its invariants. The summary uses that to say what went unchecked, and how to enable
 * it.
 *
 * An election test is one with many leader changes, whose faults are timed by the election timeout.
 * `offerIn` returns the protocol events that a test's system reports, and those that it lacks.
 */

import type { Outcome } from '../../run/outcome.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { offerIn } from '../../run/triggers/offer.ts';
import type { ProtocolDepth } from '../formats/hunt-coverage.ts';
import { electionTimeoutFor, type HistoryOf } from './election-timeout.ts';
import { isUserSystem } from './inference.ts';
import type { Run } from './runner.ts';
import { isElectionLayout } from './situations/situation.ts';
import type { ProbedSubject } from './subject.ts';

/** Whether the test's system reports when a node becomes leader. */
export const showsElections = (spec: TestSpec): boolean =>
  offerIn(spec)?.names.includes('becomeLeader') === true;

/**
 * Returns the remedy for each invariant that cannot be checked, which is usually a line to add to
 * the adapter.
 */
function invariantRemedies(
  spec: TestSpec,
  whyUnmapped: string | undefined,
): Record<string, string> {
  const { missing = [] } = offerIn(spec) ?? {};
  // A single node has no protocol.
  if (spec.nodes === 1 || !isUserSystem(spec)) return {};
  return Object.fromEntries([
    ...(whyUnmapped ? [['the rules of Raft or Paxos', whyUnmapped]] : []),
    ...missing.flatMap(({ invariants, line }) =>
      invariants.map((name) => [name, `add to events  ${line}`]),
    ),
  ]);
}

/**
 * Returns what the hunt's first tests show about the protocol, or undefined if nothing of it can be
 * observed. It may call `run` to measure the election timeout.
 */
async function protocolOf(
  subject: ProbedSubject,
  tests: readonly TestSpec[],
  run: HistoryOf,
): Promise<ProtocolDepth | undefined> {
  const { inferred, whyUnmapped } = subject;
  const needs: Record<string, string> = Object.assign(
    {},
    ...tests.map((one) => invariantRemedies(one, whyUnmapped)),
  );
  const observed = { needs, ...(inferred && { inferred }) };
  const test = tests.find(({ focus }) => isElectionLayout(focus));
  const hasEvents = tests.some((one) => offerIn(one)?.declared.length);
  if (test === undefined)
    return hasEvents || inferred || Object.keys(needs).length > 0 ? observed : undefined;
  return { ...observed, electionTimeout: await electionTimeoutFor(subject, test, run) };
}

export type ElectionTimeout = ProtocolDepth['electionTimeout'];

/** Measures the election timeout when it is first called. */
export type DeferredTimeout = () => Promise<ElectionTimeout>;

/** What the world of a hunt gets from the measurement of the election timeout. */
export interface Measurement<O extends Outcome = Outcome> {
  readonly deferredTimeout?: DeferredTimeout | undefined;
  /**
   * The measurement's runs that violated safety. The world removes them from this list one by one,
   * and reports each in place of a seed's test.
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
  subject: ProbedSubject,
  tests: readonly TestSpec[],
  run: HistoryOf,
  canDefer: boolean,
): Promise<{ protocol: ProtocolDepth | undefined; deferredTimeout?: DeferredTimeout }> {
  const unmeasured = await protocolOf(subject, tests, async () => []);
  if (unmeasured?.electionTimeout?.source !== 'assumed') return { protocol: unmeasured };
  const measure = () => protocolOf(subject, tests, run);
  if (!canDefer || isElectionLayout(tests[0]?.focus)) return { protocol: await measure() };
  let measured: ReturnType<typeof measure> | undefined;
  const { electionTimeout: _, ...protocol } = unmeasured;
  return {
    protocol,
    async deferredTimeout() {
      measured ??= measure();
      return (await measured)?.electionTimeout;
    },
  };
}
