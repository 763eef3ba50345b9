/** Omni-Paxos as the core of a replicated log of the store's commands. */

import type { LogCommand } from '../../../packages/core/kv/command.ts';
import type { CreateLog } from '../../../src/builtin/consensus/algorithm-kind.ts';
import { createOmniPaxos } from './omni-paxos.ts';
import { omniPaxosOptions } from './options.ts';

export const createOmniPaxosLog: CreateLog = (config, options, durable, random, nowMs) =>
  createOmniPaxos<LogCommand>(config, omniPaxosOptions(options), durable, random, nowMs);
