/** `dissent merge`: merges the shards of a hunt. */

import { existsSync, statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { Command } from 'commander';
import { z } from 'zod';
import { BadInput } from '#packages/core/errors';
import { documentText } from '#packages/core/format';
import { lcovOf } from '#packages/core/source-coverage';
import { huntSummary } from '#reports/hunt/console';
import { renderHunt } from '#reports/hunt/html';
import { byBug } from '../batch/bugs/hunt-bugs.ts';
import {
  type HuntResult,
  huntExitCode,
  huntResultSchema,
  merge,
} from '../batch/formats/hunt-result.ts';
import { lcovFile } from '../batch/hunt/source-coverage.ts';
import { unfinishedHunt } from '../batch/hunt/stored.ts';
import { readDocument } from '../run/folder/document.ts';
import { runFiles } from '../run/folder/run-files.ts';
import { writeVerdict } from '../run/folder/whole-files.ts';
import { describeIssues, outlineOf } from '../run/spec/spec.ts';
import { foldersOf } from '../store/entries.ts';
import { newCommand } from './command.ts';
import { jsonOption } from './shared-options.ts';
import { inShell, type Outcome, type Shell } from './shell.ts';
import { writeUserFile } from './write-user-file.ts';

interface Flags {
  readonly out?: string;
  readonly report?: string;
}

function read(file: string): HuntResult {
  const input = readDocument(file, '; allowed: what `dissent hunt --json` printed');
  const parsed = huntResultSchema.safeParse(input);
  if (parsed.success) return parsed.data;
  if (
    !z.looseObject({ shard: z.unknown(), coverage: z.looseObject({}) }).safeParse(input).success
  ) {
    throw new BadInput(
      `${file} is not the result of a hunt: it holds ${outlineOf(input)}.\n` +
        'next: give what `dissent hunt --shard i/n --json` printed, or the folder of the hunt; the shards of a campaign go to `dissent chaos merge`',
    );
  }
  throw new BadInput(describeIssues(parsed.error, input, file));
}

/** Of a file, or of the folder of a hunt. */
async function resultOf(path: string): Promise<HuntResult> {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return read(path);
  const file = join(path, runFiles.results);
  return existsSync(file) ? read(file) : unfinishedHunt(path);
}

function writeFiles(shell: Shell, merged: HuntResult, { out, report }: Flags): void {
  if (out !== undefined) writeUserFile(out, documentText(merged));
  if (report !== undefined) {
    const html = renderHunt(byBug(merged), (page) => relative(dirname(report), page));
    writeUserFile(report, html);
  }
  const written = out ?? report;
  if (merged.source === undefined || written === undefined) return;
  const lcov = join(dirname(written), lcovFile);
  writeUserFile(lcov, lcovOf(merged.source));
  shell.line(`lcov: ${lcov}`);
}

async function run(shell: Shell, given: readonly string[], flags: Flags): Promise<Outcome> {
  const paths = foldersOf(given, 'hunt');
  const parts = paths.map(async (file) => ({ file, result: await resultOf(file) }));
  const { merged, missing } = merge(await Promise.all(parts));
  for (const line of huntSummary(byBug(merged))) shell.line(line);
  writeVerdict(merged.valid, () => writeFiles(shell, merged, flags));
  if (missing > 0) shell.line(`${missing} of ${paths.length + missing} shards are missing`);
  return { result: merged, exitCode: huntExitCode(merged) };
}

export const mergeCommand = (): Command =>
  newCommand(
    'merge',
    'dissent merge shard-1.json shard-2.json --out hunt.json',
    'dissent merge shared',
  )
    .argument(
      '<files...>',
      'the hunt folder or --json output of each shard, or one folder that all shards wrote to',
    )
    .option('--out <file>', 'also write the result to this file, and any lcov.info beside it')
    .option('--report <file>', 'also write the HTML report to this file')
    .addOption(jsonOption())
    .action(inShell(run));
