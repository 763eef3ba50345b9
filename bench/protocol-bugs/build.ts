/** Builds the server twice: as it is, and with every bug planted in copies of the crates. */

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  copyFileSync,
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { type Bug, plant, type Server, servers } from './plant.ts';

export type Files = Map<string, Buffer>;
export type Variant = 'control' | 'planted';

/** What runs the mutated libraries. Its sources are in the folder `server`. */
export interface Program {
  readonly sources: Files;
  readonly adapters: Files;
  readonly binaries: readonly [string, ...string[]];
}

export const defaultCache = join(homedir(), '.cache', 'dissent', 'protocol-bugs');

export const libraries = ['raft', 'omnipaxos'];

export function readCrate(name: string, cwd: string): Files {
  const paths = globSync(['**/Cargo.toml', '**/*.rs'], { cwd, exclude: ['target'] }).sort();
  return new Map(paths.map((path) => [join(name, path), readFileSync(join(cwd, path))]));
}

/** Leaves unchanged files alone, because Cargo goes by their modification times. */
export function write(folder: string, files: Files): void {
  for (const [name, content] of files) {
    const path = join(folder, name);
    if (existsSync(path) && content.equals(readFileSync(path))) continue;
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content);
  }
}

/** Cargo's warnings quote the planted code, so its output appears only in an error. */
export const cargo = (cache: string, crate: string, args: readonly string[]): string =>
  execFileSync('cargo', [...args, '--quiet'], {
    cwd: join(cache, 'sources', crate),
    env: { ...process.env, CARGO_TARGET_DIR: join(cache, 'target') },
    encoding: 'utf8',
    stdio: 'pipe',
    maxBuffer: 2 ** 26,
  });

/** The server with copies of its libraries. */
export function withLibraries(cache: string, server: Files): Files {
  write(join(cache, 'sources', 'control'), server);
  const { packages } = JSON.parse(
    cargo(cache, 'control/server', ['metadata', '--format-version=1']),
  ) as {
    packages: { name: string; manifest_path: string }[];
  };
  const copies = packages
    .filter(({ name }) => libraries.includes(name))
    .flatMap(({ name, manifest_path }) => [...readCrate(name, dirname(manifest_path))]);
  const files = new Map([...server, ...copies]);
  const patches = libraries.map((name) => `${name} = { path = "../${name}" }`);
  const manifest = [String(files.get('server/Cargo.toml')), '[patch.crates-io]', ...patches];
  files.set('server/Cargo.toml', Buffer.from(manifest.join('\n')));
  return files;
}

const serverSources = (): Files => readCrate('server', join(import.meta.dirname, 'server'));

/** Returns the server's folder. All builds share it, so write it before each one. */
export function writePlanted(cache: string, bugs: readonly Bug[]): string {
  const files = withLibraries(cache, serverSources());
  for (const bug of bugs) plant(files, bug);
  write(join(cache, 'sources', 'planted'), files);
  return join(cache, 'sources', 'planted', 'server');
}

/** The source of the protocol events, and the server's further flags. */
const modes = {
  none: { events: undefined, flags: '' },
  events: { events: 'events', flags: '' },
  messages: { events: 'messages', flags: ' --json=true --quiet=true' },
} as const;
export type Mode = keyof typeof modes;

export const adapterName = (server: Server, mode: Mode): string =>
  `${server}${mode === 'none' ? '' : `-${mode}`}.yaml`;

/** An adapter with events is the plain one followed by its `events`. */
export function adapters(
  of: readonly Server[] = servers,
  chosen = Object.keys(modes) as Mode[],
): Files {
  const read = (name: string) => readFileSync(join(import.meta.dirname, 'adapters', name));
  return new Map(
    of.flatMap((server) =>
      chosen.map((mode) => {
        const { events, flags } = modes[mode];
        const plain = String(read(`${server}.yaml`)).replace('--id={number}', `$&${flags}`);
        const added = events ? read(`${server.replace('operations', 'raft')}-${events}.yaml`) : '';
        return [adapterName(server, mode), Buffer.from(plain + String(added))] as const;
      }),
    ),
  );
}

export const hashOf = (value: unknown): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 12);

/**
 * Returns a folder with `control` and `planted`, each holding `server` and its adapters. It is
 * named after its sources, so checkouts can share a cache if only one compiles at a time.
 */
export function build(
  cache: string,
  bugs: readonly Bug[],
  variants: readonly Variant[] = ['control', 'planted'],
): string {
  const server = serverSources();
  const folder = join(cache, hashOf([...server, ...adapters(), bugs]));
  for (const variant of variants) {
    const binary = join(folder, variant, 'server');
    if (existsSync(binary)) continue;
    console.error(`building ${binary}`);
    if (variant === 'planted') writePlanted(cache, bugs);
    else write(join(cache, 'sources', variant), server);
    cargo(cache, `${variant}/server`, ['build']);
    write(dirname(binary), adapters());
    copyFileSync(join(cache, 'target', 'debug', 'server'), `${binary}.new`);
    renameSync(`${binary}.new`, binary);
  }
  return folder;
}
