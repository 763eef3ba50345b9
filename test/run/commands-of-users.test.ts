/** Shell commands as faults and checkers, and assertions inside the program under test. */

import assert from 'node:assert/strict';
import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  assertionOutcomes,
  assertions,
  assertionsReached,
  hasAssertions,
} from '#checkers/assertions';
import { faults, removeFault } from '#nemesis/index';
import type { World } from '#nemesis/world/world';
import { stream } from '#packages/core/random/random';
import { assertionLines } from '#reports/run/assertion-text';
import { watchAssertions } from '#src/run/execute/assertion-times';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadFaultFiles } from '#src/run/spec/fault-files';

const folder = mkdtempSync(join(tmpdir(), 'dissent-commands-'));
after(() => rmSync(folder, { recursive: true }));

describe('a command fault', () => {
  const log = join(folder, 'log');
  after(() => removeFault('wall'));
  const firing = {
    owner: 'a',
    targets: ['n1', 'n3'],
    world: {} as World,
    random: stream(1, 'x'),
    others: [],
  };

  it('is called with start or stop and the target nodes', async () => {
    assert.deepEqual(await loadFaultFiles([`wall=echo "$@" $DISSENT_NODES >> ${log}`]), ['wall']);
    const wall = faults.get('wall');
    assert.ok(wall);
    const injected = await wall.inject({ kind: 'wall' }, firing);
    assert.equal(injected.kind, 'installed');
    await wall.heal({ kind: 'wall' }, { ...firing, targets: ['n1', 'n2', 'n3'] });
    await wall.heal({ kind: 'wall' }, firing);
    assert.equal(readFileSync(log, 'utf8'), 'start n1 n3 n1 n3\nstop n1 n3 n1 n3\n');
  });

  it('appends these arguments to a plain command', async () => {
    const program = join(folder, 'wall.sh');
    writeFileSync(program, `echo "$@" > ${log}\n`);
    await loadFaultFiles([`wall=sh ${program} --hard`]);
    await faults.get('wall')?.inject({ kind: 'wall' }, firing);
    assert.equal(readFileSync(log, 'utf8'), '--hard start n1 n3\n');
  });

  it("fails with the command's output on a non-zero exit", async () => {
    await loadFaultFiles(['wall=echo no rights; exit 3']);
    await assert.rejects(
      async () => faults.get('wall')?.inject({ kind: 'wall' }, firing),
      /no rights/,
    );
  });
});

describe('a command checker', () => {
  it('reads the history, and its exit code is a verdict', async () => {
    const cases: readonly (readonly [command: string, valid: unknown, reason: RegExp])[] = [
      ['grep -q final', true, /^$/],
      ['echo too many; exit 1', false, /exit 1: too many/],
      ['exit 2', 'unknown', /it printed nothing/],
      ['no-such-program', 'unknown', /the check `no-such-program` failed/],
    ];
    for (const [check, valid, reason] of cases) {
      const request = { system: 'raft', world: 'sim', nodes: 3, clients: 3, time: 1, check };
      const { results } = await runTest(buildSpec(request, 1), { store: folder });
      assert.equal(results.checkers[check]?.valid, valid);
      assert.match(results.reasons.join('\n'), reason);
    }
  });
});

