import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { campaignMarkdown } from '#reports/campaign/markdown';
import { campaignSheet } from '#reports/campaign/sheet';
import { campaignConsole } from '#reports/campaign/text';
import { summaryOf } from '#src/batch/chaos/summary/summary';
import { summaryIn } from '#src/batch/chaos/summary/write';
import { campaign, fault, huntOf, run } from '#test/batch/chaos/support';

/** Five runs in which the leader is killed. */
const night = (day, detection, of = {}) =>
  campaign({
    systems: ['raft'],
    seed: day,
    startedAt: `2026-01-0${day}T00:00:00.000Z`,
    runs: [0, 40, 10, 30, 20].map((more, seed) => {
      const phases = {
        detection: detection + more,
        election: 10,
        commit: 0,
        return: 0,
        other: 120,
      };
      return run({ seed, faults: [fault({ lostMs: detection + more + 130, phases })] });
    }),
    ...of,
  });

const sheetOf = (tonight, ...earlier) => campaignSheet(summaryOf(tonight, '', earlier));

describe('a campaign after earlier ones', () => {
  it('reports no change for an unchanged system', () => {
    const { headline, findings } = sheetOf(night(2, 330), night(1, 300));
    assert.match(headline, /^No failure in 5 real runs/);
    assert.deepEqual(findings, [
      'None of 2 figures changed significantly since the previous campaign.',
      'The smallest detectable rise was 50 %, and at least 100 ms of downtime.',
    ]);
  });

  it('makes a slowdown its headline, with the phase', () => {
    assert.equal(
      sheetOf(night(3, 900), night(2, 300), night(1, 300)).headline,
      'The failover time of raft rose from 330 ms to 930 ms, mostly in detection (920 ms against 320 ms).',
    );
  });

  describe('with outages in which no leader is elected', () => {
    /** The first runs wait for these times. */
    const waiting = (waits, phase = 'other', kind = 'kill') =>
      night(2, 300, {
        runs: night(2, 300).runs.map((one, at) => {
          const phases = { detection: 0, election: 0, other: 0, [phase]: waits[at] };
          const faults = [fault({ kind, lostMs: waits[at], phases })];
          return at < waits.length ? { ...one, faults } : one;
        }),
      });
    const findingsOf = (tonight) => sheetOf(tonight, night(1, 300)).findings.join(' ');

    it('reports their number', () => {
      const counted = /No new leader was elected in 2 of 5 failovers of raft, against 0 of 5/;
      assert.match(findingsOf(waiting([2500, 4000])), counted);
      assert.match(findingsOf(waiting([2500, 4000], 'detection')), counted);
      assert.match(findingsOf(waiting([2500, 4000], 'other', 'pause')), counted);
      assert.match(sheetOf(waiting([2500])).findings.join(' '), /in 1 of 5 failovers of raft\./);
    });

    it('counts them in the failover time', () => {
      const { headline } = sheetOf(waiting([1500, 2500, 4000, 2000, 3000]), night(1, 300));
      assert.match(headline, /^The failover time of raft rose from 330 ms to 2.6 s/);
    });

    it('omits those that needed no election', () => {
      assert.doesNotMatch(findingsOf(waiting([200], 'other', 'pause')), /No new leader/);
      assert.doesNotMatch(findingsOf(waiting([2500], 'other', 'slow-link')), /No new leader/);
    });
  });

  it('reports a slowdown that has returned, but not again on the next night', () => {
    const earlier = [...Array(5).fill(night(2, 300)), night(1, 1000)];
    assert.match(sheetOf(night(3, 900), ...earlier).headline, /rose from 330 ms to 930 ms/);
    assert.deepEqual(summaryOf(night(4, 900), '', [night(3, 900), ...earlier]).trend.changes, []);
  });

  describe('with faults of one kind that hit different roles', () => {
    /** Each run kills the leader `leaders` times, and a follower `followers` times. */
    const mixed = (day, leaders, followers, followerMs = 0) => {
      const follower = fault({ target: 'follower', hit: ['follower'], lostMs: followerMs });
      const faults = [...Array(leaders).fill(fault({})), ...Array(followers).fill(follower)];
      return night(day, 0, { runs: [1, 2, 3, 4, 5].map((seed) => run({ seed, faults })) });
    };

    it('takes no other mix of roles for a change', () => {
      assert.deepEqual(summaryOf(mixed(2, 4, 1), '', [mixed(1, 1, 4)]).trend.changes, []);
      assert.deepEqual(summaryOf(mixed(2, 1, 4), '', [mixed(1, 4, 1)]).trend.changes, []);
    });

    it('names the role whose downtime has risen, although the mean of the kind has not', () => {
      assert.equal(
        sheetOf(mixed(2, 1, 1, 400), mixed(1, 9, 1)).headline,
        'The downtime of raft when a follower is killed rose from 0 ms to 400 ms.',
      );
    });
  });

  it('explains the marks of its downtime in summary.md', () => {
    const markdownOf = (of) => campaignMarkdown(summaryOf(campaign({ runs: of }), '', []));
    const invalid = markdownOf([run({}), run({ system: 'paxos', exitCode: 1 })]);
    assert.match(invalid, /300 ms †.*†\sNot ranked: invalid runs of paxos/s);
    const saturated = markdownOf([run({ isSaturated: true })]);
    assert.match(saturated, /300 ms †.*†\sNot ranked: the host was saturated/s);
    assert.match(markdownOf([run({})]), /\*\sSignificantly less/);
  });

  it('reports a gradual slowdown', () => {
    const earlier = [night(3, 500), night(2, 350), night(1, 200)];
    assert.match(sheetOf(night(4, 700), ...earlier).headline, /rose from 380 ms to 730 ms/);
  });

  it('lists each figure with the value above which a rise is reported', () => {
    const { sections, headline } = sheetOf(night(2, 460), night(1, 300));
    assert.deepEqual(sections.find(({ id }) => id === 'trend').table.rows[0], [
      'failover time of raft',
      '330 ms',
      '490 ms',
      '495 ms',
    ]);
    assert.match(headline, /^No failure/);
    assert.match(sheetOf(night(2, 470), night(1, 300)).headline, /rose from 330 ms to 500 ms/);
  });

  it('leaves the headline to a bug', () => {
    const signatures = [{ signature: 'two leaders', tests: 1, seeds: [4] }];
    const failing = (day) => night(day, 900, { hunts: [huntOf({ valid: false, signatures })] });
    assert.match(sheetOf(failing(3), night(1, 300)).headline, /^1 new bug/);
  });

  it('prints the lines of evidence as lines', () => {
    const runs = [run({ exitCode: 1, reasons: ['two leaders\nn1 \u001b[2J'] })];
    const text = campaignConsole(summaryOf(campaign({ runs }), '', [])).join('\n');
    assert.ok(text.includes('    two leaders\n    n1 \\u001b[2J'), text);
  });

  it('draws the longest of read and write downtime for each fault, and collapses the rest', () => {
    const faults = [fault({ writeDowntimeMs: 700 }), fault({ kind: 'pause', lostMs: 0 })];
    const open = sheetOf(campaign({ runs: [run({ faults })] })).sections.filter(
      (one) => !one.isDetail,
    );
    assert.deepEqual(
      open.map(({ id }) => id),
      ['downtime'],
    );
    const [[kind, raft, paxos]] = open[0].table.rows;
    assert.deepEqual([kind, raft.text, paxos], ['The leader is killed', '700 ms', '–']);
    assert.deepEqual(open[0].findings, ['No downtime under pause.']);
  });

  it('finds them in its store, without later ones, its own shards and unreadable files', () => {
    const store = mkdtempSync(join(tmpdir(), 'dissent-nights-'));
    const shard = { seed: 5, shards: [{ seed: 5, index: 2, of: 2 }] };
    const files = {
      'night-8': night(1, 300),
      'night-9': {},
      'night-10': night(4, 300, shard),
      'night-12': night(6, 300),
    };
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(join(store, name));
      writeFileSync(join(store, name, 'campaign.json'), JSON.stringify(content));
    }
    const { trend } = summaryIn(join(store, 'night-11'), night(5, 300));
    rmSync(store, { recursive: true });
    assert.equal(trend.campaigns, 1);
  });
});
