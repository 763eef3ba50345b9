/**
 * `dissent replay`: runs a recorded test or a repro again, and says whether the outcome is the
 * same.
 */

import { existsSync, rmSync, statSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import type { Command } from 'commander';
import { BadInput, exitCodes, Interrupted } from '#packages/core/errors';
import { pickFields } from '#packages/core/fields';
import { shortPath } from '#packages/core/short-path';
import { renderHtml } from '#reports/kit/html';
import { statusLine } from '#reports/kit/status-line';
import type { Results } from '#reports/run/results';
import { knownFailuresOf } from '../batch/hunt/known/file.ts';
import type { KnownFailure } from '../batch/hunt/known/match.ts';
import { defaultVariations } from '../batch/hunt/repro/calibration.ts';
import { changeWarning, simulatedReport } from '../batch/hunt/repro/explain.ts';
import {
  loadRepro,
  loadStoredTest,
  type Overrides,
  testedLine,
} from '../batch/hunt/repro/load-repro.ts';
import {
  describeRealReplay,
  describeReplay,
  type ReplayOptions,
  replayAfter,
  runAttempts,
  runStored,
} from '../batch/hunt/repro/replay.ts';
import {
  replayCommand as commandFor,
  type Repro,
  reproOf,
  shrinkLine,
} from '../batch/hunt/repro/repro.ts';
import { defaultAttempts } from '../batch/hunt/repro/reproduction-rate.ts';
import { runForReport } from '../batch/hunt/run-simulated.ts';
import { findRepros } from '../batch/replay/find-repros.ts';
import { ReproRuns } from '../batch/replay/repro-runs.ts';
import { requireIntegers } from '../batch/require-integers.ts';
import type { CheckedFolder } from '../run/analyze/analyze.ts';
import { readReport } from '../run/analyze/render.ts';
import { readResults, readTest, writeWhole } from '../run/folder/folder.ts';
import { runFiles } from '../run/folder/run-files.ts';
import { writeVerdict } from '../run/folder/whole-files.ts';
import { finishTest, runTest } from '../run/run-test.ts';
import { refuseNetworkInSimulation } from '../run/spec/network-of.ts';
import { loadParts } from '../run/spec/parts.ts';
import type { TestSpec } from '../run/spec/spec.ts';
import { resultKinds } from '../store/kinds.ts';
import { folderKind } from '../store/places.ts';
import { algorithmOf } from '../systems/index.ts';
import { newCommand } from './command.ts';
import {
  type DebugFlags,
  dumpOption,
  gdbOption,
  isDebugging,
  requireInspectable,
} from './debug-options.ts';
import { envOption } from './env-option.ts';
import { milliseconds, number, seconds } from './options.ts';
import { enterProject } from './project.ts';
import { reproFolderOf } from './project-repros.ts';
import {
  concluded,
  printFailure,
  remainingLines,
  simulatedVerdict,
  withoutKnown,
} from './replay-verdict.ts';
import {
  diskProfileOption,
  nodeCpuOption,
  type RunFlags,
  regionsOption,
  runOptions,
  systemOptionsOption,
  withRunOptions,
} from './shared-options.ts';
import { inShell, type Outcome, type Shell } from './shell.ts';

interface Flags extends RunFlags, Overrides, DebugFlags {
  readonly known?: string[];
  readonly timeBudget?: number;
  readonly workers?: number;
  readonly inspect?: number | true;
  readonly attempts?: number;
  /** Undefined unless the user gave it. */
  readonly variations: number | undefined;
}

const defaultInspectPort = 9229;

/** In the run folder of a replay: the report of the repro's failure, as a hunt writes it. */
const reproPage = 'repro.html';

/** How each world replays a repro, and whether a debugger can attach to a program in it. */
const worlds = {
  real: { replay: replayOnCluster, canInspect: false },
  sim: { replay: replayInSimulation, canInspect: true },
};

async function run(
  shell: Shell,
  named: string | undefined,
  given: Flags,
  command: Command,
): Promise<Outcome> {
  const path =
    named ?? (await reproFolderOf(given.adapter ?? enterProject(command, 'store/latest')));
  const isDefault = command.getOptionValueSource('variations') === 'default';
  const flags = isDefault ? { ...given, variations: undefined } : given;
  if (flags.world !== undefined && !Object.hasOwn(worlds, flags.world)) {
    throw new BadInput(`--world ${flags.world}: allowed are ${Object.keys(worlds).join(', ')}`);
  }
  requireIntegers(0, { variations: flags.variations });
  requireIntegers(1, { attempts: flags.attempts, workers: flags.workers });
  if (flags.timeBudget !== undefined && !(flags.timeBudget > 0)) {
    throw new BadInput(`--time-budget ${flags.timeBudget}: allowed are seconds above 0`);
  }
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined) {
    throw new BadInput(
      `there is no file or folder ${path}.\n` +
        'next: name a run folder such as store/latest, or the *.repro.json that a hunt named at its end',
    );
  }
  if (isDebugging(flags)) {
    return (await import('./replay-debug.ts')).replayForDebugging(shell, path, flags);
  }
  if (!found.isFile()) return replayFolder(shell, path, flags);
  if ((flags.timeBudget ?? flags.workers) !== undefined) return replaySuite(shell, [path], flags);
  const repro = await loadRepro(path, flags);
  const knownFailures = knownFailuresOf([repro.spec.system], flags.known);
  const tested = testedLine(repro.spec);
  if (tested !== undefined) shell.line(tested);
  const world = flags.world ?? repro.spec.world;
  const inspectPort = await inspectPortOf(shell, { ...repro.spec, world }, flags);
  return worlds[world].replay(shell, repro, { ...flags, path, inspectPort, knownFailures });
}

