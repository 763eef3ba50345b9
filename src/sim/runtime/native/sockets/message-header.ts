/** `struct msghdr`, and the descriptors that its control messages pass. */

import type { Call } from '../call.ts';
import type { Description } from '../descriptors/description.ts';
import { O } from '../descriptors/flags.ts';
import {
  bytesAt,
  gather,
  ints,
  output,
  sizeOf,
  type Vector,
  vectorAt,
} from '../descriptors/structs.ts';
import { install } from '../descriptors/table.ts';
import { fail, unsupported } from '../errors.ts';
import { getWord, words } from '../words.ts';
import type { Message } from './socket.ts';
import { addressAt, addressOutput } from './socket-calls.ts';

export const MSG = {
  PEEK: 2,
  DONTROUTE: 4,
  CTRUNC: 8,
  TRUNC: 0x20,
  DONTWAIT: 0x40,
  EOR: 0x80,
  WAITALL: 0x100,
  CONFIRM: 0x800,
  ERRQUEUE: 0x2000,
  NOSIGNAL: 0x4000,
  MORE: 0x8000,
  WAITFORONE: 0x1_0000,
  CMSG_CLOEXEC: 0x4000_0000,
} as const;

export const headerBytes = 56;
const field = { name: 0, nameSize: 8, vector: 16, vectorLength: 24, control: 32, controlSize: 40 };
const controlHeaderBytes = 16;
/** SOL_SOCKET and SCM_RIGHTS. */
const rightsKind = ints(1, 1);

/** Where a received message goes. */
export interface Destination {
  readonly vector: Vector;
  /** Stores all but the data. */
  describe(message: Message): void;
}

const aligned = (size: number): number => (size + 7) & ~7;

const vectorOf = (call: Call, header: Buffer): Vector =>
  vectorAt(call, getWord(header, field.vector), getWord(header, field.vectorLength));

function rightsIn(call: Call, control: Buffer): Description[] {
  if (control.length < controlHeaderBytes) return [];
  const size = getWord(control, 0);
  if (size < controlHeaderBytes || size > control.length) fail('EINVAL');
  if (!control.subarray(8, 16).equals(rightsKind)) {
    unsupported(
      `the control message ${control.readInt32LE(12)} of level ${control.readInt32LE(8)}`,
    );
  }
  const rights = Array.from(
    { length: (size - controlHeaderBytes) >> 2 },
    (_, i) => call.io.table.entry(control.readInt32LE(controlHeaderBytes + 4 * i)).description,
  );
  return [...rights, ...rightsIn(call, control.subarray(aligned(size)))];
}

export function messageAt(call: Call, at: number): Message {
  const header = call.memory.read(at, headerBytes);
  const [name, nameSize] = [getWord(header, field.name), header.readInt32LE(field.nameSize)];
  return {
    bytes: gather(call, vectorOf(call, header)),
    address: name && nameSize ? addressAt(call, name, nameSize) : undefined,
    rights: rightsIn(
      call,
      bytesAt(call, getWord(header, field.control), getWord(header, field.controlSize)),
    ),
  };
}

export function destinationAt(call: Call, at: number, flags: number): Destination {
  const header = call.memory.read(at, headerBytes);
  const vector = vectorOf(call, header);
  const storeAddress = addressOutput(call, getWord(header, field.name), at + field.nameSize);
  const capacity = getWord(header, field.controlSize);
  const describe = ({ bytes, address, rights = [] }: Message): void => {
    storeAddress(address);
    const fds = rights
      .slice(0, Math.max(0, (capacity - controlHeaderBytes) >> 2))
      .map((one) => install(call, one, flags & MSG.CMSG_CLOEXEC && O.CLOEXEC));
    const size = fds.length && controlHeaderBytes + 4 * fds.length;
    output(
      call,
      getWord(header, field.control),
      Buffer.concat([words(size), rightsKind, ints(...fds)]).subarray(0, size),
    );
    const lost =
      (bytes.length > sizeOf(vector) ? MSG.TRUNC : 0) |
      (fds.length < rights.length ? MSG.CTRUNC : 0);
    output(call, at + field.controlSize, ints(Math.min(capacity, aligned(size)), 0, lost));
  };
  return { vector, describe };
}
