/** The shortest way from a machine to one that simulates native programs. */

/** Debian 13 has the kernel and the page size that ARM64 needs. */
const startLima =
  'brew install lima && limactl start --name=dissent template:debian-13 && limactl shell dissent';
const real = 'use --world real';

/** Returns the advice for a machine that cannot simulate native programs. */
export function routeToLinux({
  platform,
  arch,
}: Pick<NodeJS.Process, 'platform' | 'arch'>): readonly string[] {
  if (platform !== 'darwin')
    return [`${real}, or a virtual machine with Debian 13 on x86-64 or ARM64`];
  return [
    `${real}, or start a virtual machine: ${startLima}`,
    `in it, unpack the linux-${arch} archive, build your program, and run dissent doctor`,
    ...(arch === 'arm64'
      ? ['ARM64 is experimental, and an amd64 container on this Mac does not work']
      : []),
  ];
}