const replaySuite = async (shell: Shell, files: readonly string[], flags: Flags) =>
  (await import('./replay-suite.ts')).replayAll(shell, files, flags);

/** Throws BadInput if no debugger can attach. */
async function inspectPortOf(shell: Shell, spec: TestSpec, { inspect }: Flags) {
  const { system, world } = spec;
  if (inspect === undefined) return undefined;
  if (!worlds[world].canInspect || algorithmOf(system) !== undefined) {
    throw new BadInput('--inspect is for your own programs with --world sim');
  }
  await requireInspectable(shell, spec);
  if (inspect === true) return defaultInspectPort;
  if (Number.isInteger(inspect) && inspect >= 0 && inspect <= 65_535) return inspect;
  throw new BadInput(`--inspect ${inspect}: allowed are ports from 0 to 65535`);
}

type ReproFlags = Flags & {
  readonly knownFailures: readonly KnownFailure[];
  readonly path: string;
  readonly inspectPort: number | undefined;
};

const outcomeOf = (results: Results): Outcome => ({ result: results, exitCode: results.exitCode });

/** A repro to report, and how its execution differs from the recorded one. */
type Shown = Repro & {
  readonly warning?: string | undefined;
  readonly runs: ReproRuns;
  /** Its run, if that is recorded already. */
  readonly folder?: string | undefined;
};

