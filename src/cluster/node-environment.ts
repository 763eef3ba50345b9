/** The variables that a real node gets on top of the harness's own. */

import { rustBacktraces } from '#packages/core/rust-backtrace';
import type { NodeCommand } from './machine.ts';

/** The test's variables override the system's. */
export const withNodeEnv = (command: NodeCommand, ofTest: NodeCommand['env']): NodeCommand => ({
  ...command,
  env: {
    ...(process.env['RUST_BACKTRACE'] === undefined && rustBacktraces),
    PYTHONUNBUFFERED: '1',
    ...command.env,
    ...ofTest,
  },
});
