/**
 * Observes the crash points of a run, in either world: the gaps between a node's disk calls, and
 * the templates of its log lines.
 */

import { faults } from '#nemesis/index';
import type { FaultRecord } from '#nemesis/schedule/player';
import type { Trigger } from '#nemesis/schedule/trigger';
import { isHarnessLine } from '#packages/core/log-marks';
import { independentStream } from '#packages/core/random/random';
import type { CallGap } from '#packages/faulty-folder/model/calls';
import { systems } from '../../systems/index.ts';
import { known } from '../spec/known.ts';
import type { TestSpec } from '../spec/spec.ts';
import { templateOf } from './log-template.ts';

/**
 * A crash point that a run reached, with one of its occurrences. Times are in ms after the start of
 * the workload.
 */
export interface Sighting {
  /** The event, and whether the node was recovering or catching up. */
  readonly name: string;
  readonly on: Trigger;
  readonly count: number;
  readonly node: string;
  readonly ms: number;
  /** The previous occurrence of the event on any node; 0 if there was none. */
  readonly sinceMs: number;
  /** The kinds of fault that were injected at this point. */
  readonly faults: readonly string[];
}

/** Begins the name of an event that is a log line. Repros store these names. */
export const logLineMark = 'the log line ';

/** The suffixes of the names of crash points that occur while a node recovers or catches up. */
export const phases: Readonly<Record<'recovery' | 'catchUp', string>> = {
  recovery: ', in recovery',
  catchUp: ', in catch-up',
};

type Occurrence = Pick<Sighting, 'node' | 'ms' | 'sinceMs'>;

/** When one event first occurred during the workload, and how often, on all nodes together. */
export interface Occurrences {
  readonly firstMs: number;
  readonly count: number;
}

interface Event {
  readonly on: Trigger;
  readonly occurrences: Occurrence[];
}

/** Of each source, because names and lines may contain random text that no mask covers. */
const maxEvents = 300;
const maxOccurrences = 50_000;

/** A node counts as recovering or catching up for this many election timeouts after a heal. */
const settling = 1.5;

/**
 * Whether a fault is damage, a disk error or a membership change. After such a fault, a correct
 * cluster may not survive a further crash: it has no node to spare, or one that is still joining.
 */
export const isHarmful = ({ fault }: FaultRecord['entry']): boolean =>
  ['damage', 'membership'].includes(fault.kind) ||
  (fault.kind === 'disk' && fault['mode'] === 'error');

export class PointObserver {
  /** A branch replaces it. */
  spec: TestSpec;
  readonly #calls = new Map<string, Event>();
  readonly #lines = new Map<string, Event>();
  readonly #activities = new Map<string, Event>();

  constructor(spec: TestSpec) {
    this.spec = spec;
  }

  call(node: string, gap: CallGap, ms: number): void {
    this.#add(this.#calls, `between ${gap.after} and ${gap.before}`, () => gap, node, ms);
  }

  line(node: string, line: string, ms: number): void {
    if (ms >= this.spec.time * 1000 || isHarnessLine(line)) return;
    // An indented line continues the previous one.
    const template = /^\S/.test(line) ? templateOf(line) : undefined;
    if (template === undefined) return;
    this.#add(this.#lines, `log ${template.text}`, () => ({ log: template.pattern() }), node, ms);
  }

  /** Something that no trigger can name, in words. */
  activity(node: string, what: string, ms: number): void {
    this.#add(this.#activities, what, () => ({}), node, ms);
  }

