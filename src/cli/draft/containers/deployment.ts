/** Finds the Compose file or Dockerfile that runs a project's nodes. */

import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, extname, join, relative, resolve } from 'node:path';
import { upToShared } from '#packages/core/ancestors';
import { BadInput } from '#packages/core/errors';
import { type Candidate, sourceText, type Tree } from '../toolchain.ts';
import { type Addresses, addressesOf } from './addresses.ts';
import { type Container, containerOf, containersOf, textAt } from './compose.ts';
import { composeProject, profilesOf } from './compose-config.ts';
import { type Image, imageOf, kindOf } from './dockerfile.ts';
import { fieldsOf } from './fields.ts';
import { isOwn, type Program, programOf } from './program.ts';
import { configFile, type Place, settingsOf } from './settings.ts';
import { unevaluatedIn } from './shell.ts';

export interface Deployment {
  /** Its path relative to the project, and its profile if it needs one. */
  readonly file: string;
  readonly candidate: Candidate;
  /** The services that are nodes. With only one, their identities and peers are not known. */
  readonly nodes: readonly string[];
  /** The services that run other programs of the project. */
  readonly omitted: readonly string[];
  /** Whether it tells more than which program to run. */
  readonly isInformative: boolean;
  readonly fields: Readonly<Record<string, unknown>>;
  readonly addresses: Addresses;
  /** What the draft could not evaluate or had to guess, each as the text of a TODO. */
  readonly todos: readonly string[];
}

export interface Sought {
  readonly tree: Tree;
  readonly name: string;
  /** The most likely first. */
  readonly candidates: readonly Candidate[];
  readonly protocol?: 'grpc' | undefined;
}

const composeFile = /^(?!.*\.override\.)(?:.*[._-])?compose(?:[._-].*)?\.ya?ml$/i;
const dockerfile = /^(?:.*\.)?(?:docker|container)file(?:[._-](?!.*ignore$).*)?$/i;

/** The project, and the folders above it in its repository. */
function foldersAround(root: string): readonly string[] {
  const all = upToShared(root);
  const top = all.findIndex((folder) => existsSync(join(folder, '.git')));
  return top < 0 ? [root] : all.slice(0, top + 1);
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder).map((name) => join(folder, name));
  } catch {
    return [];
  }
}

/** With dot folders, which the tree omits. The usual names come first. */
function containerFiles({ root, files }: Tree, around: readonly string[]): readonly string[] {
  const top = around.flatMap(namesIn);
  const folders = top.filter((one) =>
    /^(?:\.(?!git$|devcontainer)|docker|deploy|build$)/.test(basename(one)),
  );
  const rank = (file: string): number =>
    relative(root, file).split('/').length +
    (basename(file).split(/(?<!docker)[._-]/).length > 2 ? 10 : 0);
  return [
    ...new Set([...files.map((one) => resolve(root, one)), ...top, ...folders.flatMap(namesIn)]),
  ]
    .filter((one) => [composeFile, dockerfile].some((name) => name.test(basename(one))))
    .filter((one) => kindOf(one) === 'file')
    .sort((a, b) => rank(a) - rank(b) || a.length - b.length || a.localeCompare(b, 'en'));
}

/** Its context is not declared, so it is the nearest folder that has a manifest or the project. */
function imageAt(file: string, root: string, target?: string): Image {
  const isContext = namesIn(dirname(file)).some((one) => /\.(?:mod|toml|json|py|xml)$/.test(one));
  return imageOf(textAt(file), { context: isContext ? dirname(file) : root, target });
}

/** Whether a Compose file means the project by an image that it does not build. */
function isOwnImage(image: string, { tree, name }: Sought): boolean {
  const letters = (text: string): string => text.toLowerCase().replace(/[^a-z0-9]/g, '');
  const own = basename(image).replace(/[:@].*/, '');
  const isSimilar = [name, basename(tree.root)]
    .map(letters)
    .some((one) => one.includes(letters(own)) || letters(own).includes(one));
  const tagged = new RegExp(`(?:-t|--tag)[ =]["']?(?:\\S*/)?${RegExp.escape(own)}(?![\\w-])`);
  return (
    isSimilar ||
    /raft|paxos/i.test(own) ||
    tree.files.some(
      (one) => /(?:\.(?:md|sh|ya?ml)|file)$/i.test(one) && tagged.test(sourceText(tree, one)),
    )
  );
}

