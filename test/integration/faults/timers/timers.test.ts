/**
 * Under a drift, the sleeps and timeouts of real processes run at its rate, or it is not tested.
 *
 * Each program takes a span in ms and the kinds of wait to repeat. It prints `ready`, and then
 * `KIND ELAPSED_MS` by its own clock whenever a wait has timed out.
 */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { watchClocks } from '#nemesis/observe/clocks';
import { executableIn } from '#packages/core/executable';
import { processClockSupport } from '#src/cluster/clock-support';
import { startCluster } from '#src/cluster/real-world';
import { built } from '#test/support/built';
import { skip } from '#test/support/skip';
import { temporaryFolder, until } from '../../../safety/support/counting-cluster.ts';

const source = (name: string) => join(import.meta.dirname, name);
const compiled = async (compiler: string, file: string) =>
  join(await built(`${compiler} -o timers ${file}`, source(file)), 'timers');

async function everyLanguage() {
  const classes = await built('javac -J-XX:TieredStopAtLevel=1 Timers.java', source('Timers.java'));
  const java = ['java', '-XX:-UsePerfData', '-XX:TieredStopAtLevel=1', '-cp', classes, 'Timers'];
  return {
    c: {
      command: [await compiled('gcc -w -pthread', 'timers.c')],
      kinds:
        'nanosleep usleep clock_nanosleep absolute-sleep poll futex select epoll semaphore condition',
    },
    rust: { command: [await compiled('rustc', 'timers.rs')], kinds: 'sleep channel condvar recv' },
    go: { command: [await compiled('go build', 'timers.go')], kinds: 'timer' },
    java: { command: java, kinds: 'sleep queue selector' },
    python: { command: ['python3', source('timers.py')], kinds: 'sleep event asyncio' },
    node: { command: [process.execPath, source('timers.mjs')], kinds: 'timer' },
  };
}

/** Retries an assertion until it holds. Throws its last error on timeout. */
async function eventually(assertion: () => unknown): Promise<void> {
  const holds = async () => {
    await assertion();
    return true;
  };
  await until('the assertion', () => holds().catch(() => false)).catch(holds);
}

async function start(programs, spanMs: number, folder: string, clock = 'process') {
  const cluster = await startCluster({
    nodes: Object.keys(programs),
    program: {
      clock,
      async command({ node }) {
        const [file, ...args] = programs[node].command;
        return { file, args: [...args, String(spanMs), ...programs[node].kinds.split(' ')] };
      },
      async probe({ logFile }) {
        assert.match(readFileSync(logFile, 'utf8'), /ready/);
        return { role: 'follower', term: 0 };
      },
    },
    folder,
    originNs: process.hrtime.bigint(),
    toxiproxy: 'embedded',
    signal: new AbortController().signal,
    seed: 1,
  });
  /** The elapsed times of each kind of wait, by a name such as `rust sleep`. */
  const waits = () =>
    cluster.nodes.flatMap((node) => {
      const log = readFileSync(cluster.logFile(node), 'utf8');
      return programs[node].kinds.split(' ').map((kind) => ({
        name: `${node} ${kind}`,
        elapsedMs: [...log.matchAll(new RegExp(`^${kind} (\\d+)\n`, 'gm'))].map(([, ms]) => +ms),
      }));
    });
  /** Starts a drift. `evidence` resolves with that of each node so far. */
  async function drift(rate: number, nodes = cluster.nodes) {
    await Promise.all(nodes.map((node) => cluster.clocks.adjust('drift', node, { rate })));
    const watches = nodes.map((node) => watchClocks(cluster, [node], 'any'));
    return {
      evidence: () => Promise.all(watches.map(async (observe) => observe())),
      heal: () => cluster.clocks.release('drift'),
    };
  }
  const driftedWaits = (node: string): number => cluster.meters?.timers?.(node)?.driftedWaits ?? 0;
  return {
    waits,
    drift,
    driftedWaits,
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  };
}

