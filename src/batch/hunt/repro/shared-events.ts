/**
 * The log lines, disk calls and delays that all failing runs of a calibration share. A fix must
 * still pass, so effects of the bug are left out, and an edit may rename an event.
 */

import { crc32 } from 'node:zlib';
import { z } from 'zod';
import type { SimulatedOutcome } from '../../../run/outcome.ts';
import { logLineMark, type Occurrences } from '../../../run/triggers/observer.ts';

/** The events that all failing runs of a calibration share, as a repro stores them. */
export const sharedEventsSchema = z.strictObject({
  /** Each lists events that always occurred together, so that any of them shows the step. */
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
  const events = new Map(occurrences);
  // Dissent causes them, so they are neither part of another step nor an effect of the bug.
  return lineDelays ? events.set(lineDelay, { firstMs: -1e6, count: lineDelays }) : events;
}

const hashOf = (event: string): string => crc32(event).toString(36);

const isComplaint = (event: string): boolean =>
  event.startsWith(logLineMark) &&
  /\b(?:warn|wrn|err|fail|fatal|panic|exception|corrupt|invalid|unexpected|retry)/i.test(event);

/** A step may include a few syncs, and a crash may cut it short. */
const areTogether = (a: Occurrences, b: Occurrences): boolean =>
  Math.abs(a.firstMs - b.firstMs) <= 100 &&
  Math.max(a.count, b.count) <= 1.5 * Math.min(a.count, b.count);

/** What remains of a step after a further failing run. */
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
  /** Undefined until a run has failed. */
  #steps: string[][] | undefined;
  readonly #seen: Set<string>;
  /** The events that are known to occur without the failure. */
  readonly #ordinary: Set<string>;

  constructor(earlier?: SharedEvents) {
    this.#steps = earlier?.steps;
    this.#seen = new Set(earlier?.seen.split(' '));
    this.#ordinary = new Set([lineDelay, ...(earlier?.steps.flat() ?? [])]);
  }

  /** Until `ordinaryMs`, nothing in the run can be an effect of the failure. */
  add(run: Observed, ordinaryMs: number): void {
    for (const [name, { firstMs }] of eventsOf(run)) {
      this.#seen.add(hashOf(name));
      if (firstMs < ordinaryMs && !isComplaint(name)) this.#ordinary.add(name);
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

function partsOf(event: string): { readonly source: string; readonly stems: readonly string[] } {
  const [source = '', ...text] = event.toLowerCase().split('"');
  return { source, stems: text.join().match(/(?<!\p{L})\p{L}{2,5}/gu) ?? [] };
}

/** As a reworded line, or the same call on another file. */
function resembles(recorded: string, event: string): boolean {
  const [old, now] = [partsOf(recorded), partsOf(event)];
  const kept = old.stems.filter((stem) => now.stems.includes(stem));
  return old.source === now.source && 2 * kept.length >= old.stems.length;
}

/** The events of the steps that a run of the edited program has reached. */
export function reachedEvents({ steps, seen }: SharedEvents, run: Observed): string[] {
  const events = eventsOf(run);
  const known = new Set(seen.split(' '));
  const added = [...events.keys()].filter((name) => !known.has(hashOf(name)));
  const occurs = (name: string): boolean =>
    events.has(name) || added.some((other) => resembles(name, other));
  return steps.filter((step) => step.some(occurs)).flat();
}
