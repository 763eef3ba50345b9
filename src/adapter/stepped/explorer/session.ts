/**
 * A search's connection to the program's process. It sends several lines at once, and waits for
 * their responses.
 */

import type { Assertion } from '#checkers/assertions';
import type { Program } from '../builds.ts';
import { maxLineLength } from '../contract.ts';
import { InputCounts } from '../input-counts.ts';
import { type Borrowed, borrowProcess } from '../loop/programs.ts';

/** The process has exited, timed out, or printed something other than its responses. */
export class ProcessLost extends Error {}

export class Session implements Disposable {
  /** Called with any text that the program prints beside its responses. */
  onPrint: (text: string) => void = () => undefined;
  onAssertion: (assertion: Assertion) => void = () => undefined;
  /** The counts of the inputs that `runInLanes` has sent. */
  readonly counts = new InputCounts();
  readonly #program: Program;
  readonly #env: object | undefined;
  #borrowed: Borrowed | undefined;
  #unfinished = '';
  #lines: string[] = [];
  #wait: (PromiseWithResolvers<string[]> & { readonly count: number }) | undefined;

  constructor(program: Program, env: object | undefined) {
    this.#program = program;
    this.#env = env;
  }

  /**
   * Sends the lines, and resolves with `count` lines of response. It rejects with ProcessLost if
   * the process fails, and the next call then starts another process.
   */
  exchange(lines: readonly string[], count = lines.length): Promise<string[]> {
    this.#borrowed ??= this.#borrow();
    this.#wait = { ...Promise.withResolvers<string[]>(), count };
    this.#borrowed.process.write(`${lines.join('\n')}\n`, count);
    return this.#wait.promise;
  }

  /**
   * Discards the process if it is no longer usable. Call it between episodes: a process reports
   * each false assertion only once, so a later episode would miss it.
   */
  renew(): void {
    if (this.#borrowed?.process.isUsable === false) this.discard();
  }

  /** Ends the process, whose state can no longer be trusted. */
  discard(): void {
    this.#borrowed?.release(false);
    [this.#borrowed, this.#unfinished, this.#lines] = [undefined, '', []];
  }

  [Symbol.dispose](): void {
    this.#borrowed?.release(true);
  }

  #borrow(): Borrowed {
    const borrowed = borrowProcess(this.#program, this.#env, true);
    const lose = (): void => this.#lose();
    const print = (text: string): void => {
      if (text) this.onPrint(text);
    };
    borrowed.listen({
      read: (text) => this.#read(text),
      print,
      assert: (assertion) => this.onAssertion(assertion),
      ended: lose,
      timedOut: lose,
    });
    return borrowed;
  }

  #read(text: string): void {
    if (!text.includes('\n')) {
      this.#unfinished += text;
      if (this.#unfinished.length > maxLineLength) this.#lose();
      return;
    }
    const lines = (this.#unfinished + text).split('\n');
    this.#unfinished = lines.pop() ?? '';
    this.#lines.push(...lines);
    if (this.#wait === undefined || this.#lines.length < this.#wait.count) return;
    if (this.#lines.length > this.#wait.count) return this.#lose();
    this.#wait.resolve(this.#lines);
    [this.#wait, this.#lines] = [undefined, []];
  }

  #lose(): void {
    this.discard();
    this.#wait?.reject(new ProcessLost());
    this.#wait = undefined;
  }
}
