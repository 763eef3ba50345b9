import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import { excuse, excused } from '#packages/core/excuse';
import { observed } from '#packages/core/observation';
import { parametersOf, rangesOf, recoveryOf } from '#reports/kit/fault-name';
import { firingInWords } from '#reports/kit/fault-sentence';
import { latencyTable } from '#reports/kit/latency-table';
import { statusLine } from '#reports/kit/status-line';
import { consoleSummary } from '#reports/run/console';
import { reportData } from '#reports/run/data';
import { junitXml } from '#reports/run/junit';
import { markdownSummary } from '#reports/run/markdown';
import type { Results } from '#reports/run/results';
import { headlineText } from '#reports/verdict/headline';
import { verdictOf } from '#reports/verdict/verdict';
import { syntheticReport, syntheticRun } from './support/synthetic.ts';

const verdicts = ['valid', 'violation', 'unknown', 'not-recovered'] as const;
const resultsOf = (verdict: (typeof verdicts)[number]): Results =>
  syntheticRun({ verdict }).results;

const hostile = '</script><img src=x onerror=alert(1)>\u001b[2J\u2028|`*_"\'&\u0000';

/** A run with an injection payload in every user-controlled string. */
function hostileRun() {
  const run = syntheticRun({ verdict: 'violation', seconds: 4 });
  const { results } = run;
  const faults = results.faults.map((fault) => ({
    ...fault,
    kind: hostile,
    target: hostile,
    resolved: [hostile],
    outcome: { kind: 'skipped', reason: hostile } as const,
  }));
  const anomaly = { name: hostile, explanation: hostile, operations: run.history.slice(0, 3) };
  return {
    ...run,
    results: {
      ...results,
      faults,
      system: hostile,
      workload: hostile,
      reasons: [hostile],
      latency: { [hostile]: { p50: 1, p90: 1, p99: 1, p999: 1, max: 1 } },
      checkers: { [hostile]: { valid: false, reason: hostile, anomalies: [anomaly] } },
    } satisfies Results,
    test: { ...run.test, name: hostile, command: hostile, claim: hostile },
  };
}

/** A fake terminal that records writes. */
function stream(isTTY: boolean, columns = 80) {
  const written: string[] = [];
  return { written, isTTY, columns, write: (text: string) => written.push(text) };
}

describe('reports: verdict', () => {
  it('mentions skipped faults even if others of their kind took effect', () => {
    const { results } = syntheticRun({ verdict: 'valid' });
    const skip = (count: number, kind = 'skipped') => ({
      ...results,
      faults: results.faults.map((fault, i) => ({
        ...fault,
        outcome:
          i < count ? ({ kind, reason: 'n2 is down' } as const) : ({ kind: 'installed' } as const),
      })),
    });
    assert.doesNotMatch(verdictOf(skip(0)).why.join(), /did not take effect/);
    const one = verdictOf(skip(1));
    assert.equal(one.kind, 'valid');
    assert.match(one.why.join(), /1 of \d+ planned faults? did not take effect: .*\(n2 is down\)/);
    assert.match(verdictOf(skip(6)).why.join(), /6 of .*; and 2 more, see the table of faults/);
    assert.match(verdictOf(skip(1, 'aborted')).why.join(), /had no confirmed effect: /);
    assert.match(consoleSummary(skip(1)), /n2 is down/);
  });

  it('has a headline for each outcome', () => {
    const sentences = verdicts.map((one) => verdictOf(resultsOf(one)));
    assert.deepEqual(
      sentences.map((one) => headlineText(one).replace(/\d[\d\u202f]* operations/, 'N operations')),
      [
        'Linearizable: no anomalies in N operations under 7 faults',
        'Not linearizable: stale read of k0 at n3 during a partition',
        'Inconclusive: no anomaly was found, but this run does not show that raft is correct',
        'Liveness failure: raft stopped making progress',
      ],
    );
    assert.deepEqual(
      sentences.map(({ kind }) => kind),
      verdicts,
    );
  });

  it('warns of low availability in a valid run', () => {
    const valid = resultsOf('valid');
    const at = (fraction: number, longestOutageMs = 900) => {
      const results = {
        ...valid,
        availability: { ...valid.availability, fraction, longestOutageMs },
      };
      return consoleSummary(results).split('\n')[1] ?? '';
    };
    assert.match(at(0.14), /Linearizable.*7 faults, but available only 14 % of the time$/);
    assert.match(at(0), /but available only 0 % of the time$/);
    assert.match(at(0, 0), /under 7 faults$/);
    assert.match(at(0.5), /Linearizable.*under 7 faults$/);
  });

  it('attributes an invariant violation to node events, not to clients', () => {
    const results = resultsOf('violation');
    const valid = Object.fromEntries(
      Object.entries(results.checkers).map(([name, one]) => [name, { ...one, valid: true }]),
    );
    const inward = { ...results, checkers: { ...valid, invariants: { valid: false } } };
    assert.equal(verdictOf(inward).kind, 'violation');
    assert.match(headlineText(verdictOf(inward)), /^Invariant violated: .*events of the nodes$/);
  });

  it('is never valid with a non-zero exit code, and never hides a violation', () => {
    const valid = resultsOf('valid');
    assert.equal(verdictOf({ ...valid, exitCode: 130 }).kind, 'unknown');
    assert.equal(verdictOf({ ...valid, exitCode: 2 }).kind, 'unknown');
    assert.equal(verdictOf({ ...valid, valid: 'unknown' }).kind, 'unknown');
    assert.equal(verdictOf({ ...resultsOf('violation'), exitCode: 3 }).kind, 'violation');
    assert.equal(verdictOf({ ...valid, valid: false, exitCode: 3 }).kind, 'not-recovered');
    assert.match(verdictOf({ ...valid, valid: false, exitCode: 1 }).sentence, /no fault explains/);
  });
});

