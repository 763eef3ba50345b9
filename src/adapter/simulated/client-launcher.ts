/** Launches client programs as simulated processes on the harness's machine. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startAuxiliary } from '../../sim/runtime/auxiliary.ts';
import type { Simulation } from '../../sim/runtime/kernel/simulation.ts';
import { clientLog, type Launcher } from '../client-program/launcher.ts';
import { simulatedCommand } from './commands.ts';

/** Call `writeLog` after the run. */
export function simulatedLauncher(
  simulation: Simulation,
): Launcher & { writeLog(folder: string): void } {
  const { machine } = simulation.harness;
  let log = '';
  return {
    async launch(command, onOutput) {
      const started = startAuxiliary(
        simulation,
        machine,
        simulatedCommand(command, true),
        onOutput,
      );
      return {
        ...started,
        writeLine: (json) => started.write(`${json}\n`),
        async stop() {
          started.kill();
          await started.ended;
        },
      };
    },
    log(text) {
      log += text;
    },
    writeLog(folder) {
      if (log !== '') writeFileSync(join(folder, clientLog), log);
    },
    [Symbol.asyncDispose]: async () => undefined,
  };
}
