/** The history checkers that `dissent/checkers` exports. */

import type { Checker } from './checker.ts';
import { ofEveryRun } from './every-run.ts';
import { checkerKinds } from './kinds.ts';

export { illegal } from 'porcupine-ts';
export * from './all.ts';
export type { Anomaly, CheckContext, Checker, CheckResult, Valid } from './checker.ts';
export { worst } from './checker.ts';
export { answers, logPattern, stats } from './every-run.ts';
export type { SequentialSpecification } from './linearizable/custom.ts';
export { keysMissingWrites, lostWrites } from './lost-writes/lost-writes.ts';
export { consistencyModels } from './transactions/models.ts';

/** The checkers by name, with default options. */
export const checkers: ReadonlyMap<string, Checker> = new Map(
  [...[...checkerKinds.values()].map((kind) => kind.create({})), ...ofEveryRun()].map((checker) => [
    checker.name,
    checker,
  ]),
);
