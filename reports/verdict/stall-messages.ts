/** What the messages of a stall show: who does not respond, and which exchange keeps repeating. */

import type { Leadership } from '#packages/core/metrics/types';
import { duration, listed, plural, shorten } from '../kit/text.ts';
import { shapeOf } from '../run/event-window.ts';
import type { EvidenceStep, LivenessEvidence } from '../run/results.ts';
import type { RunEvent, RunEvents } from '../run/types.ts';
import { isPeerMessage } from '../sequence/steps.ts';
import { type Outage, outageAt, outagesIn } from '../state/outages.ts';
import { refusalTest } from './refusals.ts';

interface Stall extends Pick<LivenessEvidence, 'fromMs' | 'toMs'> {
  /** What has ended by then, or begins only later, does not characterize the stall. */
  readonly middleMs: number;
  /** Between nodes, from the start of the run to the end of the stall. */
  readonly messages: readonly RunEvent[];
  readonly outages: readonly Outage[];
}

const fewestRepeats = 3;
const silentShown = 3;

export const quoted = ({ text }: RunEvent): string => `“${shorten(text, 120)}”`;

export const isResponse = ({ label = '', text }: RunEvent): boolean =>
  /re(?:ply|sp|sult)|_ok$|granted/i.test(label) || /^HTTP \d|\bin_reply_to=/.test(text);

const sendersOf = (messages: readonly RunEvent[]): string =>
  listed([...new Set(messages.map(({ node }) => node))].sort());

const stepAt = (
  { timeMs, node, to }: Pick<RunEvent, 'timeMs' | 'node' | 'to'>,
  text: string,
): EvidenceStep => ({
  kind: 'liveness',
  timeMs,
  node,
  ...(to !== undefined && { to }),
  text,
});

/** Whether the receiver has responded to this type before, so that it is no one-way message. */
function expectsResponse({ node, to, label }: RunEvent, { messages }: Stall): boolean {
  const pair = messages.filter(
    (one) => (one.node === node && one.to === to) || (one.node === to && one.to === node),
  );
  const answered = pair.filter(
    (one, at) => one.node === node && one.label === label && pair[at + 1]?.node === to,
  );
  return answered.length >= fewestRepeats;
}

function silenceOf(node: string, stall: Stall): EvidenceStep[] {
  const { messages, outages, middleMs, toMs } = stall;
  const sent = messages.filter((one) => one.node === node);
  const upMs = outages.findLast((one) => one.node === node && one.toMs < toMs)?.toMs ?? -Infinity;
  if (upMs > middleMs) return [];
  const lastSentMs = new Map(sent.map(({ to, timeMs }) => [to, timeMs]));
  const received = messages.filter(({ to, endMs = Infinity }) => to === node && endMs <= toMs);
  const isMute = (sent.at(-1)?.timeMs ?? -Infinity) < middleMs;
  const sinceMs = (peer: string): number =>
    Math.max(upMs, (isMute ? sent.at(-1)?.timeMs : lastSentMs.get(peer)) ?? -Infinity);
  const open = received.filter(({ node: peer, endMs = 0 }) => endMs > sinceMs(peer));
  const ignored = [...Map.groupBy(open, (one) => one.node).values()]
    .filter((own) => {
      const first = own[0] as RunEvent;
      if (first.timeMs > middleMs) return false;
      // One message may itself be a response.
      return own.length >= fewestRepeats && (isMute || expectsResponse(first, stall));
    })
    .flat()
    .sort((a, b) => a.timeMs - b.timeMs);
  const requests = ignored.filter((one) => !isResponse(one));
  const [first] = requests;
  if (first !== undefined) {
    const text = `${node} was running, but responded to none of ${plural(requests.length, 'message')} from ${sendersOf(requests)} in ${duration(toMs - first.timeMs)}. The first: ${quoted(first)}`;
    return [stepAt(first, text)];
  }
  const timeMs = Math.max(upMs, received.at(-1)?.endMs ?? 0);
  const others = messages.filter((one) => one.timeMs > middleMs && one.node !== node);
  if (timeMs > middleMs || others.length < fewestRepeats) return [];
  const text = `${node} was running, but no message reached it for ${duration(toMs - timeMs)}, while ${sendersOf(others)} kept sending.`;
  return [stepAt({ timeMs, node }, text)];
}

function absenceOf({ node, state, fromMs }: Outage, { messages }: Stall): EvidenceStep[] {
  const sent = messages.filter(({ to, timeMs }) => to === node && timeMs >= fromMs);
  const [first] = sent;
  if (first === undefined) return [];
  const text = `${node} was ${state}, so ${plural(sent.length, 'message')} from ${sendersOf(sent)} got no response. The first: ${quoted(first)}`;
  return [stepAt(first, text)];
}

/** Unlike heartbeats, these are not repeated once they have succeeded. */
const election = /vote|elect|prepare/i;
const isTransfer = ({ label = '', text }: RunEvent): boolean =>
  /snap/i.test(label) || /entries=\[[^\]]/i.test(text);

function refusalText(same: readonly RunEvent[], { messages, fromMs }: Stall): string {
  const last = same.at(-1) as RunEvent;
  const { node, to, timeMs, label = '' } = last;
  const heard = messages.filter(
    (one) => one.node === to && one.to === node && (one.endMs ?? Infinity) <= timeMs,
  );
  const request =
    heard.findLast((one) => one.label && one.label !== label && label.startsWith(one.label)) ??
    heard.at(-1);
  const after = request ? `, after ${quoted(request)}` : '';
  return `${node} rejected ${to} ${plural(same.length, 'time')} since ${duration(fromMs)}, last with ${quoted(last)}${after}`;
}

