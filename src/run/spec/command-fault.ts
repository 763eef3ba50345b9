/** A fault that is a command: `--fault 'firewall=./firewall.sh'`. */

import { execa } from 'execa';
import { z } from 'zod';
import { addFault } from '#nemesis/index';

const form = /^([a-z][a-z0-9-]*)=(.+)$/s;

/** Whether a custom fault is given as `name=command`, and not as a file. */
export const isCommandFault = (text: string): boolean => form.test(text);

const timeoutMs = 30_000;

/** A plain program gets the shell's arguments appended; a shell script places them itself. */
const withArguments = (command: string): string =>
  /[$`;|&<>()\n]/.test(command) ? command : `${command} "$@"`;

/** Rejects with the command's output unless it exits with 0. */
async function run(
  command: string,
  phase: 'start' | 'stop',
  nodes: readonly string[],
): Promise<string> {
  const { failed, shortMessage, all } = await execa(
    'sh',
    ['-c', withArguments(command), 'fault', phase, ...nodes],
    {
      env: { DISSENT_FAULT: phase, DISSENT_NODES: nodes.join(' ') },
      stdin: 'ignore',
      all: true,
      reject: false,
      timeout: timeoutMs,
    },
  );
  if (failed) throw new Error(`${shortMessage}: ${all}`);
  return all;
}

/**
 * Registers the fault and returns its kind. The command is run with `start` and the nodes to inject
 * it, and with `stop` to heal it.
 */
export function addCommandFault(text: string): string {
  const [, kind = '', command = ''] = form.exec(text) ?? [];
  const hit = new Map<string, readonly string[]>();
  const fault = {
    kind,
    summary: `runs ${command}`,
    schema: z.strictObject({ kind: z.literal(kind) }),
    worlds: ['real'],
    plans: () =>
      ['leader', 'one', 'minority'].map((target) => ({ parameters: { kind }, target, weight: 1 })),
    async inject(_: unknown, { owner, targets }: { owner: string; targets: readonly string[] }) {
      hit.set(owner, targets);
      return { kind: 'installed', detail: { said: await run(command, 'start', targets) } };
    },
    async heal(_: unknown, { owner }: { owner: string }) {
      const targets = hit.get(owner);
      if (targets === undefined) return;
      await run(command, 'stop', targets);
      hit.delete(owner);
    },
  };
  return addFault(fault, `--fault ${text}`).kind;
}
