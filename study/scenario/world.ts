/**
 * The cluster of a scenario: real algorithm instances with their own disks and clocks, connected by
 * a mailbox. It records every event.
 */

import { BrokenInvariant } from '../../packages/core/invariant.ts';
import { createKv } from '../../packages/core/kv/kv.ts';
import { stream } from '../../packages/core/random/random.ts';
import type { FrameEvent, NodeSummary } from '../../reports/scenario/types.ts';
import { valueText } from '../../src/builtin/consensus/scenario/detail.ts';
import {
  commandLabel,
  membersLabel,
  writeOf,
} from '../../src/builtin/consensus/scenario/logged.ts';
import type {
  Facts,
  LogSlot,
  MachineEffect,
  MachineInput,
  Sent,
} from '../../src/builtin/consensus/scenario/terms.ts';
import type { ReadAnswer } from './expectation.ts';
import { AgreementOracle } from './judge.ts';
import { type Envelope, Mailbox } from './mailbox.ts';
import { blank, type WorldNode } from './node.ts';
import type { Scenario } from './scenario.ts';

export const tickMs = 10;

export interface ReadRequest {
  readonly node: string;
  readonly key: string;
  answer: ReadAnswer;
}

type Words = string[];

/** The key-value state, plus the decided entries for display. */
interface Snapshot {
  readonly values: unknown;
  readonly decided: readonly LogSlot[];
}

/** Descriptions of the rejection reasons. */
const reasons: Readonly<Record<string, string>> = {
  'not-leader': 'it is not the leader; the request had no effect',
  overloaded: 'it is overloaded; the request had no effect',
  'lost-leadership': 'it lost leadership, and the write is indeterminate',
  'read-abandoned': 'it could not confirm its leadership',
  'change-under-way': 'it may not change the membership yet; the request had no effect',
  'not-caught-up': 'a new member is too far behind; the request had no effect',
  'transfer-timeout': 'the leadership transfer timed out',
};

export class World {
  readonly scenario: Scenario;
  readonly mailbox = new Mailbox();
  readonly judge: AgreementOracle;
  readonly reads = new Map<number, ReadRequest>();
  /** Since the last `takeEvents`. */
  #events: FrameEvent[] = [];
  /** Kinds of events and messages of the current input. */
  #seen = new Set<string>();
  readonly #nodes: ReadonlyMap<string, WorldNode>;
  #lastRequest = 0;
  /** The number of leading sentences about a term change, which precede those about the message. */
  #prelude = 0;

  constructor(scenario: Scenario) {
    this.scenario = scenario;
    this.judge = new AgreementOracle(
      scenario.sizes.commit,
      scenario.system.traits.includes('value'),
    );
    this.#nodes = new Map(scenario.nodes.map((name) => [name, blank(name)]));
    for (const node of this.#nodes.values()) {
      this.#persist(node, scenario.disks.get(node.name) ?? []);
      this.#start(node);
    }
  }

  node(name: string): WorldNode {
    const found = this.#nodes.get(name);
    if (found === undefined) throw new RangeError(`no node ${name}`);
    return found;
  }

  facts(name: string): Facts {
    const { disk, writes, machine, decided } = this.node(name);
    const records = [...disk, ...writes.flatMap((write) => write.records)];
    const { members, system } = this.scenario;
    return system.facts({ members, records, machine, decided });
  }

  /** Who agrees on what, and whether that is a quorum. */
  quorums(): readonly string[] {
    const { nodes, members, voters, sizes, steps, system } = this.scenario;
    const disks = nodes.map((node) => {
      const { disk: records, machine, decided } = this.node(node);
      return { node, facts: system.facts({ members, records, machine, decided }) };
    });
    // With membership changes the voters vary, so quorums are not counted.
    const isCounted = !steps.some(({ action }) => action?.kind === 'change');
    return system.agreements(disks).map(({ words, nodes: all, quorum, but }) => {
      const names = `${words} ${all.join(', ')}`;
      if (quorum === undefined || !isCounted) return names;
      const needed = sizes[quorum];
      const count = `${names} (${all.length} of ${voters.length}: `;
      if (all.length < needed) return `${count}${needed} needed)`;
      return but === undefined ? `${count}a quorum)` : `${count}a quorum); ${but}`;
    });
  }

