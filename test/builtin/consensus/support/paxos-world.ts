/**
 * A random scheduler for Multi-Paxos nodes. The seed decides which message is delivered, lost or
 * duplicated, which write completes, which node crashes with which writes, and what clients and
 * operators request. An independent oracle checks each decision against the durable acceptances.
 */

import assert from 'node:assert/strict';
import { pick, type Random, stream } from '#packages/core/random/random';
import {
  type Algorithm,
  defaultLimits,
  type Effect,
  type Limits,
  type NodeId,
} from '#src/builtin/consensus/algorithm';
import { hashDecided, hashText } from '#src/builtin/consensus/hash';
import {
  createInvariants,
  describeEvent,
  type Invariants,
} from '#src/builtin/consensus/invariants/index';
import type { PaxosMessage, PaxosRecord } from '#src/builtin/consensus/paxos/messages';
import { defaultPaxosOptions, type PaxosOptions } from '#src/builtin/consensus/paxos/options';
import { createPaxos } from '#src/builtin/consensus/paxos/paxos';
import type { ConsensusTrace } from '#src/builtin/consensus/trace';

type Message = PaxosMessage<string>;
type DiskRecord = PaxosRecord<string>;
type WorldEffect = Effect<Message, DiskRecord, string>;
type Write = Extract<WorldEffect, { readonly kind: 'persist' }>;
type Send = Extract<WorldEffect, { readonly kind: 'send' }>;

export interface WorldSetup {
  readonly seed: number;
  /** The size of the initial configuration. */
  readonly members: number;
  /** The total, including spares. */
  readonly nodes: number;
  readonly options: Partial<PaxosOptions>;
  readonly limits?: Partial<Limits>;
}

interface WorldNode {
  readonly id: NodeId;
  paxos: Algorithm<Message, DiskRecord, string> | undefined;
  incarnation: number;
  disk: DiskRecord[];
  /** A compacted log that has not yet replaced the old one. */
  compaction: DiskRecord[] | undefined;
  writes: Write[];
  durable: number;
  held: Send[];
  /** The state machine: its last applied index, and a fingerprint of its commands. */
  applied: number;
  state: string;
  /** For each pending read, the highest acknowledged index at its invocation. */
  reads: Map<number, number>;
  isIsolated: boolean;
  /** Decommissioned, with its disk. */
  isDecommissioned: boolean;
}

const electionTimeoutMs = 100;

/** An order-dependent fingerprint of the applied commands. */
const stateAfter = (before: string, value: string): string => `${before.slice(-12)}/${value}`;

