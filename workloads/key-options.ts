/** Option schemas that workloads share. Each workload chooses its own defaults. */

import { z } from 'zod';
import { keyDistribution } from './key-choice.ts';

export const integerOption = (fallback: number, min: number, max: number, description: string) =>
  z.number().int().min(min).max(max).default(fallback).describe(description);

/** For an option that stored tests may lack: the workload applies the default. */
export const optionalInteger = (fallback: number, min: number, max: number, description: string) =>
  z.int().min(min).max(max).optional().describe(`${description}; by default ${fallback}`);

export const fractionOption = (fallback: number, description: string) =>
  z.number().min(0).max(1).default(fallback).describe(description);

export const keysOption = keyDistribution
  .default('uniform')
  .describe('distribution of operations over the active keys');

export const activeKeysOption = (fallback: number) =>
  integerOption(fallback, 1, 10_000, 'keys in use at a time; fewer keys mean more contention');

export const operationsPerKeyOption = (fallback: number) =>
  integerOption(
    fallback,
    1,
    1_000_000,
    'operations on a key before it is retired, which keeps its history checkable',
  );

export const writesPerKeyOption = (fallback: number, max = 10_000) =>
  integerOption(fallback, 1, max, 'writes to a key before it is retired');
