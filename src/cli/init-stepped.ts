/** `dissent init` for a node: writes its glue, a starter and their adapter, or updates the glue. */

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parse } from 'yaml';
import { BadInput } from '#packages/core/errors';
import { printLine } from '#packages/core/invocation';
import { shellWord } from '#packages/core/shell-word';
import { plain } from '#reports/kit/text';
import { describedSystem } from '../adapter/described.ts';
import { nodeFolder } from '../adapter/sdk/files.ts';
import { copiesInAny, copiesOfAdapter } from '../adapter/sdk/find.ts';
import { steppedSystem } from '../adapter/stepped/system.ts';
import { adapterJsonSchema } from '../adapter/yaml/json-schema.ts';
import { maelstromSchema } from '../adapter/yaml/maelstrom.ts';
import { steppedSchema } from '../adapter/yaml/stepped.ts';
import { maelstromAdapter } from '../systems/maelstrom/adapter.ts';
import type { MaelstromDraft } from './draft/glues.ts';
import { type Glue, glues, languages } from './draft/glues.ts';
import { treeAt } from './draft/inspect.ts';
import {
  chooseGlue,
  isSingleDecree,
  needsNamespaces,
  pythonThreadsIn,
  unimportableGo,
} from './draft/library.ts';
import { maelstromText, steppedText } from './draft/node-text.ts';
import { socketsText } from './draft/sockets-text.ts';
import { sourceText, type Tree } from './draft/toolchain.ts';
import { checkAdapterFile, checkCommand, refuseToReplace, writeAdapter } from './init-files.ts';
import { updateGlue } from './init-update.ts';
import { projectFile, projectFiles } from './project.ts';

/** `init` replaces no file, so another choice begins with this command. */
export const removal = (file: string): string =>
  `rm -r ${[file, join(dirname(file), nodeFolder)].map(shellWord).join(' ')}`;

function goLinkNotes(tree: Tree): readonly string[] {
  const files = unimportableGo(tree);
  const main = files.find((file) => /^func main\(/m.test(sourceText(tree, file)));
  if (files.length === 0) return [];
  const links = files.flatMap((file) => (file === main ? [] : shellWord(join('..', file))));
  return [
    'note: the algorithm is in a package main, which cannot be imported',
    ...(links.length > 0
      ? [`  link its files instead: ln -s ${links.join(' ')} ${nodeFolder}`]
      : []),
    ...(main ? [`  copy what the node needs of ${main}, without its func main`] : []),
  ];
}

/** What the user must know before filling in the node. */
function caveatsOf({ language, isServer }: Glue, tree: Tree): readonly string[] {
  if (language === 'go') return goLinkNotes(tree);
  return language === 'rust' && isServer
    ? [
        'note: the first build optimizes all dependencies for cheaper tests, which can take several minutes; later builds take seconds',
      ]
    : [];
}

function notesOn(glue: Glue, reason: string, tree: Tree, file: string): readonly string[] {
  const threads = glue.language === 'python' && !glue.isServer && pythonThreadsIn(tree);
  const others = glues.filter((one) => one !== glue && one.language === glue.language);
  return [
    `chose the glue for ${glue.purpose}, because ${reason}`,
    ...others.map(({ name, purpose }) => `  for ${purpose}, use --stepped ${name}`),
    `  to choose again, first run: ${removal(file)}`,
    ...(!glue.isServer && isSingleDecree(tree, glue.language)
      ? ['note: if it decides one value, its only operation is `decide` (docs/single-decree.md)']
      : []),
    ...(threads
      ? [
          `note: ${threads}; if the algorithm needs threads, test it as a Maelstrom node (docs/maelstrom.md)`,
        ]
      : []),
  ];
}

const nodeKinds = {
  stepped: { schema: steppedSchema, validate: steppedSystem },
  maelstrom: { schema: maelstromSchema, validate: maelstromAdapter },
};

/** Throws BadInput, before it writes anything, for a name that is invalid or a file that exists. */
function writeNode(
  file: string,
  adapter: string,
  sources: readonly (readonly [path: string, text: string])[] = [],
): void {
  checkAdapterFile(file);
  const value = parse(adapter);
  const kind = (['stepped', 'maelstrom'] as const).find((one) => one in value);
  if (kind === undefined) describedSystem(value, file);
  else nodeKinds[kind].validate(value, file, file);
  for (const [path] of sources) refuseToReplace(path, 'edit it, or remove it');
  for (const [path, text] of sources) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    printLine(`wrote ${path}`);
  }
  const schema = adapterJsonSchema(kind && nodeKinds[kind].schema);
  writeAdapter(file, adapter, schema, kind && `dissent-${kind}.schema.json`);
}

/** `wanted` is a value of `--stepped`. Throws BadInput. */
export function writeStepped(
  file: string,
  wanted: string,
  name: string,
  mayBeServer = false,
): void {
  const tree = treeAt(dirname(file));
  const { glue, reason, folder } = chooseGlue(wanted, tree, mayBeServer);
  const draft = glue.draft(tree, folder);
  const { program, files } = draft;
  const sources = Object.entries(files).map(
    ([path, text]) => [join(dirname(file), nodeFolder, path), text] as const,
  );
  checkAdapterFile(file);
  if (folder !== '.') printLine(plain(`found the algorithm in ${folder}`));
  for (const note of reason ? notesOn(glue, reason, tree, file) : []) printLine(plain(note));
  if (typeof program === 'string') {
    writeNode(file, steppedText(glue, name, program, draft), sources);
  } else if ('words' in program) {
    const settings = {
      name,
      build: draft.build,
      needsNamespaces: needsNamespaces(tree, glue.language),
    };
    writeNode(file, socketsText(program, settings), sources);
  } else {
    printLine('note: threads cannot be stepped, so it is a Maelstrom node, whose hunts are slower');
    writeNode(file, maelstromText(name, program), sources);
  }
  for (const note of caveatsOf(glue, tree)) printLine(plain(note));
  const [node, source] = sources.at(-1) ?? [];
  const edit = source?.includes('TODO') ? `edit the lines marked TODO in ${node}, then ` : '';
  printLine(`next: ${edit}run: ${checkCommand(file)} --save-mapping`);
}

/** The adapter of a Maelstrom node that exists already. */
export function writeMaelstrom(file: string, name: string, node: MaelstromDraft): void {
  writeNode(file, maelstromText(name, node));
  const flag = node.workload === 'lin-kv' ? ' --save-mapping' : '';
  printLine(`next: check ${file}, then run: ${checkCommand(file)}${flag}`);
}

/**
 * Updates the glue of an existing node. Returns false if the arguments ask for a new draft instead.
 * Throws BadInput.
 */
export function updateNode(given: string | undefined, wanted?: string): boolean {
  const file = given ?? projectFiles.find((one) => existsSync(one)) ?? projectFile;
  const [root, hasAdapter] = [dirname(file), existsSync(file)];
  const glue = glues.find((one) => one.name === wanted || one.language === wanted);
  const isOtherDraft = !hasAdapter && !projectFiles.includes(basename(file));
  if (!/\.ya?ml$/i.test(file) || (!glue && (wanted !== undefined || isOtherDraft))) return false;
  const used = hasAdapter ? copiesOfAdapter(file) : [];
  const copies = used.length > 0 ? used : copiesInAny([root, join(root, nodeFolder)]);
  if (!copies.some(({ path }) => !glue || languages[glue.language].sources.test(path)))
    return false;
  const isUpdated = updateGlue(copies, file);
  if (!isUpdated && used.length > 0)
    throw new BadInput(`${file} is there already, and its glue is up to date`);
  return isUpdated;
}
