/**
 * Finds a new leader promptly while a trigger waits for one, in a system that logs none. A new
 * leader writes to its disk or to a follower, so a node is asked for its status after either.
 * Log lines are no such sign, or the log level would change the run.
 */

import { setTimeout as delay } from 'node:timers/promises';
import type { WatchEvents } from '#nemesis/schedule/trigger';
import type { Simulation } from '../../sim/runtime/kernel/simulation.ts';
import type { SimulatedSystem } from '../../system-kind/simulated-system.ts';

/** Between two requests to a node. A leader is asked only to notice that it was deposed. */
const pauseMs = { follower: 2, leader: 50 };

/** Ignores what followers send to a leader. Returns a function that ends the watch. */
function watchSends(
  simulation: Simulation,
  nodes: readonly string[],
  leaders: ReadonlySet<string>,
  listener: (node: string) => void,
): () => void {
  simulation.onSend = ({ from, to }) => {
    if (!nodes.includes(from) || !nodes.includes(to)) return;
    if (leaders.has(to) && !leaders.has(from)) return;
    simulation.harness.at(0, () => listener(from));
  };
  return () => {
    simulation.onSend = undefined;
  };
}

/**
 * Wraps `watch` so that, while a trigger waits for `becomeLeader`, nodes that write or send are
 * asked whether they lead.
 */
export function withLeaderPolls(
  watch: WatchEvents,
  leads: NonNullable<SimulatedSystem['leads']>,
  simulation: Simulation,
  nodes: readonly string[],
): WatchEvents {
  const [asking, active, leaders] = [new Set<string>(), new Set<string>(), new Set<string>()];
  const ask = async (node: string): Promise<void> => {
    active.add(node);
    if (asking.has(node)) return;
    asking.add(node);
    while (active.delete(node)) {
      if (await leads(node)) leaders.add(node);
      else leaders.delete(node);
      await delay(leaders.has(node) ? pauseMs.leader : pauseMs.follower);
    }
    asking.delete(node);
  };
  let waiting = 0;
  let ends: (() => void)[] = [];
  return (on, ...rest) => {
    const end = watch(on, ...rest);
    if (on.event !== 'becomeLeader') return end;
    if (waiting++ === 0) {
      const signs = [{ disk: 'write' }, { disk: 'fsync' }] as const;
      ends = signs.map((sign) => watch(sign, ({ node }) => void ask(node)));
      ends.push(watchSends(simulation, nodes, leaders, (node) => void ask(node)));
    }
    let isWaiting = true;
    return () => {
      end();
      if (isWaiting && --waiting === 0) for (const one of ends) one();
      isWaiting = false;
    };
  };
}
