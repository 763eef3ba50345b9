/**
 * Runs a schedule against a world. When an entry is due, its target is resolved and its fault
 * injected. It is healed after its duration, and also if the run is aborted or the injection fails.
 *
 *     at                              startNs                     startNs + for          endNs
 *     |--- target, inject, verify ----|======== in effect ========|---- heal, verify ----|
 *     ^ invoke `kill`                 ^ info `kill`               ^ invoke `heal-kill`   ^ info `heal-kill`
 */

import { codeOf, type ErrorCode } from '#packages/core/error-code';
import { HarnessFailure } from '#packages/core/errors';
import type { AffectedLinks } from '#packages/core/metrics/connectivity';
import { isObservation, missed, type Observation } from '#packages/core/observation';
import { type Random, stream } from '#packages/core/random/random';
import { type Roles, uniformRoles } from '#packages/core/roles';
import type { During, Injected, Observe } from '../fault.ts';
import { Bypassed } from '../world/meters.ts';
import { type Node, Unavailable, Unconfirmed, type World } from '../world/world.ts';
import type { Clock, MovableSleeps } from './clock.ts';
import { type ActiveFault, type Harm, hasQuorum, healthyNodes } from './harm.ts';
import type { ScheduleEntry, Target } from './schedule.ts';
import { type Strike, StrikeLog } from './strikes.ts';
import { needsLeader, primariesOf, resolveTarget } from './targets.ts';
import {
  awaitTrigger,
  type Occurrence,
  type Trigger,
  triggerTarget,
  type WatchEvents,
} from './trigger.ts';
import type { PlannedFault } from './validate.ts';

export type FaultOutcome =
  | { readonly kind: 'installed' }
  /**
   * `skipped`: it touched nothing. `aborted`: it could not be completed after a first step, which
   * was undone as far as possible.
   */
  | { readonly kind: 'skipped' | 'aborted'; readonly reason: string; readonly code?: ErrorCode }
  | { readonly kind: 'failed'; readonly error: string };

/** The outcome of one schedule entry. */
export interface FaultRecord {
  /** Its index in the schedule. */
  readonly index: number;
  readonly entry: ScheduleEntry;
  /** The nodes that its target resolved to; empty if it was never resolved. */
  readonly resolved: readonly Node[];
  /** The affected nodes, if they differ from `resolved`. */
  readonly hit?: readonly Node[];
  /** The leader with the highest term at injection. */
  readonly leader?: Node;
  /** Evidence of the effect, such as the cut links or the killed processes. */
  readonly detail?: unknown;
  /**
   * When the injection was verified or abandoned. Like `endNs`, in nanoseconds since the start of
   * the run.
   */
  readonly startNs: number;
  /** When the heal was verified or abandoned. */
  readonly endNs: number;
  readonly outcome: FaultOutcome;
  /**
   * Set if the fault could not be sustained or healed, for example because a killed node did not
   * restart.
   */
  readonly healError?: string;
}

/**
 * A history entry of the process `nemesis`: `invoke` before an injection or a heal, and `info` with
 * its outcome.
 */
export interface FaultEvent {
  readonly type: 'invoke' | 'info';
  /** The kind of fault, or `heal-` and the kind. */
  readonly f: string;
  readonly timeNs: number;
  readonly value: {
    /** The index in the schedule, which correlates the four entries of one fault. */
    readonly index: number;
    readonly target: string;
    /** The occurrence that fired the entry's trigger. */
    readonly trigger?: Occurrence;
    readonly resolved?: readonly Node[];
    /** The affected nodes, if they differ from `resolved`. */
    readonly hit?: readonly Node[];
    /** The leader at injection. */
    readonly leader?: Node;
    readonly parameters?: unknown;
    /**
     * At injection, evidence of the effect; at the heal, the result of the fault's ongoing
     * activity.
     */
    readonly detail?: unknown;
    readonly affected?: AffectedLinks;
    readonly outcome?: FaultOutcome;
    /**
     * Which nodes were affected, and when. Present at the heal, and for a skipped fault that had to
     * undo a first step.
     */
    readonly strikes?: readonly Strike[];
    /** At the heal: what the fault reached. */
    readonly observation?: Observation;
    /** With the error of a heal: whether the harness failed, and not the system. */
    readonly isHarnessFailure?: boolean;
  };
  readonly error?: string;
}

