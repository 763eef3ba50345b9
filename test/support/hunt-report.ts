import { huntSheet } from '#reports/hunt/html';

const textsIn = (value: unknown): string[] =>
  typeof value === 'string' ? [value] : Object.values(value ?? {}).flatMap(textsIn);

/** The texts of a hunt's report, one per line, without a browser. */
export const huntReportText = (result): string => textsIn(huntSheet(result, String)).join('\n');