  picture(name: string): NodeSummary {
    const node = this.node(name);
    const rows = [...this.scenario.system.rows(this.facts(name))];
    const unsynced = node.writes.reduce((sum, write) => sum + write.records.length, 0);
    if (unsynced > 0) rows.push(['not on disk', `${unsynced} of its records`]);
    if (node.stopped !== undefined) return { node: name, health: 'stopped', rows };
    return { node: name, health: node.machine === undefined ? 'down' : 'up', rows };
  }

  /** What happened since the last call. */
  takeEvents(): readonly FrameEvent[] {
    const events = this.#events;
    this.#events = [];
    return events;
  }

  /** Whether the latest input produced an event or message of this kind. */
  saw(kind: string): boolean {
    return this.#seen.has(kind);
  }

  record(event: FrameEvent): void {
    this.#events.push(event);
  }

  /** Steps a running node and records the result. */
  input(
    name: string,
    first: readonly string[],
    make: (nowMs: number, request: number) => MachineInput,
  ): void {
    const node = this.node(name);
    const words = [...first];
    this.#seen = new Set();
    this.record({ kind: 'at', node: name, words });
    this.#lastRequest += 1;
    this.#step(node, make(node.nowMs, this.#lastRequest), words);
  }

  /** Snapshots the node's applied state and compacts its log. */
  compact(name: string): void {
    const { kv, decided } = this.node(name);
    const index = decided.length;
    const state: Snapshot = { values: kv.snapshot(), decided: [...decided] };
    const words = `${name} keeps the state after index ${index}, and none of the entries up to there.`;
    this.input(name, [words], (nowMs) => ({ kind: 'compact', nowMs, index, state }));
  }

  /** Registers a read before it is sent. */
  expectRead(request: number, node: string, key: string): void {
    this.reads.set(request, { node, key, answer: { kind: 'open' } });
  }

  /** Advances a node's clock by up to `ms`, until `enough` holds. Returns whether it did. */
  tick(name: string, ms: number, enough: () => boolean, first: string): boolean {
    const node = this.node(name);
    const words = [first];
    this.record({ kind: 'at', node: name, words });
    for (let passed = 0; passed < ms; passed += tickMs) {
      this.#seen = new Set();
      node.nowMs += Math.min(tickMs, ms - passed);
      this.#step(node, { kind: 'tick', nowMs: node.nowMs }, words);
      if (enough()) return true;
    }
    return false;
  }

