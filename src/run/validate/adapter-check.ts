/** A smoke test of an adapter: requests with known results, to a small cluster without faults. */

import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { Call, Connection, Outcome } from '#packages/core/client/connection';
import type { ErrorCode } from '#packages/core/error-code';
import { Interrupted } from '#packages/core/errors';
import { createKv } from '#packages/core/kv/kv';
import { canMakeProgress, type Roles, uniformRoles } from '#packages/core/roles';
import type { Marker } from '#workloads/native';
import { purposeOf, withPurpose } from '#workloads/purpose';
import type { RunningSystem, Session } from '../../system-kind/system.ts';
import type { Tolerance } from '../../system-kind/tolerance.ts';
import { checkNativeClient, nativeWorkloadNamed } from './native-check.ts';

/** One line of the output of `dissent adapter`: a check that passed, failed or remains open. */
export interface AdapterCheck {
  /** YAML to add to the adapter. */
  readonly proposal?: string;
  /** Set if this check shows that the proposed mapping must not be saved. */
  readonly rejectsProposal?: true;
  readonly name: string;
  /** Omitted if the check passed. */
  readonly problem?: string;
  /** The cause of the problem, if that has advice of its own. */
  readonly code?: ErrorCode;
  /** A remark, which neither passes nor fails. */
  readonly isOpen?: true;
  /** A remark that reports a lead, and so leaves the command inconclusive. */
  readonly isLead?: true;
  readonly details?: readonly string[];
  /** What to do about it. */
  readonly next?: string;
}

/** The timeout of a request: a busy machine must not make an adapter look wrong. */
const answerMs = 10_000;
/** A shorter one, while other nodes can be tried instead. */
const callMs = 2000;
/** The time that a cluster may take to recover from the loss of a node. */
const recoveryMs = 20_000;
const retryMs = 50;

/** Their markers cannot be written or read a second time. */
const unrepeatable: readonly string[] = ['total-queue', 'consensus'];

const values: readonly unknown[] = [
  0,
  17,
  '',
  'a "quoted" text, ü',
  true,
  [1, [2, null]],
  { a: { b: [] } },
  null,
];

/**
 * The requests that workloads send, each group on its own keys. Every response must equal that of
 * the reference key-value store.
 */
const questions: readonly (readonly [name: string, calls: readonly Call[], needs?: Call['f']])[] = [
  ['a missing key reads as null', [{ f: 'read', key: 'check-none' }]],
  [
    'reads return the values that were written',
    values.flatMap((value): Call[] => [
      { f: 'write', key: 'check-value', value },
      { f: 'read', key: 'check-value' },
    ]),
  ],
  [
    'a deleted key reads as null, and can be deleted again',
    [
      { f: 'write', key: 'check-delete', value: 1 },
      { f: 'delete', key: 'check-delete' },
      { f: 'read', key: 'check-delete' },
      { f: 'delete', key: 'check-delete' },
    ],
    'delete',
  ],
  [
    'keys with special characters work',
    [
      { f: 'write', key: 'check/a b?c#d%', value: 1 },
      { f: 'read', key: 'check/a b?c#d%' },
      { f: 'read', key: 'check/a b' },
    ],
  ],
  [
    'compare-and-set succeeds only on the expected value, including a missing key',
    [
      { f: 'cas', key: 'check-cas', from: 1, to: 2 },
      { f: 'read', key: 'check-cas' },
      { f: 'cas', key: 'check-cas', from: null, to: 1 },
      { f: 'cas', key: 'check-cas', from: 3, to: 4 },
      { f: 'cas', key: 'check-cas', from: 1, to: [2] },
      { f: 'cas', key: 'check-cas', from: [2], to: 3 },
      { f: 'read', key: 'check-cas' },
    ],
  ],
  [
    'decide returns the first value that was proposed for each key',
    [
      { f: 'decide', key: 'd8000000', value: 1 },
      { f: 'decide', key: 'd8000000', value: 2 },
      { f: 'decide', key: 'd8000001', value: 3 },
    ],
    'decide',
  ],
  [
    'lists and counters return correct results',
    [
      { f: 'append', key: 'check-list', value: 'a' },
      { f: 'append', key: 'check-list', value: 'b' },
      { f: 'read', key: 'check-list' },
      { f: 'add', key: 'check-sum', delta: 5 },
      { f: 'add', key: 'check-sum', delta: -7 },
      ...[1, 1, -7].flatMap((delta) =>
        withReads(withPurpose('counter', { f: 'add', key: 'check-counter', delta })),
      ),
      ...[1, 2].flatMap((value) =>
        withReads(withPurpose('list', { f: 'append', key: 'check-elements', value })),
      ),
    ],
  ],
  [
    'transactions apply all of their steps, in order',
    [
      {
        f: 'txn',
        steps: [
          ['append', 'check-x', 1],
          ['r', 'check-x', null],
          ['append', 'check-y', 2],
        ],
      },
      {
        f: 'txn',
        steps: [
          ['r', 'check-y', null],
          ['append', 'check-x', 3],
          ['r', 'check-x', null],
        ],
      },
      {
        f: 'txn',
        steps: [
          ['w', 'check-z', 1],
          ['r', 'check-z', null],
          ['r', 'check-none', null],
        ],
      },
    ],
  ],
];

