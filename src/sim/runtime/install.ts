/**
 * Replaces this process's timers, clocks, randomness and sockets permanently. It must run in a
 * process of its own, before anything has loaded `node:http`. Outside a simulated process every
 * replacement calls the original.
 */

import { syncBuiltinESMExports } from 'node:module';
import { installBackground } from './globals/background.ts';
import { installClocks } from './globals/clocks.ts';
import { placeOfChange, watchIntrinsics } from './globals/intrinsics.ts';
import { defineGlobal, installIsolation, resetGlobals } from './globals/isolation.ts';
import { installPerformance } from './globals/performance.ts';
import { installRandom } from './globals/random.ts';
import { installTimers } from './globals/timers.ts';
import { cannotSimulate, useNativeNode, watchRealHandles } from './kernel/escapes.ts';
import { Simulation, type SimulationOptions } from './kernel/simulation.ts';
import { routeUncaughtErrors } from './kernel/turns.ts';
import { guardBuiltins } from './loader/builtins.ts';
import { consoleOf, processObjectOf } from './loader/process-object.ts';
import { installStackTraces } from './loader/stacks.ts';
import { installHttp } from './net/http.ts';
import { installNet } from './net/server.ts';

/**
 * Runs `main` as the harness process of a new simulation, for at most `limitMs` of virtual time.
 * One run at a time.
 */
export type RunSimulation = <T>(
  options: SimulationOptions & { readonly limitMs: number },
  main: (simulation: Simulation) => Promise<T>,
) => Promise<T>;

/** `onHostError` receives uncaught errors that belong to no simulated process. */
export function installRuntime(onHostError: (error: unknown) => void): RunSimulation {
  // The host's own streams are created lazily, from the real `net.Socket`.
  for (const stream of ['stdout', 'stderr']) Reflect.get(process, stream);
  routeUncaughtErrors(onHostError);
  installTimers();
  installClocks();
  installPerformance();
  installRandom();
  installBackground();
  installNet();
  installHttp();
  guardBuiltins();
  installStackTraces();
  syncBuiltinESMExports();
  defineGlobal('process', processObjectOf);
  defineGlobal('console', consoleOf);
  installIsolation();
  watchRealHandles();
  const changedIntrinsic = watchIntrinsics();
  return async (options, main) => {
    const simulation = new Simulation(options);
    const running = simulation.run(() => main(simulation), options.limitMs * 1e6);
    await running.catch(() => undefined);
    resetGlobals();
    const changed = changedIntrinsic();
    if (changed === undefined) return running;
    const place = placeOfChange(changed);
    const problem = `changes ${changed}, which all simulated nodes share`;
    throw cannotSimulate(
      'the program',
      place === undefined ? problem : `${problem}\n  at ${place}`,
      useNativeNode,
    );
  };
}
