/** The compile cache of the threads and processes that Dissent starts. */

import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Goes before `process.env`. Only the CLI chooses a cache, so a call from code gets Node's own. */
export const defaultCompileCache = { NODE_COMPILE_CACHE: join(tmpdir(), 'node-compile-cache') };
