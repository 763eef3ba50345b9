/** What a Dockerfile says about its image, without building it. */

import { statSync } from 'node:fs';
import { basename, join, posix } from 'node:path';
import type * as DockerfileAst from 'dockerfile-ast';
import { requirePackage } from '#packages/core/require-package';
import { assignments, commandsIn, expanded, shellWords, type Variables } from './shell.ts';

/** A file or folder that is copied or mounted. */
export interface Copy {
  /** An absolute path on this machine, or in `stage`. */
  readonly from: string;
  readonly to: string;
  readonly stage?: Image;
}

export interface Image {
  readonly entrypoint: readonly string[];
  readonly cmd: readonly string[];
  readonly env: Variables;
  readonly workdir: string;
  readonly ports: readonly number[];
  readonly volumes: readonly string[];
  /** The latest first. */
  readonly copies: readonly Copy[];
  /** The words of each command of `RUN`. */
  readonly runs: readonly (readonly string[])[];
}

export const emptyImage: Image = {
  entrypoint: [],
  cmd: [],
  env: {},
  workdir: '/',
  ports: [],
  volumes: [],
  copies: [],
  runs: [],
};

export const kindOf = (path: string): 'file' | 'folder' | undefined => {
  try {
    const stats = statSync(path);
    return stats.isDirectory() ? 'folder' : stats.isFile() ? 'file' : undefined;
  } catch {
    return undefined;
  }
};

/** The rest of the path, if it is the folder or lies below it. */
export function below(folder: string, path: string): string | undefined {
  const rest = posix.relative(folder, path);
  return rest === '..' || rest.startsWith('../') ? undefined : rest;
}

/** The file or folder on this machine that the image has at this path. */
export function originOf(image: Image, path: string): string | undefined {
  for (const { from, to, stage } of image.copies) {
    const rest = below(to, posix.resolve(image.workdir, path));
    if (rest === undefined) continue;
    const found = stage ? originOf(stage, posix.join(from, rest)) : join(from, rest);
    if (found !== undefined && kindOf(found)) return found;
  }
  return undefined;
}

function jsonWords(text: string): readonly string[] | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return Array.isArray(value) ? value.map(String) : undefined;
  } catch {
    return undefined;
  }
}

export interface Build {
  /** An absolute path. */
  readonly context: string;
  readonly target?: string | undefined;
  readonly args?: Variables;
}

/** A source may be a folder, whose contents are copied, or a file or pattern within one. */
function copiesOf(
  paths: readonly string[],
  { workdir }: Image,
  context: string,
  stage: Image | undefined,
): readonly Copy[] {
  const to = posix.resolve(workdir, paths.at(-1) ?? '.');
  return paths.slice(0, -1).flatMap((path) => {
    const source = path.replace(/[^/]*\*[^/]*$/, '');
    const from = stage ? posix.resolve('/', source) : join(context, source);
    const within = stage || kindOf(from) === 'file' ? [posix.join(to, basename(from))] : [];
    return [...within, to].map((one) => ({ from, to: one, ...(stage && { stage }) }));
  });
}

function changeOf(
  keyword: string,
  rest: string,
  image: Image,
  words: readonly string[],
): Partial<Image> {
  const command = jsonWords(rest) ?? ['sh', '-c', rest];
  const [name = '', ...value] = words;
  switch (keyword) {
    case 'ENTRYPOINT':
      return { entrypoint: command };
    case 'CMD':
      return { cmd: command };
    case 'WORKDIR':
      return { workdir: posix.resolve(image.workdir, name) };
    case 'VOLUME':
      return { volumes: [...image.volumes, ...words] };
    case 'EXPOSE':
      return { ports: [...image.ports, ...words.map((one) => Number.parseInt(one, 10))] };
    case 'ENV':
      return {
        env: {
          ...image.env,
          ...(name.includes('=') ? assignments(words) : { [name]: value.join(' ') }),
        },
      };
    default:
      return {};
  }
}

interface Instruction {
  readonly keyword: string;
  /** Its arguments without flags, with continued lines joined. */
  readonly rest: string;
  /** The value of `--from`. */
  readonly from: string | undefined;
}

function instructionsIn(text: string): readonly Instruction[] {
  const { DockerfileParser, Copy } = requirePackage('dockerfile-ast') as typeof DockerfileAst;
  return DockerfileParser.parse(text)
    .getInstructions()
    .map((one) => ({
      keyword: one.getKeyword(),
      rest: one.getArgumentsContent() ?? '',
      from: one instanceof Copy ? (one.getFromFlag()?.getValue() ?? undefined) : undefined,
    }));
}

/** Returns the image of the target stage, by default the last. Throws BadInput. */
export function imageOf(text: string, { context, target, args = {} }: Build): Image {
  const stages = new Map<string, Image>();
  let [image, names, defaults, count] = [emptyImage, [] as string[], {} as Variables, 0];
  let isCmdInherited = false;
  for (const { keyword, rest, from } of instructionsIn(text)) {
    const variables = { ...defaults, ...args, ...image.env };
    const filled = expanded(rest, variables);
    const words = jsonWords(filled) ?? shellWords(filled);
    if (keyword === 'FROM') {
      const [base = '', , name] = words.map((word) => word.toLowerCase());
      image = stages.get(base) ?? emptyImage;
      names = [String(count++), ...(name ? [name] : [])];
      isCmdInherited = true;
    } else if (keyword === 'ARG') defaults = { ...defaults, ...assignments(words) };
    else if (keyword === 'RUN')
      image = { ...image, runs: [...image.runs, ...commandsIn(filled).map(shellWords)] };
    else if (keyword === 'COPY' || keyword === 'ADD') {
      const name = from && expanded(from, variables).toLowerCase();
      const stage = name === undefined ? undefined : (stages.get(name) ?? emptyImage);
      // A here-document has no source in the project.
      const copies = rest.startsWith('<<') ? [] : copiesOf(words, image, context, stage);
      image = { ...image, copies: [...copies, ...image.copies] };
    } else image = { ...image, ...changeOf(keyword, rest, image, words) };
    if (keyword === 'CMD') isCmdInherited = false;
    // Docker drops the arguments that were meant for the base image's entry point.
    if (keyword === 'ENTRYPOINT' && isCmdInherited) image = { ...image, cmd: [] };
    for (const name of names) stages.set(name, image);
  }
  return stages.get(target?.toLowerCase() ?? '') ?? image;
}
