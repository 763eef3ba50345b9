/** The examples pass, buggy nodes fail, and protocol errors are explained. */

import assert from 'node:assert/strict';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { eventually, startTimeOf } from '#packages/process-clock/proc';
import { sideBySide } from '#test/support/side-by-side';
import { skip } from '#test/support/skip';
import { anomaliesIn, broken, example, runNodes } from '../../maelstrom/support.ts';

const partitioned = { time: 5, rate: 100, nemesis: ['partition'] } as const;

/**
 * A race needs a number of operations, not of seconds, so a run that missed it, or showed only
 * another symptom, is repeated for twice as long.
 */
async function assertFinds(anomaly: RegExp, request, time = 3) {
  const results = await runNodes({ ...request, time });
  if (anomaliesIn(results).some((name) => anomaly.test(name))) {
    assert.equal(results.exitCode, 1);
    return results;
  }
  assert.ok(time <= 30, `no ${anomaly}: ${results.reasons.join('; ')}`);
  return assertFinds(anomaly, request, 2 * time);
}

describe('Maelstrom nodes', () => {
  const it = sideBySide();

  it('echo', async () => {
    for (const bin of [example('echo'), example('echo.py')]) {
      const right = await runNodes({ bin, workload: 'echo', nodes: 1, rate: 100 });
      assert.deepEqual(right.reasons, []);
    }
    const wrong = await assertFinds(/^wrong-echo$/, {
      bin: broken('wrong-echo'),
      workload: 'echo',
      nodes: 1,
      rate: 100,
    });
    assert.match(
      wrong.checkers['answers']?.anomalies?.[0]?.explanation ?? '',
      /\{"type":"echo_ok".*expected: \{"type": "echo_ok", "echo": what was sent\}/,
    );
  });

  it('unique-ids', async () => {
    const options = { workload: 'unique-ids', nodes: 3, workloadOptions: { availability: 1 } };
    const right = await runNodes({ ...partitioned, ...options, bin: example('unique-ids') });
    assert.deepEqual(right.reasons, []);
    await assertFinds(/^duplicate-id$/, { ...options, bin: broken('duplicate-ids') });
  });

  it('broadcast', async () => {
    const options = { workload: 'broadcast', nodes: 5, workloadOptions: { rest: 2.5 } };
    const right = await runNodes({ ...partitioned, ...options, bin: example('broadcast') });
    assert.deepEqual(right.reasons, []);
    assert.ok(Number(right.checkers['net']?.['dropped']) > 0);
    const wrong = await runNodes({ ...partitioned, ...options, bin: broken('lossy-broadcast') });
    assert.equal(wrong.exitCode, 1);
    assert.ok(anomaliesIn(wrong).includes('missing'));
  });

  it('g-set', async () => {
    const options = { workload: 'g-set', nodes: 3, rate: 50, workloadOptions: { rest: 1 } };
    const right = await runNodes({ ...options, bin: example('g-set') });
    assert.deepEqual(right.reasons, []);
    await assertFinds(/^missing$/, { ...options, bin: broken('lonely-set') });
  });

  it('counters', async () => {
    const options = { nodes: 3, rate: 100, workloadOptions: { rest: 0.5 } };
    for (const workload of ['g-counter', 'pn-counter']) {
      const right = await runNodes({ ...options, workload, bin: example('counter') });
      assert.deepEqual(right.reasons, []);
    }
    const bin = broken('stale-counter');
    // With more nodes, each node's last observed value is staler.
    const many = { ...options, nodes: 10, clients: 10, rate: 200 };
    await assertFinds(/^wrong-sum$/, { ...many, workload: 'g-counter', bin });
  });

  it('lin-kv', async () => {
    const options = { workload: 'lin-kv', nodes: 3, clients: 6, rate: 200, bin: example('lin-kv') };
    assert.deepEqual((await runNodes(options)).reasons, []);
    await assertFinds(/^nonlinearizable$/, { ...options, args: ['seq-kv'] });
  });

  it('the built-in algorithms', async () => {
    // On a busy machine, the first election can take seconds.
    const node = { bin: 'bin/dissent.js', nodes: 3, clients: 6, rate: 15, time: 15 };
    for (const algorithm of ['raft', 'paxos']) {
      const args = ['maelstrom', 'node', '--algorithm', algorithm];
      const results = await runNodes({ ...partitioned, ...node, args, workload: 'lin-kv' });
      assert.deepEqual(results.reasons, []);
      assert.ok(Number(results.checkers['net']?.['dropped']) > 0);
    }
  });

  it('txn-list-append', async () => {
    const bin = example('list-append');
    const options = { workload: 'txn-list-append', nodes: 3, rate: 50, bin };
    assert.deepEqual((await runNodes(options)).reasons, []);
    // Only read-only transactions can be stale, so generate many.
    const workloadOptions = { stepsMax: 1, activeKeys: 1 };
    const wrong = await assertFinds(/^G/, { ...options, workloadOptions, args: ['seq-kv'] });
    assert.equal(wrong.checkers['list-append']?.valid, false);
  });

  it('txn-rw-register', async () => {
    const options = { workload: 'txn-rw-register', nodes: 2, clients: 4 };
    const workloadOptions = { consistencyModels: ['read-committed'], availability: 1 };
    const bin = example('transactions');
    const right = await runNodes({ ...partitioned, ...options, workloadOptions, bin });
    assert.deepEqual(right.reasons, []);
    assert.ok(Number(right.checkers['net']?.['dropped']) > 0);
    const dirty = { ...options, nodes: 1, rate: 200, bin: broken('dirty-transactions') };
    await assertFinds(/^G1a$/, {
      ...dirty,
      workloadOptions: { ...workloadOptions, availability: 0 },
    });
  });

  it('kafka', async () => {
    const options = { workload: 'kafka', clients: 4, rate: 300, workloadOptions: { rest: 0.5 } };
    const right = await runNodes({ ...options, nodes: 2, bin: example('kafka') });
    assert.deepEqual(right.reasons, []);
    await assertFinds(/^lost-write$/, { ...options, nodes: 1, bin: broken('lossy-kafka.py') });
  });
});

describe('Maelstrom nodes in scripts', () => {
  let folder = '';
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-scripts-'));
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  const program = (script: string): string => {
    const bin = join(folder, 'node.sh');
    writeFileSync(bin, `#!/bin/sh\n${script}\n`);
    chmodSync(bin, 0o755);
    return bin;
  };

  it('leak no child process', async function () {
    if (process.platform !== 'linux') skip(this, 'needs Linux');
    const file = join(folder, 'pid');
    const bin = program(
      `setsid sleep 300 &\necho $! >${file}\nexec node ${resolve(example('echo'))}`,
    );
    const { valid } = await runNodes({ bin, workload: 'echo', nodes: 1, time: 1, rate: 50 });
    assert.equal(valid, true);
    const pid = Number(readFileSync(file, 'utf8'));
    assert.ok(await eventually(() => startTimeOf(pid) === undefined, 2000));
  });

  it('abort the run if they are killed from outside', async () => {
    const killer = join(folder, 'killer.mjs');
    writeFileSync(
      killer,
      `import '${resolve(example('echo'))}';
      let reads = 0;
      process.stdin.on('data', () => ++reads === 10 && process.kill(process.pid, 'SIGKILL'));`,
    );
    const bin = program(`exec node ${killer}`);
    // Longer than the timeout of this test.
    const results = await runNodes({ bin, workload: 'echo', nodes: 1, time: 300, rate: 50 });
    assert.match(results.reasons.join(), /n1 was terminated by something outside/);
  });

  const refused = async (script: string, message: RegExp): Promise<void> => {
    const bin = program(script);
    const run = runNodes({ bin, workload: 'echo', nodes: 1, time: 1 });
    await assert.rejects(run, (error) => error instanceof BadInput && message.test(error.message));
  };

  it('are rejected if they log to stdout', () =>
    refused('echo "starting up"; cat >&2', /node n1 .*not JSON:\s+starting up\s.*for stderr\?/s));
  it('are rejected if they exit at start-up', () =>
    refused('echo oops >&2; exit 3', /n1 .*exit code 3\s+oops/));
  it('are rejected if their interpreter is missing', async () => {
    const bin = program('');
    writeFileSync(bin, '#!/no/such/ruby -w\n');
    await assert.rejects(runNodes({ bin, workload: 'echo' }), {
      name: 'BadInput',
      message: /names \/no\/such\/ruby, which does not exist/,
    });
  });
  it('are rejected if they send to an unknown node', () =>
    refused(
      `echo '{"src": "n1", "dest": "n7", "body": {"type": "hello"}}'; cat >&2`,
      /is to "n7", which does not exist/,
    ));
});
