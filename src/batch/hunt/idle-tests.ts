/**
 * Lengthens the idle tests of a node that needs more time than the step loop usually gives it, such
 * as a leader that first waits for its predecessor's lease. Fixed seeds decide whether a node is
 * one, so a seed has the same result in every hunt, shard and worker.
 */

import type { Trigger } from '#nemesis/schedule/trigger';
import { perCommand } from '#packages/core/command-scope';
import { mergedSimOptions } from '../../run/spec/sim-options.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { defaultSimOptions, type SimOptions } from '../../sim/test-options.ts';
import { shortStepMs } from '../../system-kind/step-loop.ts';
import { untimedFallback } from '../formats/hunt-coverage.ts';
import type { LoopRun } from './loop-modes.ts';
import { drawTest } from './strategies.ts';
import type { HuntSubject } from './subject.ts';

type RunTest = (spec: TestSpec) => Promise<LoopRun>;

const factors = [3, 9];

/** The sample ends as soon as the idle or the other tests lead by `margin`. */
const sample = { margin: 3, testsMax: 11 };

const mostlyIdle = perCommand(() => new Map<string, boolean>());

const isIdle = ({ outcome }: LoopRun): boolean => outcome.verdict.kind === 'idle';

async function isMostlyIdle(subject: HuntSubject, run: RunTest): Promise<boolean> {
  let lead = 0;
  for (let seed = 1; seed <= sample.testsMax && Math.abs(lead) < sample.margin; seed += 1)
    lead += isIdle(await run(drawTest(subject, seed))) ? 1 : -1;
  return lead > 0;
}

/** The same faults, further apart. The steps and the network stay as they are. */
function lengthened(spec: TestSpec, factor: number, subject: HuntSubject): TestSpec {
  const later = (on: Trigger): Trigger => ({ ...on, delay: factor * (on.delay ?? 0) });
  return {
    ...spec,
    time: factor * spec.time,
    rate: subject.rate ?? spec.rate / Math.sqrt(factor),
    opTimeoutMs: subject.opTimeoutMs ?? factor * spec.opTimeoutMs,
    schedule: spec.schedule.map((entry) => ({
      ...entry,
      at: factor * entry.at,
      for: factor * entry.for,
      ...(entry.on && { on: later(entry.on) }),
      ...(entry.until && { until: later(entry.until) }),
    })),
  };
}

/** Whether the nodes served only once a stall was confirmed with short steps. */
const needsShortSteps = ({ outcome }: LoopRun): boolean =>
  outcome.probes.some(({ kind }) => kind === 'short-steps');

/** The same test in more steps, over links and disks that do not delay them. */
function inShortSteps(
  { sim = defaultSimOptions, ...spec }: TestSpec,
  subject: HuntSubject,
): TestSpec {
  const { network, disk } = defaultSimOptions;
  const fast = { stepMs: shortStepMs, network: { latencyMs: network.latencyMs }, disk };
  return {
    ...spec,
    sim: mergedSimOptions(sim, mergedSimOptions(fast, subject.sim ?? {})) as SimOptions,
  };
}

/**
 * Runs a test of the step loop. If it is idle, as most tests of this subject are, runs longer
 * versions until one is not.
 */
export async function runUntilActive(
  subject: HuntSubject,
  spec: TestSpec,
  run: RunTest,
): Promise<LoopRun> {
  let last = await run(spec);
  if (!isIdle(last) || subject.time !== undefined) return last;
  const key = JSON.stringify(subject);
  if (!mostlyIdle().has(key)) mostlyIdle().set(key, await isMostlyIdle(subject, run));
  if (!mostlyIdle().get(key)) return last;
  const base = needsShortSteps(last) ? inShortSteps(spec, subject) : spec;
  for (const factor of factors)
    if (isIdle(last)) last = await run(lengthened(base, factor, subject));
  return { ...last, fallbacks: { ...last.fallbacks, lengthened: untimedFallback } };
}
