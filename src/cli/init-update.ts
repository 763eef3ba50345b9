/** `dissent init` in an existing project: updates its copies of the SDK. */

import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { BadInput, messageOf } from '#packages/core/errors';
import { dissentVersion } from '#packages/core/format';
import { printLine } from '#packages/core/invocation';
import { shellWord } from '#packages/core/shell-word';
import { shortPath } from '#packages/core/short-path';
import { plain } from '#reports/kit/text';
import { type Copy, copyAt } from '../adapter/sdk/copies.ts';
import { copyOf, withNeeded } from '../adapter/sdk/files.ts';
import { updateCommand } from '../adapter/sdk/notice.ts';

/** Keeps the line endings of the file that it replaces. */
function currentText(path: string): string {
  const hasCrlf = existsSync(path) && readFileSync(path).includes('\r\n');
  return copyOf(basename(path)).replace(/\r?\n/g, hasCrlf ? '\r\n' : '\n');
}

/** Writes every text before it replaces any file, so that a full disk leaves no mix. */
function writeAll(paths: readonly string[], suffix = ''): void {
  const staged = (path: string): string => `${path}.${process.pid}.tmp`;
  try {
    for (const path of paths) writeFileSync(staged(path), currentText(path));
    for (const path of paths) renameSync(staged(path), path + suffix);
  } catch (error) {
    for (const path of paths) rmSync(staged(path), { force: true });
    throw new BadInput(`cannot update the glue: ${messageOf(error)}`);
  }
}

/** Offers the current version beside each edited file, unless the user is working on that too. */
function refuseEdited(edited: readonly string[], commands: readonly string[]): never {
  const isFree = (path: string): boolean =>
    !existsSync(`${path}.new`) || copyAt(`${path}.new`, basename(path))?.isEdited === false;
  writeAll(edited.filter(isFree), '.new');
  const paths = edited.map(shortPath);
  throw new BadInput(
    [
      `the glue was not updated, because you have edited or reformatted ${paths.join(', ')}.`,
      'next: the current version is beside it, as .new. Repeat there any edit that you still need, then run:',
      ...paths.map((path) => `  mv ${shellWord(`${path}.new`)} ${shellWord(path)}`),
      ...commands.map((command) => `  ${command}`),
    ].join('\n'),
  );
}

const missingBeside = ({ path }: Copy): readonly string[] =>
  withNeeded(basename(path))
    .map((name) => join(dirname(path), name))
    .filter((one) => !existsSync(one));

/**
 * Replaces all old copies or none, since they depend on each other. Returns whether there were any.
 * Throws BadInput if one is edited, or if a copy is newer.
 */
export function updateGlue(copies: readonly Copy[], adapter: string): boolean {
  const newer = copies.find(({ age }) => age === 'newer');
  if (newer !== undefined) {
    throw new BadInput(
      `${shortPath(newer.path)} is from a newer Dissent than this one (${dissentVersion}), so the glue was not changed.\nnext: install the release that its last line names`,
    );
  }
  const old = copies.filter(({ age }) => age === 'old');
  const edited = old.filter(({ isEdited }) => isEdited).map(({ path }) => path);
  if (edited.length > 0)
    refuseEdited(
      edited,
      old.length > edited.length || !existsSync(adapter) ? [updateCommand(adapter)] : [],
    );
  const paths = [...old.map(({ path }) => path), ...new Set(copies.flatMap(missingBeside))];
  writeAll(paths);
  for (const path of paths) printLine(plain(`updated ${shortPath(path)}`));
  return paths.length > 0;
}
