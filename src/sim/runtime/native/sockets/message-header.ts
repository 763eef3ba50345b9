/** `struct msghdr`, and its control messages. */

import type { Call } from '../call.ts';
import type { Description } from '../descriptors/description.ts';
import { O } from '../descriptors/flags.ts';
import {
  bytesAt,
  gather,
  ints,
  noBytes,
  output,
  sizeOf,
  type Vector,
  vectorAt,
} from '../descriptors/structs.ts';
import { install } from '../descriptors/table.ts';
import { fail } from '../errors.ts';
import { cmsghdr, msghdr } from '../layouts.ts';
import { refuseControl } from './ip-control.ts';
import { type ControlMessage, IPPROTO, type Message, type Socket } from './socket.ts';
import { addressAt, addressOutput } from './socket-calls.ts';

export const MSG = {
  OOB: 1,
  PEEK: 2,
  CTRUNC: 8,
  PROBE: 0x10,
  TRUNC: 0x20,
  DONTWAIT: 0x40,
  WAITALL: 0x100,
  ERRQUEUE: 0x2000,
  NOSIGNAL: 0x4000,
  MORE: 0x8000,
  WAITFORONE: 0x1_0000,
  FASTOPEN: 0x2000_0000,
  CMSG_CLOEXEC: 0x4000_0000,
} as const;

export const headerBytes = msghdr.sizeof;
const [SOL_SOCKET, SCM_RIGHTS] = [1, 1];

/** Where a received message goes. */
export interface Destination {
  readonly vector: Vector;
  /** Stores all but the data. */
  describe(message: Message): void;
}

const aligned = (size: number): number => (size + 7) & ~7;

const vectorOf = (call: Call, header: Buffer): Vector =>
  vectorAt(call, msghdr.msg_iov.get(header), msghdr.msg_iovlen.get(header));

function decodeControl(bytes: Buffer): ControlMessage[] {
  if (bytes.length < cmsghdr.sizeof) return [];
  const { cmsg_len: size, cmsg_level: level, cmsg_type: type } = cmsghdr.decode(bytes);
  if (size < cmsghdr.sizeof || size > bytes.length) fail('EINVAL');
  const data = bytes.subarray(cmsghdr.sizeof, size);
  return [{ level, type, data }, ...decodeControl(bytes.subarray(aligned(size)))];
}

/** As on Linux, the message that does not fit is cut off. */
function encodeControl(messages: readonly ControlMessage[], capacity: number) {
  let bytes: Buffer = noBytes;
  let isTruncated = false;
  for (const { level, type, data } of messages) {
    const size = Math.min(cmsghdr.sizeof + data.length, capacity - bytes.length);
    isTruncated ||= size < cmsghdr.sizeof + data.length;
    if (size < cmsghdr.sizeof) break;
    const header = cmsghdr.encode({ cmsg_len: size, cmsg_level: level, cmsg_type: type });
    bytes = Buffer.concat([bytes, header, data], Math.min(capacity, bytes.length + aligned(size)));
  }
  return { bytes, isTruncated };
}

const hasRights = ({ level, type }: ControlMessage): boolean =>
  level === SOL_SOCKET && type === SCM_RIGHTS;

const rightsIn = ({ io }: Call, { data }: ControlMessage): Description[] =>
  Array.from(
    { length: data.length >> 2 },
    (_, i) => io.table.entry(data.readInt32LE(4 * i)).description,
  );

export function messageAt(call: Call, socket: Socket, at: number): Message {
  const header = call.memory.read(at, headerBytes);
  const [name, nameSize] = [msghdr.msg_name.get(header), msghdr.msg_namelen.get(header)];
  const all = decodeControl(
    bytesAt(call, msghdr.msg_control.get(header), msghdr.msg_controllen.get(header)),
  );
  const control = all.filter((one) => !hasRights(one));
  if (control[0] && socket.protocol !== IPPROTO.UDP) refuseControl(control[0]);
  return {
    bytes: gather(call, vectorOf(call, header)),
    address: name && nameSize ? addressAt(call, name, nameSize) : undefined,
    rights: all.filter(hasRights).flatMap((one) => rightsIn(call, one)),
    control,
  };
}

export function destinationAt(call: Call, at: number, flags: number): Destination {
  const header = call.memory.read(at, headerBytes);
  const vector = vectorOf(call, header);
  const storeAddress = addressOutput(
    call,
    msghdr.msg_name.get(header),
    at + msghdr.msg_namelen.offset,
  );
  const capacity = msghdr.msg_controllen.get(header);
  const describe = ({ bytes, address, rights = [], control = [] }: Message): void => {
    storeAddress(address);
    const fds = rights
      .slice(0, Math.max(0, (capacity - cmsghdr.sizeof) >> 2))
      .map((one) => install(call, one, flags & MSG.CMSG_CLOEXEC && O.CLOEXEC));
    const stored = encodeControl(
      fds.length > 0 ? [{ level: SOL_SOCKET, type: SCM_RIGHTS, data: ints(...fds) }] : control,
      capacity,
    );
    output(call, msghdr.msg_control.get(header), stored.bytes);
    const lost =
      (bytes.length > sizeOf(vector) ? MSG.TRUNC : 0) |
      (fds.length < rights.length || stored.isTruncated ? MSG.CTRUNC : 0);
    output(call, at + msghdr.msg_controllen.offset, ints(stored.bytes.length, 0, lost));
  };
  return { vector, describe };
}
