import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parse } from 'yaml';
import { z } from 'zod';
import { groupNames } from '#src/batch/chaos/fault-groups';
import { commandsFor } from '#src/cli/commands';
import { mutants } from '#test/mutants/catalogue/index';
import { dryRun } from '#test/support/hosted-jobs';

const workflow = (name: string): string =>
  readFileSync(
    fileURLToPath(new URL(`../../../.github/workflows/${name}`, import.meta.url)),
    'utf8',
  );

const schema = z.looseObject({
  jobs: z.record(
    z.string(),
    z.looseObject({
      strategy: z.looseObject({ matrix: z.record(z.string(), z.array(z.unknown())) }).optional(),
      steps: z.array(z.looseObject({ run: z.string().optional() })).default([]),
    }),
  ),
});

const commandsOf = (name: string): string[] =>
  Object.values(schema.parse(parse(workflow(name))).jobs).flatMap(({ steps }) =>
    steps.flatMap(({ run }) => run ?? []),
  );

const matrixOf = (name: string, job: string): Readonly<Record<string, readonly unknown[]>> => {
  const matrix = schema.parse(parse(workflow(name))).jobs[job]?.strategy?.matrix;
  assert.ok(matrix !== undefined);
  return matrix;
};

/** The words of each command that the workflow's calls of `.ci/job` would run. */
const jobCommandsOf = (name: string): string[][] =>
  commandsOf(name)
    .filter((command) => command.startsWith('.ci/job '))
    .flatMap((command) =>
      dryRun(
        command
          .replaceAll(/\$\{\{.*?\}\}/g, '1')
          .split(' ')
          .slice(1),
      ),
    );

const linesOf = (name: string): string =>
  jobCommandsOf(name)
    .map((words) => words.join(' '))
    .join('\n');

describe('workflows', () => {
  it('run only commands, flags, scripts and files that exist', async () => {
    const { scripts } = JSON.parse(readFileSync('package.json', 'utf8'));
    const all = ['nightly.yml', 'long-tests.yml', 'release.yml', 'arm64.yml'].flatMap(
      jobCommandsOf,
    );
    let parsed = 0;
    for (const words of all) {
      const line = words.join(' ');
      const script = /\bnpm run (?:-s )?(\S+)/.exec(line)?.[1];
      assert.ok(script === undefined || script in scripts, line);
      for (const file of words.filter((word) => /^(test\/|\.mocharc)/.test(word)))
        assert.ok(existsSync(file), file);
      const expanded = line.replace('npm run chaos:nightly --', scripts['chaos:nightly']);
      const [name, ...args] =
        / (?:dissent|bin\/dissent\.js) (.*)/.exec(expanded)?.[1].split(' ') ?? [];
      if (name === undefined) continue;
      const command = (await commandsFor([name])).find((one) => one.name() === name);
      const known = command.options.map(({ long }) => long);
      const unknown = args.filter((arg) => arg.startsWith('--') && !known.includes(arg));
      assert.deepEqual(unknown, [], line);
      parsed += 1;
    }
    assert.equal(parsed, 7);
  });

  it('nightly runs one campaign per group and shard, and merges them', () => {
    const { faults, shard } = matrixOf('nightly.yml', 'chaos');
    assert.deepEqual(faults?.toSorted(), groupNames().toSorted());
    const [campaign] = dryRun(['chaos', 'links', '2']);
    assert.ok(campaign.join(' ').includes(`--groups links --shard 2/${shard?.length}`));
    assert.match(linesOf('nightly.yml'), /chaos merge .* --groups all --out merged$/m);
    assert.ok(commandsOf('nightly.yml').some((one) => one.includes('GITHUB_STEP_SUMMARY')));
  });

  it("nightly uses upstream Toxiproxy, reproduces the findings and hunts every algorithm's mutants", () => {
    const lines = linesOf('nightly.yml');
    assert.match(lines, /install_toxiproxy\n.*--toxiproxy real/);
    assert.match(lines, /mutants -- .*--strict/);
    assert.match(lines, /install_servers\n.*reproduce --findings/);
    const algorithms = new Set(mutants.map(({ algorithm }) => algorithm));
    algorithms.delete('both');
    assert.deepEqual(new Set(matrixOf('nightly.yml', 'mutants')['algorithm']), algorithms);
  });

  it('CI runs the same script as developers', () => {
    assert.ok(commandsOf('ci.yml').includes('bash .ci/run'));
  });

  it('a release waits for the gate and the nightly suite, both on a pinned Go', () => {
    const { jobs } = parse(workflow('release.yml'));
    const called = jobs.publish.needs.flatMap((job) => jobs[job].uses?.split('/').at(-1) ?? []);
    assert.match(called.flatMap(commandsOf).join('\n'), /bash \.ci\/run.*\.ci\/job long-tests/s);
    assert.match(linesOf('long-tests.yml'), /npm run test:nightly/);
    for (const name of called) assert.match(workflow(name), /go-version: '1\.\d+'/);
  });

  it('a release waits for the scripts of test/released', () => {
    assert.ok(parse(workflow('release.yml')).jobs.publish.needs.includes('released'));
    assert.match(linesOf('release.yml'), /check-surface.*run-programs.*open-stored/s);
  });
});
