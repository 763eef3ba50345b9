/** Measures the commands of one case, each with one worker. */

import {
  copyFileSync,
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { defaultVariations, variationsNeeded } from '#src/batch/hunt/repro/calibration';
import { conditionalRate } from '#src/batch/hunt/repro/preconditions';
import type { Repro } from '#src/batch/hunt/repro/repro';
import { missProbability } from '#src/batch/hunt/repro/reproduction-rate';
import { fewFaults } from '#src/batch/hunt/shrink/shrink';
import { reproIn } from '../catalogue/hunt.ts';
import { withCpuTime } from '../tree-cpu.ts';

/** Times are CPU seconds from the start of the hunt. */
export interface Hunted {
  /** Until the first failure, or the limit of the search. */
  readonly searched: number;
  /** Until a repro with few faults was on disk. */
  readonly small: number | undefined;
  readonly ended: number;
  /** Of the final repro; undefined if the hunt found nothing. */
  readonly faults: number | undefined;
  readonly operations: number | undefined;
}

export interface Replay {
  readonly exitCode: number | null;
  readonly cpuSeconds: number;
}

export interface Verified {
  readonly shrinkSeconds: number;
  /** Undefined if `shrink` did not calibrate the repro. */
  readonly rate: string | undefined;
  /** The chance that `replay` states for a pass. */
  readonly miss: number | undefined;
  readonly edits: readonly Replay[];
  /** Undefined for a case without a known fix. */
  readonly fix: Replay | undefined;
}

async function dissent(
  executable: string,
  args: readonly string[],
  log: string,
  isOver: (cpuSeconds: number) => boolean = () => false,
): Promise<Replay> {
  const command = [...args, '--workers=1'];
  const stop = new AbortController();
  const ran = await withCpuTime(executable, command, stop.signal, (used) => {
    if (isOver(used)) stop.abort();
  });
  writeFileSync(log, ran.stderr + ran.stdout);
  return { exitCode: ran.exitCode, cpuSeconds: ran.cpuSeconds };
}

/** A default hunt of `buggy.yaml`, into the folder `out` of the case. */
export async function hunt(
  executable: string,
  folder: string,
  {
    out,
    seed,
    searchSeconds,
  }: { readonly out: string; readonly seed: string; readonly searchSeconds: number },
): Promise<Hunted> {
  const store = join(folder, out);
  rmSync(store, { recursive: true, force: true });
  mkdirSync(store);
  let found: number | undefined;
  let small: number | undefined;
  const watch = (used: number): boolean => {
    const faults = reproIn(store)?.spec.schedule.length;
    if (faults === undefined) return found === undefined && used > searchSeconds;
    found ??= used;
    if (faults <= fewFaults) small ??= used;
    return false;
  };
  const flags = ['--world=sim', '--runs=100000', `--seed=${seed}`, `--out=${store}`];
  const log = join(store, 'hunt.log');
  const args = ['hunt', join(folder, 'buggy.yaml'), ...flags];
  const { cpuSeconds: ended } = await dissent(executable, args, log, watch);
  if (!watch(ended) && found === undefined) throw new Error(`the hunt ended early: see ${log}`);
  const { spec, operations } = reproIn(store) ?? {};
  return { searched: found ?? ended, small, ended, faults: spec?.schedule.length, operations };
}

/** Shrinks the repro of the hunt in `out`, and replays it with each edit and with the fix. */
export async function verify(executable: string, folder: string, out: string): Promise<Verified> {
  const [found = ''] = globSync(join(folder, out, '*.repro.json'));
  const file = join(folder, out, 'calibrated.json');
  copyFileSync(found, file);
  const run = (command: string, adapter: string): Promise<Replay> =>
    dissent(
      executable,
      [command, file, `--adapter=${join(folder, adapter)}`, `--out=${join(folder, out, 'runs')}`],
      join(folder, out, `${command}-${adapter}.log`),
    );
  const { cpuSeconds: shrinkSeconds } = await run('shrink', 'buggy.yaml');
  const { calibration: rate } = JSON.parse(readFileSync(file, 'utf8')) as Repro;
  const edits: Replay[] = [];
  for (const adapter of globSync('edit-*.yaml', { cwd: folder }).sort())
    edits.push(await run('replay', adapter));
  return {
    shrinkSeconds,
    rate: rate && `${rate.failed}/${rate.runs}`,
    miss:
      rate &&
      missProbability(conditionalRate(rate), Math.min(defaultVariations, variationsNeeded(rate))),
    edits,
    fix: existsSync(join(folder, 'fixed.yaml')) ? await run('replay', 'fixed.yaml') : undefined,
  };
}
