/** `dissent replay --dump` and `--gdb`: stops a simulated test, to look inside its nodes. */

import { existsSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { BadInput, exitCodes, messageOf, Undecided } from '#packages/core/errors';
import { pickFields } from '#packages/core/fields';
import { shortPath } from '#packages/core/short-path';
import { listed } from '#reports/kit/text';
import { failureTitle } from '#reports/verdict/failure-title';
import { loadRepro, loadStoredTest, type Overrides } from '../batch/hunt/repro/load-repro.ts';
import { exitCodeOf, type Verdict, validityOf } from '../run/analyze/verdict.ts';
import {
  attachCommand,
  commandLine,
  coreCommand,
  interpreterWarning,
  requireGdb,
  symbolWarning,
} from '../run/debug/debuggers.ts';
import { debugInGdb, runGdb } from '../run/debug/gdb.ts';
import { findFailure, gdbTargetOf, type Instant, instantAt, msOf } from '../run/debug/instant.ts';
import { DebugReplay } from '../run/debug/replay.ts';
import { readResults, readTest } from '../run/folder/folder.ts';
import { runFiles } from '../run/folder/run-files.ts';
import type { ProgramJob, ProgramRun } from '../run/programs/jobs.ts';
import { allNodes } from '../run/spec/spares.ts';
import type { TestSpec } from '../run/spec/spec.ts';
import { worldKindOf } from '../run/spec/worlds.ts';
import { systems } from '../systems/index.ts';
import type { DebugFlags } from './debug-options.ts';
import { withoutCtrlC } from './interruption.ts';
import type { Outcome, Shell } from './shell.ts';

type Flags = DebugFlags & Overrides & Partial<Pick<TestSpec, 'world'>>;

interface RecordedTest extends Pick<ProgramJob, 'spec' | 'stopsAtCrash'> {
  readonly traceHash: string | undefined;
  /** Of its failure. */
  readonly signature: string | undefined;
}

interface Inspection {
  readonly shell: Shell;
  readonly replay: DebugReplay;
  /** The first run, without stops. */
  readonly run: ProgramRun;
  readonly instant: Instant;
}

async function readRecordedTest(path: string, flags: Flags): Promise<RecordedTest> {
  const world = pickFields(flags, ['world']);
  if (statSync(path).isFile()) {
    const { spec, traceHash, failure } = await loadRepro(path, flags);
    const { signature } = failure;
    return { spec: { ...spec, ...world }, stopsAtCrash: true, traceHash, signature };
  }
  const file = join(path, runFiles.spec);
  if (!existsSync(file)) {
    throw new BadInput(`${path}: --dump and --gdb need one repro file or one run folder`);
  }
  const { spec, circumstances } = readTest(path);
  return {
    spec: { ...(await loadStoredTest(spec, file, flags)), ...world },
    stopsAtCrash: circumstances.core === 'some',
    traceHash: circumstances.traceHash,
    signature: readResults(path)?.failure?.signature,
  };
}

function refuseTest({ spec }: RecordedTest, { gdb }: DebugFlags): void {
  const flag = gdb === undefined ? '--dump' : '--gdb';
  if (!worldKindOf(spec).isDeterministic) {
    throw new BadInput(
      `${flag} needs a simulated test: a real cluster cannot be replayed exactly.\n` +
        'next: add --world sim to try this test in simulation, or hunt with --world sim',
    );
  }
  if (systems.get(spec.system)?.simulation?.runs !== 'in-worker') {
    throw new BadInput(`${flag} is for simulated programs, and ${spec.system} is not one`);
  }
  const nodes = allNodes(spec);
  if (gdb !== undefined && !nodes.includes(gdb)) {
    throw new BadInput(`--gdb ${gdb}: unknown node; this test has ${listed(nodes)}`);
  }
}

/** `access` may throw an error of the file system. */
function inDumpFolder(folder: string, access: () => unknown): void {
  try {
    access();
  } catch (error) {
    throw new BadInput(`--dump ${folder}: ${messageOf(error)}.\nnext: name a new or empty folder`);
  }
}

function requireEmpty(folder: string): void {
  if (existsSync(folder) && readdirSync(folder).length > 0) throw new Error('it is not empty');
}

/** Returns the exit code. One changed execution that passes does not show that a bug is fixed. */
function announce(shell: Shell, verdict: Verdict, isRecorded: boolean): number {
  if (verdict.kind === 'failed') shell.line(`The test fails: ${failureTitle(verdict)}.`);
  else shell.line(verdict.kind === 'passed' ? 'The test passes.' : 'The test is inconclusive.');
  if (isRecorded) return exitCodeOf(verdict);
  shell.line("warning: this execution is not the recorded one, so the report's times may differ.");
  if (verdict.kind === 'failed') return exitCodeOf(verdict);
  shell.line(
    'next: a plain replay of a repro looks for a variation that fails; debug its run folder',
  );
  return exitCodes.unknown;
}

const describeStop = (run: ProgramRun, { timeNs, event }: Instant): string =>
  `Stopped at ${msOf(run, timeNs)} ms${event === undefined ? '' : `, where ${event}`}.`;

function warn(shell: Shell, warnings: readonly (string | undefined)[]): void {
  for (const warning of new Set(warnings)) if (warning !== undefined) shell.line(warning);
}

function requireSameExecution(first: ProgramRun, { traceHash }: ProgramRun): void {
  if (traceHash === first.traceHash) return;
  throw new Undecided(
    `the inspected run had the trace hash ${traceHash}, not ${first.traceHash}: the program was ` +
      'rebuilt meanwhile, or depends on something that is not simulated',
  );
}

async function dump({ shell, replay, run, instant }: Inspection, folder: string) {
  inDumpFolder(folder, () => mkdirSync(folder, { recursive: true }));
  const again = await replay.run({
    kind: 'dump',
    folder: resolve(folder),
    nodes: [...run.logs.keys()],
    servers: run.lifetimes?.map(({ program }) => program.path) ?? [],
    moment: instant.moment,
    timeNs: instant.timeNs,
    endNs: run.originNs + run.endNs,
  });
  requireSameExecution(run, again);
  shell.line(describeStop(run, instant));
  const { dumped = [] } = again;
  const nodes = dumped.map(({ node, data, cores }) => ({
    node,
    data,
    log: resolve(folder, node, 'log'),
    cores: cores.map(({ file, program }) => ({ file, command: coreCommand(program, file) })),
  }));
  for (const { node, data, log, cores } of nodes) {
    inDumpFolder(folder, () => writeFileSync(log, run.logs.get(node) ?? ''));
    const isDown = cores.length === 0 && run.lifetimes?.some((one) => one.node === node);
    shell.line(`${node}  ${shortPath(data)}${isDown ? ' (no core: the node is down)' : ''}`);
    for (const text of [shortPath(log), ...cores.map(({ command }) => command)])
      shell.line(`${' '.repeat(node.length)}  ${text}`);
  }
  warn(
    shell,
    dumped.map(({ cores: [server] }) => server && symbolWarning(server.program)),
  );
  return { nodes };
}

async function debug(inspection: Inspection, node: string, gdbPort: number | undefined) {
  const { shell, replay, run } = inspection;
  const { target, program, instant } = gdbTargetOf(run, node, inspection.instant);
  const again = await debugInGdb(replay, target, gdbPort ?? 0, (port) => {
    shell.line(describeStop(run, instant));
    warn(shell, [symbolWarning(program), interpreterWarning(program)]);
    const command = attachCommand(program, port);
    if (gdbPort === undefined) return withoutCtrlC(runGdb(command, shell.stream, shell.signal));
    shell.line(`Waiting for a debugger on 127.0.0.1:${port}:\n  ${commandLine(command)}`);
    return undefined;
  });
  requireSameExecution(run, again);
  return instant;
}

/** The exit code is that of the test, as for any replay. */
export async function replayForDebugging(
  shell: Shell,
  path: string,
  flags: Flags,
): Promise<Outcome> {
  const { at, dump: folder, gdb, gdbPort } = flags;
  const test = await readRecordedTest(path, flags);
  refuseTest(test, flags);
  if (gdb !== undefined && gdbPort === undefined) requireGdb();
  if (folder !== undefined) inDumpFolder(folder, () => requireEmpty(folder));
  const { spec, stopsAtCrash } = test;
  using replay = new DebugReplay({ spec, stopsAtCrash }, shell.signal);
  const run = await replay.run({ kind: 'survey' });
  const { traceHash } = run;
  const failure = await findFailure(run, test.signature);
  const instant = at === undefined ? failure.instant : instantAt(run, at);
  const isRecorded = traceHash === test.traceHash;
  const exitCode = announce(shell, failure.verdict, isRecorded);
  const inspection = { shell, replay, run, instant };
  const dumped = folder !== undefined && (await dump(inspection, folder));
  const stop = gdb === undefined ? instant : await debug(inspection, gdb, gdbPort);
  shell.line(`The run has trace hash ${traceHash}${isRecorded ? ', as recorded' : ''}.`);
  const atMs = msOf(run, stop.timeNs);
  return {
    exitCode,
    result: { valid: validityOf(exitCode), exitCode, traceHash, atMs, ...dumped },
  };
}
