/** A system as simulated nodes run it. */

import type { SimProgram } from '../../src/builtin/sim/index.ts';
import { systems } from '../../src/systems/index.ts';

/** What simulated nodes of this system run. Throws TypeError when it cannot be simulated. */
export function simulatedProgram(
  name: string,
  options: Readonly<Record<string, unknown>>,
): SimProgram {
  const system = systems.get(name);
  const program = system?.simulated?.(system.options.parse(options));
  if (program === undefined) throw new TypeError(`${name} cannot be simulated`);
  return program;
}