export interface PlayOptions {
  readonly schedule: readonly PlannedFault[];
  readonly world: World;
  readonly clock: Clock;
  readonly seed: number;
  /** Derives named random streams from the seed. Default: `stream`. */
  readonly stream?: typeof stream;
  /** The roles of a set of members. By default, all have the same role. */
  readonly rolesOf?: (members: readonly Node[]) => Roles;
  /** Aborting heals what is active and skips the rest. */
  readonly signal: AbortSignal;
  readonly report: (event: FaultEvent) => void;
  /** How long an entry that needs a leader waits for one, in ms. */
  readonly leaderWaitMs?: number;
  /**
   * How long an entry waits for restarted nodes to rejoin before it is skipped, in ms. If omitted,
   * entries ignore such nodes.
   */
  readonly rejoinWaitMs?: number;
  /** Called with the index of an entry that is skipped after that wait. */
  readonly onNotRejoined?: (index: number) => void;
  /** Needed for entries with a trigger. */
  readonly watchEvents?: WatchEvents | undefined;
}

export const leastLeaderWaitMs = 3_000;
const leaderPollMs = 50;

/**
 * The number of entries that are started together. Each listens to the abort signal, and adding a
 * listener is linear in their number.
 */
const batchSize = 1000;

export const amendableEntriesMax: number = batchSize;

const ownerOf = (index: number): string => `fault/${index}`;

const randomFor = (options: PlayOptions, name: string): Random =>
  (options.stream ?? stream)(options.seed, name);

const messageOf = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);

/** The state of a running schedule. `active` is keyed by entry index. */
interface Play extends PlayOptions {
  schedule: readonly PlannedFault[];
  readonly sleeps: MovableSleeps;
  /** Entries that are due together start in this place, in the order of their indices. */
  readonly place: number;
  readonly active: Map<number, ActiveFault>;
  readonly strikes: StrikeLog;
}

/**
 * Why the fault would not satisfy its `quorum-safe` or `quorum-losing` target; undefined if it
 * would.
 */
function quorumMismatch(
  target: Target,
  { nodes, roles }: { readonly nodes: readonly Node[]; readonly roles: Roles },
  before: readonly Harm[],
  own: readonly Harm[],
): string | undefined {
  if (own.length === 0) return undefined;
  const keepsQuorum = hasQuorum(nodes, [...before, ...own], roles);
  if (target === 'quorum-safe' && !keepsQuorum) {
    return 'together with the active faults, it would leave no quorum';
  }
  if (target === 'quorum-losing' && keepsQuorum) {
    return 'a quorum would be left, because it does not separate its targets from each other';
  }
  return undefined;
}

/** An entry that is due. */
interface Triggered extends PlannedFault {
  /**
   * Where its trigger fired. That node need not be a member: it may be catching up in order to
   * join, or have been removed.
   */
  readonly triggeredAt?: Node | undefined;
}

type Targeting = { readonly leader?: Node } & (
  | {
      readonly kind: 'aimed';
      readonly targets: readonly Node[];
      readonly others: readonly ActiveFault[];
    }
  | { readonly kind: 'skipped'; readonly reason: string }
);

/**
 * Resolves the target and reserves the nodes and links that the fault will disable. Synchronous, so
 * that no other entry can claim them in between.
 */
