/**
 * `dissent maelstrom`: the command line of Maelstrom, so that its published commands run as they
 * are, and our own nodes for it.
 */

import { type Command, InvalidArgumentError, Option } from 'commander';
import { BadInput } from '#packages/core/errors';
import { ShortHelpCommand } from './command.ts';
import type { Flags } from './maelstrom-test.ts';
import { list, milliseconds, number, seconds } from './options.ts';
import {
  jsonOption,
  minSuccessesOption,
  nodeCpuOption,
  outOption,
  regionsOption,
  seedOption,
} from './shared-options.ts';
import { inShell, type Outcome, type Shell } from './shell.ts';

const first = 'dissent maelstrom test -w echo --bin ./node --node-count 1 --time-limit 10';

/** Web pages turn `--` into a dash, and people paste it. */
const withPlainDashes = (args: string[]): string[] => {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  return args.map((arg, at) => (at < end ? arg.replace(/^(?:[–—]-?|-[–—])(?=\w)/, '--') : arg));
};

class PastedCommand extends ShortHelpCommand {
  override parseOptions(args: string[]) {
    return super.parseOptions(withPlainDashes(args));
  }
}

function share(text: string): number {
  if (text === 'total') return 1;
  const value = number(text);
  if (value >= 0 && value <= 1) return value;
  throw new InvalidArgumentError(`total, or a number from 0 to 1, is needed, got "${text}"`);
}

/** Subcommands are loaded lazily, because a node must start quickly. */
async function run(
  shell: Shell,
  [command, ...args]: readonly string[],
  flags: Flags,
): Promise<Outcome> {
  if (command === 'node') {
    const { runOwnNode } = await import('../systems/maelstrom/builtin-node.ts');
    const { algorithms, rolesIn } = await import('../builtin/consensus/algorithms.ts');
    const { algorithm, electionTimeout } = flags;
    const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
    // Maelstrom's clients may contact any single node.
    const alike = [...algorithms.values()].filter(
      (one) =>
        one.agreeing === undefined &&
        rolesIn({ algorithm: one.name, options: {} }, nodes).servers.length === nodes.length,
    );
    if (!alike.some(({ name }) => name === algorithm)) {
      const known = algorithms.get(algorithm);
      const isDoubted = known?.agreeing !== undefined;
      const reason = isDoubted ? 'is for clients that ask all nodes' : 'has nodes without clients';
      const why = known === undefined ? 'is not known' : reason;
      const allowed = alike.map(({ name }) => name).join(', ');
      throw new BadInput(`--algorithm ${algorithm} ${why}; allowed: ${allowed}`);
    }
    await runOwnNode({ algorithm, electionTimeoutMs: electionTimeout });
    return {};
  }
  if (command === 'serve') {
    const { serveCommand } = await import('./serve.ts');
    await serveCommand().parseAsync(['--port', `${flags.port}`, '--', flags.out], { from: 'user' });
    return {};
  }
  if (command !== 'test') {
    throw new BadInput(
      `maelstrom ${command} is not known; allowed: test, node, serve\nnext: ${first}`,
    );
  }
  if (flags.bin === undefined) {
    throw new BadInput(`--bin is missing: which program every node runs\nnext: ${first}`);
  }
  const { testNodes } = await import('./maelstrom-test.ts');
  return testNodes(shell, args, flags);
}

/** Options that Maelstrom inherits from Jepsen, and that mean nothing for local nodes. */
const ignoredOptions = [
  '--leave-db-running',
  '--logging-json',
  '--no-ssh',
  '--password <text>',
  '--ssh-private-key <file>',
  '--strict-host-key-checking',
  '--username <name>',
];

export const maelstromCommand = (): Command =>
  ignoredOptions
    .reduce(
      (command, flag) => command.addOption(new Option(flag).hideHelp()),
      new PastedCommand('maelstrom').withExamples(first),
    )
    .argument(
      '<test...>',
      'test; serve: browse the results; node: run a built-in node. Arguments after -- go to every node',
    )
    .option('--bin <file>', 'the program that every node runs')
    .option(
      '-w, --workload <name>',
      'the workload, such as broadcast; see docs/maelstrom.md',
      'lin-kv',
    )
    .option('--node-count <n>', 'nodes n0, n1, ... (default: n1 to n5)', number)
    .option('--nodes <names>', 'node names, such as n1,n2,n3', list)
    .option(
      '-n, --node <name>',
      'one node by name; may be repeated',
      (name: string, all: string[] | undefined) => [...(all ?? []), name],
    )
    .option('--nodes-file <file>', 'a file with one node name per line')
    .option('--time-limit <seconds>', 'duration of the workload and faults', seconds, 60)
    .option('--rate <ops>', 'requests per second over all clients; 0: none', number, 5)
    .option('--concurrency <n>', 'clients; 2n: two per node', '1n')
    .option('--latency <ms>', 'mean latency between nodes', milliseconds, 0)
    .option('--latency-dist <name>', 'constant, uniform, exponential', 'constant')
    .option('--nemesis <faults>', 'partition', list)
    .option('--nemesis-interval <seconds>', 'time between faults', seconds, 10)
    .option(
      '--availability <share>',
      'fraction of requests that must succeed: total, or 0 to 1',
      share,
    )
    .option('--topology <name>', 'broadcast: grid, line, total, tree, tree2, tree3, tree4')
    .option('--key-count <n>', 'number of keys in use at a time', number)
    .option('--max-txn-length <n>', 'maximum operations per transaction', number)
    .option('--max-writes-per-key <n>', 'writes to a key before it is retired', number)
    .option('--consistency-models <names>', 'the consistency models of transactions', list)
    .option('--test-count <n>', 'number of runs; stops at the first failure', number, 1)
    .option('--events <file>', 'a YAML file with the patterns of protocol events, or a preset')
    .option('--durable', 'give each node a data directory, and allow kills and power losses')
    .option('--log-stderr', 'print the stderr of the nodes', false)
    .option('--log-net-send', 'print every message sent', false)
    .option('--log-net-recv', 'print every message received', false)
    .option('--algorithm <name>', 'node: the algorithm, such as paxos', 'raft')
    .option('--election-timeout <ms>', 'node: the election timeout', milliseconds, 300)
    .option('-p, --port <n>', 'serve: the port, on 127.0.0.1', number, 8080)
    .option('--world <world>', 'real, or sim for deterministic simulation', 'real')
    .addOption(seedOption('the workload and faults'))
    .addOption(regionsOption())
    .addOption(nodeCpuOption())
    .addOption(minSuccessesOption())
    .addOption(outOption())
    .addOption(jsonOption())
    .action(inShell(run));
