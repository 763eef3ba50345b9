/** Finds a project's programs, and guesses which of them is the server. */

import {
  accessSync,
  constants,
  type Dirent,
  existsSync,
  readdirSync,
  realpathSync,
  type Stats,
  statSync,
} from 'node:fs';
import { basename, dirname, extname, join, resolve, sep } from 'node:path';
import { upFrom } from '#packages/core/ancestors';
import { systems } from '../../systems/index.ts';
import { cargo } from './cargo.ts';
import { cmake } from './cmake.ts';
import { type Deployment, findDeployment } from './containers/deployment.ts';
import { go } from './go.ts';
import { gradle } from './gradle.ts';
import { type GrpcRequests, grpcRequests } from './grpc.ts';
import { maven } from './maven.ts';
import { type Objection, Sources } from './node-server.ts';
import { npm } from './npm.ts';
import { python } from './python.ts';
import { type Candidate, sourceText, type Toolchain, type Tree } from './toolchain.ts';

export interface Project {
  readonly manifest: string;
  /** Its build system is not supported, so its programs are not known. */
  readonly isUnknown?: true | undefined;
  /** Valid as the name of a system. */
  readonly name: string;
  /** Without a source if the project has no program. */
  readonly server: Omit<Candidate, 'source'> & { readonly source?: string };
  /** The most likely first. */
  readonly others: readonly Candidate[];
  /** Why even the likeliest program is no node's server. */
  readonly objection?: Objection | undefined;
  /** How a Compose file or Dockerfile starts the server. */
  readonly deployment?: Deployment | undefined;
  /** Why such files could not be read. */
  readonly problems?: readonly string[];
  readonly grpc?: GrpcRequests | undefined;
  /** The `.proto` files that define services. */
  readonly protos?: readonly string[];
  /** A source file that seems to serve HTTP's DELETE for keys. */
  readonly deletesIn?: string | undefined;
}

function isReadable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}

