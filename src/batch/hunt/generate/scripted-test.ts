/** The layout of a focus with a script: some writes, that one sequence, and nothing in its way. */

import { pick, type Random } from '#packages/core/random/random';
import { valueSizeWithin } from '#workloads/value-size';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { systems } from '../../../systems/index.ts';
import type { HuntSubject } from '../subject.ts';
import { compose, inTimeOrder, place } from './compose.ts';
import { clientsPerNode } from './election-test.ts';
import type { Focus } from './focus.ts';
import { between, endOf } from './sequence.ts';
import type { SequenceName } from './sequences.ts';
import { electionTimeoutOf, type FaultSpace } from './space.ts';

/** In election timeouts. */
const longestScript = 17;

/** Below the usual limits of a request: 64 KiB and 256 KiB. */
const valueSizes = [60_000, 250_000, 250_000];

/** Gives a test the one fault sequence that its focus names, and a load to match. */
export function withScript(
  draft: TestSpec,
  subject: HuntSubject,
  space: FaultSpace & { readonly seconds: number | undefined },
  { script, operations = 70, bytes }: Focus & { readonly script: SequenceName },
  random: Random,
): TestSpec {
  const fixedMs = (space.seconds ?? Infinity) * 1000;
  const t = Math.min(Math.max(space.t, electionTimeoutOf(draft)), fixedMs / longestScript);
  const anchor = { at: between(random, 1.5 * t, 2 * t), target: 'leader' };
  const fixed = space.seconds !== undefined && { endMs: fixedMs };
  const slots = place(script, random, { ...space, t, anchor, ...fixed });
  const time = space.seconds ?? Math.ceil(endOf(slots) + t) / 1000;
  const allowed = valueSizeWithin(systems.get(draft.system)?.maxValueSize ?? Infinity);
  const valueSize = Math.min(allowed, pick(random, valueSizes));
  const rate = Math.ceil((bytes ? bytes / valueSize : operations) / time);
  // At the user's own rate, there may be far more values.
  const padding = bytes && {
    valueSize: Math.ceil(valueSize / Math.max(1, (subject.rate ?? 0) / rate)),
  };
  const { sim } = draft;
  const delays = !Object(subject.sim).goroutines && sim?.goroutines;
  return {
    ...draft,
    time,
    ...((sim ?? bytes) && { rate: subject.rate ?? rate }),
    clients: subject.clients ?? draft.nodes * clientsPerNode(subject),
    workloadOptions: { ...padding, ...draft.workloadOptions },
    ...(sim && delays && { sim: { ...sim, goroutines: { ...delays, stalls: 0 } } }),
    nemesis: [],
    schedule: inTimeOrder(compose(slots, space, 1000 * time)),
  };
}
