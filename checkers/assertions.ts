/**
 * Assertions in the program under test, as the Antithesis SDKs write them to the file
 * ANTITHESIS_SDK_LOCAL_OUTPUT: JSON lines, each of which declares an assertion (`hit` is false) or
 * records an evaluation.
 *
 *     always, unreachable    one counterexample is a violation
 *     sometimes, reachable   never a violation
 *
 * Those that must be reached, and that no node reached, are listed.
 */

import fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { type AssertionClaim, assertionPoint } from '#packages/core/assertion-points';
import { excuse, excused } from '#packages/core/excuse';
import type { History } from '#packages/core/history/operation';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { missed, type Observation, observed } from '#packages/core/observation';
import { asLine, stableText } from '#packages/core/stable-text';
import type { Anomaly, CheckResult, ShippedChecker } from './checker.ts';

export interface Assertion {
  readonly id: string;
  readonly message: string;
  readonly assert_type: 'always' | 'sometimes' | 'reachability';
  readonly must_hit: boolean;
  readonly hit: boolean;
  readonly condition: boolean;
  readonly details?: unknown;
  readonly location?: { readonly file?: string; readonly begin_line?: number };
  /** Added by Dissent: the cleanup of a crashed stepped node may have evaluated it. */
  readonly mayBeCleanup?: true;
}

/**
 * Assertion lines have no timestamps. This file records the sizes of their files over time, with a
 * JSON line per change.
 */
export const growthFile = 'assertions.jsonl';

export interface Growth {
  readonly timeNs: number;
  /** Relative to the run folder. */
  readonly file: string;
  readonly bytes: number;
}

/**
 * Relative to the run folder. Each start of a node has its own file, because the SDKs truncate the
 * one that they open. A program without an SDK appends to `sdk.jsonl`.
 */
export const assertionFiles = (folder: string): readonly string[] =>
  fs.globSync('nodes/*/{assertions-*,sdk}.jsonl', { cwd: folder }).toSorted();

export const hasAssertions = (folder: string): boolean => assertionFiles(folder).length > 0;

/** The outcome of an assertion in a run. */
export interface AssertionOutcome {
  readonly message: string;
  readonly claim: AssertionClaim;
  /**
   * `reached`: it held when it was first evaluated. `never`: no node evaluated it, or its condition
   * was never true.
   */
  readonly outcome: 'failed' | 'reached' | 'never';
  /** Where it failed, or was first reached. */
  readonly node?: string;
  /** Time since the start of the run, if it was recorded. */
  readonly atMs?: number;
}

/** Undefined for a torn line, which a killed node may leave at the end. */
function jsonIn(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}

const newline = 0x0a;

const linesIn = (path: string): readonly string[] =>
  fs.existsSync(path) ? fs.readFileSync(path, 'utf8').split('\n') : [];

/** The Go SDK fails this one in every static build. It concerns only the Antithesis platform. */
const platformProperty = 'Go application under test compiled with CGO enabled';

export function assertionIn(line: string): Assertion | undefined {
  const found = (jsonIn(line) as { antithesis_assert?: Assertion } | undefined)?.antithesis_assert;
  return typeof found?.id === 'string' && found.id !== platformProperty ? found : undefined;
}

export const isBroken = ({
  assert_type: type,
  must_hit: must,
  hit,
  condition,
}: Assertion): boolean =>
  hit && (type === 'always' ? !condition : type === 'reachability' && !must);

const isReached = ({ assert_type: type, hit, condition }: Assertion): boolean =>
  hit && (type !== 'sometimes' || condition);

/**
 * The message of the assertion, if the line says that a node passed it (for `sometimes`, with a
 * true condition).
 */
export function reachedAssertionIn(line: string): string | undefined {
  const assertion = assertionIn(line);
  return assertion !== undefined && isReached(assertion) ? assertion.message : undefined;
}

/** The same for lines that add nothing to each other but a node and a time. */
export const outcomeKey = ({ id, hit, condition, mayBeCleanup }: Assertion): string =>
  JSON.stringify([id, hit, condition, mayBeCleanup]);

const claimOf = ({ assert_type: type, must_hit: must }: Assertion): AssertionOutcome['claim'] => {
  if (type !== 'reachability') return type;
  return must ? 'reachable' : 'unreachable';
};

/** An assertion line of a node, and when it appeared. */
export interface PassedAssertion {
  readonly assertion: Assertion;
  readonly node: string;
  readonly atMs: number | undefined;
}

/** The first line about each outcome of each assertion on each node. */
export type AssertionLog = Map<string, PassedAssertion>;

export function keepFirst(log: AssertionLog, passed: PassedAssertion): void {
  const key = passed.node + outcomeKey(passed.assertion);
  if (!log.has(key)) log.set(key, passed);
}

