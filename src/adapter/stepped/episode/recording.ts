/**
 * Records an episode, which is an execution given as a list of actions, when it runs as a full
 * test: the clients' history, the faults, the events for reports, and the hash by which a replay is
 * recognized as identical. It only observes, and never changes the execution.
 */

import { crc32 } from 'node:zlib';
import { describeDiscarded } from '#nemesis/world/discarded';
import type { Unsynced } from '#nemesis/world/world';
import type { Completion } from '#packages/core/history/operation';
import { mixName } from '../../../sim/mix.ts';
import type { NodeEnd } from '../../../sim/process.ts';
import type { PlayedEpisode } from '../../../system-kind/stage.ts';
import type { LoopContext } from '../../../system-kind/step-loop.ts';
import type { ClientEvent } from '../clients/trail.ts';
import type { Effect } from '../contract.ts';
import type { ClientOperation } from '../explorer/clients.ts';
import type { Fault } from '../explorer/faults.ts';
import { EpisodeClient, type EpisodeNode, type Message } from '../explorer/node.ts';
import type { Observer, OperatorAction } from '../explorer/observer.ts';
import type { EpisodeState } from '../explorer/state.ts';
import type { NodeObserver } from '../observer.ts';
import { summaryOf } from '../panic.ts';
import { textOf } from '../payload.ts';
import { unsyncedBytesOf, watchFault } from './fault-evidence.ts';
import { eventsOf, type Logged, recordOf } from './fault-log.ts';
import { Operations } from './operations.ts';

type Entry = PlayedEpisode['history'][number];

