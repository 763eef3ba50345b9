/** Campaigns in one store, as the terminal, their files and the index show them. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { bugFacts, countsSentence, stateWord } from '#reports/bugs/text';
import { campaignSheet } from '#reports/campaign/sheet';
import { huntSummary } from '#reports/hunt/console';
import { storeSentence, storeWord } from '#reports/store/text';
import { byBug } from '#src/batch/bugs/hunt-bugs';
import { openRepros } from '#src/batch/chaos/open-repros';
import { concludeCampaign } from '#src/batch/chaos/summary/write';
import { mergeCampaigns, rebased } from '#src/batch/formats/merge-campaigns';
import { StoreIndex } from '#src/store/store-index';
import { storePageOf } from '#src/store/store-page';
import { campaign, huntOf, run } from '../batch/chaos/support.ts';

const vote = 'invariant: up-to-date-vote';
const incomplete = 'invariant: I4 leader-completeness';
const unsafe = 'invariant: I5 state-machine-safety';
const stale = 'checker linearizable: stale-read';
const stalled = 'liveness: nodes-end-alike';

/** `tests` has the signatures of each failed seed. The first `saved` of them get a repro. */
function hunt(group: string, tests: string[][], saved = tests.length, more = {}) {
  const [usual] = huntOf({ valid: false }).result.failures;
  const failures = tests.slice(0, saved).map((signatures, seed) => ({
    ...usual,
    seed,
    by: signatures[0].split(/[ :]/)[0].replace('assertion', 'checker'),
    headline: `Failed: ${signatures[0]}`,
    explanation: 'n1 voted for n5.\n  2.405 s  n1 sent to n3',
    signatures,
    faultKinds: [group === 'cuts' ? 'partition' : 'kill'],
    repro: `sim/${group}/raft-${seed}.repro.json`,
  }));
  const signatures = [...new Set(tests.flat())].map((signature) => {
    const seeds = tests.flatMap((shown, seed) => (shown.includes(signature) ? seed : []));
    return { signature, tests: seeds.length, seeds, ...more };
  });
  return { ...huntOf({ valid: saved === 0, failures, signatures }), group };
}

/** What a campaign stores for a Raft that votes for an outdated log. */
const voteBug = [
  hunt('cuts', [[vote], [incomplete, unsafe], [vote], [vote, stalled]], 2),
  hunt('processes', [[incomplete, stale], [vote], [stale], [unsafe]]),
];

class Nights implements Disposable {
  readonly store = fs.mkdtempSync(join(tmpdir(), 'dissent-bugs-'));
  readonly #open = new Map<string, object>();
  #count = 0;

  /** Campaigns are this many hours apart. */
  hours = 24;

  [Symbol.dispose](): void {
    fs.rmSync(this.store, { recursive: true });
  }