  deliver(mail: Envelope): void {
    const { number, from, to, label } = mail;
    this.mailbox.take(mail);
    this.#seen = new Set();
    const node = this.node(to);
    if (node.machine === undefined) {
      const words = `${to} is down: the message is lost.`;
      this.record({ kind: 'lost', mail: number, from, to, label, words });
      return;
    }
    const facts = this.facts(to);
    const before = this.picture(to)
      .rows.map(([name, value]) => `${name} ${value}`)
      .join('; ');
    const words: Words = [];
    this.record({ kind: 'received', mail: number, from, to, label, before, words });
    const input = { kind: 'message', nowMs: node.nowMs, from, message: mail.message } as const;
    const narration: Words = [];
    this.#prelude = 0;
    const sent = this.#step(node, input, narration);
    const why = this.scenario.system.why(to, from, mail.message, facts, sent);
    words.push(...narration.slice(0, this.#prelude), ...why, ...narration.slice(this.#prelude));
    if (words.length === 0)
      words.push(`${to} ${sent.length > 0 ? 'responds' : 'has nothing to do'}.`);
  }

  crash(name: string): void {
    const node = this.node(name);
    const lost = node.writes.reduce((sum, write) => sum + write.records.length, 0);
    const words = [
      lost === 0
        ? `${name} crashes. Everything it had to write is on its disk.`
        : `${name} crashes. What was not on its disk is lost (records: ${lost}), and so are the messages that waited for it (${node.waiting.length}): they were never sent.`,
    ];
    for (const { mail } of node.waiting) {
      const { number, from, to, label } = mail;
      this.record({ kind: 'lost', mail: number, from, to, label, words: 'never sent' });
    }
    node.machine = undefined;
    node.writes = [];
    node.waiting = [];
    node.decided = [];
    node.stalled = false;
    this.record({ kind: 'at', node: name, words });
  }

  restart(name: string): void {
    const node = this.node(name);
    node.stopped = undefined;
    const empty = node.disk.length === 0;
    this.#start(node);
    // A recovered snapshot is emitted by the first step.
    this.#step(node, { kind: 'tick', nowMs: node.nowMs }, []);
    const rows = this.picture(name).rows.map(([row, value]) => `${row} ${value}`);
    const from = empty ? 'an empty disk' : 'its disk';
    this.record({
      kind: 'at',
      node: name,
      words: [`${name} restarts from ${from}: ${rows.join('; ')}.`],
    });
  }

  wipe(name: string): void {
    this.node(name).disk = [];
    const words = [`The disk of ${name} is gone, and with it every promise that ${name} made.`];
    this.record({ kind: 'at', node: name, words });
  }

  stall(name: string): void {
    this.node(name).stalled = true;
    const words = [`The disk of ${name} is slow: new writes are not durable yet.`];
    this.record({ kind: 'at', node: name, words });
  }

  sync(name: string): void {
    const node = this.node(name);
    const count = node.writes.reduce((sum, write) => sum + write.records.length, 0);
    const words = [
      `The disk of ${name} has finished ${count} records. What waited for them may leave.`,
    ];
    node.stalled = false;
    this.record({ kind: 'at', node: name, words });
    this.#finishWrites(node, words);
  }

  #start(node: WorldNode): void {
    const { system, members, options, maxBatchEntries, seed } = this.scenario;
    node.incarnation += 1;
    node.durable = 0;
    node.decided = [];
    node.kv = createKv();
    node.machine = system.create({
      self: node.name,
      members,
      options,
      maxBatchEntries,
      // As it would be read from a file: nothing but JSON survives.
      disk: JSON.parse(JSON.stringify(node.disk)) as unknown[],
      random: stream(seed, `${node.name}/${node.incarnation}`),
      nowMs: node.nowMs,
      incarnation: node.incarnation,
    });
  }

  #step(node: WorldNode, input: MachineInput, words: Words): readonly Sent[] {
    if (node.machine === undefined) return [];
    let effects: readonly MachineEffect[];
    try {
      effects = node.machine.step(input);
    } catch (error) {
      if (!(error instanceof BrokenInvariant)) throw error;
      node.stopped = error.message;
      node.machine = undefined;
      words.push(`${node.name} detects an invariant violation (${error.message}) and stops.`);
      return [];
    }
    const sent: Sent[] = [];
    for (const effect of effects) this.#perform(node, effect, words, sent);
    if (!node.stalled) sent.push(...this.#finishWrites(node, words));
    return sent;
  }

  #perform(node: WorldNode, effect: MachineEffect, words: Words, sent: Sent[]): void {
    const { system } = this.scenario;
    switch (effect.kind) {
      case 'trace': {
        this.#seen.add(effect.event.ev);
        const sentence = system.said(node.name, effect.event);
        if (sentence === undefined) return;
        if (words.length === this.#prelude && /^(becomeFollower|stepDown)$/.test(effect.event.ev)) {
          this.#prelude += 1;
        }
        words.push(sentence);
        return;
      }
      case 'persist':
        node.writes.push(effect);
        return;
      case 'send':
        sent.push({ to: effect.to, message: effect.message });
        this.#post(node, effect.to, effect.message, effect.afterDurable);
        return;
      case 'commit':
        this.#commit(node, effect, words);
        return;
      case 'restore': {
        const { values, decided } = effect.state as Snapshot;
        node.kv.restore(values);
        node.decided = [...decided];
        return;
      }
      case 'changed':
        words.push(
          `${node.name} tells its client that ${effect.members.join(', ')} are the members, and that the others may be turned off.`,
        );
        return;
      case 'transferred':
        words.push(`${node.name} tells its client that leadership is transferred.`);
        return;
      case 'readReady':
        this.#serveRead(node, effect.request, words);
        return;
      case 'answered':
        this.#respond(node, effect.request, effect.result, words);
        return;
      case 'reject':
        this.#reject(node, effect.request, effect.reason, words);
        return;
      default:
        throw new Error(`unknown effect ${JSON.stringify(effect)}`);
    }
  }

