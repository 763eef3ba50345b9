/** `dissent shrink`: makes a repro smaller, and measures how reliably it catches its bug. */

import { setMaxListeners } from 'node:events';
import { existsSync, statSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import { BadInput, exitCodes } from '#packages/core/errors';
import { reproductionText } from '#reports/hunt/failure-lines';
import { statusLine } from '#reports/kit/status-line';
import { plural } from '#reports/kit/text';
import { budgetClock } from '../batch/budget-clock.ts';
import { readKnown } from '../batch/hunt/known/file.ts';
import { defaultVariations, rateText, variationsNeeded } from '../batch/hunt/repro/calibration.ts';
import { failurePage } from '../batch/hunt/repro/explain.ts';
import { loadRepro, type Overrides, testedFile } from '../batch/hunt/repro/load-repro.ts';
import { conditionalRate } from '../batch/hunt/repro/preconditions.ts';
import { type Repro, replayCommand, shrinkLine } from '../batch/hunt/repro/repro.ts';
import { pageOf } from '../batch/hunt/repro/repro-page.ts';
import { failuresMeasured } from '../batch/hunt/shrink/calibrate.ts';
import { requireIntegers } from '../batch/require-integers.ts';
import { shrinkReal } from '../batch/shrink/real.ts';
import { ReproFile } from '../batch/shrink/repro-file.ts';
import { shrinkSimulated } from '../batch/shrink/simulated.ts';
import { replaceFile } from '../run/folder/whole-files.ts';
import { newCommand } from './command.ts';
import { number, seconds } from './options.ts';
import { type RunFlags, runOptions, withRunOptions } from './shared-options.ts';
import { inShell, type Outcome, type Shell } from './shell.ts';

interface Flags extends RunFlags, Pick<Overrides, 'adapter' | 'bin'> {
  readonly timeBudget: number;
  readonly workers?: number;
  readonly runsPerCandidate: number;
  readonly known?: string[];
}

const worlds = { real: shrinkReal, sim: shrinkSimulated };

const sizeOf = ({ spec, operations }: Repro) => ({ faults: spec.schedule.length, operations });

const sizeText = ({ spec, operations }: Repro): string =>
  `${plural(spec.schedule.length, 'fault')} and ${plural(operations, 'operation')}`;

function strengthLine({ again, calibration }: Repro): string {
  if (again !== undefined) return reproductionText(again);
  if (calibration === undefined)
    return 'the test fails, but is not calibrated: too few variations failed in the time given';
  // Variations without the preconditions do not count.
  const needed = Math.ceil(
    (variationsNeeded(calibration) * calibration.runs) / conditionalRate(calibration).runs,
  );
  const how = needed > defaultVariations ? `needs --variations ${needed}` : `runs ${needed}`;
  return `calibrated: ${rateText(calibration)}, so the replay of a fix ${how}`;
}

async function shrinkWithProgress(shell: Shell, file: ReproFile, flags: Flags): Promise<void> {
  const endMs = budgetClock().nowMs() + 1000 * flags.timeBudget;
  const leftMs = (): number => Math.max(0, endMs - budgetClock().nowMs());
  const status = statusLine(shell.stream);
  let doing = 'reproducing';
  const show = (): void =>
    status.phase(
      `${doing} · ${sizeText(file.repro)} · at most ${Math.ceil(leftMs() / 1000)} s left`,
    );
  using _ = setInterval(show, shell.stream.isTTY ? 250 : 10_000);
  const { words: _words, ...options } = runOptions(flags, shell);
  setMaxListeners(0, shell.signal);
  await worlds[file.repro.spec.world](file, {
    ...options,
    toxiproxy: flags.toxiproxy,
    signal: shell.signal,
    knownFailures: readKnown(flags.known),
    workers: flags.workers ?? availableParallelism(),
    runsPerCandidate: flags.runsPerCandidate,
    leftMs,
    onProgress(phase, runs) {
      doing = `${phase} · ${plural(runs, 'run')}`;
    },
  }).finally(() => status.end());
}

async function run(shell: Shell, path: string, flags: Flags): Promise<Outcome> {
  requireIntegers(1, { workers: flags.workers, 'runs-per-candidate': flags.runsPerCandidate });
  if (!(flags.timeBudget > 0))
    throw new BadInput(`--time-budget ${flags.timeBudget}: allowed are seconds above 0`);
  if (!statSync(path, { throwIfNoEntry: false })?.isFile()) {
    throw new BadInput(`${path} is not a file.\nnext: name a *.repro.json that a hunt wrote`);
  }
  const before = await loadRepro(path, flags);
  const file = new ReproFile(path, before);
  const tested = testedFile(before.spec);
  if (tested !== undefined) shell.line(`Testing ${tested}`);
  await shrinkWithProgress(shell, file, flags);
  const { repro } = file;
  const { again, calibration } = repro;
  shell.line(`${path}: ${sizeText(repro)} (before: ${sizeText(before)})`);
  shell.line(strengthLine(repro));
  const page = pageOf(path);
  if (repro.traceHash !== before.traceHash && existsSync(page) && !shell.signal.aborted) {
    replaceFile(page, (await failurePage(repro, replayCommand(path))).page.html);
    shell.line(`report: ${page}`);
  }
  const isMeasured = again !== undefined || (calibration?.failed ?? 0) >= failuresMeasured;
  if (shell.signal.aborted || !isMeasured) shell.line(`to continue: ${shrinkLine(path)}`);
  const rate = again ?? (calibration && { runs: calibration.runs, failed: calibration.failed });
  return {
    result: { repro: path, ...sizeOf(repro), before: sizeOf(before), rate },
    exitCode: exitCodes.valid,
  };
}

export const shrinkCommand = (): Command =>
  withRunOptions(newCommand('shrink', 'dissent shrink repros/double-vote.repro.json'))
    .argument('<repro>', 'a repro file, which is replaced')
    .option('--time-budget <seconds>', 'start no run after this time', seconds, 300)
    .option('--workers <k>', 'simulations at once (default: one per core)', number)
    .option(
      '--runs-per-candidate <k>',
      'real clusters: runs before a candidate counts as passing',
      number,
      3,
    )
    .option('--adapter <file>', 'test this adapter, such as one of a build that still has the bug')
    .option('--bin <file>', 'maelstrom: test this program')
    .option(
      '--known <file>',
      'failures that a smaller test must not turn into; may be repeated',
      (file: string, earlier: string[] | undefined) => [...(earlier ?? []), file],
    )
    .action(inShell(run));
