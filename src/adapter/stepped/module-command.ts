/** The command that runs a stepped program, which may be a module, as an ordinary process. */

import { fileURLToPath } from 'node:url';
import type { Program } from './builds.ts';

/**
 * A module writes its effects to descriptor 3, so that its library may print to descriptor 1. A
 * shell sets up that redirection, because Node.js has no `dup2`.
 */
const redirection = ['/bin/sh', '-c', 'exec "$@" 3>&1 1>&2', 'sh'];

/** Returns the command that runs a program. A module runs in a Node process. */
export const wordsOf = (program: Program): readonly string[] =>
  'module' in program
    ? [
        ...redirection,
        process.execPath,
        ...process.execArgv.filter((one) => one.startsWith('--conditions')),
        fileURLToPath(import.meta.resolve('#src/adapter/stepped/module-main')),
        program.module,
      ]
    : program.words;