function isSkipped(root: string, folder: string): boolean {
  // Java packages may have any name.
  if (/(?:^|\/)src\/main\//.test(folder)) return false;
  return (
    /^(?:target|bazel-.*|build|dist|vendor|node_modules|tests?|testdata|fuzz)$/.test(
      basename(folder),
    ) || ['pyvenv.cfg', 'conda-meta'].some((marker) => existsSync(join(root, folder, marker)))
  );
}

/** Follows symbolic links last, so that a file in the tree is listed once, under its own path. */
function filesIn(root: string, maxDepth = Infinity): string[] {
  const [files, links]: [string[], string[]] = [[], ['.']];
  const seen = new Set(upFrom(realpathSync(root)).slice(1));
  function visit(path: string, real: string, kind: Dirent | Stats): void {
    if (seen.has(real)) return;
    seen.add(real);
    if (kind.isFile()) files.push(path);
    if (!kind.isDirectory()) return;
    if (path !== '.' && (path.split(sep).length >= maxDepth || isSkipped(root, path))) return;
    for (const entry of readdirSync(real, { withFileTypes: true })) {
      if (entry.name.startsWith('.') || !isReadable(join(real, entry.name))) continue;
      if (entry.isSymbolicLink()) links.push(join(path, entry.name));
      else visit(join(path, entry.name), join(real, entry.name), entry);
    }
  }
  for (const path of links) visit(path, realpathSync(join(root, path)), statSync(join(root, path)));
  return files;
}

/** Empty if the folder does not exist yet. */
export const treeAt = (root: string, maxDepth?: number): Tree => ({
  root,
  files: isReadable(`${root}/`) ? filesIn(root, maxDepth) : [],
});

/** Words in the path of an entry point, and how much they suggest a key-value server. */
const hints: readonly (readonly [RegExp, number])[] = [
  [/server|daemon|\bnode\b|replica/, 3],
  [/kv|key.?value|store/, 2],
  [/http|api\b|\brun\b/, 1],
  [/client|\bcli\b|ctl\b|admin|bench|stress|\btest|\btools?\b|\bscripts\b|xtask|\bsim\b/, -6],
  [/example|demo/, -3],
];

function scoreOf({ source, isDeclared, name: program }: Candidate, project: string): number {
  const path = (program ? join(dirname(source), program) : source)
    .replace(/(?<=[a-z])(?=[A-Z])|_/g, '-')
    .toLowerCase();
  const name = basename(path.replace(/(?:\/main)?\.\w+$/, ''));
  const isMain = isDeclared || [project, 'src', 'main'].includes(name);
  const own = name === `${project}d` ? 4 : isMain ? 2.5 : 0;
  return hints.reduce((sum, [words, score]) => sum + (words.test(path) ? score : 0), own);
}

function systemName(given: string): string {
  const name =
    given
      .toLowerCase()
      .match(/[a-z0-9]+/g)
      ?.join('-') ?? 'store';
  return /^\d/.test(name) || systems.has(name) ? `my-${name}` : name;
}

export const nameOfFolder = (root: string): string => systemName(basename(resolve(root)));

const servicesIn = (tree: Tree): string[] =>
  tree.files.filter(
    (file) => file.endsWith('.proto') && /^[ \t]*service\s/m.test(sourceText(tree, file)),
  );

const deleteRoute =
  /["']DELETE(?:["']| \/)|MethodDelete|Method(?:::|\.)DELETE|do_DELETE|@Delete(?:Mapping)?\b|[.[](?:delete|Delete|DELETE)\(["'`]\//;

const deletesKeys = (line: string): boolean =>
  deleteRoute.test(line) && !/\/(?:admin|cluster|member|node|peer)/i.test(line);

const fileWithDeletes = (tree: Tree, { source }: Candidate): string | undefined =>
  tree.files
    .filter((file) => extname(file) === extname(source) && !/client/i.test(file))
    .find((file) => sourceText(tree, file).split('\n').some(deletesKeys));

/** The manifests of other build systems, and sources in languages other than the example's. */
const projectMarker =
  /^(?:src|(?:GNUm|M|m)akefile|meson\.build|rebar\.config|build\.xml|Gemfile|dune-project|deps\.edn|deno\.json)$|\.(?:bazel|sbt|sln|[cf]sproj|cabal|c|cc|cpp|clj|cs|erl|exs?|go|hs|java|kt|ml|py|rb|rs|scala|swift|zig)$/;

function unknownProject(root: string, marker: RegExp): Project | undefined {
  const names = isReadable(root) ? readdirSync(root).sort() : [];
  const manifest = names.find((one) => marker.test(one));
  if (manifest === undefined) return undefined;
  const build = names.some((one) => /makefile$/i.test(one)) ? 'make' : undefined;
  const name = nameOfFolder(root);
  return { manifest, isUnknown: true, name, server: { words: ['./server'], build }, others: [] };
}

/** Prefers the program that a container runs, and then one that passes for a node's server. */
function withCheckedServer(project: Project, tree: Tree): Project {
  const { name, server, others } = project;
  const protos = servicesIn(tree);
  const { source } = server;
  const all = source === undefined ? [] : [{ ...server, source }, ...others];
  const sources = new Sources(tree, all);
  const likeliest = all.find((one) => sources.objectionTo(one) === undefined) ?? all[0];
  const candidates = all.toSorted((a, b) => Number(b === likeliest) - Number(a === likeliest));
  const grpc = protos.length > 0 ? grpcRequests(tree) : undefined;
  const found = findDeployment({ tree, name, candidates, protocol: grpc && 'grpc' });
  const { candidate, nodes = [] } = found.deployment ?? {};
  // One container may run a demo, but several are a cluster, whatever their sources suggest.
  const isDeployed = candidate && (nodes.length > 1 || !sources.objectionTo(candidate));
  const chosen = isDeployed ? candidate : likeliest;
  if (chosen === undefined) return { ...project, problems: found.problems };
  return {
    ...project,
    isUnknown: undefined,
    server: chosen,
    others: candidates.filter((one) => one.source !== chosen.source),
    objection: isDeployed ? undefined : sources.objectionTo(chosen),
    deployment: isDeployed && found.deployment?.isInformative ? found.deployment : undefined,
    problems: found.problems,
    deletesIn: fileWithDeletes(tree, chosen),
    protos,
    grpc,
  };
}

function inspect(root: string, toolchains: readonly Toolchain[]): Project | undefined {
  let files: readonly string[] | undefined;
  let library: Project | undefined;
  for (const toolchain of toolchains) {
    const manifest = toolchain.manifests.find((one) => existsSync(join(root, one)));
    if (manifest === undefined) continue;
    files ??= filesIn(root);
    if (toolchain.isProject?.({ root, files }) === false) continue;
    const found = toolchain.inspect({ root, files });
    const name = systemName(typeof found.name === 'string' ? found.name : basename(resolve(root)));
    const [server, ...others] = found.candidates.toSorted(
      (a, b) =>
        scoreOf(b, name) - scoreOf(a, name) ||
        a.source.length - b.source.length ||
        a.source.localeCompare(b.source, 'en'),
    );
    if (server !== undefined) return { manifest, name, server, others };
    library ??= { manifest, name, server: toolchain.placeholder, others };
  }
  return library;
}

const allToolchains = [cargo, go, maven, gradle, cmake, python, npm];

/** One list for each build system. */
export const manifestNames = allToolchains.map(({ manifests }) => manifests);

/**
 * Undefined if the folder holds no project. Throws BadInput for a manifest that cannot be parsed.
 */
export function inspectProject(root: string): Project | undefined {
  const project = inspect(root, allToolchains) ?? unknownProject(root, projectMarker);
  if (project) return withCheckedServer(project, treeAt(root));
  // Scripts in a subfolder need no manifest.
  const composed = unknownProject(root, /compose\.ya?ml$/);
  const checked = composed && withCheckedServer(composed, treeAt(root));
  return checked?.deployment && checked;
}

/**
 * For `--command`. Scripts run its adapter unedited, so a further build system must not start to
 * change its `build`, `peers` and `world`, and it gets no further operation.
 */
export function inspectForCommand(root: string): Project | undefined {
  const project = inspect(root, [cargo, go, maven, python]);
  return project && { ...project, protos: servicesIn(treeAt(root)) };
}