const said = (outcome: Outcome): string =>
  outcome.kind === 'ok'
    ? (JSON.stringify(outcome.result) ?? 'nothing')
    : `${outcome.kind}: ${outcome.error}`;

/** Repeats a read until it returns this result, or the recovery time is over. */
async function converged(connection: Connection, read: Call, expected: unknown): Promise<Outcome> {
  for (const deadlineMs = performance.now() + recoveryMs; ; await sleep(retryMs)) {
    const outcome = await connection.call(read, answerMs);
    if (returns(outcome, expected) || performance.now() > deadlineMs) return outcome;
  }
}

const returns = (outcome: Outcome, expected: unknown): boolean =>
  outcome.kind === 'ok' && isDeepStrictEqual(outcome.result, expected);

/** Each write is followed by reads of its keys, because the next request may depend on it. */
function withReads(call: Call): readonly Call[] {
  if (call.f === 'read') return [call];
  const keys =
    call.f === 'txn' ? call.steps.map(([, key]) => key) : 'key' in call ? [call.key] : [];
  const purpose = purposeOf(call);
  const reads = keys.map((key): Call => ({ f: 'read', key }));
  return [call, ...reads.map((read) => (purpose ? withPurpose(purpose, read) : read))];
}

/** Sends the calls one after another, and describes the first wrong response. */
async function ask(
  connection: Connection,
  calls: readonly Call[],
  isEventual: boolean,
): Promise<string | undefined> {
  const store = createKv();
  for (const call of isEventual ? calls.flatMap(withReads) : calls) {
    const isQuery = call.f === 'read' || call.f === 'read-many';
    const right = isQuery ? store.query(call) : store.apply(call);
    const expected = right.kind === 'ok' ? right.result : undefined;
    const outcome = await (isEventual && isQuery
      ? converged(connection, call, expected)
      : connection.call(call, answerMs));
    const isResultUnused = !isQuery && purposeOf(call) !== undefined;
    if (isResultUnused ? outcome.kind === 'ok' : returns(outcome, expected)) continue;
    return `${JSON.stringify(call)} returned ${said(outcome)}, expected ${JSON.stringify(expected)}`;
  }
  return undefined;
}

/** A lock may issue any fencing tokens, as long as they increase. */
async function askForLock(connection: Connection, leaseMs?: number): Promise<string | undefined> {
  const key = 'check-lock';
  const acquire: Call = { f: 'acquire', key, ...(leaseMs && { leaseMs }) };
  const ask = async (call: Call): Promise<unknown> => {
    const outcome = await connection.call(call, answerMs);
    return outcome.kind === 'ok' ? outcome.result : said(outcome);
  };
  const first = await ask(acquire);
  if (typeof first !== 'number')
    return `acquire returned ${JSON.stringify(first)}, expected a token`;
  const busy = await ask(acquire);
  if (busy !== null)
    return `acquire of a held lock returned ${JSON.stringify(busy)}, expected null`;
  for (const expected of [true, false]) {
    const released = await ask({ f: 'release', key, token: first });
    if (released === expected) continue;
    const which = expected ? 'the holder' : 'a former holder';
    return `release by ${which} returned ${JSON.stringify(released)}, expected ${expected}`;
  }
  const second = await ask(acquire);
  return typeof second === 'number' && second > first
    ? undefined
    : `the next acquire returned ${JSON.stringify(second)}, expected a token above ${first}`;
}

/**
 * Repeats a request until it succeeds with an accepted result, or the recovery time is over.
 * Returns the last outcome.
 */
async function untilOk(
  system: Session,
  node: string,
  call: unknown,
  accepts: (result: unknown) => boolean = () => true,
): Promise<Outcome> {
  const deadlineMs = performance.now() + recoveryMs;
  const connection = system.connect(node);
  try {
    for (;;) {
      const outcome = await connection.call(call, callMs);
      const isAccepted = outcome.kind === 'ok' && accepts(outcome.result);
      if (isAccepted || performance.now() > deadlineMs) return outcome;
      await sleep(retryMs);
    }
  } finally {
    connection.close();
  }
}

/**
 * Kills the leader, or the first node, and reads an acknowledged write at another node and then at
 * the restarted one.
 */
