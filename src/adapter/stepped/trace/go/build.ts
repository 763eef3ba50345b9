/**
 * Builds a traced copy of a Go node through an overlay. The adapter's `build` is not run, because
 * it would replace the program that a hunt is using.
 *
 * An overlay is Go's mechanism for compiling edited copies of files. The edits add probes: calls
 * that report which lines ran, and which changed a node's state.
 */

import { readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { invocation as commandInvocation } from '#packages/core/invocation';
import { overlayFlag, shimFiles } from '../../../go/overlay.ts';
import { listPackages } from '../../../go/packages.ts';
import { GoFailure, go, goEnvironment, type Invocation } from '../../../go/toolchain.ts';
import { nodeOverlay } from '../../go/build.ts';
import { commandVariable } from '../command.ts';
import { instrumentedFiles, isTraced, tracerFiles, tracerNames } from './sources.ts';

interface Command {
  readonly cwd: string;
  readonly words: readonly string[];
}

/** How the untraced program was built. */
interface Original {
  /**
   * The binary's position among the command's words. It is undefined if a script or `go run` hides
   * it.
   */
  readonly position?: number;
  /**
   * Whether the binary was built from a list of files. Such a list compiles as the newest Go,
   * whereas a package compiles as the version in its `go.mod`.
   */
  readonly isFileList: boolean;
  readonly settings: Readonly<Record<string, string>>;
}

async function originalOf({ cwd, words }: Command, invocation: Invocation): Promise<Original> {
  for (const [position, word] of words.entries()) {
    const path = resolve(cwd, word);
    if (!statSync(path, { throwIfNoEntry: false })?.isFile()) continue;
    const info = await go(['version', '-m', path], invocation).catch(() => '');
    if (info === '') continue;
    const settings = [...info.matchAll(/^\tbuild\t([^=]+)=(.*)/gm)].map(([, name, value = '']) => [
      name,
      value.startsWith('"') ? JSON.parse(value) : value,
    ]);
    const isFileList = info.includes('\tpath\tcommand-line-arguments');
    return { position, isFileList, settings: Object.fromEntries(settings) };
  }
  return { isFileList: true, settings: {} };
}

/** Builds the traced binary at `output`, and returns the import paths of the traced packages. */
async function build(
  { isFileList, settings }: Original,
  output: string,
  base: Invocation,
): Promise<string[]> {
  const environment = await goEnvironment(base);
  // Warnings are dropped, because the ordinary build has already given them.
  const overlay = nodeOverlay(base.cwd, environment, () => undefined);
  const { CGO_ENABLED = environment.CGO_ENABLED, GOEXPERIMENT = '', '-tags': tags } = settings;
  const env = { ...base.env, ...overlay.variables, CGO_ENABLED, GOEXPERIMENT };
  const invocation = { ...base, env };
  const flags = ['-buildvcs=false', '-trimpath=false', ...(tags ? [`-tags=${tags}`] : [])];
  const names = readdirSync(base.cwd).filter((name) => /^[^._].*(?<!_test)\.go$/.test(name));
  const all = await listPackages([...flags, ...(isFileList ? names : ['.'])], invocation);
  const packages = all.filter((one) => isTraced(one, environment));
  const main = packages.filter(({ Name }) => Name === 'main');
  const hooked = new Map([...overlay.files, ...main.flatMap((one) => [...tracerFiles(one)])]);
  const probed = await instrumentedFiles(packages, hooked, invocation);
  const placed = await shimFiles(packages, probed, environment, invocation);
  flags.push(
    overlayFlag(new Map([...hooked, ...placed])),
    `-ldflags=-w ${settings['-ldflags'] ?? ''}`,
  );
  const targets = isFileList ? new Set([...names, ...tracerNames]) : ['.'];
  await go(['build', ...flags, '-o', output, ...targets], invocation);
  return packages.map(({ ImportPath }) => ImportPath);
}

/**
 * Builds a Go program with probes into `scratch`. `folder` is the real path of the main package.
 * Returns the environment variables of the traced run.
 */
export async function buildTracedGo(
  command: Command,
  folder: string,
  scratch: string,
): Promise<Record<string, string>> {
  const invocation = { cwd: folder, env: { PWD: folder }, signal: commandInvocation().signal };
  const output = join(scratch, 'node');
  const original = await originalOf(command, invocation);
  const packages = await build(original, output, invocation).catch((error: unknown) => {
    if (!(error instanceof GoFailure)) throw error;
    throw new Error(`the traced build failed: ${/^[^#\n].*/m.exec(error.output)?.[0]}`);
  });
  const { position } = original;
  const words = position === undefined ? [output] : command.words.with(position, output);
  return { [commandVariable]: JSON.stringify(words), DISSENT_TRACE_PACKAGES: packages.join(' ') };
}
