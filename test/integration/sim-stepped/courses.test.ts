import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { needGo } from '../sim-go/support.ts';
import { useProjects } from './support.ts';

describe('the labs of courses', () => {
  const project = useProjects();
  before(function () {
    needGo(this);
  });

  it('connect TinyKV without an edit, recover its snapshots, and seed its own source', async () => {
    const { cwd, dissent, schedule } = project();
    cpSync('test/fixtures/tinykv', cwd, { recursive: true });
    assert.match(await dissent('init'), /TinyKV/);
    schedule({ at: 1000, for: 10, target: 'all', fault: { kind: 'power-loss' } });
    const test = 'test --seed 1 --nodes 1 --time 2 --rate 20 --sim-options {"stepLoop":{}}';
    assert.match(
      await dissent(
        `${test} --workload counter --schedule s.json --system-options {"snapshotEvery":3}`,
      ),
      /power-loss +tested/,
    );
    const start = { type: 'start', node: 'n1', now: 0, version: 1, nodes: ['n1'], records: [] };
    const effectsOf = (fields, ...later): string =>
      String(
        execFileSync(join(cwd, 'dissent-node/node'), {
          input: [{ ...start, options: { snapshotEvery: 0 }, seed: 1, ...fields }, ...later]
            .map((input) => `${JSON.stringify([input])}\n`)
            .join(''),
        }),
      );
    assert.equal(effectsOf({}), effectsOf({}));
    assert.notEqual(effectsOf({}), effectsOf({ seed: 2 }));

    // The storage behaves as PeerStorage does.
    const request = { type: 'request', node: 'n1', now: 0, body: { id: 1, f: 'read', key: 'k' } };
    const records = effectsOf({}, request)
      .trim()
      .split('\n')
      .flatMap((line) => JSON.parse(line))
      .flatMap(({ record }) => record ?? []);
    const ask = { type: 'message', node: 'n1', now: 0, from: 'n1', body: { To: 1 } };
    assert.deepEqual(
      effectsOf({ records }, ask, ask, ask).match(/first \d[^"]*(?=","MsgType)/g),
      ['generating', 'ready', 'generating'].map(
        (error) => `first 6, applied 6, snapshot ${error}, unavailable false`,
      ),
    );
  });

  /** Copies the Raft for one node, and a service. Only the clerks' links have faults. */
  async function lab(service: 'lab-service' | 'lab-versioned') {
    const created = project();
    const { cwd, dissent, edit } = created;
    for (const name of ['lab', service])
      cpSync(`test/fixtures/async-go/${name}`, cwd, { recursive: true });
    if (service === 'lab-versioned') {
      renameSync(join(cwd, 'raft/raft.go'), join(cwd, 'raft1/raft.go'));
      rmSync(join(cwd, 'raft'), { recursive: true });
    }
    assert.match(await dissent('init'), /MIT's key-value lab/);
    edit(
      'dissent.yaml',
      /^# excludeFaults:.*/m,
      'excludeFaults: [kill, power-loss, pause, partition]',
    );
    const hunt = (runs: number, expected: number): Promise<string> =>
      dissent(
        `hunt --seed 1 --runs ${runs} --nodes 1 --workers 1 --workload set-full --failures 1 --shrink-budget 0`,
        expected,
      );
    return { ...created, hunt };
  }

  it("run MIT's clerks with IDs from a global counter, and find a retry that is applied twice", async () => {
    const { edit, hunt } = await lab('lab-service');
    assert.doesNotMatch(await hunt(4, 0), /keeps state in globals|does not repeat/);
    edit('kvraft/kvraft.go', 'call.Number > sessions', 'call.Number >= sessions');
    assert.match(await hunt(40, 1), /more than once.*applied another entry/s);
  });

  it("run MIT's versioned Put, and find an ErrVersion after a lost reply", async () => {
    const { edit, hunt } = await lab('lab-versioned');
    await hunt(4, 0);
    edit('kvraft1/kvraft.go', 'isRetry = true', '');
    assert.match(await hunt(40, 1), /returned ErrVersion, but has stored|applied another entry/);
  });

  it("check the versions of MIT's service, and what its Raft delivers", async () => {
    const { dissent, edit } = await lab('lab-versioned');
    const test = 'test --seed 1 --nodes 1 --time 1 --rate 20 --sim-options {"stepLoop":{}}';
    edit('kvraft1/kvraft.go', 'call.Version + 1', 'call.Version + 2');
    assert.match(await dissent(test, 1), /Clerk\.Get returned version 2.*c\d+ sent “/s);
    edit('kvraft1/kvraft.go', 'call.Version + 2', 'call.Version + 1');
    edit('raft1/raft.go', 'len(rf.log)}', 'len(rf.log)%3 + 1}');
    assert.match(await dissent(test, 1), /no-gap/);
  });
});
