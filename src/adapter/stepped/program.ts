/**
 * Handles a stepped program's output, assertions, timeout and exit, whether its process is ordinary
 * or simulated.
 */

import type { Assertion } from '#checkers/assertions';
import { codeOf, withCode } from '#packages/core/error-code';
import { GlueFailure, Untestable } from '#packages/core/errors';
import { causeIn } from '../../sim/runtime/exit-reason.ts';
import { crashIn } from '../../sim/runtime/go/traces.ts';
import { type Effect, type Input, maxLineLength } from './contract.ts';
import { ContractError } from './contract-error.ts';
import { Exchange, type ExchangeParts } from './exchange.ts';
import type { ProgramOutput } from './output.ts';
import { endsInCleanup, splitAtMarks, withoutMarks } from './output-marks.ts';
import { UnsupportedUse } from './unsupported.ts';

/**
 * Matches the fatal error with which Go ends the process if a channel or timer of one async node is
 * used outside that node.
 */
const synctestBubbleError = /^fatal error: .*synctest.*bubble.*/m;

const tailCharacters = 8000;

export interface ProgramHooks extends Omit<ExchangeParts, 'write' | 'onEffects'> {
  readonly output: ProgramOutput;
  readonly onError: (error: ContractError) => void;
}

/** Converts a ContractError to the error that ends the test. `file` is the adapter's path. */
export const testErrorOf = (file: string, error: ContractError): Error =>
  withCode(
    codeOf(error),
    new (error instanceof UnsupportedUse ? Untestable : GlueFailure)(`${file}: ${error.message}`),
  );

export interface RunningProgram {
  readonly exchange: Exchange;
  /**
   * Stops using the program. `isHealthy` says that the test ended without a failure of the program.
   */
  close(isHealthy: boolean): void;
}

/** The harness's end of the pipes to a stepped program. */
export class ProgramPipes {
  readonly exchange: Exchange;
  /**
   * Whether all output comes from this process. If not, some may come from other nodes' processes.
   */
  hasOwnOutput = true;
  readonly #hooks: ProgramHooks;
  /** The tail of what the program has printed since the last line of inputs. */
  #recentOutput = '';
  /**
   * The output since the last response, which the next response adds to the logs. If none follows,
   * the crash quotes the output's tail instead.
   */
  #unlogged = '';
  /** The assertions that were reported since the last response. */
  readonly #assertions: Assertion[] = [];

  constructor(hooks: ProgramHooks, write: (line: string) => void) {
    this.#hooks = hooks;
    this.exchange = new Exchange({
      ...hooks,
      onEffects: (effects, inputs) => this.#onEffects(effects, inputs),
      write: (line) => {
        this.#recentOutput = '';
        write(line);
      },
    });
  }

  /** Handles a chunk of the program's stdout. */
  read(text: string): void {
    try {
      this.exchange.read(text);
      this.#hooks.output.hasResponded ||= this.exchange.responses > 0;
    } catch (error) {
      if (!(error instanceof ContractError)) throw error;
      this.#hooks.onError(error);
    }
  }

  /** Handles a chunk of the program's stderr. */
  print(text: string): void {
    if (text === '') return;
    const plain = withoutMarks(text);
    this.#recentOutput = (this.#recentOutput + plain).slice(-tailCharacters);
    this.#hooks.output.append(plain);
    if (this.#unlogged.length <= maxLineLength) this.#unlogged += text;
  }

  /**
   * Notes an assertion. `isInOrder` says that `print` has received everything that the program
   * printed before this assertion, and nothing later.
   */
  assert(assertion: Assertion, isInOrder = false): void {
    const mayBeCleanup = isInOrder && endsInCleanup(this.#unlogged);
    this.#assertions.push(mayBeCleanup ? { ...assertion, mayBeCleanup } : assertion);
  }

  #onEffects(effects: readonly Effect[], inputs: readonly Input[]): void {
    this.#logOutput(effects, inputs);
    this.#logAssertions(inputs);
  }

  #logAssertions(inputs: readonly Input[]): void {
    if (this.#assertions.length === 0) return;
    const active = new Set(inputs.map(({ node }) => node));
    const [node] = this.hasOwnOutput && active.size === 1 ? active : [];
    for (const one of this.#assertions.splice(0)) this.#hooks.output.assert(node, one);
  }

  #logOutput(effects: readonly Effect[], inputs: readonly Input[]): void {
    const printed = this.#unlogged;
    if (printed === '') return;
    this.#unlogged = '';
    if (printed.length > maxLineLength)
      throw new ContractError(`printed more than ${maxLineLength / 2 ** 20} MiB in one step`);
    // Rust also prints a panic. That copy is dropped, because the effect adds the panic to the
    // right node's log.
    const panic = effects.find((one) => one.type === 'panic');
    const end = panic?.type === 'panic' ? `\n${printed}`.indexOf(`\n${panic.text}`) : -1;
    const active = [...new Set(inputs.map(({ node }) => node))];
    for (const { node, text } of splitAtMarks(end < 0 ? printed : printed.slice(0, end))) {
      const source = active.find((one) => one === node || active.length === 1);
      this.#hooks.output.log({
        node: this.hasOwnOutput ? source : undefined,
        text,
      });
    }
  }

  timedOut(limit: string): void {
    this.#logAssertions([]);
    const problem = `did not respond to its inputs within ${limit}`;
    if (this.#hooks.output.hasResponded) return this.exchange.crash(`the program ${problem}`);
    this.#hooks.onError(
      new ContractError(
        problem,
        'respond with a JSON array, end each line with a newline, and flush stdout',
      ),
    );
  }

  /**
   * Handles the exit of the process. `describe` supplies the reason if the output shows no panic.
   */
  exited(describe: (output: string) => string): void {
    const [recent, { output, onError }] = [this.#recentOutput, this.#hooks];
    this.#logAssertions([]);
    const shared = synctestBubbleError.exec(output.text);
    if (shared) {
      const text = crashIn(shared.input.slice(shared.index)) ?? shared[0];
      return onError(new UnsupportedUse({ node: 'a node', what: 'thread', text }));
    }
    const reason = causeIn(recent) ?? describe(recent);
    if (output.hasResponded) return this.exchange.crash(`${reason}\n${recent}`.trim());
    const tail = output.text.slice(-tailCharacters / 4).trimEnd();
    const error = new ContractError(`exited at its start: ${reason}${tail && `\n${tail}`}`);
    onError(withCode('exited-at-start', error));
  }
}
