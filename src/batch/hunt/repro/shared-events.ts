/**
 * Finds the events (log lines, disk calls and injected delays) that all failing variations of a
 * repro share. A variation is a test like the repro's, with another seed and timing, and a replay
 * counts only those that reach these events. A correct fix must still reach them, so effects of the
 * bug are excluded, and a reworded event still matches.
 */

import { crc32 } from 'node:zlib';
import { z } from 'zod';
import type { SimulatedOutcome } from '../../../run/outcome.ts';
import { logLineMark, type Occurrences } from '../../../run/triggers/observer.ts';
import { withoutCommand } from './without-command.ts';

/** The events that all failing runs of a calibration share, as a repro stores them. */
export const sharedEventsSchema = z.strictObject({
  /**
   * Each step lists events that always occurred together, so any one of them shows that a run
   * reached the step.
   */
  steps: z.array(z.array(z.string()).min(1)),
  /** The hashes of all events that occurred with the bug, separated by spaces. */
  seen: z.string(),
});
export type SharedEvents = z.infer<typeof sharedEventsSchema>;

/** The name of the event that stands for all injected delays at source lines. */
export const lineDelay = 'a delay at a source line';

type Observed = Pick<SimulatedOutcome, 'occurrences' | 'lineDelays'>;

/** Returns the events of a run by name, including `lineDelay` if it had any. */
export function eventsOf({ occurrences, lineDelays }: Observed): ReadonlyMap<string, Occurrences> {
  const events = new Map<string, Occurrences>();
  for (const [event, own] of occurrences ?? []) {
    const name = withoutCommand(event);
    const { firstMs = Infinity, count = 0 } = events.get(name) ?? {};
    events.set(name, { firstMs: Math.min(firstMs, own.firstMs), count: count + own.count });
  }
  // Delays get a time long before all other events. Dissent causes them, so they are neither part
  // of another step nor an effect of the bug.
  return lineDelays ? events.set(lineDelay, { firstMs: -1e6, count: lineDelays }) : events;
}

const hashOf = (event: string): string => crc32(event).toString(36);

const isErrorLine = (event: string): boolean =>
  event.startsWith(logLineMark) &&
  /\b(?:warn|wrn|err|fail|fatal|panic|exception|corrupt|invalid|unexpected|retry)/i.test(event);

/**
 * Whether two events belong to one step: they begin at about the same time, and occur about equally
 * often. The tolerance allows for a few syncs within a step, and for a crash that cuts it short.
 */
const areTogether = (a: Occurrences, b: Occurrences): boolean =>
  Math.abs(a.firstMs - b.firstMs) <= 100 &&
  Math.max(a.count, b.count) <= 1.5 * Math.min(a.count, b.count);

/**
 * Refines a step by a further failing run. It drops the events that the run lacked, and splits the
 * rest into groups that occurred together.
 */
function split(step: readonly string[], events: ReadonlyMap<string, Occurrences>): string[][] {
  const parts: { readonly first: Occurrences; readonly names: string[] }[] = [];
  for (const name of step) {
    const own = events.get(name);
    if (own === undefined) continue;
    const part = parts.find(({ first }) => areTogether(first, own));
    if (part) part.names.push(name);
    else parts.push({ first: own, names: [name] });
  }
  return parts.map(({ names }) => names);
}

/** Finds the `SharedEvents` of a calibration, one run at a time. */
export class EventCollector {
  /** The steps that all failing runs so far share. It is undefined until a run has failed. */
  #steps: string[][] | undefined;
  readonly #seen: Set<string>;
  /** The events that are known to occur without the failure. */
  readonly #ordinary: Set<string>;

  constructor(earlier?: SharedEvents) {
    this.#steps = earlier?.steps;
    this.#seen = new Set(earlier?.seen.split(' '));
    this.#ordinary = new Set([lineDelay, ...(earlier?.steps.flat() ?? [])]);
  }

  /**
   * Records the events of a run. Those before `ordinaryUntilMs` cannot be effects of the failure.
   */
  add(run: Observed, ordinaryUntilMs: number): void {
    for (const [name, { firstMs }] of eventsOf(run)) {
      this.#seen.add(hashOf(name));
      if (firstMs < ordinaryUntilMs && !isErrorLine(name)) this.#ordinary.add(name);
    }
  }

  addFailed(run: Observed): void {
    this.add(run, 0);
    const events = eventsOf(run);
    this.#steps = (this.#steps ?? [[...events.keys()]]).flatMap((step) => split(step, events));
  }

  get shared(): SharedEvents {
    const steps = (this.#steps ?? []).map((step) => step.filter((one) => this.#ordinary.has(one)));
    return { steps: steps.filter(({ length }) => length > 0), seen: [...this.#seen].join(' ') };
  }
}

/**
 * Splits an event into its source, which precedes the quoted text, and the stems (up to five
 * letters) of the words in that text.
 */
function parseEvent(event: string): { readonly source: string; readonly stems: readonly string[] } {
  const [source = '', ...text] = event.toLowerCase().split('"');
  return { source, stems: text.join().match(/(?<!\p{L})\p{L}{2,5}/gu) ?? [] };
}

/**
 * Whether `event` is probably the recorded one after an edit, such as a reworded log line, or the
 * same call on another file.
 */
function resembles(recorded: string, event: string): boolean {
  const [old, now] = [parseEvent(recorded), parseEvent(event)];
  const kept = old.stems.filter((stem) => now.stems.includes(stem));
  return old.source === now.source && 2 * kept.length >= old.stems.length;
}

/** Returns the events of the steps that a run of the edited program has reached. */
export function reachedEvents({ steps, seen }: SharedEvents, run: Observed): string[] {
  const events = eventsOf(run);
  const known = new Set(seen.split(' '));
  const added = [...events.keys()].filter((name) => !known.has(hashOf(name)));
  const occurs = (name: string): boolean =>
    events.has(withoutCommand(name)) || added.some((other) => resembles(name, other));
  return steps.filter((step) => step.some(occurs)).flat();
}