function resolveAndReserve(
  { entry, fault, parameters, triggeredAt }: Triggered,
  index: number,
  leaders: readonly Node[],
  options: Play,
): Targeting {
  const { world, active } = options;
  const { nodes } = world;
  const others = [...active.values()].filter((other) => other.index !== index);
  const before = others.flatMap(({ harms }) => harms);
  const random = randomFor(options, `target/${index}`);
  const roles = (options.rolesOf ?? uniformRoles)(nodes);
  const shardOf = (node: Node): string | undefined => world.shardOf?.(node);
  const formerVoters = world.operator?.restorable?.();
  const except = entry.except === triggerTarget ? triggeredAt : entry.except;
  const healthy = except === 'faulty' ? healthyNodes(nodes, before, roles) : undefined;
  const isSpared = (node: Node): boolean => !(healthy?.includes(node) ?? node !== except);
  const spared = nodes.filter(isSpared);
  const members = { nodes, formerVoters, leaders, shardOf, harms: before, spared, roles };
  const found =
    triggeredAt === undefined || entry.target !== triggerTarget
      ? resolveTarget(entry.target, members, random, entry.withLeader)
      : ({ kind: 'resolved', nodes: [triggeredAt] } as const);
  const hit = found.kind === 'resolved' ? found.nodes : [];
  const [first] = [...primariesOf(members).filter((node) => hit.includes(node)), ...leaders];
  const leader = first === undefined ? {} : { leader: first };
  if (found.kind === 'skipped') return { ...leader, ...found };
  const targets = found.nodes.filter((node) => !isSpared(node));
  if (targets.length === 0)
    return { ...leader, kind: 'skipped', reason: `it spares ${found.nodes.join(', ')}` };
  const harms =
    fault.harms?.(parameters, { targets, nodes, random: randomFor(options, `fault/${index}`) }) ??
    [];
  const reason = quorumMismatch(entry.target, members, before, harms);
  if (reason !== undefined) return { ...leader, kind: 'skipped', reason };
  active.set(index, { index, kind: fault.kind, harms });
  const isAtOnce = !entry.on?.delay && (entry.on?.before ?? entry.on?.log) !== undefined;
  if (!harms.some(({ kind }) => kind === 'down'))
    return { ...leader, kind: 'aimed', targets, others };
  const running = [
    ...(isAtOnce && triggeredAt !== undefined ? [triggeredAt] : []),
    ...(fault.stopsNodes
      ? others.flatMap((one) => options.strikes.stopping(ownerOf(one.index)))
      : []),
  ];
  return { ...leader, kind: 'aimed', targets, others: others.map((one) => sparing(one, running)) };
}

/**
 * A fault counts its node as down until it is ready again, but an event of that node shows that it
 * can be crashed during its recovery. So can a node that is still shutting down.
 */
const sparing = (fault: ActiveFault, running: readonly Node[]): ActiveFault => ({
  ...fault,
  harms: fault.harms.filter((harm) => harm.kind !== 'down' || !running.includes(harm.node)),
});

const statusWaitMs = 10;

/**
 * Undefined unless the nodes respond at once. Waiting for a node that another fault stalls would
 * put off a crash until the stall is over.
 */
async function promptLeaders({ world, clock }: Play): Promise<readonly Node[] | undefined> {
  const over = new AbortController();
  const timeout = clock.sleepUntil(clock.nowNs() + statusWaitMs * 1e6, over.signal);
  const leaders = await Promise.race([world.leaders().catch(() => undefined), timeout]);
  over.abort('the wait is over');
  return leaders ?? undefined;
}

/** Resolves the target, waiting a limited time for a leader if it needs one. */
async function resolveWithLeader(
  planned: Triggered,
  index: number,
  options: Play,
): Promise<Targeting> {
  const { world, clock, signal, leaderWaitMs = leastLeaderWaitMs } = options;
  const isNeeded = needsLeader(planned.entry.target);
  const { on, withLeader } = planned.entry;
  if (on === undefined && options.rejoinWaitMs !== undefined && world.notJoined !== undefined) {
    const reason = await whyRecovering(options, options.rejoinWaitMs);
    if (reason !== undefined) {
      options.onNotRejoined?.(index);
      return { kind: 'skipped', reason };
    }
  }
  const deadlineNs = clock.nowNs() + leaderWaitMs * 1e6;
  if (!isNeeded && withLeader === undefined && world.lastLeaders) {
    if (on !== undefined) return resolveAndReserve(planned, index, world.lastLeaders(), options);
    if (options.active.size > 0) {
      const leaders = (await promptLeaders(options)) ?? world.lastLeaders();
      return resolveAndReserve(planned, index, leaders, options);
    }
  }
  for (;;) {
    // The leader is recorded with every fault, but only some need one.
    const leaders = await world.leaders().catch((error: unknown) => {
      if (isNeeded) throw error;
      return [];
    });
    const targeting = resolveAndReserve(planned, index, leaders, options);
    if (targeting.kind === 'aimed' || !isNeeded || leaders.length > 0 || signal.aborted)
      return targeting;
    if (clock.nowNs() >= deadlineNs) {
      const silent = world.unresponsive?.() ?? [];
      const also = silent.length === 0 ? '' : `; no status response from ${silent.join(', ')}`;
      return {
        ...targeting,
        reason: `${targeting.reason}; waited ${leaderWaitMs} ms for a leader${also}`,
      };
    }
    await clock.sleepUntil(Math.min(deadlineNs, clock.nowNs() + leaderPollMs * 1e6), signal);
  }
}

