/** The system `maelstrom`, with the name and the settings of a YAML adapter. */

import { dirname, resolve } from 'node:path';
import { shippedKinds } from '#nemesis/index';
import { pickFields } from '#packages/core/fields';
import { problemsIn, shown, wrongShape } from '#packages/core/shape';
import { applicableOffer, electionTimeoutOf } from '../../adapter/events.ts';
import { exclusionsOf } from '../../adapter/hunt-space.ts';
import { adapterKind } from '../../adapter/kind.ts';
import { conflicts } from '../../adapter/problems.ts';
import { starterProblem } from '../../adapter/stepped/starter.ts';
import type { HuntSpace, Options, System } from '../../adapter/system.ts';
import { withEventsOfStage } from '../../adapter/unfinished/adapter.ts';
import { type MaelstromAdapter, maelstromSchema } from '../../adapter/yaml/maelstrom.ts';
import { commandWords } from '../../adapter/yaml/placeholders.ts';
import { eventOfferIn } from '../../maelstrom/events.ts';
import { distributions } from '../../maelstrom/latency.ts';
import { optionsSchema, type Settings } from '../../maelstrom/options.ts';
import { maelstromWorkloads } from '../../maelstrom/workloads/index.ts';
import { modelledOptions } from '../../sim/modelled.ts';
import { eventProblems, logProblems } from '../../system-kind/events/schema.ts';
import { libraryOf } from '../../system-kind/messages/presets.ts';
import type { SystemKind } from '../../system-kind/system.ts';
import { maelstrom, whenDurable } from './maelstrom.ts';

/** The router's options. By default it adds nothing to the network, as a comparison needs. */
const routerDefaults = {
  latency: 0,
  latencyDistribution: distributions,
  duplicates: 0,
  reordered: 0,
};

const routerSchema = optionsSchema
  .pick({ latency: true, latencyDistribution: true, duplicates: true, reordered: true })
  .strip();

function checkOptions(options: Options): Record<string, string> {
  const { issues = [] } = routerSchema.safeParse(options).error ?? {};
  return Object.fromEntries(issues.map(({ path, message }) => [path[0], message]));
}

const ownOptions = (options: Options): Options =>
  Object.fromEntries(
    Object.entries(options).filter(([name]) => !Object.hasOwn(routerDefaults, name)),
  );

const faultsOf = ({ maelstrom: { durable } }: MaelstromAdapter): readonly string[] =>
  (durable ? whenDurable : maelstrom).faults ?? [];

function systemOf(adapter: MaelstromAdapter): System {
  const { maelstrom: node, hunt, ...shared } = adapter;
  const { workload = 'lin-kv', durable } = node;
  const { options: all } = whenDurable.huntSpace;
  // Maelstrom itself never duplicates a message.
  const varied = durable ? all : pickFields(all, ['latency', 'latencyDistribution']);
  const free = Object.entries(varied).filter(([name]) => shared.options?.[name] === undefined);
  const options = { ...Object.fromEntries(free), ...(hunt as HuntSpace | undefined)?.options };
  const { defaults } = durable || workload === 'lin-kv' ? whenDurable : maelstrom;
  const unsupported = shippedKinds.filter((kind) => !faultsOf(adapter).includes(kind));
  return {
    world: 'sim',
    ...shared,
    workloads: [workload],
    options: { ...routerDefaults, ...shared.options },
    checkOptions,
    defaults: { ...defaults, ...shared.defaults },
    excludeFaults: [...exclusionsOf(shared), ...unsupported],
    hunt: { ...hunt, options },
  };
}

function kindOf(adapter: MaelstromAdapter, system: System, file: string): SystemKind<Options> {
  const { command, workload, durable = false } = adapter.maelstrom;
  const [bin = '', ...args] = commandWords(command);
  const cwd = dirname(resolve(file));
  const events = { ...pickFields(adapter, ['events', 'logs']), file };
  const settingsOf = (options: Options): Settings => ({
    ...optionsSchema.parse({ ...routerSchema.parse(options), bin, args, durable }),
    ...pickFields(system, ['tolerates']),
    electionTimeoutMs: electionTimeoutOf(system, options),
    events,
    adapter: { file, cwd, nodeOptions: adapter.options && ownOptions(options) },
  });
  // Any node of a single-decree Paxos may propose.
  const offer = applicableOffer(
    eventOfferIn(events),
    system.leaderless ?? workload === 'consensus',
  );
  // A node has no address, and serves only the requests of its workload.
  const {
    networks: _,
    partsOnHosts: _parts,
    requests: _calls,
    offers: _offers,
    ...kind
  } = adapterKind(system, file);
  const { faultAdvice, huntNote } = whenDurable;
  return {
    ownWorkloads: maelstromWorkloads,
    ...kind,
    ...pickFields(maelstrom, [
      'remedies',
      'cutStyle',
      'routesMessages',
      'endsWithNode',
      'figures',
      'files',
    ]),
    faults: faultsOf(adapter),
    faultAdvice: durable
      ? faultAdvice
      : 'for faults of processes, disks and clocks, set `durable: true`; see docs/maelstrom.md',
    configured: () => (durable ? { huntNote } : {}),
    refusesFaults: starterProblem(cwd, JSON.stringify(command)),
    leaderless: system.leaderless === true || !offer.logsLeaders,
    hasLog: false,
    events: () => offer,
    controls: (options) => kind.controls(ownOptions(options)),
    start: (context) => maelstrom.start({ ...context, options: settingsOf(context.options) }),
    simulation: {
      runs: 'in-worker',
      models: [...modelledOptions.Maelstrom, 'network.latencyMs', 'network.clientLatencyMs'],
      triggers: durable ? ['log', 'disk'] : ['log'],
      messageFormat: async () => ({ library: libraryOf(Object(adapter.events).messages) }),
      async load() {
        const { startMaelstrom } = await import('../../maelstrom/simulated-cluster.ts');
        return (context) =>
          startMaelstrom({ ...context, options: settingsOf(context.options as Options) });
      },
    },
  };
}

/** `source` names the file in messages. Throws BadInput that lists everything that is wrong. */
export function maelstromAdapter(
  value: unknown,
  source: string,
  file: string,
): { readonly system: System; readonly kind: SystemKind } {
  const refuse = (problems: readonly string[]): void => {
    if (problems.length > 0) throw wrongShape(source, 'a Maelstrom node', problems, 'maelstrom.md');
  };
  const adapter = value as MaelstromAdapter;
  refuse([
    ...problemsIn(maelstromSchema, value, 'the file'),
    ...eventProblems(adapter.events, source),
    ...logProblems(adapter.logs, source),
  ]);
  const system = systemOf(adapter);
  const { workload } = adapter.maelstrom;
  const known = [...maelstromWorkloads.keys()];
  if (workload !== undefined && !known.includes(workload))
    refuse([`maelstrom.workload is ${shown(workload)}; allowed: ${known.join(', ')}`]);
  refuse(conflicts(system));
  return { system, kind: kindOf(withEventsOfStage(adapter), system, file) };
}
