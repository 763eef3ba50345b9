/**
 * The clients of one workload on one cluster: native if the adapter has them, otherwise key-value.
 */

import { randomBytes } from 'node:crypto';
import { inspect } from 'node:util';
import type { Address } from '#packages/core/address';
import type { Call, Connection } from '#packages/core/client/connection';
import { BadInput, Undecided } from '#packages/core/errors';
import type { Invocation } from '#packages/core/history/operation';
import { largeIntegerNote, withoutBigInts } from '#packages/core/large-integers';
import type { Marker, NativeWorkload } from '#workloads/native';
import type { Session, StartContext } from '../system-kind/system.ts';
import { connectUser, type Dialler, type Invoker } from './client.ts';
import { keyValueAbilities, keyValueInvoker } from './kv/invoker.ts';
import { LockOwners } from './kv/lock-owners.ts';
import { leaderOnly } from './leader-only.ts';
import { adapterError, describeWithStack, isAdapterBug, Mistake, messageOf } from './mistakes.ts';
import { watchReplicas } from './replicas.ts';
import {
  type At,
  aborted,
  type Connect,
  type NativeClient,
  type Run,
  type System,
} from './system.ts';

const setupTimeoutMs = 60_000;
const teardownTimeoutMs = 5_000;

/** The cluster as its clients see it, whether Dissent started it or not. */
export interface Target {
  readonly system: System;
  /** The adapter's file, or the name of a shipped system. */
  readonly file: string;
  readonly external: boolean;
  readonly context: Pick<
    StartContext<unknown>,
    'onBadInput' | 'onHarnessFailure' | 'onWarning' | 'onSuspectResponse'
  >;
  readonly retryPauseMs?: number | undefined;
  readonly needsStart?: Dialler<never>['needsStart'];
  readonly isServer?: Dialler<never>['isServer'];
  /** What native clients know about the run. Default: `runOf`. */
  readonly run?: Run;
  /** The current members. */
  nodes(): readonly string[];
  leaders(): Promise<readonly string[]>;
  isUp(node: string): boolean;
  address(node: string): Address;
  at(node: string): At;
}

export interface AdapterSession<Request> extends Session {
  /** Opens a client without redirects or timeouts. */
  readonly dial: (node: string) => Promise<Invoker<Request>>;
  readonly marker: Marker<Request> | undefined;
}

const newPrefix = (): string => `dissent_${randomBytes(4).toString('hex')}`;

/** With a new prefix. */
export const runOf = (target: Target, workload: NativeWorkload | undefined): Run => ({
  workload: workload?.name ?? 'key-value',
  prefix: newPrefix(),
  options: workload?.options ?? {},
  keys: workload?.keys ?? [],
  external: target.external,
  address: (node) => target.address(node),
});

/** Other clients refuse only after a response, or are replaced by their own rules. */
const hasCustomClient = ({ file, system }: Target): boolean =>
  /\.[cm]?[jt]s$/.test(file) && system.clientProgram === undefined;

const diallerOf = <Request extends { readonly f: string }>(
  target: Target,
  connect: Dialler<Request>['connect'],
  whenStuck: Dialler<Request>['whenStuck'] = 'fail',
): Dialler<Request> => ({
  get nodes() {
    return target.nodes();
  },
  isUp: (node) => target.isUp(node),
  connect: leaderOnly(target, connect),
  retryPauseMs: target.retryPauseMs,
  needsStart: target.needsStart,
  isServer: target.isServer,
  whenStuck: hasCustomClient(target) ? whenStuck : undefined,
  onUnexplained(what, isSuspect) {
    const { context, file } = target;
    if (isSuspect && context.onSuspectResponse?.(what)) return;
    context.onBadInput(new Undecided(`${file}: ${what}`));
  },
  onAdapterBug(what) {
    const error = failure(target, what);
    if (error instanceof BadInput) target.context.onBadInput(error);
    else target.context.onHarnessFailure(error.message);
  },
});

/**
 * With a running cluster, the likely cause of an error is the user's address, credentials or
 * permissions.
 */
const failure = ({ file, external }: Target, what: string, cause?: unknown): Error =>
  external ? new BadInput(`${file}: ${what}`, { cause }) : adapterError(file, what, cause);

async function openFirst<T>(
  target: Target,
  what: string,
  open: (node: string) => Promise<T>,
): Promise<T> {
  const nodes = target.nodes();
  try {
    return await open(nodes.find((node) => target.isUp(node)) ?? nodes[0] ?? '');
  } catch (error) {
    const isBug = !target.external || isAdapterBug(error);
    throw failure(
      target,
      `${what} threw ${isBug ? describeWithStack(error) : messageOf(error)}`,
      error,
    );
  }
}

