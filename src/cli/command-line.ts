/** The command line: one file per command, exit codes in one place. */

import type { Writable } from 'node:stream';
import { inspect } from 'node:util';
import { type Command, CommanderError } from 'commander';
import { enterCommandScope } from '#packages/core/command-scope';
import { maskText } from '#packages/core/credentials';
import {
  BadInput,
  exitCodes,
  HarnessFailure,
  Interrupted,
  messageOf,
  Undecided,
} from '#packages/core/errors';
import { dissentVersion, documentText } from '#packages/core/format';
import { invocation, printError } from '#packages/core/invocation';
import { plainLines, printableLines } from '#reports/kit/text';
import { type BudgetClock, useBudgetClock } from '../batch/budget-clock.ts';
import { withPages } from '../batch/example-file.ts';
import type { SharedWorker } from '../run/programs/shared-worker.ts';
import { ShortHelpCommand } from './command.ts';
import { commandsFor } from './commands.ts';
import { commandGroups, grouped } from './help-groups.ts';
import { placeResults } from './results-folder.ts';

async function programFor(args: readonly string[]): Promise<Command> {
  const program = new ShortHelpCommand('dissent')
    .description('Fault injection and consistency checking for replicated systems.')
    .version(dissentVersion)
    .configureHelp({ ...grouped('Commands:', commandGroups), subcommandTerm: (one) => one.name() })
    .helpCommand('help [command]', 'Show all options of a command')
    .addHelpText(
      'after',
      '\nExit codes: 0 valid, 1 violation, 2 inconclusive, 3 liveness failure,\n            130 interrupted, 254 bad input, 255 harness failure.' +
        '\nManual: docs/README.md in the package.' +
        '\nExample: dissent test raft --nemesis partition,kill,pause --time 30 --seed 7',
    )
    .showHelpAfterError('(see dissent --help)');

  for (const command of await commandsFor(args)) program.addCommand(command);

  program.hook('preSubcommand', async (_, command) => {
    if (command.name() !== 'test') return;
    await (await import('./test.ts')).adaptToSystem(command, program.args[1]);
  });

  program.hook('preAction', (_, command) => {
    for (let one: Command | null = command; one !== null; one = one.parent) placeResults(one);
  });

  return program;
}

const printable = (text: string): string => printableLines(text).join('\n');

/** Also prints the error, unless commander has. */
function exitCodeOf(error: unknown): number {
  if (error instanceof CommanderError) {
    return error.exitCode === 0 ? exitCodes.valid : exitCodes.badInput;
  }
  if (error instanceof BadInput) {
    printError(withPages(printable(`dissent: ${error.message}`)));
    return exitCodes.badInput;
  }
  if (error instanceof Undecided) {
    printError(printable(`dissent: inconclusive: ${error.message}`));
    return exitCodes.unknown;
  }
  if (error instanceof HarnessFailure) {
    printError(withPages(printable(`dissent: the harness failed: ${error.message}`)));
    return exitCodes.harnessFailure;
  }
  if (error instanceof Interrupted) {
    printError(plainLines(`dissent: ${error.message}`));
    return exitCodes.interrupted;
  }
  printError(`dissent: unexpected error, this is a bug in Dissent: ${plainLines(inspect(error))}`);
  return exitCodes.harnessFailure;
}

async function execute(args: readonly string[]): Promise<number> {
  const program = await programFor(args);
  try {
    await program.parseAsync(args, { from: 'user' });
    return invocation().exitCode;
  } catch (error) {
    if (error instanceof BadInput) error.message = maskText(error.message);
    const exitCode = exitCodeOf(error);
    // `--json` always prints a document: here, the reason why there is no verdict.
    if (exitCode !== exitCodes.valid && args.includes('--json')) {
      const message = messageOf(error);
      const document = { valid: 'unknown', exitCode, reasons: [message], error: message };
      invocation().stdout.write(plainLines(documentText(document)));
    }
    return exitCode;
  }
}

/** The defaults are those of the process. */
export interface CommandContext {
  /** It is the process's working directory until the command ends. */
  readonly cwd?: string | undefined;
  readonly stdout?: Writable;
  readonly stderr?: Writable;
  readonly signal?: AbortSignal;
  /** Replaces the threads and simulation processes that the command would start. */
  readonly worker?: SharedWorker | undefined;
  readonly clock?: BudgetClock | undefined;
  readonly onVerdict?: () => void;
}

/** Returns the exit code. Rejects while another command runs in this process. */
export async function runCommandLine(
  args: readonly string[],
  { cwd, worker, clock, ...given }: CommandContext = {},
): Promise<number> {
  using scope = enterCommandScope();
  Object.assign(invocation(), { args, ...given });
  scope.use(worker?.use());
  scope.use(clock && useBudgetClock(clock));
  if (cwd !== undefined) {
    scope.adopt(process.cwd(), (before) => process.chdir(before));
    process.chdir(cwd);
  }
  return await execute(args);
}
