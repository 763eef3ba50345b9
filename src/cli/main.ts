/** The process of the `dissent` command. */

import { exitCodes } from '#packages/core/errors';
import { runCommandLine } from './command-line.ts';

let hasVerdict = false;
let isOutputLost = false;

// An output that cannot be written never ends the command. `| head` closes the pipe after some
// lines, and a terminal may be closed (EIO): those are not worth a warning.
process.stderr.on('error', () => undefined);
process.stdout.on('error', ({ code, message }: NodeJS.ErrnoException) => {
  if (code === 'EPIPE' || code === 'EIO' || isOutputLost) return;
  isOutputLost = true;
  process.stderr.write(`warning: cannot write the output: ${message}\n`);
});

// The output is the only result of a command without a verdict, such as `schema`.
process.on('exit', (code) => {
  if (code === 0 && isOutputLost && !hasVerdict) process.exitCode = exitCodes.harnessFailure;
});

process.exitCode = await runCommandLine(process.argv.slice(2), {
  onVerdict: () => {
    hasVerdict = true;
  },
});

// A timer or socket that an adapter or its driver leaked must not keep a finished command alive.
setTimeout(() => process.stdout.write('', () => process.exit()), 2000).unref();
