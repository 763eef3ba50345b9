/** The one-off commands of an adapter, as simulated processes. */

import type { Machine as Host, NodeCommand, RunningProcess } from '../../cluster/machine.ts';
import { startAuxiliary } from '../../sim/runtime/auxiliary.ts';
import type { Machine } from '../../sim/runtime/kernel/machine.ts';
import { current } from '../../sim/runtime/kernel/running.ts';
import type { Simulation } from '../../sim/runtime/kernel/simulation.ts';
import type { Command } from '../../sim/runtime/launch.ts';
import type { Execute } from '../yaml/commands.ts';

export const simulatedCommand = (
  { file, args, env = {}, cwd = process.cwd() }: NodeCommand,
  hasInput: boolean,
): Command => ({ words: [file, ...args], cwd, env, hasInput });

/** For `at.run`, which runs on the node's machine. */
export function nodeCommands(
  simulation: Simulation,
  machine: Machine,
): Pick<Host, 'launch' | 'lastLines'> {
  let output = '';
  return {
    lastLines: async (_file, count) => output.split('\n').filter(Boolean).slice(-count),
    async launch(node, command) {
      output = '';
      const started = startAuxiliary(
        simulation,
        machine,
        simulatedCommand(command, false),
        (stream, text) => {
          output += text;
          simulation.record?.(node, stream, text);
        },
      );
      const used = {
        ended: started.ended,
        closeStdin: () => undefined,
        signal: () => started.kill(),
      };
      return used as Pick<RunningProcess, keyof typeof used> as RunningProcess;
    },
  };
}

/** For the commands of a YAML adapter, which run on the harness's machine. */
export const executeSimulated: Execute = async (words, cwd, timeoutMs) => {
  const { simulation, machine } = current();
  const output = { stdout: '', stderr: '' };
  const command = { words, cwd, env: {}, hasInput: false };
  const started = startAuxiliary(simulation, machine, command, (stream, text) => {
    output[stream] += text;
  });
  const timer = setTimeout(() => started.kill(), timeoutMs);
  const { code } = await started.ended;
  clearTimeout(timer);
  const how = code === null ? `timed out after ${timeoutMs} ms` : `failed with exit code ${code}`;
  return {
    stdout: output.stdout.replace(/\r?\n$/, ''),
    stderr: output.stderr.replace(/\r?\n$/, ''),
    exitCode: code ?? undefined,
    failed: code !== 0,
    shortMessage: `Command ${how}: ${words.join(' ')}`,
  };
};
