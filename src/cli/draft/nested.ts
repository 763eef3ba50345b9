/** Finds the projects below a folder, for an `init` at the root of a larger repository. */

import { basename, dirname } from 'node:path';
import { consensusScore } from './algorithm.ts';
import { manifestNames, treeAt } from './inspect.ts';
import { withoutAuxiliaries } from './library.ts';

export interface NestedProject {
  readonly folder: string;
  readonly manifest: string;
  readonly hasAlgorithm: boolean;
}

/** The folder may be a home directory, so the search is bounded. */
const [maxDepth, maxProjects] = [3, 20];

const sourceFile = /\.(?:go|rs|py|java|kt|scala|c|cc|cpp|[cm]?[jt]s)$/;

function scoreOf(folder: string): number {
  const { root, files } = withoutAuxiliaries(treeAt(folder));
  return consensusScore({ root, files: files.filter((file) => sourceFile.test(file)) });
}

/**
 * The outermost ones below the working directory, the likeliest algorithm first. Those with the
 * `ownManifest` of that directory belong to its workspace.
 */
export function nestedProjects(ownManifest?: string): readonly NestedProject[] {
  const names = manifestNames.filter((family) => !family.includes(ownManifest ?? '')).flat();
  const manifests = withoutAuxiliaries(treeAt('.', maxDepth)).files.filter(
    (file) => dirname(file) !== '.' && names.includes(basename(file)),
  );
  const byFolder = new Map(manifests.map((file) => [dirname(file), file]));
  return [...byFolder]
    .filter(([folder]) => !byFolder.keys().some((outer) => folder.startsWith(`${outer}/`)))
    .slice(0, maxProjects)
    .map(([folder, manifest]) => ({ folder, manifest, score: scoreOf(folder) }))
    .sort((a, b) => b.score - a.score)
    .map(({ score, ...project }) => ({ ...project, hasAlgorithm: score > 0 }));
}
