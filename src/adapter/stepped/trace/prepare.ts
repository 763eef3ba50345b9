/** Prepares the program of a stepped node for a traced run. */

import { basename, dirname, join } from 'node:path';
import { modeOf } from '#packages/core/stepped-modes';
import type { PrepareTrace } from '../../../system-kind/source-trace.ts';
import { copiesOfAdapter } from '../../sdk/find.ts';
import type { SteppedSystem } from '../system.ts';

/**
 * Returns the function that prepares a traced run and resolves with that run's environment
 * variables. Only a Go program needs a build. The function rejects for a module in the simulated
 * runtime.
 */
export const traceOf =
  ({ program, file }: SteppedSystem): PrepareTrace =>
  async (test, scratch) => {
    if ('module' in program && modeOf(test).host === 'shim')
      throw new Error('a module is not traced in the simulated runtime');
    if ('module' in program) return {};
    const copies = copiesOfAdapter(join(program.cwd, basename(file)));
    const glue = copies.find(({ path }) => basename(path) === 'dissent.go');
    if (glue === undefined) return {};
    const { buildTracedGo } = await import('./go/build.ts');
    return buildTracedGo(program, dirname(glue.path), scratch);
  };
