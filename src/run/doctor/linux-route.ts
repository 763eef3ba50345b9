/** The shortest way from a machine to one that simulates native programs. */

const inside = 'in it, unpack the linux-x64 archive, build your program, and run dissent doctor';
const real = 'use --world real';

export function routeToLinux({
  platform,
  arch,
}: Pick<NodeJS.Process, 'platform' | 'arch'>): readonly string[] {
  if (platform !== 'darwin') return [`${real}, or an x86-64 Linux virtual machine`];
  if (arch === 'x64')
    return [
      `${real}, or start a virtual machine: brew install lima && limactl start && lima`,
      inside,
    ];
  return [
    `${real}, or hunt on an x86-64 Linux host or CI runner; an amd64 container on this Mac is not enough`,
    'or emulate one, which is very slow: brew install qemu lima lima-additional-guestagents && limactl start --vm-type=qemu --arch=x86_64 && lima',
    inside,
  ];
}
