/** The manual's table of rules, and of the evidence that they need. */

import { exitCodes } from '#packages/core/errors';
import { rules } from '#src/run/rules/all';
import { evidenceKinds } from '#src/run/rules/evidence';
import type { Rule } from '#src/run/rules/rule';
import { code, table } from './markdown.ts';

const codes: Readonly<Record<Rule['otherwise'], number>> = {
  'safety violation': exitCodes.violation,
  'liveness failure': exitCodes.notRecovered,
  inconclusive: exitCodes.unknown,
  idle: exitCodes.unknown,
};

function needsOf({ needs, finalChecks }: Rule): string {
  const evidence = needs?.join(' or ') ?? 'responses';
  return finalChecks ? `${evidence}, with ${finalChecks.map(code).join(' or ')}` : evidence;
}

export function ruleTables(): string {
  return [
    table(
      ['Rule', 'Requires', 'Assumes', 'Evidence', 'Otherwise', 'Exit code'],
      rules.map((rule) => [
        code(rule.name),
        rule.requires,
        rule.assumes,
        needsOf(rule),
        rule.otherwise === 'idle' ? 'inconclusive; a hunt skips the test' : rule.otherwise,
        String(codes[rule.otherwise]),
      ]),
    ),
    table(
      ['Evidence', 'A run has it if'],
      Object.entries(evidenceKinds).map(([name, { source }]) => [name, source]),
    ),
  ].join('\n\n');
}