describe('reports: metrics', () => {
  const quantiles = { p50: 1, p90: 2, p99: 3, p999: 4, max: 5 };
  const headsFor = (count: number) =>
    latencyTable({ latency: { read: { ...quantiles, count } } }).heads;

  it('show a quantile only if at least five samples lie beyond it', () => {
    assert.deepEqual(headsFor(49), ['median', 'max']);
    assert.deepEqual(headsFor(499), ['median', 'p90', 'max']);
    assert.deepEqual(headsFor(4999), ['median', 'p90', 'p99', 'max']);
    assert.deepEqual(headsFor(5000), ['median', 'p90', 'p99', 'p99.9', 'max']);
    const latency = { cas: { ...quantiles, count: 60 }, read: { ...quantiles, count: 600 } };
    assert.deepEqual(latencyTable({ latency }).rows, [
      ['cas', '1 ms', '2 ms', '–', '5 ms'],
      ['read', '1 ms', '2 ms', '3 ms', '5 ms'],
    ]);
  });

  it('omit a quantile equal to the maximum if the sample count is unknown', () => {
    const latency = { read: { ...quantiles, p999: 5 } };
    assert.deepEqual(latencyTable({ latency }).heads, ['median', 'p90', 'p99', 'max']);
  });

  it('count failed preconditions separately from failures', () => {
    const results = { ...resultsOf('valid'), counts: { ok: 90, fail: 9, info: 1 }, refused: 7 };
    const words = /90 succeeded, 7 precondition failed, 2 failed, 1 indeterminate/;
    assert.match(consoleSummary(results), words);
    assert.match(markdownSummary({ ...syntheticReport(), results }), words);
  });

  it('name the minority as isolated if a partition targets the majority', () => {
    const [fault] = resultsOf('valid').faults;
    assert.ok(fault !== undefined);
    const strikes = ['n4', 'n5'].map((node) => ({ kind: 'cut', node, startMs: 1, endMs: 2 }));
    const cut = { ...fault, kind: 'partition', target: 'majority', resolved: ['n1', 'n2', 'n3'] };
    const text = consoleSummary({ ...resultsOf('valid'), faults: [{ ...cut, strikes }] });
    assert.match(text, /n4 and n5 are isolated /);
  });

  it('name no node as isolated if the halves of a split are equal', () => {
    const [fault] = resultsOf('valid').faults;
    const strikes = ['n1', 'n2', 'n3', 'n4'].map((node) => ({ kind: 'cut', node }));
    for (const shape of ['halves', 'random-halves']) {
      const parameters = { kind: 'partition', shape };
      const words = firingInWords({ ...fault, kind: 'partition', parameters, strikes });
      assert.equal(words, 'the network is split, and n1–n4 reach no majority');
    }
  });
});

