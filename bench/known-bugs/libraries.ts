/** Published bugs in Raft libraries, which are hunted through the servers in ./servers. */

import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { GoServer } from '#src/adapter/system';
import type { Repro } from '#src/batch/hunt/repro/repro';
import { drawTest } from '#src/batch/hunt/strategies';
import type { HuntSubject } from '#src/batch/hunt/subject';
import { runProgram } from '#src/run/programs/run-program';
import { simulatedTrial } from '#src/run/programs/simulate-program';
import { loadSystemFile } from '#src/run/spec/system-files';
import { hashicorpServer, installed, openraftServer } from './install.ts';

const servers = { hashicorp: hashicorpServer, openraft: openraftServer };

export const isLibrary = (system: string): system is keyof typeof servers => system in servers;

/** Writes an adapter that builds the Go package in this directory, and returns its path. */
function withRuntime(adapter: string, directory: string, runtime: string): string {
  const file = join(directory, `${runtime}.mjs`);
  writeFileSync(
    file,
    `import system from ${JSON.stringify(adapter)};
export default { ...system, go: { package: '.', runtime: '${runtime}' } };\n`,
  );
  return file;
}

/** Builds the server, and probes it as `dissent hunt` does. */
export async function librarySubject(
  system: keyof typeof servers,
  version: string,
  cache: string,
  runtime?: GoServer['runtime'],
): Promise<HuntSubject> {
  const binary = installed(servers[system](version), cache);
  const adapter = join(import.meta.dirname, 'servers', `${system}.ts`);
  await loadSystemFile(runtime ? withRuntime(adapter, dirname(binary), runtime) : adapter);
  const subject = { system, systemOptions: { binary } };
  const { isNative, supported } = await simulatedTrial(drawTest(subject, 1));
  return { ...subject, isNative, ...supported };
}

interface Witness {
  readonly spec: Repro['spec'];
  readonly failure: Repro['failure'];
  /** What each node printed. */
  readonly logs: readonly string[];
}

/** Whether a node was still repeating a line when the cluster failed to recover. */
const isStuckAt = ({ failure, logs }: Witness, line: string | RegExp): boolean =>
  failure.by === 'liveness' && logs.some((log) => log.slice(-20_000).split(line).length > 5);

const isUnsafe = ({ failure }: Witness): boolean => ['invariant', 'checker'].includes(failure.by);

/**
 * A bug without `fixed` is open. Otherwise that is a recent release, not the first with the fix.
 */
export const libraryBugs: readonly {
  readonly name: string;
  readonly source: string;
  readonly system: keyof typeof servers;
  readonly buggy: string;
  readonly fixed?: string;
  matches(witness: Witness): boolean;
}[] = [
  {
    // A heartbeat raises the term on another thread, and the old leader appends in the new term.
    name: 'sim-hashicorp-695',
    source: 'https://github.com/hashicorp/raft/issues/695',
    system: 'hashicorp',
    buggy: '1.7.3',
    matches: isUnsafe,
  },
  {
    // An interrupted leadership transfer never ends, so the node refuses requests once re-elected.
    name: 'sim-hashicorp-696',
    source: 'https://github.com/hashicorp/raft/issues/696',
    system: 'hashicorp',
    buggy: '1.7.3',
    matches: (witness) =>
      isStuckAt(witness, /leadership transfer in progress\n(?=(?:.*\n){0,20}$)/),
  },
  {
    // A follower keeps a conflicting log after a snapshot, and is sent the snapshot without end.
    name: 'sim-hashicorp-697',
    source: 'https://github.com/hashicorp/raft/issues/697',
    system: 'hashicorp',
    buggy: '1.7.3',
    matches: (witness) => isStuckAt(witness, /Installed remote snapshot\n.*term mis-match/),
  },
  {
    // Followers reject the pre-vote of the node that they take for their leader.
    name: 'sim-hashicorp-605',
    source: 'https://github.com/hashicorp/raft/pull/605',
    system: 'hashicorp',
    buggy: '1.7.0',
    fixed: '1.7.3',
    matches: (witness) => isStuckAt(witness, 'pre-vote request since we have a leader: from=""'),
  },
  {
    // Members vote for a removed node.
    name: 'sim-hashicorp-477',
    source: 'https://github.com/hashicorp/raft/pull/477',
    system: 'hashicorp',
    buggy: '1.3.6',
    fixed: '1.7.3',
    matches: (witness) =>
      witness.spec.schedule.some(({ fault }) => fault.kind === 'membership') &&
      isStuckAt(witness, 'received a requestVote with a newer term'),
  },
  {
    // A leader commits an entry that two of five voters have.
    name: 'sim-openraft-1802',
    source: 'https://github.com/databendlabs/openraft/issues/1802',
    system: 'openraft',
    buggy: '0.9.24',
    fixed: '0.9.26',
    matches: (witness) => isUnsafe(witness) && witness.spec.nodes >= 5,
  },
  {
    // A snapshot transfer does not start over when its receiver has restarted.
    name: 'sim-openraft-fd5c657f',
    source: 'https://github.com/databendlabs/openraft/commit/fd5c657f',
    system: 'openraft',
    buggy: '0.9.7',
    fixed: '0.9.26',
    matches: (witness) => isStuckAt(witness, 'snapshot segment id mismatch'),
  },
  {
    // A node waits for the installation of a snapshot that it has skipped, and responds to nothing.
    name: 'sim-openraft-5c83e167',
    source: 'https://github.com/databendlabs/openraft/commit/5c83e167',
    system: 'openraft',
    buggy: '0.9.7',
    fixed: '0.9.26',
    matches: ({ failure, logs }) =>
      failure.by === 'liveness' &&
      logs.some((log) => log.lastIndexOf('No need to install') > log.lastIndexOf('\napplied ')),
  },
];

/** Bugs without a row of their own. docs/findings.md describes those of current releases. */
function otherName(witness: Witness): string {
  const { by, explanation } = witness.failure;
  if (explanation.includes('Failed to get log entries')) return 'openraft-early-purge';
  // A deposed leader's replication task reads entries that are gone.
  if (/`None` value.*replication\/mod\.rs/.test(explanation)) return 'openraft-1601';
  if (isStuckAt(witness, 'received snapshot chunk')) return 'openraft-snapshot-restarts';
  const isLooping =
    by === 'liveness' &&
    witness.logs.some((log) => log.split('installing snapshot on').length > 20);
  const hasLostEntries = /log not found.*processLogs/.test(explanation);
  if (isLooping || hasLostEntries) return 'hashicorp-compacted-follower';
  const isRejecting = isStuckAt(witness, 'request since node is not in configuration');
  return isRejecting ? 'hashicorp-outdated-voter' : 'unrecognized';
}

/** Without `given` logs, it runs the test again. */
export async function libraryBugOf(
  repro: Omit<Witness, 'logs'>,
  given?: ReadonlyMap<string, string>,
): Promise<string> {
  const logs = given ?? (await runProgram({ spec: repro.spec, stopsAtCrash: true })).logs;
  const witness = { ...repro, logs: [...logs.values()] };
  const bug = libraryBugs.find((one) => one.system === repro.spec.system && one.matches(witness));
  return bug?.name ?? otherName(witness);
}
