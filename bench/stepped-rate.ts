/**
 * Whole hunts of etcd's Raft as a stepped node, in this checkout and in another. They run at the
 * same time, with one worker each, until they have used the same CPU time. A node that panics at
 * its first request then shows the CPU time until a repro is saved. Linux only.
 *
 *     node bench/stepped-rate.ts [--against CHECKOUT] [--seconds 120] [--seed 1]
 *
 * With --adapter, it hunts that stepped or async node instead. It then runs --repeats tests twice,
 * in one shared process and with a process for each start, and counts the identical runs.
 *
 *     node bench/stepped-rate.ts --adapter examples/libraries/hashicorp/dissent.yaml [--repeats 200]
 *
 * Arguments after `--` name the same library as a server or a Maelstrom node, which the other
 * checkout hunts at the same time.
 *
 *     node bench/stepped-rate.ts --adapter FILE --against CHECKOUT -- maelstrom --bin ./lab --workload lin-kv
 */

import { execFileSync } from 'node:child_process';
import { cpSync, globSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { aligned } from '#reports/kit/aligned';
import type { HuntResult } from '#src/batch/formats/hunt-result';
import { drawTest } from '#src/batch/hunt/strategies';
import { loadSystemFile } from '#src/run/spec/system-files';
import { repeatsExactly } from './sim/repeats.ts';
import { childrenOf, withCpuTime } from './tree-cpu.ts';

const root = join(import.meta.dirname, '..');
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    against: { type: 'string', default: root },
    adapter: { type: 'string' },
    repeats: { type: 'string', default: '200' },
    seconds: { type: 'string', default: '120' },
    seed: { type: 'string', default: '1' },
  },
});
const seconds = Number(values.seconds);

function residentMb(pid: number): number {
  try {
    const pages = Number(readFileSync(`/proc/${pid}/statm`, 'utf8').split(' ')[1]);
    return childrenOf(pid).reduce((sum, child) => sum + residentMb(child), pages / 256);
  } catch {
    return 0;
  }
}

using out = mkdtempDisposableSync(join(tmpdir(), 'dissent-bench-'));

/** Builds a copy of the checkout's example, and returns the arguments of its hunt. */
function huntOf(checkout: string, name: string, edit = (source: string) => source): string[] {
  const cwd = join(out.path, name);
  cpSync(join(checkout, 'examples/libraries/go'), cwd, { recursive: true, dereference: true });
  writeFileSync(join(cwd, 'main.go'), edit(readFileSync(join(cwd, 'main.go'), 'utf8')));
  execFileSync('go', ['build', '-o', 'etcd-raft'], { cwd });
  return huntArguments(checkout, [join(cwd, 'dissent.yaml')], cwd);
}

function huntArguments(checkout: string, system: readonly string[], folder: string): string[] {
  const flags = `--world sim --skip-build --json --workers 1 --runs 1000000 --seed ${values.seed} --shrink-budget 0`;
  const hunt = [join(checkout, 'bin/dissent.js'), 'hunt', ...system];
  return [...hunt, ...flags.split(' '), '--out', folder];
}

async function secondsUntilRepro(checkout: string, name: string): Promise<string> {
  const args = huntOf(checkout, name, (source) =>
    source.replace(/ Request\(.*\) \{/, '$& panic("planted");'),
  );
  let saved: number | undefined;
  const { cpuSeconds } = await withCpuTime(process.execPath, args, undefined, (used) => {
    if (globSync('*.repro.json', { cwd: join(out.path, name) }).length > 0) saved ??= used;
  });
  return (saved ?? cpuSeconds).toFixed(1);
}

async function measure(args: readonly string[]): Promise<string[]> {
  const spent = new AbortController();
  const memory: number[] = [];
  const { stdout, stderr, cpuSeconds } = await withCpuTime(
    process.execPath,
    [...args, '--failures', '1000'],
    spent.signal,
    (used, { pid = 0 }) => {
      if (memory.length < Math.floor((5 * used) / seconds)) memory.push(residentMb(pid));
      if (used >= seconds) spent.abort();
    },
  );
  const { runs = 0, failures, protocol }: Partial<HuntResult> = JSON.parse(stdout || '{}');
  // Throwing would leave the other hunt running.
  if (failures === undefined) {
    console.error(stderr + stdout);
    process.exitCode = 1;
    return ['no result'];
  }
  const elections = Object.entries(protocol?.elections ?? {}).reduce(
    (sum, [count, tests]) => sum + Number(count) * tests,
    0,
  );
  const rates = [runs, elections].map((count) => ((60 * count) / cpuSeconds).toFixed(0));
  return [...rates, String(failures.length), memory.map(Math.round).join(' ')];
}

const measured = ['tests per CPU minute', 'elections', 'failures', 'MB after each fifth'];

async function compareCheckouts(): Promise<string[][]> {
  const checkouts = [...new Set([root, values.against])];
  const hunts = checkouts.map((checkout, i) => huntOf(checkout, `whole-${i}`));
  const rates = await Promise.all(hunts.map(measure));
  const rows = await Array.fromAsync(checkouts.entries(), async ([i, checkout]) => [
    i === 0 ? 'this checkout' : 'the other',
    await secondsUntilRepro(checkout, `planted-${i}`),
    ...(rates[i] ?? []),
  ]);
  return [['', 'CPU s until a repro', ...measured], ...rows];
}

async function identicalRuns(system: string): Promise<string> {
  let [tests, identical] = [0, 0];
  const count = Number(values.repeats);
  for (
    let seed = Number(values.seed), end = seed + 2 * count;
    tests < count && seed < end;
    seed += 1
  ) {
    const spec = drawTest({ system, workload: 'register' }, seed);
    if (!spec.sim?.stepLoop) continue;
    tests += 1;
    if (await repeatsExactly(spec)) identical += 1;
  }
  return `${identical} of ${tests}`;
}

async function measureAdapter(adapter: string): Promise<string[][]> {
  const system = await loadSystemFile(adapter);
  const [rates, other] = await Promise.all([
    measure(huntArguments(root, [adapter], out.path)),
    positionals.length > 0 &&
      measure(huntArguments(values.against, positionals, join(out.path, 'other'))),
  ]);
  return [
    ['', ...measured, 'tests that repeat'],
    ['this checkout', ...rates, await identicalRuns(system)],
    ...(other ? [['the other', ...other]] : []),
  ];
}

const table = await (values.adapter ? measureAdapter(values.adapter) : compareCheckouts());
console.log(aligned(table).join('\n'));