/**
 * Why the cluster is not ready for another fault. During a fault, nodes cannot be expected to
 * rejoin.
 */
async function whyRecovering(options: Play, waitMs: number): Promise<string | undefined> {
  const { world, clock, signal, active } = options;
  for (const deadlineNs = clock.nowNs() + waitMs * 1e6; active.size === 0;) {
    const [node] = (await world.notJoined?.()) ?? [];
    if (node === undefined) break;
    if (clock.nowNs() >= deadlineNs || signal.aborted)
      return `${node} has not rejoined the cluster since its restart`;
    await clock.sleepUntil(clock.nowNs() + leaderPollMs * 1e6, signal);
  }
  return undefined;
}

interface Fired {
  readonly outcome: FaultOutcome;
  readonly resolved: readonly Node[];
  readonly hit?: readonly Node[];
  readonly leader?: Node;
  readonly detail?: unknown;
  readonly affected?: AffectedLinks;
  /** Set if the fault decided some of them at injection. */
  readonly parameters?: unknown;
}

/**
 * Resolves the target and injects the fault. Never rejects: an error becomes the outcome `failed`.
 */
async function fire(
  planned: Triggered,
  index: number,
  options: Play,
): Promise<{
  readonly fired: Fired;
  readonly during?: During | undefined;
  readonly observe?: Observe | undefined;
}> {
  const { world, active } = options;
  let known: Omit<Fired, 'outcome'> = { resolved: [] };
  const done = (outcome: FaultOutcome) => {
    if ('reason' in outcome) active.delete(index);
    return { fired: { ...known, outcome } };
  };
  const hasStruck = (): boolean => options.strikes.of(ownerOf(index)).length > 0;
  try {
    const { leader, ...targeting } = await resolveWithLeader(planned, index, options);
    if (leader !== undefined) known = { ...known, leader };
    if (targeting.kind === 'skipped') return done(targeting);
    const { targets, others } = targeting;
    known = { ...known, resolved: targets };
    const random = randomFor(options, `fault/${index}`);
    const firing = { owner: ownerOf(index), targets, world, random, others };
    const injected: Injected = await planned.fault.inject(planned.parameters, firing);
    if (injected.kind === 'skipped') {
      // Skipped faults are not healed later, so whatever this one has changed is undone below.
      if (hasStruck()) throw new Unavailable(injected.reason);
      return done(injected);
    }
    const { detail, hit, during, drawn, observe, affected } = injected;
    known = {
      ...known,
      detail,
      ...(affected && { affected }),
      ...(hit === undefined ? {} : { hit }),
      ...(drawn === undefined ? {} : { parameters: { ...Object(planned.parameters), ...drawn } }),
    };
    return { ...done({ kind: 'installed' }), during, observe };
  } catch (error) {
    if (error instanceof Bypassed) {
      return {
        ...done({ kind: 'failed', error: error.message }),
        observe: () => missed(error.miss),
      };
    }
    if (!(error instanceof Unavailable)) return done({ kind: 'failed', error: messageOf(error) });
    // A fault with several steps may turn out to be unavailable only at the last one.
    const left = await healOne(planned, index, options).then(() => undefined, messageOf);
    const kind = error instanceof Unconfirmed || hasStruck() ? 'aborted' : 'skipped';
    const code = codeOf(error);
    if (left === undefined) return done({ kind, reason: error.message, ...(code && { code }) });
    return done({ kind: 'failed', error: `${error.message}; it could not be undone: ${left}` });
  }
}

function healOne({ fault, parameters }: PlannedFault, index: number, options: Play): Promise<void> {
  const { world } = options;
  return fault.heal(parameters, {
    owner: ownerOf(index),
    targets: world.nodes,
    world,
    random: randomFor(options, `heal/${index}`),
    others: [],
  });
}

/** The result of a fault's ongoing activity. */
interface Sustained {
  readonly detail?: unknown;
  readonly error?: string;
}

/**
 * The delays before retrying a heal after a harness failure, in ms. A proxy server can be
 * unresponsive for seconds and then recover.
 */
const healRetryDelaysMs = [1000, 5000];

/**
 * Heals an entry and returns the error, if any. Only harness failures are retried, not failures of
 * the system.
 */
