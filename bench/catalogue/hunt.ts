/** Runs a default simulated hunt with the command line of any checkout, within a budget. */

import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Claim, isMissed } from '#packages/core/claim';
import type { HuntResult } from '#src/batch/formats/hunt-result';
import type { Repro } from '#src/batch/hunt/repro/repro';
import { withCpuTime } from '../tree-cpu.ts';
import type { Project } from './bug.ts';
import { type Hunted, outcomeOf } from './outcome.ts';

export interface HuntRequest extends Project {
  readonly checkout: string;
  readonly seed: number;
  readonly cpuSeconds: number;
  readonly runs?: number | undefined;
  /** Further arguments of `dissent hunt`. */
  readonly flags: readonly string[];
  /** A folder without an earlier hunt. */
  readonly out: string;
}

/** An interrupted hunt finishes its test, which may be in a livelock. */
const graceCpuSeconds = 10;

/** A file that is still being written, or the output of a crash, gives undefined. */
function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

export function reproIn(folder: string): Repro | undefined {
  const [name] = globSync('*.repro.json', { cwd: folder });
  return name ? (parsed(readFileSync(join(folder, name), 'utf8')) as Repro | undefined) : undefined;
}

const commandOf = ({ systemOptions, ...request }: HuntRequest): string[] => [
  join(request.checkout, 'bin', 'dissent.js'),
  'hunt',
  request.adapter,
  '--world=sim',
  '--workers=1',
  '--shrink-budget=0',
  '--json',
  `--runs=${request.runs ?? 1_000_000}`,
  `--seed=${request.seed}`,
  `--out=${request.out}`,
  ...(Object.keys(systemOptions).length > 0
    ? [`--system-options=${JSON.stringify(systemOptions)}`]
    : []),
  ...request.flags,
];

function situationsIn(claims: readonly Claim[] = []): Hunted['situations'] {
  const all = claims.filter(({ kind }) => kind === 'scenario');
  return {
    reached: all.filter((one) => !isMissed(one)).map(({ name }) => name),
    missed: all.filter(isMissed).map(({ name }) => name),
  };
}

export async function hunt(request: HuntRequest): Promise<Hunted> {
  const { out } = request;
  mkdirSync(out, { recursive: true });
  let end: { cpuSeconds: number; isSpent: boolean } | undefined;
  const ran = await withCpuTime(process.execPath, commandOf(request), undefined, (used, child) => {
    if (end !== undefined) {
      if (used > end.cpuSeconds + graceCpuSeconds) child.kill('SIGINT');
      return;
    }
    const hasFailed = reproIn(out) !== undefined;
    if (!hasFailed && used < request.cpuSeconds) return;
    end = { cpuSeconds: used, isSpent: !hasFailed };
    child.kill('SIGINT');
  });
  writeFileSync(join(out, 'hunt.log'), ran.stderr);
  writeFileSync(join(out, 'hunt.json'), ran.stdout);
  const result = parsed(ran.stdout) as Partial<HuntResult> | undefined;
  const repro = reproIn(out);
  return {
    outcome: outcomeOf({ result, hasRepro: repro !== undefined, isSpent: end?.isSpent ?? false }),
    tests: result?.runs ?? 0,
    seed: repro?.origin.seed,
    cpuSeconds: end?.cpuSeconds ?? ran.cpuSeconds,
    totalCpuSeconds: ran.cpuSeconds,
    situations: situationsIn(result?.claims),
    signature: repro && (repro.failure.signature ?? repro.failure.name),
  };
}
