/** Each of these bugs needs a state that only one kind of episode aims at. */

import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { upTo } from '#src/batch/hunt/generate/sampling';
import { episodesOf } from '#src/batch/hunt/generate/server-episodes';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { searchEpisodes } from '#src/batch/hunt/server-search';
import { runInMemory } from '#src/run/run-in-memory';
import { loadSystemFile } from '#src/run/spec/system-files';
import { useWarmWorker } from '#test/support/warm-worker';

const inStorage = (holds) => (entry) => entry.sequence === 'storage' && holds(entry);

/** Each bug has an edit of the fixture, and the entry of a schedule that it needs. */
const bugs = {
  'keeps-first-entry': [
    'log.slice(0, change.after - snap.index)',
    "log.slice(0, Math.max(Number(has('keeps-first-entry')), change.after - snap.index))",
    ({ sequence }) => sequence === 'empty-log',
  ],
  'unsynced-replacement': [
    '{ flush: true });\n  redo',
    `{ flush: !(has('unsynced-replacement') && change.after < last() - 2) });\n  redo`,
    ({ sequence, fault }) => sequence === 'conflict-rounds' && fault.kind === 'power-loss',
  ],
  'snapshot=200 cannot-lead-from-snapshot': [
    'if (m.snap.index > commit) {',
    `$&\nif (has('cannot-lead-from-snapshot'))
      setInterval(() => { if (role === 'leader') throw new Error('no previous entry'); }, 20);`,
    ({ sequence, until }) => sequence === 'catch-up' && until?.event === 'becomeLeader',
  ],
  'rewrites-in-catch-up': [
    '  const fresh =',
    `if (has('rewrites-in-catch-up') && commit === 0 && m.entries.length > 0)
      for (const entries of [[], log]) save({ after: 0, entries });\n$&`,
    inStorage(({ except }) => except === 'faulty'),
  ],
  'deposed-leader-truncates': [
    'function follow(newTerm) {',
    `$&\nif (has('deposed-leader-truncates') && role === 'leader' && termAt(last()) < term)
      save({ after: commit, entries: [] });`,
    inStorage(({ fault }) => fault.style === 'refuse'),
  ],
  'sends-unsaved-entry': [
    /save\(\{\n {4}after: last\(\),[^;]*;/,
    `try { $& } catch (error) {
      if (!has('sends-unsaved-entry')) throw error;
      const entries = [{ term, command: { key, value: 'unsaved' } }];
      const message = { term, leader, prev_index: last(), prev_term: termAt(last()), entries, commit };
      for (const peer in peers) call(peer, '/append', message);
      return done([500]);
    }`,
    ({ sequence, fault }) => sequence === 'disk-error-rounds' && fault.kind === 'disk',
  ],
  'segment-without-header': [
    /function save\(change\) \{/,
    `const segment = \`\${dir}/segment\`;
    if (existsSync(segment) && readFileSync(segment).length === 0) throw new Error('no header');
    $&
      if (has('segment-without-header') && last() >= 64 && !existsSync(segment))
        appendFileSync(segment, 'header', { flush: true });`,
    inStorage(({ on }) => on?.before === 'new'),
  ],
  'late-append-truncates': [
    '  if (fresh >= 0)',
    `if (has('late-append-truncates') && fresh < 0 && m.entries.length > 0)
      save({ after: prev, entries: m.entries });\n$&`,
    ({ sequence, fault }) => sequence === 'reorder' && fault.kind === 'reset',
  ],
  'snapshot=200 awaits-lost-snapshot': [
    '  busy.delete(peer);',
    "if (reply || prev >= snap.index || !has('awaits-lost-snapshot')) $&",
    ({ sequence }) => sequence === 'catch-up',
  ],
};

/** A candidate never polls again, and grants no pre-vote. Any third node would end that. */
const deafCandidate = [
  ["if (has('pre-vote')) await", "if (has('pre-vote') && !isDeaf()) await"],
  ['granted: m.term > term &&', '$& !isDeaf() &&'],
  [
    'function resetTimer',
    "const isDeaf = () => has('deaf-candidate') && role === 'candidate';\n$&",
  ],
];

describe("a server's episodes", () => {
  useWarmWorker();
  let [folder, system] = ['', ''];
  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-episodes-'));
    cpSync('test/fixtures/verdicts', folder, { recursive: true });
    const file = join(folder, 'raft.mjs');
    const edited = (source, [from, to]) => source.replace(from, to);
    writeFileSync(
      file,
      [...Object.values(bugs), ...deafCandidate].reduce(edited, readFileSync(file, 'utf8')),
    );
    system = await loadSystemFile(join(folder, 'raft.yaml'));
  });
  after(() => rmSync(folder, { recursive: true }));

  const verdictOf = async (spec, edits) =>
    (await runInMemory({ ...spec, systemOptions: { edits } })).verdict.kind;

  for (const [bug, [, , isNeeded]] of Object.entries(bugs))
    it(`find ${bug}`, async () => {
      const episodes = upTo(240)
        .flatMap((seed) => episodesOf({ system, workload: 'register' }, seed + 1))
        .filter(({ schedule }) => schedule.some(isNeeded));
      for (const episode of episodes) {
        if ((await verdictOf(episode, bug)) !== 'failed') continue;
        const schedule = episode.schedule.filter((entry) => !isNeeded(entry));
        if ((await verdictOf({ ...episode, schedule }, bug)) === 'failed') continue;
        return assert.equal(await verdictOf(episode, bug.replace(/\S+$/, '')), 'passed');
      }
      assert.fail(`none of ${episodes.length} episodes found it`);
    });

  it('find a deadlock of two nodes by continuing a suspected stall', async () => {
    const subject = {
      system,
      workload: 'register',
      systemOptions: { edits: 'pre-vote deaf-candidate' },
    };
    const episodes = upTo(240)
      .flatMap((seed) => episodesOf(subject, seed + 1))
      .filter(({ schedule }) => schedule.some(({ sequence }) => sequence === 'quorum-rounds'));
    for (const episode of episodes) {
      const search = { subject, wantsLead: () => false, run: (spec) => runSimulated(spec) };
      const [suspect] = (await searchEpisodes([episode], search)).suspects;
      if (suspect === undefined || suspect === episode) continue;
      assert.equal((await runSimulated(suspect)).verdict.name, 'majority-serves');
      return assert.equal(await verdictOf(suspect, 'pre-vote'), 'passed');
    }
    assert.fail(`none of ${episodes.length} episodes found it`);
  });
});
