/**
 * Builds the `World` through which faults, membership changes and final checks act on simulated
 * stepped nodes. Two schedulers use it, the step loop and the precise simulator. Each supplies the
 * functions that inject faults, and this file adds what they have in common.
 */

import { isDeepStrictEqual } from 'node:util';
import { firstOptions } from '#nemesis/upgrade';
import type { DamagedNodes } from '#nemesis/world/damaged-nodes';
import type { MembersInForce } from '#nemesis/world/members-in-force';
import { Unavailable, type World } from '#nemesis/world/world';
import { withCode } from '#packages/core/error-code';
import { BadInput } from '#packages/core/errors';
import type { Transport } from '../../builtin/node/line.ts';
import type { SimTimeline } from '../../sim/timeline.ts';
import type { EventRecorder } from '../../system-kind/events/recorder.ts';
import type { SimProgram } from '../../system-kind/sim-program.ts';
import { Joins } from '../joins.ts';
import { type OperatorTiming, userOperator } from '../operator.ts';
import type { At, Options, System } from '../system.ts';

/** A placeholder address, because simulated clients find a node by its name. */
export const noAddress = { host: '', port: 0 };

/** Describes a simulated node to an adapter's functions. It has only a name and options. */
export const atOf = (node: string, options: unknown): At =>
  ({ node, options, listen: { client: noAddress } }) as At;

/**
 * Wraps a transport so that each response calls `timeline.touch`, which tells the timeline that a
 * promise has settled and that its callbacks must run before the next event.
 */
export const touching = (line: Transport, timeline: SimTimeline): Transport => ({
  ask: (body, timeoutMs, settle) =>
    line.ask(body, timeoutMs, (answer) => {
      timeline.touch();
      settle(answer);
    }),
  close: () => line.close(),
});

/** How long the start of a cluster waits for a leader, in election timeouts. */
export const firstElectionTimeout = 100;

/** Returns the error, with the code `no-leader`, for nodes that have reported no leader. */
export const noLeader = (
  file: string,
  seed: number,
  when = `within ${firstElectionTimeout} election timeouts`,
): BadInput =>
  withCode(
    'no-leader',
    new BadInput(
      `${file}: no node became the leader ${when} (seed ${seed}).\n` +
        'next: return a `role` effect when a node leads; check `electionTimeoutMs`, or declare `leaderless: true`',
    ),
  );

export interface WorldParts {
  /** The system, with client functions that reach the nodes of this scheduler. */
  readonly system: System;
  readonly options: Options;
  readonly recorder: EventRecorder;
  /** The nodes that have written a record. */
  readonly writers: ReadonlySet<string>;
  readonly members: MembersInForce;
  readonly damaged: DamagedNodes;
  readonly spares: readonly string[] | undefined;
  readonly timing: OperatorTiming;
  readonly nodeOf: (name: string) => { program: SimProgram; start(): Promise<void> };
  readonly isResponsive: (name: string) => boolean;
  /** Erases a stopped node, so that it starts without records or members. */
  readonly erase?: (name: string) => void;
}

/**
 * Adds the members and the responsive leaders to a scheduler's functions for faults (`surface`). If
 * `spares` lists the nodes that may join, it also adds the operator, which requests transfers and
 * membership changes.
 */
export function steppedWorld(surface: Omit<World, 'nodes' | 'leaders'>, parts: WorldParts): World {
  const { system, recorder, members, damaged, spares, nodeOf, erase, isResponsive: isUp } = parts;
  const leaving = new Set<string>();
  const lastLeaders = () => recorder.leaders().filter((one) => isUp(one) && !leaving.has(one));
  const leaders = async () => lastLeaders();
  const hooks = {
    joins: new Joins(),
    at: (node: string) => atOf(node, parts.options),
    prepareSpare: async () => undefined,
    ...(erase && {
      async erase(node: string) {
        erase(node);
        leaving.delete(node);
      },
    }),
    onChange: (node: string) => recorder.reconfigure(node),
    setMembers: () => undefined,
    setLeaving: (node: string, isLeaving: boolean) => leaving[isLeaving ? 'add' : 'delete'](node),
    async setOptions(name: string, options: Options | undefined) {
      const node = nodeOf(name);
      const next = { ...parts.options, ...options };
      if (isDeepStrictEqual(next, node.program.options))
        throw new Unavailable(`${name} would be started with the same options`);
      node.program = { ...node.program, options: next };
      return options ?? firstOptions;
    },
  };
  const start = (node: string) => nodeOf(node).start();
  return {
    ...surface,
    get nodes() {
      return members.nodes;
    },
    leaders,
    lastLeaders,
    meters: { ...surface.meters, hasStored: (node) => parts.writers.has(node) },
    operator:
      spares &&
      userOperator(system, hooks, { members, damaged, spares, leaders, start, isUp }, parts.timing),
  };
}