describe('reports: console', () => {
  it('prints the verdict, faults and report path without colours if not a TTY', () => {
    const text = consoleSummary(resultsOf('violation'), {
      report: '/tmp/r.html',
      stream: new PassThrough(),
    });
    assert.ok(!text.includes('\u001b'));
    assert.match(text, /✗ Not linearizable: stale read of k/);
    assert.match(text, /· linearizable: 1 of 40 keys/);
    assert.match(text, /the leader \(n2\) is killed/);
    assert.match(text, /skipped: nobody leads/);
    assert.match(text, /\n {2}report \/tmp\/r\.html$/);
  });

  it('lists only the excused claims of a failed run', () => {
    const claims = [
      { kind: 'checker', name: 'linearizable', observation: observed({ operations: 9 }) },
      { kind: 'liveness', name: 'catch-up', observation: excused([excuse('higher-ballot')]) },
    ];
    const failure = { by: 'checker', name: 'linearizable', explanation: '' };
    const failed = consoleSummary({ ...resultsOf('violation'), failure, claims });
    assert.match(failed, /liveness catch-up +excused/);
    assert.doesNotMatch(failed, /checker linearizable +tested/);
    assert.match(consoleSummary({ ...resultsOf('valid'), claims }), /checker linearizable +tested/);
  });

  it('truncates a long fault list, and names nodes excluded from recovery', () => {
    const valid = resultsOf('valid');
    const [first] = valid.faults;
    assert.ok(first !== undefined);
    const faults = Array.from({ length: 300 }, () => ({
      ...first,
      outcome: { kind: 'installed' as const },
      recoveryMs: 120,
      givenUp: ['n3'],
    }));
    assert.match(consoleSummary(valid), /\d leader changes?, \d elections?/);
    const untold = { ...valid, leader: { changes: null, elections: null } };
    assert.doesNotMatch(consoleSummary(untold), /leader change|election/);
    const leaderless = { ...untold, leader: { changes: 0, elections: 0 } };
    assert.doesNotMatch(consoleSummary(leaderless), /leader change|election/);
    assert.doesNotMatch(consoleSummary(untold), /leader change/);
    const text = consoleSummary({ ...valid, faults });
    assert.equal(text.match(/120 ms without n3/g)?.length, 40);
    assert.match(text, /and 260 more in the report/);
  });

  it('escapes control characters', () => {
    const text = consoleSummary(hostileRun().results, { stream: new PassThrough() });
    assert.doesNotMatch(text, /[^\P{Cc}\n]/u);
  });
});

describe('reports: fault descriptions', () => {
  it('show units and node pairs instead of JSON', () => {
    const parameters = {
      kind: 'x',
      latencyMs: 20,
      bytesPerSecond: 9,
      cuts: [
        ['n1', 'n3'],
        ['n2', 'n4'],
      ],
      once: true,
    };
    assert.equal(
      parametersOf({ parameters }),
      'latency 20 ms, bytes per second 9, cuts n1–n3, n2–n4, once true',
    );
    assert.equal(parametersOf({ parameters: undefined }), '');
  });

  it('abbreviate three or more consecutive nodes as a range', () => {
    const ranges = (names: string): string => rangesOf(names.split(' ')).join(', ');
    assert.equal(ranges('n1 n2 n3 n5 n6'), 'n1–n3, n5, n6');
    assert.equal(ranges('n9 n10 n11'), 'n9–n11');
    assert.equal(ranges('a b c'), 'a, b, c');
    assert.deepEqual(rangesOf([]), []);
  });
});

describe('reports: junit', () => {
  const kinds = (xml: string) =>
    [...xml.matchAll(/<testcase [^>]*name="([^"]*)"(?:\/>|><(\w+))/g)].map(
      (m) => `${m[1]}: ${m[2] ?? 'passed'}`,
    );

  it('has a case per checker, one for liveness and one for the verdict', () => {
    assert.deepEqual(kinds(junitXml(resultsOf('valid'))), [
      'linearizable: passed',
      'stats: passed',
      'log-pattern: passed',
      'liveness: passed',
      'verdict: passed',
    ]);
    assert.match(junitXml(resultsOf('violation')), /failures="2" errors="0"/);
    assert.match(junitXml(resultsOf('unknown')), /failures="0" errors="2"/);
    const stuck = kinds(junitXml(resultsOf('not-recovered')));
    assert.deepEqual(stuck.slice(3), ['liveness: failure', 'verdict: failure']);
  });

  it('gives the suite and every case a time in seconds', () => {
    const xml = junitXml(resultsOf('valid'), 12_345);
    const times = [...xml.matchAll(/<test(?:suite|case) [^>]*>/g)].map(
      ([tag]) => / time="([^"]*)"/.exec(tag)?.[1],
    );
    assert.deepEqual(times, ['12.345', '0.000', '0.000', '0.000', '0.000', '12.345']);
  });

  it('reports a liveness error if recovery was never observed', () => {
    const results = resultsOf('violation');
    const faults = results.faults.map((fault) => ({ ...fault, recoveryMs: null }));
    assert.ok(kinds(junitXml({ ...results, faults })).includes('liveness: error'));
  });

  it('escapes markup and control characters', () => {
    const xml = junitXml(hostileRun().results);
    assert.doesNotMatch(xml, /<img|<\/script|[^\P{Cc}\n]/u);
    // No tag was injected.
    const tags = [...xml.matchAll(/<\/?(\w+)/g)].map((m) => m[1]);
    assert.deepEqual(
      new Set(tags),
      new Set(
        ['testsuite', 'testcase', 'failure', 'error', 'system'].filter((t) => tags.includes(t)),
      ),
    );
  });
});