const namedFiles = (tree: Tree, { source }: Candidate): readonly string[] =>
  tree.files
    .filter((file) => extname(file) === extname(source))
    .flatMap((file) => sourceText(tree, file).match(/(?<=["'`])[\w.][\w./-]*(?=["'`])/g) ?? [])
    .filter(
      (name) =>
        configFile.test(name) &&
        /conf|cluster|peer|node|host|setting|server/i.test(name) &&
        !name.includes('..'),
    );

type Running = Program & { readonly container: Container };

const toolName = /client|bench|load|\bcli\b|ctl\b|\bui\b|dashboard|frontend/i;

/**
 * A service with `test` in its name is a tool beside nodes, but may be a node of a test cluster.
 */
function withoutTools(containers: readonly Container[]): readonly Container[] {
  const own = containers.filter((one) => isOwn(one) && !toolName.test(one.name));
  const plain = own.filter(({ name }) => !/test/i.test(name));
  return plain.length > 1 || own.length - plain.length < 2 ? plain : own;
}

function todosOf(running: Running): readonly string[] {
  const { container, words, env, isConditional, earlier = [] } = running;
  const unevaluated = [...words, ...Object.values(env)].flatMap(unevaluatedIn);
  return [
    ...container.todos,
    ...unevaluated.map((one) => `a value or placeholder for ${one}, which only a shell evaluates`),
    ...earlier.map((one) => `check whether a node needs \`${one}\`, which its script runs first`),
    ...(isConditional
      ? ['check the command: the conditions of its script were not evaluated']
      : []),
  ];
}

/** Dissent's limit for a cluster. */
const maxNodes = 25;

function deploymentOf(
  file: string,
  containers: readonly Container[],
  sought: Sought,
  repository: string,
): Deployment | undefined {
  const { tree, candidates, protocol } = sought;
  const running = containers.flatMap((container): Running[] => {
    const program = programOf({ tree, candidates, container });
    return program ? [{ ...program, container }] : [];
  });
  const [nodes = [], ...others] = [
    ...Map.groupBy(running, (one) => one.candidate.source).values(),
  ].sort((a, b) => b.length - a.length);
  const candidate = nodes[0]?.candidate;
  if (candidate === undefined || nodes.length > maxNodes) return undefined;
  const place: Place = { root: tree.root, repository, named: namedFiles(tree, candidate) };
  const settings = nodes.map((one) => {
    const own = settingsOf(one.container, one, place);
    return { ...own, env: { ...candidate.env, ...own.env } };
  });
  const addresses = addressesOf(settings, protocol);
  // A node may run in its data directory.
  const program = candidate.words
    .map((word) => word.replaceAll('{', '{lbrace}'))
    .map((word, i, all) => (all[i - 1] === '-cp' ? word.replace(/^|:/g, '$&{home}/') : word));
  return {
    file,
    candidate,
    nodes: nodes.map(({ container }) => container.name),
    omitted: others.flat().map(({ container }) => container.name),
    isInformative: nodes.length > 1 || settings.some((one) => one.settings.length > 0),
    fields: fieldsOf(program, settings, addresses),
    addresses,
    todos: [
      ...new Set([
        ...nodes.flatMap(todosOf),
        ...settings
          .flatMap(({ fixedPaths }) => fixedPaths)
          .map((path) => `the arguments or \`env\` that move its volume ${path} to {dir}`),
      ]),
    ],
  };
}

const whyUnused = (own: readonly Container[]): string => {
  const command = own.slice(0, 1).flatMap(({ entrypoint, cmd }) => [...entrypoint, ...cmd]);
  return own.length > maxNodes
    ? `it has more than ${maxNodes} nodes`
    : `no program of this project was recognized in "${command.join(' ')}"`;
};

/** One way to start the project. */
interface Setup {
  readonly name: string;
  readonly containers: readonly Container[];
  readonly todos: readonly string[];
}

/**
 * Returns what `docker compose up` starts or, if that is no cluster, also what each profile does.
 */
function setupsOf(
  file: string,
  name: string,
  imageNamed: (image: string) => Image | undefined,
): readonly Setup[] {
  const setupOf = (profile?: string): Setup => {
    const { model, unset } = composeProject(file, profile);
    return {
      name: profile === undefined ? name : `${name} (profile ${profile})`,
      containers: withoutTools(containersOf(model, imageNamed)),
      todos: unset.map((one) => `the value of \${${one}}, which is not set and so left empty`),
    };
  };
  const usual = setupOf();
  return usual.containers.length > 1
    ? [usual]
    : [usual, ...profilesOf(file).map((one) => setupOf(one))];
}

/** A cluster is preferred to one container. `problems` are the files that could not be used. */
export function findDeployment(given: Sought): {
  readonly deployment?: Deployment | undefined;
  readonly problems: readonly string[];
} {
  const root = resolve(given.tree.root);
  const sought = { ...given, tree: { ...given.tree, root } };
  const around = foldersAround(root);
  const files = containerFiles(sought.tree, around);
  const dockerfiles = files.filter((file) => !composeFile.test(basename(file)));
  const imageNamed = (image: string): Image | undefined =>
    dockerfiles[0] && isOwnImage(image, sought)
      ? imageAt(dockerfiles[0], root, image.split(':')[1])
      : undefined;
  const problems: string[] = [];
  const found = files.flatMap((file) => {
    try {
      const name = relative(root, file);
      const setups = dockerfiles.includes(file)
        ? [{ name, containers: [containerOf('', {}, imageAt(file, root))], todos: [] }]
        : setupsOf(file, name, imageNamed);
      const deployments = setups.flatMap((setup) => {
        const one = deploymentOf(setup.name, setup.containers, sought, around.at(-1) ?? root);
        return one ? { ...one, todos: [...setup.todos, ...one.todos] } : [];
      });
      const cluster = setups.find(({ containers }) => containers.length > 1);
      if (deployments.length === 0 && cluster) throw new BadInput(whyUnused(cluster.containers));
      return deployments;
    } catch (error) {
      if (!(error instanceof BadInput)) throw error;
      problems.push(`${relative(root, file)} was not used: ${error.message}`);
      return [];
    }
  });
  const size = ({ nodes }: Deployment): number => Math.min(nodes.length, 3);
  const rank = ({ candidate, isInformative }: Deployment): number =>
    2 * Number(candidate.source === given.candidates[0]?.source) + Number(isInformative);
  const [best, ...others] = found.toSorted((a, b) => size(b) - size(a) || rank(b) - rank(a));
  const alternatives = others
    .filter(({ nodes }) => nodes.length > 1)
    .map(({ file }) => `check that you mean this cluster, and not that of ${file}`);
  return { deployment: best && { ...best, todos: [...alternatives, ...best.todos] }, problems };
}
