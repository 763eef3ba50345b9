/** The checkers that every run gets, whatever its workload. */

import { answers } from './answers.ts';
import type { ShippedChecker } from './checker.ts';
import { logPattern } from './log-pattern.ts';
import { stats } from './stats.ts';

export { answers, logPattern, stats };

export const ofEveryRun = (): readonly ShippedChecker[] => [answers(), stats(), logPattern()];
