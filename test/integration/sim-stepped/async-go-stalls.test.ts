import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { needGo } from '../sim-go/support.ts';
import { useProjects } from './support.ts';

const source = readFileSync('test/fixtures/async-go/races.go', 'utf8');
const linesMarked = (mark) =>
  source.split('\n').flatMap((line, i) => (line.endsWith(`// ${mark}`) ? i + 1 : []));
const hunt = 'hunt --nodes 1 --nemesis pause --workload counter --workers 1 --seed 1 --runs 12';
const always = { stalls: 1, stallMs: { min: 10, mean: 10 } };

describe('stalls of an async node in Go', () => {
  const project = useProjects();
  let cwd: string;
  let dissent: (line: string, exitCode?: number) => Promise<string>;
  let unstalled: string;
  before(async function () {
    needGo(this);
    ({ cwd, dissent } = project());
    await dissent('init --stepped go-async');
    rmSync(join(cwd, 'dissent-node/main.go'));
    writeFileSync(join(cwd, 'dissent-node/races.go'), source);
    unstalled = await dissent(
      `${hunt} --json --sim-options {"goroutines":{"stalls":0,"yields":0}}`,
    );
  });

  /** Sends a message, and then the input `next`. Returns the effects of each step. */
  function stepsOf(type, schedule, next = { type: 'tick', now: 100_000 }) {
    const input = [
      { type: 'start', version: 1, seed: 1 },
      { type: 'schedule', body: schedule },
      { type: 'message', from: 'n2', body: { type, _value: null } },
      next,
    ].map((one) => `${JSON.stringify([{ node: 'n1', now: 0, ...one }])}\n`);
    const output = execFileSync(join(cwd, 'dissent-node/node'), { input: input.join('') });
    return String(output)
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
  }

  function handle(...inputs) {
    const steps = stepsOf(...inputs);
    return {
      sites: steps.flat().flatMap(({ site }) => site ?? []),
      doneIn: steps.slice(2).findIndex((effects) => effects.some(({ text }) => text === 'done')),
    };
  }

  it('reveal a race that passes without them, and name its line', async () => {
    assert.match(unstalled, /no goroutine stalled/);
    const output = await dissent(`${hunt} --skip-build`, 1);
    const site = `node\\.Request \\(races\\.go:(${linesMarked('race').join('|')})\\)`;
    assert.match(output, new RegExp(`stalls at ${site} on n1 for up to \\d+ ms(;|$)`, 'm'));
    assert.match(output, /n1: .* at races\.go:\d+/);
    const { claims } = JSON.parse(
      readFileSync(join(cwd, 'store/hunt/latest/results.json'), 'utf8'),
    );
    assert.ok(claims.find(({ name }) => name === 'goroutine-stalls').observation.counts.stalls > 0);
  });

  it('also occur outside the step loop', async () => {
    const test = 'test --skip-build --seed 1 --nodes 1 --time 1 --rate 100 --workload counter';
    await dissent(`${test} --sim-options ${JSON.stringify({ goroutines: always })}`, 1);
  });

  for (const kind of ['lock', 'channel', 'spawn']) {
    it(`delay a goroutine at a ${kind}, unless it holds a lock`, () => {
      const sites = linesMarked(kind).map((line) => `node.Handle (races.go:${line})`);
      assert.deepEqual(handle(kind, always), { sites, doneIn: 1 });
    });
  }

  it('delay the state machine and sends, whose sites are in the first range', () => {
    const first = { ...always, sites: { from: 0, to: 1 / 64 } };
    assert.deepEqual(handle('apply', first).sites, ['the state machine']);
    assert.deepEqual(handle('channel', first).sites, [
      `node.Handle (races.go:${linesMarked('channel')[0]})`,
    ]);
  });

  it('become yields under a lock, which reveal a wrong order of locks', () => {
    assert.equal(handle('order', {}).doneIn, 0);
    assert.equal(handle('order', { yields: 1 }).doneIn, -1);
  });

  it('are rare in a busy loop', () => {
    const { length } = handle('loop', always).sites;
    assert.ok(length > 1 && length < 50, String(length));
  });

  it("spare Go's library, ordered messages, and other sites and groups", () => {
    const spared = { sites: [], doneIn: 0 };
    assert.deepEqual(handle('library', always), spared);
    for (const limit of [{ fifo: true }, { groups: [] }, { sites: { from: 0, to: 1e-9 } }])
      assert.deepEqual(handle('lock', { ...always, ...limit }), spared);
  });

  it("defer a leader's report of a higher term, since it may be stepping down", () => {
    const reportedIn = (schedule) =>
      stepsOf('term', schedule).findIndex((effects) => effects.some(({ term }) => term === 2));
    assert.deepEqual([reportedIn({}), reportedIn(always)], [2, 3]);
  });

  it('are no evidence if only main.go has them', async () => {
    const other = project();
    await other.dissent('init --stepped go-async');
    other.edit('dissent-node/main.go', /.*delete this line.*/, '');
    const options = `--runs 4 --json --sim-options ${JSON.stringify({ goroutines: always })}`;
    assert.match(await other.dissent(`${hunt} ${options}`), /no goroutine stalled outside main/);
  });

  it('end with a new schedule', () => {
    assert.equal(handle('lock', always, { type: 'tick', now: 1 }).doneIn, -1);
    assert.equal(handle('lock', always, { type: 'schedule', now: 1, body: {} }).doneIn, 1);
  });
});
