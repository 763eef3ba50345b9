/** The next step after `dissent adapter` has failed. */

import { BadInput, Undecided } from '#packages/core/errors';
import type { AdapterCheck } from '../run/doctor/adapter-check.ts';

/** Undefined if no check failed, or if the first that did names its own. */
export function nextStep(checks: readonly AdapterCheck[], hasClient = true): string | undefined {
  const { problem, code, details = [] } = checks.find((one) => one.problem !== undefined) ?? {};
  if (problem === undefined || [problem, ...details].some((text) => text.includes('next: ')))
    return undefined;
  return hasClient && code === 'unserved-clients'
    ? "next: if only the leader serves, list the followers' response in client.refused. If a leader can fail with the same response, set `leaderOnly: all` instead, with `leads`: any request that only the leader serves, such as a read"
    : "next: start with the first failed check, and compare its responses and the nodes' logs with the adapter; see docs/troubleshooting.md";
}

/** For an error that ended the checks early, unless it names its own step or the allowed values. */
export function withNextStep(error: unknown): unknown {
  if (
    (error instanceof BadInput || error instanceof Undecided) &&
    !/next: |allowed/.test(error.message)
  )
    error.message +=
      "\nnext: compare this and the nodes' logs with the adapter; see docs/troubleshooting.md";
  return error;
}
