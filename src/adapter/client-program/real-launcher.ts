/** Launches client programs as real processes. */

import { once } from 'node:events';
import { createWriteStream, rmSync, type WriteStream } from 'node:fs';
import { devNull } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type Guardian, startGuardian } from '../../cluster/guardian.ts';
import { launch, type Pipes } from '../../cluster/launch.ts';
import { limits } from '../../cluster/limits.ts';
import { ownedFolder } from '../../cluster/owned-folder.ts';
import { trackClientProgram } from '../../cluster/usage/client-programs.ts';
import { ProgramInput } from './input.ts';
import { clientLog, type Launched, type Launcher } from './launcher.ts';

/**
 * How long output may trail the process's exit. A child that it left behind can keep the pipes
 * open.
 */
const drainMs = 200;

/** `fifo` is an unused path for its stdin. */
async function launchWith(
  guardian: Guardian,
  fifo: string,
  ...[command, onOutput]: Parameters<Launcher['launch']>
): Promise<Launched> {
  const input = await ProgramInput.create(fifo);
  const args = ['-c', 'exec <"$1"; shift; exec "$@"', 'sh', fifo, command.file, ...command.args];
  let drained: Promise<unknown> = Promise.resolve();
  const drain = () => Promise.race([drained, delay(drainMs)]);
  const pipes: Pipes = {
    stderr: true,
    connect({ stdout, stderr }) {
      if (stdout === null || stderr === null) return;
      stdout.setEncoding('utf8').on('data', (text: string) => onOutput('stdout', text));
      stderr.setEncoding('utf8').on('data', (text: string) => onOutput('stderr', text));
      drained = Promise.allSettled([once(stdout, 'close'), once(stderr, 'close')]);
    },
  };
  const redirected = { ...command, file: '/bin/sh', args };
  const running = await launch('client', redirected, devNull, guardian, pipes).catch(
    (error: unknown) => {
      input.close();
      throw error;
    },
  );
  let tracked: Disposable | undefined;
  return {
    ended: running.ended.then(drain).then(() => running.ended),
    hasReadInput: () => input.isRead(),
    writeLine(json) {
      // By its first request, a wrapper script has started the actual program.
      tracked ??= trackClientProgram(running.pid);
      input.writeLine(json);
    },
    async stop() {
      tracked?.[Symbol.dispose]();
      running.signal('SIGKILL');
      input.close();
      await running.isEmpty(limits.signalSeen);
      await drain();
    },
  };
}

/**
 * The log is created with its first line. It is only a diagnostic, so a failure to write it is
 * ignored.
 */
export async function realLauncher(runFolder: string): Promise<Launcher> {
  const guardian = await startGuardian();
  const fifos = ownedFolder('clients');
  let count = 0;
  let file: WriteStream | undefined;
  return {
    launch: (...given) => launchWith(guardian, join(fifos, String(++count)), ...given),
    log(text) {
      file ??= createWriteStream(join(runFolder, clientLog), { flags: 'a' }).on(
        'error',
        () => undefined,
      );
      file.write(text);
    },
    async [Symbol.asyncDispose]() {
      await using _ = guardian;
      rmSync(fifos, { recursive: true, force: true });
      await new Promise((resolve) => (file ? file.close(resolve) : resolve(undefined)));
    },
  };
}
