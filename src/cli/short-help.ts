/** `-h`: the common commands or options, and one example, on one screen. */

import type { Command } from 'commander';
import { commandGroups, flags, startGroup } from './help-groups.ts';

/** The other commands have so few options that `-h` shows all. */
export const commonOptions: Readonly<Record<string, readonly string[]>> = {
  init: flags('client command example'),
  adapter: flags('world nodes out skip-build'),
  hunt: flags('time-budget runs world nemesis seed'),
  replay: flags('variations env dump gdb'),
  test: flags('nemesis time nodes world seed'),
  shrink: flags('time-budget workers adapter'),
  chaos: flags('minutes world groups seed'),
  compare: flags('nemesis rounds time capacity'),
  failover: flags('times ways expect world'),
  sweep: flags('fault from to target world'),
  maelstrom: flags('bin workload node-count time-limit nemesis'),
  check: flags('model init time-limit visualize'),
  isolation: flags('url levels time'),
  reproduce: flags('all findings html'),
};

const pathOf = (command: Command): string =>
  command.parent ? `${pathOf(command.parent)} ${command.name()}` : command.name();

export function shortHelp(command: Command, example: string): string {
  const common = commonOptions[command.name()];
  const help = command.createHelp();
  const shown = common
    ? common.flatMap((flag) => command.options.filter(({ long }) => long === flag))
    : command.options.filter(({ hidden }) => !hidden);
  const commands = help.visibleCommands(command);
  Object.assign(help, {
    visibleOptions: () => shown,
    visibleCommands: () => (common ? [] : commands),
    commandDescription: () => command.summary() || command.description(),
  });
  const more = common ? `All options: ${pathOf(command)} --help\n` : '';
  return `${help.formatHelp(command, help)}\nExample: ${example}\n${more}`;
}

export function shortMainHelp(program: Command): string {
  const { [startGroup]: start = [], Internal: _, ...others } = commandGroups;
  const summaryOf = (name: string) =>
    program.commands.find((one) => one.name() === name)?.summary();
  return [
    'Usage: dissent <command> [options]',
    '',
    program.description(),
    '',
    `${startGroup}:`,
    ...start.map((name) => `  dissent ${name.padEnd(9)}${summaryOf(name)}`),
    '',
    ...Object.entries(others).map(
      ([title, names]) => `${`${title}:`.padEnd(15)}${names.join(', ')}`,
    ),
    '',
    '`dissent <command> -h` shows its common options, and `--help` all of them.',
    '`dissent --help` describes every command and the exit codes.',
    '',
  ].join('\n');
}
