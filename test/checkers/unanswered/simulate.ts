/**
 * Generates histories in which requests time out and then take effect soon, much later or never.
 */

import type { History, Invocation, Operation } from '#packages/core/history/operation';
import { pick, type Random } from '#packages/core/random/random';

/** A request generator and a reference implementation. */
export interface Plan {
  /** Generates the n-th request. */
  ask(random: Random, n: number): Invocation;
  /**
   * Executes a request and returns its completion value, or undefined if it fails without effect.
   */
  answer(request: Invocation): { readonly value: unknown } | undefined;
  /** False for reads, whose timeouts do not matter. */
  changes(request: Invocation): boolean;
}

export interface Size {
  readonly operations: number;
  /** How many of them time out. */
  readonly unanswered: number;
  readonly clients: number;
}

/** A timed-out request never takes effect, or does so within `soonEvents` or `lateEvents`. */
const neverOneIn = 3;
const soonEvents = 20;
const lateEvents = 2000;
const lateOneIn = 3;

interface Client {
  process: number;
  request: Invocation | undefined;
  answer: { readonly value: unknown } | undefined;
  isDone: boolean;
}

/** Each event invokes a request, applies it or completes it. */
class Simulation {
  readonly #plan: Plan;
  readonly #random: Random;
  readonly #events: Operation[] = [];
  readonly #clients: Client[];
  /** Timed-out requests, by the event at which they take effect. */
  readonly #late = new Map<number, Invocation[]>();
  #processes: number;

  constructor(random: Random, plan: Plan, clients: number) {
    this.#random = random;
    this.#plan = plan;
    this.#processes = clients;
    this.#clients = Array.from({ length: clients }, (_, process) => ({
      process,
      request: undefined,
      answer: undefined,
      isDone: false,
    }));
  }

  run({ operations, unanswered }: Size): History {
    const random = this.#random;
    let invoked = 0;
    let left = unanswered;
    for (let event = 0; ; event += 1) {
      for (const late of this.#late.get(event) ?? []) this.#plan.answer(late);
      const client = pick(random, this.#clients);
      if (client.request === undefined) {
        if (invoked === operations) {
          if (this.#clients.every((one) => one.request === undefined)) return this.#events;
          continue;
        }
        const op = this.#plan.ask(random, invoked);
        this.#record(client.process, 'invoke', op);
        if (this.#plan.changes(op) && random.below(operations - invoked) < 2 * left) {
          left -= 1;
          this.#abandon(client, op, event);
        } else client.request = op;
        invoked += 1;
      } else if (!client.isDone) {
        client.answer = this.#plan.answer(client.request);
        client.isDone = true;
      } else {
        const { request: op, answer } = client;
        this.#record(client.process, answer === undefined ? 'fail' : 'ok', { ...op, ...answer });
        client.request = undefined;
        client.isDone = false;
      }
    }
  }

  /** Times out a request. The client continues under a new process ID. */
  #abandon(client: Client, op: Invocation, event: number): void {
    this.#record(client.process, 'info', op);
    client.process = this.#processes;
    this.#processes += 1;
    const random = this.#random;
    if (random.below(neverOneIn) === 0) return;
    const at = event + 1 + random.below(random.below(lateOneIn) === 0 ? lateEvents : soonEvents);
    this.#late.set(at, [...(this.#late.get(at) ?? []), op]);
  }

  #record(process: number, type: Operation['type'], op: Invocation): void {
    const index = this.#events.length;
    this.#events.push({ index, time: (index + 1) * 1e6, type, process, ...op });
  }
}

/** A history that is linearizable by construction. */
export const simulated = (random: Random, plan: Plan, size: Size): History =>
  new Simulation(random, plan, size.clients).run(size);
