/** Generates the body of `docs/commands.md` from the commands themselves. */

import { type Argument, type Command, Help, type Option } from 'commander';
import { commandsFor, entries } from '#src/cli/commands';
import { commandGroups } from '#src/cli/help-groups';
import { code, linked, table } from './markdown.ts';

const help = new Help();

/** The default of `--workers` is the number of cores of whichever machine generates the page. */
const describe = (option: Option): string =>
  option.long === '--workers' && option.defaultValue !== undefined
    ? `${option.description} (default: one per core)`
    : `${help.optionDescription(option).replace(' (default: false)', '')}${option.mandatory ? ' (required)' : ''}`;

const termOf = (argument: Argument): string => {
  const name = `${argument.name()}${argument.variadic ? '...' : ''}`;
  return argument.required ? `<${name}>` : `[${name}]`;
};

/** Of `test`: the general options in the order of its help, then those of particular systems. */
function optionsOf(command: Command): readonly Option[] {
  const own = command.createHelp();
  const groups = own.groupItems(
    [...command.options],
    own.visibleOptions(command),
    () => 'Options:',
  );
  return [...groups.values()].flat().filter(({ long }) => long !== '--help');
}

const rowOf = (option: Option): string[] => [code(option.flags), linked(describe(option))];
const keyOf = (option: Option): string => rowOf(option).join();

/** Of each flag, its most frequent meaning, if several commands have it. */
function sharedOptions(commands: readonly Command[]): readonly Option[] {
  const byFlag = Map.groupBy(commands.flatMap(optionsOf), ({ long }) => long);
  return [...byFlag.values()]
    .flatMap((options) => {
      const meanings = [...Map.groupBy(options, keyOf).values()];
      const [usual = []] = meanings.toSorted((a, b) => b.length - a.length);
      return usual.length > 1 ? usual.slice(0, 1) : [];
    })
    .toSorted((a, b) => a.flags.localeCompare(b.flags, 'en'));
}

/** `elsewhere`: the options that other sections describe, by the link to each. */
function sections(
  command: Command,
  path: string,
  elsewhere: Readonly<Record<string, readonly Option[]>>,
): string[] {
  const byPlace = Map.groupBy(optionsOf(command), (option) =>
    Object.keys(elsewhere).find((link) => elsewhere[link]?.map(keyOf).includes(keyOf(option))),
  );
  const rows = [
    ...command.registeredArguments.map((one) => [
      code(termOf(one)),
      linked(help.argumentDescription(one)),
    ]),
    ...(byPlace.get(undefined) ?? []).map(rowOf),
  ];
  return [
    `## ${path}`,
    command.description(),
    ...(rows.length === 0 ? [] : [table(['Argument or option', 'Description'], rows)]),
    ...[...byPlace].flatMap(([link, options]) =>
      link ? `${link}: ${options.map(({ long = '' }) => code(long)).join(', ')}.` : [],
    ),
    ...command.commands.flatMap((sub) => sections(sub, `${path} ${sub.name()}`, elsewhere)),
  ];
}

export async function cliReference(): Promise<string> {
  const all = await commandsFor(entries.map(({ name }) => name));
  const named = (name: string) => all.filter((command) => command.name() === name);
  const groups = Object.entries(commandGroups).filter(([title]) => title !== 'Internal');
  const ofTest = named('test').flatMap(({ options }) => options);
  const overview = groups.map(([title, names]) => [
    title,
    names
      .flatMap(named)
      .map((command) => `[${code(command.name())}](#dissent-${command.name()})`)
      .join(', '),
  ]);
  const commands = groups.flatMap(([, names]) => names.flatMap(named));
  // `compare` has nearly all the options of `test`.
  const shared = sharedOptions(commands.filter((command) => command.name() !== 'compare'));
  return [
    table(['Purpose', 'Commands'], overview),
    ...commands.flatMap((command) =>
      sections(command, `dissent ${command.name()}`, {
        '[Shared options](#shared-options)': shared,
        '[As in `test`](#dissent-test)': command.name() === 'compare' ? ofTest : [],
      }),
    ),
    '## Shared options',
    table(['Option', 'Description'], shared.map(rowOf)),
  ].join('\n\n');
}