async function healWithRetries(
  planned: PlannedFault,
  index: number,
  options: Play,
): Promise<Error | undefined> {
  const { clock } = options;
  const attempt = () => healOne(planned, index, options).then(() => undefined, asError);
  let error = await attempt();
  for (const pauseMs of healRetryDelaysMs) {
    if (!(error instanceof HarnessFailure)) break;
    await clock.sleepUntil(clock.nowNs() + pauseMs * 1e6, new AbortController().signal);
    error = await attempt();
  }
  return error;
}

function strikesOf(index: number, options: Play): Pick<FaultEvent['value'], 'strikes'> {
  const strikes = options.strikes.of(ownerOf(index));
  return strikes.length === 0 ? {} : { strikes };
}

const asError = (error: unknown): Error =>
  error instanceof Error ? error : new Error(String(error));

async function observationOf(observe: Observe): Promise<Observation> {
  try {
    const observation: unknown = await observe();
    if (isObservation(observation)) return observation;
    throw new Error(
      `observe returned ${JSON.stringify(observation)}, which is neither a positive count nor a miss`,
    );
  } catch (error) {
    const cause = `its effect could not be measured: ${messageOf(error)}`;
    return missed({ cause, remedy: 'fix that error, and run the test again' });
  }
}

/**
 * Heals an entry and records that in the history. Returns the error if the fault could not be
 * sustained or healed.
 */
async function heal(
  planned: PlannedFault,
  index: number,
  { fired, observe }: Awaited<ReturnType<typeof fire>>,
  sustained: Sustained,
  options: Play,
): Promise<string | undefined> {
  const { clock, report } = options;
  const { target } = planned.entry;
  const value = { index, target, resolved: fired.resolved };
  const f = `heal-${planned.fault.kind}`;
  report({ type: 'invoke', f, timeNs: clock.nowNs(), value });
  const undone = await healWithRetries(planned, index, options);
  const errors = [sustained.error, undone?.message].filter((error) => error !== undefined);
  const failure = errors.length === 0 ? {} : { error: errors.join('; ') };
  const detail = sustained.detail === undefined ? {} : { detail: sustained.detail };
  const strikes = strikesOf(index, options);
  const blame = errors.length > 0 && { isHarnessFailure: undone instanceof HarnessFailure };
  const evidence = observe && { observation: await observationOf(observe) };
  report({
    type: 'info',
    f,
    timeNs: clock.nowNs(),
    value: { ...value, ...detail, ...strikes, ...evidence, ...blame },
    ...failure,
  });
  return failure.error;
}

/** Starts the fault's ongoing activity. The returned function stops it and waits for its result. */
function sustain(during: During | undefined, { clock, signal }: Play): () => Promise<Sustained> {
  if (during === undefined) return () => Promise.resolve({});
  const over = new AbortController();
  // Async, so that a synchronous throw is handled like a rejection.
  const run = async () => during(clock, AbortSignal.any([signal, over.signal]));
  const sustained: Promise<Sustained> = run().then(
    (detail) => (detail === undefined ? {} : { detail }),
    (error: unknown) => ({ error: `the fault was not sustained: ${messageOf(error)}` }),
  );
  return () => {
    // An explicit reason, because constructing the default AbortError is slow.
    over.abort('the fault is over');
    return sustained;
  };
}

const neverFired = (reason: string): Awaited<ReturnType<typeof fire>> => ({
  fired: { resolved: [], outcome: { kind: 'skipped', reason } },
});

function triggerOf(on: Trigger, entry: ScheduleEntry, { watchEvents, clock, signal }: Play) {
  if (watchEvents === undefined) return { reason: 'no events are observable in this run' };
  return awaitTrigger(on, (_, listener) => watchEvents(on, listener, entry), clock, signal);
}

/** An amendment may change the duration of an entry that has started. */
const entryOf = (index: number, { schedule }: Play): ScheduleEntry =>
  (schedule[index] as PlannedFault).entry;

/** Waits until it is time to heal an entry that took effect at `startNs`. */
function untilDue(index: number, startNs: number, options: Play): Promise<unknown> {
  const { watchEvents, clock, sleeps, signal } = options;
  const { until } = entryOf(index, options);
  const endNs = (): number => startNs + entryOf(index, options).for * 1e6;
  return until === undefined || watchEvents === undefined
    ? sleeps.sleepUntil(endNs, signal)
    : awaitTrigger(until, watchEvents, clock, signal, endNs());
}

