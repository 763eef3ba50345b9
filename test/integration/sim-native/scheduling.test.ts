/** Threads, clocks and failures of a simulated native program, and the real processes behind it. */

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { execa } from 'execa';
import { stallSitesIn } from '#src/batch/hunt/repro/stall-sites';
import { logsInMemory } from '#src/run/folder/node-logs';
import { skip } from '#test/support/skip';
import { machine } from './machine.ts';
import { compile, needCompiler, sharedDirectory, simulate } from './support.ts';

/** Empty once the process is gone. */
function procFile(pid, name) {
  try {
    return readFileSync(`/proc/${pid}/task/${pid}/${name}`, 'utf8');
  } catch {
    return '';
  }
}

const childrenOf = (pid) => procFile(pid, 'children').split(' ').filter(Boolean);
const isAlive = (pid) => /\) [^ZX]/.test(procFile(pid, 'stat'));
/** User CPU time, in units of 10 ms. */
const ticksOf = (pid) => Number(procFile(pid, 'stat').split(' ')[13] ?? 0);

describe('a simulated native program', () => {
  const scenarios = [];
  let directory: ReturnType<typeof sharedDirectory>;
  let file: string;
  let results = [];

  /** All cases share one process. `check` receives the results of its own. */
  function scenario(title, cases, check) {
    const from = scenarios.length;
    scenarios.push(...cases.map((one) => (typeof one === 'string' ? { name: one } : one)));
    it(title, () => check(...results.slice(from, from + cases.length)));
  }

  const hostFile = () => join(directory.path, 'host-file');

  before(async function () {
    needCompiler(this);
    directory = sharedDirectory();
    writeFileSync(hostFile(), 'intact');
    file = await compile(
      'fixtures/scheduling.c',
      directory.path,
      '-g',
      '-rdynamic',
      '-fomit-frame-pointer',
    );
    const cases = scenarios.map(({ name, ...rest }) => ({
      words: [file, name, hostFile()],
      ...rest,
    }));
    results = await simulate(cases, { DISSENT_SIM_BUSY_SECONDS: '60' });
  });

  after(() => directory?.remove());

  const yielding = (seed) => ({ name: 'interleave', seed, goroutines: { yields: 0.5 } });
  scenario('interleaves its threads by the seed', [1, 1, 2].map(yielding), (one, again, other) => {
    assert.equal(again.stdout, one.stdout);
    assert.notEqual(other.stdout, one.stdout);
    // Of 90.
    assert.ok(new Set(one.stdout.split('\n')).size >= 30);
  });

  const entropy = [1, 1, 2].map((seed) => ({ name: 'entropy', seed }));
  scenario('gets randomness from the seed, and fixed addresses', entropy, (one, again, other) => {
    assert.equal(again.stdout, one.stdout);
    const [ours, theirs] = [one, other].map(({ stdout }) => stdout.trim().split(/\s/));
    assert.deepEqual(
      ours.map((word, i) => word === theirs[i]),
      [false, false, false, false, true, true, true],
    );
  });

  scenario(
    "gets repeatable jitter from the CPU's counter",
    Array(2).fill('time_stamps'),
    (one, again) => {
      const steps = one.stdout.trim().split(' ').map(Number);
      assert.ok(new Set(steps).size > 50 && Math.min(...steps) > 0, one.stdout);
      assert.equal(again.stdout, one.stdout);
    },
  );

  const stalling = Array.from({ length: 256 }, (_, i) => ({
    name: 'race',
    goroutines: {
      stalls: 1,
      stallMs: { min: 20, mean: 20 },
      sites: { from: i / 256, to: (i + 1) / 256 },
    },
  }));
  scenario('loses an update by stalls at one site, which is named', stalling, async (...runs) => {
    const failed = runs.filter(({ stdout }) => stdout !== '2');
    assert.deepEqual(
      failed.map(({ stdout }) => stdout),
      ['1'],
    );
    const sites = await stallSitesIn(logsInMemory(new Map([['n1', failed[0].stderr]])).values());
    assert.match(sites.join(), /read_then_write \(scheduling\+0x\w+\) ← increment_after/);
  });

  scenario(
    'leaves a spin on memory at the same point in every run',
    Array(4).fill('spin'),
    (...runs) => {
      assert.match(runs[0].stdout, /^\d \d+$/);
      assert.equal(new Set(runs.map(({ stdout }) => stdout)).size, 1);
    },
  );

  scenario('is inconclusive in an endless spin', ['spin_for_ever'], ({ refusal }) => {
    assert.match(
      refusal,
      /^Undecided: n1 is in a busy loop: it has spun.*\n.*"scheduling".*\n +at spin_for_ever/,
    );
    assert.match(refusal, /next: make the loop \(scheduling\.c:9[56]\) block/);
  });

  // In a process of its own, because the other cases must not race against so low a limit.
  it('is inconclusive in any other endless loop', async () => {
    const [{ refusal }] = await simulate([{ words: [file, 'count_for_ever'] }], {
      DISSENT_SIM_BUSY_SECONDS: '0.5',
    });
    assert.match(refusal, /^Undecided: .* 0.5 s of CPU time\n.*\n +at count_for_ever/);
  });

  scenario('yields in a loop that only locks', Array(2).fill('poll_under_lock'), (one, again) => {
    assert.ok(Number(one.stdout) > 0, one.refusal);
    assert.equal(again.stdout, one.stdout);
  });

  scenario('skips time while it polls the clock', ['poll_clock'], ({ stdout, endMs }) => {
    assert.ok(Number(stdout) < 500_000, stdout);
    assert.ok(endMs >= 30_000 && endMs < 30_100, String(endMs));
  });

  scenario(
    'skips time in a loop on a closed connection',
    ['poll_closed_connection'],
    ({ stdout }) => {
      const [rounds, error] = stdout.split(' ');
      assert.equal(error, 'EPIPE');
      assert.ok(Number(rounds) < 4500, stdout);
    },
  );

  scenario('has a crash reported with its thread and function', ['crash'], ({ code, stderr }) => {
    assert.equal(code, 139);
    assert.match(stderr, /SIGSEGV in thread "applier" at dereference .*\n +fault address 0x10\n/);
  });

  scenario(
    'has a backtrace through code without unwind tables',
    ['crash_in_vdso'],
    ({ stderr }) => {
      assert.match(stderr, /\n +at crash_in_vdso .*\n +at main /);
    },
  );

  scenario('has a deadlock reported with its threads and functions', ['deadlock'], ({ stderr }) => {
    assert.match(stderr, /deadlock: .*"scheduling" at deadlock .*"backwards" at lock_backwards/);
  });

  for (const [name, code] of Object.entries({
    unknown_call: 'ENOSYS',
    unknown_flag: 'EINVAL',
    binary_path: 'EINVAL',
    foreign_program: 'ENOEXEC',
  })) {
    scenario(`gets an error and a note: ${name}`, [name], ({ stdout, notices, refusal }) => {
      assert.equal(stdout, code, refusal);
      assert.match(notices.join(), new RegExp(`is not simulated, and fails with ${code}`));
    });
  }

  scenario('can probe for io_uring', ['probe'], ({ stdout }) => assert.equal(stdout, '1'));

  if (machine.arch === 'x64') {
    scenario('gets an error from a 32-bit call', ['legacy_call'], ({ stdout, stderr, notices }) => {
      // A kernel without 32-bit calls raises a fault instead.
      assert.match(`${stdout} ${notices} ${stderr}`, /^ENOSYS .*20 of the 32-bit ABI|SIGSEGV/);
    });
  }

  const faults = [
    ['an absolute deadline follows a jump ahead', 'sleep_until', { jumpMs: 6000 }, [4, 4]],
    ['an absolute deadline follows a jump back', 'sleep_until', { jumpMs: -6000 }, [16, 16]],
    ['a relative one ignores a jump', 'sleep_for', { jumpMs: 6000 }, [10, 10]],
    ['a fast clock shortens the sleep', 'sleep_for', { rate: 3 }, [10, 4]],
    ['a pause prolongs it', 'sleep_for', { pauseMs: 20_000 }, [21, 21]],
  ] as const;
  for (const [title, name, fault, seconds] of faults) {
    scenario(`sleeps under faults: ${title}`, [{ name, fault }], ({ stdout, endMs }) => {
      assert.deepEqual([Number(stdout), Math.round(endMs / 1000)], seconds);
    });
  }

  scenario(
    'cannot make a mapping of a host file writable',
    ['write_through_mapping'],
    ({ stdout }) => {
      assert.equal(stdout, 'EACCES');
      assert.equal(readFileSync(hostFile(), 'utf8'), 'intact');
    },
  );

  it('leaves no process behind when its worker is killed, even while it computes', async function () {
    if (machine.arch !== process.arch) skip(this, 'cannot see the processes of a guest');
    const cases = JSON.stringify([{ words: [file, 'fork_and_compute'] }]);
    const worker = execa(process.execPath, [join(import.meta.dirname, 'run-main.ts'), cases], {
      reject: false,
    });
    let pids = [];
    while (!pids.slice(1).some((pid) => ticksOf(pid) >= 10)) {
      assert.ok(isAlive(worker.pid));
      await delay(50);
      const trees = childrenOf(worker.pid).map((pid) => [pid, ...childrenOf(pid)]);
      pids = trees.find((tree) => tree.length === 3) ?? [];
    }
    worker.kill('SIGKILL');
    await worker;
    // A surviving process would exit after 10 s of CPU time.
    const ticks = () => Math.max(...pids.map(ticksOf));
    for (const limit = ticks() + 500; pids.some(isAlive); await delay(50))
      assert.ok(ticks() < limit, 'a process is still computing');
  });
});
