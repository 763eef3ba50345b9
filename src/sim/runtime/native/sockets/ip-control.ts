/**
 * The control messages of UDP, which QUIC needs. Like many real ones, the simulated network clears
 * the traffic class and its ECN bits.
 */

import { ints } from '../descriptors/structs.ts';
import { fail, unsupported } from '../errors.ts';
import { in_pktinfo, in6_pktinfo } from '../layouts.ts';
import { hostBytes, isV6, isWildcard, v6HostBytes, v6HostOf } from './addresses.ts';
import type { ControlMessage, Socket } from './socket.ts';

const IP = { level: 0, TOS: 1, PKTINFO: 8 } as const;
const IPV6 = { level: 41, PKTINFO: 50, TCLASS: 67 } as const;
const loopbackIndex = 1;

export const refuseControl = ({ level, type }: ControlMessage): never =>
  unsupported(`the control message ${type} of level ${level}`);

function sourceOf(message: ControlMessage): string | undefined {
  const { level, type, data } = message;
  const sized = (size: number): Buffer => (data.length < size ? fail('EINVAL') : data);
  if (level === IP.level && type === IP.PKTINFO)
    return in_pktinfo.ipi_spec_dst.get(sized(in_pktinfo.sizeof)).join('.');
  if (level === IPV6.level && type === IPV6.PKTINFO)
    return v6HostOf(in6_pktinfo.ipi6_addr.get(sized(in6_pktinfo.sizeof)));
  const isTrafficClass =
    (level === IP.level && type === IP.TOS) || (level === IPV6.level && type === IPV6.TCLASS);
  return isTrafficClass ? undefined : refuseControl(message);
}

/** The source address that a sender has chosen, if any. */
export const sourceIn = (control: readonly ControlMessage[]): string | undefined =>
  control.map(sourceOf).findLast((host) => host !== undefined && !isWildcard(host));

/** What the socket has asked to know about a datagram that was sent to `host`. */
export function controlFor(socket: Socket, host: string): ControlMessage[] {
  const control: ControlMessage[] = [];
  if (socket.isSet('IPV6_RECVPKTINFO')) {
    const data = in6_pktinfo.encode({ ipi6_addr: v6HostBytes(host), ipi6_ifindex: loopbackIndex });
    control.push({ level: IPV6.level, type: IPV6.PKTINFO, data });
  }
  if (isV6(host) && socket.isSet('IPV6_RECVTCLASS'))
    control.push({ level: IPV6.level, type: IPV6.TCLASS, data: ints(0) });
  if (!isV6(host) && socket.isSet('IP_PKTINFO')) {
    const bytes = hostBytes(host);
    const data = in_pktinfo.encode({
      ipi_ifindex: loopbackIndex,
      ipi_spec_dst: bytes,
      ipi_addr: bytes,
    });
    control.push({ level: IP.level, type: IP.PKTINFO, data });
  }
  return control;
}