/** The lines of a simulation's log, with their times since the start of the workload. */
export const linesSince = (log: AssertionLog, originNs: number): PassedAssertion[] =>
  [...log.values()].map((one) => ({ ...one, atMs: Math.max(0, (one.atMs ?? 0) - originNs / 1e6) }));

/** By file: its size over time. */
function growthsIn(folder: string): ReadonlyMap<string, readonly Growth[]> {
  const growths = linesIn(join(folder, growthFile)).map(
    (line) => jsonIn(line) as Growth | undefined,
  );
  return Map.groupBy(
    growths.filter((one) => one !== undefined),
    ({ file }) => file,
  );
}

function* passedIn(folder: string): Generator<PassedAssertion> {
  const growths = growthsIn(folder);
  for (const file of assertionFiles(folder)) {
    const node = basename(dirname(file));
    const growth = (growths.get(file) ?? []).values();
    let seen = growth.next().value;
    let end = 0;
    for (const line of linesIn(join(folder, file))) {
      end += Buffer.byteLength(line) + 1;
      while (seen !== undefined && seen.bytes < end) seen = growth.next().value;
      const assertion = assertionIn(line);
      if (assertion === undefined) continue;
      yield { assertion, node, atMs: seen === undefined ? undefined : seen.timeNs / 1e6 };
    }
  }
}

const isEarlier = (a: PassedAssertion, b: PassedAssertion | undefined): boolean =>
  b === undefined || (a.atMs ?? Infinity) < (b.atMs ?? Infinity);

/** Ends the assertion's quoted message in an explanation. Stored results have it only there. */
const afterMessage = '" was ';

/** Returns the message of the assertion that an anomaly of this checker reports. */
export function assertionMessageOf({ explanation }: Anomaly): string | undefined {
  const end = explanation.indexOf(afterMessage, 1);
  return end < 0 ? undefined : explanation.slice(1, end);
}

/**
 * Returns the message with `N` for its values, and the source line that identifies it: a value need
 * not be a number, so the messages of one line may differ in any word. Returns undefined if that
 * adds nothing to the message.
 */
function patternOf({ message, location }: Assertion): string | undefined {
  const stable = stableText(message);
  const pattern = stable !== asLine(message) && /\bN\b/.test(stable) ? stable : undefined;
  const { file, begin_line: line } = location ?? {};
  if (!file || !line) return pattern;
  return asLine(`${pattern ?? message} (${file.split(/[\\/]/).at(-1)}:${line})`);
}

/** The message of a declared assertion is constant, so a number in it is part of its name. */
function anomalyOf({ assertion, node, atMs }: PassedAssertion, isDeclared: boolean): Anomaly {
  const { message, location, details, assert_type: type } = assertion;
  const when = atMs === undefined ? '' : ` at ${(atMs / 1000).toFixed(1)} s`;
  const place =
    location?.file === undefined ? '' : `, in ${location.file}:${location.begin_line ?? '?'}`;
  const more = details === undefined || details === null ? '' : `: ${JSON.stringify(details)}`;
  const what = type === 'always' ? 'not true' : 'declared unreachable, but was reached';
  const signature = isDeclared ? undefined : patternOf(assertion);
  return {
    name: 'assertion',
    ...(signature !== undefined && { signature }),
    explanation: `"${message}${afterMessage}${what} on ${node}${when}${place}${more}`,
    operations: [],
    ...(atMs === undefined ? {} : { atMs }),
  };
}

/** Accumulates the lines of all nodes about one assertion. */
class AssertionTally {
  readonly #declared: Assertion;
  #reached: PassedAssertion | undefined;
  broken: PassedAssertion | undefined;
  isDeclared = false;

  constructor({ assertion }: PassedAssertion) {
    this.#declared = assertion;
  }

