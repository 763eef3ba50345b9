/**
 * The commands in the order of the help. A command's file, and all that it needs, is loaded when
 * the command is called.
 */

import { Command } from 'commander';

interface Entry {
  readonly name: string;
  /** Its arguments as its module declares them, for the main help. */
  readonly takes?: string;
  readonly description: string;
  readonly load: () => Promise<Command>;
}

export const entries: readonly Entry[] = [
  {
    name: 'test',
    takes: '[system]',
    description: 'Run a workload under faults, check the history and write a report.',
    load: async () => (await import('./test.ts')).testCommand(),
  },
  {
    name: 'compare',
    takes: '<systems...>',
    description:
      'Run the same workload and faults on several systems and report significant differences.',
    load: async () => (await import('./compare.ts')).compareCommand(),
  },
  {
    name: 'failover',
    takes: '<systems...>',
    description:
      'Measure failover time over repeated leader failures, and optionally check it against an SLO.',
    load: async () => (await import('./failover.ts')).failoverCommand(),
  },
  {
    name: 'sweep',
    takes: '<system>',
    description:
      'Find the fault intensity, such as latency or loss, at which requests time out or leaders change.',
    load: async () => (await import('./sweep.ts')).sweepCommand(),
  },
  {
    name: 'maelstrom',
    takes: '<test...>',
    description: 'Test a Maelstrom node, with the options of Maelstrom.',
    load: async () => (await import('./maelstrom.ts')).maelstromCommand(),
  },
  {
    name: 'init',
    takes: '[file]',
    description: 'Create an adapter file for your system, or a working example.',
    load: async () => (await import('./init.ts')).initCommand(),
  },
  {
    name: 'adapter',
    takes: '[file]',
    description: 'Validate an adapter with a smoke test.',
    load: async () => (await import('./adapter.ts')).adapterCommand(),
  },
  {
    name: 'hunt',
    takes: '[system]',
    description: 'Run randomized tests, one per seed, and shrink each failure to a repro file.',
    load: async () => (await import('./hunt.ts')).huntCommand(),
  },
  {
    name: 'resume',
    takes: '<folder>',
    description: 'Resume an interrupted hunt, campaign, comparison, failover measurement or sweep.',
    load: async () => (await import('./resume.ts')).resumeCommand(),
  },
  {
    name: 'merge',
    takes: '<files...>',
    description: 'Merge the results of the shards of a hunt.',
    load: async () => (await import('./merge.ts')).mergeCommand(),
  },
  {
    name: 'chaos',
    takes: '[systems...]',
    description: 'Run a time-boxed campaign: every fault group on every system, with one report.',
    load: async () => (await import('./chaos.ts')).chaosCommand(),
  },
  {
    name: 'check',
    takes: '<history>',
    description:
      'Check an existing history (JSON, CSV, Jepsen, Porcupine or etcd format) against a model.',
    load: async () => (await import('./check.ts')).checkCommand(),
  },
  {
    name: 'analyze',
    takes: '<folder>',
    description: 'Recompute the verdict, metrics and reports of a recorded run or comparison.',
    load: async () => (await import('./analyze.ts')).analyzeCommand(),
  },
  {
    name: 'report',
    takes: '<folder>',
    description: 'Regenerate the reports of a result, or of every result in a store.',
    load: async () => (await import('./report.ts')).reportCommand(),
  },
  {
    name: 'replay',
    takes: '[path]',
    description:
      'Repeat a run or repro file with the same seed and schedule. Only simulated runs repeat exactly.',
    load: async () => (await import('./replay.ts')).replayCommand(),
  },
  {
    name: 'shrink',
    takes: '<repro>',
    description: 'Make a repro smaller, and measure how reliably it catches its bug.',
    load: async () => (await import('./shrink.ts')).shrinkCommand(),
  },
  {
    name: 'store',
    description: 'List, prune, pack and unpack recorded runs.',
    load: async () => (await import('./store.ts')).storeCommand(),
  },
  {
    name: 'serve',
    takes: '[store]',
    description: 'Browse recorded runs, new failures and trends in a local web page.',
    load: async () => (await import('./serve.ts')).serveCommand(),
  },
  {
    name: 'scenario',
    takes: '<file>',
    description: 'Run a scripted consensus scenario step by step and explain each decision.',
    load: async () => (await import('./scenario.ts')).scenarioCommand(),
  },
  {
    name: 'playground',
    takes: '[repro]',
    description: 'Write an interactive HTML page with a simulated cluster.',
    load: async () => (await import('./playground.ts')).playgroundCommand(),
  },
  {
    name: 'isolation',
    takes: '[system]',
    description: 'Measure which anomalies a SQL database shows at each isolation level.',
    load: async () => (await import('./isolation.ts')).isolationCommand(),
  },
  {
    name: 'reproduce',
    takes: '[name]',
    description: 'Reproduce published experiments and known findings about real systems.',
    load: async () => (await import('./reproduce.ts')).reproduceCommand(),
  },
  {
    name: 'host',
    description: 'Started over ssh by `test --hosts`; not for direct use.',
    load: async () => (await import('./host.ts')).hostCommand(),
  },
  {
    name: 'doctor',
    takes: '[systems...]',
    description:
      'Show which systems, drivers and faults work on this machine, and how to install the rest.',
    load: async () => (await import('./doctor.ts')).doctorCommand(),
  },
  {
    name: 'list',
    description: 'List systems, workloads, faults and checkers.',
    load: async () => (await import('./list.ts')).listCommand(),
  },
  {
    name: 'schema',
    takes: '<what>',
    description: 'Print the JSON Schema of adapters or fault schedules, for editors.',
    load: async () => (await import('./schema.ts')).schemaCommand(),
  },
];

/** A stub with enough for the main help, in which every command has options. */
function outline({ name, takes }: Entry): Command {
  const command = new Command(name).option('--json');
  return takes === undefined ? command : command.argument(takes);
}

/** All commands. Only those named on the command line are loaded; the others are stubs. */
export const commandsFor = (words: readonly string[]): Promise<readonly Command[]> =>
  Promise.all(
    entries.map(async (entry) => {
      const command = words.includes(entry.name) ? await entry.load() : outline(entry);
      return command.description(entry.description);
    }),
  );