/** Checks the repro as the hunt did, and reports the run that decides. */
async function replayInSimulation(shell: Shell, repro: Repro, flags: ReproFlags): Promise<Outcome> {
  if (flags.attempts !== undefined) {
    throw new BadInput('--attempts is for --world real: a simulated test is deterministic');
  }
  const options = { ...runOptions(flags, shell), inspectPort: flags.inspectPort, summary: false };
  const isDeterministic = repro.traceHash !== undefined;
  const simulated: Repro = isDeterministic
    ? repro
    : { ...repro, spec: { ...repro.spec, world: 'sim' } };
  const shown = await compareExecution(shell, simulated, flags).catch((error: unknown) => {
    // An error that only running the test reveals, such as an unknown operation, is still an error
    // in the file.
    if (!(error instanceof BadInput)) throw error;
    throw new BadInput(`${flags.path}: ${error.message}`, { cause: error });
  });
  const spec = { ...shown.spec, trace: true };
  const checked = await (shown.folder === undefined
    ? runTest(spec, { ...options, core: 'some' })
    : finishTest(shown.folder, options));
  const { results, folder } = checked;
  if (isDeterministic && !shell.signal.aborted) {
    // The commands that stop at the page's events must repeat this execution.
    const isStored =
      shown.spec === repro.spec &&
      !(flags.adapter ?? flags.bin ?? flags.env ?? flags.systemOptions);
    const command = commandFor(isStored ? flags.path : folder);
    const report = await simulatedReport(folder, shown, command, shown.warning);
    // Not beside the repro: after a fix, the page there cannot be made again.
    writeVerdict(shown.runs.failed === undefined, () =>
      writeWhole(folder, reproPage, renderHtml(report)),
    );
    if (shown.runs.failed !== undefined) printFailure(shell, report, results);
    shell.line(`report: ${shortPath(join(folder, reproPage))}`);
  } else await printRun(shell, checked, shown.runs);
  shell.line(`its run folder: ${folder}`);
  if (results.traceHash !== undefined && isDeterministic && algorithmOf(spec.system)) {
    // A hunt ends a run at the first violated invariant, so its hash covers less.
    shell.line(`(the report shows the complete run: trace hash ${results.traceHash})`);
  }
  return outcomeOf(await simulatedVerdict(shell, checked, shown.runs, flags));
}

/** For a run that has only its ordinary report. */
async function printRun(
  shell: Shell,
  { folder, results }: Pick<CheckedFolder, 'folder' | 'results'>,
  runs: ReproRuns,
): Promise<void> {
  if (runs.failed !== undefined) printFailure(shell, await readReport(folder), results);
  shell.line(`report: ${shortPath(join(folder, runFiles.report))}`);
}

/** Returns the test to report: the stored one, or the variation of it that fails. */
async function compareExecution(shell: Shell, repro: Repro, flags: ReproFlags): Promise<Shown> {
  const status = statusLine(shell.stream);
  const runs = ReproRuns.single(flags.path, repro, flags.variations);
  // A debugger attaches to a run of its own.
  const store = flags.inspectPort === undefined ? flags.out : undefined;
  refuseNetworkInSimulation(flags.network);
  const options: ReplayOptions = {
    workers: availableParallelism(),
    knownFailures: flags.knownFailures,
    signal: shell.signal,
    onDifferences: (lines) =>
      shell.line(['Inputs differ from the recorded run:', ...lines].join('\n  ')),
    onVariation(count, of) {
      if (shell.stream.isTTY || count % 50 === 1)
        status.phase(`the execution has changed: trying variation ${count} of ${of}`);
    },
  };
  const stored = await runStored(repro, options, store);
  const replayed = await replayAfter(stored, runs, options).finally(() => status.end());
  if (shell.signal.aborted) throw new Interrupted('stopped before the replay was finished');
  shell.line(describeReplay(replayed, repro));
  for (const line of remainingLines(runs)) shell.line(line);
  if (replayed.warning !== undefined) shell.line(replayed.warning);
  const { variation: spec } = replayed;
  if (spec !== undefined && replayed.kind === 'same-failure' && repro.traceHash !== undefined) {
    shell.line(`to save that variation as the repro: ${shrinkLine(flags.path)}`);
  }
  if (spec === undefined)
    return { ...repro, runs, folder: stored.folder, warning: changeWarning(replayed, repro) };
  if (stored.folder !== undefined) rmSync(stored.folder, { recursive: true, force: true });
  const { outcome, folder } = await runForReport(spec, { store });
  return { ...reproOf({ spec, outcome }, repro.origin), runs, folder };
}

