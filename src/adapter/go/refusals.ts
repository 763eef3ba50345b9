/** Why a Go program was not built. */

import { BadInput, Undecided } from '#packages/core/errors';
import { type GoPackage, listPackages } from './packages.ts';
import { excerpt, type GoFailure, go, type Invocation } from './toolchain.ts';

/** Packages with a stub for builds without cgo compile, and fail only when they are used. */
export const cgoStubs: ReadonlySet<string> = new Set(['github.com/mattn/go-sqlite3']);

export const needsCgo = (name: string, cgo: string): Undecided =>
  new Undecided(
    `${name} cannot be simulated: the package ${cgo} needs cgo.\n` +
      `next: select a pure Go alternative with \`go.tags\`, or run it with --world real`,
  );

/** Tells a program that is broken from one that only cannot be simulated. */
export async function refusal(
  name: string,
  failure: GoFailure,
  args: readonly string[],
  native: Invocation,
): Promise<Error> {
  const withCgo = { ...native, env: { ...native.env, CGO_ENABLED: '1' } };
  const packages = await listPackages(args, withCgo);
  const isNamed = ({ ImportPath }: GoPackage): boolean =>
    failure.output
      .split('\n')
      .some(
        (line) => line === `# ${ImportPath}` || line.includes(` ${ImportPath}: build constraints`),
      );
  const broken = packages.filter(isNamed);
  const cgo = broken.find(({ CgoFiles }) => CgoFiles !== undefined);
  if (cgo !== undefined) return needsCgo(name, cgo.ImportPath);
  const names = broken.map(({ ImportPath }) => ImportPath);
  const compiles = go(['list', '-export', ...args.slice(0, -1), ...names], native).then(
    () => true,
    () => false,
  );
  if (names.length === 0 || !(await compiles)) return notBuilt(name, failure);
  return new Undecided(
    `${name} cannot be simulated: ${names.join(', ')} ${names.length > 1 ? 'do' : 'does'} not compile for WebAssembly:\n${excerpt(failure.output)}\n` +
      `next: add what is missing as a shim (docs/simulate-programs.md#go-servers), or run it with --world real`,
  );
}

export const notBuilt = (name: string, { output }: GoFailure): BadInput =>
  new BadInput(`${name} does not build:\n${excerpt(output)}`);