describe('assertions of the program under test', () => {
  const line = (type: string, must: boolean, hit: boolean, condition: boolean, message: string) =>
    `${JSON.stringify({
      antithesis_assert: {
        id: message,
        message,
        assert_type: type,
        must_hit: must,
        hit,
        condition,
        details: { term: 3 },
        location: { file: 'raft.go', begin_line: 7 },
      },
    })}\n`;
  const write = (run: string, node: string, name: string, text: string): string => {
    mkdirSync(join(folder, run, 'nodes', node), { recursive: true });
    writeFileSync(join(folder, run, 'nodes', node, name), text);
    return join(folder, run);
  };
  const check = (run: string) =>
    assertions().check({ history: [], folder: run, timeLimitMs: 1000 });

  it('pass if none fails, and unreached ones are listed', async () => {
    const text = [
      '{"antithesis_sdk":{}}\n',
      line('always', true, true, true, 'one leader'),
      line('sometimes', true, false, false, 'log truncated'),
      line('reachability', false, false, false, 'never here'),
      '{"antithesis_assert":{"id":"torn',
    ].join('');
    const run = write('good', 'n1', 'assertions-1.jsonl', text);
    assert.ok(hasAssertions(run) && !hasAssertions(folder));
    const { valid, notReached, ...details } = await check(run);
    assert.deepEqual([valid, notReached], [true, ['log truncated']]);
    assert.equal(details['assertions'], 3);
    write('good', 'n2', 'assertions-2.jsonl', line('sometimes', true, true, true, 'log truncated'));
    assert.deepEqual((await check(run))['notReached'], []);
  });

  it("are timestamped from file growth, including each node's first hit", async () => {
    const holds = line('always', true, true, true, 'one leader');
    const fails = line('always', true, true, false, 'one leader');
    const sometimes = line('sometimes', true, true, true, 'log truncated');
    const never = line('reachability', true, false, false, 'snapshot sent');
    const run = write('dated', 'n1', 'assertions-1.jsonl', holds);
    let ms = 0;
    const end = watchAssertions(
      run,
      () => ms * 1e6,
      (lines) => appendFileSync(join(run, 'assertions.jsonl'), lines),
    );
    ms = 2500;
    write('dated', 'n2', 'assertions-1.jsonl', sometimes);
    write('dated', 'n1', 'assertions-1.jsonl', `${holds}${never}${fails}${sometimes}`);
    end();
    write('dated', 'n3', 'assertions-1.jsonl', fails);
    const result = await check(run);
    assert.match(
      result.reason ?? '',
      /^"one leader" was not true on n1 at 2\.5 s, in raft\.go:7: /,
    );
    assert.equal(result.anomalies?.[0]?.atMs, 2500);
    assert.deepEqual(assertionLines(assertionOutcomes({ assertions: result })), [
      'always "one leader": failed at 2.5 s on n1',
      'reachable "snapshot sent": not reached in this run',
      'sometimes "log truncated": first reached at 2.5 s on n1',
    ]);
    assert.deepEqual(assertionsReached({ assertions: result }), {
      'always: one leader': 1,
      'reachable: snapshot sent': 0,
      'sometimes: log truncated': 1,
    });
  });

  it("list an Always that was not evaluated, and omit the Go SDK's own", async () => {
    const text = [
      line('always', true, true, false, 'Go application under test compiled with CGO enabled'),
      line('always', true, false, false, 'required'),
      line('always', false, false, false, 'or unreachable'),
    ].join('');
    const result = await check(write('fallback', 'n1', 'sdk.jsonl', text));
    assert.equal(result.valid, true);
    assert.deepEqual(assertionsReached({ assertions: result }), { 'always: required': 0 });
  });

  it('are not called tested if their file was not flushed', async () => {
    for (const text of ['', `${line('always', true, true, true, 'one leader')}{"anti`]) {
      const result = await check(write('buffered', 'n1', 'assertions-1.jsonl', text));
      assert.match(assertions().observationIn(result).cause, /assertions may be lost/);
    }
  });

  it('fail on a single violation on any node', async () => {
    write('bad', 'n1', 'assertions-1.jsonl', line('always', true, true, true, 'one leader'));
    const run = write(
      'bad',
      'n2',
      'assertions-1.jsonl',
      line('always', true, true, false, 'one leader'),
    );
    const { valid, reason } = await check(run);
    assert.deepEqual(
      [valid, reason],
      [false, '"one leader" was not true on n2, in raft.go:7: {"term":3}'],
    );
    const reached = write(
      'reached',
      'n1',
      'assertions-1.jsonl',
      line('reachability', false, true, true, 'x'),
    );
    assert.equal((await check(reached)).valid, false);
  });
});
