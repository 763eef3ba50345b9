import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { standardScenario } from '#src/batch/scorecard/scenarios';
import { holdLinks } from '#study/papers/held-links';

const variants = (system, name, option, word) =>
  [false, true].flatMap((hasCheck) =>
    [false, true].map((hasOption) => [
      [name, hasOption && word, hasCheck && 'CheckQuorum'].filter(Boolean).join(' + '),
      system,
      { [option]: hasOption, checkQuorum: hasCheck },
    ]),
  );

const subjects = [
  ...variants('raft', 'Raft', 'preVote', 'PreVote'),
  ...variants('paxos', 'Multi-Paxos', 'canvass', 'canvass'),
  ['Omni-Paxos', 'omni-paxos', {}],
  ['Viewstamped Replication', 'viewstamped', {}],
  ['CASPaxos', 'caspaxos', {}],
];

describe('partial connectivity', () => {
  const documented = readFileSync('docs/partial-connectivity.md', 'utf8')
    .split('\n')
    .filter((line) => /^\| [A-Z]/.test(line))
    .map((line) =>
      line
        .replace(/\*\*| \(default\)|, which has no leader/g, '')
        .split(/ ?\| ?/)
        .slice(1),
    );

  for (const [column, name] of ['quorum-loss', 'constrained-election', 'chained'].entries()) {
    it(`${name}: has the documented outcomes`, async () => {
      const seen = {};
      for (const [title, system, options] of subjects)
        seen[title] = (await holdLinks(standardScenario(name), system, options, 1)).kind;
      assert.deepEqual(
        seen,
        Object.fromEntries(documented.map((row) => [row[0], row[column + 1]])),
      );
    });
  }
});
