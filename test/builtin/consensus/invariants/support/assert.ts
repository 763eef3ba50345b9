/** Assertions on the violations in a scripted trace. */

import assert from 'node:assert/strict';
import type { Traced, Violation } from '#src/builtin/consensus/invariants/index';
import type { PaxosScript, RaftScript } from './script.ts';

/** Asserts that the first violation is of this invariant, and cites these two events. */
export function assertBroken(
  script: RaftScript | PaxosScript,
  invariant: string,
  first: Traced | undefined,
  second: Traced,
): void {
  const violations = script.violations();
  const [violation] = violations;
  assert.equal(violation?.invariant, invariant, JSON.stringify(violations, null, 1));
  assert.deepEqual(violation.events, first === undefined ? [second] : [first, second]);
  assert.match(violation.explanation, /\w \w/);
}

export function violationOf(script: RaftScript | PaxosScript, invariant: string): Violation {
  const found = script.violations().find((violation) => violation.invariant === invariant);
  assert.ok(found, invariant);
  return found;
}
