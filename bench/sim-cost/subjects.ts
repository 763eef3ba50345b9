/** The six subjects. Each is built below `cache`, unless it is there. */

import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { executableIn } from '#packages/core/executable';
import { hashicorpServer, installed } from '../known-bugs/install.ts';
import { adapterName, build } from '../protocol-bugs/build.ts';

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

/** The adapter in the first tab of this language in the quick start. */
function documentedAdapter(language: string): string {
  const page = readFileSync(join(root, 'docs', 'quick-start.md'), 'utf8');
  const [, adapter] =
    new RegExp(`^### ${language}$.*?\`\`\`yaml\n(.*?)\`\`\``, 'ims').exec(page) ?? [];
  if (adapter === undefined) throw new Error(`docs/quick-start.md has no adapter for ${language}`);
  return adapter;
}

/**
 * An example with the adapter of its quick start, which `command` builds. Only the build is cached,
 * so that a change of the page takes effect.
 */
function quickStart(cache: string, language: string, command: string): Prepared {
  const cwd = join(cache, language);
  const system = join(cwd, 'dissent.yaml');
  if (!existsSync(system)) {
    cpSync(join(root, 'examples', `${language}-kv`), cwd, { recursive: true });
    execFileSync('sh', ['-c', command], { cwd, stdio: ['ignore', 2, 2] });
  }
  writeFileSync(system, documentedAdapter(language).replace(/^build:.*\n/m, ''));
  return { system };
}

export const subjects: Readonly<Record<string, Subject>> = {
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
