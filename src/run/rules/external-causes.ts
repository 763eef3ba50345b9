/** What the host or the harness did to a cluster. The system is not to blame for it. */

import { fieldOf } from '#packages/core/fields';
import { remarksIn } from '#packages/core/history/long';
import type { History, Operation } from '#packages/core/history/operation';
import { contractViolationMark } from '#packages/core/log-marks';

const externalSignals: readonly unknown[] = ['SIGKILL', 'SIGTERM', 'SIGINT', 'SIGHUP'];

/** In the node's own last lines. */
const exhaustedHost = /\b(?:ENOSPC|EDQUOT|EMFILE|ENFILE|ENOMEM|EROFS)\b/;

const hasExternalCause = ({ value, error = '' }: Operation): boolean =>
  externalSignals.includes(fieldOf(value, 'signal')) ||
  exhaustedHost.test(error) ||
  error.includes(contractViolationMark);

/**
 * Whether a history entry is a node's exit for which neither the host, an outside signal nor the
 * glue is to blame.
 */
export const isCrash = (op: Operation): boolean => op.f === 'node-exit' && !hasExternalCause(op);

/** Exits with an external cause, or after injected corruption. These nodes are not restarted. */
export const externalExits = (history: History): readonly Operation[] =>
  remarksIn(history).filter(
    (op) => op.f === 'node-lost' || (op.f === 'node-exit' && hasExternalCause(op)),
  );

/** The error of a heal that failed in the harness, so that a partition may have lasted. */
export const failedHeal = (history: History): string | undefined =>
  remarksIn(history).find(
    ({ f, value }) => f.startsWith('heal-') && fieldOf(value, 'isHarnessFailure') === true,
  )?.error;