  /** `statusOf` gives the result of an open repro's replay by its signature. */
  async add(fields: object, statusOf = (_signature: string) => 'failed') {
    const name = `night-${++this.#count}`;
    const startedAt = new Date(2026, 0, 1, 1 + this.#count * this.hours).toISOString();
    const replayed = [...this.#open].map(([repro, found]) => {
      const status = statusOf(found.signature);
      if (status === 'passed' || status === 'known') this.#open.delete(repro);
      const exitCode = { failed: 1, 'not-run': 2 }[status] ?? 0;
      return { ...found, repro, status, exitCode, detail: 'the recorded failure' };
    });
    const programDigest = String(this.#count).repeat(16);
    const about = { systems: ['raft'], hunts: [huntOf({})], startedAt, programDigest, replayed };
    const stored = campaign({ ...about, ...fields });
    for (const { group, result } of stored.hunts) {
      for (const { repro, signatures } of result.failures) {
        const found = { system: 'raft', world: 'sim', group, foundAt: startedAt };
        this.#open.set(`../${name}/${repro}`, { ...found, signature: signatures[0] });
      }
    }
    return this.conclude(name, stored);
  }

  async conclude(name: string, stored) {
    const folder = join(this.store, 'chaos', name);
    fs.mkdirSync(folder, { recursive: true });
    const lines = [];
    const { result } = concludeCampaign(folder, stored, (line) => lines.push(line));
    const [summary, junit] = ['summary.md', 'junit.xml'].map((file) =>
      fs.readFileSync(join(folder, file), 'utf8'),
    );
    const placement = { store: this.store, base: '', isServed: false };
    const index = storePageOf(await new StoreIndex(this.store).read(), placement);
    const page = JSON.stringify(campaignSheet(result));
    const texts = { terminal: lines.join('\n'), summary, junit, page };
    return { ...texts, texts, index, bugs: result.bugs, trend: result.trend, stored, folder };
  }
}

/** Returns the counts, which all pages and files must give in the same words. */
function countsIn({ texts, index }): string {
  const counts = countsSentence(index.bugs);
  for (const [name, text] of Object.entries<string>(texts)) {
    assert.ok(text.replaceAll('\\', '').includes(counts), `${name} lacks "${counts}":\n${text}`);
    assert.doesNotMatch(text, /u000a/, name);
  }
  return counts;
}

describe('the record of a bug', () => {
  for (const hours of [24, 1]) {
    it(`is the same in every page and file, in campaigns ${hours} h apart`, async () => {
      using nights = Object.assign(new Nights(), { hours });
      assert.deepEqual((await nights.add({})).bugs, []);

      const found = await nights.add({ hunts: voteBug });
      assert.equal(countsIn(found), 'Bugs: 1 open (1 new), 0 fixed, 0 known.');
      assert.match(found.terminal, /^Violation: 1 new bug in 20 simulated seeds/m);
      assert.match(found.junit, /tests="2" failures="1" errors="0"/);
      assert.equal(storeWord(found.index).word, '1 new bug.');
      assert.match(storeSentence(found.index), new RegExp(`${hours > 1 ? 20 : 30} tests of raft`));
      for (const text of [found.terminal, found.summary])
        assert.match(text, /^ {4}n1 voted for n5\.\n {6}2\.405 s {2}n1 sent to n3$/m);
      const { report: _, repro: __, ...record } = found.bugs[0];
      assert.partialDeepStrictEqual(found.index.bugs, [record]);
      assert.deepEqual(
        record.symptoms.toSorted(),
        [vote, incomplete, unsafe, stale, stalled].sort(),
      );
      assert.deepEqual([record.title, record.tests], [`Failed: ${vote}`, 5]);

      const fixed = await nights.add({}, () => 'passed');
      assert.equal(countsIn(fixed), 'Bugs: 0 open, 1 fixed, 0 known.');
      assert.match(fixed.terminal, /^Valid: No failure in .*, and 1 bug is fixed\.$/m);
      assert.match(fixed.terminal, /\(version 2{8}\), by: .*\. Fixed on \S+ \(version 3{8}\)/);
      assert.match(fixed.junit, new RegExp(`failures="0".*${record.id}\\)"/>`, 's'));
      assert.equal(storeWord(fixed.index).word, '1 bug is fixed.');
      assert.deepEqual((await nights.add({})).bugs, []);
    });
  }

  it('stays open while one repro fails or has no result, and shows that repro', async () => {
    using nights = new Nights();
    await nights.add({ hunts: voteBug });
    const partly = await nights.add({}, (one) => (one === unsafe ? 'failed' : 'passed'));
    assert.equal(countsIn(partly), 'Bugs: 1 open, 0 fixed, 0 known.');
    assert.match(partly.terminal, /1 open bug still fails.*- open: raft: Failed: \S+ I5/s);
    assert.match(partly.junit, /failures="1"/);
    assert.equal(storeWord(partly.index).tone, 'violation');
    const late = await nights.add({}, () => 'not-run');
    assert.equal(countsIn(late), 'Bugs: 1 open, 0 fixed, 0 known.');
    assert.match(late.terminal, /^Inconclusive: .*1 open bug may still fail/m);
    assert.match(late.junit, /failures="0" errors="2"/);
  });

  it('is not fixed while a repro has not been replayed', async () => {
    using nights = new Nights();
    const { stored } = await nights.add({ hunts: voteBug });
    const [{ repro }] = stored.hunts[0].result.failures;
    const found = { system: 'raft', world: 'sim', group: 'cuts', foundAt: stored.startedAt };
    const passed = { status: 'passed', exitCode: 0, detail: '', signature: vote };
    const one = await nights.add({
      replayed: [{ ...found, ...passed, repro: `../night-1/${repro}` }],
    });
    assert.equal(countsIn(one), 'Bugs: 1 open, 0 fixed, 0 known.');
    assert.match(one.terminal, /not every repro has passed/);
  });

  it('returns only after its fix, and a later symptom alone is another bug', async () => {
    using nights = new Nights();
    const first = await nights.add({ hunts: voteBug });
    const again = await nights.add({ hunts: voteBug });
    assert.equal(countsIn(again), 'Bugs: 1 open, 0 fixed, 0 known.');
    assert.deepEqual([again.trend.newFailures, again.trend.returnedFailures], [[], []]);
    await nights.add({}, () => 'passed');
    const other = await nights.add({ hunts: [hunt('cuts', [[stale]])] });
    assert.deepEqual(other.trend.newFailures, [`raft: ${stale}`]);
    const back = await nights.add({ hunts: [hunt('cuts', [[vote]])] }, () => 'passed');
    assert.equal(countsIn(back), 'Bugs: 1 open (1 new), 1 fixed, 0 known.');
    assert.partialDeepStrictEqual(back.bugs[0], { id: first.bugs[0].id, change: 'returned' });
    assert.match(bugFacts(back.bugs[0]).join(), /may be another bug with the same signature/);
    const lastSeenAt = again.stored.startedAt;
    assert.deepEqual(back.trend.returnedFailures, [{ failure: `raft: ${vote}`, lastSeenAt }]);
  });

  it('becomes known, and then hides no new failure', async () => {
    using nights = new Nights();
    await nights.add({ hunts: voteBug });
    const muted = hunt('cuts', [[vote, stale], [incomplete]], 0, { known: 'known.txt:1' });
    const known = await nights.add({ hunts: [muted] }, () => 'known');
    assert.equal(countsIn(known), 'Bugs: 0 open, 0 fixed, 1 known.');
    assert.match(known.junit, /failures="0" errors="0" skipped="1".*known\.txt:1/s);
    const both = await nights.add({ hunts: [muted, hunt('processes', [[unsafe]])] });
    assert.equal(countsIn(both), 'Bugs: 1 open (1 new), 0 fixed, 1 known.');
  });

  it('outlives the campaign that found it, and more than seven others', async () => {
    using nights = new Nights();
    const { folder } = await nights.add({ hunts: [hunt('cuts', [[vote], [incomplete]])] });
    for (let night = 0; night < 8; night += 1) await nights.add({});
    assert.equal((await nights.add({})).bugs[0].tests, 1);
    fs.rmSync(folder, { recursive: true });
    assert.equal(countsIn(await nights.add({}, () => 'passed')), 'Bugs: 0 open, 1 fixed, 0 known.');
  });

  it('counts a test once if the store has its shard and their merge', async () => {
    using nights = new Nights();
    const { stored, folder } = await nights.add({ hunts: voteBug });
    const part = rebased(stored, folder, join(folder, '../night-merged'));
    const merged = await nights.conclude('night-merged', mergeCampaigns([part], ''));
    assert.equal(countsIn(merged), 'Bugs: 1 open (1 new), 0 fixed, 0 known.');
    assert.deepEqual([merged.bugs[0].tests, merged.index.bugs[0].tests], [5, 5]);
  });

  const crash = (line: number, text = 'no entry') => `crash: ${text} (src/log.rs:${line})`;
  const promise = 'invariant: I26 promise-respected';
  const groupings: [title: string, count: number, cuts: string[][], processes: string[][]][] = [
    ['two wrong steps, even in one test', 2, [[vote, promise]], [[promise]]],
    ['the variants of one rule', 1, [[`${promise} (defeated candidate)`]], [[promise]]],
    ['a double vote and two leaders', 1, [['invariant: I1 election-safety']], [[promise]]],
    ['an anomaly that no test links to the rule', 2, [[vote]], [[stale]]],
    ['one anomaly under unlike faults', 2, [[stale]], [[stale]]],
    ['two messages of one crashing line', 1, [[crash(8)]], [[crash(8, 'bad term')]]],
    ['one message of two crashing lines', 2, [[crash(8)]], [[crash(9)]]],
    ['a crash beside an anomaly', 2, [[stale, crash(8)]], [[crash(8)]]],
  ];
  for (const [title, count, cuts, processes] of groupings) {
    it(`makes ${count} of ${title}`, async () => {
      using nights = new Nights();
      const night = await nights.add({ hunts: [hunt('cuts', cuts), hunt('processes', processes)] });
      assert.equal(countsIn(night), `Bugs: ${count} open (${count} new), 0 fixed, 0 known.`);
      assert.match(night.junit, new RegExp(`failures="${count}"`));
    });
  }

  for (const folder of ['hunt', 'repros', undefined]) {
    it(`names the repro of a hunt once, if that is in ${folder ?? 'no folder'} of the store`, async () => {
      using nights = new Nights();
      const write = (path: string, content: object) => {
        fs.mkdirSync(dirname(join(nights.store, path)), { recursive: true });
        fs.writeFileSync(join(nights.store, path), JSON.stringify(content));
      };
      const { result } = hunt('cuts', [[vote]]);
      const failure = { ...result.failures[0], name: 'x', repro: 'repros/raft-0.repro.json' };
      const { name: _, ...saved } = failure;
      write('hunt/raft/2026-01-01T00-00-00.000/results.json', { ...result, failures: [saved] });
      write('hunt/raft/2026-01-01T00-00-00.000/results.jsonl', {});
      const spec = { system: 'raft', workload: 'register' };
      if (folder) write(`${folder}/raft-0.repro.json`, { kind: 'dissent-repro', spec, failure });
      const placement = { store: 'store', base: '', isServed: false };
      const { bugs } = storePageOf(await new StoreIndex(nights.store).read(), placement);
      assert.deepEqual(
        bugs.map(({ repro }) => repro),
        [`${folder === 'hunt' ? 'store/hunt' : 'repros'}/raft-0.repro.json`],
      );
    });
  }

  it('follows a crash whose line an edit has moved', async () => {
    using nights = new Nights();
    await nights.add({ hunts: [hunt('cuts', [[crash(8)]])] });
    const moved = await nights.add({ hunts: [hunt('cuts', [[crash(12)]])] });
    assert.equal(countsIn(moved), 'Bugs: 1 open, 0 fixed, 0 known.');
  });

  it('joins real runs and hunts, and shows the lines of a reason', async () => {
    using nights = new Nights();
    const signatures = [stale, vote].map((signature) => ({ signature, tests: 1, seeds: [1] }));
    const real = [1, 2].map((seed) =>
      run({ seed, exitCode: 1, signatures, reasons: ['a\nb'], repro: `real/${seed}/repro.json` }),
    );
    const alone = await nights.add({ runs: real });
    assert.equal(countsIn(alone), 'Bugs: 1 open (1 new), 0 fixed, 0 known.');
    assert.match(alone.summary, /^ {4}a\n {4}b$/m);
    const both = await nights.add({ hunts: [hunt('cuts', [[vote]])] });
    assert.deepEqual([countsIn(both), both.bugs[0].tests], ['Bugs: 1 open, 0 fixed, 0 known.', 3]);
  });
});

describe('campaigns with different options in one store', () => {
  const found = hunt('cuts', [[vote]]);

  /** Each night is its options' digest, and `found`, `idle` or the status of its replay. */
  async function statesAfter(...all: string[]) {
    using nights = new Nights();
    const [states, stored] = [[], []];
    const repro = `../night-${all.indexOf('a found')}/${found.result.failures[0].repro}`;
    for (const [at, night] of all.entries()) {
      const [testDigest, status] = night.split(' ');
      const startedAt = new Date(2026, 0, 1 + at, 12).toISOString();
      const origin = { system: 'raft', world: 'sim', group: 'cuts', testDigest: 'a' };
      const replay = { ...origin, repro, signature: vote, foundAt: startedAt, status };
      const replayed = ['found', 'idle'].includes(status)
        ? []
        : [{ ...replay, exitCode: 0, detail: '' }];
      const hunts = [status === 'found' ? found : huntOf({})];
      const one = campaign({ systems: ['raft'], hunts, startedAt, testDigest, replayed });
      const { index, bugs, folder } = await nights.conclude(`night-${at}`, one);
      if (status === 'found') {
        fs.mkdirSync(dirname(join(folder, repro)), { recursive: true });
        fs.writeFileSync(join(folder, repro), '');
      }
      stored.push({ folder, campaign: one });
      assert.equal(countsSentence(bugs), countsSentence(index.bugs));
      states.push(...bugs.map(stateWord));
    }
    const isKept = openRepros(stored).length > 0;
    fs.rmSync(join(stored[0].folder, repro));
    return { states, isKept, noticesDeletion: openRepros(stored, 'b').length > 0 };
  }

  it('keep a bug open until it passes with the options that found it', async () => {
    assert.deepEqual(await statesAfter('b idle', 'a found', 'b passed', 'a failed', 'b passed'), {
      states: ['new', 'open', 'open', 'open'],
      isKept: true,
      noticesDeletion: true,
    });
    assert.deepEqual(await statesAfter('b idle', 'a found', 'b known', 'a passed'), {
      states: ['new', 'open', 'fixed'],
      isKept: false,
      noticesDeletion: false,
    });
  });

  it('call it fixed by new options, unless the old ones run again', async () => {
    const replaced = await statesAfter('a found', 'b passed');
    assert.deepEqual([replaced.states, replaced.isKept], [['new', 'fixed'], false]);
    const both = await statesAfter('a found', 'b passed', 'a failed', 'b passed', 'a failed');
    assert.deepEqual(both.states, ['new', 'fixed', 'open', 'open', 'open']);
  });
});

describe("a hunt's terminal", () => {
  const summaryOf = (...tests: string[][]): string =>
    huntSummary(byBug(hunt('cuts', tests).result)).join('\n');

  it('shows the symptoms of one cause as one failure, with all repros', () => {
    for (const symptom of [[incomplete], [incomplete, unsafe], [stale, incomplete]]) {
      const text = summaryOf(symptom, [vote]);
      assert.deepEqual(text.match(/^✗.*/gm), [`✗ Failed: ${vote}`]);
      assert.ok(text.includes(`same bug: seed 0, ${symptom[0]}, sim/cuts/raft-0.repro.json`), text);
      assert.match(text, /: 1 failure$/m);
    }
  });

  it('keeps different causes apart', () => {
    for (const other of ['invariant: commit-quorum', 'crash: out of range (log.go:7)', stalled])
      assert.match(summaryOf([vote], [other]), /: 2 failures$/m);
  });
});