export class PaxosWorld {
  nowMs = 0;
  readonly counts = new Map<string, number>();
  readonly nodes: readonly WorldNode[];
  readonly #setup: WorldSetup;
  readonly #random: Random;
  readonly #window: number;
  #inFlight: { readonly from: NodeId; readonly to: NodeId; readonly text: string }[] = [];
  #lastRequest = 0;
  readonly #invariants: Invariants;
  #seq = 0;
  /** The decided value and the resulting state at each index. */
  readonly #decided: { readonly value: string; readonly state: string }[] = [
    { value: '', state: '' },
  ];
  /** The configurations, each with its first slot. */
  readonly #governing: { readonly from: number; readonly members: readonly NodeId[] }[];
  /** The nodes that ever durably accepted, by slot, ballot and value. */
  readonly #accepted = new Map<number, Map<string, Set<NodeId>>>();
  /** Membership changes that may still take effect. */
  readonly #changes = new Map<number, readonly NodeId[]>();
  /** The highest index acknowledged to a client. */
  #acknowledged = 0;

  constructor(setup: WorldSetup) {
    this.#setup = setup;
    this.#random = stream(setup.seed, 'paxos-world');
    this.#window = setup.options.window ?? defaultPaxosOptions.window;
    this.nodes = Array.from({ length: setup.nodes }, (_, i) => blank(`n${i + 1}`));
    this.#governing = [{ from: 1, members: this.founders }];
    this.#invariants = createInvariants({
      algorithm: 'paxos',
      members: this.nodes.map(({ id }) => id),
      initial: this.founders,
    });
    for (const node of this.nodes) this.#start(node);
  }

  get founders(): readonly NodeId[] {
    return this.nodes.slice(0, this.#setup.members).map(({ id }) => id);
  }

  /** The latest decided configuration. */
  get members(): readonly NodeId[] {
    return this.#governing.at(-1)?.members ?? [];
  }

  /** The nodes that are not decommissioned. */
  get there(): readonly NodeId[] {
    return this.nodes.filter(({ isDecommissioned }) => !isDecommissioned).map(({ id }) => id);
  }

  get decided(): number {
    return this.#decided.length - 1;
  }

  get acknowledged(): number {
    return this.#acknowledged;
  }

  leaders(): readonly WorldNode[] {
    return this.nodes.filter(({ paxos }) => paxos?.status().role === 'leader');
  }

  /** One random event. */
  step(): void {
    const dice = this.#random.below(1000);
    const node = pick(this.#random, this.nodes);
    if (dice < 640) this.#deliver();
    else if (dice < 850) this.#sync(node);
    else if (dice < 930) this.#tick(this.#random.below(12));
    else if (dice < 970) this.#ask();
    else if (dice < 976) this.compact(node);
    else if (dice < 979) this.crash(node);
    else if (dice < 990) this.#start(node);
    else if (dice < 993) this.#change();
    else if (dice < 995) node.isIsolated = !node.isIsolated;
    else if (dice < 996) this.#tick(2 * electionTimeoutMs);
    else this.#renamed(node);
  }

  /** Heals all nodes, and runs without faults for `ms`. */
  calm(ms: number): void {
    for (const node of this.nodes) {
      node.isIsolated = false;
      this.#start(node);
    }
    for (const endMs = this.nowMs + ms; this.nowMs < endMs;) {
      this.#tick(2);
      for (let round = 0; round < 3; round += 1) {
        for (const node of this.nodes) while (node.writes.length > 0) this.#sync(node);
        const messages = this.#inFlight;
        this.#inFlight = [];
        for (const message of messages) this.#arrive(message);
      }
    }
  }

  propose(): void {
    const node = pick(this.#random, this.leaders());
    const request = this.#nextRequest();
    this.#input(node, { kind: 'propose', nowMs: this.nowMs, request, command: `c${request}` });
  }

  change(members: readonly NodeId[]): void {
    const node = pick(this.#random, this.leaders());
    const request = this.#nextRequest();
    this.#changes.set(request, members);
    this.#input(node, { kind: 'change', nowMs: this.nowMs, request, members });
  }

  /**
   * Once a change is acknowledged, the operator decommissions the nodes that no current or pending
   * configuration needs.
   */
  #changed(request: number, members: readonly NodeId[]): void {
    this.#count('changed');
    this.#changes.delete(request);
    const needed = new Set([...members, ...this.members, ...[...this.#changes.values()].flat()]);
    for (const node of this.nodes) {
      if (needed.has(node.id) || node.isDecommissioned || this.#random.below(3) === 0) continue;
      node.isDecommissioned = true;
      node.paxos = undefined;
      this.#count('turned off');
    }
  }

  compact(node: WorldNode): void {
    const { applied: index, state } = node;
    if (index === 0 || node.paxos === undefined) return;
    this.#judge(node, { ev: 'compacted', index, state: hashText(state) });
    this.#input(node, { kind: 'compact', nowMs: this.nowMs, index, state });
  }

  crash(node: WorldNode): void {
    if (node.paxos === undefined) return;
    node.paxos = undefined;
    const survived = this.#random.below(node.writes.length + 1);
    for (const write of node.writes.slice(0, survived)) this.#reachDisk(node, write);
    this.#count('crash');
  }

  #count(what: string): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + 1);
  }

  #nextRequest(): number {
    this.#lastRequest += 1;
    return this.#lastRequest;
  }

  #start(node: WorldNode): void {
    if (node.paxos !== undefined || node.isDecommissioned) return;
    node.incarnation += 1;
    Object.assign(node, { compaction: undefined, writes: [], durable: 0, held: [] });
    Object.assign(node, { applied: 0, state: '', reads: new Map() });
    node.paxos = createPaxos<string>(
      {
        self: node.id,
        members: this.founders,
        timing: { heartbeatMs: 20, electionTimeoutMs },
        limits: { ...defaultLimits, ...this.#setup.limits },
      },
      { ...defaultPaxosOptions, ...this.#setup.options },
      JSON.parse(JSON.stringify(node.disk)) as DiskRecord[],
      stream(this.#setup.seed, `${node.id}/${node.incarnation}`),
      this.nowMs,
    );
  }

  #input(node: WorldNode, input: Parameters<NonNullable<WorldNode['paxos']>['step']>[0]): void {
    if (node.paxos === undefined) return;
    for (const effect of node.paxos.step(input)) this.#perform(node, effect);
  }

  #perform(node: WorldNode, effect: WorldEffect): void {
    switch (effect.kind) {
      case 'persist':
        node.writes.push(JSON.parse(JSON.stringify(effect)));
        return;
      case 'send':
        if (effect.afterDurable <= node.durable) this.#send(node, effect);
        else node.held.push(effect);
        return;
      case 'commit':
        return this.#commit(node, effect);
      case 'restore':
        return this.#restore(node, effect.index, String(effect.state));
      case 'readReady':
        assert.ok(
          node.applied >= (node.reads.get(effect.request) ?? 0),
          `I17: ${node.id} reads as of ${node.applied}; ${node.reads.get(effect.request)} was acknowledged before`,
        );
        return this.#count('read');
      case 'trace':
        return this.#judge(node, effect.event as ConsensusTrace);
      case 'reject':
        if (effect.reason !== 'lost-leadership') this.#changes.delete(effect.request);
        return this.#count(effect.reason);
      case 'changed':
        return this.#changed(effect.request, effect.members);
      case 'transferred':
        return this.#count(effect.kind);
      default:
        throw new Error(`an unknown effect: ${JSON.stringify(effect)}`);
    }
  }

  #judge(node: WorldNode, event: ConsensusTrace): void {
    this.#count(event.ev);
    this.#seq += 1;
    const { id, incarnation } = node;
    const stamp = { seq: this.#seq, timeNs: this.nowMs * 1e6, node: id, incarnation };
    // Spreading events of many shapes is several times slower.
    const violation = this.#invariants.observe(Object.assign({}, event, stamp));
    if (violation === undefined) return;
    const { invariant, name, explanation, events } = violation;
    const told = [`${invariant} ${name}: ${explanation}`, ...events.map(describeEvent)];
    throw new Error(told.join('\n  '));
  }

  #restore(node: WorldNode, index: number, state: string): void {
    assert.ok(index > node.applied, 'goes forward');
    assert.equal(state, this.#decided[index]?.state, `state at ${index}`);
    Object.assign(node, { applied: index, state });
    const hash = hashText(state);
    this.#judge(node, { ev: 'restored', index, chain: hash, state: hash });
  }

  #commit(node: WorldNode, effect: Extract<WorldEffect, { readonly kind: 'commit' }>): void {
    const { index, command, configuration, request } = effect;
    assert.equal(index, node.applied + 1, `${node.id} commits in order`);
    const value = configuration === undefined ? (command ?? '-') : configuration.members.join(' ');
    const before = this.#decided[index];
    if (before === undefined) this.#decide(node, index, value);
    else assert.equal(value, before.value, `I5: index ${index} at ${node.id}`);
    node.applied = index;
    node.state = this.#decided[index]?.state ?? '';
    const [hash, chain] = [hashDecided(command, configuration), hashText(node.state)];
    const applied = { index, term: effect.term, hash, chain, result: 0, outcome: 'ok' };
    this.#judge(node, { ev: 'apply', ...applied, repeated: false });
    if (request === undefined) return;
    const reply = { request, applied: index, outcome: 'ok', forwarded: false, result: 0 };
    this.#judge(node, { ev: 'replied', ...reply });
    if (command !== undefined) assert.equal(command, `c${request}`, 'I22');
    this.#acknowledged = Math.max(this.#acknowledged, index);
    this.#count(configuration === undefined ? 'acknowledged' : 'changed');
  }

  /**
   * Records a new decision. A majority of the slot's configuration must have durably accepted it in
   * one ballot.
   */
  #decide(node: WorldNode, slot: number, value: string): void {
    assert.equal(slot, this.#decided.length);
    const { members } = this.#governing.findLast(({ from }) => from <= slot) ?? { members: [] };
    const votes = [...(this.#accepted.get(slot) ?? [])].filter(([key]) =>
      key.endsWith(`=${value}`),
    );
    const isChosen = votes.some(
      ([, nodes]) => 2 * members.filter((member) => nodes.has(member)).length > members.length,
    );
    assert.ok(
      isChosen,
      `I24: ${node.id} decides ${value} for slot ${slot}, governed by ${members.join(' ')}`,
    );
    this.#decided.push({ value, state: stateAfter(this.#decided.at(-1)?.state ?? '', value) });
    if (!value.startsWith('n')) return;
    this.#governing.push({ from: slot + this.#window, members: value.split(' ') });
    this.#count('configuration');
  }

  #send(node: WorldNode, { to, message }: Send): void {
    this.#count(message.kind);
    this.#inFlight.push({ from: node.id, to, text: JSON.stringify(message) });
    // Bound the queue: dropping a message is equivalent to delaying it forever.
    if (this.#inFlight.length > 400) this.#inFlight.splice(this.#random.below(400), 1);
  }

  #deliver(): void {
    const { length } = this.#inFlight;
    if (length === 0) return;
    // Mostly FIFO, with occasional reordering.
    const at = this.#random.below(4) === 0 ? this.#random.below(length) : 0;
    const message = this.#inFlight[at];
    if (message === undefined) return;
    const fate = this.#random.below(100);
    if (fate >= 4) this.#inFlight.splice(at, 1);
    if (fate < 94) this.#arrive(message);
  }

  #arrive({
    from,
    to,
    text,
  }: {
    readonly from: NodeId;
    readonly to: NodeId;
    readonly text: string;
  }): void {
    const sender = this.nodes.find(({ id }) => id === from);
    const node = this.nodes.find(({ id }) => id === to);
    if (node === undefined || node.isIsolated || sender?.isIsolated === true) return;
    const message = JSON.parse(text) as Message;
    this.#input(node, { kind: 'message', nowMs: this.nowMs, from, message });
  }

  #sync(node: WorldNode): void {
    const write = node.writes.shift();
    if (write === undefined || node.paxos === undefined) return;
    this.#reachDisk(node, write);
    node.durable = write.sequence;
    const ready = node.held.filter(({ afterDurable }) => afterDurable <= write.sequence);
    node.held = node.held.filter(({ afterDurable }) => afterDurable > write.sequence);
    for (const send of ready) this.#send(node, send);
    this.#input(node, { kind: 'durable', nowMs: this.nowMs, sequence: write.sequence });
  }

  #reachDisk(node: WorldNode, { records, supersedes }: Write): void {
    if (supersedes === 'compacted') {
      node.compaction = [...records];
      return;
    }
    if (supersedes === 'installed') {
      node.disk = [];
      node.compaction = undefined;
    }
    node.disk.push(...records);
    node.compaction?.push(...records);
    for (const record of records) if (record.kind === 'accept') this.#acceptedBy(node, record);
  }

  #acceptedBy(node: WorldNode, record: Extract<DiskRecord, { readonly kind: 'accept' }>): void {
    const { round, node: owner } = record.ballot;
    for (const { slot, command, members } of record.proposals) {
      const votes = this.#accepted.get(slot) ?? new Map<string, Set<NodeId>>();
      this.#accepted.set(slot, votes);
      const key = `${round}.${owner}=${members?.join(' ') ?? command ?? '-'}`;
      votes.set(key, (votes.get(key) ?? new Set()).add(node.id));
    }
  }

  /** The compacted log replaces the old one. */
  #renamed(node: WorldNode): void {
    if (node.compaction === undefined || node.paxos === undefined) return;
    node.disk = node.compaction;
    node.compaction = undefined;
    this.#count('renamed');
  }

  #tick(ms: number): void {
    this.nowMs += ms;
    for (const node of this.nodes) {
      if (this.nowMs < (node.paxos?.quietUntilMs() ?? 0)) {
        assert.equal(node.paxos?.step({ kind: 'tick', nowMs: this.nowMs }).length, 0, 'quiet');
      } else this.#input(node, { kind: 'tick', nowMs: this.nowMs });
    }
  }

  #ask(): void {
    const leaders = this.leaders();
    if (leaders.length === 0) return;
    if (this.#random.below(3) > 0) return this.propose();
    const node = pick(this.#random, leaders);
    const request = this.#nextRequest();
    node.reads.set(request, this.#acknowledged);
    this.#input(node, { kind: 'read', nowMs: this.nowMs, request });
  }

  #change(): void {
    if (this.#setup.nodes === this.#setup.members || this.leaders().length === 0) return;
    const members = this.there.filter(() => this.#random.below(2) === 0);
    if (members.length > 0) this.change(members);
  }
}

const blank = (id: NodeId): WorldNode => ({
  id,
  paxos: undefined,
  incarnation: 0,
  disk: [],
  compaction: undefined,
  writes: [],
  durable: 0,
  held: [],
  applied: 0,
  state: '',
  reads: new Map(),
  isIsolated: false,
  isDecommissioned: false,
});
