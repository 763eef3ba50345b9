/**
 * Reads and writes from which the shim has already returned. They can neither block nor fail, and
 * the program has its input, so they go straight to the description.
 */

import type { CallTable, Handler } from '../call.ts';
import { OpenFile } from '../files/open-file.ts';

const read: Handler = (call, fd, _at, size) =>
  call.io.table.entry(fd).description.read(size, call)?.length;

const write: Handler = (call, fd, at, size) => {
  const { description } = call.io.table.entry(fd);
  const bytes = call.memory.read(at, size);
  return description instanceof OpenFile
    ? description.writeAt(undefined, bytes)
    : description.write(bytes, call);
};

export const predictedCalls: CallTable = { read, recvfrom: read, write, sendto: write };
