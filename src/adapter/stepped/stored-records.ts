/** Inspects the write-ahead log that Dissent keeps for a real stepped node. */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { walFileName } from '../../builtin/node/log-file.ts';
import { decodeLog } from '../../builtin/node/wal-format.ts';

/** Whether the write-ahead log in a data directory has any record. */
export const hasRecords = async (dataDir: string): Promise<boolean> =>
  decodeLog(await readFile(join(dataDir, walFileName))).records.length > 0;
