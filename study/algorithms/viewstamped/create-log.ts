/** Viewstamped Replication as the core of a replicated log of the store's commands. */

import type { LogCommand } from '../../../packages/core/kv/command.ts';
import type { CreateLog } from '../../../src/builtin/consensus/algorithm-kind.ts';
import { viewstampedOptions } from './options.ts';
import { createViewstamped } from './viewstamped.ts';

export const createViewstampedLog: CreateLog = (config, options, durable, _random, nowMs) =>
  createViewstamped<LogCommand>(config, viewstampedOptions(options), durable, nowMs);
