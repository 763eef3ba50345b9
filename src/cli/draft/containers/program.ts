/** Finds the program of the project that a container runs, and its arguments. */

import { basename, dirname, extname, posix, relative, resolve } from 'node:path';
import { type Candidate, type Tree, tableAt, tableIn } from '../toolchain.ts';
import { type Container, textAt } from './compose.ts';
import { type Image, kindOf, originOf } from './dockerfile.ts';
import { type Launch, unwrapped } from './shell.ts';

export interface Program extends Launch {
  /** `words` are its arguments. */
  readonly candidate: Candidate;
}

interface Search {
  readonly tree: Tree;
  /** The most likely first. */
  readonly candidates: readonly Candidate[];
  readonly container: Container;
}

type Match = readonly [Candidate | undefined, args: readonly string[]];

const stemOf = (path: string): string => basename(path, extname(path));

const after = (words: readonly string[], ...flags: readonly string[]): string | undefined =>
  words.find((_, i) => flags.includes(words[i - 1] ?? ''));

/** Whether the image has any of the project's files, as a database beside the nodes does not. */
export const isOwn = ({ copies }: Image): boolean => copies.length > 0;

const stagesOf = (image: Image): readonly Image[] => [
  image,
  ...[...new Set(image.copies.flatMap(({ stage }) => stage ?? []))].flatMap(stagesOf),
];

function goPackage(
  { tree, candidates }: Search,
  image: Image,
  path: string,
): Candidate | undefined {
  const folder = path.endsWith('.go') ? dirname(path) : path;
  const own = relative(tree.root, originOf(image, folder) ?? resolve(tree.root, folder)) || '.';
  return candidates.find(({ source }) => source.endsWith('.go') && dirname(source) === own);
}

const executableOf = ({ words: [first = ''] }: Candidate): string => basename(first);

/** By the name under which it was built, since `COPY` may rename it. */
function binary(search: Search, path: string): Candidate | undefined {
  const { candidates, container } = search;
  const copy = container.copies.find(({ to }) => basename(to) === basename(path));
  const name = basename(copy?.from ?? path);
  const built = stagesOf(container).flatMap((stage) =>
    stage.runs
      .filter((words) => words.includes('go') && basename(after(words, '-o') ?? '') === name)
      .flatMap((words) => {
        const last = words.at(-2) === '-o' ? words.at(-3) : words.at(-1);
        return (
          goPackage(search, stage, /^(?:build$|-)/.test(last ?? '') ? '.' : (last ?? '')) ?? []
        );
      }),
  );
  return built[0] ?? candidates.find((one) => executableOf(one) === name);
}

/** A compiled file has the name of its source. */
function script({ tree, candidates, container }: Search, words: readonly string[]): Match {
  const [interpreter = '', ...rest] = words;
  const at = rest.findIndex((word) => /\.(?:py|rb|[cm]?[jt]s)$/.test(word));
  const [path = '', ...args] = at < 0 ? [] : rest.slice(at);
  const origin = originOf(container, path);
  const source = origin === undefined ? undefined : relative(tree.root, origin);
  const known =
    candidates.find((one) => one.source === source) ??
    candidates.find(
      (one) => !tree.files.includes(source ?? '') && stemOf(one.source) === stemOf(path),
    );
  // Python's `-m` would put another folder on the path of imports.
  if ((known && !path.endsWith('.py')) || source === undefined) return [known, args];
  const like = known ?? candidates.find((one) => extname(one.source) === extname(source));
  const program = like?.words[0] ?? basename(interpreter).replace(/^python.*/, 'python3');
  return [{ ...like, source, words: [program, source] }, args];
}

/** Also a web server, such as uvicorn, whose first argument names the module. */
function pythonModule({ candidates }: Search, module: string, args: readonly string[]): Match {
  const application = args.find((word) => /^[\w.]+:[A-Za-z_]/.test(word))?.split(':')[0];
  const endsWith = (name: string) => (one: Candidate) =>
    `/${one.source.replace(/(?:\/__main__)?\.py$/, '')}`.endsWith(`/${name.replaceAll('.', '/')}`);
  const own = candidates.find(endsWith(module));
  if (own) return [own, args];
  const host = candidates.find(
    application ? endsWith(application) : (one) => one.args !== undefined,
  );
  const [interpreter = 'python3'] = host?.words ?? [];
  return [host && { ...host, words: [interpreter, '-m', module] }, args];
}

