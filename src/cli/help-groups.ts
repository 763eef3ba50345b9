/** Subheadings for long lists in the help. */

import { Command, Help, type HelpConfiguration, type Option } from 'commander';

/** The names of commands or long options by subheading, in the order of the help. */
export type HelpGroups = Readonly<Record<string, readonly string[]>>;

export const startGroup = 'Start here, in your project';

export const commandGroups: HelpGroups = {
  [startGroup]: ['init', 'adapter', 'hunt', 'replay'],
  'Other tests': ['test', 'chaos', 'maelstrom', 'isolation', 'check'],
  Measure: ['compare', 'failover', 'sweep'],
  Results: ['shrink', 'analyze', 'report', 'serve', 'store', 'resume', 'merge'],
  Study: ['scenario', 'playground', 'reproduce'],
  'Look up': ['list', 'doctor', 'schema', 'help'],
  Internal: ['host'],
};

export const flags = (names: string): string[] => names.split(' ').map((name) => `--${name}`);

/** Of all commands, so that an option is always under the same heading. */
export const optionGroups: HelpGroups = {
  Run: [
    ...flags(
      'rounds capacity max-p99 vary times runs test-count time-budget minutes time time-limit',
    ),
    ...flags('variations attempts seed world sim-options workers shard skip-build'),
  ],
  Search: flags('corpus coverage failures shrink-budget runs-per-candidate explore'),
  Debugging: flags('env dump gdb gdb-port at inspect log-stderr log-net-send log-net-recv'),
  Input: flags('format map independent no-independent'),
  Workload: [
    ...flags(
      'workload workload-options clients concurrency rate closed-loop odd-values op-timeout',
    ),
    ...flags('key-count max-txn-length max-writes-per-key'),
  ],
  Faults: [
    ...flags(
      'nemesis scenario groups ways intensity interval nemesis-interval schedule fault from to target',
    ),
    ...flags('require final-checks dry-run'),
  ],
  Checking: [
    ...flags('model consistency-model consistency-models known expect budget availability'),
    ...flags('check min-successes check-timeout recovery-timeout outage-threshold'),
  ],
  Cluster: [
    ...flags('adapter nodes node-count node nodes-file system-options machine node-cpu'),
    ...flags('disk-profile regions network toxiproxy ports hosts'),
  ],
  Output: flags('out name keep visualize json no-trace help'),
};

/** A shorter list needs no subheadings. */
const groupedItemsMin = 12;

const nameOf = (item: Command | Option): string =>
  item instanceof Command ? item.name() : (item.long ?? '');

/**
 * Groups the items of one section; those that `groups` omits come last, under `rest`. The
 * subheadings are indented below the usual `Commands:` or `Options:`, so that scripts which read
 * these sections still find every item.
 */
export function grouped(
  section: 'Commands:' | 'Options:',
  groups: HelpGroups,
  rest = 'Other',
): HelpConfiguration {
  const order = Object.values(groups).flat();
  return {
    groupItems(all, visible, sectionOf) {
      if (
        visible.length < groupedItemsMin ||
        !visible.some((item) => sectionOf(item) === section)
      ) {
        return new Help().groupItems(all, visible, sectionOf);
      }
      const named = (name: string) => visible.filter((item) => nameOf(item) === name);
      const lists = [
        ...Object.entries(groups).map(([title, names]) => ({ title, items: names.flatMap(named) })),
        { title: rest, items: visible.filter((item) => !order.includes(nameOf(item))) },
      ].filter(({ items }) => items.length > 0);
      return new Map(
        lists.map(({ title, items }, i) => [`${i === 0 ? `${section}\n` : ''} ${title}:`, items]),
      );
    },
  };
}
