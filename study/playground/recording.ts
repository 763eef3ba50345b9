/**
 * Records a simulated cluster, in Node or in a browser, so that any point in time can be displayed.
 */

import type { MarkKind } from '../../packages/core/mark-kinds.ts';
import { partitionPoint } from '../../packages/core/search.ts';
import type { Status } from '../../src/builtin/consensus/algorithm.ts';
import type { AlgorithmKind, Purpose } from '../../src/builtin/consensus/algorithm-kind.ts';
import { algorithmNamed } from '../../src/builtin/consensus/algorithms.ts';
import { eventWords, messageWords } from '../../src/builtin/consensus/words.ts';
import type { Traced } from '../../src/builtin/sim/events.ts';
import type { SimEvent } from '../../src/sim/events.ts';

export interface Message {
  readonly from: string;
  readonly to: string;
  readonly name: string;
  readonly purpose: Purpose;
  readonly sentMs: number;
  /** When it was delivered or lost. Absent while in flight. */
  endMs?: number;
  isLost?: true;
}

/** A protocol, fault or client event. */
export interface Moment {
  readonly ms: number;
  readonly kind: MarkKind | 'fault' | 'client';
  readonly words: string;
}

/** A node from this time on. */
export interface NodeState {
  readonly ms: number;
  readonly is: 'up' | 'down' | 'paused';
  readonly role: Status['role'];
  readonly term: number;
  readonly commit: number;
  readonly last: number;
  /**
   * Terms of the newest entries of its log, the last one at `last`; empty where the algorithm does
   * not trace them.
   */
  readonly terms: readonly number[];
}

/** Plain data. */
export interface Recording {
  readonly algorithm: string;
  /** `t` for terms, `b` for ballots. Absent for leaderless algorithms. */
  readonly era?: string;
  readonly nodes: readonly string[];
  readonly messages: readonly Message[];
  readonly moments: readonly Moment[];
  readonly states: Readonly<Record<string, readonly NodeState[]>>;
}

/** Entries of a log that are shown. */
const shownEntries = 8;

const notStarted: NodeState = {
  ms: 0,
  is: 'down',
  role: 'follower',
  term: 0,
  commit: 0,
  last: 0,
  terms: [],
};

export class Recorder implements Recording {
  readonly algorithm: string;
  readonly era?: string;
  readonly nodes: readonly string[];
  readonly messages: Message[] = [];
  readonly moments: Moment[] = [];
  readonly states: Record<string, NodeState[]>;
  readonly #kind: AlgorithmKind;
  readonly #statusOf: (node: string) => Status | undefined;
  readonly #inFlight = new Map<number, Message>();
  /** By node: the term of each entry of its log, by index. */
  readonly #logs: ReadonlyMap<string, Map<number, number>>;

  constructor(
    algorithm: string,
    nodes: readonly string[],
    statusOf: (node: string) => Status | undefined,
  ) {
    this.#kind = algorithmNamed(algorithm);
    this.#statusOf = statusOf;
    this.algorithm = algorithm;
    if (this.#kind.log !== undefined) this.era = this.#kind.log.era.letter;
    this.nodes = nodes;
    this.states = Object.fromEntries(nodes.map((node) => [node, [notStarted]]));
    this.#logs = new Map(nodes.map((node) => [node, new Map()]));
  }

  observe(event: Traced): void {
    const { kind, words } = eventWords(event, this.#kind);
    const ms = event.timeNs / 1e6;
    if (kind !== 'other' && kind !== 'disk') {
      this.moments.push({ ms, kind, words });
    }
    if (event.ev === 'append') {
      const log = this.#logs.get(event.node);
      for (const [i, term] of event.terms.entries()) log?.set(event.index + i, term);
    }
    this.#sampleState(event.node, ms);
  }

  witness(event: SimEvent): void {
    const ms = event.timeNs / 1e6;
    switch (event.kind) {
      case 'sent':
        return this.#send(event);
      case 'delivered':
      case 'lost': {
        const message = this.#inFlight.get(event.id);
        // A duplicated message arrives twice.
        if (message === undefined) return;
        this.#inFlight.delete(event.id);
        message.endMs = ms;
        if (event.kind === 'lost') message.isLost = true;
        return;
      }
      case 'started':
        this.tell('fault', ms, `${event.node} starts`);
        return this.#sampleState(event.node, ms);
      case 'crash':
      case 'ended':
        this.tell('fault', ms, `${event.node} is down`);
        return this.#become(event.node, ms, 'down');
      case 'paused':
        this.tell('fault', ms, `${event.node} is paused`);
        return this.#become(event.node, ms, 'paused');
      case 'resumed':
        this.tell('fault', ms, `${event.node} resumes`);
        return this.#become(event.node, ms, 'up');
      case 'write':
      case 'fsync':
      case 'rename':
      case 'damaged':
    }
  }

  /** Records a fault or client event. */
  tell(kind: 'fault' | 'client', ms: number, words: string): void {
    this.moments.push({ ms, kind, words });
  }

  #send({ id, from, to, message, timeNs }: Extract<SimEvent, { kind: 'sent' }>): void {
    const [name, purpose] = messageWords(message, this.#kind);
    const sent: Message = { from, to, name, purpose, sentMs: timeNs / 1e6 };
    this.#inFlight.set(id, sent);
    this.messages.push(sent);
  }

  #become(node: string, ms: number, is: NodeState['is']): void {
    const states = this.states[node];
    const before = states?.at(-1);
    if (before !== undefined) states?.push({ ...before, ms, is });
  }

  #sampleState(node: string, ms: number): void {
    const status = this.#statusOf(node);
    const states = this.states[node];
    const before = states?.at(-1);
    if (status === undefined || states === undefined || before === undefined) return;
    const { role, term, commitIndex: commit, lastIndex: last } = status;
    const log = this.#logs.get(node);
    const from = Math.max(1, last - shownEntries + 1);
    const terms = Array.from({ length: last - from + 1 }, (_, i) => log?.get(from + i) ?? 0);
    const next: NodeState = { ms, is: 'up', role, term, commit, last, terms };
    if (JSON.stringify({ ...next, ms: before.ms }) !== JSON.stringify(before)) states.push(next);
  }
}

/** The index of the last item at or before `ms` in a sorted list, or -1. */
export function lastBefore(times: readonly { readonly ms: number }[], ms: number): number {
  const low = partitionPoint(times.length, (i) => (times[i]?.ms ?? 0) <= ms);
  return low - 1;
}

export function stateAt({ states }: Recording, node: string, ms: number): NodeState {
  const all = states[node] ?? [notStarted];
  return all[lastBefore(all, ms)] ?? notStarted;
}
