/**
 * Chooses among the three forms of a comparison (at one rate, `--capacity` and `--vary`), for the
 * commands that take any of them.
 */

import { compareSummary } from '#reports/compare/console';
import { capacitySheet } from '#reports/curves/capacity-sheet';
import { sheetText } from '#reports/curves/render';
import type { CapacityComparison, VariedComparison } from '#reports/curves/types';
import { variedSheet } from '#reports/curves/varied-sheet';
import type { RunOptions } from '../../run/run-test.ts';
import type { BatchResult, ResumeOptions, WithDefaults } from '../batch-folder.ts';
import { readHead } from '../results-file.ts';
import { compareCapacity } from './capacity/capacity.ts';
import { concludeCapacity } from './capacity/conclude.ts';
import type { CapacityRequest } from './capacity/plan.ts';
import { compare } from './compare.ts';
import type { Comparison } from './comparison.ts';
import { type AgainOptions, concludeAgain } from './conclude-again.ts';
import { compareAcross, concludeAcross, type VariedInput } from './vary/vary.ts';

export type AnyRequest = CapacityRequest & Partial<Pick<VariedInput, 'vary' | 'capacity'>>;

type AnyComparison = Comparison | CapacityComparison | VariedComparison;

export function compareAny(
  { vary, capacity = false, ...request }: WithDefaults<AnyRequest, 'systems'>,
  options: RunOptions & ResumeOptions,
): Promise<BatchResult<AnyComparison>> {
  if (vary !== undefined) return compareAcross({ ...request, vary, capacity }, options);
  return (capacity ? compareCapacity : compare)(request, options);
}

/**
 * The request of a `--capacity` or `--vary` folder. Undefined for a comparison at one rate, whose
 * runs describe it.
 */
export async function storedRequest(folder: string): Promise<AnyRequest | undefined> {
  // Such a comparison opens without this file, too.
  const head = await readHead(folder).catch(() => undefined);
  const { capacity, labels: _, ...asked } = head?.asked ?? {};
  const request = { ...asked, capacity: Boolean(capacity) } as AnyRequest;
  return request.capacity || request.vary ? request : undefined;
}

export async function concludeAny(
  folder: string,
  options: AgainOptions,
): Promise<BatchResult<AnyComparison>> {
  const request = await storedRequest(folder);
  if (request === undefined) return concludeAgain(folder, options);
  return (request.vary ? concludeAcross : concludeCapacity)(folder, options);
}

/** For a terminal. */
export function summaryOf(result: AnyComparison): string {
  if ('table' in result) return compareSummary(result);
  return sheetText('vary' in result ? variedSheet(result) : capacitySheet(result), result.report);
}
