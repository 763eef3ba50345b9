/**
 * Runs a generated schedule, then retries the faults that other faults or bad timing kept from ever
 * taking effect. Otherwise a run on a healthy system could be inconclusive by chance. Retries
 * follow the schedule one at a time, so they neither shift it nor block each other.
 */

import { type FaultEvent, type FaultRecord, type PlayOptions, play } from './player.ts';
import { paces, tailMs } from './slots.ts';
import { cellOf, needsLeader } from './targets.ts';
import type { PlannedFault } from './validate.ts';

export interface Playing {
  /** One record per entry, then one per retry, numbered on from the end of the schedule. */
  readonly over: Promise<readonly FaultRecord[]>;
  /**
   * Whether a required fault has yet to take effect and still can. The workload must continue until
   * then.
   */
  readonly isOwing: () => boolean;
}

/** How long after its heal a fault may still block another, in ms. */
const recoveryMs = paces.normal.gapMin;

/** How long a retry waits for restarted nodes to rejoin, in ms. */
const rejoinWaitMs = 120_000;

/**
 * Returns a test of whether another fault may be why an entry was skipped. An election may take
 * much longer than the fault that caused it.
 */
function blockedAmong(records: readonly FaultRecord[]): (skipped: FaultRecord) => boolean {
  const installed = records
    .filter(({ outcome }) => outcome.kind === 'installed')
    .sort((a, b) => a.entry.at - b.entry.at);
  let latestNs = 0;
  const latestEndNs = installed.map(({ endNs }) => {
    latestNs = Math.max(latestNs, endNs);
    return latestNs;
  });
  return (skipped) => {
    // Binary search for the number of faults that were due before the skip.
    let [due, high] = [0, installed.length];
    while (due < high) {
      const middle = (due + high) >>> 1;
      if ((installed[middle] as FaultRecord).entry.at * 1e6 <= skipped.endNs) due = middle + 1;
      else high = middle;
    }
    const endNs = latestEndNs[due - 1];
    const hadNoLeader = needsLeader(skipped.entry.target) && skipped.leader === undefined;
    return endNs !== undefined && (hadNoLeader || endNs / 1e6 + recoveryMs >= skipped.entry.at);
  };
}

/** Tracks the entries that were injected and reached nothing, while no other of their kind did. */
function chanceMisses(schedule: readonly PlannedFault[]) {
  const unlucky = new Set<number>();
  const observed = new Set<string>();
  function missedByChance({ f, value: { index, observation } }: FaultEvent): boolean {
    if (observation?.kind === 'observed') observed.add(f);
    if (observation?.kind !== 'missed' || !observation.mayBeChance || observed.has(f)) return false;
    if (schedule[index]?.entry.on !== undefined) return false;
    unlucky.add(index);
    return true;
  }
  return { missedByChance, unlucky };
}

/**
 * `required`: cells of the coverage matrix, such as `kill:leader`, that must take effect in
 * addition to one fault of each kind.
 */
export function playWithRetries(options: PlayOptions, required: readonly string[] = []): Playing {
  const { schedule, clock, signal, seed } = options;
  // A trigger may never fire, and the workload would wait for it forever.
  const goalsOf = ({ fault, entry }: PlannedFault): readonly string[] =>
    entry.on === undefined
      ? [fault.kind, ...required.filter((cell) => cell === cellOf(fault.kind, entry.target))]
      : [];
  const open = new Set(schedule.flatMap(goalsOf));
  // Retries follow the whole schedule, so a trigger that has not fired blocks them. In that case
  // only the timed entries count as pending.
  const hasTriggers = schedule.some(({ entry }) => entry.on !== undefined);
  const due = new Set(schedule.filter(({ entry }) => entry.on === undefined));
  const { missedByChance, unlucky } = chanceMisses(schedule);
  let isRetrying = false;
  let isOver = false;

  const report = (planned: PlannedFault | undefined, event: FaultEvent): void => {
    const kind = event.value.outcome?.kind;
    if (planned && kind !== undefined) due.delete(planned);
    // A failed fault is reported, not retried.
    if (planned && (kind === 'installed' || kind === 'failed')) {
      for (const goal of goalsOf(planned)) open.delete(goal);
    }
    if (planned && missedByChance(event)) open.add(planned.fault.kind);
    options.report(event);
  };

  async function retry(planned: PlannedFault, index: number): Promise<FaultRecord> {
    const at = clock.nowNs() / 1e6 + recoveryMs;
    const [record] = await play({
      ...options,
      schedule: [{ ...planned, entry: { ...planned.entry, at } }],
      seed: seed + index,
      rejoinWaitMs,
      report: (event) => report(planned, { ...event, value: { ...event.value, index } }),
    });
    return { ...(record as FaultRecord), index };
  }

  async function playAll(): Promise<readonly FaultRecord[]> {
    const first = await play({
      ...options,
      // Waiting would make this entry overlap the next.
      rejoinWaitMs: 0,
      onNotRejoined: (index) => unlucky.add(index),
      report: (event) => report(schedule[event.value.index], event),
    });
    const wasBlocked = blockedAmong(first);
    const retries: FaultRecord[] = [];
    const retried = new Set<string>();
    for (const [index, planned] of schedule.entries()) {
      const goals = goalsOf(planned).filter((goal) => open.has(goal));
      const cell = cellOf(planned.fault.kind, planned.entry.target);
      if (goals.length === 0 || retried.has(cell) || signal.aborted) continue;
      if (!unlucky.has(index) && !wasBlocked(first[index] as FaultRecord)) continue;
      isRetrying = true;
      retried.add(cell);
      retries.push(await retry(planned, schedule.length + retries.length));
    }
    if (isRetrying) await clock.sleepUntil(clock.nowNs() + tailMs * 1e6, signal);
    return [...first, ...retries];
  }

  const over = playAll().finally(() => {
    isOver = true;
  });
  const mayTakeEffect = (): boolean => open.size > 0 && (!hasTriggers || due.size > 0);
  return { over, isOwing: () => !isOver && (isRetrying || mayTakeEffect()) };
}
