/** Creates commands with examples, which appear in the help and after usage errors. */

import { Command, type HelpContext } from 'commander';
import { grouped, optionGroups } from './help-groups.ts';
import { shortHelp } from './short-help.ts';

/** Commander does not tell `-h` from `--help`. */
export class ShortHelpCommand extends Command {
  readonly #shortHelp: (command: Command) => string;

  constructor(name: string, short: (command: Command) => string) {
    super(name);
    this.#shortHelp = short;
    this.helpOption('-h, --help', 'show the short help (-h), or all of it (--help)');
  }

  override outputHelp(context?: HelpContext | ((text: string) => string)): void {
    const error = typeof context === 'object' && context.error;
    const { writeErr, writeOut } = this.configureOutput();
    if (error) writeErr?.(this.#shortHelp(this));
    else if (this.args.includes('-h')) writeOut?.(this.#shortHelp(this));
    else super.outputHelp();
  }
}

const label = (count: number): string => (count === 1 ? 'Example: ' : 'Examples: ');

const durationNote = ({ options }: Command): string =>
  options.some(({ flags }) => /<(?:ms|seconds|days)>/.test(flags))
    ? '\nA duration may have a unit: 500ms, 90s, 5m, 1h30m, 7d.'
    : '';

/** The first example is shown with usage errors. */
export function newCommand(name: string, first: string, ...more: readonly string[]): Command {
  const examples = [first, ...more];
  const start = label(examples.length);
  return new ShortHelpCommand(name, (command) => shortHelp(command, first))
    .configureHelp(grouped('Options:', optionGroups))
    .addHelpText('after', ({ command }) => durationNote(command))
    .addHelpText('after', `\n${start}${examples.join(`\n${' '.repeat(start.length)}`)}`)
    .showHelpAfterError(`(for example: ${first}; --help shows all options)`);
}
