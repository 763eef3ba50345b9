/**
 * Runs some scenarios of one system in one round. Starting a real cluster takes longer than most
 * scenarios, so they share one, and are repeated alone if that leaves any doubt.
 */

import { relative } from 'node:path';
import { z } from 'zod';
import type { Scenario } from '#nemesis/scenario/file';
import { scenariosIn } from '#nemesis/scenario/record';
import { messageOf } from '#packages/core/errors';
import type { Failure, Trial } from '#reports/scorecard/types';
import { replayCommand } from '../../run/folder/folder.ts';
import { finishTest, type RunOptions, simulateIntoFolder } from '../../run/run-test.ts';
import { type MeasuredRun, measuredRun, type RunCheck, runCheckFields } from '../measured-run.ts';
import { type Measured, measureScenario, notTested } from './measure.ts';
import type { Subject } from './subject.ts';

/** A line of `results.jsonl`. */
export const playedSchema = z.strictObject({
  system: z.string(),
  trials: z.array(z.custom<Trial>((value) => typeof Object(value).outcome === 'string')),
  checks: z.array(z.strictObject(runCheckFields)),
  proxy: z.string().optional(),
  version: z.string().optional(),
});
export type Played = z.infer<typeof playedSchema>;

export interface Job {
  readonly subject: Subject;
  readonly scenarios: readonly Scenario[];
  readonly round: number;
  readonly seed: number;
}

interface Run extends MeasuredRun {
  /** It has one entry for each scenario that ended. */
  readonly measured: readonly Measured[];
}

function failureOf({ verdict, folder }: MeasuredRun): Failure | undefined {
  if (verdict.kind !== 'failed') return undefined;
  const { by, name, explanation, signature = name } = verdict;
  const kind = by === 'liveness' || by === 'crash' ? by : 'violation';
  return { kind, name: signature, explanation, replay: replayCommand(folder ?? '') };
}

const isTested = (one: Measured | undefined): boolean =>
  one !== undefined && one.outcome !== 'not-tested';

/** A violation counts even if the scenario's precondition did not hold. */
function withFailure(measured: Measured, run: MeasuredRun): Measured {
  const failure = failureOf(run);
  if (failure === undefined) return measured;
  const stalled = isTested(measured) ? measured.outcome : 'down-until-healed';
  const [line = ''] = failure.explanation.split('\n');
  const reason = `${failure.name}: ${line.replace(/\.?$/, '.')}${isTested(measured) ? ` ${measured.reason}` : ''}`;
  const outcome = failure.kind === 'liveness' ? stalled : 'unsafe';
  return { ...measured, outcome, reason, failure };
}

/** The scenario in which a run's failure showed, or else the last that it reached. */
function culpritIn({ history, failedAtMs = Infinity }: Run): number {
  const records = scenariosIn(history);
  const ended = records.filter((one) => 'endNs' in one && one.endNs < failedAtMs * 1e6);
  return ended.length;
}

function trialIn(run: Run, { name }: Scenario, round: number, folder: string): Trial {
  const why = run.check.unchecked ?? 'the run ended before the scenario did';
  const measured = run.measured.find((one) => one.scenario === name) ?? notTested(name, why);
  const own = run.folder === undefined ? {} : { folder: relative(folder, run.folder) };
  return { ...withFailure(measured, run), round, ...own };
}

/**
 * Resolves to undefined if it was interrupted without a failure. A failure is kept, because it may
 * not recur when the scorecard is resumed. `folder` is that of the scorecard.
 */
export async function runScenarios(
  { subject, scenarios, round, seed }: Job,
  folder: string,
  options: RunOptions,
): Promise<Played | undefined> {
  const checks: RunCheck[] = [];
  const play = async (some: readonly Scenario[]): Promise<Run> => {
    const spec = subject.specOf(some, seed);
    const name = `round-${round}-${spec.name}`;
    const run = await measuredRun({ ...spec, name }, { ...options, keepsFolder: true });
    const measured = scenariosIn(run.history).map((one) =>
      'unmet' in one ? notTested(one.name, one.unmet) : measureScenario(run, one, spec),
    );
    // The author of a program needs its logs to learn why it was down, and a simulation repeats.
    const isDown = measured.some((one) => one.outcome === 'down-until-healed' || one.isUnstable);
    const needsLogs = isDown && round === 1 && spec.systemFile !== undefined && !run.folder;
    const logged = needsLogs && (await simulateIntoFolder({ ...spec, name }, options));
    if (logged) await finishTest(logged.folder, { ...options, allowsStalls: true });
    checks.push(run.check);
    return { ...run, measured, ...(logged && { folder: logged.folder }) };
  };
  const trialOf = (run: Run, scenario: Scenario): Trial => trialIn(run, scenario, round, folder);
  const shared = await play(scenarios);
  const hasFailed = shared.verdict.kind === 'failed';
  const untested = ({ name }: Scenario, why: string): Trial => ({ ...notTested(name, why), round });
  const repeated = (scenario: Scenario): Promise<Trial> =>
    play([scenario]).then(
      (run) => trialOf(run, scenario),
      (error: unknown) => {
        // A repetition that cannot run must not hide the failure of the shared run.
        if (!hasFailed) throw error;
        return untested(scenario, messageOf(error).split('\n', 1).join());
      },
    );
  const trials: Trial[] = [];
  for (const [at, scenario] of scenarios.entries()) {
    if (options.signal?.aborted === true) break;
    const isClear = !hasFailed && (at === 0 || isTested(shared.measured[at]));
    trials.push(
      isClear || scenarios.length === 1 ? trialOf(shared, scenario) : await repeated(scenario),
    );
  }
  // A failure counts even if it does not recur.
  if (hasFailed && (options.signal?.aborted === true || !trials.some(({ failure }) => failure))) {
    const at = Math.min(culpritIn(shared), scenarios.length - 1);
    trials[at] = trialOf(shared, scenarios[at] as Scenario);
  }
  const isWhole = options.signal?.aborted !== true;
  if (!isWhole && !trials.some(({ failure }) => failure)) return undefined;
  const kept = scenarios.map((scenario, at) => {
    const trial = trials[at];
    return trial && (isWhole || trial.failure) ? trial : untested(scenario, 'it was interrupted');
  });
  const { proxy, version } = shared;
  return { system: subject.name, trials: kept, checks, proxy, version };
}
