/**
 * A test driver for one Multi-Paxos node, n1. The test acts as its peers (n2, ...), disk and clock.
 */

import type {
  AlgorithmConfig,
  Effect,
  Limits,
  NodeId,
  TraceEvent,
} from '#src/builtin/consensus/algorithm';
import { defaultLimits } from '#src/builtin/consensus/algorithm';
import type { Ballot } from '#src/builtin/consensus/paxos/ballot';
import type {
  MessageOf,
  PaxosMessage,
  PaxosRecord,
  Proposal,
  Pvalue,
} from '#src/builtin/consensus/paxos/messages';
import { defaultPaxosOptions, type PaxosOptions } from '#src/builtin/consensus/paxos/options';
import { createPaxos } from '#src/builtin/consensus/paxos/paxos';

type Message = PaxosMessage<string>;
type Record = PaxosRecord<string>;
type BenchEffect = Effect<Message, Record, string>;
type Kind = Message['kind'];

export const electionTimeoutMs = 100;
export const heartbeatMs = 20;

export interface BenchSetup {
  readonly size?: number;
  /** The initial members. Default: n1 to n`size`. */
  readonly members?: readonly NodeId[];
  readonly options?: Partial<PaxosOptions>;
  readonly limits?: Partial<Limits>;
  /** Batch commands until the next tick. */
  readonly gathersCommands?: boolean;
  /** What an earlier incarnation left on disk. */
  readonly disk?: readonly Record[];
  /**
   * The constant result of the random source. With 0, the node campaigns after exactly one timeout.
   */
  readonly draw?: number;
}

interface Sent<M> {
  readonly to: NodeId;
  readonly message: M;
  readonly afterDurable: number;
}

/** Nodes own rounds modulo the cluster size: n1 has remainder 0, n2 has 1, and so on. */
export const ballot = (round: number, node: NodeId): Ballot => ({ round, node });

/** Commands for consecutive slots; undefined: a no-op. */
export const proposals = (
  from: number,
  ...commands: readonly (string | undefined)[]
): Proposal<string>[] =>
  commands.map((command, i) =>
    command === undefined ? { slot: from + i } : { slot: from + i, command },
  );

export const pvalue = (slot: number, command: string, round: number, node: NodeId) =>
  ({ slot, command, ballot: ballot(round, node) }) satisfies Pvalue<string>;

export class Bench {
  nowMs = 0;
  /** Every persisted record except the initial configuration, which repeats `config`. */
  readonly written: Record[] = [];
  effects: BenchEffect[] = [];
  lastSequence = 0;
  readonly config: AlgorithmConfig;
  readonly #paxos: ReturnType<typeof createPaxos<string>>;

  constructor(setup: BenchSetup = {}) {
    this.config = {
      self: 'n1',
      members: setup.members ?? Array.from({ length: setup.size ?? 3 }, (_, i) => `n${i + 1}`),
      timing: { heartbeatMs, electionTimeoutMs },
      limits: { ...defaultLimits, ...setup.limits },
      gathersCommands: setup.gathersCommands === true,
    };
    this.written.push(...(setup.disk ?? []));
    const random = { below: () => setup.draw ?? 0 };
    const options = { ...defaultPaxosOptions, ...setup.options };
    this.#paxos = createPaxos<string>(this.config, options, setup.disk ?? [], random, 0);
  }

  status() {
    return this.#paxos.status();
  }