  sightings(records: readonly FaultRecord[]): readonly Sighting[] {
    const { system, systemOptions, seed } = this.spec;
    const t = known(systems, 'system', system).electionTimeoutMs(systemOptions);
    const random = independentStream(seed + records.length, 'sightings');
    const installed = records.filter(({ outcome }) => outcome.kind === 'installed');
    const phaseOf = phasesIn(installed, settling * t);
    const untilMs = Math.min(
      ...installed.filter(({ entry }) => isHarmful(entry)).map(({ startNs }) => startNs / 1e6),
    );
    return [...this.#calls, ...this.#lines].flatMap(([event, { on, occurrences }]) => {
      const hits = installed
        .filter((record) => isAimedAt(record, on))
        .map(({ entry, resolved, startNs }) => ({
          kind: entry.fault.kind,
          at: occurrences.findLast(
            ({ node, ms }) => ms <= startNs / 1e6 && resolved.includes(node),
          ),
        }));
      return [
        ...Map.groupBy(
          occurrences.filter(({ ms }) => ms <= untilMs),
          phaseOf,
        ),
      ].map(([phase, all]) => ({
        name: `${event}${phase}`,
        on,
        count: all.length,
        ...(all[random.below(all.length)] as Occurrence),
        faults: hits.filter(({ at }) => at && phaseOf(at) === phase).map(({ kind }) => kind),
      }));
    });
  }

  /**
   * By log template, disk call and activity. A shutdown does not count, because it flushes and
   * compacts whatever the thresholds are.
   */
  occurrences(records: readonly FaultRecord[]): ReadonlyMap<string, Occurrences> {
    const shutdowns = records.filter(({ entry }) => entry.fault['graceMs'] !== undefined);
    const isRunning = ({ node, ms }: Occurrence): boolean =>
      !shutdowns.some(
        ({ entry, resolved, endNs }) =>
          ms >= entry.at && ms <= endNs / 1e6 && resolved.includes(node),
      );
    const all = new Map<string, Occurrences>();
    for (const [event, { on, occurrences }] of [
      ...this.#lines,
      ...this.#calls,
      ...this.#activities,
    ]) {
      const line = on.log === undefined ? event : `${logLineMark}"${event.slice('log '.length)}"`;
      const name = on.before ? `the disk call "${on.before}"` : line;
      const own = occurrences.filter(isRunning);
      const { firstMs = Infinity, count = 0 } = all.get(name) ?? {};
      if (own[0])
        all.set(name, { firstMs: Math.min(firstMs, own[0].ms), count: count + own.length });
    }
    return all;
  }

  #add(
    events: Map<string, Event>,
    name: string,
    on: () => Trigger,
    node: string,
    ms: number,
  ): void {
    if (ms >= this.spec.time * 1000) return;
    if (!events.has(name) && events.size < maxEvents)
      events.set(name, { on: on(), occurrences: [] });
    const occurrences = events.get(name)?.occurrences;
    if (occurrences === undefined || occurrences.length >= maxOccurrences) return;
    const sinceMs = occurrences.at(-1)?.ms ?? 0;
    // A trigger cannot tell simultaneous occurrences apart.
    if (ms > sinceMs) occurrences.push({ node, ms, sinceMs });
  }
}

const isAimedAt = ({ entry: { on, fault } }: FaultRecord, event: Trigger): boolean =>
  on !== undefined &&
  !on.delay &&
  (faults.get(fault.kind)?.stopsNodes === true || fault['mode'] === 'error') &&
  (['before', 'after', 'log'] as const).every((field) => on[field] === event[field]);

/** The same call runs other code, on other data, in a node that has just returned. */
function phasesIn(records: readonly FaultRecord[], settlingMs: number) {
  const spans = records.flatMap(
    ({ entry: { fault }, resolved, hit = resolved, startNs, endNs }) => {
      const span = { nodes: hit, untilMs: endNs / 1e6 + settlingMs };
      if (['kill', 'power-loss'].includes(fault.kind))
        return [{ ...span, fromMs: startNs / 1e6, phase: phases.recovery }];
      const wasAway = fault.kind === 'pause' || fault['shape'] === 'isolate';
      return wasAway ? [{ ...span, fromMs: endNs / 1e6, phase: phases.catchUp }] : [];
    },
  );
  return ({ node, ms }: Occurrence): string =>
    spans.find(({ nodes, fromMs, untilMs }) => ms > fromMs && ms < untilMs && nodes.includes(node))
      ?.phase ?? '';
}
