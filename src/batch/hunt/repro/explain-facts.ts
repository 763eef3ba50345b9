/**
 * Builds the facts that the report of a repro adds: how it was found and shrunk, and which options
 * differ from their defaults.
 */

import { plural } from '#reports/kit/text';
import { failureTitle } from '#reports/verdict/failure-title';
import { systems } from '../../../systems/index.ts';
import { defaultSimOptions } from '../builtin/simulator.ts';
import { rateText } from './calibration.ts';
import type { Repro } from './repro.ts';

/** Flattens nested options into pairs of a path, such as `network.latencyMs.mean`, and a value. */
function leaves(value: unknown, path = ''): (readonly [string, string])[] {
  if (typeof value !== 'object' || value === null) return [[path, JSON.stringify(value) ?? '']];
  return Object.entries(value).flatMap(([name, inner]) =>
    leaves(inner, path === '' ? name : `${path}.${name}`),
  );
}

/** Lists the options that differ from their defaults, in the form `reads="lease"`. */
function changed(given: unknown, defaults: unknown): string[] {
  const usual = new Map(leaves(defaults));
  return leaves(given).flatMap(([name, value]) =>
    usual.get(name) === value ? [] : `${name}=${value}`,
  );
}

/**
 * The options that a hunt sets for its own speed and checks. The report omits them, because they
 * say nothing about the failure.
 */
const harnessOption =
  /^(?:followsEvents|stopsAtAnomaly|continuesPast|shortFinalPhase|statusMs|maxPollMs|healsBandwidth|auditsRecovery)[.=]/;

const sizeOf = (faults: number, operations: number): string =>
  `${plural(faults, 'fault')}, ${plural(operations, 'operation')}`;

export function factsOf(repro: Repro): Record<string, string> {
  const { spec, origin, operations, failure, again, amplified } = repro;
  const options = [
    ...changed(spec.systemOptions, systems.get(spec.system)?.options.safeParse({}).data ?? {}),
    ...changed(spec.sim ?? defaultSimOptions, defaultSimOptions).filter(
      (one) => !harnessOption.test(one),
    ),
  ];
  return {
    found: `${failureTitle(failure)}, with seed ${origin.seed}`,
    ...(again && { 'reproduction rate': `${again.failed} of ${plural(again.runs, 'run')}` }),
    ...(repro.calibration && { 'reproduction rate': rateText(repro.calibration) }),
    [amplified ? 'amplified' : 'shrunk']:
      `from ${sizeOf(origin.faults, origin.operations)} to ${sizeOf(spec.schedule.length, operations)}, in ${plural(origin.tried, 'test')}`,
    'non-default options': options.join(', ') || 'none',
  };
}