describe('the timers of real processes', () => {
  let programs: Awaited<ReturnType<typeof everyLanguage>>;
  before(async function () {
    const tools = ['gcc', 'rustc', 'go', 'javac', 'java', 'python3'];
    const missing = tools.filter((tool) => !executableIn(process.env['PATH'] ?? '', tool));
    if (missing.length > 0) skip(this, `needs ${missing.join(', ')}`);
    const support = await processClockSupport('process');
    if (support.kind === 'none') skip(this, support.reason);
    programs = await everyLanguage();
  });

  /** Heals a drift once every node has run under it, and asserts that it was tested. */
  async function healWhenTested({ evidence, heal }) {
    const assertTested = async () =>
      assert.deepEqual(
        (await evidence()).filter(({ kind }) => kind !== 'observed'),
        [],
      );
    await eventually(assertTested);
    await heal();
    await assertTested();
  }

  it('fire early under a fast clock, even if they were set before the drift', async () => {
    const spanMs = 60_000;
    await using folder = await temporaryFolder();
    await using nodes = await start(programs, spanMs, folder.path);
    const drift = await nodes.drift(100);
    const late = () => nodes.waits().filter(({ elapsedMs }) => elapsedMs.length < 2);
    // In true time, the second wait would end only after two minutes.
    await eventually(() => assert.deepEqual(late(), []));
    await healWhenTested(drift);
    for (const { name, elapsedMs } of nodes.waits()) {
      // Node's timers count from the start of a turn of its event loop.
      assert.ok(Math.min(...elapsedMs) > spanMs * 0.9, `${name}: ${elapsedMs}`);
    }
  });

  it('fire late under a slow clock, and on time once it is healed', async () => {
    const spanMs = 300;
    await using folder = await temporaryFolder();
    const control = { ...programs.c, kinds: 'nanosleep' };
    await using nodes = await start({ control, ...programs }, spanMs, folder.path);
    const drift = await nodes.drift(0.01, Object.keys(programs));
    const firedSince = (before) =>
      nodes.waits().map(({ name, elapsedMs }, i) => ({
        name,
        times: elapsedMs.length - before[i].elapsedMs.length,
      }));
    const atStart = nodes.waits();
    await until('four timeouts on true time', async () => firedSince(atStart)[0].times >= 4);
    // One wait may have been almost over.
    assert.deepEqual(
      firedSince(atStart).flatMap(({ name, times }) => (times > 1 ? [name] : [])),
      ['control nanosleep'],
    );
    await healWhenTested(drift);
    const atHeal = nodes.waits();
    await until('two more timeouts of each kind', async () =>
      firedSince(atHeal).every(({ times }) => times >= 2),
    );
  });

  it('leave a drift untested if some keep true time, although others follow it', async () => {
    const causes = {
      'poll direct': /kept true time.*direct system call/,
      'poll syscall': /kept true time.*direct system call \(epoll_wait\)/,
      'poll periodic': /kept true time.*periodic timer/,
      none: /no sleep or timeout of n3/,
    };
    const own = Object.keys(causes).map((kinds, i) => [`n${i}`, { ...programs.c, kinds }]);
    await using folder = await temporaryFolder();
    await using nodes = await start(Object.fromEntries(own), 600_000, folder.path);
    const { evidence, heal } = await nodes.drift(20);
    await until('a wait at the rate of the drift on each node that polls', async () =>
      ['n0', 'n1', 'n2'].every((node) => nodes.driftedWaits(node) > 0),
    );
    await heal();
    // The heal interrupts every wait, and a thread shows its system call only once it is back in
    // it.
    await eventually(async () => {
      const seen = await evidence();
      for (const [i, cause] of Object.values(causes).entries()) {
        assert.match(seen[i].cause ?? 'tested', cause);
      }
    });
  });

  it("leave a drift untested with `clock: 'vdso'`, although the clock is read", async () => {
    await using folder = await temporaryFolder();
    await using nodes = await start({ node: programs.node }, 20, folder.path, 'vdso');
    const { evidence, heal } = await nodes.drift(20);
    const fired = () => nodes.waits()[0].elapsedMs.length;
    const atStart = fired();
    await until('a whole wait under the drift', async () => fired() >= atStart + 2);
    await heal();
    assert.equal((await evidence())[0].kind, 'missed');
  });
});
