/** The binaries and examples of a Cargo package or workspace. */

import fs, { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, join, normalize, relative, resolve } from 'node:path';
import { upToShared } from '#packages/core/ancestors';
import { shellWord } from '#packages/core/shell-word';
import {
  type Candidate,
  listOf,
  readToml,
  type Table,
  type Toolchain,
  tableAt,
} from './toolchain.ts';

const manifest = 'Cargo.toml';

/** Reads each manifest once. An unreadable one, such as a template, counts as empty. */
class Crates {
  readonly #manifests = new Map<string, Table>();

  at(folder: string): Table {
    if (!this.#manifests.has(folder)) {
      try {
        this.#manifests.set(folder, readToml(join(folder, manifest)));
      } catch {
        this.#manifests.set(folder, {});
      }
    }
    return this.#manifests.get(folder) ?? {};
  }

  workspaceOf(folder: string): string {
    return upToShared(folder).find((one) => 'workspace' in this.at(one)) ?? folder;
  }

  /** The crate and its dependencies, through local crates, with features as `crate/feature`. */
  usedBy(start: string): ReadonlySet<unknown> {
    const used = new Set<unknown>();
    const folders = new Set([start]);
    for (const folder of folders) {
      const workspace = this.workspaceOf(folder);
      for (const [key, value] of Object.entries(tableAt(this.at(folder), 'dependencies'))) {
        const own = tableAt(value);
        const inherits = own['workspace'] === true;
        const entry = inherits
          ? tableAt(this.at(workspace), 'workspace', 'dependencies', key)
          : own;
        const { package: name = key, path } = entry;
        const local = typeof path === 'string' && resolve(inherits ? workspace : folder, path);
        if (local && existsSync(local)) folders.add(local);
        // Many projects call a crate of their own `raft`.
        if (!local || name !== 'raft') used.add(name);
        for (const feature of [own, entry].flatMap((one) => listOf(one['features']))) {
          used.add([name, feature].join('/'));
        }
      }
    }
    return used;
  }
}

function presetOf(used: ReadonlySet<unknown>): Candidate['preset'] {
  if (used.has('openraft/single-term-leader')) return 'openraft-standard';
  if (used.has('openraft')) return 'openraft';
  return used.has('raft') || used.has('raft-proto') ? 'raft-rs' : undefined;
}

interface Target {
  readonly kind: 'bin' | 'example';
  readonly name: string;
  readonly path: string;
  readonly features?: string;
}

/** The declared targets, and those that Cargo discovers. */
function targetsOf(folder: string, crate: Table, kind: Target['kind']): readonly Target[] {
  const settings = tableAt(crate, 'package');
  const patterns =
    kind === 'bin' ? ['src/main.rs', 'src/bin/{*,*/main}.rs'] : ['examples/{*,*/main}.rs'];
  const discovered = fs.globSync(patterns, { cwd: folder }).map((path) => {
    const name = /^(?:src\/bin|examples)\/(.+?)(?:\/main)?\.rs$/.exec(path)?.[1];
    return { kind, path, name: name ?? String(settings['name']) };
  });
  const declared = listOf(crate[kind]).map((entry) => {
    const { name, path, 'required-features': features } = tableAt(entry);
    const found =
      typeof path === 'string' ? path : discovered.find((one) => one.name === name)?.path;
    return {
      kind,
      name: String(name),
      path: normalize(found ?? 'src/main.rs'),
      features: listOf(features).join(','),
    };
  });
  if (settings[`auto${kind}s`] === false) return declared;
  const isNew = ({ name, path }: Target): boolean =>
    !declared.some((one) => one.name === name || one.path === path);
  return [...declared, ...discovered.filter(isNew)];
}

/** With a configured platform, Cargo writes to a folder of that name. */
function platformOf(root: string): string | undefined {
  const { CARGO_BUILD_TARGET, CARGO_HOME = join(homedir(), '.cargo') } = process.env;
  const configured = [...upToShared(resolve(root)).map((one) => join(one, '.cargo')), CARGO_HOME]
    .flatMap((folder) => [join(folder, 'config'), join(folder, 'config.toml')])
    .filter((file) => existsSync(file))
    .flatMap((file) => tableAt(readToml(file), 'build')['target']);
  return CARGO_BUILD_TARGET || configured.find((one) => typeof one === 'string');
}

function candidatesOf(crates: Crates, root: string, file: string): readonly Candidate[] {
  const folder = resolve(root, dirname(file));
  const crate = crates.at(folder);
  const targets = [...targetsOf(folder, crate, 'bin'), ...targetsOf(folder, crate, 'example')];
  if (!('package' in crate) || targets.length === 0) return [];
  const preset = presetOf(crates.usedBy(folder));
  // Explicit, because CARGO_TARGET_DIR would otherwise move the binary.
  const output = relative(root, join(crates.workspaceOf(resolve(root)), 'target'));
  const platform = platformOf(root);
  const profile = join(output, basename(platform ?? '', '.json'), 'debug');
  return targets.map(({ kind, name, path, features }) => {
    const binary = join(profile, kind === 'bin' ? '' : 'examples', name);
    const build = [
      ['cargo', 'build', `--${kind}`, name],
      file === manifest ? [] : ['--manifest-path', file],
      features ? ['--features', features] : [],
      platform ? ['--target', platform] : [],
      ['--target-dir', output],
    ];
    return {
      source: join(dirname(file), path),
      words: [binary],
      // If a later setting moves the binary, the old one must not pass for it.
      build: `rm -f ${shellWord(binary)} && ${build.flat().map(shellWord).join(' ')}`,
      preset,
      ...(preset && { env: { RUST_LOG: 'info' } }),
      isDeclared: tableAt(crate, 'package')['default-run'] === name,
    };
  });
}

export const cargo: Toolchain = {
  manifests: [manifest],
  placeholder: {
    words: ['target/debug/server'],
    build: 'rm -f target/debug/server && cargo build --target-dir target',
  },
  inspect({ root, files }) {
    const crates = new Crates();
    return {
      name: tableAt(readToml(join(root, manifest)), 'package')['name'],
      candidates: files
        .filter((file) => basename(file) === manifest)
        .flatMap((file) => candidatesOf(crates, root, file)),
    };
  },
};
