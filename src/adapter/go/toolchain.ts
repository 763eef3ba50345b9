/** Runs the user's `go` command, and keeps Dissent's files for it in a cache directory. */

import { createHash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, resolve, sep } from 'node:path';
import { execa } from 'execa';
import { BadInput, HarnessFailure, Interrupted } from '#packages/core/errors';

export const digest = (data: string | Uint8Array): string =>
  createHash('sha256').update(data).digest('hex').slice(0, 16);

export function cachePath(...names: readonly string[]): string {
  const { DISSENT_CACHE, XDG_CACHE_HOME } = process.env;
  const root = DISSENT_CACHE || join(XDG_CACHE_HOME || join(homedir(), '.cache'), 'dissent');
  return resolve(root, 'go', ...names);
}

/** A name beside `path` that no other build uses. */
export function temporaryName(path: string): string {
  mkdirSync(dirname(path), { recursive: true });
  return `${path}.${randomUUID()}`;
}

/** Several builds may share the cache at one time. */
export function writeAtomically(path: string, text: string): void {
  const temporary = temporaryName(path);
  writeFileSync(temporary, text);
  renameSync(temporary, path);
}

/** The path of a file in the cache with these contents. */
export function cachedFile(text: string): string {
  const path = cachePath('overlay', digest(text));
  if (!existsSync(path)) writeAtomically(path, text);
  return path;
}

/** Go refuses overlays in its module cache, but accepts them behind a link to it. */
export function cachedLink(directory: string, name: string): string {
  const path = cachePath('links', name.replaceAll('/', '_'));
  const temporary = temporaryName(path);
  symlinkSync(directory, temporary);
  renameSync(temporary, path);
  return path;
}

export interface Invocation {
  readonly program?: string;
  readonly cwd: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal | undefined;
  /** Receives each line of stderr. */
  readonly onLine?: (line: string) => void;
}

/** `go` exited with an error. */
export class GoFailure extends BadInput {
  readonly output: string;

  constructor(args: readonly string[], output: string) {
    super(`\`go ${args.join(' ')}\` failed:\n${excerpt(output)}`);
    this.output = output;
  }
}

/** The start of Go's errors, indented, without its progress lines. */
export const excerpt = (output: string): string =>
  output
    .split('\n')
    .filter((line) => !/^(go: downloading .*|[\w.~/-]*)$/.test(line))
    .slice(0, 20)
    .map((line) => `    ${line}`)
    .join('\n');

/** Resolves with stdout. */
export async function go(args: readonly string[], invocation: Invocation): Promise<string> {
  const { program = 'go', cwd, env = {}, signal, onLine } = invocation;
  const child = execa(program, args, {
    cwd,
    env,
    reject: false,
    stdin: 'ignore',
    ...(signal && { cancelSignal: signal }),
  });
  const following = async (): Promise<void> => {
    for await (const line of child.iterable({ from: 'stderr' })) onLine?.(line);
  };
  const [result] = await Promise.all([child, following()]);
  if (result.isCanceled || result.signal === 'SIGINT')
    throw new Interrupted('the build was stopped');
  if (result.code === 'ENOENT') {
    throw new HarnessFailure(
      'Go is not installed: there is no program go on PATH.\nnext: install it from https://go.dev/dl',
    );
  }
  if (result.failed) throw new GoFailure(args, result.stderr || (result.shortMessage ?? ''));
  return result.stdout;
}

export type GoEnvironment = Readonly<Record<(typeof variables)[number], string>>;

/** All of them are part of the key of a cached release. */
const variables = [
  'GOVERSION',
  'GOROOT',
  'GOMODCACHE',
  'GOMOD',
  'GOWORK',
  'GOFLAGS',
  'CGO_ENABLED',
  'GOEXPERIMENT',
  'GOAMD64',
  'GOARM64',
  'GOWASM',
  'GOFIPS140',
] as const;

/** Of the toolchain that `go` selects for the module in `cwd`. */
export const goEnvironment = async (invocation: Invocation): Promise<GoEnvironment> =>
  JSON.parse(await go(['env', '-json', ...variables], invocation));

/**
 * Overrides a cross-compiling target from the shell or from `go env -w`, since the server has to
 * run on this machine.
 */
export async function hostTarget(invocation: Invocation): Promise<Record<string, string>> {
  const host = JSON.parse(await go(['env', '-json', 'GOHOSTOS', 'GOHOSTARCH'], invocation));
  return { GOOS: host.GOHOSTOS, GOARCH: host.GOHOSTARCH };
}

export const isDownloaded = (path: string, { GOMODCACHE }: GoEnvironment): boolean =>
  path.startsWith(GOMODCACHE + sep);

/** A GOROOT in which Go accepts an overlay. */
export function overlayableRoot(environment: GoEnvironment): string {
  const { GOROOT } = environment;
  return isDownloaded(GOROOT, environment) ? cachedLink(GOROOT, digest(GOROOT)) : GOROOT;
}
