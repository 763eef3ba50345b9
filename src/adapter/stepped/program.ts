/** The harness's end of the pipes to a stepped program, whatever runs its process. */

import { GlueFailure, Untestable } from '#packages/core/errors';
import { causeIn } from '../../sim/runtime/exit-reason.ts';
import { crashIn } from '../../sim/runtime/go/traces.ts';
import { ContractError } from './contract-error.ts';
import { Exchange, type ExchangeParts } from './exchange.ts';
import { UnsupportedUse } from './unsupported.ts';

/** Go ends the process if a channel or timer of one async node is used outside that node. */
const sharedInGo = /^fatal error: .*synctest.*bubble.*/m;

const keptCharacters = 1_000_000;
const tailCharacters = 8000;

/** The end of what the processes of a test have printed, which belongs to no single node. */
export class ProgramOutput {
  text = '';
  /** Whether any of them has responded. Until then, a failure says nothing about the algorithm. */
  hasResponded = false;

  append(text: string): void {
    this.text += text;
    if (this.text.length > 2 * keptCharacters) this.text = this.text.slice(-keptCharacters);
  }
}

export interface ProgramHooks extends Omit<ExchangeParts, 'write'> {
  readonly output: ProgramOutput;
  readonly onError: (error: ContractError) => void;
}

/** The error that ends the test. `file` is the adapter. */
export const testErrorOf = (file: string, error: ContractError): Error =>
  new (error instanceof UnsupportedUse ? Untestable : GlueFailure)(`${file}: ${error.message}`);

export interface RunningProgram {
  readonly exchange: Exchange;
  /** `isSound`: the test has ended without a failure of the program. */
  close(isSound: boolean): void;
}

export class ProgramEnd {
  readonly exchange: Exchange;
  readonly #hooks: ProgramHooks;
  /** Since the last line of inputs. */
  #recentOutput = '';

  constructor(hooks: ProgramHooks, write: (line: string) => void) {
    this.#hooks = hooks;
    this.exchange = new Exchange({
      ...hooks,
      write: (line) => {
        this.#recentOutput = '';
        write(line);
      },
    });
  }

  /** Takes its stdout. */
  read(text: string): void {
    try {
      this.exchange.read(text);
      this.#hooks.output.hasResponded ||= this.exchange.responses > 0;
    } catch (error) {
      if (!(error instanceof ContractError)) throw error;
      this.#hooks.onError(error);
    }
  }

  /** Takes its stderr. */
  print(text: string): void {
    this.#recentOutput = (this.#recentOutput + text).slice(-tailCharacters);
    this.#hooks.output.append(text);
  }

  timedOut(limit: string): void {
    const problem = `did not respond to its inputs within ${limit}`;
    if (this.#hooks.output.hasResponded) return this.exchange.crash(`the program ${problem}`);
    this.#hooks.onError(
      new ContractError(problem, 'end each line with a newline, and flush stdout'),
    );
  }

  /** `describe` gives the reason if the output shows no panic. */
  exited(describe: (output: string) => string): void {
    const [recent, { output, onError }] = [this.#recentOutput, this.#hooks];
    const shared = sharedInGo.exec(output.text);
    if (shared) {
      const text = crashIn(shared.input.slice(shared.index)) ?? shared[0];
      return onError(new UnsupportedUse({ node: 'a node', what: 'thread', text }));
    }
    const reason = causeIn(recent) ?? describe(recent);
    if (output.hasResponded) return this.exchange.crash(`${reason}\n${recent}`.trim());
    const tail = output.text.slice(-tailCharacters / 4).trimEnd();
    onError(new ContractError(`exited at its start: ${reason}${tail && `\n${tail}`}`));
  }
}
