/** Longer election timeouts, for nodes that the throttle keeps from sending heartbeats in time. */

import type { TestSpec } from '../../../run/spec/spec.ts';
import { systems } from '../../../systems/index.ts';

/** A cluster waits that long for its first leader too. */
const maxTimeoutMs = 10_000;

export const withLongerTimeout = (spec: TestSpec, factor: number): TestSpec => ({
  ...spec,
  systemOptions: {
    ...spec.systemOptions,
    electionTimeoutMs: factor * Number(spec.systemOptions['electionTimeoutMs']),
  },
});

/** An option without a default only declares the timeout, as for Maelstrom nodes. */
function hasTimeoutOption({ system, systemOptions }: TestSpec): boolean {
  const { electionTimeoutMs: _, ...others } = systemOptions;
  const defaults = systems.get(system)?.options.safeParse(others).data ?? {};
  return typeof Reflect.get(defaults, 'electionTimeoutMs') === 'number';
}

function accepts(spec: TestSpec, factor: number): boolean {
  const { systemOptions } = withLongerTimeout(spec, factor);
  return (
    Number(systemOptions['electionTimeoutMs']) <= maxTimeoutMs &&
    systems.get(spec.system)?.options.safeParse(systemOptions).success === true
  );
}

export interface LongerTimeouts {
  /** The labels of the systems that have the option `electionTimeoutMs`. */
  readonly systems: readonly string[];
  /** Those that all of them accept, in ascending order. */
  readonly factors: readonly number[];
}

export function longerTimeoutsOf(searches: ReadonlyMap<string, TestSpec>): LongerTimeouts {
  const able = [...searches].filter(([, spec]) => hasTimeoutOption(spec));
  return {
    systems: able.map(([label]) => label),
    factors: [5, 15].filter((factor) => able.every(([, spec]) => accepts(spec, factor))),
  };
}
