/** Gives a system that only elects its workload, and its session in every environment. */

import type { World } from '#nemesis/world/world';
import { uniformRoles } from '#packages/core/roles';
import { electionWorkload } from '#workloads/election';
import { takesRequests } from '../../system-kind/implemented.ts';
import type { ProgramSimulator } from '../../system-kind/simulator.ts';
import type { SystemKind } from '../../system-kind/system.ts';
import { electionSession } from './session.ts';

type SessionOf = (world: World, options: unknown) => ReturnType<typeof electionSession>;

function simulatorOf(simulator: ProgramSimulator, sessionOf: SessionOf): ProgramSimulator {
  const { loop } = simulator;
  return {
    ...simulator,
    async load(...args) {
      const start = await simulator.load(...args);
      return async (context) => {
        const running = await start(context);
        return { ...running, ...sessionOf(running.world, context.options) };
      };
    },
    ...(loop && {
      loop: {
        ...loop,
        async load() {
          const create = await loop.load();
          return (context) =>
            create({
              ...context,
              sessionOf: (world) => sessionOf(world, context.spec.systemOptions),
            });
        },
      },
    }),
  };
}

/** Returns the kind as the registry offers it. One that takes requests is unchanged. */
export function kindOfStage(kind: SystemKind): SystemKind {
  if (takesRequests(kind)) return kind;
  const sessionOf: SessionOf = (world, options) => {
    const first = world.nodes;
    return electionSession(
      world,
      (members) => kind.roles?.(members, options, first) ?? uniformRoles(members),
    );
  };
  const { simulation } = kind;
  return {
    ...kind,
    workloads: [electionWorkload.name],
    ownWorkloads: new Map([[electionWorkload.name, electionWorkload]]),
    async start(context) {
      const running = await kind.start(context);
      return { ...running, ...sessionOf(running.world, context.options) };
    },
    ...(simulation?.runs === 'in-worker' && { simulation: simulatorOf(simulation, sessionOf) }),
  };
}
