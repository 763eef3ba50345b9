/** Chooses where a replay stops: at a given time, or at its failure. */

import { BadInput } from '#packages/core/errors';
import { listed } from '#reports/kit/text';
import type { Crash } from '#reports/run/results';
import { harmOf } from '#reports/verdict/harm';
import { describeMoment, type Moment } from '../../sim/runtime/native/debug/moments.ts';
import type { GdbTarget } from '../../sim/runtime/native/debug/session.ts';
import type { Lifetime, ProgramFile } from '../../sim/runtime/native/debug/survey.ts';
import { steppedMachine } from '../../system-kind/simulated-system.ts';
import { checkRun } from '../analyze/check.ts';
import { crashesIn } from '../analyze/crash.ts';
import { symptomsIn, type Verdict } from '../analyze/verdict.ts';
import { logsInMemory } from '../folder/node-logs.ts';
import type { ProgramRun } from '../programs/jobs.ts';

/** A point in a simulated run at which a debugger can stop. */
export interface Instant {
  /** On the simulation's timeline. */
  readonly timeNs: number;
  /** The index of a native node's moment at that time. */
  readonly moment?: number;
  /** What happens then: `n2 panics`. */
  readonly event?: string;
}

/** Converts a time of the simulation to ms on the time axis of the report. */
export const msOf = ({ originNs }: ProgramRun, timeNs: number): number => (timeNs - originNs) / 1e6;

const nsOf = ({ originNs }: ProgramRun, ms: number): number => originNs + Math.round(ms * 1e6);

/**
 * Converts ms on the time axis of the report to an instant. Throws BadInput for a time outside the
 * run.
 */
export function instantAt(run: ProgramRun, ms: number): Instant {
  const timeNs = nsOf(run, ms);
  if (timeNs >= 0 && timeNs <= run.originNs + run.endNs) return { timeNs };
  const side = timeNs < 0 ? 'before the start' : 'past the end';
  throw new BadInput(
    `--at ${ms} is ${side} of the run, which lasts from ${msOf(run, 0)} to ${run.endNs / 1e6} ms`,
  );
}

const atMoment = (moment: Moment, event: string): Instant => ({
  timeNs: moment.timeNs,
  moment: moment.index,
  event,
});

const lifetimesOf = ({ lifetimes = [] }: ProgramRun, node: string): Lifetime[] =>
  lifetimes.filter((one) => one.node === node || one.node === steppedMachine);

/** A native node still has its stack when it begins to panic or to exit. */
function atCrash(run: ProgramRun, { node, timeMs }: Crash): Instant | undefined {
  const lifetimes = lifetimesOf(run, node);
  const lifetime =
    timeMs === undefined
      ? lifetimes.find(({ panic }) => panic !== undefined)
      : lifetimes.findLast(({ first }) => first.timeNs <= nsOf(run, timeMs + 1));
  const moment = lifetime?.panic ?? lifetime?.last;
  if (moment?.kind === 'panic' || moment?.kind === 'exit') {
    return atMoment(moment, `${node} ${describeMoment(moment)}`);
  }
  return timeMs === undefined ? undefined : { timeNs: nsOf(run, timeMs), event: `${node} crashes` };
}

/**
 * Checks a run, and returns the instant of its failure. Among several, it prefers the one with this
 * signature.
 */
export async function findFailure(
  run: ProgramRun,
  signature: string | undefined,
): Promise<{ readonly verdict: Verdict; readonly instant: Instant }> {
  const { spec, history, probes, invariants, assertions } = run;
  const logs = logsInMemory(run.logs);
  const finished = { spec, history, probes, invariants, logs, ...(assertions && { assertions }) };
  const { verdict, checkers } = await checkRun(finished, { isBrief: true });
  const atEnd = { timeNs: run.originNs + run.endNs, event: 'the test ends' };
  if (verdict.kind !== 'failed') return { verdict, instant: atEnd };
  const { by } = symptomsIn(verdict).find((one) => one.signature === signature) ?? verdict;
  if (by === 'crash') {
    const crashes = await crashesIn(finished, { checkers });
    const found = crashes.find((one) => one.signature === signature) ?? crashes[0];
    return { verdict, instant: (found && atCrash(run, found.crash)) ?? atEnd };
  }
  // Only a full check has the witness that the report shows.
  const harm = harmOf((await checkRun(finished, { by: [by] })).checkers, history);
  const observed = harm?.observed;
  if (typeof observed?.endMs === 'number') {
    const event = `${observed.text} completes at ${observed.node}`;
    return { verdict, instant: { timeNs: nsOf(run, observed.endMs), event } };
  }
  const ms = harm?.betweenMs?.[1] ?? (verdict.duringNs && verdict.duringNs[1] / 1e6);
  if (ms === undefined || nsOf(run, ms) > atEnd.timeNs) return { verdict, instant: atEnd };
  return { verdict, instant: { timeNs: nsOf(run, ms), event: 'the failure shows' } };
}

function whyNoGdb(run: ProgramRun, node: string): string {
  const native = [...new Set(run.lifetimes?.map((one) => one.node))].sort();
  if (native.length > 0)
    return `${node} runs no native program in this test, only ${listed(native)}`;
  const next = run.build
    ? 'gdb needs a hunt of the native executable; --dump writes the data directories'
    : 'use --inspect for a Node program, or --dump for the data directories';
  return `${node} is not a native program.\nnext: ${next}`;
}

/**
 * Returns the process of a node that gdb attaches to, and the instant at which it stops. A node
 * that is down stops at its next start, or else at its last moment. Throws BadInput.
 */
export function gdbTargetOf(
  run: ProgramRun,
  node: string,
  wanted: Instant,
): { readonly target: GdbTarget; readonly program: ProgramFile; readonly instant: Instant } {
  const lifetimes = lifetimesOf(run, node);
  const isBefore = ({ index, timeNs }: Moment): boolean =>
    index < (wanted.moment ?? 0) || timeNs < wanted.timeNs;
  const lifetime = lifetimes.find(({ last }) => !isBefore(last)) ?? lifetimes.at(-1);
  if (lifetime === undefined) throw new BadInput(`--gdb ${node}: ${whyNoGdb(run, node)}`);
  const { first, last, program } = lifetime;
  const down = `(it is down at ${msOf(run, wanted.timeNs)} ms)`;
  let instant = wanted;
  if (isBefore(last)) instant = atMoment(last, `${node} ${describeMoment(last)} ${down}`);
  else if (first.timeNs > wanted.timeNs) instant = atMoment(first, `${node} starts ${down}`);
  const final = lifetimes.findLast((one) => one.program.path === program.path) ?? lifetime;
  const target = {
    node: lifetime.node,
    path: program.path,
    start: { index: instant.moment ?? 0, timeNs: instant.timeNs },
    lastMoment: final.last.index,
    originNs: run.originNs,
  };
  return { target, program, instant };
}
