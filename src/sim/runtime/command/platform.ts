/** Where native programs can be simulated. */

/** Why they cannot be simulated on this machine; undefined if they can. */
export const nativePlatformProblem = ({
  platform,
  arch,
}: Pick<NodeJS.Process, 'platform' | 'arch'> = process): string | undefined =>
  platform === 'linux' && arch === 'x64'
    ? undefined
    : `native programs are simulated only on x86-64 Linux, and this is ${platform} on ${arch}`;
