/**
 * The end of an episode in a search: a quick guess at whether the final phase of a test would find
 * a stall or a lost write. The faults end, an update must succeed, every key must be read, every
 * call must return, and every voter must catch up.
 */

import type { Action } from '../../../system-kind/episode.ts';
import { rolesWithLearners } from '../learners.ts';
import { ClientMail } from './client-mail.ts';
import { Dice } from './dice.ts';
import type { WorldNode } from './node.ts';
import { Plan } from './plan.ts';
import type { Policy } from './policy.ts';
import { firstUnusedSpare, readOf, spareUpdate } from './requests.ts';
import { beatsPerTimeout } from './setup.ts';
import type { World } from './world.ts';

const limits = { timeouts: 40, actions: 30_000, keysRead: 16 };

export class Calm implements Policy {
  /** Whether it has ended without the progress that it waits for. */
  hasStalled = false;
  readonly #world: World;
  readonly #plan: Plan;
  readonly #clientMail: ClientMail | undefined;
  readonly #steps: Generator<void, void>;
  readonly #untilMs: number;
  readonly #lastAction: number;
  #updates: number;

  constructor(world: World, absent: readonly string[]) {
    this.#world = world;
    this.#updates = firstUnusedSpare(world);
    this.#plan = new Plan(world, new Dice(0));
    this.#clientMail = world.own && new ClientMail(this.#plan, world.own);
    this.#clientMail?.postInFlight();
    this.#untilMs = world.elapsedMs + limits.timeouts * world.setup.electionTimeoutMs;
    this.#lastAction = world.trace.length + limits.actions;
    this.#steps = this.#phase(world.nodes.filter(({ name }) => absent.includes(name)));
  }

  next(): Action | undefined {
    const world = this.#world;
    const plan = this.#plan;
    this.hasStalled = world.elapsedMs > this.#untilMs || world.trace.length > this.#lastAction;
    if (this.hasStalled) return undefined;
    while (plan.length === 0 && !this.#clientMail?.planNext())
      if (this.#steps.next().done) return undefined;
    return plan.take();
  }

  follow(): void {
    const world = this.#world;
    const plan = this.#plan;
    for (const message of world.outbox) plan.deliver(message);
    world.outbox.length = 0;
    for (const message of world.own?.outbox.splice(0) ?? []) this.#clientMail?.post(message);
    if (plan.length > 0) return;
    for (const node of world.nodes) {
      if (node.isRunning && node.awaitsSync) plan.act('sync', node);
      if (node.isRunning && node.queued.length > 0) plan.act('step', node);
    }
  }

  /** Each `yield` waits until the nodes are quiet. */
  *#phase(absent: readonly WorldNode[]): Generator<void, void> {
    const world = this.#world;
    const plan = this.#plan;
    const { outage } = world.setup.episode;
    world.outbox.length = 0;
    const isAbsent = ({ nodes, spec }: { nodes: readonly WorldNode[]; spec: { kind: string } }) =>
      spec.kind !== 'partition' && nodes.every((node) => absent.includes(node) && !node.isUp);
    for (const fault of world.faults.values()) if (!isAbsent(fault)) plan.heal(fault.id);
    for (const message of world.links.owed()) plan.deliver(message);
    if (outage && absent.length > 0) plan.inject({ kind: outage.kind }, absent);
    yield;
    const keys = [...world.clients.seen.keys()].slice(-limits.keysRead);
    yield* this.#update();
    if (absent.length > 0) {
      for (const id of world.faults.keys()) plan.heal(id);
      yield;
    }
    yield* this.#endCalls();
    const goal = world.highestApplied;
    yield* this.#readKeys(keys);
    while (this.#lags(goal)) {
      yield* this.#wait(beatsPerTimeout, () => !this.#lags(goal));
      // A node may catch up only when it sees a later entry.
      if (this.#lags(goal)) yield* this.#update();
    }
  }

  /** The leader of the highest term, or else each node in turn. */
  #server(attempt: number): WorldNode {
    const running = this.#world.nodes.filter(({ isRunning }) => isRunning);
    const [leader] = running
      .filter(({ role }) => role === 'leader')
      .sort((a, b) => b.term - a.term);
    return leader ?? running[attempt % running.length] ?? (this.#world.nodes[0] as WorldNode);
  }

  /** Waits for these beats at most. A new leader ends the wait too. */
  *#wait(beats: number, isDone: () => boolean): Generator<void, void> {
    const { elections } = this.#world;
    const stride = this.#world.hasTimers ? 0.5 : 1;
    for (
      let left = beats;
      left > 0 && !isDone() && elections === this.#world.elections;
      left -= stride
    ) {
      this.#plan.pass(stride);
      yield;
    }
  }

  *#update(): Generator<void, void> {
    const { clients } = this.#world;
    for (const before = clients.updates; clients.updates === before; ) {
      const n = this.#updates++;
      this.#plan.invoke(this.#server(n), spareUpdate(this.#world, n));
      yield;
      yield* this.#wait(beatsPerTimeout, () => clients.updates > before);
    }
  }

  /** A program's own clients must return, although that may take later entries. */
  *#endCalls(): Generator<void, void> {
    const haveReturned = (): boolean => !this.#world.own?.all.some(({ call }) => call);
    while (!haveReturned()) {
      yield* this.#wait(beatsPerTimeout, haveReturned);
      if (!haveReturned()) yield* this.#update();
    }
  }

  *#readKeys(keys: readonly string[]): Generator<void, void> {
    const { clients } = this.#world;
    const served = (): number => clients.reads + clients.updates;
    for (const key of keys) {
      for (let [before, attempt] = [served(), 0]; served() === before; attempt += 1) {
        this.#plan.invoke(this.#server(attempt), readOf(this.#world, key));
        yield;
        yield* this.#wait(beatsPerTimeout, () => served() > before);
      }
    }
  }

  #lags(goal: number): boolean {
    const { nodes, setup } = this.#world;
    const voters =
      this.#server(0).members ?? rolesWithLearners(setup.nodes, setup.fixedLearners).voters;
    return nodes.some(({ name, applied }) => voters.includes(name) && applied < goal);
  }
}
