import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mock } from 'node:test';
import * as fc from 'fast-check';
import { isSameCrash } from '#packages/core/stable-text';
import { campaignConsole } from '#reports/campaign/text';
import { entryLines } from '#reports/hunt/entries';
import { summaryOf } from '#src/batch/chaos/summary/summary';
import { catalogue } from '#src/batch/findings/index';
import { readKnown } from '#src/batch/hunt/known/file';
import { fits, newSymptoms, withKnown } from '#src/batch/hunt/known/match';
import { crashSignature } from '#src/run/analyze/crash';
import { failedWith } from '#src/run/analyze/signature';
import { logsInMemory } from '#src/run/folder/node-logs';
import { campaign, run as campaignRun } from '../chaos/support.ts';

const panic = 'crash: no value (src/node.rs:4)';
const stale = 'checker linearizable: stale-read';

const lost = { n1: 'not synced and discarded: 1 write to wal/7.log' };
const value = {
  index: 0,
  target: 'n1',
  resolved: ['n1'],
  detail: { lost },
  outcome: { kind: 'installed' },
};
const run = {
  spec: { system: 'kv', workload: 'register', nodes: 3 },
  history: [{ type: 'info', process: 'nemesis', time: 1, f: 'power-loss', value }],
  logs: logsInMemory(new Map([['n2', 'installed snapshot 7 from n1']])),
  version: 'kv v1.2.30',
};

