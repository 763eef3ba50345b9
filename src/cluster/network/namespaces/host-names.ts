/** Gives each node its own host name and /etc/hosts. Those of the machine stay as they are. */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type FixedAddress, hostNamesOf } from '#packages/core/fixed-addresses';
import { type FolderGuardian, temporaryFolder } from '../../temporary-folder.ts';
import type { PlacedNode } from './power.ts';
import { pathOf } from './spaces.ts';

/** nscd and systemd-resolved would use the machine's files. `-n` leaves no record in /run. */
const script = `(
  PATH="$PATH:/usr/bin:/bin"
  mount -n --bind "$1/hosts" /etc/hosts
  [ ! -e /etc/nsswitch.conf ] || mount -n --bind "$1/nsswitch.conf" /etc/nsswitch.conf
  [ ! -e /etc/hostname ] || mount -n --bind "$1/$2.hostname" /etc/hostname
  [ ! -d /var/run/nscd ] || mount -n -t tmpfs none /var/run/nscd
  hostname "$3" 2>/dev/null || echo "$3" > /proc/sys/kernel/hostname
)
shift 3
exec "$@"`;

/**
 * Returns the prefix of a node's commands. Each start gets a new mount namespace, because one that
 * was created with the network would not see the data directories that are mounted later.
 */
export async function prepareHostNames(
  nodes: readonly PlacedNode[],
  fixed: readonly FixedAddress[],
  owner: AsyncDisposableStack,
  guardian: FolderGuardian,
): Promise<(node: string) => readonly string[]> {
  const folder = await temporaryFolder('hosts', owner, guardian);
  const write = (name: string, lines: readonly string[]) =>
    writeFile(join(folder, name), `${lines.join('\n')}\n`);
  const namesOf = (node: string) => [
    ...hostNamesOf(fixed, node),
    ...(fixed.some(({ host }) => host === node) ? [] : [node]),
  ];
  const nameOf = (node: string): string => namesOf(node)[0] ?? node;
  // Without ::1, because only IPv4 is routed.
  const hosts = nodes.map(({ node, host }) => [host, ...namesOf(node)].join(' '));
  await write('hosts', ['127.0.0.1 localhost', ...hosts]);
  const sources = await readFile('/etc/nsswitch.conf', 'utf8').catch(() => '');
  await write('nsswitch.conf', [sources.replace(/^hosts:.*/gm, ''), 'hosts: files']);
  for (const { node } of nodes) await write(`${node}.hostname`, [nameOf(node)]);
  const unshare = [pathOf('unshare'), '--mount', '--uts', '--propagation=slave', '--'];
  return (node) => [...unshare, '/bin/sh', '-ec', script, 'sh', folder, node, nameOf(node)];
}
