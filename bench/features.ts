/**
 * Times every feature through the command and through the library, on a small and a large input.
 * Each figure is the CPU time of a new process and all its descendants, start-up included. Both
 * sides share one compile cache, which an untimed run fills. Linux only.
 *
 *     npm run bench -- features [--seed N] [--only PATTERN] [--scale 4]
 *
 * The seed is random unless it is given, so that no input has been tuned on. `--scale` multiplies
 * the large inputs, which shows growth that start-up hides.
 */

import { randomInt } from 'node:crypto';
import { mkdirSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { type Case, type Feature, features } from './features/all.ts';
import { type InputKind, writeInput } from './features/inputs.ts';
import { count } from './options.ts';
import { descendantsCpuSeconds, withCpuTime } from './tree-cpu.ts';

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: String(randomInt(2 ** 31)) },
    only: { type: 'string', default: '' },
    scale: { type: 'string', default: '1' },
  },
});
const seed = count(values.seed);
const dissent = join(import.meta.dirname, '../bin/dissent.js');
const caller = join(import.meta.dirname, 'features/call.ts');

/** A side that costs this many times the other, and a second more, is a gap. */
const gapRatio = 1.5;

using scratch = mkdtempDisposableSync(join(tmpdir(), 'dissent-features-'));
process.env['NODE_COMPILE_CACHE'] ??= join(import.meta.dirname, '../.cache/compiled');

let folders = 0;
function enterNewFolder(): string {
  folders += 1;
  const folder = join(scratch.path, String(folders));
  mkdirSync(folder);
  process.chdir(folder);
  return folder;
}

const inputs = new Map<string, string>();
async function inputOf(kind: InputKind | undefined, size: number): Promise<string> {
  if (kind === undefined) return '';
  const key = `${kind} ${size}`;
  const path = inputs.get(key) ?? (await writeInput(kind, enterNewFolder(), size, seed));
  inputs.set(key, path);
  return path;
}

/** Returns NaN after an unexpected exit code, since the time of a wrong result means nothing. */
async function cpuSecondsOf({ name, exitCodes = [0] }: Feature, args: readonly string[]) {
  const before = descendantsCpuSeconds();
  const { cpuSeconds, exitCode, stdout, stderr } = await withCpuTime(process.execPath, args);
  // Sampling misses short processes, and the kernel's totals miss those that nothing waits for.
  if (exitCodes.includes(exitCode ?? -1))
    return Math.max(cpuSeconds, descendantsCpuSeconds() - before);
  console.error(`${name} exited with ${exitCode}:\n${(stdout + stderr).slice(-1000)}`);
  process.exitCode = 1;
  return Number.NaN;
}

async function measure(feature: Feature, size: number): Promise<readonly number[]> {
  const one: Case = { size, seed, input: await inputOf(feature.input, size) };
  const sides = [
    [dissent, ...feature.command(one).split(' ')],
    ...(feature.library ? [[caller, feature.name, JSON.stringify(one)]] : []),
  ];
  const seconds = [];
  for (const args of sides) {
    if (feature.isInInput) process.chdir(one.input);
    else enterNewFolder();
    seconds.push(await cpuSecondsOf(feature, args));
  }
  return seconds;
}

function gapsOf(sizes: readonly number[], [small = [], large = []]: (readonly number[])[]) {
  const [command = 0, library = command] = large;
  const [cheaper, dearer] = [Math.min(command, library), Math.max(command, library)];
  const growth = (sizes[1] ?? 1) / (sizes[0] ?? 1);
  return [
    dearer > Math.max(gapRatio * cheaper, cheaper + 1) &&
      `the ${command > library ? 'command' : 'library'} is slower`,
    large.some((seconds, side) => seconds > growth * (small[side] ?? seconds)) &&
      'grows faster than its input',
  ].filter(Boolean);
}

await withCpuTime(process.execPath, [caller]);
console.log(`Seed ${seed}; CPU seconds for the small and the large input.\n`);
console.log('| Feature | Input | Command | Library | Gap |\n|---|---|---:|---:|---|');
for (const feature of features.filter(({ name }) => new RegExp(values.only).test(name))) {
  const sizes = (feature.sizes ?? [1]).map((size, i) => size * (i > 0 ? count(values.scale) : 1));
  const measured: (readonly number[])[] = [];
  for (const size of sizes) measured.push(await measure(feature, size));
  const cells = [
    feature.name,
    feature.unit === undefined ? '' : `${sizes.join(', ')} ${feature.unit}`,
    ...[0, 1].map((side) => measured.flatMap((one) => one[side]?.toFixed(1) ?? []).join(', ')),
    gapsOf(sizes, measured).join('; '),
  ];
  console.log(`| ${cells.join(' | ')} |`);
}
const { user, system } = process.cpuUsage();
console.log(
  `\nIn all: ${Math.round(descendantsCpuSeconds() + (user + system) / 1e6)} CPU seconds.`,
);
process.chdir(tmpdir());
