/** The field `logs`: which lines fail a test, beyond and despite the runtimes' own reports. */

import { z } from 'zod';
import type { LogRules } from '#checkers/checker';
import { toRegExp } from './regex-syntax.ts';

export interface LogPatterns {
  /** Regular expressions of further lines that fail a test. */
  readonly fatal?: string | RegExp | readonly (string | RegExp)[];
  /** Regular expressions that exempt a fatal line, if they match it, its message or its stack. */
  readonly ignore?: string | RegExp | readonly (string | RegExp)[];
}

const texts = z
  .unknown()
  .meta({ anyOf: [{ type: 'string' }, { type: 'array', items: { type: 'string' } }] });

/** `logProblems` checks their values. */
export const logPatternFields = { fatal: texts, ignore: texts };

/** `logs` must be valid. */
export const logRulesOf = (logs: LogPatterns & { readonly files?: unknown } = {}): LogRules => ({
  fatal: [logs.fatal ?? []].flat().map(toRegExp),
  ignore: [logs.ignore ?? []].flat().map(toRegExp),
  hasFiles: logs.files !== undefined,
});
