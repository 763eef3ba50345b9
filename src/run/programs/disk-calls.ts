/** The disk calls of simulated programs, and the triggers that fire just before one. */

import { namedNodes } from '#nemesis/schedule/targets';
import { type TriggeredFault, triggerTarget, type WatchEvents } from '#nemesis/schedule/trigger';
import {
  type CallGap,
  callName,
  gapMatcher,
  newCall,
  processStart,
} from '#packages/faulty-folder/model/calls';
import type { DiskError } from '#packages/faulty-folder/model/errors';
import type { Machine } from '../../sim/runtime/kernel/machine.ts';
import type { VirtualProcess } from '../../sim/runtime/kernel/process.ts';
import { running } from '../../sim/runtime/kernel/running.ts';

/** Whether a call is the first after the same previous call: of any node, and of its own. */
interface Novelty {
  readonly inCluster: boolean;
  readonly atNode: boolean;
}

interface Breakpoint {
  readonly matches: (node: string, gap: CallGap, novelty: Novelty) => boolean;
  readonly fire: (node: string, gap: CallGap) => void;
  readonly error: DiskError | undefined;
  readonly strikes: (node: string) => boolean;
  /** The matching calls until it stops one. Those of a process ahead of the timeline count. */
  callsLeft: number;
}

/**
 * A call cannot wait for the fault. It is postponed by this much instead, so that a kill undoes it
 * and all that follows.
 */
const postponedNs = 1000;

/** The error that an entry is about to inject. */
function errorOf({ fault }: TriggeredFault): DiskError | undefined {
  const isError = fault['kind'] === 'disk' && fault['mode'] === 'error';
  return isError ? { code: 'EIO', ...fault } : undefined;
}

/** Whether an entry that this node triggers is certain to strike it. A role is resolved later. */
const strikes = ({ target, except }: TriggeredFault, node: string): boolean =>
  target === triggerTarget ||
  (except === undefined && (target === 'all' || namedNodes(target).includes(node)));

export class DiskCalls {
  /** Called when the timeline reaches a call. */
  onCall: ((node: string, gap: CallGap) => void) | undefined;
  readonly #breakpoints = new Set<Breakpoint>();
  readonly #machines: Machine[] = [];
  readonly #seenGaps = new Set<string>();

  /** No fault starts after `untilNs`. */
  attach(machine: Machine, untilNs: () => number): void {
    this.#machines.push(machine);
    let { starts } = machine;
    let previous: string | undefined;
    machine.volume.onCall = (operation, path) => {
      const { process } = running;
      if (process?.machine !== machine || process.nowNs() >= untilNs() || path.startsWith('/dev/'))
        return undefined;
      const gap = {
        before: callName(operation, path),
        after: machine.starts === starts ? previous : processStart,
      };
      [previous, starts] = [gap.before, machine.starts];
      if (this.onCall && gap.after)
        process.effect({ commit: () => this.onCall?.(machine.name, gap) });
      return this.#stopAt(gap, process);
    };
  }

  readonly watch: WatchEvents = (on, listener, entry) => {
    const { before = '', after, count = 1, delay, node: only } = on;
    const [matches, awaitsNew] = [gapMatcher({ before, after }), before === newCall];
    const breakpoint: Breakpoint = {
      matches: (node, gap, { inCluster, atNode }) =>
        node === (only ?? node) && (awaitsNew ? (only ? atNode : inCluster) : matches(gap)),
      fire: (node, gap) =>
        listener({ node, text: gap.before, ...(gap.after && { after: gap.after }) }),
      error: entry && !delay ? errorOf(entry) : undefined,
      strikes: (node) => entry !== undefined && strikes(entry, node),
      callsLeft: count,
    };
    this.#breakpoints.add(breakpoint);
    this.#countErrors();
    return () => {
      this.#breakpoints.delete(breakpoint);
      this.#countErrors();
    };
  };

  #countErrors(): void {
    const { length } = [...this.#breakpoints].filter(({ error }) => error !== undefined);
    for (const machine of this.#machines) machine.armedDiskErrors = length;
  }

  #isNew(scope: string, { before, after }: CallGap, process: VirtualProcess): boolean {
    const key = `${scope}\0${after}\0${before}`;
    if (after === undefined || this.#seenGaps.has(key)) return false;
    this.#seenGaps.add(key);
    process.effect({ undo: () => this.#seenGaps.delete(key) });
    return true;
  }

  #stopAt(gap: CallGap, process: VirtualProcess): DiskError | undefined {
    const { machine, simulation } = process;
    const atNode = this.#isNew(machine.name, gap, process);
    const novelty = { atNode, inCluster: atNode && this.#isNew('', gap, process) };
    if (this.#breakpoints.size === 0) return undefined;
    const matching = [...this.#breakpoints].filter(
      (one) => one.callsLeft > 0 && one.matches(machine.name, gap, novelty),
    );
    const reached = matching.filter(({ callsLeft }) => callsLeft === 1);
    // A kill must keep the stores to mapped files up to this call, and no later ones.
    const { mappings } = machine.volume;
    if (reached.length > 0) for (const mapping of mappings) mapping.collect();
    for (const one of matching) {
      one.callsLeft -= 1;
      process.effect({
        commit: () => simulation.harness.at(0, () => one.fire(machine.name, gap)),
        undo: () => (one.callsLeft += 1),
      });
    }
    if (reached.length === 0) return undefined;
    process.block(postponedNs);
    process.effect({
      undo() {
        for (const mapping of mappings) mapping.discard();
      },
    });
    return reached.find((one) => one.error !== undefined && one.strikes(machine.name))?.error;
  }
}
