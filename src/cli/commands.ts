/**
 * The commands in the order of the help. A command's file, and all that it needs, is loaded when
 * the command is called.
 */

import { Command } from 'commander';

interface Entry {
  readonly name: string;
  /** One line, for the main help. */
  readonly summary: string;
  /** If there is more to say. */
  readonly description?: string;
  readonly load: () => Promise<Command>;
}

export const entries: readonly Entry[] = [
  {
    name: 'test',
    summary: 'Run one workload under faults, and check its history',
    description: 'Run a workload under faults, check the history and write a report.',
    load: async () => (await import('./test.ts')).testCommand(),
  },
  {
    name: 'compare',
    summary: 'Compare systems under the same workload and faults',
    description:
      'Run the same workload and faults on several systems and report significant differences.',
    load: async () => (await import('./compare.ts')).compareCommand(),
  },
  {
    name: 'failover',
    summary: 'Measure failover time over repeated leader failures',
    description:
      'Measure failover time over repeated leader failures, and optionally check it against an SLO.',
    load: async () => (await import('./failover.ts')).failoverCommand(),
  },
  {
    name: 'sweep',
    summary: 'Find the fault intensity that a system tolerates',
    description:
      'Find the fault intensity, such as latency or loss, at which requests time out or leaders change.',
    load: async () => (await import('./sweep.ts')).sweepCommand(),
  },
  {
    name: 'maelstrom',
    summary: 'Test a Maelstrom node, with the options of Maelstrom',
    load: async () => (await import('./maelstrom.ts')).maelstromCommand(),
  },
  {
    name: 'init',
    summary: 'Draft dissent.yaml, the adapter that describes your system',
    description:
      'Draft dissent.yaml from the build files of your project. Elsewhere, write an adapter from --command, or a working example.',
    load: async () => (await import('./init.ts')).initCommand(),
  },
  {
    name: 'adapter',
    summary: 'Validate the adapter with a smoke test',
    load: async () => (await import('./adapter.ts')).adapterCommand(),
  },
  {
    name: 'hunt',
    summary: 'Run randomized tests, and shrink each failure to a repro',
    description: 'Run randomized tests, one per seed, and shrink each failure to a repro file.',
    load: async () => (await import('./hunt.ts')).huntCommand(),
  },
  {
    name: 'resume',
    summary: 'Resume an interrupted command',
    description: 'Resume an interrupted hunt, campaign, comparison, failover measurement or sweep.',
    load: async () => (await import('./resume.ts')).resumeCommand(),
  },
  {
    name: 'merge',
    summary: 'Merge the shards of a hunt',
    description: 'Merge the results of the shards of a hunt.',
    load: async () => (await import('./merge.ts')).mergeCommand(),
  },
  {
    name: 'chaos',
    summary: 'Run a time-boxed campaign with every fault group',
    description: 'Run a time-boxed campaign: every fault group on every system, with one report.',
    load: async () => (await import('./chaos.ts')).chaosCommand(),
  },
  {
    name: 'check',
    summary: 'Check an existing history against a model',
    description:
      'Check an existing history (JSON, CSV, Jepsen, Porcupine or etcd format) against a model.',
    load: async () => (await import('./check.ts')).checkCommand(),
  },
  {
    name: 'analyze',
    summary: 'Recompute the verdict of a recorded run',
    description: 'Recompute the verdict, metrics and reports of a recorded run or comparison.',
    load: async () => (await import('./analyze.ts')).analyzeCommand(),
  },
  {
    name: 'report',
    summary: 'Regenerate the reports of a result',
    description: 'Regenerate the reports of a result, or of every result in a store.',
    load: async () => (await import('./report.ts')).reportCommand(),
  },
  {
    name: 'replay',
    summary: 'Run repros again, to debug a failure or verify its fix',
    description:
      'Repeat a run or repro file with the same seed and schedule. Only simulated runs repeat exactly.',
    load: async () => (await import('./replay.ts')).replayCommand(),
  },
  {
    name: 'shrink',
    summary: 'Make a repro smaller, and calibrate it',
    description: 'Make a repro smaller, and measure how reliably it catches its bug.',
    load: async () => (await import('./shrink.ts')).shrinkCommand(),
  },
  {
    name: 'store',
    summary: 'List, prune, pack and unpack recorded runs',
    load: async () => (await import('./store.ts')).storeCommand(),
  },
  {
    name: 'serve',
    summary: 'Browse recorded runs in a local web page',
    description: 'Browse recorded runs, new failures and trends in a local web page.',
    load: async () => (await import('./serve.ts')).serveCommand(),
  },
  {
    name: 'scenario',
    summary: 'Step through a scripted consensus scenario',
    description: 'Run a scripted consensus scenario step by step and explain each decision.',
    load: async () => (await import('./scenario.ts')).scenarioCommand(),
  },
  {
    name: 'playground',
    summary: 'Write an interactive page with a simulated cluster',
    description: 'Write an interactive HTML page with a simulated cluster.',
    load: async () => (await import('./playground.ts')).playgroundCommand(),
  },
  {
    name: 'isolation',
    summary: 'Measure the anomalies of SQL isolation levels',
    description: 'Measure which anomalies a SQL database shows at each isolation level.',
    load: async () => (await import('./isolation.ts')).isolationCommand(),
  },
  {
    name: 'reproduce',
    summary: 'Reproduce published experiments and known findings',
    description: 'Reproduce published experiments and known findings about real systems.',
    load: async () => (await import('./reproduce.ts')).reproduceCommand(),
  },
  {
    name: 'host',
    summary: 'Started over ssh by `test --hosts`',
    description: 'Started over ssh by `test --hosts`; not for direct use.',
    load: async () => (await import('./host.ts')).hostCommand(),
  },
  {
    name: 'doctor',
    summary: 'Show what works on this machine',
    description:
      'Show which systems, drivers and faults work on this machine, and how to install the rest.',
    load: async () => (await import('./doctor.ts')).doctorCommand(),
  },
  {
    name: 'list',
    summary: 'List systems, workloads, faults and checkers',
    load: async () => (await import('./list.ts')).listCommand(),
  },
  {
    name: 'schema',
    summary: 'Print the JSON Schema of adapters or fault schedules',
    description: 'Print the JSON Schema of adapters or fault schedules, for editors.',
    load: async () => (await import('./schema.ts')).schemaCommand(),
  },
];

/** All commands. Only those named on the command line are loaded; the others are stubs. */
export const commandsFor = (words: readonly string[]): Promise<readonly Command[]> =>
  Promise.all(
    entries.map(async (entry) => {
      const command = words.includes(entry.name) ? await entry.load() : new Command(entry.name);
      return command.summary(entry.summary).description(entry.description ?? `${entry.summary}.`);
    }),
  );
