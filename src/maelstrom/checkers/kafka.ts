/**
 * Kafka-style logs. During the test, consumers may lag but must not skip messages. The final polls
 * read each log up to its last acknowledged message. An empty final poll counts as a loss only if
 * it is not retried:
 *
 *     offset          0    1    2    3
 *     acknowledged    a    b         c
 *     final polls     from 0: a b     from 3: nothing     from 3: c
 */

import type { Anomaly, CheckResult, ShippedChecker } from '#checkers/checker';
import { identity } from '#checkers/identity';
import { log } from '#checkers/log/log';
import { linesOf } from '#checkers/objects/findings';
import { counted } from '#checkers/observe';
import type { History } from '#packages/core/history/operation';
import { type Pair, pairs } from '#packages/core/history/pairs';
import { plural } from '#reports/kit/text';
import { phraseOf, restedFrom } from './last-reads.ts';

/** Anomalies of one kind that are shown; all are counted. */
const shownMax = 8;

/** By log. */
export type Offsets = Readonly<Record<string, number>>;

export type Messages = Readonly<
  Record<string, readonly (readonly [offset: number, value: unknown])[]>
>;

interface Sent {
  readonly key: string;
  readonly offset: number;
  readonly value: unknown;
  readonly pair: Pair;
}

/** Acknowledged messages, in the order in which they were sent. */
const acknowledgedIn = (operations: readonly Pair[]): readonly Sent[] =>
  operations.flatMap((pair) => {
    const { invoke, completion } = pair;
    if (invoke.f !== 'send' || completion?.type !== 'ok') return [];
    const [[, key, [offset, value]]] = completion.value as [['send', string, [number, unknown]]];
    return [{ key, offset, value, pair }];
  });

/** Acknowledged messages by log, in the order of their offsets. */
export function acknowledgedByLog(
  operations: readonly Pair[],
): ReadonlyMap<string, readonly Sent[]> {
  const sent = acknowledgedIn(operations).toSorted((a, b) => a.offset - b.offset);
  return Map.groupBy(sent, ({ key }) => key);
}

type Logs = ReturnType<typeof acknowledgedByLog>;

const askedIn = ({ invoke }: Pair): Offsets => (invoke.value as [['poll', Offsets]])[0][1];

const polledIn = ({ completion }: Pair): Messages =>
  completion?.type === 'ok' ? (completion.value as [['poll', Messages]])[0][1] : {};

function lostMessage(sent: Sent, poll: Pair, instead: string): Anomaly {
  const { key, offset, value, pair } = sent;
  return {
    name: 'lost-write',
    explanation: `${JSON.stringify(value)} was acknowledged at offset ${offset} of ${key}, but a final poll from offset ${askedIn(poll)[key]} ${instead}.`,
    operations: linesOf([pair, poll]),
    ...(poll.completion === undefined ? {} : { impossible: poll.completion.index }),
  };
}

/** Acknowledged messages that a final poll skipped or never received, without duplicates. */
function lostIn(sent: Logs, finalPolls: readonly Pair[]): readonly Anomaly[] {
  const lost = new Map<Sent, Anomaly>();
  for (const polls of Map.groupBy(finalPolls, ({ invoke }) => invoke.process).values()) {
    for (const [at, poll] of polls.entries()) {
      if (poll.completion?.type !== 'ok') continue;
      const next = polls[at + 1];
      for (const [key, offset] of Object.entries(askedIn(poll))) {
        const got = polledIn(poll)[key] ?? [];
        if (got.length === 0 && next !== undefined && askedIn(next)[key] === offset) continue;
        const last = Math.max(offset, got.at(-1)?.[0] ?? offset);
        const values = new Map(got);
        for (const message of sent.get(key) ?? []) {
          if (message.offset < offset || message.offset > last || lost.has(message)) continue;
          const value = values.get(message.offset);
          if (value !== undefined && identity(value) === identity(message.value)) continue;
          const instead = value === undefined ? 'skipped it' : `got ${JSON.stringify(value)} there`;
          lost.set(message, lostMessage(message, poll, got.length === 0 ? 'got nothing' : instead));
        }
      }
    }
  }
  return [...lost.values()];
}

