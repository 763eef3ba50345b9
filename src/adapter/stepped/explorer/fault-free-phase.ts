/**
 * Chooses the last actions of an episode, to estimate cheaply whether a full test's final phase
 * would find a liveness failure or a lost write. It heals the faults, and then requires that an
 * update succeeds, that every call returns, that the latest keys can be read, and that every voter
 * catches up. It delivers every message at once, and makes no random choices.
 *
 * Waits are in beats, which are tenths of an election timeout.
 */

import type { Action } from '../../../system-kind/episode.ts';
import { rolesWithLearners } from '../learners.ts';
import { ActionQueue } from './action-queue.ts';
import { ClientMessages } from './client-messages.ts';
import type { EpisodeNode } from './node.ts';
import type { Policy } from './policy.ts';
import { firstUnusedReserved, readOf, reservedUpdate } from './requests.ts';
import { Rng } from './rng.ts';
import { beatsPerTimeout } from './setup.ts';
import type { EpisodeState } from './state.ts';

/** The most election timeouts and actions that the phase may take, and the keys that it reads. */
const limits = { timeouts: 40, actions: 30_000, keysRead: 16 };

export class FaultFreePhase implements Policy {
  /** Whether the phase has reached its limit of time or actions without the required progress. */
  hasStalled = false;
  readonly #state: EpisodeState;
  readonly #queue: ActionQueue;
  readonly #clientMessages: ClientMessages | undefined;
  readonly #steps: Generator<void, void>;
  readonly #untilMs: number;
  readonly #traceLengthMax: number;
  #nextUpdateNumber: number;

  constructor(state: EpisodeState, absent: readonly string[]) {
    this.#state = state;
    this.#nextUpdateNumber = firstUnusedReserved(state);
    this.#queue = new ActionQueue(state, new Rng(0));
    this.#clientMessages = state.own && new ClientMessages(this.#queue, state.own);
    this.#clientMessages?.postInFlight();
    this.#untilMs = state.elapsedMs + limits.timeouts * state.setup.electionTimeoutMs;
    this.#traceLengthMax = state.trace.length + limits.actions;
    this.#steps = this.#phase(state.nodes.filter(({ name }) => absent.includes(name)));
  }

  next(): Action | undefined {
    const state = this.#state;
    const queue = this.#queue;
    this.hasStalled = state.elapsedMs > this.#untilMs || state.trace.length > this.#traceLengthMax;
    if (this.hasStalled) return undefined;
    while (queue.length === 0 && !this.#clientMessages?.planNext())
      if (this.#steps.next().done) return undefined;
    return queue.take();
  }

  follow(): void {
    const state = this.#state;
    const queue = this.#queue;
    for (const message of state.outbox) queue.deliver(message);
    state.outbox.length = 0;
    for (const message of state.own?.outbox.splice(0) ?? []) this.#clientMessages?.post(message);
    if (queue.length > 0) return;
    for (const node of state.nodes) {
      if (node.isRunning && node.awaitsSync) queue.act('sync', node);
      if (node.isRunning && node.queued.length > 0) queue.act('step', node);
    }
  }

  /**
   * Plans the whole phase. Each `yield` waits until all planned actions and all messages that they
   * cause have been executed. The `absent` nodes stay down until an update has succeeded.
   */
  *#phase(absent: readonly EpisodeNode[]): Generator<void, void> {
    const state = this.#state;
    const queue = this.#queue;
    const { outage } = state.setup.episode;
    state.outbox.length = 0;
    const keepsAbsentNodesDown = ({
      nodes,
      spec,
    }: {
      nodes: readonly EpisodeNode[];
      spec: { kind: string };
    }) => spec.kind !== 'partition' && nodes.every((node) => absent.includes(node) && !node.isUp);
    for (const fault of state.faults.values())
      if (!keepsAbsentNodesDown(fault)) queue.heal(fault.id);
    for (const message of state.links.undelivered()) queue.deliver(message);
    if (outage && absent.length > 0) queue.inject({ kind: outage.kind }, absent);
    yield;
    const keys = [...state.clients.seen.keys()].slice(-limits.keysRead);
    yield* this.#updateUntilSuccess();
    if (absent.length > 0) {
      for (const id of state.faults.keys()) queue.heal(id);
      yield;
    }
    yield* this.#awaitOpenCalls();
    const goal = state.highestApplied;
    yield* this.#readKeys(keys);
    while (this.#hasLaggingVoter(goal)) {
      yield* this.#wait(beatsPerTimeout, () => !this.#hasLaggingVoter(goal));
      // Some protocols let a lagging node catch up only when it sees a later entry.
      if (this.#hasLaggingVoter(goal)) yield* this.#updateUntilSuccess();
    }
  }

  /** Returns the node for a request: the leader of the highest term, or else each node in turn. */
  #serverFor(attempt: number): EpisodeNode {
    const running = this.#state.nodes.filter(({ isRunning }) => isRunning);
    const [leader] = running
      .filter(({ role }) => role === 'leader')
      .sort((a, b) => b.term - a.term);
    return leader ?? running[attempt % running.length] ?? (this.#state.nodes[0] as EpisodeNode);
  }

  /** Advances the time by at most `beats`, until `isDone` holds or a new leader is elected. */
  *#wait(beats: number, isDone: () => boolean): Generator<void, void> {
    const { elections } = this.#state;
    const beatsPerAction = this.#state.hasTimers ? 0.5 : 1;
    for (
      let left = beats;
      left > 0 && !isDone() && elections === this.#state.elections;
      left -= beatsPerAction
    ) {
      this.#queue.pass(beatsPerAction);
      yield;
    }
  }

  *#updateUntilSuccess(): Generator<void, void> {
    const { clients } = this.#state;
    for (const before = clients.updates; clients.updates === before;) {
      const n = this.#nextUpdateNumber++;
      this.#queue.invoke(this.#serverFor(n), reservedUpdate(this.#state, n));
      yield;
      yield* this.#wait(beatsPerTimeout, () => clients.updates > before);
    }
  }

  /**
   * Waits until all of the program's own clients have returned from their calls. It sends further
   * updates meanwhile, because a call may return only after a later entry.
   */
  *#awaitOpenCalls(): Generator<void, void> {
    const haveReturned = (): boolean => !this.#state.own?.all.some(({ call }) => call);
    while (!haveReturned()) {
      yield* this.#wait(beatsPerTimeout, haveReturned);
      if (!haveReturned()) yield* this.#updateUntilSuccess();
    }
  }

  *#readKeys(keys: readonly string[]): Generator<void, void> {
    const { clients } = this.#state;
    const served = (): number => clients.reads + clients.updates;
    for (const key of keys) {
      for (let [before, attempt] = [served(), 0]; served() === before; attempt += 1) {
        this.#queue.invoke(this.#serverFor(attempt), readOf(this.#state, key));
        yield;
        yield* this.#wait(beatsPerTimeout, () => served() > before);
      }
    }
  }

  /** Returns whether a voter has yet to apply the entry at index `goal`. */
  #hasLaggingVoter(goal: number): boolean {
    const { nodes, setup } = this.#state;
    const voters =
      this.#serverFor(0).members ?? rolesWithLearners(setup.nodes, setup.fixedLearners).voters;
    return nodes.some(({ name, applied }) => voters.includes(name) && applied < goal);
  }
}
