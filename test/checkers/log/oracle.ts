/**
 * The guarantees of `log` by brute force, for short histories of one client thread that end with a poll of every log. It tries every set of
 * indeterminate operations as the committed ones, and checks each rule directly against the final logs.
 */

import { isDeepStrictEqual } from 'node:util';
import { pairs } from '#packages/core/history/pairs';

function callsOf(history) {
  return pairs(history).map(({ invoke, completion }) => {
    const { type } = completion;
    const isList = invoke.key === undefined && !['assign', 'subscribe'].includes(invoke.f);
    const steps = isList ? (type === 'ok' ? completion : invoke).value : [];
    const sends = steps
      .filter(([f]) => f === 'send')
      .map(([, key, sent]) =>
        type === 'ok' ? { key, offset: sent[0], value: sent[1] } : { key, value: sent },
      );
    const polls = steps.flatMap(([f, got]) => (f === 'poll' ? Object.entries(got ?? {}) : []));
    const isBlind = type === 'info' && invoke.f === 'txn' && steps.some(([f]) => f === 'poll');
    return { ...invoke, type, result: completion.value, sends, polls, isBlind };
  });
}

const isAscending = (numbers) => numbers.every((one, i) => i === 0 || numbers[i - 1] < one);

/** The log holds exactly the committed messages, and the acknowledged ones at their offsets and in order. */
function holdsCommitted(key, log, committed): boolean {
  const sends = committed.flatMap((call) => call.sends).filter((send) => send.key === key);
  const isAt = ({ offset, value }) =>
    log.some((message) => message[1] === value && (offset ?? message[0]) === message[0]);
  return (
    sends.length === log.length &&
    sends.every(isAt) &&
    isAscending(log.map(([offset]) => offset)) &&
    isAscending(sends.flatMap(({ offset }) => offset ?? []))
  );
}

/**
 * Each batch is a contiguous range of already sent messages. It continues its consumer's position,
 * or leaves no gap in the group's.
 */
function pollsAreValid(key, log, calls): boolean {
  const consumers = new Map();
  const sent = new Set();
  const received = new Set(
    calls.flatMap(({ polls }) =>
      polls.flatMap(([one, batch]) => (one === key ? batch.map(([offset]) => offset) : [])),
    ),
  );
  let isBlind = false;
  for (const call of calls) {
    const consumer = consumers.get(call.process) ?? {};
    consumers.set(call.process, consumer);
    if (call.type === 'ok' && ['assign', 'subscribe'].includes(call.f)) {
      Object.assign(consumer, { via: call.f, hasLog: call.value.includes(key) });
      if (!consumer.hasLog) consumer.next = undefined;
    }
    isBlind ||= call.isBlind && consumer.hasLog;
    for (const [, batch] of call.polls.filter(([one, got]) => one === key && got.length > 0)) {
      const start = log.findIndex(([offset]) => offset === batch[0][0]);
      if (start < 0 || !isDeepStrictEqual(batch, log.slice(start, start + batch.length)))
        return false;
      if (!batch.every(([, value]) => sent.has(value))) return false;
      if (consumer.via === 'assign' && start !== (consumer.next ?? start)) return false;
      if (!isBlind && !log.slice(0, start).every(([offset]) => received.has(offset))) return false;
      consumer.next = start + batch.length;
    }
    for (const send of call.sends) if (send.key === key) sent.add(send.value);
  }
  return true;
}

export function isValid(history): boolean {
  const calls = callsOf(history);
  const logs = calls.filter(({ key }) => key !== undefined);
  const open = calls.filter(({ type, sends }) => type === 'info' && sends.length > 0);
  const canCommit = Array.from({ length: 2 ** open.length }, (_, bits) =>
    calls.filter(
      (call) => call.type === 'ok' || (open.includes(call) && (bits >> open.indexOf(call)) & 1),
    ),
  ).some((committed) => logs.every(({ key, result }) => holdsCommitted(key, result, committed)));
  return canCommit && logs.every(({ key, result }) => pollsAreValid(key, result, calls));
}