/** The results are those of the first run that fails in the same way, if any does. */
async function replayOnCluster(shell: Shell, repro: Repro, flags: ReproFlags): Promise<Outcome> {
  const attempts = flags.attempts ?? defaultAttempts(repro.again);
  const untilFailure = flags.attempts === undefined;
  if (attempts > 1 && untilFailure)
    shell.line(`Running the test until it fails, at most ${attempts} times.`);
  const { toxiproxy, knownFailures } = flags;
  const runs = ReproRuns.real(flags.path, repro, attempts);
  const replayed = await runAttempts(runs, {
    ...runOptions(flags, shell),
    toxiproxy,
    knownFailures,
    attempts,
    untilFailure,
    summary: false,
    onAttempt({ results }) {
      if (attempts > 1) shell.line(`attempt ${runs.started} of ${attempts}: ${verdictOf(results)}`);
    },
  });
  shell.line(describeRealReplay(replayed, repro));
  const { shown } = replayed;
  if (shown === undefined) throw new Interrupted('stopped before there was anything to compare');
  await printRun(shell, shown, runs);
  shell.line(`its run folder: ${shown.folder}`);
  const results = withoutKnown(shell, shown.results, shown.verdict);
  return outcomeOf(concluded(shell, runs, { folder: shown.folder, results }));
}

function replayFolder(shell: Shell, folder: string, flags: Flags): Promise<Outcome> {
  const kind = folderKind(folder);
  const files = kind === undefined ? findRepros(folder) : [];
  if (files.length > 0) return replaySuite(shell, files, flags);
  if (kind === undefined && !existsSync(join(folder, runFiles.spec))) {
    throw new BadInput(
      `${folder} is not a run folder, and has no repros.\n` +
        'next: copy the *.repro.json files of a hunt into it, or name a run such as store/latest',
    );
  }
  const { attempts, known, workers, timeBudget } = flags;
  for (const [name, value] of Object.entries({
    attempts,
    known,
    workers,
    'time-budget': timeBudget,
  })) {
    if (value !== undefined)
      throw new BadInput(`--${name} is for repro files, and folders of them`);
  }
  const { title, insteadOfReplay } = resultKinds[kind ?? 'run'];
  if (insteadOfReplay !== undefined) {
    throw new BadInput(`${folder} is ${title}.\nnext: ${insteadOfReplay}`);
  }
  return (kind === 'comparison' ? replayComparison : replayRun)(shell, folder, flags);
}

/** Repeats the systems, rounds, seed and schedule. */
async function replayComparison(shell: Shell, folder: string, flags: Flags): Promise<Outcome> {
  if (flags.inspect !== undefined) {
    throw new BadInput('--inspect is for a single run: name one of the runs of this comparison');
  }
  if ((flags.adapter ?? flags.bin) !== undefined) {
    throw new BadInput('--adapter and --bin are for repros and single runs, not for a comparison');
  }
  if ((flags.env ?? flags.systemOptions) !== undefined) {
    const flag = flags.env ? '--env' : '--system-options';
    throw new BadInput(`${flag} is for a single run: name one of the runs of this comparison`);
  }
  // Loaded here, to keep the start of other replays short.
  const { storedCommand } = await import('../batch/compare/command.ts');
  const { recordedRequest } = await import('../batch/compare/conclude-again.ts');
  const { compareAny, storedRequest, summaryOf } = await import('../batch/compare/modes.ts');
  const recorded = (await storedRequest(folder)) ?? recordedRequest(folder);
  if (recorded.runs !== undefined) {
    throw new BadInput(
      `${folder} compares stored runs: there is nothing to run again.\n` +
        `next: \`${storedCommand(recorded, folder)}\` compares them again, and replay takes each of them`,
    );
  }
  const request = {
    ...recorded,
    ...pickFields(flags, ['world', 'diskProfile', 'regions', 'nodeCpu']),
  };
  for (const systemFile of request.systemFiles ?? []) await loadParts({ systemFile });
  await loadParts(request);
  const { result, exitCode } = await compareAny(request, runOptions(flags, shell));
  shell.line(summaryOf(result));
  return { result, exitCode };
}

