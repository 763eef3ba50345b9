/** The interpreter of a Python project, and the command that installs its dependencies. */

import { existsSync } from 'node:fs';
import path, { join, relative, resolve } from 'node:path';
import { upToShared } from '#packages/core/ancestors';
import { shellWord } from '#packages/core/shell-word';
import { has, listOf, readToml, type Table, type Tree, tableAt } from './toolchain.ts';

export const manifest = 'pyproject.toml';

/** Empty if there is none, or if it is unreadable, as a template is. */
export function manifestIn(folder: string): Table {
  try {
    return readToml(join(folder, manifest));
  } catch {
    return {};
  }
}

/** A uv workspace has one lockfile and one environment, at its root. */
function uvRootOf(folder: string): string | undefined {
  const workspace = upToShared(folder).find((root) => {
    const { members, exclude } = tableAt(manifestIn(root), 'tool', 'uv', 'workspace');
    const isIn = (globs: unknown): boolean =>
      listOf(globs).some((glob) =>
        path.matchesGlob(relative(root, folder), relative(root, resolve(root, String(glob)))),
      );
    return root === folder ? members !== undefined : isIn(members) && !isIn(exclude);
  });
  const usesUv =
    existsSync(join(folder, 'uv.lock')) ||
    ('uv' in tableAt(manifestIn(folder), 'tool') && !existsSync(join(folder, 'poetry.lock')));
  return workspace ?? (usesUv ? folder : undefined);
}

/** For each import that only extras provide, the first of them: others may conflict with it. */
function extrasFor(fields: Table, program: string): readonly string[] {
  const extras = Object.entries(tableAt(fields, 'project', 'optional-dependencies'));
  const needed = [...program.matchAll(/^(?:import|from) (\w+)/gm)].flatMap(([, module]) => {
    const provides = (requirements: unknown): boolean =>
      listOf(requirements).some(
        (one) => /^[\w-]*/.exec(String(one))?.[0].toLowerCase().replaceAll('-', '_') === module,
      );
    if (provides(tableAt(fields, 'project')['dependencies'])) return [];
    return extras.find(([, requirements]) => provides(requirements))?.[0] ?? [];
  });
  return [...new Set(needed)];
}

/** Poetry fails to install a project whose package or readme is missing. */
function isInstallable(tree: Tree): boolean {
  const fields = manifestIn(tree.root);
  const { name, packages, readme } = {
    ...tableAt(fields, 'tool', 'poetry'),
    ...tableAt(fields, 'project'),
  };
  const module = String(name)
    .toLowerCase()
    .replace(/[-_.]+/g, '_');
  const isModule = (file: string): boolean =>
    file.endsWith('.py') && file.replace(/^src\//, '').split(/[/.]/)[0] === module;
  return (
    (packages !== undefined || tree.files.some(isModule)) &&
    [readme].flat().every((file) => typeof file !== 'string' || has(tree, file))
  );
}

/**
 * Poetry chooses a Python that the project allows. Its own environment is in its cache, whose path
 * differs between machines.
 */
const poetryInstall = (tree: Tree): string =>
  `(test -d .venv || poetry run python -m venv .venv) && VIRTUAL_ENV="$PWD"/.venv poetry install${isInstallable(tree) ? '' : ' --no-root'} --compile`;

/**
 * `project`: the folder of a manifest, relative to the root. `program`: the text of the entry
 * point. Unlike pip, uv and Poetry write bytecode only on request. Without it, each simulated node
 * compiles all its imports in every test.
 */
export function environmentOf(
  tree: Tree,
  project: string,
  program: string,
): { interpreter: string; build?: string } {
  const folder = resolve(tree.root, project);
  const uvRoot = uvRootOf(folder);
  if (uvRoot !== undefined) {
    const place = relative(tree.root, uvRoot);
    const { name } = tableAt(manifestIn(folder), 'project');
    const words = [
      ['uv', 'sync', '--inexact', '--compile-bytecode'],
      place === '' ? [] : ['--project', place],
      uvRoot !== folder && typeof name === 'string' ? ['--package', name] : [],
      extrasFor(manifestIn(folder), program).flatMap((extra) => ['--extra', extra]),
    ];
    return {
      interpreter: join(place, '.venv/bin/python'),
      build: words.flat().map(shellWord).join(' '),
    };
  }
  if (project !== '.') return environmentOf(tree, '.', program);
  const existing = ['.venv', 'venv'].find((one) => has(tree, `${one}/pyvenv.cfg`));
  const usesPoetry =
    has(tree, 'poetry.lock') || (!existing && 'poetry' in tableAt(manifestIn(folder), 'tool'));
  if (usesPoetry) return { interpreter: '.venv/bin/python', build: poetryInstall(tree) };
  return { interpreter: existing === undefined ? 'python3' : `${existing}/bin/python` };
}