  take(passed: PassedAssertion): void {
    const { assertion } = passed;
    this.isDeclared ||= !assertion.hit;
    if (isBroken(assertion) && isEarlier(passed, this.broken)) this.broken = passed;
    if (isReached(assertion) && isEarlier(passed, this.#reached)) this.#reached = passed;
  }

  /** Whether it must be reached in some run, and was not in this one. */
  get isMissing(): boolean {
    return this.#declared.must_hit && this.#reached === undefined;
  }

  get outcome(): AssertionOutcome {
    const { message } = this.#declared;
    const first = this.broken ?? this.#reached;
    return {
      message,
      claim: claimOf(this.#declared),
      outcome: this.broken ? 'failed' : this.#reached ? 'reached' : 'never',
      ...(first && { node: first.node }),
      ...(first?.atMs === undefined ? {} : { atMs: first.atMs }),
    };
  }
}

const aboutDiskError = /\b(?:read|write|flush|f?sync|disk|I\/O) (?:error|failed)\b/i;

/**
 * A program may assert that its disk never fails. That is no violation on a node once an error or
 * corruption was injected there.
 */
function excuses(history: History): (passed: PassedAssertion) => boolean {
  const faults = faultWindowsOf(history).filter(
    ({ kind, parameters, outcome }) =>
      outcome.kind === 'installed' &&
      (kind === 'damage' || (kind === 'disk' && Object(parameters).mode !== 'slow')),
  );
  return ({ assertion, node, atMs = Infinity }) =>
    isBroken(assertion) &&
    aboutDiskError.test(assertion.message) &&
    faults.some(
      ({ resolved, hit = resolved, startNs, begunNs = startNs }) =>
        hit.includes(node) && begunNs / 1e6 <= atMs,
    );
}

/** The verdict on all assertion lines of a run. */
export function judgeAssertions(
  lines: Iterable<PassedAssertion>,
  history: History = [],
): CheckResult {
  const isExcused = excuses(history);
  const all = new Map<string, AssertionTally>();
  const inCleanup = new Set<string>();
  for (const passed of lines) {
    const { id, message, mayBeCleanup } = passed.assertion;
    const known = all.get(id) ?? new AssertionTally(passed);
    if (mayBeCleanup && isBroken(passed.assertion)) inCleanup.add(message);
    else if (!isExcused(passed)) known.take(passed);
    all.set(id, known);
  }
  const judged = [...all.values()];
  const outcomes = judged.map(({ outcome }) => outcome);
  const notReached = judged
    .filter(({ isMissing }) => isMissing)
    .map(({ outcome: { message } }) => message);
  const anomalies = judged.flatMap(({ broken, isDeclared }) =>
    broken ? [anomalyOf(broken, isDeclared)] : [],
  );
  const details = {
    assertions: all.size,
    notReached,
    outcomes,
    ...(inCleanup.size > 0 && { observation: excused([excuse('crash-cleanup', ...inCleanup)]) }),
  };
  const [first] = anomalies;
  return first === undefined
    ? { valid: true, ...details }
    : { valid: false, reason: first.explanation, anomalies, ...details };
}

/** The outcome of each assertion, from the results of a run. Empty if it had none. */
export const assertionOutcomes = (
  checkers: Readonly<Record<string, CheckResult>>,
): readonly AssertionOutcome[] =>
  (checkers['assertions']?.['outcomes'] as readonly AssertionOutcome[] | undefined) ?? [];

/** Where and when the assertion failed that an anomaly of this result reports, if that is known. */
export function failedAssertion(
  result: CheckResult,
  anomaly: Anomaly,
): { readonly node: string; readonly timeMs: number } | undefined {
  const { node, atMs } =
    assertionOutcomes({ assertions: result }).find(
      (one) => one.outcome === 'failed' && one.message === assertionMessageOf(anomaly),
    ) ?? {};
  return node === undefined || atMs === undefined ? undefined : { node, timeMs: atMs };
}

/** For each assertion that must be reached in some run: 1 if this run reached it, otherwise 0. */
export function assertionsReached(
  checkers: Readonly<Record<string, CheckResult>>,
): Readonly<Record<string, number>> {
  // It omits `AlwaysOrUnreachable`.
  const missing = new Set(checkers['assertions']?.['notReached'] as readonly string[] | undefined);
  return Object.fromEntries(
    assertionOutcomes(checkers)
      .filter(({ claim, outcome, message }) =>
        outcome === 'never' ? missing.has(message) : claim !== 'unreachable',
      )
      .map(({ message, claim, outcome }) => [
        assertionPoint(claim, message),
        outcome === 'never' ? 0 : 1,
      ]),
  );
}

function observationIn(result: CheckResult): Observation {
  const { unflushed } = result;
  if (Array.isArray(unflushed))
    return missed({
      cause: `${unflushed[0]} is empty or ends within a line, so assertions may be lost`,
      remedy: 'with the C++ SDK, call fflush(NULL) regularly, or use --world sim',
      isOptional: true,
    });
  const reached = assertionOutcomes({ assertions: result }).filter(
    ({ outcome }) => outcome !== 'never',
  );
  return observed(
    { 'assertions evaluated': reached.length },
    { cause: 'no assertion was reached', remedy: 'run more or longer tests', isOptional: true },
  );
}

function checkFolder(folder: string, history: History): CheckResult {
  const result = judgeAssertions(passedIn(folder), history);
  const unflushed = assertionFiles(folder).filter((file) => {
    const last = fs.readFileSync(join(folder, file)).at(-1);
    // One process may have been killed before its first assertion.
    return last === undefined ? result['assertions'] === 0 : last !== newline;
  });
  return result.valid && unflushed.length > 0 ? { ...result, unflushed } : result;
}

/** Checks the Antithesis-style assertions of the nodes. Needs the run folder. */
export const assertions = (): ShippedChecker => ({
  name: 'assertions',
  summary: 'the assertions of the system under test hold on every node',
  judges: 'nodes',
  observationIn,
  check: ({ folder, history }) =>
    folder === undefined
      ? { valid: 'unknown', reason: 'there is no run folder' }
      : checkFolder(folder, history),
});