async function replayRun(shell: Shell, folder: string, flags: Flags): Promise<Outcome> {
  const { spec: stored, circumstances } = readTest(folder);
  const recorded = await loadStoredTest(stored, join(folder, runFiles.spec), flags);
  const spec = { ...recorded, ...pickFields(flags, ['world']) };
  const tested = testedLine(spec);
  if (tested !== undefined) shell.line(tested);
  const before = readResults(folder);
  const { results } = await runTest(spec, {
    ...runOptions(flags, shell),
    inspectPort: await inspectPortOf(shell, spec, flags),
    ...(circumstances.core === undefined ? {} : { core: circumstances.core }),
  });
  for (const line of differences(before, results)) shell.line(line);
  return outcomeOf(results);
}

function verdictOf({ valid, exitCode }: Results): string {
  if (exitCode === exitCodes.notRecovered) return 'liveness failure';
  return valid === 'unknown' ? 'inconclusive' : valid ? 'valid' : 'violation';
}

function differences(before: Results | undefined, now: Results): readonly string[] {
  if (before === undefined) return ['The recorded run has no results to compare with.'];
  const isSame = now.valid === before.valid && now.exitCode === before.exitCode;
  const outcome = `${isSame ? 'Same' : 'Different'} outcome: recorded ${verdictOf(before)}, now ${verdictOf(now)}.`;
  if (before.traceHash === undefined || now.traceHash === undefined) return [outcome];
  return [
    outcome,
    before.traceHash === now.traceHash
      ? `Identical execution: trace hash ${now.traceHash} both times.`
      : `Different execution: trace hash ${before.traceHash} recorded, ${now.traceHash} now.`,
  ];
}

const withDebugOptions = (command: Command): Command =>
  command
    .option(
      '--inspect [port]',
      'simulated programs: wait for a debugger (default port: 9229)',
      number,
    )
    .addOption(dumpOption())
    .addOption(gdbOption())
    .option('--gdb-port <port>', 'with --gdb: wait for an editor on this loopback port', number)
    .option(
      '--at <ms>',
      'with --dump or --gdb: the time to stop at (default: the failure)',
      milliseconds,
    );

export const replayCommand = (): Command =>
  withRunOptions(
    withDebugOptions(
      newCommand(
        'replay',
        'dissent replay',
        'dissent replay store/latest',
        'dissent replay store/hunt/raft-15.repro.json --world real',
        'dissent replay repros --time-budget 60 --known known-failures.txt',
      ),
    ),
  )
    .argument(
      '[path]',
      'a repro, a folder of repros, or a run such as store/latest (default: the `repros` of dissent.yaml)',
    )
    .option(
      '--adapter <file>',
      'test this adapter (default: the recorded one, in the clone of the repro)',
    )
    .option('--bin <file>', 'maelstrom: test this program')
    .option(
      '--known <file>',
      'signatures that do not fail a repro; may be repeated',
      (file: string, earlier: string[] | undefined) => [...(earlier ?? []), file],
    )
    .option(
      '--time-budget <seconds>',
      'stop replaying repros after this time (default: no limit)',
      seconds,
    )
    .option('--workers <k>', 'repros and variations at once (default: one per core)', number)
    .option('--world <world>', 'real or sim (default: where it was recorded)')
    .addOption(systemOptionsOption())
    .addOption(envOption())
    .addOption(regionsOption())
    .addOption(nodeCpuOption())
    .addOption(diskProfileOption('as recorded'))
    .option(
      '--attempts <k>',
      'runs of a repro on a real cluster (default: until it fails, as often as its reproduction rate requires)',
      number,
    )
    .option(
      '--variations <n>',
      'variations to try when a simulated repro passes with a changed execution, and the most tests of the fresh search after them; if omitted, a calibrated repro ends once it has enough',
      number,
      defaultVariations,
    )
    .action(inShell(run));
