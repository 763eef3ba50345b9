/** How `init` writes an adapter, without replacing any file. */

import { lstatSync, writeFileSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { parse } from 'yaml';
import { BadInput } from '#packages/core/errors';
import { executableIn } from '#packages/core/executable';
import { printLine } from '#packages/core/invocation';
import { shellWord } from '#packages/core/shell-word';
import { projectFile } from './project.ts';

/** Also by a dangling link, which a write would follow. */
export const isTaken = (file: string): boolean =>
  lstatSync(file, { throwIfNoEntry: false }) !== undefined;

export function refuseToReplace(file: string, next = 'name another file, or remove it'): void {
  if (!isTaken(file)) return;
  throw new BadInput(`${file} is there already.\nnext: ${next}`);
}

/** Beside the adapter, because the path of Dissent's installation differs between machines. */
const schemaFile = 'dissent.schema.json';

export function writeIfNew(file: string, text: string, purpose: string): void {
  if (isTaken(file)) return;
  writeFileSync(file, text);
  printLine(`wrote ${file}, for ${purpose}`);
}

/** `build`: a command that the adapter does not run itself. */
export function checkCommand(file: string, build?: string): string {
  const argument =
    file === projectFile ? '' : ` ${shellWord(isAbsolute(file) ? file : `./${file}`)}`;
  const check = `npx dissent adapter${argument}`;
  return build === undefined ? check : `${build} && ${check}`;
}

export function checkAdapterFile(file: string): void {
  if (!/\.ya?ml$/i.test(file)) throw new BadInput(`${file}: allowed are names that end with .yaml`);
  refuseToReplace(file);
}

/** The program with which the adapter's `build` begins, if it is not on the PATH. */
function missingBuildTool(text: string): string | undefined {
  const [tool] = /^[\w.-]+(?= )/.exec(String(parse(text)?.build ?? '')) ?? [];
  const isBuiltIn = tool === 'cd';
  return tool && !isBuiltIn && !executableIn(process.env['PATH'] ?? '', tool) ? tool : undefined;
}

export function writeAdapter(file: string, text: string, schema: object, name = schemaFile): void {
  writeFileSync(file, `# yaml-language-server: $schema=./${name}\n${text}`);
  printLine(`wrote ${file}`);
  writeIfNew(join(dirname(file), name), `${JSON.stringify(schema)}\n`, 'completion in editors');
  const tool = missingBuildTool(text);
  if (tool)
    printLine(
      `note: \`build\` needs ${tool}, which is not on the PATH: install it, or change \`build\` and the command`,
    );
}
