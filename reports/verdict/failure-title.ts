/** The display name of a failure. */

import { withoutInvariantId } from '#packages/core/invariant-catalogue';
import { plain } from '../kit/text.ts';
import { explanationSummary } from './evidence.ts';

interface Failure {
  readonly by: string;
  readonly name: string;
  readonly explanation: string;
}

/**
 * The `name` of a crash is its fingerprint, in which every number is 0, so a crash is named by what
 * happened.
 */
export const failureTitle = ({ by, name, explanation }: Failure): string =>
  by === 'crash'
    ? `crash: ${explanationSummary(explanation)}`
    : `${by} ${plain(withoutInvariantId(name))}`;

/** The title and the whole explanation. */
export const failureText = ({ by, name, explanation }: Failure): string =>
  `${by === 'crash' ? by : `${by} ${withoutInvariantId(name)}`}: ${explanation}`;
