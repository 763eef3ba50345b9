/**
 * Internet addresses. An IPv4-mapped address is kept as IPv4; the only IPv6 addresses of a node are
 * `::` and `::1`.
 */

import type { Address } from '../../net/udp.ts';
import { fail } from '../errors.ts';
import { sockaddr_in, sockaddr_in6 } from '../layouts.ts';
import { AF } from './socket.ts';

const mappedPrefix = Buffer.from('00000000000000000000ffff', 'hex');

export const isV6 = (host: string): boolean => host.includes(':');
export const isWildcard = (host: string): boolean => host === '0.0.0.0' || host === '::';

/** A loopback address that does not name a node. */
export const isLocalhost = (host: string): boolean => host === '::1' || host.startsWith('127.0.0.');

export const hostBytes = (host: string): Buffer => Buffer.from(host.split('.').map(Number));

export const v6HostBytes = (host: string): Buffer =>
  Buffer.concat(
    isV6(host)
      ? [Buffer.alloc(15), Buffer.of(Number(host === '::1'))]
      : [mappedPrefix, hostBytes(host)],
  );

export function v6HostOf(bytes: Buffer): string {
  if (bytes.subarray(0, 12).equals(mappedPrefix)) return bytes.subarray(12).join('.');
  const groups = Array.from({ length: 8 }, (_, i) => bytes.readUInt16BE(2 * i).toString(16));
  return groups.join(':').replace(/^(0:){7}0?/, '::');
}

export function decodeAddress(family: number, bytes: Buffer): Address {
  if (bytes.length < (family === AF.INET ? sockaddr_in.sizeof : sockaddr_in6.sin6_scope_id.offset))
    fail('EINVAL');
  if (sockaddr_in.sin_family.get(bytes) !== family) fail('EAFNOSUPPORT');
  const address =
    family === AF.INET
      ? sockaddr_in.sin_addr.get(bytes).join('.')
      : v6HostOf(sockaddr_in6.sin6_addr.get(bytes));
  return { address, port: sockaddr_in.sin_port.get(bytes) };
}

export function encodeAddress(family: number, { address, port }: Address): Buffer {
  if (family === AF.INET) {
    const sin_addr = hostBytes(isV6(address) ? '127.0.0.1' : address);
    return sockaddr_in.encode({ sin_family: family, sin_port: port, sin_addr });
  }
  return sockaddr_in6.encode({
    sin6_family: family,
    sin6_port: port,
    sin6_addr: v6HostBytes(address),
  });
}
