/**
 * Turns an adapter into a system of the registry: applies what it declares about groups, defaults,
 * flags and its server.
 */

import type { z } from 'zod';
import { perCommand } from '#packages/core/command-scope';
import { modelledOptions } from '../sim/modelled.ts';
import type { SystemFlag, SystemKind } from '../system-kind/system.ts';
import { guaranteeOf } from './consistency-model.ts';
import { buildsNatively } from './go/server.ts';
import { hasVersions, versionOption } from './go/source.ts';
import { clusterSize, groupsOf, isLeaderless, layoutOf } from './groups.ts';
import { fixedSize } from './listen/declared.ts';
import { withEndpoints } from './running/kind.ts';
import { requireDrivers, requireServer, serverOption } from './server.ts';
import type { Flag, Options, System } from './system.ts';
import { userSystem } from './user-system.ts';
import { withFields } from './with-fields.ts';

/** A hunt starts the same server many times. */
const warned = perCommand(() => new Set<string>());

const flagOf = ({ flag, option, description }: Flag): SystemFlag =>
  flag.includes('<')
    ? { flag, description, takes: option, sets: {} }
    : { flag, description, sets: { [option]: true } };

const versionFlag: Flag = {
  flag: '--server-version <version>',
  option: versionOption,
  description: 'build this version of the server with Go, such as 3.5.0, a branch or latest',
};

/** The same adapter, with the option that names its server. */
function withServerOption(system: System): System {
  if (system.server === undefined) return system;
  const options = { [serverOption(system.server)]: '', ...system.options };
  return withFields(system, { options });
}

const checked = (system: System, options: z.ZodType<Options>): z.ZodType<Options> =>
  options.superRefine((given, context) => {
    for (const [option, message] of Object.entries(system.checkOptions?.(given) ?? {})) {
      context.addIssue({ code: 'custom', path: [option], message });
    }
  });

function sizeOf(system: System): Partial<SystemKind<Options>> {
  const { nodes, ...defaults } = system.defaults ?? {};
  const fixedNodes = fixedSize(system);
  return {
    defaults,
    defaultNodes: (options, usual) =>
      fixedNodes ?? clusterSize(groupsOf(system, options), nodes ?? usual),
    ...(fixedNodes && {
      fixedNodes,
      check({ length }) {
        if (length === fixedNodes) return;
        throw new RangeError(
          `${system.name} has addresses for ${fixedNodes} nodes in \`listen\`, not for ${length}`,
        );
      },
    }),
    ...(system.groups && {
      roles: (members, options, first = members) => layoutOf(system, first, options).roles(members),
    }),
  };
}

/**
 * `file` is the adapter's path, relative to the working directory; omitted for a shipped system.
 */
export const adapterKind = (
  system: System,
  file?: string,
  shippedFile?: string,
): SystemKind<Options> => ({
  ...withEndpoints(startedKind(system, file), system, file),
  ...simulationOf(system, file, shippedFile),
});

/** A simulation reloads the adapter's file. */
function simulationOf(
  system: System,
  file: string | undefined,
  shippedFile: string | undefined,
): Pick<SystemKind, 'simulation'> {
  const source = file === undefined ? shippedFile && { shippedFile } : { file };
  if (!source) return {};
  return {
    simulation: {
      runs: 'in-worker',
      models: modelledOptions.adapters,
      hasSockets: true,
      triggers: ['log', 'disk', 'assertion', 'message'],
      async messageFormat() {
        const { messageFormatOf } = await import('./message-format.ts');
        return messageFormatOf(system, 'file' in source ? source.file : source.shippedFile);
      },
      async load(spec, print, onNote) {
        const { loadAdapter } = await import('./simulated/load.ts');
        return loadAdapter(system, source, spec, print, onNote);
      },
    },
  };
}

function startedKind(declared: System, file?: string): SystemKind<Options> {
  const system = withServerOption(declared);
  const { name, server, install, flags = [], workloads, maxValueSize, values } = system;
  const kind = userSystem(system, file);
  const installed = async (options: Options) =>
    server && requireServer({ name, server, flags, ...(install && { install }) }, options);
  return {
    ...kind,
    ...sizeOf(system),
    ...guaranteeOf(system, file),
    ...(workloads && { workloads }),
    ...(maxValueSize && { maxValueSize }),
    ...(values && { values }),
    options: checked(system, kind.options),
    flags: [...flags, ...(hasVersions(system) ? [versionFlag] : [])].map(flagOf),
    leaderless: isLeaderless(system),
    leaderOnly: system.leaderOnly,
    stableLeader: system.stableLeader,
    implemented: system.implemented,
    tolerates: () => system.tolerates,
    controls: (options) => ({
      ...Object.fromEntries(
        Object.entries(kind.controls(options)).filter(
          ([option]) => server === undefined || option !== serverOption(server),
        ),
      ),
      ...system.settings,
    }),
    async start(context) {
      requireDrivers(system, file);
      // Each remote host has its own server, which is looked up there.
      const isInstalled = context.hosts === undefined && !buildsNatively(system, context.options);
      const found = isInstalled ? await installed(context.options) : undefined;
      if (server === undefined || found === undefined) return kind.start(context);
      if (found.warning !== undefined && !warned().has(found.warning)) {
        warned().add(found.warning);
        context.onWarning?.(found.warning);
      }
      const options = { ...context.options, [serverOption(server)]: found.file };
      return Object.assign(await kind.start({ ...context, options }), { version: found.version });
    },
  };
}
