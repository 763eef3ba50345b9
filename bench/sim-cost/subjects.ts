/** The subjects. Each is built below `cache`, unless it is there. */

import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { executableIn } from '#packages/core/executable';
import { hashicorpServer, installed } from '../known-bugs/install.ts';
import { adapterName, build } from '../protocol-bugs/build.ts';
import { syncFix, voteFix } from '../repros/rust-cases.ts';

interface Prepared {
  readonly workload?: string;
  readonly system: string;
  readonly systemOptions?: Readonly<Record<string, unknown>>;
}

export interface Subject {
  /** How many tests are measured. */
  readonly tests: number;
  prepare(cache: string, checkout: string): Prepared;
}

const root = join(import.meta.dirname, '..', '..');

const textOf = (path: string): string => readFileSync(join(root, path), 'utf8');

/** The adapter in the first tab of this language in the quick start. */
function documentedAdapter(language: string): string {
  const page = textOf('docs/quick-start.md');
  const [, adapter] =
    new RegExp(`^### ${language}$.*?\`\`\`yaml\n(.*?)\`\`\``, 'ims').exec(page) ?? [];
  if (adapter === undefined) throw new Error(`docs/quick-start.md has no adapter for ${language}`);
  return adapter;
}

/**
 * A copy of the repository's folder `source`, which `command` builds after `edit`. Only the build
 * is cached, so that a change of the adapter takes effect.
 */
function builtCopy(
  cwd: string,
  source: string,
  command: string,
  adapter: string,
  edit?: () => void,
): Prepared {
  const system = join(cwd, 'bench.yaml');
  if (!existsSync(system)) {
    cpSync(join(root, source), cwd, { recursive: true });
    edit?.();
    execFileSync('sh', ['-c', command], { cwd, stdio: ['ignore', 2, 2] });
  }
  writeFileSync(system, adapter.replace(/^build:.*\n/m, ''));
  return { system };
}

const quickStart = (cache: string, language: string, command: string): Prepared =>
  builtCopy(join(cache, language), `examples/${language}-kv`, command, documentedAdapter(language));

/** Without its two bugs, which would end tests early. */
function tinyraft(cache: string): Prepared {
  const cwd = join(cache, 'tinyraft');
  const command = 'CARGO_PROFILE_DEV_OPT_LEVEL=1 cargo build --quiet --target-dir target';
  return builtCopy(
    cwd,
    'examples/tinyraft',
    command,
    textOf('examples/tinyraft/dissent.yaml'),
    () => {
      for (const [file, from, to] of [voteFix, syncFix]) {
        const path = join(cwd, 'src', file);
        writeFileSync(path, readFileSync(path, 'utf8').replace(from, to));
      }
    },
  );
}

export const subjects: Readonly<Record<string, Subject>> = {
  tinyraft: { tests: 24, prepare: tinyraft },
  'etcd-raft': {
    tests: 12,
    prepare: (cache) =>
      builtCopy(
        join(cache, 'etcd-raft'),
        'bench/protocol-bugs/etcd-server',
        'go build -o server',
        textOf('bench/protocol-bugs/adapters/etcd.yaml'),
      ),
  },
  tokio: {
    tests: 24,
    prepare: (cache) =>
      builtCopy(
        join(cache, 'tokio'),
        'bench/native-simulation',
        'cargo build --quiet --release --target-dir target',
        textOf('bench/native-simulation/register.yaml'),
      ),
  },
  'raft-rs': {
    tests: 24,
    prepare: (cache) => ({
      system: join(build(cache, [], ['control']), 'control', adapterName('raft', 'events')),
    }),
  },
  hashicorp: {
    tests: 12,
    prepare: (cache, checkout) => ({
      // It imports the API of its own checkout.
      system: join(checkout, 'bench/known-bugs/servers/hashicorp.ts'),
      systemOptions: { binary: installed(hashicorpServer('1.7.3'), cache) },
    }),
  },
  python: {
    tests: 4,
    prepare: (cache) =>
      quickStart(
        cache,
        'python',
        'python3 -m venv --without-pip .venv && python3 -m pip --python .venv install -q pysyncobj==0.3.17',
      ),
  },
  java: {
    tests: 3,
    prepare: (cache) => quickStart(cache, 'java', 'mvn -B -q compile dependency:copy-dependencies'),
  },
  etcd: {
    tests: 6,
    prepare() {
      // Without a binary it would run as WebAssembly.
      const binary = executableIn(process.env['PATH'] ?? '', 'etcd');
      if (!binary) throw new Error('etcd is not on PATH');
      return { system: 'etcd', systemOptions: { binary } };
    },
  },
  postgres: { tests: 2, prepare: () => ({ system: 'postgres', workload: 'list-append' }) },
};
