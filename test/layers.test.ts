/** Dependencies between modules point one way. `ARCHITECTURE.md` explains the layers. */

import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { dirname, join, normalize, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));

const layer0 = [
  'packages/core',
  'packages/seeded-random',
  'packages/struct-layout',
  'packages/toxiproxy-server',
  'packages/faulty-folder',
  'packages/process-clock',
  'packages/syscall-shim',
];
const layer1 = [...layer0, 'checkers', 'nemesis', 'workloads', 'reports'];
const environments = [...layer1, 'src/cluster', 'src/sim'];
const layer2 = [...environments, 'src/system-kind'];
const algorithms = ['src/builtin/consensus', 'src/builtin/node'];
const programs = [...layer2, 'src/sim/runtime'];
const layer4 = [
  ...programs,
  ...algorithms,
  'src/builtin',
  'src/adapter',
  'src/adapter/stepped',
  'src/maelstrom',
  'src/systems',
];

/** Each of these may import the ones before it. */
const top = [
  'study/scenario',
  'study/playground',
  'src/run',
  'src/check',
  'src/batch',
  'study/papers',
  'src/store',
  'src/cli',
];

/** What each module may import besides itself. */
const mayImport = new Map([
  ['packages/porcupine-ts', []],
  ['packages/seeded-random', []],
  ['packages/struct-layout', []],
  ['packages/process-clock', ['packages/struct-layout']],
  ['packages/syscall-shim', []],
  ['packages/toxiproxy-server', ['packages/seeded-random']],
  ['packages/faulty-folder', ['packages/seeded-random', 'packages/struct-layout']],
  ['packages/core', ['packages/seeded-random']],
  ['checkers', layer0],
  ['nemesis', layer0],
  ['workloads', [...layer0, 'checkers']],
  ['reports', layer1],
  ['src/cluster', layer1],
  ['src/sim', layer1],
  ['src/sim/runtime', [...layer1, 'src/sim', 'sdk']],
  ['src/system-kind', [...environments, 'src/sim/runtime']],
  ['src/builtin/consensus', layer0],
  ['study/algorithms', [...layer0, 'src/builtin/consensus']],
  ['src/builtin/node', [...layer0, 'src/builtin/consensus']],
  ['src/builtin', [...layer2, ...algorithms]],
  ['src/adapter', programs],
  ['src/adapter/stepped', [...programs, ...algorithms, 'src/builtin', 'src/adapter']],
  ['src/maelstrom', programs],
  ['src/systems', layer4],
  ...top.map((name, i): [string, string[]] => [name, [...layer4, ...top.slice(0, i)]]),
]);

/** These list every algorithm and its events, and so also import those of `study`. */
const registries = ['src/builtin/consensus/all.ts', 'src/builtin/consensus/trace.ts'];

function moduleOf(file: string) {
  const parts = file.split('/');
  const folders = [3, 2].map((depth) => parts.slice(0, depth).join('/'));
  const isNested = ['src', 'packages', 'study'].includes(parts[0]);
  return folders.find((folder) => mayImport.has(folder)) ?? (isNested ? folders[1] : parts[0]);
}

const isEntryPoint = (file: string) => /^src\/[^/]+\.ts$/.test(file);

function importsOf(file: string, isAtRunTime = false) {
  const whole = readFileSync(join(root, file), 'utf8');
  const text = isAtRunTime ? whole.replace(/^(import|export) type [^;]*;/gm, '') : whole;
  const specifiers = text.matchAll(
    /(?:^(?:import|export)[^'"]*?from |^import |\bimport\(\s*)'((?:[.#]|dissent-study)[^']+)'/gm,
  );
  return [...specifiers].map(([, name = '']) =>
    name.startsWith('.')
      ? normalize(join(dirname(file), name))
      : relative(root, fileURLToPath(import.meta.resolve(name))),
  );
}

const sources = globSync('{src,packages,nemesis,workloads,checkers,reports,study}/**/*.ts', {
  cwd: root,
}).filter((file) => !/node_modules|\/test\//.test(file) && !isEntryPoint(file));

describe('layers', () => {
  it('the external systems that ship use only the public `dissent/system`', () => {
    const adapters = sources.filter((file) => /^src\/systems\/(?!maelstrom)[^/]+\//.test(file));
    assert.ok(adapters.length >= 3);
    const isPublic = (target) => /^src\/(adapter\/system\.ts|systems\/[^/]+\/)/.test(target);
    assert.deepEqual(
      adapters.flatMap((file) =>
        importsOf(file).flatMap((target) => (isPublic(target) ? [] : `${file}: ${target}`)),
      ),
      [],
    );
  });

  it('src has at most 12 folders, and no folder of src/run or reports more than 25 files', () => {
    assert.ok(globSync('src/*/', { cwd: root }).length <= 12);
    const files = globSync('{src/run,reports}/**/*.{ts,css}', { cwd: root });
    const crowded = [...Map.groupBy(files, (file) => dirname(file))].filter(
      ([, held]) => held.length > 25,
    );
    assert.deepEqual(
      crowded.map(([folder]) => folder),
      [],
    );
  });

  it('only the registry and the code about algorithms import the built-in system', () => {
    const mayKnow = [
      /^(src\/builtin|src\/adapter\/stepped|study)\//,
      /^src\/systems\/(index|maelstrom\/builtin-node)\.ts$/,
      /^src\/batch\/hunt\/builtin\//,
      /^src\/cli\/(list|maelstrom|playground|scenario)\.ts$/,
    ];
    const forbidden = sources
      .filter((file) => !mayKnow.some((pattern) => pattern.test(file)))
      .flatMap((file) =>
        importsOf(file)
          .filter((target) => /^(src\/builtin|study\/(?!papers))/.test(target))
          .map((target) => `${file} imports ${target}`),
      );
    assert.deepEqual(forbidden, []);
  });

  it('the product imports the workspace `study` only through its exports', () => {
    const inner = /from '(#study|[./]+\/study)\//;
    assert.deepEqual(
      sources.filter((file) => inner.test(readFileSync(join(root, file), 'utf8'))),
      [],
    );
  });

  it('the driver of stepped nodes loads no built-in algorithm', () => {
    const loaded = new Set(sources.filter((file) => file.startsWith('src/adapter/stepped/')));
    for (const file of loaded) {
      for (const target of importsOf(file, true)) if (sources.includes(target)) loaded.add(target);
    }
    assert.ok(loaded.has('src/builtin/node/driver.ts'));
    const isAlgorithm = (file) =>
      /^(study\/|src\/builtin\/consensus\/(algorithms\.ts|.+\/))/.test(file);
    assert.deepEqual([...loaded].filter(isAlgorithm), []);
  });

  it('dependencies between modules point one way', () => {
    assert.ok(sources.length > 20);
    const forbidden = sources.flatMap((file) => {
      const from = moduleOf(file);
      return importsOf(file)
        .filter((target) => !(registries.includes(file) && moduleOf(target) === 'study/algorithms'))
        .filter((target) => ![from, ...(mayImport.get(from) ?? [])].includes(moduleOf(target)))
        .map((target) => `${file} imports ${target}`);
    });
    assert.deepEqual(forbidden, []);
  });
});
