/**
 * The cost of `--dump` and of `reverse-continue` near the end of a test of 30 virtual seconds, in
 * this checkout and in another. Needs Cargo and gdb.
 *
 *     npm run bench -- debug-cost [--against CHECKOUT] [--seed 8100] [--cache DIR]
 */

import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import { aligned } from '#reports/kit/aligned';
import { subjects } from './sim-cost/subjects.ts';
import { withCpuTime } from './tree-cpu.ts';

const { values } = parseArgs({
  options: {
    against: { type: 'string' },
    seed: { type: 'string', default: '8100' },
    cache: { type: 'string', default: '.cache/sim-cost' },
  },
});

const here = join(import.meta.dirname, '..');
const stamp = 'shell date +stamp=%s.%N';
const input = ['break fdatasync', 'break fsync', stamp, 'rc', stamp, 'rc', stamp, ''].join('\n');

async function measure(root: string): Promise<string[]> {
  using out = mkdtempDisposableSync(join(tmpdir(), 'dissent-bench-'));
  const bin = join(root, 'bin/dissent.js');
  const { system = '' } = subjects['raft-rs']?.prepare(resolve(values.cache), root) ?? {};
  const test = `--world sim --nemesis none --time 30 --rate 50 --seed ${values.seed} --out`;
  await execa(process.execPath, [bin, 'test', system, ...test.split(' '), out.path]);
  const replay = [bin, 'replay', join(out.path, 'latest'), '--at', '29000'];
  const dump = await withCpuTime(process.execPath, [...replay, '--dump', join(out.path, 'dump')]);
  if (dump.exitCode !== 0) throw new Error(dump.stderr);
  const env = { DEBUGINFOD_URLS: '' };
  const { stdout } = await execa(process.execPath, [...replay, '--gdb', 'n1'], { input, env });
  if (stdout.match(/Breakpoint [\d.]+, /g)?.length !== 2) throw new Error(stdout);
  const [a = 0, b = 0, c = 0] = stdout.matchAll(/stamp=([\d.]+)/g).map(([, time]) => Number(time));
  return [dump.cpuSeconds, b - a, c - b].map((seconds) => seconds.toFixed(2));
}

const rows = [
  ['', '--dump, CPU s', 'first reverse-continue, s', 'second, s'],
  ['this checkout', ...(await measure(here))],
  ...(values.against ? [['the other', ...(await measure(resolve(values.against)))]] : []),
];
console.log(aligned(rows).join('\n'));
