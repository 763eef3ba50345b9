/**
 * Builds the Go server of an adapter: as WebAssembly for the simulator, or natively. Go's own cache
 * does the incremental work.
 */

import {
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs';
import { join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { shims as builtinShims } from '../../sim/runtime/go/overlay/shims.ts';
import { standardOverlay } from '../../sim/runtime/go/overlay/standard-library.ts';
import type { ModuleBuild } from '../../system-kind/simulated-system.ts';
import { lock } from './lock.ts';
import { type Files, overlayFlag, shimFiles, userShims } from './overlay.ts';
import { type GoPackage, listPackages } from './packages.ts';
import { cgoStubs, needsCgo, notBuilt, refusal } from './refusals.ts';
import { describeSource, type GoSource } from './source.ts';
import {
  cachePath,
  digest,
  type GoEnvironment,
  GoFailure,
  go,
  goEnvironment,
  hostTarget,
  type Invocation,
  isDownloaded,
  overlayableRoot,
  temporaryName,
  writeAtomically,
} from './toolchain.ts';

export interface GoBuild extends ModuleBuild {
  /** Never changes: another build has another path. */
  readonly file: string;
  /** The local files that it was built from. */
  readonly inputs: readonly string[];
}

export interface BuildOptions {
  readonly signal?: AbortSignal | undefined;
  /** Called for every download and every compiled package. */
  readonly onProgress?: (text: string) => void;
}

/** As opposed to a local package, a branch or `latest`, which change. */
const isRelease = ({ version = '' }: GoSource): boolean => /^v\d+\.\d+\.\d+/.test(version);

/**
 * A module in the cache that requires the package. Unlike `go install`, this accepts modules with
 * `replace` directives.
 */
async function download(source: GoSource, { signal, onProgress }: BuildOptions): Promise<string> {
  const name = describeSource(source);
  const directory = cachePath('modules', digest(name));
  if (isRelease(source) && existsSync(directory)) return directory;
  const cwd = temporaryName(directory);
  mkdirSync(cwd);
  try {
    const invocation = { cwd, env: { GOWORK: 'off' }, signal };
    await go(['mod', 'init', 'dissent-server'], invocation);
    const onLine = (line: string) => onProgress?.(line.replace(/^go: /, ''));
    await go(['get', name], { ...invocation, onLine });
    const resolved = cachePath('modules', digest(readFileSync(join(cwd, 'go.sum'))));
    const target = isRelease(source) ? directory : resolved;
    if (!existsSync(target)) renameSync(cwd, target);
    return target;
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

function localDirectory({ package: directory }: GoSource): string {
  if (statSync(directory, { throwIfNoEntry: false })?.isDirectory()) return directory;
  throw new BadInput(
    `the Go package ${directory} is not a directory.\nnext: set \`go\` to the directory of package main, relative to the adapter`,
  );
}

/**
 * The invocation that compiles for the simulator, and the standard library's overlay by absolute
 * path.
 */
function simulatedToolchain(environment: GoEnvironment, native: Invocation) {
  const { GOROOT, GOVERSION } = environment;
  const files = standardOverlay(GOVERSION, (path) =>
    readFileSync(join(GOROOT, 'src', path), 'utf8'),
  );
  const root = overlayableRoot(environment);
  const target = { GOOS: 'wasip1', GOARCH: 'wasm', CGO_ENABLED: '0' };
  const env = { ...native.env, ...target, GOROOT: root, GOTOOLCHAIN: 'local' };
  return {
    invocation: { ...native, program: join(root, 'bin', 'go'), env },
    standard: [...files].map(([path, text]) => [join(root, 'src', path), text] as const),
  };
}

const keptMs = 24 * 3_600_000;

/** Runs `build` on a link to the previous output, which Go leaves alone if it is up to date. */
async function output(directory: string, build: (file: string) => Promise<unknown>) {
  const latest = join(directory, 'latest');
  const temporary = temporaryName(latest);
  try {
    if (existsSync(latest)) linkSync(latest, temporary);
    await build(temporary);
    const hash = digest(readFileSync(temporary));
    const file = join(directory, hash);
    if (!existsSync(file)) linkSync(temporary, file);
    renameSync(temporary, latest);
    for (const old of readdirSync(directory).map((name) => join(directory, name))) {
      const changedMs = statSync(old, { throwIfNoEntry: false })?.ctimeMs ?? 0;
      if (old !== file && changedMs < Date.now() - keptMs) rmSync(old, { force: true });
    }
    return { file, hash };
  } finally {
    rmSync(temporary, { force: true });
  }
}

function localInputs(packages: readonly GoPackage[], environment: GoEnvironment): string[] {
  return packages.flatMap(({ Standard, Dir, GoFiles = [], EmbedFiles = [], Module }) =>
    Standard || Dir === undefined || isDownloaded(Dir, environment)
      ? []
      : [...[...GoFiles, ...EmbedFiles].map((file) => join(Dir, file)), Module?.GoMod ?? []].flat(),
  );
}

interface Plan {
  readonly source: GoSource;
  /** Where the outputs are kept. */
  readonly directory: string;
  readonly native: Invocation;
  readonly environment: GoEnvironment;
  /** Undefined for a native build. */
  readonly simulated: ReturnType<typeof simulatedToolchain> | undefined;
  readonly ownShims: Files;
}

async function compile(plan: Plan, { onProgress }: BuildOptions): Promise<GoBuild> {
  const { source, native, environment, simulated } = plan;
  const name = describeSource(source);
  const isLocal = source.version === undefined;
  const invocation = simulated?.invocation ?? native;
  const tags = source.tags.length > 0 ? [`-tags=${source.tags.join(',')}`] : [];
  const args = ['-buildvcs=false', ...tags, isLocal ? '.' : source.package];
  const packages = await listPackages(args, invocation);
  const main = packages.at(-1);
  if (main?.Name !== undefined && main.Name !== 'main') {
    throw new BadInput(
      `${name} is the library ${main.Name}, not a program.\nnext: set \`go\` to a package main`,
    );
  }
  const flags: string[] = [];
  if (simulated !== undefined) {
    const stub = packages.find(({ ImportPath }) => cgoStubs.has(ImportPath));
    if (stub !== undefined) throw needsCgo(name, stub.ImportPath);
    const shims = await shimFiles(packages, plan.ownShims, environment, invocation);
    flags.push('-trimpath', overlayFlag(new Map([...simulated.standard, ...shims])));
  }
  let compiled = 0;
  const onLine = (): void =>
    onProgress?.(`compiled ${++compiled} of at most ${packages.length} packages`);
  const built = await output(plan.directory, (file) =>
    go(['build', '-v', '-o', file, ...flags, ...args], { ...invocation, onLine }),
  ).catch(async (error: unknown) => {
    if (!(error instanceof GoFailure)) throw error;
    throw simulated ? await refusal(name, error, args, native) : notBuilt(name, error);
  });
  const shims = [...plan.ownShims.keys()].map((path) => join(source.shims ?? '', path));
  return {
    ...built,
    toolchain: environment.GOVERSION,
    version: isLocal ? undefined : main?.Module?.Version,
    inputs: [...new Set([...localInputs(packages, environment), ...shims])],
  };
}

/** For a large server, even Go's check that nothing has changed takes seconds. */
async function compileRelease(plan: Plan, options: BuildOptions): Promise<GoBuild> {
  const { directory, environment, simulated, ownShims } = plan;
  const builtin = Object.values(builtinShims).flat();
  const shims = [...builtin.map(({ source }) => source), ...ownShims];
  const record = join(
    directory,
    `${digest(JSON.stringify([environment, simulated?.standard, shims]))}.json`,
  );
  const known: GoBuild | undefined = existsSync(record)
    ? JSON.parse(readFileSync(record, 'utf8'))
    : undefined;
  if (known !== undefined && existsSync(known.file)) return known;
  const build = await compile(plan, options);
  writeAtomically(record, JSON.stringify(build));
  return build;
}

/** The toolchain that replaces the installed one in each world. */
const toolchains = { sim: simulatedToolchain, real: undefined };

/**
 * Throws BadInput for a program that does not build, and Undecided for one that cannot be
 * simulated.
 */
export async function buildGo(
  source: GoSource,
  world: 'sim' | 'real',
  options: BuildOptions = {},
): Promise<GoBuild> {
  const { signal } = options;
  const isLocal = source.version === undefined;
  const directory = cachePath('builds', digest(JSON.stringify([source, world])));
  using _ = await lock(join(directory, 'lock'), signal);
  const cwd = isLocal ? localDirectory(source) : await download(source, options);
  const inherited: Invocation = { cwd, env: isLocal ? {} : { GOWORK: 'off' }, signal };
  const native = { ...inherited, env: { ...inherited.env, ...(await hostTarget(inherited)) } };
  const environment = await goEnvironment(native);
  const simulated = toolchains[world]?.(environment, native);
  const ownShims = userShims(simulated && source.shims);
  const plan = { source, directory, native, environment, simulated, ownShims };
  return await (isRelease(source) ? compileRelease : compile)(plan, options);
}
