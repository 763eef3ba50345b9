/** `dissent store`: lists, prunes, packs and unpacks recorded runs. */

import type { Command } from 'commander';
import { BadInput, exitCodes } from '#packages/core/errors';
import { withoutUndefined } from '#packages/core/fields';
import { shellWord } from '#packages/core/shell-word';
import { shortPath } from '#packages/core/short-path';
import { byteSize, plain, plural } from '#reports/kit/text';
import { requireIntegers } from '../batch/require-integers.ts';
import { bugReportFile } from '../store/bug-report.ts';
import {
  type StoredVerdict,
  type StoreEntry,
  storedVerdicts,
  storeEntries,
} from '../store/entries.ts';
import { packRun, unpackRun } from '../store/pack.ts';
import { type PruneRules, prune } from '../store/prune.ts';
import { newCommand } from './command.ts';
import { days, number, size } from './options.ts';
import { jsonOption } from './shared-options.ts';
import { inShell, type Outcome, type Shell } from './shell.ts';

interface Flags {
  readonly store: string;
}

const totalOf = (entries: readonly StoreEntry[]): number =>
  entries.reduce((sum, { bytes }) => sum + bytes, 0);

/** Local time, as folders have it. */
function timeOf({ startedMs }: StoreEntry): string {
  const local = new Date(startedMs - new Date(startedMs).getTimezoneOffset() * 60_000);
  return local.toISOString().slice(0, 19).replace('T', ' ');
}

/** One line each, in columns. */
function tableOf(entries: readonly StoreEntry[]): string[] {
  const rows = entries.map((entry) => [
    timeOf(entry),
    plain(entry.system) || '?',
    entry.isBeingWritten ? 'running' : verdictName(entry.verdict),
    byteSize(entry.bytes).padStart(7),
    plain(shortPath(entry.path)),
  ]);
  const widths = [0, 1, 2, 3].map((column) =>
    rows.reduce((widest, row) => Math.max(widest, row[column]?.length ?? 0), 0),
  );
  return rows.map((row) => row.map((cell, i) => cell.padEnd(widths[i] ?? 0)).join('  '));
}

const documentOf = ({ startedMs, ...entry }: StoreEntry) => ({
  ...entry,
  startedAt: new Date(startedMs).toISOString(),
});

function list(shell: Shell, { store }: Flags): Outcome {
  const entries = storeEntries(store);
  for (const line of tableOf(entries)) shell.line(line);
  const bytes = totalOf(entries);
  shell.line(`${plural(entries.length, 'entry', 'entries')}, ${byteSize(bytes)}`);
  return { result: { store, bytes, entries: entries.map(documentOf) } };
}

interface PruneFlags extends Flags {
  readonly keep?: number;
  readonly keepDays?: number;
  readonly maxSize?: number;
  readonly verdict?: readonly StoredVerdict[];
  readonly dryRun: boolean;
}

function verdictName(verdict: StoredVerdict): string {
  return verdict === 'unknown' ? 'inconclusive' : verdict;
}

function verdicts(text: string): StoredVerdict[] {
  return text.split(',').map((given) => {
    const found = storedVerdicts.find((one) => [one, verdictName(one)].includes(given.trim()));
    if (found !== undefined) return found;
    throw new BadInput(
      `--verdict ${given}: allowed are ${storedVerdicts.map(verdictName).join(', ')}`,
    );
  });
}

function rulesOf({ keep, keepDays, maxSize, verdict }: PruneFlags): PruneRules {
  requireIntegers(0, { keep });
  if (keepDays !== undefined && !(keepDays >= 0)) {
    throw new BadInput(`--keep-days ${keepDays}: allowed are days from 0`);
  }
  const rules = withoutUndefined({ keep, keepDays, maxBytes: maxSize, verdicts: verdict });
  if (Object.keys(rules).length > 0) return rules;
  throw new BadInput(
    'no pruning criterion was specified.\nnext: give --keep-days, --keep, --max-size or --verdict, with --dry-run to see first',
  );
}

