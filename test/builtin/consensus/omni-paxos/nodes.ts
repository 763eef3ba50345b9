/** Omni-Paxos nodes with in-memory disks, on a network without latency. */

import {
  type Algorithm,
  defaultLimits,
  type Effect,
  type Input,
  type NodeId,
} from '#src/builtin/consensus/algorithm';
import type { OmniPaxosMessage, OmniPaxosRecord } from '#study/algorithms/omni-paxos/messages';
import { createOmniPaxos } from '#study/algorithms/omni-paxos/omni-paxos';
import { omniPaxosOptions } from '#study/algorithms/omni-paxos/options';

type Message = OmniPaxosMessage<string>;
type Written = OmniPaxosRecord<string>;
type NodeEffect = Effect<Message, Written, string>;
type Send = Extract<NodeEffect, { readonly kind: 'send' }>;
export type Sent = Pick<Send, 'to' | 'message'>;

export class Node {
  /** How many more writes become durable before the next crash. */
  writesLeft = Number.POSITIVE_INFINITY;
  nowMs = 0;
  applied: (string | undefined)[] = [];
  readonly #self: NodeId;
  readonly #members: readonly NodeId[];
  readonly #maxBatchEntries: number;
  #disk: readonly Written[] = [];
  #held: readonly Send[] = [];
  #durable = 0;
  #core: Algorithm<Message, Written, string>;

  constructor(self: NodeId, members: readonly NodeId[], maxBatchEntries = 256) {
    this.#self = self;
    this.#members = members;
    this.#maxBatchEntries = maxBatchEntries;
    this.#core = this.#start();
  }

  #start(): Algorithm<Message, Written, string> {
    const config = {
      self: this.#self,
      members: this.#members,
      timing: { heartbeatMs: 10, electionTimeoutMs: 100 },
      limits: { ...defaultLimits, maxBatchEntries: this.#maxBatchEntries },
      trace: false,
    };
    const options = omniPaxosOptions({});
    return createOmniPaxos(config, options, this.#disk, { below: () => 0 }, this.nowMs);
  }

  restart(): void {
    this.#held = [];
    this.#durable = 0;
    this.applied = [];
    this.writesLeft = Number.POSITIVE_INFINITY;
    this.#core = this.#start();
  }

  get status() {
    return this.#core.status();
  }

  get members(): readonly NodeId[] | undefined {
    return this.status.configuration?.members;
  }

  receive(from: NodeId, message: Message): readonly Sent[] {
    return this.take({ kind: 'message', nowMs: this.nowMs, from, message });
  }

  tick(): readonly Sent[] {
    return this.take({ kind: 'tick', nowMs: this.nowMs });
  }

  propose(count: number, command: string): readonly Sent[] {
    return Array.from({ length: count }, (_, request) =>
      this.take({ kind: 'propose', nowMs: this.nowMs, request, command }),
    ).flat();
  }

  /** Runs one step, and returns the messages that are sent. */
  take(input: Input<Message, string>): readonly Sent[] {
    const effects = this.#core.step(input);
    const sends = [...this.#held, ...effects.filter((effect) => effect.kind === 'send')];
    for (const effect of effects) {
      if (effect.kind === 'commit') this.applied.push(effect.command);
    }
    const write = effects.find((effect) => effect.kind === 'persist');
    const isWritten = write !== undefined && this.writesLeft > 0;
    if (isWritten) {
      this.writesLeft -= 1;
      // A compacted log replaces the old one asynchronously. Here the node always crashes first.
      if (write.supersedes === undefined) this.#disk = [...this.#disk, ...write.records];
      this.#durable = write.sequence;
    }
    this.#held = sends.filter(({ afterDurable }) => afterDurable > this.#durable);
    const sent = sends.filter(({ afterDurable }) => afterDurable <= this.#durable);
    if (!isWritten) return sent;
    const { nowMs } = this;
    return [...sent, ...this.take({ kind: 'durable', nowMs, sequence: write.sequence })];
  }
}

type Nodes = Readonly<Record<NodeId, Node>>;

/** Advances time in ticks of 10 ms, and delivers all messages. */
export function run(nodes: Nodes, ms: number): void {
  for (let passed = 0; passed < ms; passed += 10) {
    for (const [id, node] of Object.entries(nodes)) {
      node.nowMs += 10;
      deliver(nodes, id, node.tick());
    }
  }
}

export function deliver(nodes: Nodes, from: NodeId, sent: readonly Sent[]) {
  for (const { to, message } of sent) {
    const node = nodes[to];
    if (node !== undefined) deliver(nodes, to, node.receive(from, message));
  }
}