function javaMain({ candidates }: Search, rest: readonly string[]): Match {
  const at = rest.findIndex(
    (word, i) =>
      !word.startsWith('-') && !/^-(?:cp|classpath|-class-path)$/.test(rest[i - 1] ?? ''),
  );
  const named = candidates.find(({ words }) => words.at(-1) === rest[at]);
  const main = named ?? (rest.includes('-jar') ? candidates[0] : undefined);
  const properties = rest.slice(0, at).filter((word) => word.startsWith('-D'));
  // System properties must precede the class, and may differ between nodes.
  return main === undefined
    ? [undefined, []]
    : [
        { ...main, words: main.words.slice(0, -1) },
        [...properties, ...main.words.slice(-1), ...rest.slice(at + 1)],
      ];
}

function matchOf(search: Search, words: readonly string[]): Match {
  const { candidates, container } = search;
  const [first = '', ...rest] = words;
  const tool = basename(first);
  if (tool === 'go' && rest[0] === 'run') {
    const paths = rest.slice(1).filter((word) => !word.startsWith('-'));
    const last = rest.findLast((word) => word.endsWith('.go')) ?? paths[0] ?? '.';
    return [goPackage(search, container, last), rest.slice(rest.indexOf(last) + 1)];
  }
  if (tool === 'cargo') {
    const name = after(rest, '--bin', '--example') ?? after(rest, '-p', '--package');
    const args = rest.includes('--') ? rest.slice(rest.indexOf('--') + 1) : [];
    return [candidates.find((one) => executableOf(one) === name) ?? candidates[0], args];
  }
  if (/^(?:uv|poetry|pipenv)$/.test(tool)) return matchOf(search, rest.slice(1));
  if (tool === 'java') return javaMain(search, rest);
  if (/^(?:uvicorn|gunicorn|hypercorn|flask)$/.test(tool)) return pythonModule(search, tool, rest);
  const module = rest.indexOf('-m');
  if (tool.startsWith('python') && module >= 0 && !rest.slice(0, module).join().includes('.py'))
    return pythonModule(search, rest[module + 1] ?? '', rest.slice(module + 2));
  const compiled = binary(search, first);
  if (compiled && !/\.(?:py|[cm]?[jt]s)$/.test(compiled.source)) return [compiled, rest];
  if (/^(?:python[\d.]*|node|nodemon|tsx|ts-node|ruby)$/.test(tool)) return script(search, words);
  const isInProject = originOf(container, posix.resolve(container.workdir, first)) !== undefined;
  return isInProject
    ? script(search, [first.endsWith('.py') ? 'python3' : 'node', ...words])
    : [undefined, []];
}

/** `npm start` as the command that it runs. */
function withoutNpm(tree: Tree, launch: Launch): Launch {
  const [tool = '', ...rest] = launch.words;
  const [name = '', ...args] = rest.filter((word) => word !== 'run' && word !== '--');
  const line = tableAt(tableIn(tree, 'package.json'), 'scripts')[name];
  return /^(?:npm|pnpm|yarn)$/.test(tool) && typeof line === 'string'
    ? { ...launch, words: ['sh', '-c', `${line} "$@"`, name, ...args] }
    : launch;
}

/** Undefined if the container runs something else. */
export function programOf(search: Search): Program | undefined {
  const { tree, container } = search;
  if (!isOwn(container)) return undefined;
  const scriptAt = (path: string): string | undefined => {
    const onPath = container.copies.find(({ to }) => basename(to) === path)?.to;
    const file = originOf(container, path) ?? originOf(container, onPath ?? path);
    return file !== undefined && kindOf(file) === 'file' ? textAt(file) : undefined;
  };
  const { entrypoint, cmd, env, hosts } = container;
  const start = { words: [...entrypoint, ...cmd], env: { HOSTNAME: hosts[0] ?? '', ...env } };
  const launch = unwrapped(withoutNpm(tree, unwrapped(start, scriptAt)), scriptAt);
  const [candidate, words] = matchOf(search, launch.words);
  const { HOSTNAME: _, ...own } = launch.env;
  return candidate && { ...launch, candidate, words, env: 'HOSTNAME' in env ? launch.env : own };
}
