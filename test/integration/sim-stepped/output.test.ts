import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { useProjects } from './support.ts';

const test = 'test --seed 1 --nodes 3 --time 1 --rate 10 --schedule s.json --sim-options';
const inLoop = `${test} {"stepLoop":{}}`;

describe('the output of a stepped node', () => {
  const project = useProjects();

  /** n2 executes the statement when it applies its first entry. */
  function printing(statement: string, logs = '{}') {
    const created = project('typescript');
    created.schedule();
    created.edit('raft.ts', 'import {', "import { writeSync } from 'node:fs'; $&");
    created.edit(
      'raft.ts',
      'this.io.applied(',
      `if (this.io.name === 'n2' && !this.commit) ${statement}; $&`,
    );
    created.edit('dissent.yaml', /$/, `logs: ${logs}\n`);
    return created;
  }

  for (const [mode, options, statement, log] of [
    ['a shared process', '{"stepLoop":{}}', "console.log('FATAL: bad')", 'n2'],
    ['an unknown node', '{"stepLoop":{}}', "writeSync(2, 'FATAL: bad')", 'program'],
    [
      'the runtime',
      '{"stepLoop":{"isolated":true,"shim":true}}',
      "console.error('FATAL: bad')",
      'program',
    ],
    ['the other driver', '{}', "console.error('FATAL: bad')", 'n2'],
    ['a step of the other driver', '{"stepMs":20}', "console.warn('FATAL: bad')", 'program'],
  ]) {
    it(`fails a test with a fatal line from ${mode}`, async () => {
      const output = await printing(statement).dissent(`${test} ${options}`, 1);
      assert.match(output, new RegExp(`nodes/${log}/log:\\d+: FATAL: bad`));
    });
  }

  it('is exempted by logs.ignore', () =>
    printing("console.error('FATAL: bad')", '{ ignore: [bad] }').dissent(inLoop));

  it('is searched for logs.fatal by a hunt and its replay', async () => {
    const { cwd, dissent } = printing("console.error('odd sum')", '{ fatal: [odd] }');
    const hunt = 'hunt --workers 1 --shrink-budget 0 --nodes 3 --nemesis none --runs 1';
    assert.match(await dissent(hunt, 1), /odd sum/);
    const [repro] = globSync('store/hunt/*.repro.json', { cwd });
    assert.match(await dissent(`replay ${repro}`, 1), /same events/);
  });
});
