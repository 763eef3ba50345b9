/**
 * The server process of one mount. It unmounts and exits on `stop`, on SIGTERM, and when its stdin
 * closes because its parent has died.
 */

import { mkdirSync, openSync, rmSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { independentStream } from '../seeded-random/random.ts';
import type {
  Command,
  FolderConfig,
  FolderStatus,
  NumberedCommand,
  ServerMessage,
} from './commands.ts';
import { Faults } from './faults.ts';
import { FileSystem } from './file-system.ts';
import type { Loss } from './model/loss.ts';
import { fuseDevice, mount, unmount } from './mount.ts';
import { Server } from './server.ts';

const config = JSON.parse(process.argv[2] ?? '') as FolderConfig;
const { mountPoint, files: backing, trash, profile } = config;

const send = (line: ServerMessage): void => {
  process.stdout.write(`${JSON.stringify(line)}\n`);
};

// The kernel has already applied the caller's umask.
process.umask(0);
rmSync(trash, { recursive: true, force: true });
for (const folder of [mountPoint, backing, trash]) mkdirSync(folder, { recursive: true });

const faults = new Faults();
const files = new FileSystem({ files: backing, trash }, profile, faults);
const fuse = openSync(fuseDevice, 'r+');
const server = new Server(fuse, files, faults);

/** How long the request loop may take to notice the unmount. */
const endGraceMs = 50;
let ending = false;
const serving = server.serve();

async function end(isLazy: boolean, code = 0): Promise<void> {
  if (ending) return;
  ending = true;
  const why = await unmount(mountPoint, isLazy);
  if (why !== undefined) console.error(`cannot unmount ${mountPoint}: ${why}`);
  rmSync(trash, { recursive: true, force: true });
  // While the mount is in use, a thread stays blocked on /dev/fuse, and a normal exit would wait
  // for it.
  const isServing = await Promise.race([serving.then(() => false), delay(endGraceMs, true)]);
  if (isServing) process.kill(process.pid, 'SIGKILL');
  process.exit(why === undefined ? code : 1);
}

const statusOf = (loss?: Loss): FolderStatus => ({
  effects: faults.effects,
  faults: faults.active,
  changes: files.changes,
  unsynced: files.unsynced,
  writtenBack: files.writtenBack,
  ...(loss === undefined ? {} : { loss }),
});

function execute(command: Command): FolderStatus {
  switch (command.kind) {
    case 'faults':
      faults.set(command.faults);
      server.breakpoints.resume();
      break;
    case 'breakpoints':
      server.breakpoints.set(
        command.stops,
        command.reports ? (gap) => send({ kind: 'call', gap }) : undefined,
      );
      break;
    case 'watch':
      server.onOperation = (operation) => {
        if (command.operations.includes(operation)) send({ kind: 'seen', operation });
      };
      break;
    case 'power-off':
      server.powerOff();
      break;
    case 'lose':
      return statusOf(server.lose(command.how, independentStream(command.seed, 'torn')));
    case 'power-on':
      server.powerOn();
      break;
    case 'settle':
      files.settle();
      break;
    case 'write-back':
      files.writeBack();
      break;
    case 'stop':
      void end(false);
      break;
    case 'status':
      break;
  }
  return statusOf();
}

// A terminal sends these to the whole process group, but the mount must last as long as its parent.
for (const signal of ['SIGINT', 'SIGHUP'] as const) process.on(signal, () => undefined);
process.on('SIGTERM', () => void end(true));
process.on('uncaughtException', (error) => {
  console.error(error);
  void end(true, 1);
});
process.stdout.on('error', () => undefined);
process.stdin.on('error', () => void end(true));

const lines = createInterface({ input: process.stdin });
lines.on('close', () => void end(true));
lines.on('line', (line) => {
  const { id, command } = JSON.parse(line) as NumberedCommand;
  try {
    send({ kind: 'done', id, status: execute(command) });
  } catch (error) {
    send({ kind: 'failed', id, reason: String(error) });
  }
});

const refused = await mount(fuse, mountPoint);
if (refused === undefined) {
  send({ kind: 'mounted' });
  await serving;
  // Another process may have unmounted it.
  await end(true);
} else {
  rmSync(trash, { recursive: true, force: true });
  process.stdout.write(`${JSON.stringify({ kind: 'unavailable', reason: refused })}\n`, () =>
    process.exit(0),
  );
}
