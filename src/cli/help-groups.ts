/** Subheadings for long lists in the help. */

import { Command, Help, type HelpConfiguration, type Option } from 'commander';

/** The names of commands or long options by subheading, in the order of the help. */
export type HelpGroups = Readonly<Record<string, readonly string[]>>;

export const commandGroups: HelpGroups = {
  'Test a system': ['test', 'hunt', 'chaos', 'maelstrom', 'isolation', 'check'],
  'Write an adapter': ['init', 'adapter'],
  Measure: ['compare', 'failover', 'sweep'],
  'Work with results': [
    'replay',
    'shrink',
    'analyze',
    'report',
    'serve',
    'store',
    'resume',
    'merge',
  ],
  'Study algorithms and known findings': ['scenario', 'playground', 'reproduce'],
  'Look up': ['list', 'doctor', 'schema', 'help'],
  Internal: ['host'],
};

const flags = (names: string): string[] => names.split(' ').map((name) => `--${name}`);

/** Of `test` and `compare`. */
export const testOptionGroups: HelpGroups = {
  Run: flags('rounds capacity max-p99 vary time seed world sim-options'),
  Workload: flags('workload workload-options clients rate closed-loop odd-values op-timeout'),
  Faults: flags('nemesis intensity interval schedule fault require final-checks dry-run'),
  Checking: flags('consistency-model check check-timeout recovery-timeout outage-threshold'),
  Cluster: flags(
    'nodes system-options machine node-cpu disk-profile regions network toxiproxy ports hosts',
  ),
  Output: flags('out name json no-trace help'),
};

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
      if (!visible.some((item) => sectionOf(item) === section)) {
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
