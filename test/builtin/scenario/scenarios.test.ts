/**
 * Every shipped scenario meets its expectations, and errors in a scenario are reported with their
 * line.
 */

import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { BadInput } from '#packages/core/errors';
import { renderScenario } from '#reports/scenario/html';
import { expectForms, parseExpectation } from '#study/scenario/expectations';
import { parseStep, stepForms, type Vocabulary } from '#study/scenario/grammar';
import { narrate } from '#study/scenario/narrate';
import { parseScenario } from '#study/scenario/parse';
import { playScenario } from '#study/scenario/play';
import { hasTraits, scenarioSystems, systemsWith } from '#study/scenario/systems';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const files = globSync('examples/scenarios/*.yaml', { cwd: root }).sort();

const play = (text: string) => playScenario(parseScenario('test.yaml', text));

const head = 'title: t\nsystem: single-decree\nnodes: [A, B, C]\nvalues: {A: Apple}\n';

const assertRejected = (text: string, message: RegExp): void => {
  assert.throws(
    () => play(text),
    (error) => error instanceof BadInput && message.test(error.message),
    `expected ${message}`,
  );
};

describe('shipped scenarios', () => {
  it('there are at least ten', () => assert.ok(files.length >= 10));

  for (const file of files) {
    it(basename(file, '.yaml'), () => {
      const played = playScenario(parseScenario(file, readFileSync(`${root}/${file}`, 'utf8')));
      const checks = played.frames.flatMap(({ checks: all, line }) =>
        all.map((check) => ({ ...check, line })),
      );
      assert.deepEqual(
        checks.filter(({ ok }) => !ok),
        [],
      );
      assert.ok(played.passed && checks.length > 3);
    });

    it(`${basename(file, '.yaml')} has a deterministic narration`, () => {
      const tell = (): string =>
        narrate(playScenario(parseScenario(file, readFileSync(`${root}/${file}`, 'utf8')))).join();
      assert.equal(tell(), tell());
    });
  }
});

describe('quorums in the narration', () => {
  const shipped = (name: string): string =>
    narrate(
      playScenario(
        parseScenario(name, readFileSync(`${root}/examples/scenarios/${name}.yaml`, 'utf8')),
      ),
    ).join('\n');

  it('promises count against the election quorum, and acceptances against the replication quorum', () => {
    const steps =
      '  - do: A times out\n  - do: deliver all canvass\n  - do: deliver all canvassReply\n  - do: deliver A -> B p1a\n';
    const text = `title: t\nsystem: paxos\nnodes: [A, B, C, D, E]\noptions: {quorums: 4/2}\nsteps:\n${steps}`;
    const narration = narrate(play(text)).join('\n');
    assert.match(
      narration,
      /paxos, nodes A, B, C, D, E; the election quorum is 4 of 5 nodes, and the replication quorum 2\./,
    );
    assert.match(narration, /highest promised at A, B \(2 of 5: 4 needed\)/);
    assert.match(shipped('raft-figure-8'), /a quorum\); not committed by counting, since/);
  });

  it('non-members count towards no quorum', () => {
    const narration = shipped('omni-paxos-stop-sign');
    assert.match(narration, /; a quorum is 2 of A, B, C\./);
    assert.match(narration, /highest promised at A, B, D$/m);
    assert.doesNotMatch(narration, /of 4/);
  });
});

describe('scenario expectations', () => {
  it('an unmet expectation fails the scenario, and reports the actual value', () => {
    const played = play(
      `${head}steps:\n  - do: A proposes Apple\n  - do: deliver all\n    expect: Mango is chosen\n`,
    );
    assert.equal(played.passed, false);
    assert.deepEqual(played.frames.at(-1)?.checks, [
      { text: 'Mango is chosen', ok: false, seen: 'Apple' },
    ]);
    assert.match(
      narrate(played).join('\n'),
      /NOT AS EXPECTED \(line 7\): Mango is chosen; found: Apple/,
    );
  });

  it('an unexpected agreement violation fails the scenario', () => {
    const text = readFileSync(`${root}/examples/scenarios/forgetful-acceptor.yaml`, 'utf8');
    const silent = text.replace(/^\s+- agreement is broken\n/m, '');
    assert.notEqual(silent, text);
    assert.equal(play(silent).passed, false);
  });

  it('every form parses its own example', () => {
    for (const { example, regex, needs, form } of expectForms) {
      assert.match(example, regex, form);
      for (const system of scenarioSystems) {
        if (!hasTraits(system, needs)) continue;
        if (!example.includes('promise') || system.traits.includes('value')) {
          parseExpectation(example, { system, nodes: ['A', 'B', 'C'] });
        }
      }
    }
  });
});