export class Recording implements Observer {
  readonly operations: Operations;
  /** The first crash of a node that no fault caused, if there was one. */
  end: NodeEnd | undefined;
  readonly #state: EpisodeState;
  readonly #observer: NodeObserver;
  readonly #hash: LoopContext['hash'];
  readonly #history: Entry[] = [
    { time: 0, type: 'info', process: 'nemesis', f: 'phase', value: 'main' },
  ];
  /** For each fault that is in effect, the function that completes its record. */
  readonly #recordOnHeal = new Map<Fault, () => void>();
  readonly #faults: Logged[] = [];
  /**
   * The position in the history of each invocation by a program's own client, by request ID. The
   * node is filled in at the completion, when it is known.
   */
  readonly #invocations = new Map<number, number>();
  readonly #writes = new Map<EpisodeNode, number>();

  constructor(state: EpisodeState, observer: NodeObserver, hash: LoopContext['hash']) {
    this.#state = state;
    this.#observer = observer;
    this.#hash = hash;
    this.operations = new Operations(state);
  }

  started(node: EpisodeNode): void {
    const counts = { incarnation: node.starts, records: node.disk.durable.length };
    this.#observer.witness({ kind: 'started', ...this.#stamp(node), ...counts });
  }

  crashed(node: EpisodeNode, unsynced: Unsynced): void {
    const changes = node.disk.unsynced.length;
    const files = changes === 0 ? [] : [{ path: 'wal', changes, bytes: unsyncedBytesOf(node) }];
    const loss = unsynced !== 'kept' && { discarded: describeDiscarded(files, [], unsynced) };
    this.#observer.witness({ kind: 'crash', ...this.#stamp(node), unsynced, ...loss });
  }

  synced(node: EpisodeNode, hasReplaced: boolean): void {
    this.#observer.witness({
      kind: 'fsync',
      ...this.#stamp(node),
      batch: this.#writes.get(node) ?? 0,
    });
    if (hasReplaced) this.#observer.witness({ kind: 'rename', ...this.#stamp(node) });
  }

  effect(node: EpisodeNode, effect: Effect): void {
    if (effect.type === 'write') {
      const batch = (this.#writes.get(node) ?? 0) + 1;
      this.#writes.set(node, batch);
      this.#hash.number(crc32(textOf(effect.record)));
      this.#observer.witness({ kind: 'write', ...this.#stamp(node), batch, records: 1 });
    } else if (effect.type === 'role' && effect.role === 'leader') this.operations.elected(node);
    else if (effect.type === 'role' && effect.role === 'candidate')
      this.operations.campaigned(node);
    else if (effect.type === 'members' && this.operations.reported(node))
      this.#remark('members', this.operations.members);
    else if (effect.type === 'panic') {
      const error = summaryOf(effect.text);
      this.end ??= { ...this.#stamp(node), error, cause: 'system', isForGood: false };
      this.#observer.witness({ kind: 'ended', ...this.#stamp(node), error });
    }
  }

  sent({ from, to, body }: Message): void {
    this.#hash.number(this.#state.nowNs + from.index);
    this.#hash.number(crc32(textOf(body), mixName(0, to.name)));
  }

  delivered(message: Message): void {
    const { from, to, body, deliveries } = message;
    this.operations.delivered(message);
    if (deliveries > 1) this.#observer.redelivered(from.name, to.name, textOf(body));
  }

  client(event: ClientEvent): void {
    if (event.kind === 'sent')
      this.#hash.number(crc32(textOf(event.body), this.#state.nowNs >>> 0));
    this.#observer.trail?.note(event);
  }

  invoked({ id, process, node, op }: ClientOperation): void {
    if (node instanceof EpisodeClient) this.#invocations.set(id, this.#history.length);
    this.#history.push({
      time: this.#state.nowNs,
      type: 'invoke',
      process,
      ...op,
      node: node.name,
    });
  }

  completed(operation: ClientOperation, completion: Completion, server?: EpisodeNode): void {
    const { id, process, op } = operation;
    const at = this.#invocations.get(id);
    const { name: node } = at === undefined ? operation.node : (server ?? this.#fallbackServer);
    if (at !== undefined) this.#history[at] = { ...(this.#history[at] as Entry), node };
    this.#hash.json(completion);
    this.#history.push({ time: this.#state.nowNs, process, ...op, ...completion, node });
  }

  requested(action: OperatorAction): void {
    this.operations.requested(action, this.#leader);
  }

  refused(action: OperatorAction): void {
    this.operations.refused(action);
  }

  decommissioned(node: EpisodeNode): void {
    this.operations.decommissioned(node);
  }

  replaced({ name }: EpisodeNode): void {
    const { nowNs } = this.#state;
    this.#faults.push({
      spec: { kind: 'membership', change: 'erase' },
      resolved: [name],
      leader: this.#leader,
      beginNs: nowNs,
      endNs: nowNs,
      outcome: { kind: 'installed' },
      observation: { kind: 'observed', counts: { 'disks erased': 1 } },
    });
  }

  injected(fault: Fault): void {
    const { spec, nodes } = fault;
    const writes = (of: readonly EpisodeNode[]): number =>
      of.reduce((sum, node) => sum + (this.#writes.get(node) ?? 0), 0);
    const observe = watchFault(fault, this.#state, writes);
    const resolved = nodes.map(({ name }) => name);
    const begun = { spec, resolved, leader: this.#leader, beginNs: this.#state.nowNs };
    const outcome = { kind: 'installed' } as const;
    this.#recordOnHeal.set(fault, () =>
      this.#faults.push({ ...begun, ...observe(), outcome, endNs: this.#state.nowNs }),
    );
    for (const node of spec.kind === 'pause' ? nodes : [])
      this.#observer.witness({ kind: 'paused', ...this.#stamp(node) });
  }

  healed(fault: Fault): void {
    this.#recordOnHeal.get(fault)?.();
    this.#recordOnHeal.delete(fault);
    for (const node of fault.spec.kind === 'pause' ? fault.nodes : [])
      if (node.isPaused) this.#observer.witness({ kind: 'resumed', ...this.#stamp(node) });
  }

  /** Ends the faults and the operations that are still open, and returns the records. */
  finish(): Pick<PlayedEpisode, 'history' | 'faults'> {
    this.#state.clients.abandon(() => true);
    for (const fault of this.#recordOnHeal.keys()) this.healed(fault);
    const all = [...this.#faults, ...this.operations.all()].sort((a, b) => a.beginNs - b.beginNs);
    const faults = all.map(recordOf);
    const events = all.flatMap((fault, index) => eventsOf(fault, recordOf(fault, index)));
    const entries = events.map(
      ({ timeNs: time, ...event }): Entry => ({ time, process: 'nemesis', ...event }),
    );
    return { faults, history: [...this.#history, ...entries].sort((a, b) => a.time - b.time) };
  }

  /**
   * The node that the history names for an operation whose client received no message from any
   * node.
   */
  get #fallbackServer(): EpisodeNode {
    return this.#state.latestLeader ?? (this.#state.nodes[0] as EpisodeNode);
  }

  get #leader(): string | undefined {
    const leaders = this.#state.nodes.filter(({ role }) => role === 'leader');
    return leaders.sort((a, b) => b.term - a.term)[0]?.name;
  }

  #remark(f: string, value: unknown): void {
    this.#history.push({ time: this.#state.nowNs, type: 'info', process: 'nemesis', f, value });
  }

  #stamp({ name }: EpisodeNode): { readonly timeNs: number; readonly node: string } {
    return { timeNs: this.#state.nowNs, node: name };
  }
}