/** Undefined if an amendment removes the entry. */
async function playOne(index: number, options: Play): Promise<FaultRecord | undefined> {
  const { clock, sleeps, signal, report, active } = options;
  const dueNs = (): number => (options.schedule[index]?.entry.at ?? 0) * 1e6;
  await sleeps.sleepUntil(dueNs, signal, options.place + index / amendableEntriesMax);
  const planned = options.schedule[index];
  if (planned === undefined) return undefined;
  const { entry, fault, parameters } = planned;
  if (signal.aborted) {
    const nowNs = clock.nowNs();
    const outcome = { kind: 'skipped', reason: 'the run ended before the fault was due' } as const;
    return { index, entry, resolved: [], startNs: nowNs, endNs: nowNs, outcome };
  }
  const awaited = entry.on && (await triggerOf(entry.on, entry, options));
  const trigger = awaited !== undefined && 'node' in awaited ? awaited : undefined;
  const value = { index, target: entry.target, parameters, ...(trigger && { trigger }) };
  report({ type: 'invoke', f: fault.kind, timeNs: clock.nowNs(), value });
  const { fired, during, observe } =
    awaited !== undefined && 'reason' in awaited
      ? neverFired(awaited.reason)
      : await fire({ ...planned, triggeredAt: trigger?.node }, index, options);
  const startNs = clock.nowNs();
  const end = sustain(during, options);
  // An aborted fault has no heal in the history, which would list its strikes.
  const struck = fired.outcome.kind === 'aborted' ? strikesOf(index, options) : {};
  let healError: string | undefined;
  try {
    report({
      type: 'info',
      f: fault.kind,
      timeNs: startNs,
      value: { ...value, ...fired, ...struck },
    });
    if (fired.outcome.kind === 'installed') await untilDue(index, startNs, options);
  } finally {
    const sustained = await end();
    // A failed injection may have had partial effects.
    if (!('reason' in fired.outcome)) {
      healError = await heal(planned, index, { fired, observe }, sustained, options);
    }
    active.delete(index);
  }
  const failure = healError === undefined ? {} : { healError };
  return { index, entry, ...fired, startNs, endNs: clock.nowNs(), ...failure };
}

function begin(options: PlayOptions, sleeps: MovableSleeps): Play {
  const strikes = new StrikeLog(options.world, options.clock, options.rolesOf);
  const place = sleeps.place();
  return { ...options, world: strikes.world, strikes, active: new Map(), sleeps, place };
}

type Started = ReturnType<typeof playOne>;

function start(index: number, playing: Play): Started {
  const record = playOne(index, playing);
  // It is awaited later, possibly by hours.
  record.catch(() => undefined);
  return record;
}

const recordsOf = (played: readonly PromiseSettledResult<Awaited<Started>>[], playing: Play) =>
  played.flatMap((one, index): FaultRecord | readonly never[] => {
    if (one.status === 'rejected') throw one.reason;
    return one.value ? { ...one.value, entry: entryOf(index, playing) } : [];
  });

/**
 * Runs the schedule, whose entries may overlap, and returns one record per entry in schedule order.
 * A failed injection or heal is recorded, not thrown. Rejects only if `report` throws, and only
 * after all active faults are healed.
 */
export async function play(options: PlayOptions): Promise<readonly FaultRecord[]> {
  const { schedule, clock, signal } = options;
  const playing = begin(options, {
    place: () => 0,
    sleepUntil: (dueNs) => clock.sleepUntil(dueNs(), signal),
  });
  const records = Array.from<Started>({ length: schedule.length });
  const byTime = [...schedule.entries()].sort(([, a], [, b]) => a.entry.at - b.entry.at);
  for (let from = 0; from < byTime.length; from += batchSize) {
    const batch = byTime.slice(from, from + batchSize);
    if (from > 0) await clock.sleepUntil((batch[0]?.[1].entry.at ?? 0) * 1e6, signal);
    for (const [index] of batch.sort(([a], [b]) => a - b)) records[index] = start(index, playing);
  }
  return recordsOf(await Promise.allSettled(records), playing);
}

/**
 * Returns a `play` that can be called again with an amended schedule, which differs only in what is
 * not due yet.
 */
export function amendablePlayer(options: PlayOptions, sleeps: MovableSleeps) {
  const playing = begin(options, sleeps);
  let records: readonly Started[] = [];
  return async (schedule: readonly PlannedFault[]): Promise<readonly FaultRecord[]> => {
    playing.schedule = schedule;
    records = schedule.map((_, index) => records[index] ?? start(index, playing));
    return recordsOf(await Promise.allSettled(records), playing);
  };
}
