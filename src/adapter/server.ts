/**
 * Finds what an adapter needs on this machine: its server with the version, and its driver
 * packages.
 */

import fs, { existsSync, readFileSync, statSync } from 'node:fs';
import module from 'node:module';
import { delimiter, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { BadInput, HarnessFailure } from '#packages/core/errors';
import { executableIn, isExecutable } from '#packages/core/executable';
import type { Options, Server, System } from './system.ts';

export interface InstalledServer {
  readonly file: string;
  /** Such as `3.4.23`. */
  readonly version: string;
  /** Set if the version is older than `minimumVersion`. */
  readonly warning?: string;
}

type Declared = Pick<System, 'name' | 'install' | 'flags'> & { readonly server: Server };

export const serverOption = ({ option = 'binary' }: Server): string => option;

const namesOf = ({ program }: Server): readonly string[] => [program].flat();

/** The file that the options name, or else the program's name, for the PATH of a remote host. */
export const serverOf = ({ server }: Pick<System, 'server'>, options: Options): string =>
  server === undefined ? '' : String(options[serverOption(server)] || namesOf(server)[0]);

const isUsable = (file: string): boolean =>
  file.endsWith('.jar') ? existsSync(file) && statSync(file).isFile() : isExecutable(file);

const byVersion = new Intl.Collator('en', { numeric: true }).compare;

const isOlder = (version: string, than: string): boolean => byVersion(version, than) < 0;

const searchPath = (): string => process.env['PATH'] ?? '';

/** The first match on the PATH, or else in the server's usual places. */
export function findServer(server: Server, path: string = searchPath()): string | undefined {
  const places = (server.places ?? []).flatMap((place) =>
    fs.globSync(place).sort(byVersion).reverse(),
  );
  return [...path.split(delimiter).filter((dir) => dir !== ''), ...places]
    .flatMap((dir) => namesOf(server).map((name) => resolve(dir, name)))
    .find(isUsable);
}

function advice({ server, install, flags = [] }: Declared): string {
  const option = serverOption(server);
  const flag = flags.find((one) => one.option === option)?.flag.replace(/ .*/, '');
  const how = flag === undefined ? `--system-options '{"${option}":"FILE"}'` : `${flag} FILE`;
  return `\nnext: install it${install === undefined ? '' : ` (${install})`}, or name the program: ${how}`;
}

async function versionOf(system: Declared, file: string): Promise<string> {
  const { versionPattern = /(\d+(?:\.\d+)+)/, minimumVersion, requiredVersion } = system.server;
  const words = system.server.versionCommand?.(file) ?? [file, '--version'];
  const [program = file, ...args] = words;
  const { all } = await execa(program, args, {
    reject: false,
    all: true,
    stdin: 'ignore',
    timeout: 30_000,
  });
  const version = versionPattern.exec(all)?.[1];
  const oldest = requiredVersion ?? minimumVersion;
  if (oldest === undefined) return version ?? 'unknown';
  if (version !== undefined && !isOlder(version, requiredVersion ?? '0')) return version;
  throw new BadInput(
    `${file} is not a supported ${system.name}: \`${words.join(' ')}\` prints ${JSON.stringify(all.slice(0, 200))}; ` +
      `allowed: ${system.name} ${oldest} or newer.${advice(system)}`,
  );
}

/**
 * Throws HarnessFailure if the server is not installed, and BadInput if the named file is missing
 * or the version is older than `requiredVersion`.
 */
export async function requireServer(system: Declared, options: Options): Promise<InstalledServer> {
  const { name, server } = system;
  const named = String(options[serverOption(server)] ?? '');
  const file = named === '' ? findServer(server) : resolve(named);
  const missing =
    file === undefined
      ? namesOf(server).join(' or ')
      : server.needs?.find((one) => executableIn(searchPath(), one) === undefined);
  if (file === undefined || missing !== undefined) {
    const places = file === undefined ? (server.places ?? []).map((one) => ` or in ${one}`) : [];
    throw new HarnessFailure(
      `${name} is not installed: there is no program ${missing} on PATH${places.join('')}.${advice(system)}`,
    );
  }
  if (!isUsable(file)) {
    throw new BadInput(
      `the ${name} program is ${named}, which is not an executable file.${advice(system)}`,
    );
  }
  const version = await versionOf(system, file);
  const { minimumVersion } = server;
  if (minimumVersion === undefined || !isOlder(version, minimumVersion)) return { file, version };
  const warning = `${name} ${version} is older than ${minimumVersion}, the oldest version that its adapter supports`;
  return { file, version, warning };
}

/**
 * The version that the adapter's file would import, or Dissent itself for a system that ships;
 * undefined if it is not installed.
 */
export function driverVersion(name: string, file?: string): string | undefined {
  const base =
    file === undefined ? import.meta.resolve('dissent/package.json') : pathToFileURL(resolve(file));
  try {
    const manifest = readFileSync(module.findPackageJSON(name, base) ?? '', 'utf8');
    return (JSON.parse(manifest) as { readonly version?: string }).version ?? 'unknown';
  } catch {
    // An archive lends its own drivers to adapters; see tools/archive/resolve-hook.js.
    const isArchive = Symbol.for('dissent.archive') in process;
    return isArchive && file !== undefined ? driverVersion(name) : undefined;
  }
}

/** Throws BadInput with the install command if a driver is missing. */
export function requireDrivers(system: Pick<System, 'name' | 'drivers'>, file?: string): void {
  const missing = (system.drivers ?? []).filter((name) => driverVersion(name, file) === undefined);
  if (missing.length === 0) return;
  throw new BadInput(
    `the driver for ${system.name} is not installed: ${missing.join(', ')}.\nnext: npm install ${missing.join(' ')}`,
  );
}
