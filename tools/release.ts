/**
 * Packs and publishes `porcupine-ts` and `dissent`, which have one version between them:
 *
 *     node tools/release.ts v0.12.0             what .github/workflows/release.yml does for a tag
 *     node tools/release.ts v0.12.0 --dry-run   does all of it but the upload; also without a tag, before there is one
 *
 * `--out <folder>` keeps the packed files in a folder that exists.
 *
 * The tag, both manifests and the newest heading of CHANGELOG.md have to name the same version.
 */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

interface Manifest {
  readonly name: string;
  readonly version: string;
}

const root = fileURLToPath(new URL('..', import.meta.url));
/** In the order of publishing. */
const folders = ['packages/porcupine-ts', '.'];

const npm = (cwd: string, ...args: readonly string[]): string =>
  execFileSync('npm', args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });

/** Describes version mismatches. Only a dry run may lack a tag or have an unreleased changelog. */
export function mismatches(
  tag: string | undefined,
  manifests: readonly Manifest[],
  changelog: string,
  dryRun: boolean,
): string[] {
  const version = manifests.at(-1)?.version ?? '';
  const heading = /^## (.*)$/m.exec(changelog)?.[1] ?? 'no heading';
  const headings = dryRun ? [version, 'Unreleased'] : [version];
  return [
    ...manifests
      .filter((manifest) => manifest.version !== version)
      .map(({ name, version: other }) => `${name} is ${other}, and dissent is ${version}`),
    ...(tag === `v${version}` || (dryRun && tag === undefined)
      ? []
      : [`the tag is ${tag ?? 'missing'}, and the version needs v${version}`]),
    ...(headings.includes(heading)
      ? []
      : [`CHANGELOG.md begins with "${heading}", and the version needs "${version}"`]),
  ];
}

/** Whether the registry has it: a release that failed half-way is completed by running it again. */
function isPublished({ name, version }: Manifest): boolean {
  try {
    return npm(root, 'view', `${name}@${version}`, 'version', '--silent').trim() === version;
  } catch {
    // npm fails for a package that has no version at all.
    return false;
  }
}

function publish(folder: string, manifest: Manifest, to: string, dryRun: boolean): void {
  const packed = npm(join(root, folder), 'pack', '--json', '--silent', '--pack-destination', to);
  const [file]: readonly { readonly filename: string }[] = JSON.parse(packed);
  const tarball = join(to, file?.filename ?? '');
  const how = dryRun ? ['--dry-run'] : ['--provenance', '--access', 'public'];
  // npm requires a dist-tag for a prerelease.
  const channel = manifest.version.includes('-') ? ['--tag', 'next'] : [];
  npm(to, 'publish', tarball, '--loglevel', 'error', ...how, ...channel);
  console.log(`${manifest.name} ${manifest.version}: ${dryRun ? 'could be' : 'is'} published`);
}

function release(tag: string | undefined, dryRun: boolean, out: string | undefined): void {
  const manifests = folders.map(
    (folder): Manifest => JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8')),
  );
  const changelog = readFileSync(join(root, 'CHANGELOG.md'), 'utf8');
  const wrong = mismatches(tag, manifests, changelog, dryRun);
  if (wrong.length > 0) throw new Error(`nothing was published: ${wrong.join('; ')}`);
  const to = out === undefined ? mkdtempSync(join(tmpdir(), 'dissent-release-')) : resolve(out);
  try {
    for (const [i, manifest] of manifests.entries()) {
      if (!dryRun && isPublished(manifest)) console.log(`${manifest.name} is there already`);
      else publish(folders[i] ?? '.', manifest, to, dryRun);
    }
  } finally {
    if (out === undefined) rmSync(to, { recursive: true });
  }
}

if (import.meta.main) {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { 'dry-run': { type: 'boolean', default: false }, out: { type: 'string' } },
  });
  release(positionals[0], values['dry-run'], values.out);
}
