/** The part of rtnetlink(7) with which libc and Go list interfaces and their addresses. */

import type { Call } from '../call.ts';
import { POLL } from '../descriptors/flags.ts';
import { ints } from '../descriptors/structs.ts';
import { fail, unsupported } from '../errors.ts';
import { nlmsghdr, sockaddr_nl } from '../layouts.ts';
import { hostBytes } from './addresses.ts';
import { loopback, ownHosts } from './interfaces.ts';
import { AF, type Message, Socket } from './socket.ts';

const RTM = { NEWLINK: 16, GETLINK: 18, NEWADDR: 20, GETADDR: 22, GETROUTE: 26 };
const IFLA = { ADDRESS: 1, IFNAME: 3, MTU: 4 };
const IFA = { ADDRESS: 1, LOCAL: 2, LABEL: 3, F_PERMANENT: 0x80 };
const NLM_F = { MULTI: 2, DUMP: 0x300 };
const NLMSG_DONE = 3;
const RT_SCOPE_HOST = 254;

const kernel = sockaddr_nl.encode({ nl_family: AF.NETLINK });
const label = Buffer.from(`${loopback.name}\0`);

type Entry = readonly [type: number, ...parts: Buffer[]];

const attribute = (type: number, value: Buffer): Buffer =>
  Buffer.concat([ints((4 + value.length) | (type << 16)), value], (value.length + 7) & ~3);

const link: Entry = [
  RTM.NEWLINK,
  ints(loopback.hardware << 16, loopback.index, loopback.flags, 0),
  attribute(IFLA.IFNAME, label),
  attribute(IFLA.MTU, ints(loopback.mtu)),
  attribute(IFLA.ADDRESS, Buffer.alloc(6)),
];

const addressEntry = (family: number, prefixBits: number, host: Buffer): Entry => [
  RTM.NEWADDR,
  Buffer.of(family, prefixBits, IFA.F_PERMANENT, RT_SCOPE_HOST),
  ints(loopback.index),
  attribute(IFA.ADDRESS, host),
  ...(family === AF.INET ? [attribute(IFA.LOCAL, host), attribute(IFA.LABEL, label)] : []),
];

function dump(call: Call, request: Buffer): Entry[] {
  const [type, family] = [nlmsghdr.nlmsg_type.get(request), request[nlmsghdr.sizeof]];
  switch (nlmsghdr.nlmsg_flags.get(request) & NLM_F.DUMP && type) {
    case RTM.GETLINK:
      return [link];
    case RTM.GETROUTE:
      return [];
    case RTM.GETADDR: {
      const v4 = ownHosts(call).map((host) => addressEntry(AF.INET, 8, hostBytes(host)));
      const v6 = [addressEntry(AF.INET6, 128, Buffer.alloc(16).fill(1, 15))];
      return [...(family === AF.INET6 ? [] : v4), ...(family === AF.INET ? [] : v6)];
    }
    default:
      return unsupported(`the netlink request ${type}`, 'EOPNOTSUPP');
  }
}

export class NetlinkSocket extends Socket {
  readonly #inbox: Buffer[] = [];
  #portId = 0;

  override events(): number {
    return POLL.OUT | (this.#inbox.length > 0 ? POLL.IN : 0);
  }

  localName(): Buffer {
    return sockaddr_nl.encode({ nl_family: AF.NETLINK, nl_pid: this.#portId });
  }

  peerName(): Buffer {
    return kernel;
  }

  /** Interfaces never change, so a subscription to a group yields nothing. */
  bind(address: Buffer, call: Call): void {
    if (address.length < kernel.length) fail('EINVAL');
    this.#portId = sockaddr_nl.nl_pid.get(address) || call.task.pid;
  }

  connect(): number {
    return 0;
  }

  send({ bytes }: Message, call: Call): number {
    if (bytes.length < nlmsghdr.sizeof) fail('EINVAL');
    this.#portId ||= call.task.pid;
    const entries: Entry[] = [...dump(call, bytes), [NLMSG_DONE, ints(0)]];
    const parts = entries.flatMap(([type, ...fields]) => {
      const body = Buffer.concat(fields);
      return [
        nlmsghdr.encode({
          nlmsg_len: nlmsghdr.sizeof + body.length,
          nlmsg_type: type,
          nlmsg_flags: NLM_F.MULTI,
          nlmsg_seq: nlmsghdr.nlmsg_seq.get(bytes),
          nlmsg_pid: this.#portId,
        }),
        body,
      ];
    });
    this.#inbox.push(Buffer.concat(parts));
    this.notify(POLL.IN);
    return bytes.length;
  }

  receive(_size: number, peeks: boolean): Message | undefined {
    const bytes = peeks ? this.#inbox[0] : this.#inbox.shift();
    return bytes && { bytes, address: kernel };
  }
}