  get #peers(): readonly NodeId[] {
    return this.config.members.filter((member) => member !== 'n1');
  }

  #take(effects: readonly BenchEffect[]): this {
    for (const effect of effects) {
      this.effects.push(effect);
      if (effect.kind === 'persist') {
        this.lastSequence = effect.sequence;
        if (effect.supersedes !== undefined) this.written.length = 0;
        this.written.push(...effect.records.filter(({ kind }) => kind !== 'founded'));
      }
    }
    return this;
  }

  tick(afterMs = 0): this {
    this.nowMs += afterMs;
    return this.#take(this.#paxos.step({ kind: 'tick', nowMs: this.nowMs }));
  }

  receive(from: NodeId, message: Message): this {
    return this.#take(this.#paxos.step({ kind: 'message', nowMs: this.nowMs, from, message }));
  }

  propose(request: number, command = `c${request}`): this {
    return this.#take(this.#paxos.step({ kind: 'propose', nowMs: this.nowMs, request, command }));
  }

  read(request: number): this {
    return this.#take(this.#paxos.step({ kind: 'read', nowMs: this.nowMs, request }));
  }

  change(request: number, ...members: readonly NodeId[]): this {
    return this.#take(this.#paxos.step({ kind: 'change', nowMs: this.nowMs, request, members }));
  }

  transfer(request: number, to: NodeId): this {
    return this.#take(this.#paxos.step({ kind: 'transfer', nowMs: this.nowMs, request, to }));
  }

  compact(index: number, state: unknown): this {
    return this.#take(this.#paxos.step({ kind: 'compact', nowMs: this.nowMs, index, state }));
  }

  /** Completes the writes up to `sequence`, by default all. */
  sync(sequence = this.lastSequence): this {
    return this.#take(this.#paxos.step({ kind: 'durable', nowMs: this.nowMs, sequence }));
  }

  clear(): this {
    this.effects = [];
    return this;
  }

  sent<K extends Kind>(kind: K): Sent<MessageOf<K, string>>[] {
    return this.effects.flatMap((effect) => {
      if (effect.kind !== 'send' || effect.message.kind !== kind) return [];
      const message = effect.message as MessageOf<K, string>;
      return [{ to: effect.to, message, afterDurable: effect.afterDurable }];
    });
  }

  /** The last message of this kind, optionally to a given node. */
  message<K extends Kind>(kind: K, to?: NodeId): MessageOf<K, string> {
    const found = this.sent(kind).filter((sent) => to === undefined || sent.to === to);
    const last = found.at(-1);
    if (last === undefined) throw new Error(`no ${kind} was sent to ${to ?? 'anybody'}`);
    return last.message;
  }

  traced(ev: string): TraceEvent[] {
    return this.effects.flatMap((e) => (e.kind === 'trace' && e.event.ev === ev ? [e.event] : []));
  }

  /** The quorum of the last event of this kind. */
  quorum(ev: 'adopted' | 'chosen'): readonly string[] {
    const quorum = this.traced(ev).at(-1)?.['quorum'];
    return Array.isArray(quorum) ? quorum.map(String).sort() : [];
  }

  /** What was decided, in order; a no-op is undefined. */
  committed(): readonly (string | undefined)[] {
    return this.effects.flatMap((effect) => (effect.kind === 'commit' ? [effect.command] : []));
  }

  restored(): readonly { readonly index: number; readonly state: unknown }[] {
    return this.effects.flatMap((effect) =>
      effect.kind === 'restore' ? [{ index: effect.index, state: effect.state }] : [],
    );
  }

  changed(): readonly number[] {
    return this.effects.flatMap((effect) => (effect.kind === 'changed' ? [effect.request] : []));
  }

  transferred(): readonly number[] {
    return this.effects.flatMap((effect) =>
      effect.kind === 'transferred' ? [effect.request] : [],
    );
  }

  readsReady(): readonly number[] {
    return this.effects.flatMap((effect) => (effect.kind === 'readReady' ? [effect.request] : []));
  }

  rejected(): readonly { readonly request: number; readonly reason: string }[] {
    return this.effects.flatMap((effect) =>
      effect.kind === 'reject' ? [{ request: effect.request, reason: effect.reason }] : [],
    );
  }

  /**
   * Expires the election timer and grants the canvass. The scout's own promise is written but not
   * yet durable.
   */
  scout(): this {
    const before = this.traced('becomeCandidate').length;
    this.tick(20 * electionTimeoutMs);
    for (const peer of this.#peers) {
      if (this.traced('becomeCandidate').length > before) break;
      const { canvass } = this.message('canvass');
      this.receive(peer, { kind: 'canvassReply', canvass, willing: true });
    }
    return this;
  }

  /** The node's current ballot. */
  get own(): Ballot {
    return ballot(this.status().term, 'n1');
  }

  promise(from: NodeId, fields: Partial<Omit<MessageOf<'p1b', string>, 'kind'>> = {}): this {
    const defaults = { ballot: this.own, accepted: [], gcSlot: 1 };
    return this.receive(from, { kind: 'p1b', ...defaults, ...fields });
  }

  /** Completes phase 1 with empty promises from a majority. */
  lead(): this {
    this.scout().sync();
    const gcSlot = this.status().commitIndex + 1;
    for (const peer of this.#peers) {
      if (this.status().role === 'leader') break;
      this.promise(peer, { gcSlot });
    }
    if (this.status().role !== 'leader') throw new Error(`n1 is ${this.status().role}`);
    return this.clear();
  }

  /** Delivers a p2a from another leader. */
  p2a(from: NodeId, round: number, of: readonly Proposal<string>[], decided = 1): this {
    return this.receive(from, { kind: 'p2a', ballot: ballot(round, from), proposals: of, decided });
  }

  p2b(from: NodeId, ...slots: readonly number[]): this {
    return this.receive(from, { kind: 'p2b', ballot: this.own, slots });
  }

  heartbeat(from: NodeId, round: number, decided = 1): this {
    return this.receive(from, { kind: 'heartbeat', ballot: ballot(round, from), decided });
  }

  p1a(from: NodeId, round: number, fromSlot = 1): this {
    return this.receive(from, { kind: 'p1a', ballot: ballot(round, from), fromSlot });
  }

  learned(
    from: NodeId,
    slot: number,
    commands: readonly string[],
    { round = 1, more = false } = {},
  ): this {
    const decisions = commands.map((command, i) => ({ slot: slot + i, command, round }));
    return this.receive(from, { kind: 'learned', decisions, more });
  }

  readReply(from: NodeId, maxAccepted: number, round = this.message('readQuery').round): this {
    return this.receive(from, { kind: 'readReply', ballot: this.own, round, maxAccepted });
  }

  /** Restarts from the first `records` records, by default all. */
  restarted(records = this.written.length, setup: BenchSetup = {}): Bench {
    return new Bench({
      size: this.config.members.length,
      ...setup,
      disk: this.written.slice(0, records),
    });
  }
}
