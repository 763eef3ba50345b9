/** The options of `dissent replay` that stop a test for debugging. */

import { Option } from 'commander';
import { BadInput } from '#packages/core/errors';
import { simulatedTrial } from '../run/programs/simulate-program.ts';
import type { TestSpec } from '../run/spec/spec.ts';
import type { Shell } from './shell.ts';

export interface DebugFlags {
  readonly dump?: string;
  readonly gdb?: string;
  readonly gdbPort?: number;
  readonly at?: number;
}

const exclusive = (flags: string, description: string): Option =>
  new Option(flags, description).conflicts([
    'inspect',
    'attempts',
    'known',
    'workers',
    'timeBudget',
  ]);

export const dumpOption = (): Option =>
  exclusive('--dump <dir>', "simulated programs: write each node's data directory, log and core");

export const gdbOption = (): Option =>
  exclusive('--gdb <node>', 'simulated native programs: open gdb on this node');

/** Throws BadInput for flags that do not fit together. */
export function isDebugging({ dump, gdb, gdbPort, at }: DebugFlags): boolean {
  const stops = dump !== undefined || gdb !== undefined;
  if (at !== undefined && !stops) throw new BadInput('--at needs --dump DIR or --gdb NODE');
  if (gdbPort === undefined) return stops;
  if (gdb === undefined) throw new BadInput('--gdb-port needs --gdb NODE');
  if (Number.isInteger(gdbPort) && gdbPort >= 0 && gdbPort <= 65_535) return true;
  throw new BadInput(`--gdb-port ${gdbPort}: allowed are ports from 0 to 65535`);
}

/** Node's inspector cannot see a native node, but it can see an adapter or workload in code. */
export async function requireInspectable(shell: Shell, spec: TestSpec): Promise<void> {
  // A cluster that does not start is worth inspecting.
  const trial = await simulatedTrial(spec, shell.signal).catch(() => undefined);
  if (!trial?.isNative) return;
  const message = `--inspect debugs JavaScript, but ${spec.system} is a native program`;
  const next = 'next: use --gdb NODE or --dump DIR';
  const hasCode = spec.workloadFile !== undefined || /\.[cm]?[jt]s$/.test(spec.systemFile ?? '');
  if (!hasCode) throw new BadInput(`${message}.\n${next}`);
  shell.line(`warning: ${message}, so it reaches only the adapter and the workload.\n${next}`);
}
