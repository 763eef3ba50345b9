/** Records an episode that runs as a test: its history, its faults, its events and its hash. */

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
import { type Message, WorldClient, type WorldNode } from '../explorer/node.ts';
import type { OperatorAction, Witness } from '../explorer/witness.ts';
import type { World } from '../explorer/world.ts';
import type { NodeObserver } from '../observer.ts';
import { summaryOf } from '../panic.ts';
import { textOf } from '../payload.ts';
import { unsyncedBytesOf, watchFault } from './fault-evidence.ts';
import { eventsOf, type Logged, recordOf } from './fault-log.ts';
import { Operations } from './operations.ts';

type Entry = PlayedEpisode['history'][number];

export class Recording implements Witness {
  readonly operations: Operations;
  /** Of the node that has crashed by itself, if any. */
  end: NodeEnd | undefined;
  readonly #world: World;
  readonly #observer: NodeObserver;
  readonly #hash: LoopContext['hash'];
  readonly #history: Entry[] = [
    { time: 0, type: 'info', process: 'nemesis', f: 'phase', value: 'main' },
  ];
  /** By fault in effect: ends its record. */
  readonly #healers = new Map<Fault, () => void>();
  readonly #faults: Logged[] = [];
  /** By request of a program's own client: its place in the history, which lacks its node. */
  readonly #invocations = new Map<number, number>();
  readonly #writes = new Map<WorldNode, number>();

  constructor(world: World, observer: NodeObserver, hash: LoopContext['hash']) {
    this.#world = world;
    this.#observer = observer;
    this.#hash = hash;
    this.operations = new Operations(world);
  }

  started(node: WorldNode): void {
    const counts = { incarnation: node.starts, records: node.durable.length };
    this.#observer.witness({ kind: 'started', ...this.#stamp(node), ...counts });
  }

  crashed(node: WorldNode, unsynced: Unsynced): void {
    const changes = node.unsynced.length;
    const files = changes === 0 ? [] : [{ path: 'wal', changes, bytes: unsyncedBytesOf(node) }];
    const loss = unsynced !== 'kept' && { discarded: describeDiscarded(files, [], unsynced) };
    this.#observer.witness({ kind: 'crash', ...this.#stamp(node), unsynced, ...loss });
  }

  synced(node: WorldNode, hasReplaced: boolean): void {
    this.#observer.witness({
      kind: 'fsync',
      ...this.#stamp(node),
      batch: this.#writes.get(node) ?? 0,
    });
    if (hasReplaced) this.#observer.witness({ kind: 'rename', ...this.#stamp(node) });
  }

  effect(node: WorldNode, effect: Effect): void {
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
    this.#hash.number(this.#world.nowNs + from.index);
    this.#hash.number(crc32(textOf(body), mixName(0, to.name)));
  }

  delivered(message: Message): void {
    const { from, to, body, deliveries } = message;
    this.operations.delivered(message);
    if (deliveries > 1) this.#observer.redelivered(from.name, to.name, textOf(body));
  }

  client(event: ClientEvent): void {
    if (event.kind === 'sent')
      this.#hash.number(crc32(textOf(event.body), this.#world.nowNs >>> 0));
    this.#observer.trail?.note(event);
  }

  invoked({ id, process, node, op }: ClientOperation): void {
    if (node instanceof WorldClient) this.#invocations.set(id, this.#history.length);
    this.#history.push({
      time: this.#world.nowNs,
      type: 'invoke',
      process,
      ...op,
      node: node.name,
    });
  }

  completed(operation: ClientOperation, completion: Completion, server?: WorldNode): void {
    const { id, process, op } = operation;
    const at = this.#invocations.get(id);
    const { name: node } = at === undefined ? operation.node : (server ?? this.#someServer);
    if (at !== undefined) this.#history[at] = { ...(this.#history[at] as Entry), node };
    this.#hash.json(completion);
    this.#history.push({ time: this.#world.nowNs, process, ...op, ...completion, node });
  }

  requested(action: OperatorAction): void {
    this.operations.requested(action, this.#leader);
  }

  refused(action: OperatorAction): void {
    this.operations.refused(action);
  }

  decommissioned(node: WorldNode): void {
    this.operations.decommissioned(node);
  }

  replaced({ name }: WorldNode): void {
    const { nowNs } = this.#world;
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
    const writes = (of: readonly WorldNode[]): number =>
      of.reduce((sum, node) => sum + (this.#writes.get(node) ?? 0), 0);
    const observe = watchFault(fault, this.#world, writes);
    const resolved = nodes.map(({ name }) => name);
    const begun = { spec, resolved, leader: this.#leader, beginNs: this.#world.nowNs };
    const outcome = { kind: 'installed' } as const;
    this.#healers.set(fault, () =>
      this.#faults.push({ ...begun, ...observe(), outcome, endNs: this.#world.nowNs }),
    );
    for (const node of spec.kind === 'pause' ? nodes : [])
      this.#observer.witness({ kind: 'paused', ...this.#stamp(node) });
  }

  healed(fault: Fault): void {
    this.#healers.get(fault)?.();
    this.#healers.delete(fault);
    for (const node of fault.spec.kind === 'pause' ? fault.nodes : [])
      if (node.isPaused) this.#observer.witness({ kind: 'resumed', ...this.#stamp(node) });
  }

  /** Ends the faults and the operations that are still open, and returns the records. */
  finish(): Pick<PlayedEpisode, 'history' | 'faults'> {
    this.#world.clients.abandon(() => true);
    for (const fault of this.#healers.keys()) this.healed(fault);
    const all = [...this.#faults, ...this.operations.all()].sort((a, b) => a.beginNs - b.beginNs);
    const faults = all.map(recordOf);
    const events = all.flatMap((fault, index) => eventsOf(fault, recordOf(fault, index)));
    const entries = events.map(
      ({ timeNs: time, ...event }): Entry => ({ time, process: 'nemesis', ...event }),
    );
    return { faults, history: [...this.#history, ...entries].sort((a, b) => a.time - b.time) };
  }

  /** For an operation whose client has heard from no node. */
  get #someServer(): WorldNode {
    return this.#world.latestLeader ?? (this.#world.nodes[0] as WorldNode);
  }

  get #leader(): string | undefined {
    const leaders = this.#world.nodes.filter(({ role }) => role === 'leader');
    return leaders.sort((a, b) => b.term - a.term)[0]?.name;
  }

  #remark(f: string, value: unknown): void {
    this.#history.push({ time: this.#world.nowNs, type: 'info', process: 'nemesis', f, value });
  }

  #stamp({ name }: WorldNode): { readonly timeNs: number; readonly node: string } {
    return { timeNs: this.#world.nowNs, node: name };
  }
}