function runPrune(shell: Shell, flags: PruneFlags): Outcome {
  const { removed, stayed, open, failed } = prune(flags.store, rulesOf(flags), flags.dryRun);
  for (const line of tableOf(removed)) shell.line(line);
  const did = flags.dryRun ? 'would remove' : 'removed';
  shell.line(
    `${did} ${plural(removed.length, 'entry', 'entries')} (${byteSize(totalOf(removed))}); ` +
      `${plural(stayed.length, 'entry', 'entries')} (${byteSize(totalOf(stayed))}) ${stayed.length === 1 ? 'stays' : 'stay'}`,
  );
  for (const { path } of open)
    shell.line(`kept ${plain(shortPath(path))}: it has an open bug, which later campaigns replay`);
  for (const { path, reason } of failed) {
    shell.line(`could not remove ${plain(path)}: ${plain(reason)}`);
  }
  const [removedBytes, bytes] = [totalOf(removed), totalOf(stayed)];
  const dryRun = flags.dryRun;
  return {
    result: {
      dryRun,
      removedBytes,
      bytes,
      removed: removed.map(documentOf),
      open: open.map(documentOf),
      failed,
    },
    exitCode: failed.length > 0 ? exitCodes.harnessFailure : exitCodes.valid,
  };
}

async function runPack(
  shell: Shell,
  run: string,
  flags: { readonly file?: string },
): Promise<Outcome> {
  const packed = await packRun(run, flags.file);
  shell.line(`${packed.file} (${byteSize(packed.bytes)})`);
  for (const file of packed.missing) {
    shell.line(`${plain(file)} is missing: the run can be viewed, but not analyzed or replayed`);
  }
  for (const file of packed.included) shell.line(`includes ${plain(shortPath(file))}`);
  for (const [file, reason] of Object.entries(packed.omitted)) {
    shell.line(`lacks ${plain(file)}, which the adapter names: ${reason}`);
  }
  shell.line('Attach it to a bug report. It contains histories, logs and traces of the run.');
  if (packed.bugReport !== undefined) shell.line(`Its ${bugReportFile} describes the failure.`);
  shell.line(`To open it: npx dissent store unpack ${shellWord(packed.file)}`);
  return { result: packed };
}

async function runUnpack(shell: Shell, file: string, flags: Flags): Promise<Outcome> {
  const unpacked = await unpackRun(file, flags.store);
  const folder = shortPath(unpacked.folder);
  shell.line(folder);
  if (unpacked.hasPrograms) {
    shell.line(`It contains programs that the commands below execute: review ${folder}/own first.`);
  }
  const { repro } = unpacked;
  for (const command of repro === undefined ? ['report', 'analyze', 'replay'] : ['replay']) {
    shell.line(`npx dissent ${command} ${shellWord(shortPath(repro ?? unpacked.folder))}`);
  }
  return { result: { ...unpacked, folder } };
}

const pruneCommand = (): Command =>
  newCommand(
    'prune',
    'dissent store prune --keep-days 30 --max-size 20GB',
    'dissent store prune --keep 10 --verdict valid --dry-run',
  )
    .description(
      'Delete old runs. The newest failure, open bugs and runs in progress are always kept.',
    )
    .option('--keep <n>', 'keep the n newest runs', number)
    .option('--keep-days <days>', 'keep runs younger than this', days)
    .option('--max-size <size>', 'then delete the oldest runs until the store fits this size', size)
    .option(
      '--verdict <verdicts>',
      `delete only runs with these verdicts: ${storedVerdicts.map(verdictName).join(',')}`,
      verdicts,
    )
    .option('--dry-run', 'print what would be deleted, and delete nothing', false)
    .action(
      inShell((shell, _: unknown, command: Command) => runPrune(shell, command.optsWithGlobals())),
    );

const packCommand = (): Command =>
  newCommand('pack', 'dissent store pack store/latest')
    .description('Pack a run or a repro into one archive, for a bug report.')
    .argument('<run>', 'a run folder, such as store/latest, or a repro file')
    .option('--file <file>', 'the archive to write (default: <name>-<time>.tgz)')
    .action(inShell(runPack));

const unpackCommand = (): Command =>
  newCommand('unpack', 'dissent store unpack raft-register-2026-01-31T12-00-00.tgz')
    .description('Unpack an archived run or repro into the store.')
    .argument('<file>', 'an archive from `dissent store pack`')
    .action(
      inShell((shell, file: string, _: unknown, command: Command) =>
        runUnpack(shell, file, command.optsWithGlobals()),
      ),
    );

/** `--store` and `--json` are options of `store` itself, which parses them in any position. */
export const storeCommand = (): Command =>
  newCommand(
    'store',
    'dissent store',
    'dissent store prune --keep-days 30',
    'dissent store pack store/latest',
  )
    .description('List recorded runs with their time, system, verdict and size.')
    .option('--store <dir>', 'results directory', 'store')
    .addOption(jsonOption())
    .addCommand(pruneCommand())
    .addCommand(packCommand())
    .addCommand(unpackCommand())
    .action(inShell(list));