export async function keyValueSession(target: Target): Promise<AdapterSession<Call>> {
  const { system, external } = target;
  const open = async (node: string) =>
    (await system.connect?.(target.address(node), target.at(node))) ?? {};
  const first = await openFirst(target, 'connect', open);
  await first.close?.();
  const prefix = external ? `${newPrefix()}_` : '';
  const owners = new LockOwners();
  const replicas = watchReplicas(target);
  const dial = async (node: string) => {
    const client = await open(node);
    return replicas.observed(
      keyValueInvoker(client, prefix, system.maxValueSize, owners),
      client,
      node,
    );
  };
  const dialler = diallerOf(target, dial);
  return {
    ...keyValueAbilities(first),
    dial,
    replicaEvidence: () => replicas.evidence(),
    ...(external ? { prefix } : {}),
    connect: (node) => connectUser(node, dialler),
    [Symbol.asyncDispose]: async () => undefined,
  };
}

/** Adds the check that each result has the shape that the workload defines. */
const checked = (client: NativeClient, workload: NativeWorkload): Invoker<Invocation> => ({
  async invoke(op) {
    // The client may fill in the steps that it was given.
    const sent = Array.isArray(op.value) ? structuredClone(op) : op;
    const result = withoutBigInts(await client.invoke(op)) ?? null;
    const expected = workload.expected(sent, result);
    if (expected === undefined) return result;
    if (result === null && op.f === 'txn') throw aborted('txn returned null');
    const returned = inspect(result, { breakLength: Number.POSITIVE_INFINITY }).slice(0, 200);
    throw new Mistake(
      `the ${workload.name} client returned ${returned}; expected ${expected}${largeIntegerNote(returned)}`,
    );
  },
  close: () => client.close?.(),
});

/** Runs `setup` or `teardown` at the leader, following refusals. Returns the error, if any. */
async function administer(
  target: Target,
  open: (node: string) => Promise<NativeClient>,
  f: 'setup' | 'teardown',
  timeoutMs: number,
): Promise<string | undefined> {
  const dialler = diallerOf(target, async (node) => {
    const client = await open(node);
    return { invoke: async () => client[f]?.(), close: () => client.close?.() };
  });
  const nodes = [...(await target.leaders()), ...target.nodes()];
  const node = nodes.find((one) => target.isUp(one)) ?? nodes[0] ?? '';
  const connection: Connection<Invocation> = connectUser(node, dialler);
  const outcome = await connection.call({ f }, timeoutMs);
  connection.close();
  return outcome.kind === 'ok' ? undefined : outcome.error;
}

/** Runs `setup` if `first` has one, and returns the function that runs its `teardown`. */
export async function setUpData(
  target: Target,
  { workload, prefix }: Run,
  first: NativeClient,
  open: (node: string) => Promise<NativeClient>,
): Promise<() => Promise<void>> {
  const tearDown = async (): Promise<void> => {
    const error = first.teardown && (await administer(target, open, 'teardown', teardownTimeoutMs));
    if (error === undefined || !target.external) return;
    target.context.onWarning?.(`teardown failed, so the data of ${prefix} remains: ${error}`);
  };
  const error = first.setup && (await administer(target, open, 'setup', setupTimeoutMs));
  if (error === undefined) return tearDown;
  await tearDown();
  throw failure(target, `setup of the ${workload} client failed: ${error}`);
}

/** Runs the client's `setup`; disposing runs its `teardown`. */
export async function nativeSession(
  target: Target,
  workload: NativeWorkload,
): Promise<AdapterSession<Invocation>> {
  const { system, file, external, run = runOf(target, workload) } = target;
  const { name, marker } = workload;
  const { prefix } = run;
  const connect = system.clients?.[name] as Connect<NativeClient>;
  const open = async (node: string) => connect(target.address(node), target.at(node), run);
  const first = await openFirst(target, `the ${name} client`, open);
  if (typeof first?.invoke !== 'function') {
    throw adapterError(file, `the ${name} client has no invoke function`);
  }
  await first.close?.();
  const tearDown = await setUpData(target, run, first, open);
  const replicas = watchReplicas(target);
  const dial = async (node: string) => {
    const client = await open(node);
    return replicas.observed(checked(client, workload), client, node);
  };
  // It may hold locks or positions, whose loss checkers expect only after an indeterminate outcome.
  const dialler = diallerOf(target, dial, 'unknown');
  return {
    dial,
    marker,
    client: 'native',
    mayBeWriteOnce: name === 'consensus',
    replicaEvidence: () => replicas.evidence(),
    ...(external ? { prefix } : {}),
    requests: marker === undefined ? [workload.probe] : [marker.write(1), marker.read],
    connect: (node) => connectUser(node, dialler),
    [Symbol.asyncDispose]: tearDown,
  };
}
