/** Creates a Disk Paxos node: either a disk, or a processor that drives a replicated log. */

import type { LogCommand } from '../../../packages/core/kv/command.ts';
import type { AlgorithmConfig } from '../../../src/builtin/consensus/algorithm.ts';
import type { CreateLog } from '../../../src/builtin/consensus/algorithm-kind.ts';
import { logged } from '../../../src/builtin/consensus/logged-replica.ts';
import { checkConfig } from '../../../src/builtin/consensus/options.ts';
import type { Replica, ReplicaSetup } from '../../../src/builtin/consensus/replica.ts';
import { createDiskReplica } from './disk-node.ts';
import { diskPaxosOptions } from './options.ts';
import { createProcessor } from './processor.ts';
import { diskPaxosRoles } from './roles.ts';

/** Throws RangeError if the members or options are invalid, or the node is not a member. */
export function isDisk(
  config: AlgorithmConfig,
  options: Readonly<Record<string, unknown>>,
): boolean {
  checkConfig(config);
  const { self, members } = config;
  if (members.includes(self)) return diskPaxosRoles(members, options).voters.includes(self);
  throw new RangeError(
    `node ${self} is not among the members, ${members.join(', ')}, which cannot change in disk-paxos`,
  );
}

/** `incarnation` increases at every start, so that responses from before a restart are ignored. */
export const processorLog =
  (incarnation: number): CreateLog =>
  (config, options, _durable, random, nowMs) =>
    createProcessor<LogCommand>({
      config,
      options: diskPaxosOptions(options),
      disks: diskPaxosRoles(config.members, options).voters,
      random,
      nowMs,
      incarnation,
    });

export const createDiskPaxosReplica = (setup: ReplicaSetup): Replica =>
  isDisk(setup.config, setup.options)
    ? createDiskReplica(setup)
    : logged(processorLog(setup.incarnation))(setup);
