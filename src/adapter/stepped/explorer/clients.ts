/** The operations of an episode. Each thread has at most one pending, and never resends it. */

import { clientTimeout, type Outcome } from '#packages/core/client/connection';
import type { Invocation } from '#packages/core/history/operation';
import type { Workload } from '#workloads/workload';
import { checkedResult } from '../../kv/results.ts';
import type { Return } from '../clients/contract.ts';
import { failureOf } from '../clients/outcome.ts';
import { commandOf, type NodeCall, refusedByNode, resultOf } from '../commands.ts';
import type { Effect, Request } from '../contract.ts';
import type { WorldNode } from './node.ts';
import type { OperatorAction, Witness } from './witness.ts';

export interface ClientOperation {
  readonly id: number;
  readonly thread: number;
  readonly process: number;
  readonly node: WorldNode;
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
  /** The updates and the reads that have succeeded. */
  updates = 0;
  reads = 0;
  /** The highest ID of those updates. */
  updateId = 0;
  /** Of the latest of those updates. */
  updatedKey = '';
  /** By key, in the order of first use: the value of the last operation that succeeded. */
  readonly seen = new Map<string, unknown>();
  /** By thread. A thread continues as a new process after an indeterminate operation. */
  readonly processes: number[];
  readonly #workload: Workload;
  readonly #witnesses: readonly Witness[];
  /** By ID, so the oldest is first. */
  readonly #pending = new Map<number, ClientOperation>();
  readonly #isBusy: boolean[];
  readonly #ofOperator = new Map<number, OperatorAction>();

  constructor(count: number, workload: Workload, witnesses: readonly Witness[]) {
    this.processes = Array.from({ length: count }, (_, thread) => thread);
    this.#isBusy = this.processes.map(() => false);
    this.#workload = workload;
    this.#witnesses = witnesses;
  }

  isPending(id: number, node: WorldNode): boolean {
    return this.#pending.get(id)?.node === node;
  }

  waitsFor(node: WorldNode): boolean {
    return this.#pending.values().some((one) => one.node === node);
  }

  /**
   * If all threads are busy, the one that has waited longest gives up first. A program's own client
   * is the `node`, and has a thread of its own.
   */
  invoke(node: WorldNode, op: ClientOperation['op'], sinceMs: number, own?: number): Request {
    const isFull = this.#pending.size === this.processes.length;
    const oldest = isFull ? this.#pending.values().next().value : undefined;
    if (oldest) this.#complete(oldest, { kind: 'unknown', error: clientTimeout });
    const id = ++this.lastId;
    const thread = own ?? this.#isBusy.indexOf(false);
    const call = this.#workload.call(op) as NodeCall;
    const operation = { id, thread, process: this.processes[thread] ?? 0, node, op, call, sinceMs };
    this.#isBusy[thread] = true;
    this.#pending.set(id, operation);
    if (!this.seen.has(op.key)) this.seen.set(op.key, null);
    for (const witness of this.#witnesses) witness.invoked?.(operation);
    return { id, client: thread + 1, ...commandOf(call) };
  }

  /** Each request of the operator has a client of its own, because several may be pending. */
  operate(action: OperatorAction): Request {
    const id = ++this.lastId;
    this.#ofOperator.set(id, action);
    for (const witness of this.#witnesses) witness.requested?.(action);
    const client = this.processes.length + this.#ofOperator.size;
    return { id, client, f: action.f, node: action.subject };
  }

  /** Throws Mistake for a response of the wrong type. */
  receive(node: WorldNode, effect: Extract<Effect, { type: 'respond' | 'refuse' }>): void {
    const operation = this.#pending.get(effect.id);
    if (operation === undefined) {
      const action = effect.type === 'refuse' ? this.#ofOperator.get(effect.id) : undefined;
      if (action?.node === node.name) for (const one of this.#witnesses) one.refused?.(action);
    } else if (operation.node === node) {
      if (effect.type === 'refuse')
        return this.#complete(operation, { kind: 'fail', error: refusedByNode });
      this.#complete(operation, successOf(operation, effect.value));
    }
  }

  /** The same for a program's own client, which has heard last from `server`. */
  receiveOwn(effect: Return, server: WorldNode | undefined): void {
    const operation = this.#pending.get(effect.id);
    if (operation === undefined) return;
    const isOk = effect.type === 'respond';
    this.#complete(
      operation,
      isOk ? successOf(operation, effect.value) : failureOf(effect),
      server,
    );
  }

  /** Ends the pending operations that `isLost` selects, without a response. */
  abandon(isLost: (operation: ClientOperation) => boolean, error: string = clientTimeout): void {
    for (const operation of this.#pending.values())
      if (isLost(operation)) this.#complete(operation, { kind: 'unknown', error });
  }

  #complete(operation: ClientOperation, outcome: Outcome, server?: WorldNode): void {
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
    for (const witness of this.#witnesses) witness.completed?.(operation, completion, server);
  }
}
