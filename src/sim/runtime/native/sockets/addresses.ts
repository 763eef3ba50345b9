/** Internet addresses. An IPv4-mapped address is kept as IPv4; the only IPv6 addresses of a node are `::` and `::1`. */

import type { Address } from '../../net/udp.ts';
import { fail } from '../errors.ts';
import { AF } from './socket.ts';

const mappedPrefix = Buffer.from('00000000000000000000ffff', 'hex');

export const isV6 = (host: string): boolean => host.includes(':');
export const isWildcard = (host: string): boolean => host === '0.0.0.0' || host === '::';

/** A loopback address that does not name a node. */
export const isLocalhost = (host: string): boolean => host === '::1' || host.startsWith('127.0.0.');

export const hostBytes = (host: string): Buffer => Buffer.from(host.split('.').map(Number));

function v6HostOf(bytes: Buffer): string {
  if (bytes.subarray(0, 12).equals(mappedPrefix)) return bytes.subarray(12).join('.');
  const groups = Array.from({ length: 8 }, (_, i) => bytes.readUInt16BE(2 * i).toString(16));
  return groups.join(':').replace(/^(0:){7}0?/, '::');
}

export function decodeAddress(family: number, bytes: Buffer): Address {
  if (bytes.length < (family === AF.INET ? 16 : 24)) fail('EINVAL');
  if (bytes.readUInt16LE() !== family) fail('EAFNOSUPPORT');
  const address =
    family === AF.INET ? bytes.subarray(4, 8).join('.') : v6HostOf(bytes.subarray(8, 24));
  return { address, port: bytes.readUInt16BE(2) };
}

export function encodeAddress(family: number, { address, port }: Address): Buffer {
  const bytes = Buffer.alloc(family === AF.INET ? 16 : 28);
  bytes.writeUInt16LE(family);
  bytes.writeUInt16BE(port, 2);
  if (family === AF.INET) bytes.set(hostBytes(isV6(address) ? '127.0.0.1' : address), 4);
  else if (isV6(address)) bytes.writeUInt8(Number(address === '::1'), 23);
  else bytes.set([...mappedPrefix, ...hostBytes(address)], 8);
  return bytes;
}