/** Logs whose end was never read, because polls failed or the run was interrupted. */
function unreadLogs(sent: Logs, polls: readonly Pair[]): readonly string[] {
  const unread = new Map([...sent].map(([key, all]) => [key, all.at(-1)?.offset]));
  for (const poll of polls) {
    for (const [key, got] of Object.entries(polledIn(poll))) {
      if (got.some(([offset]) => offset === unread.get(key))) unread.delete(key);
    }
  }
  return [...unread.keys()];
}

/**
 * Offsets that were listed as committed although no client had committed them. A node may also list
 * the offset after a commit, at which consumers resume, or any offset up to the first message, such
 * as 0 for a log without a commit: neither makes a consumer skip.
 */
function inventedCommits(operations: readonly Pair[], sent: Logs): readonly Anomaly[] {
  const asked = new Map<string, number>();
  for (const { invoke } of operations) {
    if (invoke.f !== 'commit') continue;
    for (const [key, offset] of Object.entries(invoke.value as Offsets)) {
      const name = `${offset} ${key}`;
      asked.set(name, Math.min(invoke.index, asked.get(name) ?? Number.POSITIVE_INFINITY));
    }
  }
  return operations.flatMap((pair) => {
    const { invoke, completion } = pair;
    if (invoke.f !== 'assign' || completion?.type !== 'ok') return [];
    const { committed } = completion.value as { committed: Offsets };
    return Object.entries(committed).flatMap(([key, offset]): Anomaly[] =>
      offset <= (sent.get(key)?.[0]?.offset ?? offset) ||
      [offset, offset - 1].some(
        (one) => (asked.get(`${one} ${key}`) ?? Number.POSITIVE_INFINITY) < completion.index,
      )
        ? []
        : [
            {
              name: 'garbage-commit',
              explanation: `Process ${invoke.process} was told that offset ${offset} of ${key} is committed, but no client had committed it.`,
              operations: linesOf([pair]),
              impossible: completion.index,
            },
          ],
    );
  });
}

/** Translates for the log checker, which takes an assignment as a list of logs. */
const asLogs = (history: History, lastFrom: number): History =>
  history
    .filter(({ f, index }) => f !== 'commit' && index < lastFrom)
    .map((op) =>
      op.f === 'assign' && op.type === 'ok'
        ? { ...op, value: (op.value as { asked: unknown }).asked }
        : op,
    );

export const kafka = (): ShippedChecker => ({
  name: 'log',
  summary: 'logs keep every acknowledged message at its offset, and polls skip none',
  observationIn: counted('checked', 'messages checked'),
  async check(context): Promise<CheckResult> {
    const { history } = context;
    const lastFrom = restedFrom(history);
    const logs = await log({ allowsUnseen: true }).check({
      ...context,
      history: asLogs(history, lastFrom),
    });
    const operations = pairs(history);
    const sent = acknowledgedByLog(operations);
    const polls = operations.filter(({ invoke }) => invoke.f === 'poll');
    const lost = lostIn(
      sent,
      polls.filter(({ invoke }) => invoke.index >= lastFrom),
    );
    const invented = inventedCommits(operations, sent);
    const found = [...lost.slice(0, shownMax), ...invented.slice(0, shownMax)];
    if (found.length === 0) {
      const unread = unreadLogs(sent, polls);
      if (logs.valid !== true || unread.length === 0) return logs;
      const reason = `no poll reached the last acknowledged message of ${plural(unread.length, 'log')}, such as ${unread[0]}`;
      return { ...logs, valid: 'unknown', reason };
    }
    const reason = logs.valid === false ? (logs.reason ?? '') : phraseOf(found);
    const anomalies = [...(logs.anomalies ?? []), ...found];
    return { ...logs, valid: false, reason, lostAtLast: lost.length, anomalies };
  },
});
