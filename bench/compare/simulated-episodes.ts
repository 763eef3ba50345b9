/**
 * Returns the measured intervals (episodes) of a simulated run. It writes no folder, so thousands
 * of comparisons take minutes.
 */

import { type Episode, episodesOf, faultFreeEpisode } from '#packages/core/metrics/episodes';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { campaignsOf, type RoleEvent, roleEventsOf } from '#packages/core/metrics/leaderships';
import { measure } from '#packages/core/metrics/measure';
import { lineOf, type Traced } from '#src/builtin/sim/index';
import { workloadEndNs } from '#src/run/folder/recorded';
import { simulate } from '#src/run/public/simulate';
import type { TestSpec } from '#src/run/spec/spec';

/**
 * Keeps the events needed to reconstruct leadership: role changes, and the first event of each
 * process.
 */
class RoleEvents {
  readonly #lines = new Map<string, string[]>();
  readonly #incarnations = new Map<string, number>();

  observe(event: Traced): void {
    const { node, incarnation, ev } = event;
    const isNew = this.#incarnations.get(node) !== incarnation;
    if (!isNew && !ev.startsWith('become') && ev !== 'stepDown') return;
    this.#incarnations.set(node, incarnation);
    const lines = this.#lines.get(node) ?? [];
    this.#lines.set(node, lines);
    lines.push(lineOf(event));
  }

  all(): RoleEvent[] {
    return [...this.#lines].flatMap(([node, lines]) => [...roleEventsOf(node, lines)]);
  }
}

export async function simulatedEpisodes(spec: TestSpec): Promise<readonly Episode[]> {
  const roles = new RoleEvents();
  const { history, brokenNodes } = await simulate(spec, {
    observe: (event) => roles.observe(event),
  });
  const [broken] = brokenNodes;
  if (broken !== undefined) throw new Error(`seed ${spec.seed}: ${broken.error}`);
  const roleEvents = roles.all();
  const evidence = {
    history,
    faults: faultWindowsOf(history),
    workloadEndNs: workloadEndNs(history),
    isColdStart: true,
    samples: [],
  };
  const whole = {
    ...evidence,
    nodes: spec.nodes,
    leaderships: measure({ ...evidence, roleEvents }).leaderships,
    electionsNs: roleEvents
      .filter(({ ev }) => ev === 'becomeCandidate')
      .map(({ timeNs }) => timeNs)
      .sort((a, b) => a - b),
    campaignsNs: campaignsOf(roleEvents),
  };
  return episodesOf(whole).concat(faultFreeEpisode(whole) ?? []);
}
