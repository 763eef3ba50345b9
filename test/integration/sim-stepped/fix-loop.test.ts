/** A user fixes the bugs of one node in turn, with nothing but `hunt` and `replay`. */

import assert from 'node:assert/strict';
import { globSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readRepro } from '#src/batch/hunt/repro/repro';
import { useProjects } from './support.ts';

describe('the fix loop of a node with two bugs', () => {
  const projects = useProjects();
  const votes = ['m.term === term && isUpToDate && [', 'm.term === term && ['];
  const tally = ['this.votes.clear();', '/* keeps its votes */'];
  let project: ReturnType<typeof projects>;
  let repro = '';
  const repros = () => readdirSync(join(project.cwd, 'repros'));

  before(() => {
    project = projects('typescript');
    project.edit('dissent.yaml', 'options:', 'repros: repros\noptions:');
    project.edit('raft.ts', ...votes);
  });

  it('prints the evidence before it shrinks, and leaves a calibrated repro', async () => {
    const text = await project.dissent('hunt --runs 40 --workers 1', 1, { msPerRun: 100 });
    assert.match(text, /^new failure .*up-to-date-vote.*\n {2}n\d voted in term \d+ for n\d/m);
    assert.doesNotMatch(text, /Possible causes/);
    assert.match(text, /shrunk to .*; 8 of \d+ variations failed/);
    repro = `repros/${repros()[0]}`;
  });

  it('fails for an open bug, saves it only once, and continues past it', async () => {
    // In some seeds, the bug violates only another invariant.
    const text = await project.dissent('hunt --runs 4 --failures 4 --workers 1', 1);
    assert.ok(text.includes(`(invariant: up-to-date-vote); its repro: ${repro}`), text);
    assert.match(text, /^4 tests in /m);
    const signatures = repros().map(
      (name) => readRepro(join(project.cwd, 'repros', name)).failure.signature,
    );
    assert.equal(signatures.filter((one) => one.includes('up-to-date-vote')).length, 1);
  });

  it('lists a new failure before an open bug', async () => {
    project.edit('raft.ts', ...tally);
    const text = await project.dissent('hunt --runs 8 --failures 2 --shrink-budget 0', 1);
    assert.match(text, /^✗.*election-quorum.*^✗.*up-to-date-vote.*an open bug/ms);
    assert.doesNotMatch(text, /^new failure.*up-to-date-vote/m);
  });

  it('still fails after an edit that changes the execution and fixes nothing', async () => {
    project.edit('raft.ts', '10 + ', '11 + ');
    const text = await project.dissent(`replay ${repro}`, 1);
    assert.match(text, /^Same outcome/m);
    assert.doesNotMatch(text, /is gone/);
  });

  it('says that a failure is gone, and which others remain', async () => {
    project.edit('raft.ts', ...votes.toReversed());
    const text = await project.dissent(`replay ${repro}`, 1);
    assert.match(text, /^the recorded failure is gone, in \d+ variations; chance of a miss/m);
    assert.match(text, /^other failures remain:\n {2}invariant: election-quorum \(repros\//m);
    assert.match(text, /^a repro of the other failure: repros\//m);
  });

  it('cannot tell if an edit breaks the node at once', async () => {
    const broken = ['tick(): void {', 'tick(): void { throw new Error("broken");'];
    project.edit('raft.ts', ...broken);
    const text = await project.dissent(`replay ${repro} --variations 2`, 1);
    project.edit('raft.ts', ...broken.toReversed());
    assert.match(text, /^it is unknown whether the recorded failure is gone: only 0 of/m);
  });

  it('passes in a few variations after the last fix', async () => {
    project.edit('raft.ts', ...tally.toReversed());
    const text = await project.dissent(`replay ${repro}`);
    assert.match(text, /^passed: the stored test and \d variations; chance of a miss about 1 %/m);
  });
});

describe('a node that answers every reply', () => {
  const projects = useProjects();

  it('is suspected before the repeats, and fails with only the first actions of its storm', async () => {
    const { cwd, edit, dissent } = projects('typescript');
    edit('raft.ts', "(m.type === 'Append')", "(m.type !== 'Append')");
    const text = await dissent('hunt --runs 1 --seed 2 --shrink-budget 0', 3);
    assert.match(text, /^possible stall in seed 2, [^\n]*: \w.*^new failure in seed 2/ms);
    assert.equal(text.match(/^possible stall/gm)?.length, 1);
    const [repro] = globSync(join(cwd, 'store/hunt/*.repro.json'));
    const { actions } = JSON.parse(readFileSync(repro, 'utf8')).spec.episode;
    assert.ok(actions.length <= 1000, `${actions.length} actions`);
  });
});
