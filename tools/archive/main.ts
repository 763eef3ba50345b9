/**
 * Builds the self-contained archives and their checksums, for all platforms on any of them:
 *
 *     npm run archive -- [--out archives] [--level 6] [--no-site] [linux-x64 ...]
 *
 * An archive is laid out like a project that has installed the package, beside a Node.
 */

import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import {
  chmodSync,
  cpSync,
  createWriteStream,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { Argument, Command, Option } from 'commander';
import { build } from 'esbuild';
import { packTar } from 'modern-tar/fs';
import { withoutRepeatedImports } from '../chunk-imports.ts';
import {
  entryPoints,
  inliningOptions,
  manifestIn,
  root,
  write,
  writeViewers,
} from '../contents.ts';
import { writeExampleGlue } from '../example-glue.ts';
import { published } from '../manifest.ts';
import { buildSite } from '../site/main.ts';
import { dependenciesFor, folderOf, nodePackages } from './packages.ts';

const manifest = manifestIn('.');

/** The commands that messages and reports suggest must work without npm. */
const withoutNpx = (code: string): string => code.replaceAll('npx dissent', 'dissent');

async function writeCode(dist: string): Promise<void> {
  const entries = entryPoints();
  const { outputFiles, metafile } = await build({
    ...inliningOptions(entries, dist),
    write: false,
    metafile: true,
  });
  const hook = join(dist, 'resolve-hook.js');
  cpSync(join(root, 'tools/archive/resolve-hook.js'), hook);
  for (const { path, text } of withoutRepeatedImports(outputFiles)) {
    const { entryPoint = '', exports = [] } = metafile.outputs[relative(root, path)] ?? {};
    const isProgram = entries.includes(entryPoint) && exports.length === 0;
    const preload = isProgram ? `import '${relative(dirname(path), hook)}';\n` : '';
    write(path, preload + withoutNpx(text));
  }
  writeViewers(dist, withoutNpx);
}

/** The package's files, without those that git ignores, such as the build of an example. */
function shippedFiles(): readonly string[] {
  const patterns = ['README.md', 'LICENSE', ...manifest.files];
  const pathspecs = patterns.map((one) => `:(glob)${one}`);
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', ...pathspecs];
  return execFileSync('git', args, { cwd: root, encoding: 'utf8' })
    .split('\0')
    .filter((file) => file !== '' && existsSync(join(root, file)));
}

/** Writes the part that all platforms share. With `bin/dissent.js`, any Node 26 can run it. */
export async function writePackage(folder: string): Promise<void> {
  for (const file of shippedFiles()) cpSync(join(root, file), join(folder, file));
  writeExampleGlue(folder);
  write(join(folder, 'package.json'), `${JSON.stringify(published({ ...manifest }), null, 2)}\n`);
  await writeCode(join(folder, 'dist'));
}

function noticesOf(top: string, paths: readonly string[]): string {
  const lines = paths.map((path) => {
    const { version, license = 'see its folder' } = JSON.parse(
      readFileSync(join(top, path, 'package.json'), 'utf8'),
    );
    return `${path} ${version}: ${license.type ?? license}\n`;
  });
  return `This archive includes Node.js (see runtime/LICENSE) and these packages, with their licences.\n\n${lines.join('')}`;
}

/** Types and source maps are half of the dependencies' files. */
const isNeeded = (path: string): boolean => !/\.(map|d\.[cm]?ts)$|\/node_modules$/.test(path);

function assemble(top: string, platform: string, scratch: string): void {
  cpSync(join(scratch, 'shared'), top, { recursive: true });
  const paths = dependenciesFor(platform);
  for (const path of paths) {
    cpSync(folderOf(path, scratch), join(top, path), { recursive: true, filter: isNeeded });
  }
  const node = folderOf(nodePackages[platform] as string, scratch);
  const programs = {
    'runtime/node': join(node, 'bin/node'),
    'bin/dissent': join(root, 'tools/archive/dissent.sh'),
    'bin/dissent-ci': join(root, 'tools/action/run.sh'),
  };
  for (const [path, source] of Object.entries(programs)) {
    cpSync(source, join(top, path));
    chmodSync(join(top, path), 0o755);
  }
  cpSync(join(node, 'LICENSE'), join(top, 'runtime/LICENSE'));
  write(join(top, 'THIRD-PARTY.txt'), noticesOf(top, paths));
  for (const name of ['README.md', 'CHANGELOG.md', 'LICENSE', 'docs', 'examples', 'sdk']) {
    symlinkSync(`node_modules/dissent/${name}`, join(top, name));
  }
}

/** Fixed owners and modes let every user run it, whatever the umask of the build. */
const compress = (folder: string, file: string, level: number): Promise<void> =>
  pipeline(
    packTar(folder, {
      map: (header) => ({
        ...header,
        uid: 0,
        gid: 0,
        uname: '',
        gname: '',
        mode: (header.mode ?? 0) & 0o100 ? 0o755 : 0o644,
      }),
    }),
    createGzip({ level, chunkSize: 2 ** 20 }),
    createWriteStream(file),
  );

interface Flags {
  readonly out: string;
  readonly level: string;
  readonly site: boolean;
}

async function buildArchives(
  platforms: readonly string[],
  { out, level, site }: Flags,
): Promise<void> {
  const scratch = mkdtempSync(join(tmpdir(), 'dissent-archive-'));
  try {
    mkdirSync(out, { recursive: true });
    if (site) await buildSite(join(scratch, 'shared/site'));
    await writePackage(join(scratch, 'shared/node_modules/dissent'));
    for (const platform of platforms) {
      const name = `dissent-${manifest.version}-${platform}`;
      assemble(join(scratch, platform, name), platform, scratch);
      await compress(join(scratch, platform), join(out, `${name}.tar.gz`), Number(level));
      console.log(join(out, `${name}.tar.gz`));
    }
    const sums = globSync(`dissent-${manifest.version}-*.tar.gz`, { cwd: out })
      .sort()
      .map((file) => `${hash('sha256', readFileSync(join(out, file)))}  ${file}\n`);
    write(join(out, 'SHA256SUMS'), sums.join(''));
  } finally {
    rmSync(scratch, { recursive: true });
  }
}

if (import.meta.main) {
  const all = Object.keys(nodePackages);
  await new Command('npm run archive --')
    .description('Builds the self-contained archives and their checksums.')
    .addArgument(new Argument('[platforms...]', 'the targets').choices(all).default(all, 'all'))
    .option('--out <dir>', 'where to write them', 'archives')
    .addOption(new Option('--level <n>', 'gzip level').choices('0123456789'.split('')).default('6'))
    .option('--no-site', "omit the manual's site, whose generator needs Python")
    .action(buildArchives)
    .parseAsync();
}
