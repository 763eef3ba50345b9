/**
 * What the Antithesis SDK needs in a simulated process: an output file that no disk fault reaches,
 * and no native addon.
 */

import { assertionIn, keepFirst, reachedAssertionIn } from '#checkers/assertions';
import { splitLines } from '#packages/core/lines';
import { perProcess } from './kernel/running.ts';
import type { Simulation } from './kernel/simulation.ts';

/** The value of ANTITHESIS_OUTPUT_DIR. */
export const assertionsFolder = '/dissent-sim';

/** The value of ANTITHESIS_SDK_LOCAL_OUTPUT, under the name that programs without an SDK use. */
export const assertionsPath = `${assertionsFolder}/sdk.jsonl`;

function collect(simulation: Simulation, node: string, line: string): void {
  const assertion = assertionIn(line);
  if (assertion === undefined) return;
  keepFirst(simulation.assertions, { assertion, node, atMs: simulation.timeline.nowNs() / 1e6 });
  const text = reachedAssertionIn(line);
  if (text !== undefined) simulation.onNodeEvent?.({ node, source: 'assertion', text });
}

/** Takes what a process writes to `assertionsPath`. */
export const assertionOutputOf = perProcess(({ simulation, machine, onAssertionLine }) =>
  splitLines(onAssertionLine ?? ((line) => collect(simulation, machine.name, line))),
);

/**
 * The SDK for JavaScript uses the addon `koffi` only to look for a library of the Antithesis
 * platform, and writes to its file if that fails. Undefined for any other import.
 */
export function sdkStandIn(name: string, parent: string): object | undefined {
  if (name !== 'koffi' || !/[\\/]antithesis-sdk[\\/]/.test(parent)) return undefined;
  return {
    load(path: string): never {
      throw new Error(`cannot load ${path} in a simulation`);
    },
  };
}