describe('reports: markdown', () => {
  it('includes the verdict, anomalies, faults and command', () => {
    const text = markdownSummary(syntheticReport({ verdict: 'violation' }));
    assert.match(text, /^# ❌ Not linearizable: stale read of k.*\n\n\*\*raft-register\*\*\n/);
    assert.match(text, /### stale-read \(found by linearizable\)/);
    assert.match(text, /\*\*read k\d → \d+\*\* \(illegal\)/);
    assert.match(text, /\| the leader \(n2\) is killed \|/);
    assert.match(text, /npx dissent test raft/);
  });

  it('escapes HTML and table delimiters', () => {
    const text = markdownSummary(reportData(hostileRun()));
    assert.doesNotMatch(text.replace(/^````sh\n.*\n````$/m, ''), /<\w|[^\P{Cc}\n]/u);
    for (const table of text.split('\n\n').filter((part) => part.startsWith('|'))) {
      const cells = table
        .split('\n')
        .map((line) => line.replace(/\\\\|\\\|/g, '').split('|').length);
      assert.equal(new Set(cells).size, 1, table);
    }
  });
});

describe('reports: status line', () => {
  const progress = {
    elapsedMs: 12_000,
    totalMs: 30_000,
    answered: 2000,
    fail: 3,
    info: 1,
    active: ['kill n2'],
    leader: 'n3',
  };

  it('is redrawn in place on a terminal, ten times a second at most', () => {
    let nowMs = 0;
    const out = stream(true, 120);
    const line = statusLine(out, { nowMs: () => nowMs });
    line.phase('starting 5 nodes');
    for (; nowMs < 2000; nowMs += 5) line.progress({ ...progress, answered: nowMs });
    line.end();
    line.end();
    line.progress(progress);
    assert.equal(out.written.length, 1 + 20 + 1);
    assert.ok(out.written.every((text) => text.startsWith('\r\u001b[2K') && !text.includes('\n')));
    assert.match(out.written[0] ?? '', /starting 5 nodes/);
    assert.match(
      out.written.at(-2) ?? '',
      /18 s left · 1\u202f000 ops\/s · .* · leader n3 · kill n2/,
    );
    assert.equal(out.written.at(-1), '\r\u001b[2K');
  });

  it('mentions no leader if none is reported', () => {
    const out = stream(true, 120);
    statusLine(out).progress({ ...progress, leader: undefined });
    assert.match(out.written[0], /1 info · kill n2/);
  });

  it('never wraps, and escapes control characters', () => {
    const out = stream(true, 40);
    const line = statusLine(out, { nowMs: () => 0 });
    line.progress({ ...progress, leader: '\u001b[2J\n'.repeat(30) });
    const shown = stripVTControlCharacters(out.written[0] ?? '').replace('\r', '');
    assert.ok(shown.length < 40);
    assert.doesNotMatch(shown, /\p{Cc}/u);
  });

  it('prints every ten seconds if not a TTY, and nothing without a stream', () => {
    let nowMs = 0;
    const out = stream(false);
    const line = statusLine(out, { nowMs: () => nowMs });
    line.phase('starting');
    for (; nowMs <= 25_000; nowMs += 100)
      line.progress({ ...progress, answered: nowMs / 10, active: [] });
    line.end();
    assert.equal(out.written.length, 3);
    assert.ok(out.written.every((text) => text.endsWith('\n') && !text.includes('\u001b')));
    assert.match(out.written[2] ?? '', /100 ops\/s .* no fault/);
    const none = statusLine(undefined);
    none.phase('x');
    none.progress(progress);
    none.end();
  });
});

describe('a fault from which no recovery was measured', () => {
  it('has "never" only if the run had operations and went on to its end', () => {
    const wordOf = (ok: number, by?: string) =>
      recoveryOf({ recoveryMs: null }, { counts: { ok, fail: 0, info: 0 }, failure: by && { by } });
    assert.deepEqual([wordOf(5), wordOf(5, 'liveness')], ['never', 'never']);
    for (const word of [wordOf(0, 'invariant'), wordOf(0, 'crash'), wordOf(5, 'invariant')])
      assert.equal(word, 'not observed');
  });
});
