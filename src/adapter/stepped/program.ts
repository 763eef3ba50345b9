/** The harness's end of the pipes to a stepped program, whatever runs its process. */

import type { Assertion } from '#checkers/assertions';
import { codeOf, withCode } from '#packages/core/error-code';
import { GlueFailure, Untestable } from '#packages/core/errors';
import { cleanupMarks } from '#packages/core/log-marks';
import { causeIn } from '../../sim/runtime/exit-reason.ts';
import { crashIn } from '../../sim/runtime/go/traces.ts';
import { type Effect, type Input, maxLineLength } from './contract.ts';
import { ContractError } from './contract-error.ts';
import { Exchange, type ExchangeParts } from './exchange.ts';
import type { ProgramOutput } from './output.ts';
import { endsInCleanup, splitAtMarks, withoutMarks } from './output-marks.ts';
import { UnsupportedUse } from './unsupported.ts';

/** Go ends the process if a channel or timer of one async node is used outside that node. */
const sharedInGo = /^fatal error: .*synctest.*bubble.*/m;

const tailCharacters = 8000;

export interface ProgramHooks extends Omit<ExchangeParts, 'write' | 'onEffects'> {
  readonly output: ProgramOutput;
  readonly onError: (error: ContractError) => void;
}

/** The error that ends the test. `file` is the adapter. */
export const testErrorOf = (file: string, error: ContractError): Error =>
  withCode(
    codeOf(error),
    new (error instanceof UnsupportedUse ? Untestable : GlueFailure)(`${file}: ${error.message}`),
  );

export interface RunningProgram {
  readonly exchange: Exchange;
  /** `isSound`: the test has ended without a failure of the program. */
  close(isSound: boolean): void;
}

/** The harness's end of the pipes to a stepped program. */
export class ProgramEnd {
  readonly exchange: Exchange;
  /** False if it may also get what the processes of other nodes print. */
  hasOwnOutput = true;
  /** Whether the process may still hold the nodes of an earlier test. */
  isReused = false;
  readonly #hooks: ProgramHooks;
  readonly #started = new Set<string>();
  /** Since the last line of inputs. */
  #recentOutput = '';
  /** The output since the last response. If none follows, the crash quotes its end instead. */
  #unlogged = '';
  /** Since the last response. */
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
    if (text === '') return;
    const plain = withoutMarks(text);
    this.#recentOutput = (this.#recentOutput + plain).slice(-tailCharacters);
    this.#hooks.output.append(plain);
    if (this.#unlogged.length <= maxLineLength) this.#unlogged += text;
  }

  /** `isInOrder`: `print` has got all that the program printed before it, and nothing else. */
  assert(assertion: Assertion, isInOrder = false): void {
    const mayBeCleanup = isInOrder && endsInCleanup(this.#unlogged);
    this.#assertions.push(mayBeCleanup ? { ...assertion, mayBeCleanup } : assertion);
  }

  #onEffects(effects: readonly Effect[], inputs: readonly Input[]): void {
    const mayBeCleanup = this.#hooks.output.hasUnmarkedCleanup && this.#replacesNode(inputs);
    this.#logOutput(effects, inputs, mayBeCleanup);
    this.#logAssertions(inputs, mayBeCleanup);
  }

  #replacesNode(inputs: readonly Input[]): boolean {
    const starting = inputs.filter(({ type }) => type === 'start').map(({ node }) => node);
    const replaces = starting.some((node) => this.isReused || this.#started.has(node));
    for (const node of starting) this.#started.add(node);
    return replaces;
  }

  #logAssertions(inputs: readonly Input[], mayBeCleanup: boolean): void {
    if (this.#assertions.length === 0) return;
    const active = new Set(inputs.map(({ node }) => node));
    const [node] = this.hasOwnOutput && active.size === 1 ? active : [];
    for (const one of this.#assertions.splice(0))
      this.#hooks.output.assert(node, mayBeCleanup ? { ...one, mayBeCleanup } : one);
  }

  #logOutput(effects: readonly Effect[], inputs: readonly Input[], mayBeCleanup: boolean): void {
    const printed = this.#unlogged;
    if (printed === '') return;
    this.#unlogged = '';
    if (printed.length > maxLineLength)
      throw new ContractError(`printed more than ${maxLineLength / 2 ** 20} MiB in one step`);
    // Rust also prints a panic, which its effect adds to the log of the right node.
    const panic = effects.find((one) => one.type === 'panic');
    const end = panic?.type === 'panic' ? `\n${printed}`.indexOf(`\n${panic.text}`) : -1;
    const active = [...new Set(inputs.map(({ node }) => node))];
    for (const { node, text } of splitAtMarks(end < 0 ? printed : printed.slice(0, end))) {
      const source = active.find((one) => one === node || active.length === 1);
      this.#hooks.output.log({
        node: this.hasOwnOutput ? source : undefined,
        text: mayBeCleanup
          ? [cleanupMarks.begin, text.trimEnd(), cleanupMarks.end].join('\n')
          : text,
      });
    }
  }

  timedOut(limit: string): void {
    this.#logAssertions([], false);
    const problem = `did not respond to its inputs within ${limit}`;
    if (this.#hooks.output.hasResponded) return this.exchange.crash(`the program ${problem}`);
    this.#hooks.onError(
      new ContractError(
        problem,
        'respond with a JSON array, end each line with a newline, and flush stdout',
      ),
    );
  }

  /** `describe` gives the reason if the output shows no panic. */
  exited(describe: (output: string) => string): void {
    const [recent, { output, onError }] = [this.#recentOutput, this.#hooks];
    this.#logAssertions([], false);
    const shared = sharedInGo.exec(output.text);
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
