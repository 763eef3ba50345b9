import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import type { CheckResult } from '#checkers/checker';
import { log } from '#checkers/log/log';
import type { History, Operation } from '#packages/core/history/operation';
import { pick, type Random, stream } from '#packages/core/random/random';
import { formatHistory } from './small.ts';

/** DISSENT_FUZZ multiplies the number of histories. */
const runs = Math.ceil(500 * Number(process.env['DISSENT_FUZZ'] ?? 1));

type Message = readonly [offset: number, value: string];
type Polled = Readonly<Record<string, readonly Message[]>>;

const topics = ['t0', 't1'];

/**
 * A broker with two logs, a consumer group that can rebalance at any time, and manually assigned
 * consumers.
 */
class Broker {
  readonly #random: Random;
  readonly logs = new Map<string, Message[]>(topics.map((topic) => [topic, []]));
  /** The offsets from which the group resumes after a rebalance. */
  readonly #committed = new Map<string, number>();
  readonly #owners = new Map<string, number>();
  /** The next offset, per consumer and log. */
  readonly #positions = new Map<string, number>();
  readonly #assigned = new Map<number, readonly string[]>();
  readonly #members = new Set<number>();
  #sent = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  nextValue(): string {
    this.#sent += 1;
    return `m${this.#sent}`;
  }

  append(topic: string, value: string): number {
    const all = this.logs.get(topic) ?? [];
    // Control records leave gaps in the offsets.
    const offset = (all.at(-1)?.[0] ?? -1) + 1 + (this.#random.below(5) === 0 ? 1 : 0);
    all.push([offset, value]);
    return offset;
  }

  assign(consumer: number, chosen: readonly string[]): void {
    const kept = this.#assigned.get(consumer) ?? [];
    for (const topic of topics) {
      if (!chosen.includes(topic) || !kept.includes(topic))
        this.#positions.delete(`${consumer} ${topic}`);
    }
    this.#members.delete(consumer);
    this.#assigned.set(consumer, chosen);
  }

  subscribe(consumer: number): void {
    this.#assigned.delete(consumer);
    this.#members.add(consumer);
  }

  poll(consumer: number): Polled {
    if (this.#members.size > 0 && this.#random.below(3) === 0) this.#rebalance();
    const own = topics.filter((topic) =>
      this.#members.has(consumer)
        ? this.#owners.get(topic) === consumer
        : this.#assigned.get(consumer)?.includes(topic),
    );
    return Object.fromEntries(own.map((topic) => [topic, this.#take(consumer, topic)]));
  }

  #rebalance(): void {
    for (const topic of topics) {
      const owner = pick(this.#random, [...this.#members]);
      this.#owners.set(topic, owner);
      this.#positions.set(`${owner} ${topic}`, this.#committed.get(topic) ?? 0);
    }
  }

  #take(consumer: number, topic: string): readonly Message[] {
    const place = `${consumer} ${topic}`;
    const from = this.#positions.get(place) ?? 0;
    const found = (this.logs.get(topic) ?? [])
      .filter(([offset]) => offset >= from)
      .slice(0, 1 + this.#random.below(3));
    const next = (found.at(-1)?.[0] ?? from - 1) + 1;
    this.#positions.set(place, next);
    // Some commits are lost, which causes redelivery.
    if (this.#members.has(consumer) && this.#random.below(3) > 0) this.#committed.set(topic, next);
    return found;
  }
}

/** A sequential history. A send may time out and still take effect. */
function recorded(random: Random, broker: Broker): History {
  const lines: Operation[] = [];
  const write = (type: Operation['type'], process: number, f: string, value: unknown): void => {
    lines.push({ index: lines.length, time: lines.length * 1000, type, process, f, value });
  };
  const consumers = [0, 1, 2];
  for (const consumer of consumers) {
    const isMember = random.below(3) > 0;
    const chosen = pick(random, [['t0'], ['t1'], topics]);
    const f = isMember ? 'subscribe' : 'assign';
    if (isMember) broker.subscribe(consumer);
    else broker.assign(consumer, chosen);
    write('invoke', consumer, f, isMember ? topics : chosen);
    write('ok', consumer, f, isMember ? topics : chosen);
  }
  let producer = 10;
  /** Producers retry sends that timed out. */
  const timedOut: [string, string][] = [];
  for (let i = 0; i < 8 + random.below(40); i += 1) {
    const consumer = pick(random, consumers);
    const dice = random.below(20);
    if (dice === 0) {
      const chosen = pick(random, [['t0'], ['t1'], topics]);
      write('invoke', consumer, 'assign', chosen);
      broker.assign(consumer, chosen);
      write('ok', consumer, 'assign', chosen);
    } else if (dice < 11) {
      write('invoke', consumer, 'poll', [['poll']]);
      write('ok', consumer, 'poll', [['poll', broker.poll(consumer)]]);
    } else {
      const isRepeated = timedOut.length > 0 && random.below(2) === 0;
      const [topic, value] = isRepeated
        ? (timedOut.pop() as [string, string])
        : [pick(random, topics), broker.nextValue()];
      const isKnown = random.below(5) > 0;
      write('invoke', producer, 'send', [['send', topic, value]]);
      const offset = isKnown || random.below(2) === 0 ? broker.append(topic, value) : undefined;
      const answer = [['send', topic, isKnown ? [offset, value] : value]];
      write(isKnown ? 'ok' : 'info', producer, 'send', answer);
      if (isKnown) continue;
      timedOut.push([topic, value]);
      producer += 1;
    }
  }
  return lines;
}

const polledIn = ({ f, type, value }: Operation): Polled =>
  f === 'poll' && type === 'ok' ? ((value as [string, Polled][])[0]?.[1] ?? {}) : {};

/** Removes one message from every poll. */
const without = (history: History, lost: string): History =>
  history.map((op) => {
    if (op.f !== 'poll' || op.type !== 'ok') return op;
    const left = Object.entries(polledIn(op)).map(([topic, messages]) => [
      topic,
      messages.filter(([, value]) => value !== lost),
    ]);
    return { ...op, value: [['poll', Object.fromEntries(left)]] };
  });

const verdictOf = (history: History, options = {}): CheckResult =>
  log(options).check({ history, timeLimitMs: 60_000 }) as CheckResult;

describe('logs with consumer groups and assigned consumers', function () {
  this.timeout(0);

  it('accepts a correct broker, and detects a message that no consumer received', async () => {
    let lost = 0;
    await fc.assert(
      fc.property(fc.integer(), (seed) => {
        const random = stream(seed, 'groups');
        const history = recorded(random, new Broker(random));
        assert.notEqual(verdictOf(history).valid, false, formatHistory(history));
        const sent = history.filter(({ f, type }) => f === 'send' && type === 'ok');
        if (sent.length === 0) return;
        const [[, topic, [offset, value]]] = pick(random, sent).value as [
          [string, string, Message],
        ];
        const broken = without(history, value);
        const isPassed = broken.some((op) => polledIn(op)[topic]?.some(([at]) => at > offset));
        if (!isPassed) return;
        lost += 1;
        const { valid, anomalies } = verdictOf(broken);
        assert.equal(valid, false, `${value} is lost:\n${formatHistory(broken)}`);
        assert.ok(anomalies?.some(({ name }) => name === 'lost-write'));
      }),
      { numRuns: runs, endOnFailure: true },
    );
    assert.ok(lost > runs / 10, `${lost} of ${runs}`);
  });

  it('accepts pre-existing messages with init or initFromFirstRead', async () => {
    let found = 0;
    await fc.assert(
      fc.property(fc.integer(), (seed) => {
        const random = stream(seed, 'begun');
        const broker = new Broker(random);
        const first = Object.fromEntries(
          topics.map((topic) => {
            for (let i = random.below(3); i > 0; i -= 1) broker.append(topic, broker.nextValue());
            return [topic, [...(broker.logs.get(topic) ?? [])]];
          }),
        );
        const history = recorded(random, broker);
        const isSeen = history.some((op) =>
          Object.entries(polledIn(op)).some(([topic, messages]) =>
            messages.some(([, value]) => first[topic]?.some(([, one]) => one === value)),
          ),
        );
        if (isSeen) found += 1;
        assert.equal(verdictOf(history).valid === false, isSeen, formatHistory(history));
        assert.notEqual(verdictOf(history, { init: first }).valid, false, formatHistory(history));
        assert.notEqual(
          verdictOf(history, { initFromFirstRead: true }).valid,
          false,
          formatHistory(history),
        );
      }),
      { numRuns: runs, endOnFailure: true },
    );
    assert.ok(found > runs / 10 && found < runs, `${found} of ${runs}`);
  });
});
