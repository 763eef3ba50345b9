/**
 * Makes the `go` commands in the `build` of a stepped or async node apply Dissent's overlay. An
 * overlay is Go's mechanism for compiling edited copies of files without changing the originals.
 */

import fs, { existsSync, readFileSync, realpathSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';
import { BadInput, Interrupted, Undecided } from '#packages/core/errors';
import { type Edits, editedFiles } from '../../../sim/runtime/go/overlay/edits.ts';
import { goReleases } from '../../../sim/runtime/go/overlay/standard-library.ts';
import { overlayFlag } from '../../go/overlay.ts';
import { type GoEnvironment, goEnvironment, overlayableRoot } from '../../go/toolchain.ts';
import { courseEdits, labFiles } from './courses.ts';
import { preemptionSource } from './preemption.ts';
import { globalRandomEdits, runtimeEdits, runtimeSource } from './runtime.ts';

type File = readonly [path: string, text: string];

/**
 * The oldest supported Go release. It is the first with `testing/synctest`, which the glue uses
 * when it has no overlay.
 */
const oldestMinor = 25;

const minorOf = (version: string): number => Number(/go1\.(\d+)/.exec(version)?.[1]);

/**
 * Returns the edited files of Go's runtime. If the edits do not fit the toolchain, it warns and
 * returns none. Throws BadInput for a toolchain that is too old.
 */
export function runtimeFiles(
  version: string,
  root: string,
  warn: (text: string) => void,
  more: Edits = {},
): File[] {
  const minor = minorOf(version);
  const next = `next: install Go ${goReleases.join(' or ')}, or set GOTOOLCHAIN=go${goReleases[0]}.0`;
  if (minor < oldestMinor) throw new BadInput(`${version} is too old for an async node.\n${next}`);
  const pathOf = (path: string): string => join(root, 'src', path);
  try {
    if (!goReleases.includes(`1.${minor}`)) throw new Undecided('it is for other releases');
    const read = (path: string): string => readFileSync(pathOf(path), 'utf8');
    const edited = editedFiles(
      { ...runtimeEdits, ...more },
      read,
      (reason) => new Undecided(reason),
    );
    const files: File[] = [
      ...edited,
      ['runtime/dissent.go', runtimeSource],
      ['runtime/dissent_preemption.go', preemptionSource],
    ];
    return files.map(([path, text]) => [pathOf(path), text]);
  } catch (error) {
    if (!(error instanceof Undecided)) throw error;
    warn(
      `Dissent's runtime overlay does not fit ${version}: ${error.message}. The node runs on Go's own scheduler, so hunts are slower and find less (docs/sdk-go.md#the-build).\n${next}`,
    );
    return [];
  }
}

/**
 * Returns the runtime files for a stepped node. It never warns or throws, because such a node also
 * runs without the overlay, and a hunt says so if that costs time.
 */
const steppedFiles = (folder: string, version: string, root: string): File[] =>
  minorOf(version) >= oldestMinor
    ? runtimeFiles(version, root, () => undefined, courseEdits(folder))
    : [];

/**
 * Returns the overlay that the glue in `folder` needs, and the environment variables that select
 * its toolchain.
 */
export function nodeOverlay(
  folder: string,
  environment: GoEnvironment,
  warn: (text: string) => void,
): { files: File[]; variables: Record<string, string> } {
  const has = (name: string): boolean => existsSync(join(folder, name));
  const GOROOT = overlayableRoot(environment);
  const files = [
    ...(has('dissent_async.go')
      ? runtimeFiles(environment.GOVERSION, GOROOT, warn, {
          ...globalRandomEdits,
          ...courseEdits(folder),
        })
      : steppedFiles(folder, environment.GOVERSION, GOROOT)),
    ...(has('dissent_lab.go') ? labFiles(folder) : []),
  ];
  const PATH = [join(GOROOT, 'bin'), process.env['PATH']].join(delimiter);
  return { files, variables: { GOROOT, GOTOOLCHAIN: 'local', PATH } };
}

/**
 * Returns the folder of the first file with this name, in `folder` or up to three levels below it.
 */
function folderOf(name: string, folder: string): string | undefined {
  const [path] = fs.globSync(`{.,*,*/*,*/*/*}/${name}`, {
    cwd: folder,
    exclude: (one) => basename(one) === 'node_modules',
  });
  return path && join(folder, dirname(path));
}

/**
 * Returns the environment variables with which `go build` uses the overlay. There are none if no
 * glue needs an overlay.
 */
export async function goBuildVariables(
  folder: string,
  warn: (text: string) => void,
): Promise<Record<string, string>> {
  // Symbolic links are resolved, because Go compares the paths of an overlay as text.
  const PWD = realpathSync(folder);
  const async = folderOf('dissent_async.go', PWD);
  const cwd = async ?? folderOf('dissent.go', PWD);
  if (cwd === undefined) return {};
  const environment = await goEnvironment({ cwd }).catch((error: unknown) => {
    // A missing Go is no error for a stepped node, whose build may bring its own toolchain.
    if (async || error instanceof Interrupted) throw error;
  });
  if (environment === undefined) return {};
  const { files, variables } = nodeOverlay(cwd, environment, warn);
  if (files.length === 0 && !async) return {};
  return { PWD, ...variables, GOFLAGS: `${environment.GOFLAGS} "${overlayFlag(new Map(files))}"` };
}