describe('scenario steps', () => {
  const words = (name: string): Vocabulary => {
    const system = scenarioSystems.find((s) => s.name === name);
    assert.ok(system);
    return { system, nodes: ['A', 'B', 'C'] };
  };

  it('every form parses its own example', () => {
    for (const { example, regex, needs, form } of stepForms) {
      assert.match(example, regex, form);
      parseStep(example, words(systemsWith(needs ?? ['value'])[0] ?? ''));
    }
  });

  it('every form of step and expectation is in the documentation', () => {
    const docs = readFileSync(`${root}/examples/scenarios/README.md`, 'utf8');
    for (const { form, example } of [...stepForms, ...expectForms]) {
      assert.ok(docs.includes(`\`${form}\``.replaceAll('|', '\\|')), `not documented: ${form}`);
      assert.ok(docs.includes(example), `not documented: ${example}`);
    }
  });

  it('the first scenario of the documentation plays, and every kind of message is named there', () => {
    const docs = readFileSync(`${root}/docs/algorithms.md`, 'utf8');
    const first = /```yaml\n([\s\S]*?)```/.exec(docs)?.[1];
    assert.ok(first !== undefined && play(first).passed);
    assert.equal(play(`${first}  - expect: A knows Apple\n`).passed, false);
    const steps = readFileSync(`${root}/examples/scenarios/README.md`, 'utf8');
    for (const { name: system, kinds } of scenarioSystems) {
      assert.ok(
        steps.replaceAll('\n  ', ' ').includes(`- ${system}: ${kinds.join(', ')}\n`),
        system,
      );
    }
  });

  it('steps hold, duplicate, drop and deliver messages', () => {
    const played = play(
      `${head}steps:\n  - A prepares 1 to B\n  - hold A -> B\n  - deliver all\n  - do: say nothing\n`.replace(
        '  - do: say nothing\n',
        '  - expect: the delayed A -> B prepare is in flight\n  - duplicate A -> B prepare\n  - deliver the delayed prepare\n  - release A -> B\n  - do: deliver all\n    expect: Apple is chosen\n',
      ),
    );
    assert.ok(played.passed);
    assert.equal(played.frames[1]?.events.filter(({ kind }) => kind === 'lost').length, 1);
  });

  it('a wiped node loses its accepted value', () => {
    const played = play(
      `${head}steps:\n  - A proposes Apple\n  - deliver all\n  - crash B\n  - wipe B\n  - do: restart B\n    expect: B accepted nothing\n`,
    );
    assert.ok(played.passed);
  });
});

describe('bad scenarios', () => {
  it('name the line, what was found and what is expected', () => {
    assertRejected(
      `${head}steps:\n  - A jumps\n`,
      /^test\.yaml:6: "A jumps" is no step; steps of single-decree are:\n {2}NODE prepares/,
    );
    assertRejected(
      `${head}steps:\n  - crash D\n`,
      /^test\.yaml:6: D is not a node; the nodes are A, B, C/,
    );
    assertRejected(
      `${head}steps:\n  - deliver A -> B p1a\n`,
      /:6: "p1a" is no message of single-decree; its messages are prepare/,
    );
    assertRejected(
      `${head}steps:\n  - do: crash B\n    expect: all is well\n`,
      /:7: "all is well" cannot be expected/,
    );
    assertRejected(
      `${head}steps:\n  - client A writes x=1\n`,
      /:6: .* is a step of caspaxos and disk-paxos and omni-paxos and paxos and pbft and raft and viewstamped, not of single-decree/,
    );
    assertRejected(
      `${head}colour: red\nsteps: []\n`,
      /:5: unknown key colour in the scenario; allowed are title/,
    );
    assertRejected(
      'title: t\nsystem: zab\nnodes: [A]\nsteps: []\n',
      /:2: system is zab; allowed are caspaxos, disk-paxos, omni-paxos, paxos, pbft, raft, single-decree, viewstamped/,
    );
    assertRejected('title: t\nsystem: raft\nsteps: []\n', /:1: the key nodes is missing/);
    assertRejected(
      'title: t\nsystem: raft\nnodes: [A, A]\nsteps: []\n',
      /:3: nodes are A, A; expected are 1 to 9 different names/,
    );
    assertRejected(
      'title: t\nsystem: raft\nnodes: [A]\nquorum: 2\nsteps: []\n',
      /:4: quorum is 2; of 1 nodes a majority is 1/,
    );
    assertRejected(
      'title: t\nsystem: raft\nnodes: [A]\noptions: {speed: high}\nsteps: []\n',
      /:4: unknown option of raft: speed/,
    );
    assertRejected(
      'title: t\nsystem: raft\nnodes: [A]\ndisks:\n  A: {log: [x]}\nsteps: []\n',
      /:5: entry 1 of the log is "x"/,
    );
    assertRejected('title: [\n', /^test\.yaml:\d+: not YAML/);
    assertRejected('', /the scenario is null; expected is a mapping/);
  });

  it('explain an impossible step, and list the messages in flight', () => {
    assertRejected(
      `${head}steps:\n  - deliver A -> B\n`,
      /:6: step "deliver A -> B": nothing in flight is "A -> B"; nothing is in flight/,
    );
    assertRejected(
      `${head}steps:\n  - A prepares 1\n  - deliver B -> A\n`,
      /:7: .*in flight are:\n {2}A -> B prepare 1\.A/s,
    );
    assertRejected(`${head}steps:\n  - restart B\n`, /B is up; crash it first/);
    assertRejected(`${head}steps:\n  - crash B\n  - B syncs\n`, /B is down already/);
    assertRejected(`${head}steps:\n  - B prepares 1\n`, /B has no value to propose/);
    assertRejected(
      `${head}steps:\n  - A prepares 3\n  - A prepares 4\n`,
      /A starts no new ballot now/,
    );
    assertRejected(
      `${head}steps:\n  - A prepares 1\n  - B refuses prepare\n`,
      /B did not answer "prepare 1\.A" with nack/,
    );
    assertRejected(`${head}steps:\n  - release B\n`, /"B" is not held; held is nothing/);
    assertRejected(`${head}steps:\n  - A times out\n`, /A has nothing to time out for/);
  });
});

describe('the page of a scenario', () => {
  it('is self-contained, and escapes scenario text', () => {
    const hostile = '</template><script>alert(1)</script>';
    const page = renderScenario(
      play(`${head.replace('title: t', `title: "${hostile}"`)}steps:\n  - say: "${hostile}"\n`),
    );
    assert.ok(!page.includes(hostile));
    assert.equal(page.match(/<script/g)?.length, 1);
    assert.ok(!/\b(?:src|href)=|@import|url\(http/.test(page.replace(/<script>.*<\/script>/s, '')));
  });
});
