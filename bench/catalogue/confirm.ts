/** Checks that a failure is due to the planted defect, by replaying its test with the twin. */

import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { withCpuTime } from '../tree-cpu.ts';
import type { Bug } from './bug.ts';
import { type HuntRequest, reproIn } from './hunt.ts';
import type { Hunted } from './outcome.ts';

export async function confirmed(
  bug: Bug,
  { checkout, adapter, out }: HuntRequest,
  hunted: Hunted,
): Promise<Hunted> {
  const repro = reproIn(out);
  if (hunted.outcome !== 'found' || repro === undefined) return hunted;
  // The repro names its adapter, so the twin takes the bug's place during the replay.
  const twin = bug.write(dirname(adapter), 'twin');
  const systemOptions = { ...repro.spec.systemOptions, ...twin.systemOptions };
  const file = join(out, 'twin.json');
  writeFileSync(file, JSON.stringify({ ...repro, spec: { ...repro.spec, systemOptions } }));
  const args = ['replay', file, '--variations=0', `--out=${join(out, 'twin')}`];
  const ran = await withCpuTime(process.execPath, [join(checkout, 'bin', 'dissent.js'), ...args]);
  bug.write(dirname(adapter), 'bug');
  writeFileSync(join(out, 'twin.log'), ran.stdout + ran.stderr);
  return {
    ...hunted,
    outcome: ran.exitCode === 0 ? 'found' : 'unconfirmed',
    totalCpuSeconds: hunted.totalCpuSeconds + ran.cpuSeconds,
  };
}
