/**
 * Filters a host's incoming packets by source address, in an nftables table that is deleted when
 * this process exits. Needs Linux, and root or passwordless sudo.
 */

import { connect, isIPv4, isIPv6 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { execa } from 'execa';
import type { Address } from '#packages/core/address';
import { runOnExit } from '../exit-cleanup.ts';
import type { Blocked, ConnectResult } from '../network/packet-links.ts';

export interface PacketFilter {
  /** Replaces the set of blocked sources. */
  block(sources: readonly Blocked[]): Promise<void>;
  /** Removes the filter. */
  close(): Promise<void>;
}

/** This host's non-loopback addresses. */
export const ownAddresses = (): readonly string[] =>
  Object.values(networkInterfaces())
    .flatMap((all) => all ?? [])
    .filter(({ internal }) => !internal)
    .map(({ address }) => address);

/** Arguments for `env`. nft is usually only on root's PATH. */
const asRoot = [
  `PATH=${process.env['PATH']}:/usr/sbin:/sbin`,
  ...(process.getuid?.() === 0 ? [] : ['sudo', '-n']),
];

/** Throws with nft's error message. */
async function load(script: string): Promise<void> {
  // Use a shell, as the cleanup does: if sudo forbids shells, fail before adding rules that could
  // not be deleted.
  const shell = [...asRoot, 'sh', '-c', 'exec nft -f -'];
  const { failed, stderr, shortMessage } = await execa('env', shell, {
    input: script,
    reject: false,
  });
  if (!failed) return;
  throw new Error(`it cannot filter packets: ${stderr.trim().split('\n')[0] || shortMessage}`);
}

function rulesFor({ addresses, isRefused }: Blocked): readonly string[] {
  const families = [
    ['ip', addresses.filter(isIPv4)],
    ['ip6', addresses.filter(isIPv6)],
  ] as const;
  return families.flatMap(([family, all]) => {
    if (all.length === 0) return [];
    const from = `${family} saddr { ${all.join(', ')} }`;
    return [
      ...(isRefused ? [`${from} meta l4proto tcp reject with tcp reset`] : []),
      `${from} drop`,
    ];
  });
}

/** Throws if this host cannot filter packets. */
export async function openPacketFilter(): Promise<PacketFilter> {
  const table = `inet dissent_${process.pid}`;
  const chain = `${table} in`;
  // Run before the host's own firewall, which might reject packets that must be dropped silently.
  await load(
    `add table ${table}\nadd chain ${chain} { type filter hook input priority -200; policy accept; }\n`,
  );
  return {
    close: runOnExit(['nft', 'delete', 'table', ...table.split(' ')], asRoot),
    block: (sources) =>
      load(
        [
          `flush chain ${chain}`,
          ...sources.flatMap(rulesFor).map((rule) => `add rule ${chain} ${rule}`),
          '',
        ].join('\n'),
      ),
  };
}

export const probeConnect = ({ host, port }: Address, withinMs: number): Promise<ConnectResult> =>
  new Promise((resolve) => {
    const socket = connect({ host, port, timeout: withinMs });
    const end = (result: ConnectResult): void => {
      socket.destroy();
      resolve(result);
    };
    socket.once('connect', () => end('open'));
    socket.once('timeout', () => end('silent'));
    socket.once('error', ({ code }: NodeJS.ErrnoException) =>
      end(code === 'ECONNREFUSED' || code === 'ECONNRESET' ? 'refused' : 'silent'),
    );
  });
