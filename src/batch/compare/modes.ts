/**
 * Chooses among the forms of a comparison (at one rate, a scorecard, `--capacity` and `--vary`),
 * for the commands that take any of them.
 */

import { compareSummary } from '#reports/compare/console';
import { capacitySheet } from '#reports/curves/capacity-sheet';
import { sheetText } from '#reports/curves/render';
import type { CapacityComparison, VariedComparison } from '#reports/curves/types';
import { variedSheet } from '#reports/curves/varied-sheet';
import { scorecardText } from '#reports/scorecard/render';
import type { Scorecard } from '#reports/scorecard/types';
import type { RunOptions } from '../../run/run-test.ts';
import type { BatchResult, ResumeOptions, WithDefaults } from '../batch-folder.ts';
import { readHead } from '../results-file.ts';
import { renderScorecardAgain } from '../scorecard/conclude.ts';
import type { ScorecardRequest } from '../scorecard/plan.ts';
import { scorecard } from '../scorecard/scorecard.ts';
import { compareCapacity } from './capacity/capacity.ts';
import { concludeCapacity } from './capacity/conclude.ts';
import type { CapacityRequest } from './capacity/plan.ts';
import { compare } from './compare.ts';
import type { Comparison } from './comparison.ts';
import { type AgainOptions, concludeAgain } from './conclude-again.ts';
import { compareAcross, concludeAcross, type VariedInput } from './vary/vary.ts';

export type AnyRequest = CapacityRequest &
  Partial<Pick<VariedInput, 'vary' | 'capacity'> & Pick<ScorecardRequest, 'scenarios'>>;

type AnyComparison = Comparison | CapacityComparison | VariedComparison | Scorecard;

export function compareAny(
  { vary, capacity = false, scenarios, ...request }: WithDefaults<AnyRequest, 'systems'>,
  options: RunOptions & ResumeOptions,
): Promise<BatchResult<AnyComparison>> {
  if (scenarios !== undefined) return scorecard({ ...request, scenarios }, options);
  if (vary !== undefined) return compareAcross({ ...request, vary, capacity }, options);
  return (capacity ? compareCapacity : compare)(request, options);
}

/**
 * The request of a scorecard, `--capacity` or `--vary`. Undefined for a comparison at one rate,
 * whose runs describe it.
 */
export async function storedRequest(folder: string): Promise<AnyRequest | undefined> {
  // Such a comparison opens without this file, too.
  const head = await readHead(folder).catch(() => undefined);
  const { capacity, labels: _, ...asked } = head?.asked ?? {};
  const request = { ...asked, capacity: Boolean(capacity) } as AnyRequest;
  return request.capacity || request.vary || request.scenarios ? request : undefined;
}

export async function concludeAny(
  folder: string,
  options: AgainOptions,
): Promise<BatchResult<AnyComparison>> {
  const request = await storedRequest(folder);
  if (request === undefined) return concludeAgain(folder, options);
  if (request.scenarios !== undefined) return renderScorecardAgain(folder);
  return (request.vary ? concludeAcross : concludeCapacity)(folder, options);
}

/** For a terminal. */
export function summaryOf(result: AnyComparison): string {
  if ('scorecard' in result) return scorecardText(result);
  if ('table' in result) return compareSummary(result);
  return sheetText('vary' in result ? variedSheet(result) : capacitySheet(result), result.report);
}
