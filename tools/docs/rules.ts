/** The manual's table of rules, by kind of system. */

import { exitCodes } from '#packages/core/errors';
import { rules } from '#src/run/rules/all';
import type { Rule } from '#src/run/rules/rule';
import { code, table } from './markdown.ts';

const codes: Readonly<Record<Rule['otherwise'], number>> = {
  'safety violation': exitCodes.violation,
  'liveness failure': exitCodes.notRecovered,
  inconclusive: exitCodes.unknown,
  idle: exitCodes.unknown,
};

function scopeOf({ limit, finalChecks }: Rule): string {
  const systems = limit?.to ?? 'all';
  return finalChecks ? `${systems}, with ${finalChecks.map(code).join(' or ')}` : systems;
}

export function ruleTables(): string {
  const limited = Map.groupBy(
    rules.filter(({ limit }) => limit !== undefined),
    ({ limit }) => limit?.reason ?? '',
  );
  return [
    table(
      ['Rule', 'Requires', 'Assumes', 'Checked for', 'Otherwise', 'Exit code'],
      rules.map((rule) => [
        code(rule.name),
        rule.requires,
        rule.assumes,
        scopeOf(rule),
        rule.otherwise === 'idle' ? 'inconclusive; a hunt skips the test' : rule.otherwise,
        String(codes[rule.otherwise]),
      ]),
    ),
    table(
      ['Not checked everywhere', 'Reason'],
      [...limited].map(([reason, same]) => [same.map(({ name }) => code(name)).join(', '), reason]),
    ),
  ].join('\n\n');
}
