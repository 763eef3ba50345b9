/**
 * Tracks the client operations of an episode. Each client thread has at most one pending operation,
 * and never resends it.
 */

import { clientTimeout, type Outcome } from '#packages/core/client/connection';
import type { Invocation } from '#packages/core/history/operation';
import type { Workload } from '#workloads/workload';
import { checkedResult } from '../../kv/results.ts';
import type { Return } from '../clients/contract.ts';
import { failureOf } from '../clients/outcome.ts';
import { commandOf, type NodeCall, refusedByNode, resultOf } from '../commands.ts';
import type { Effect, Request } from '../contract.ts';
import type { EpisodeNode } from './node.ts';
import type { Observer, OperatorAction } from './observer.ts';

export interface ClientOperation {
  readonly id: number;
  readonly thread: number;
  readonly process: number;
  readonly node: EpisodeNode;
  readonly op: Invocation & { readonly key: string };
  readonly call: NodeCall;
  readonly sinceMs: number;
}

const successOf = ({ call: { f } }: ClientOperation, value: unknown): Outcome => ({
  kind: 'ok',
  result: checkedResult(f, resultOf(f, value ?? null)),
});

export class Clients {
  /** The ID of the latest request. */
  lastId = 0;
  /** The numbers of updates and of reads that have succeeded. */
  updates = 0;
  reads = 0;
  /** The highest request ID among the successful updates. */
  updateId = 0;
  /** The key of the latest successful update. */
  updatedKey = '';
  /**
   * The value of the last successful operation on each key, in the order of the keys' first use.
   */
  readonly seen = new Map<string, unknown>();
  /**
   * The history's process number for each thread. A thread continues as a new process after an
   * indeterminate operation.
   */
  readonly processes: number[];
  readonly #workload: Workload;
  readonly #observers: readonly Observer[];
  /** The pending operations by request ID, oldest first. */
  readonly #pending = new Map<number, ClientOperation>();
  readonly #isBusy: boolean[];
  readonly #operatorRequests = new Map<number, OperatorAction>();

  constructor(count: number, workload: Workload, observers: readonly Observer[]) {
    this.processes = Array.from({ length: count }, (_, thread) => thread);
    this.#isBusy = this.processes.map(() => false);
    this.#workload = workload;
    this.#observers = observers;
  }

  isPending(id: number, node: EpisodeNode): boolean {
    return this.#pending.get(id)?.node === node;
  }

  waitsFor(node: EpisodeNode): boolean {
    return this.#pending.values().some((one) => one.node === node);
  }

  /**
   * Begins an operation, and returns its request. If all threads are busy, the one that has waited
   * longest times out first. For a program's own client, `node` is that client and `ownThread` is
   * its thread.
   */
  invoke(
    node: EpisodeNode,
    op: ClientOperation['op'],
    sinceMs: number,
    ownThread?: number,
  ): Request {
    const isFull = this.#pending.size === this.processes.length;
    const oldest = isFull ? this.#pending.values().next().value : undefined;
    if (oldest) this.#complete(oldest, { kind: 'unknown', error: clientTimeout });
    const id = ++this.lastId;
    const thread = ownThread ?? this.#isBusy.indexOf(false);
    const call = this.#workload.call(op) as NodeCall;
    const operation = { id, thread, process: this.processes[thread] ?? 0, node, op, call, sinceMs };
    this.#isBusy[thread] = true;
    this.#pending.set(id, operation);
    if (!this.seen.has(op.key)) this.seen.set(op.key, null);
    for (const observer of this.#observers) observer.invoked?.(operation);
    return { id, client: thread + 1, ...commandOf(call) };
  }

  /**
   * Returns the request for an action of the operator. Each gets its own client number, because
   * several may be pending at once.
   */
  operate(action: OperatorAction): Request {
    const id = ++this.lastId;
    this.#operatorRequests.set(id, action);
    for (const observer of this.#observers) observer.requested?.(action);
    const client = this.processes.length + this.#operatorRequests.size;
    return { id, client, f: action.f, node: action.subject };
  }

  /**
   * Completes an operation with a node's response. Throws Mistake if its value has the wrong type.
   */
  receive(node: EpisodeNode, effect: Extract<Effect, { type: 'respond' | 'refuse' }>): void {
    const operation = this.#pending.get(effect.id);
    if (operation === undefined) {
      const action = effect.type === 'refuse' ? this.#operatorRequests.get(effect.id) : undefined;
      if (action?.node === node.name) for (const one of this.#observers) one.refused?.(action);
    } else if (operation.node === node) {
      if (effect.type === 'refuse')
        return this.#complete(operation, { kind: 'fail', error: refusedByNode });
      this.#complete(operation, successOf(operation, effect.value));
    }
  }

  /**
   * Completes an operation with the result of a program's own client. `server` is the node from
   * which that client last received a message.
   */
  receiveOwn(effect: Return, server: EpisodeNode | undefined): void {
    const operation = this.#pending.get(effect.id);
    if (operation === undefined) return;
    const isOk = effect.type === 'respond';
    this.#complete(
      operation,
      isOk ? successOf(operation, effect.value) : failureOf(effect),
      server,
    );
  }

  /** Completes the pending operations that `isLost` selects, with an unknown outcome. */
  abandon(isLost: (operation: ClientOperation) => boolean, error: string = clientTimeout): void {
    for (const operation of this.#pending.values())
      if (isLost(operation)) this.#complete(operation, { kind: 'unknown', error });
  }

  #complete(operation: ClientOperation, outcome: Outcome, server?: EpisodeNode): void {
    const { id, thread, op } = operation;
    const completion = this.#workload.completion(op, outcome);
    this.#pending.delete(id);
    this.#isBusy[thread] = false;
    if (completion.type === 'info')
      this.processes[thread] = operation.process + this.#isBusy.length;
    if (completion.type === 'ok') {
      const { value } = completion;
      this.seen.set(op.key, op.f === 'cas' ? (value as unknown[])[1] : value);
      if (op.f === 'read') this.reads += 1;
      else if (op.f !== 'delete') {
        [this.updates, this.updatedKey] = [this.updates + 1, op.key];
        this.updateId = Math.max(this.updateId, id);
      }
    }
    for (const observer of this.#observers) observer.completed?.(operation, completion, server);
  }
}