  #post(node: WorldNode, to: string, message: unknown, afterDurable: number): void {
    const { system } = this.scenario;
    const label = system.label(message);
    const kind = label.split(/[ ,:]/)[0] ?? label;
    this.#seen.add(kind);
    const mail: Envelope = {
      number: this.mailbox.next(),
      from: node.name,
      to,
      kind,
      label,
      message,
    };
    if (afterDurable <= node.durable) {
      this.#transmit(mail);
      return;
    }
    node.waiting.push({ mail, afterDurable });
    if (!node.stalled) return;
    const words = `waits: it may leave only when ${node.name}'s disk has what it says`;
    this.record({ kind: 'waiting', mail: mail.number, from: node.name, to, label, words });
  }

  #transmit(mail: Envelope): void {
    const { number, from, to, label } = mail;
    this.mailbox.flying.push(mail);
    this.record({ kind: 'sent', mail: number, from, to, label, words: '' });
  }

  #finishWrites(node: WorldNode, words: Words): readonly Sent[] {
    const last = node.writes.at(-1);
    if (last === undefined) return [];
    for (const { records, supersedes } of node.writes) {
      if (supersedes !== undefined) node.disk = [];
      this.#persist(node, records);
    }
    node.writes = [];
    node.durable = last.sequence;
    const ready = node.waiting.filter(({ afterDurable }) => afterDurable <= node.durable);
    node.waiting = node.waiting.filter(({ afterDurable }) => afterDurable > node.durable);
    for (const { mail } of ready) this.#transmit(mail);
    return this.#step(node, { kind: 'durable', nowMs: node.nowMs, sequence: last.sequence }, words);
  }

  #persist(node: WorldNode, records: readonly unknown[]): void {
    for (const record of records) {
      node.disk.push(record);
      this.judge.accepted(node.name, this.scenario.system.acceptedBy(record));
    }
  }

  #commit(
    node: WorldNode,
    effect: Extract<MachineEffect, { readonly kind: 'commit' }>,
    words: Words,
  ): void {
    const { index, term, command, request } = effect;
    const label = labelOf(effect);
    const write = writeOf(command);
    if (write !== undefined) node.kv.apply({ f: 'write', ...write });
    node.decided.push({ term, label });
    this.judge.told(node.name, index, { term, label });
    if (request !== undefined) words.push(`${node.name} tells its client: ${label} is done.`);
  }

  #serveRead(node: WorldNode, request: number, words: Words): void {
    const read = this.reads.get(request);
    if (read === undefined) return;
    const response = node.kv.query({ f: 'read', key: read.key });
    this.#respond(node, request, response.kind === 'ok' ? response.result : null, words);
  }

  /** A write's response has no value. */
  #respond(node: WorldNode, request: number, value: unknown, words: Words): void {
    const read = this.reads.get(request);
    if (read !== undefined) read.answer = { kind: 'answered', value };
    const what =
      read === undefined ? 'it is done' : `${read.key} is ${valueText(value ?? 'not set')}`;
    words.push(`${node.name} responds to its client: ${what}.`);
  }

  #reject(node: WorldNode, request: number, reason: string, words: Words): void {
    const read = this.reads.get(request);
    if (read !== undefined) read.answer = { kind: 'refused' };
    const what = read === undefined ? 'the request' : `the read of ${read.key}`;
    // A leader also rejects commands during a leadership transfer or after a stop-sign.
    const isClosed = reason === 'not-leader' && node.machine?.status().role === 'leader';
    const why = isClosed
      ? 'it accepts no commands now; the request had no effect'
      : reasons[reason];
    words.push(`${node.name} tells its client that ${what} failed: ${why ?? reason}.`);
  }
}

function labelOf({
  command,
  configuration,
}: Extract<MachineEffect, { readonly kind: 'commit' }>): string {
  if (configuration !== undefined) return membersLabel(configuration);
  return typeof command === 'string' ? command : commandLabel(command);
}
