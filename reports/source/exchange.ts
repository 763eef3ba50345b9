/** Finds the lines that handle the messages of an exchange that repeats during a stall. */

import type { ReportData } from '../run/types.ts';
import { type CitedStep, citedStep } from './blame.ts';
import type { Files } from './glue.ts';
import { placeKey, placeText } from './places.ts';
import type { Place, SourceLine, SourceStep } from './types.ts';

const placesShown = 3;

/** A message that the evidence of a stall quotes. */
export interface QuotedMessage {
  readonly node: string;
  readonly to: string;
  readonly timeMs: number;
  /** The sentence that quotes it. */
  readonly text: string;
}

/** Those that were repeated until the end of the stall come first. */
export function quotedMessages({ results }: Pick<ReportData, 'results'>): QuotedMessage[] {
  const { steps = [], liveness } = results.evidence ?? {};
  if (liveness === undefined) return [];
  const isEarly = (timeMs: number): number => Number(2 * timeMs <= liveness.fromMs + liveness.toMs);
  return steps
    .flatMap(({ kind, node, to, timeMs, text }) =>
      kind === 'liveness' && node && to ? { node, to, timeMs, text } : [],
    )
    .sort((a, b) => isEarly(a.timeMs) - isEarly(b.timeMs));
}

/** A message, and the step that has received it. */
interface Delivery {
  readonly step: SourceStep;
  readonly from: string;
  readonly label: string;
}

/** The next delivery of such a message as `sending` has sent to `to`, or else the last one. */
function deliveryOf(
  steps: readonly SourceStep[],
  sending: SourceStep,
  to: string,
  label: string | undefined,
): Delivery | undefined {
  const from = sending.node;
  const all = steps.filter(
    ({ node, received }) =>
      node === to && received.some((one) => one.from === from && one.label === label),
  );
  const step = all.find(({ timeMs }) => timeMs >= sending.timeMs) ?? all.at(-1);
  return step && label ? { step, from, label } : undefined;
}

const keysIn = (steps: readonly SourceStep[]): string[] =>
  steps.flatMap(({ blocks }) => [...new Set(blocks.map(placeKey))]);

/**
 * The rarest of the blocks that run only for this type of message. A node that ignores it has none,
 * so then those of any message show where it ends. The glue's count only if the library has none.
 */
function handlerOf(
  steps: readonly SourceStep[],
  { step, label }: Delivery,
  glue: Files['glue'],
): Place[] {
  const blocks = [...new Map(step.blocks.map((block) => [placeKey(block), block]))];
  const without = (others: readonly SourceStep[]) => {
    const keys = new Set(keysIn(others));
    return blocks.filter(([key]) => !keys.has(key));
  };
  const own = without(steps.filter(({ received }) => received.every((one) => one.label !== label)));
  const ofAny = without(steps.filter(({ received }) => received.length === 0));
  const inLibrary = [own, ofAny].map((all) => all.filter(([, { file }]) => file !== glue));
  const path = [...inLibrary, own, ofAny].find((all) => all.length > 0) ?? [];
  const runs = Map.groupBy(keysIn(steps), (key) => key);
  const countOf = (key: string): number => runs.get(key)?.length ?? 0;
  // Among equals, the last blocks are those that decide.
  const rarest = path.toSorted(([a], [b]) => countOf(b) - countOf(a)).slice(-placesShown);
  return path.filter((one) => rarest.includes(one)).map(([, block]) => block);
}

function handlerLine(
  steps: readonly SourceStep[],
  delivery: Delivery,
  { names, glue }: Files,
): SourceLine[] {
  const { step, from, label } = delivery;
  const { node, timeMs } = step;
  const stack = handlerOf(steps, delivery, glue);
  const places = stack.map((place) => placeText(place, names)).join(', ');
  const text = `${node} handled ${label} from ${from} at ${places}`;
  return stack.length === 0 ? [] : [{ kind: 'handler', node, timeMs, stack, text }];
}

/** The other half of the exchange: what the quoted message responds to, or else its response. */
function counterpartOf(
  steps: readonly SourceStep[],
  sending: SourceStep,
  { step, from }: Delivery,
): Delivery | undefined {
  const request = sending.received.findLast((one) => one.from === step.node);
  if (request) return { step: sending, ...request };
  const response = step.records.findLast(({ effect }) => effect?.to === from);
  return deliveryOf(steps, step, from, response?.effect?.label);
}

export interface Exchange {
  readonly sent: CitedStep;
  readonly handlers: readonly SourceLine[];
}

/** Undefined if the message's receiver has never got such a message. */
export function exchangeOf(
  steps: readonly SourceStep[],
  { text, ...message }: QuotedMessage,
  files: Files,
): Exchange | undefined {
  const cited = citedStep(steps, { ...message, effects: ['send'] });
  if (cited === undefined) return undefined;
  const { step } = cited;
  // One step may send several messages to a node.
  const quoted = step.records.findLast(
    ({ effect }) => effect?.to === message.to && text.includes(`“${effect.label} `),
  );
  const record = quoted ?? cited.record;
  const delivery = deliveryOf(steps, step, message.to, record?.effect?.label);
  if (delivery === undefined) return undefined;
  const halves = [counterpartOf(steps, step, delivery), delivery];
  return {
    sent: { step, record },
    handlers: halves.flatMap((one) => (one ? handlerLine(steps, one, files) : [])),
  };
}