/** Refusals come first, then the transfers and elections that never end. */
function repeatedIn(stall: Stall): { steps: EvidenceStep[]; isDeadlock?: boolean } {
  const { messages, fromMs, middleMs, outages } = stall;
  const during = messages.filter(
    ({ timeMs, endMs, to = '' }) =>
      timeMs >= fromMs && endMs !== undefined && !outageAt(outages, to, timeMs),
  );
  const series = (own: readonly RunEvent[], keyOf: (text: string) => string): RunEvent[][] =>
    [...Map.groupBy(own, ({ node, to, text }) => `${node} ${to} ${keyOf(text)}`).values()]
      .filter((same) => same.length >= fewestRepeats)
      .filter((same) => (same[0]?.timeMs ?? 0) <= middleMs && middleMs < (same.at(-1)?.timeMs ?? 0))
      .sort((a, b) => b.length - a.length);
  const [first, ...others] = series(during.filter(refusalTest(messages, fromMs)), shapeOf);
  if (first !== undefined) {
    // Of two nodes that refuse each other, either may be wrong.
    const mutual = others.find(([one]) => one?.to === first[0]?.node && one?.node === first[0]?.to);
    const shown = [first, ...(mutual ? [mutual] : others.slice(0, 1))];
    const steps = shown.map((same) => stepAt(same.at(-1) as RunEvent, refusalText(same, stall)));
    return { steps, isDeadlock: mutual !== undefined };
  }
  // Retries to a silent node tell no more than its silence.
  const active = new Set(during.flatMap(({ node, timeMs }) => (timeMs > middleMs ? node : [])));
  const requests = during.filter((one) => !isResponse(one) && active.has(one.to ?? ''));
  const retries = [
    ...series(requests.filter(isTransfer), (text) => text),
    ...series(
      requests.filter(({ label = '' }) => election.test(label)),
      shapeOf,
    ),
  ];
  const steps = retries.slice(0, 1).map((same) => {
    const last = same.at(-1) as RunEvent;
    const text = `${last.node} repeated a request to ${last.to} ${plural(same.length, 'time')}, last as ${quoted(last)}`;
    return stepAt(last, text);
  });
  return { steps };
}

export function stallMessageSteps(
  { fromMs, toMs, nodes }: LivenessEvidence,
  { list, hasEveryMessage }: RunEvents,
): EvidenceStep[] {
  const messages = list.filter((one) => isPeerMessage(one) && one.timeMs <= toMs);
  const outages = outagesIn(list);
  const stall = { fromMs, toMs, middleMs: (fromMs + toMs) / 2, messages, outages };
  // The evidence of a final check lists no members.
  const names = new Set((nodes.length > 0 ? nodes : messages).map(({ node }) => node));
  const { steps, isDeadlock } = repeatedIn(stall);
  const silent = [...(hasEveryMessage ? names : [])].flatMap((node) => {
    const outage = outages.find(
      (one) => one.node === node && one.fromMs < toMs && one.toMs >= toMs,
    );
    if (outage === undefined) return silenceOf(node, stall);
    return isDeadlock ? [] : absenceOf(outage, stall);
  });
  return [...silent.slice(0, silentShown), ...steps];
}

export const lostMessageAdvice =
  'Resend after a timeout; or, if the algorithm assumes reliable links, add `excludeFaults: [partition, flapping, reset, loss, kill]` to the adapter.';

/**
 * The last message between the leader and a running node, if it was lost in the first half of the
 * stall or before. Without known leaders, all links must be silent. Elections do not count, since
 * a node that hears nothing keeps starting them.
 */
export function lostMessageStep(
  { fromMs, toMs }: Pick<LivenessEvidence, 'fromMs' | 'toMs'>,
  { list, hasEveryMessage }: Pick<RunEvents, 'list' | 'hasEveryMessage'>,
  leaderships: readonly Pick<Leadership, 'node' | 'startMs'>[],
): EvidenceStep | undefined {
  if (!hasEveryMessage) return undefined;
  const middleMs = (fromMs + toMs) / 2;
  const leader = leaderships.findLast(({ startMs }) => startMs <= toMs);
  const messages = list
    .filter((one) => isPeerMessage(one) && one.timeMs <= toMs && !election.test(one.label ?? ''))
    .filter(({ timeMs }) => timeMs >= (leader?.startMs ?? -Infinity))
    .filter(({ node, to }) => !leader || node === leader.node || to === leader.node);
  if (!leader && messages.some(({ timeMs }) => timeMs > middleMs)) return undefined;
  const outages = outagesIn(list);
  const links = Map.groupBy(messages, ({ node, to = '' }) => [node, to].sort().join());
  const [lost] = [...links.values()]
    .flatMap((link) => link.slice(-1))
    .filter(({ timeMs, endMs }) => endMs === undefined && timeMs <= middleMs)
    .filter(({ node, to = '' }) => ![node, to].some((one) => outageAt(outages, one, middleMs)))
    .sort((a, b) => b.timeMs - a.timeMs);
  if (lost?.to === undefined) return undefined;
  const { timeMs, node, to } = lost;
  const text = `A message from ${node} to ${to} was lost, and neither resent anything in the next ${duration(toMs - timeMs)}: ${quoted(lost)}`;
  return { kind: 'liveness', timeMs, node, to, text, isDecisive: true };
}
