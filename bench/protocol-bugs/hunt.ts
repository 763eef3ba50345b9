/** Runs a default simulated hunt with the command line of any checkout, within a CPU budget. */

import { spawnSync } from 'node:child_process';
import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { HuntResult } from '#src/batch/formats/hunt-result';
import type { Repro } from '#src/batch/hunt/repro/repro';
import { withCpuTime } from '../tree-cpu.ts';

export interface HuntRequest {
  /** The path of `bin/dissent.js`. */
  readonly dissent: string;
  readonly adapter: string;
  /** Undefined for a control. */
  readonly bug: string | undefined;
  readonly seed: number;
  readonly cpuSeconds: number;
  readonly shrinkSeconds: number;
  /** Further arguments of `dissent hunt`. */
  readonly flags: readonly string[];
  /** This folder is emptied first. */
  readonly out: string;
}

export interface Hunted {
  /** `unconfirmed`: a test failed, but it does not pass without the bug either. */
  readonly outcome: 'found' | 'missed' | 'unconfirmed' | 'clean' | 'failed' | 'error';
  /** Until the first failure, or the end of the budget. */
  readonly cpuSeconds: number;
  /** The failing test before shrinking. */
  readonly repro?: Repro | undefined;
  /** The same after shrinking, if it had a budget. */
  readonly shrunk?: Repro | undefined;
  /** Undefined if the hunt did not print one. */
  readonly result: HuntResult | undefined;
}

/** An interrupted hunt finishes its test, which may be in a livelock. */
const graceCpuSeconds = 10;

export function reproIn(folder: string): Repro | undefined {
  const [name] = globSync('*.repro.json', { cwd: folder });
  try {
    return name ? (JSON.parse(readFileSync(join(folder, name), 'utf8')) as Repro) : undefined;
  } catch {
    // It is still being written.
    return undefined;
  }
}

/** The same binary repeats the execution up to the bug's first wrong decision. */
function passesWithoutBug(repro: Repro, { dissent, out }: HuntRequest): boolean {
  const file = join(out, 'without-bug.json');
  const systemOptions = { ...repro.spec.systemOptions, bug: 'none' };
  writeFileSync(file, JSON.stringify({ ...repro, spec: { ...repro.spec, systemOptions } }));
  const args = [dissent, 'replay', file, '--variations=0', `--out=${join(out, 'without-bug')}`];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  writeFileSync(join(out, 'without-bug.log'), stdout + stderr);
  return status === 0;
}

const commandOf = (request: HuntRequest): string[] => [
  request.dissent,
  'hunt',
  request.adapter,
  '--world=sim',
  '--workers=1',
  '--runs=1000000',
  '--json',
  `--seed=${request.seed}`,
  `--shrink-budget=${request.shrinkSeconds}`,
  `--out=${request.out}`,
  ...(request.bug ? [`--system-options=${JSON.stringify({ bug: request.bug })}`] : []),
  ...request.flags,
];

export async function hunt(request: HuntRequest): Promise<Hunted> {
  const { out, bug } = request;
  rmSync(out, { recursive: true, force: true });
  mkdirSync(out, { recursive: true });
  let end: Pick<Hunted, 'cpuSeconds' | 'repro'> | undefined;
  const ran = await withCpuTime(process.execPath, commandOf(request), undefined, (used, child) => {
    if (end !== undefined) {
      if (child.killed && used > end.cpuSeconds + graceCpuSeconds) child.kill('SIGINT');
      return;
    }
    const repro = reproIn(out);
    if (repro === undefined && used < request.cpuSeconds) return;
    end = { cpuSeconds: used, repro };
    if (repro === undefined || request.shrinkSeconds === 0) child.kill('SIGINT');
  });
  writeFileSync(join(out, 'hunt.log'), ran.stderr);
  writeFileSync(join(out, 'hunt.json'), ran.stdout);
  const result = ran.stdout ? (JSON.parse(ran.stdout) as HuntResult) : undefined;
  const { cpuSeconds, repro } = end ?? { cpuSeconds: ran.cpuSeconds, repro: reproIn(out) };
  const outcome = (): Hunted['outcome'] => {
    // A failure of a control matters even after the budget.
    if (bug === undefined && reproIn(out)) return 'failed';
    if (repro) return passesWithoutBug(repro, request) ? 'found' : 'unconfirmed';
    // With `--runs` among the flags, a hunt may pass before its budget ends.
    if (end === undefined && ran.exitCode !== 0) return 'error';
    return bug === undefined ? 'clean' : 'missed';
  };
  const shrunk = request.shrinkSeconds > 0 ? reproIn(out) : undefined;
  return { outcome: outcome(), cpuSeconds, repro, shrunk, result };
}
