/** Loads an adapter in a simulation worker. */

import { resolve } from 'node:path';
import { perCommand } from '#packages/core/command-scope';
import { outside } from '../../sim/runtime/kernel/running.ts';
import { modulesOf } from '../../sim/runtime/loader/modules.ts';
import { resolveModule } from '../../sim/runtime/loader/resolve.ts';
import { readSource } from '../../sim/runtime/loader/sources.ts';
import type { SimulatedContext, SimulatedSystem } from '../../system-kind/simulated-system.ts';
import type { TestSpec } from '../../system-kind/spec.ts';
import { systemFactory } from '../described.ts';
import { checkedSystem } from '../problems.ts';
import type { Options, System } from '../system.ts';
import { readAdapterYaml } from '../yaml/read.ts';
import { executeSimulated } from './commands.ts';
import { simulatedClient } from './http-client.ts';
import { simulatedServer } from './server.ts';
import { startAdapter } from './start.ts';

type Start = (context: SimulatedContext) => Promise<SimulatedSystem>;

const starters = perCommand(() => new Map<string, Start>());

export async function loadAdapter(
  system: System,
  source: { readonly file: string } | { readonly shippedFile: string },
  spec: TestSpec,
  print: (text: string) => void,
  onNote?: (text: string) => void,
): Promise<Start> {
  const start =
    'file' in source ? cachedStarter(source.file) : shippedStarter(system.name, source.shippedFile);
  const file = 'file' in source ? source.file : undefined;
  const server = await simulatedServer(system, file, spec.systemOptions as Options, print);
  if (server.note !== undefined) onNote?.(server.note);
  return async (context) => ({
    ...(await start({ ...context, ...server.context })),
    ...server.identity,
  });
}

function cachedStarter(file: string): Start {
  const start = starters().get(file) ?? starterOf(file);
  starters().set(file, start);
  return start;
}

const shippedStarter =
  (name: string, file: string): Start =>
  async (context) => {
    const exported = Object.values(await modulesOf().import(file));
    return startAdapter(exported.find((one) => Object(one).name === name) as System, name, context);
  };

/**
 * An adapter in code gets fresh modules for every run, like a node, so that no run depends on an
 * earlier one.
 */
function starterOf(file: string): Start {
  const path = resolve(file);
  readSource(path);
  if (/\.ya?ml$/i.test(file)) {
    const createSystem = systemFactory(readAdapterYaml(file), file, {
      execute: executeSimulated,
      httpClient: simulatedClient,
    });
    return (context) => startAdapter(createSystem(), file, context);
  }
  const id = resolveModule(path, path, 'require');
  return async (context) => {
    const loaded = await modulesOf().import(id);
    const system = outside(() => checkedSystem(loaded['default'], file));
    return startAdapter(system, file, context);
  };
}