async function afterKill(
  { world }: RunningSystem,
  session: Session,
  marker: Marker<unknown>,
  roles: Roles,
  { isEventual, tolerates }: Declared,
): Promise<string | undefined> {
  const [killed = roles.servers[0] ?? ''] = await world.leaders();
  const value = 3000;
  const written = await untilOk(session, killed, marker.write(value));
  if (written.kind !== 'ok') return `no write succeeded: ${said(written)}`;
  const reads = async (
    node: string,
    when = `after ${killed} was killed`,
  ): Promise<string | undefined> => {
    // A new leader may serve a stale read at first, as Kafka does until its high watermark catches
    // up.
    const read = await untilOk(session, node, marker.readOf?.(value) ?? marker.read, (result) =>
      marker.shows(result, value),
    );
    if (read.kind === 'ok' && marker.shows(read.result, value)) return undefined;
    return `${when} ${node} read ${said(read)}, expected ${value}`;
  };
  // Otherwise the killed node may hold the only copy.
  for (const node of isEventual ? roles.servers : []) {
    const problem = await reads(node, `${recoveryMs / 1000} s after the write`);
    if (problem !== undefined) return problem;
  }
  await world.processes.kill('check', killed);
  try {
    const rest = world.nodes.filter((node) => node !== killed);
    const failsOver = tolerates !== 'none' && tolerates !== 'backups' && tolerates !== 0;
    const other =
      failsOver && canMakeProgress(rest, roles)
        ? roles.servers.find((node) => node !== killed)
        : undefined;
    const problem = other === undefined ? undefined : await reads(other);
    if (problem !== undefined) return problem;
  } finally {
    await world.processes.release('check');
  }
  return reads(killed);
}

interface Declared {
  /** The names of the adapter's native clients. */
  readonly nativeWorkloads?: readonly string[] | undefined;
  readonly roles?: Roles | undefined;
  readonly survivesKills?: boolean;
  readonly tolerates?: Tolerance | undefined;
  /** Whether a client may miss its own writes for a while. */
  readonly isEventual?: boolean;
  readonly leaseMs?: number | undefined;
}

/**
 * Checks an adapter against its running cluster. Calls `onCheck` as each check ends, and returns
 * all.
 */
export async function checkAdapter(
  system: RunningSystem,
  signal: AbortSignal,
  onCheck: (check: AdapterCheck) => void | Promise<void>,
  {
    nativeWorkloads = [],
    roles = uniformRoles(system.world.nodes),
    survivesKills = true,
    tolerates,
    isEventual = false,
    leaseMs,
  }: Declared = {},
): Promise<readonly AdapterCheck[]> {
  const checks: AdapterCheck[] = [];
  const note = async (name: string, problem: string | undefined): Promise<void> => {
    const check = problem === undefined ? { name } : { name, problem };
    checks.push(check);
    await onCheck(check);
  };
  const [node = roles.servers[0] ?? ''] = await system.world.leaders();
  for (const [name, all, needs] of questions) {
    if (signal.aborted) throw new Interrupted('stopped before all checks were done');
    const calls = all.filter((call) => system.serves?.(call) !== false);
    // Without its unsupported writes, a group may consist only of reads of absent keys.
    const isChange = ({ f }: Call): boolean => (needs ? f === needs : f !== 'read');
    if (calls.length === 0 || (all.some(isChange) && !calls.some(isChange))) continue;
    // An emulated request would only repeat the checks of the requests that it consists of.
    if (needs && calls.some((call) => isChange(call) && system.emulation?.(call))) continue;
    const connection = system.connect(node);
    await note(name, await ask(connection, calls, isEventual));
    connection.close();
  }
  if (system.serves?.({ f: 'acquire', key: 'check-lock' }) !== false) {
    const connection = system.connect(node);
    await note(
      'a lock has one holder, and its tokens increase',
      await askForLock(connection, leaseMs),
    );
    connection.close();
  }
  let isKillDue = survivesKills && system.external !== true;
  const checkKill = async (session: Session): Promise<void> => {
    if (!isKillDue || session.marker === undefined) return;
    isKillDue = false;
    const problem = await afterKill(system, session, session.marker, roles, {
      isEventual,
      tolerates,
    });
    await note('an acknowledged write survives a killed node', problem);
  };
  for (const name of nativeWorkloads) {
    if (signal.aborted) throw new Interrupted('stopped before all checks were done');
    const workload = nativeWorkloadNamed(name, roles.servers);
    await using session = workload && (await system.session?.(workload));
    if (workload === undefined || session === undefined) continue;
    const problem = await checkNativeClient(workload, session, node, signal);
    await note(`the ${name} client returns correct results`, problem);
    if (system.marker === undefined && !unrepeatable.includes(name)) await checkKill(session);
  }
  await checkKill(system);
  return checks;
}
