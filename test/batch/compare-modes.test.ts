import assert from 'node:assert/strict';
import {
  existsSync,
  globSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  watch,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { estimateInWords } from '#reports/compare/text';
import { csvOf } from '#reports/curves/csv';
import { planCapacity } from '#src/batch/compare/capacity/plan';
import { faultTitle } from '#src/batch/compare/capacity/words';
import { planRounds } from '#src/batch/compare/compare';
import { compareAny, concludeAny, summaryOf } from '#src/batch/compare/modes';
import { parseDimension } from '#src/batch/compare/vary/dimension';
import { planAcross } from '#src/batch/compare/vary/vary';
import { systemsGiven } from '#src/batch/system-argument';
import { readRecorded } from '#src/run/folder/recorded';
import { storeEntries } from '#src/store/entries';

describe('compare --capacity and --vary', () => {
  let store = '';
  beforeEach(() => {
    store = mkdtempSync(join(tmpdir(), 'dissent-modes-'));
  });
  afterEach(() => rmSync(store, { recursive: true }));

  const both = { systems: ['raft', 'paxos'], rounds: 1, seed: 1 };
  const sim = { network: { clientLatencyMs: { min: 20, mean: 20 } } };
  const small = { ...both, world: 'sim', sim, capacity: true, nodes: 3, clients: 3, time: 0.1 };

  /** Options that interrupt at the first progress line with this text. */
  function stoppingAt(text) {
    const stop = new AbortController();
    return {
      store,
      signal: stop.signal,
      words: { write: (line) => line.includes(text) && stop.abort() },
    };
  }

  it('resumes a search, names no winner among lower bounds, and says what is simulated', async () => {
    const { folder, exitCode, result: partial } = await compareAny(small, stoppingAt('run 1 of 2'));
    assert.deepEqual(
      [exitCode, partial.valid, Object.keys(partial.capacity)],
      [2, 'unknown', ['raft']],
    );
    const { result } = await compareAny(small, { store, folder });
    assert.equal(result.runs[0].folder, partial.runs[0].folder);
    assert.deepEqual(result.verdicts, { raft: ['linearizable'], paxos: ['linearizable'] });
    assert.match(
      summaryOf(result),
      /no result for raft and paxos.*not ranked.*more --clients.*raft +at least \d.*does not model CPU time/s,
    );
    assert.deepEqual((await concludeAny(folder, { checks: false })).result, result);
    const [{ kind, verdict, system }] = storeEntries(store);
    assert.deepEqual([kind, verdict, system], ['comparison', 'valid', 'raft, paxos']);
  });

  it('fails if the history of a search is invalid', async () => {
    const { result, exitCode, folder } = await compareAny(
      { ...small, systems: ['raft'], check: 'exit 1' },
      { store },
    );
    assert.deepEqual([exitCode, result.valid], [1, false]);
    assert.match(readFileSync(join(folder, 'junit.xml'), 'utf8'), /failures="1"/);
  });

  it('keeps clients away from a killed node, and measures the backlog of a failover', async () => {
    const { result } = await compareAny(
      { ...small, systems: ['raft'], nemesis: ['kill:leader'] },
      { store },
    );
    const [{ title, capacity, backlog }] = result.faults;
    assert.deepEqual([result.valid, title], [true, 'the leader is killed']);
    assert.ok(capacity.raft.perSecond > 0.8 * result.capacity.raft.perSecond);
    assert.equal(backlog.raft[0].outcome, 'cleared');
    assert.ok(backlog.raft[0].peak > 10);
    assert.match(summaryOf(result), /raft: Dissent's limit also slows the clearing/);
    assert.match(summaryOf(result), /raft, busiest node( +not measured){2} +\d+ B/);
  });

  it('varies the nodes of one system, resumes, and writes CSV and charts', async () => {
    const request = {
      ...both,
      systems: ['raft'],
      world: 'sim',
      time: 2,
      rate: 20,
      regions: { nodes: ['east', 'west'], rttMs: { east: { west: 10 } } },
      vary: parseDimension('nodes=3,5'),
    };
    const { folder, exitCode } = await compareAny(request, stoppingAt('nodes=5'));
    assert.equal(exitCode, 2);
    assert.equal((await concludeAny(folder, { checks: false })).result.points.length, 1);
    assert.equal((await compareAny(request, { store, folder })).exitCode, 0);
    const csv = readFileSync(join(folder, 'results.csv'), 'utf8');
    const [three, five] = [...csv.matchAll(/^[35],raft,,messagesPerOp,count,([\d.]+)/gm)].map(
      ([, value]) => Number(value),
    );
    assert.match(csv, /^5,raft,,p50Ms\.west\.read,ms,\d/m);
    assert.ok(five > 1.5 * three);
    assert.ok(existsSync(join(folder, 'charts', 'messages-per-operation.svg')));
  });

  it('names no winner in throughput or latency if the harness was saturated', async () => {
    const request = { ...both, world: 'sim', sim, nodes: 3, clients: 2, closedLoop: true, time: 2 };
    const { folder } = await compareAny(request, { store });
    const [file] = globSync(join(folder, 'runs/round-1-raft/*/results.json'));
    const harness = { eventLoopUtilization: 0.97 };
    writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), harness }));
    const { result } = await concludeAny(folder, { checks: false });
    const kindOf = (name) => result.table.find(({ metric }) => metric === name).verdict.kind;
    assert.deepEqual(['throughput', 'latencyDuringP50Ms', 'lostMs'].map(kindOf), [
      'not-ranked',
      'not-ranked',
      'too-few',
    ]);
    assert.match(
      summaryOf(result),
      /saturated in runs of raft,.*raft +at least [\d.]+\/s.*paxos +\d/s,
    );
  });

  it('keeps the violation of an interrupted run when it resumes', async () => {
    const marker = join(store, 'fixed');
    const request = {
      ...both,
      world: 'sim',
      nodes: 3,
      time: 2,
      rate: 20,
      check: `touch '${store}/checked'; test -e '${marker}' #`,
    };
    // The check runs after the workload, so its first call interrupts a run that has a violation.
    const stop = new AbortController();
    const watcher = watch(store, (_, name) => name === 'checked' && stop.abort());
    const { folder } = await compareAny(request, { store, signal: stop.signal }).finally(() =>
      watcher.close(),
    );
    writeFileSync(marker, '');
    const { result, exitCode } = await compareAny(request, { store, folder });
    assert.deepEqual([exitCode, result.invalid], [1, ['raft']]);
  });

  it('keeps the schedule of an earlier release when it resumes', async () => {
    const request = { ...both, world: 'sim', nodes: 3, time: 3, rate: 10, nemesis: ['pause'] };
    const { folder } = await compareAny(request, { store });
    const results = join(folder, 'results.jsonl');
    writeFileSync(results, readFileSync(results, 'utf8').replace(/.*\n$/, ''));
    const file = join(folder, 'schedule.json');
    const earlier = [{ ...JSON.parse(readFileSync(file, 'utf8'))[0], at: 123 }];
    writeFileSync(file, JSON.stringify(earlier));
    await compareAny(request, { store, folder });
    const [run] = globSync(join(folder, 'runs/round-1-paxos/2*'));
    assert.deepEqual((await readRecorded(run)).spec.schedule, earlier);
  });

  it('states the regions, and moves clients to the nearest node that a fault leaves', async () => {
    const rttMs = { a: { b: 10, c: 100 }, b: { c: 100 } };
    const regions = { nodes: ['a', 'b', 'c'], clients: ['a'], rttMs };
    const request = { ...small, systems: ['raft'], clients: 6, regions, nemesis: ['kill:a:all'] };
    const { result, folder } = await compareAny(request, stoppingAt('run 2 of 3'));
    const { history } = await readRecorded(join(folder, result.runs[1].folder));
    const nodes = [...history].flatMap(({ type, node }) => (type === 'invoke' && node) || []);
    assert.deepEqual(new Set(nodes), new Set(['n1', 'n2']));
    assert.match(summaryOf(result), /Round trips between regions: .*100 ms/);
  });

  it('keeps a system apart from itself across a dimension', async () => {
    const request = {
      ...small,
      systems: ['raft', 'raft'],
      vary: parseDimension('readShare=0,0.5'),
    };
    const { result } = await compareAny(request, stoppingAt('run 1 of 2'));
    assert.match(summaryOf(result), /raft and raft \(2\) by readShare\nraft: linearizable/);
    const systems = ['raft:electionTimeoutMs=250', 'raft:electionTimeoutMs=900'];
    const summary = summaryOf({ ...result, systems });
    assert.match(summary, /raft:250 and raft:900 by readShare/);
    assert.deepEqual(summary.match(/.*TimeoutMs=900.*/g), [`raft:900 is ${systems[1]}.`]);
  });

  it('gives systems with similar names folders of their own', async () => {
    const file = join(store, 'signed.yaml');
    const client = { read: { GET: '/{key}' }, write: { PUT: '/{key}/{value}' } };
    const command = 'node server.js {client.port} {limit}';
    writeFileSync(file, JSON.stringify({ name: 'signed', command, options: { limit: 0 }, client }));
    const request = {
      ...both,
      systems: await systemsGiven([`${file}:limit=1`, `${file}:limit=-1`]),
    };
    for (const specs of [
      planRounds(request).specs[0],
      [...planCapacity(request).searches.values()],
    ]) {
      assert.notEqual(specs[0].name, specs[1].name);
    }
  });

  it('says which systems have no role for a fault to target', () => {
    const plan = planCapacity({ ...both, systems: ['raft', 'caspaxos'], nemesis: ['kill'] });
    assert.equal(faultTitle(plan.faults[0], plan), 'a follower is killed (any node in caspaxos)');
  });

  it('writes megabytes with their interval', () => {
    const row = { metric: 'peakMemoryBytes', values: { raft: { mean: 152e6, margin: 4e6 } } };
    assert.equal(estimateInWords(row, 'raft'), '152 ± 4 MB');
  });

  it('sets a workload option or a system option', () => {
    const across = (text) =>
      planAcross({ ...both, systems: ['raft:preVote=false', 'paxos'], vary: parseDimension(text) });
    assert.deepEqual(across('readShare = 0, 0.9')[1].workloadOptions, { readShare: 0.9 });
    assert.deepEqual(across('system.electionTimeoutMs=400,600')[1].systems, [
      'raft:preVote=false,electionTimeoutMs=600',
      'paxos:electionTimeoutMs=600',
    ]);
  });

  it('bypasses the proxies unless a fault needs them', () => {
    const bypasses = (nemesis) =>
      planCapacity({ ...both, nemesis }).searches.get('raft').bypassProxies;
    assert.deepEqual([[], ['kill'], ['kill', 'slow-link']].map(bypasses), [true, true, false]);
  });

  for (const [{ vary, ...more }, message] of [
    [{ vary: 'nodes' }, /cannot be read/],
    [{ vary: 'nodes=3,,5' }, /cannot be read/],
    [{ vary: 'nodes=3,3' }, /each once/],
    [{ vary: 'size=1,2' }, /unknown dimension.*readShare.*electionTimeoutMs/s],
    [{ vary: 'nodes=3,99' }, /^--vary nodes=99: /],
    [{ vary: 'readShare=0,2', capacity: true }, /^--vary readShare=2: /],
    [{ vary: 'nodes=3,5', nodes: 3 }, /fixed value/],
    [{ vary: 'rate=10,20', capacity: true }, /--rate does not apply/],
    [{ capacity: true, nemesis: ['all'] }, /name them/],
    [{ capacity: true, nemesis: ['kill:boss'] }, /target/],
    [{ capacity: true, nemesis: ['membership'] }, /a fault that lasts/],
    [{ capacity: true, maxP99Ms: 0 }, /--max-p99/],
  ]) {
    it(`refuses ${JSON.stringify({ vary, ...more })} before anything starts`, async () => {
      const run = async () =>
        compareAny({ ...both, ...more, ...(vary && { vary: parseDimension(vary) }) }, { store });
      await assert.rejects(
        run,
        (error) => error instanceof BadInput && message.test(error.message),
      );
      assert.deepEqual(readdirSync(store), []);
    });
  }

  it('writes CSV in which text cannot become a formula or another field', () => {
    assert.equal(
      csvOf([['=1+1', ' @a', 'a,"b"', 'a;=1', -1.5, null]]),
      `'=1+1,' @a,"a,""b""","a;'=1",-1.5,\r\n`,
    );
  });
});