describe('known failures', () => {
  const folder = mkdtempSync(join(tmpdir(), 'dissent-known-'));
  after(() => rmSync(folder, { recursive: true }));

  function read(content) {
    writeFileSync(join(folder, 'known.txt'), content);
    return readKnown(join(folder, 'known.txt'));
  }

  function marked(content, ...signatures) {
    const [first, ...others] = signatures.map((signature) => ({ signature }));
    return withKnown(failedWith(first, others), run, read(content));
  }

  const isMuted = async (content) => newSymptoms(await marked(content, stale)).length === 0;

  it('do not hide a new failure of the same run', async () => {
    const verdict = await marked('crash: no value (src/node.rs:*)', panic, stale);
    assert.equal(verdict.signature, stale);
    assert.deepEqual(newSymptoms(verdict), [{ signature: stale }]);
  });

  it('are read as people paste and save them', async () => {
    for (const content of [
      `  ${entryLines({ signature: stale, faultSets: [['power-loss']], tests: 2, seeds: [1, 2] })[0]}`,
      `\tsignature: ${stale} `,
      `- "${stale}"`,
      `${stale}  #1234`,
      `\ufeff# Ticket 7\r\n\r\n${stale}\r\n`,
    ]) {
      assert.ok(await isMuted(content), String(content));
    }
    for (const content of ['', `#${stale}`, stale.slice(0, -1)])
      assert.ok(!(await isMuted(content)));
  });

  it('are muted only if all their conditions hold', async () => {
    const conditions = [
      ['system', 'kv', 'etcd'],
      ['version', '1.2.30', '1.2.3'],
      ['nodes', '3', '1'],
      ['workload', 'register', 'bank'],
      ['fault', 'power-loss', 'power-loss, kill'],
      ['log', 'snapshot * from', 'compacted'],
      ['disk', 'wal/*.log', 'snapshot'],
    ];
    const entry = (wrong) =>
      [
        stale,
        ...conditions.map(([name, yes, no]) => `  ${name}: ${name === wrong ? no : yes}`),
      ].join('\n');
    assert.ok(await isMuted(entry()));
    for (const [name] of conditions) assert.ok(!(await isMuted(entry(name))), name);
  });

  const mutes = async (content, signature) =>
    newSymptoms(await marked(content, signature)).length === 0;

  it('mute a crash without a message or place only with a further condition', async () => {
    const warn = mock.method(process, 'emitWarning', () => undefined);
    using _ = { [Symbol.dispose]: () => warn.mock.restore() };
    for (const message of [
      'SIGSEGV',
      'exit code 1',
      'exit code 139: Segmentation fault (core dumped)',
      './run.sh: line 3: 4711 Segmentation fault      (core dumped) ./kv "$@"',
      'fatal signal SIGABRT in thread "main"',
    ]) {
      const signature = crashSignature(message);
      const [offered] = entryLines({
        signature,
        faultSets: [['power-loss']],
        tests: 1,
        seeds: [1],
      });
      for (const entry of [offered, signature, 'crash: *', `${signature} | system: kv`])
        assert.ok(!(await mutes(entry, signature)), entry);
      assert.ok(await mutes(`${signature} | log: installed snapshot`, signature));
    }
  });

  it('tell bugs apart by names, codes and error kinds', async () => {
    for (const [template, one, other] of [
      ['% mismatch in wal-17', 'crc32', 'sha256'],
      ['n2: write failed (os error %)', '28', '5'],
      ['fatal: % at index 7', 'E1001', 'E1002'],
      ['Err: Os { kind: %, fd: 7 } (a.rs:4)', 'StorageFull', 'NotFound'],
      ['Err: Custom { kind: Other, error: "%" } (a.rs:4)', 'torn', 'gap'],
    ]) {
      const [a, b] = [one, other].map((word) => crashSignature(template.replace('%', word)));
      assert.deepEqual([await mutes(a, a), await mutes(a, b)], [true, false], a);
      assert.deepEqual([isSameCrash(a, a), isSameCrash(a, b)], [true, false]);
    }
  });

  it('tell JSON log lines apart by their caller', async () => {
    const at = (file) =>
      crashSignature(`{"level":"fatal","caller":"raft/${file}:7","msg":"E1001"}`);
    const [a, b] = [at('log.go'), at('node.go')];
    assert.equal(a, 'crash: E1001 (logged at log.go:7)');
    assert.deepEqual([await mutes(a, a), await mutes(b, a)], [true, false]);
    assert.deepEqual([isSameCrash(a, a), isSameCrash(a, b)], [true, false]);
  });

  it('tell crashes of a binary without symbols apart by their addresses', async () => {
    const at = (offset) => crashSignature(`fatal signal SIGSEGV in thread "kv" at kv+${offset}`);
    for (const offset of ['0x1214', '0x1250', 'N'])
      assert.equal(await mutes(at(offset), at('0x1214')), offset === '0x1214');
  });

  it('keep a # in the text of a log', () => {
    for (const [line, text] of [
      ['log: segment #0 twice', 'segment #0 twice'],
      ['log: segment #0 twice # ticket | fault: kill', 'segment #0 twice'],
      ['log: segment  #1234', 'segment'],
      ['log: "segment # 0 | term: 2" #1234', 'segment # 0 | term: 2'],
      ['log: "msg":"segment"', '"msg":"segment"'],
    ]) {
      for (const separator of [' | ', '\n  '])
        assert.deepEqual(read(stale + separator + line)[0].conditions, [['log', text]]);
    }
  });

  it('mute a published bug only for its anomalies, and up to its last affected release', async () => {
    const detail = { lost: { n1: 'undone: the rename of 7.snap.db to member/snap/db' } };
    const etcd = {
      spec: { system: 'etcd' },
      history: [{ ...run.history[0], value: { ...value, detail } }],
    };
    for (const [signature, version, isKnown] of [
      [stale, '3.7.5', true],
      [stale, '3.6.18', true],
      ['checker watch: inconsistent-revision', '3.7.5', true],
      [stale, '3.7.10', false],
      [stale, '3.0.0-20270101000000-0123456789ab', false],
      [stale, undefined, false],
      ['checker answers: strange-answer', '3.7.5', false],
    ]) {
      const verdict = await withKnown(
        failedWith({ signature }),
        { ...etcd, version },
        readKnown('published'),
      );
      assert.equal(newSymptoms(verdict).length === 0, isKnown, version);
    }
  });

  it('are refused with the line of a mistake', () => {
    assert.throws(() => read(`${stale}\n  fualt: kill`), /known.txt:2: .* neither a signature nor/);
    assert.throws(() => read(`${stale}\n  fault: kil`), /known.txt:2: .* names no fault kind/);
    assert.throws(() => read(`${stale}\n  log:`), /has no value/);
    assert.throws(() => read('log: x'), /must follow a signature/);
    assert.throws(() => readKnown(join(folder, 'none')), /no such file/);
  });

  it('are read as meant without spaces, with lists, and without the ID of an invariant', async () => {
    for (const [yes, no] of [
      [' | fault:power-loss', ' | fault:clock'],
      ['|nodes : 3', '|nodes : 5'],
      [' | nodes: 3, 5', ' | nodes: 1, 5'],
      [' | workload: bank,register | version: 1.1, 1.2.*', ' | system: etcd, nats'],
    ])
      assert.deepEqual([await isMuted(stale + yes), await isMuted(stale + no)], [true, false], yes);
    assert.ok(await mutes('invariant: state-machine-safety', 'invariant: I5 state-machine-safety'));
    assert.ok(await mutes('crash: a | log::append', 'crash: a | log::append'));
  });

  it('get a warning if they can never match', () => {
    const warn = mock.method(process, 'emitWarning', () => undefined);
    using _ = { [Symbol.dispose]: () => warn.mock.restore() };
    const wrong = [
      ['invariant: I4 state-machine-safety', /there is I5 state-machine-safety/],
      ['liveness: heals', /no such liveness rule/],
      [`${stale} | fualt:kill`, /is no condition/],
      [`${stale} | nodes: 3-5`, /no cluster size/],
      [`${stale} | nodes: 3 | nodes: 5`, /write "nodes: 3, 5"/],
      ['crash: SIGSEGV | log: <text that only this crash logs>', /replace </],
    ];
    const right = ['invariant: I5 *', 'invariant: mine', 'liveness: * | nodes: 3, 5'];
    read([...right, ...wrong.map(([line]) => line)].join('\n'));
    assert.equal(warn.mock.callCount(), wrong.length);
    for (const [i, [, why]] of wrong.entries()) assert.match(warn.mock.calls[i].arguments[0], why);
  });

  it('are named by a new failure that they nearly match', async () => {
    const near = async (entry, signature = stale) =>
      newSymptoms(await marked(entry, signature))[0].nearMatch;
    assert.match(
      await near(`${stale} | fault: clock`),
      /known.txt:1 .* "fault: clock" did not hold/,
    );
    assert.match(await near(stale.replace('izable', 'isable')), /it says .*linearisable/);
    assert.match(await near('crash: gap (a.rs:7)', 'crash: gap (a.rs:112)'), /it says .*a.rs:7/);
    assert.equal(await near(`${stale} | fault: clock | nodes: 5`), undefined);
    assert.equal(await near('checker linearizable: lost-write'), undefined);
  });

  it('match patterns as a regular expression does', async () => {
    const text = (...units) => fc.string({ unit: fc.constantFrom(...units), maxLength: 5 });
    const agrees = (pattern, one) =>
      fits(pattern, one) === new RegExp(`^${pattern.replaceAll('*', '.*')}$`).test(one);
    await fc.assert(fc.property(text('a', 'b', '*'), text('a', 'b'), agrees), { numRuns: 2000 });
  });

  it('include every published bug of etcd, NATS and ZooKeeper', () => {
    const bugs = [...catalogue.values()].filter(
      ({ name, classification }) =>
        classification === 'bug' && /^(etcd|nats|zookeeper)-/.test(name),
    );
    assert.deepEqual(
      new Set(readKnown('published').map(({ source }) => source)),
      new Set(bugs.map(({ name }) => name)),
    );
  });

  it('are listed by a campaign, and do not fail it', () => {
    const signatures = [{ signature: stale, known: 'known.txt:1', tests: 1, seeds: [1] }];
    const known = campaignRun({ exitCode: 1, signatures, known: true });
    const summary = summaryOf(campaign({ runs: [known] }), '');
    assert.equal(summary.exitCode, 0);
    assert.match(
      campaignConsole(summary).join('\n'),
      /No new failure.*1 known\..*- known: raft: checker.*known\.txt:1/s,
    );
    assert.equal(
      summaryOf(campaign({ runs: [known, campaignRun({ exitCode: 1 })] }), '').exitCode,
      1,
    );
  });
});
