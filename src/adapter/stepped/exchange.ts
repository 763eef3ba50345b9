/**
 * Implements the round trips to a stepped program. A round trip is one line with the inputs that
 * are queued for the program's nodes, and one line of effects in response. At most one is in flight
 * at a time.
 */

import { show } from '#reports/kit/text';
import { checkClientStarts } from './clients/contract.ts';
import {
  type Effect,
  effectsIn,
  type Input,
  inputText,
  maxLineLength,
  strayOutput,
} from './contract.ts';
import { ContractError } from './contract-error.ts';
import { AwaitedResponses } from './responses.ts';
import { isTraceEffect, type TraceEffect } from './trace/effects.ts';

/** Receives the effects of one incarnation of a node. */
export interface Receiver {
  receive(effect: Effect): void;
  /** Called after the last effect of a line. */
  wake(): void;
}

export interface ExchangeParts {
  /** The names of all nodes, including those that may join. */
  readonly nodes: readonly string[];
  /** Whether the program has its own clients. */
  readonly hasClients?: boolean;
  /** Arranges for `flush` to be called later, so that more inputs can be queued first. */
  schedule(): void;
  write(line: string): void;
  /** Called with each line that the program returns, before its effects are dispatched. */
  readonly onEffects?: (effects: readonly Effect[], inputs: readonly Input[]) => void;
  /**
   * Called like `onEffects`, but the effects include the trace effects of an instrumented program.
   */
  readonly onTrace?:
    | ((effects: readonly (Effect | TraceEffect)[], inputs: readonly Input[]) => void)
    | undefined;
  /** Called after the effects of each line have been dispatched. */
  readonly onResponse?: (() => void) | undefined;
}

/** Sends the nodes' queued inputs to their program in batches, and returns its effects to them. */
export class Exchange {
  readonly #parts: ExchangeParts;
  /**
   * The receiver of each node. The map is copied at every start, so that effects in flight go to
   * the incarnation that caused them.
   */
  #receivers: ReadonlyMap<string, Receiver> = new Map();
  readonly #awaited = new AwaitedResponses();
  #queued: Input[] = [];
  #sent: { inputs: readonly Input[]; receivers: ReadonlyMap<string, Receiver> } | undefined;
  #isScheduled = false;
  #unfinished = '';
  #crashReason: string | undefined;
  /** The number of lines of effects that have been received. */
  responses = 0;

  constructor(parts: ExchangeParts) {
    this.#parts = parts;
  }

  get isWaiting(): boolean {
    return this.#sent !== undefined;
  }

  get hasInputs(): boolean {
    return this.#queued.length > 0;
  }

  get queued(): readonly Input[] {
    return this.#queued;
  }

  get hasOnlyTicks(): boolean {
    return this.#queued.every(({ type }) => type === 'tick' || type === 'wake');
  }

  /** Registers a node's new incarnation, and drops the queued inputs of its previous one. */
  attach(node: string, receiver: Receiver): void {
    this.#receivers = new Map(this.#receivers).set(node, receiver);
    this.detach(node);
  }

  /** Drops the queued inputs of a node that has crashed. */
  detach(node: string): void {
    this.#queued = this.#queued.filter((input) => input.node !== node);
    this.#awaited.forget(node);
  }

  submit(input: Input): void {
    this.#queued.push(input);
    this.#awaited.note(input);
    this.#schedule();
  }

  flush(): void {
    const inputs = this.#queued;
    this.#isScheduled = false;
    this.#queued = [];
    this.#sent = { inputs, receivers: this.#receivers };
    if (this.#crashReason === undefined)
      this.#parts.write(`[${inputs.map((one) => inputText(one)).join()}]\n`);
    else this.crash(this.#crashReason);
  }

  /**
   * Parses a chunk of the program's stdout, and dispatches the effects of each complete line.
   * Throws ContractError.
   */
  read(text: string): void {
    for (let from = 0; from < text.length;) {
      const end = text.indexOf('\n', from);
      const line = this.#unfinished + text.slice(from, end < 0 ? undefined : end);
      if (line.length > maxLineLength)
        throw new ContractError(`returned a line of more than ${maxLineLength / 2 ** 20} MiB`);
      this.#unfinished = end < 0 ? line : '';
      if (end < 0) return;
      from = end + 1;
      if (this.#sent === undefined) throw strayOutput(line);
      const all = effectsIn(line, this.#parts.nodes, this.#parts.hasClients);
      const effects = all
        .filter((effect) => !isTraceEffect(effect))
        .map((effect) => this.#awaited.checked(effect));
      if (this.#parts.hasClients) checkClientStarts(this.#sent.inputs, effects);
      this.#parts.onTrace?.(all, this.#sent.inputs);
      this.#parts.onEffects?.(effects, this.#sent.inputs);
      this.#dispatch(effects);
    }
  }

  /**
   * Notes that the whole program has failed. For the round trip in flight and each later one, the
   * first node that has an input gets a panic.
   */
  crash(reason: string): void {
    this.#crashReason ??= reason;
    const nodes = [...new Set(this.#sent?.inputs.map(({ node }) => node))];
    const [node] = nodes;
    if (node === undefined) return;
    const attributionNote = `\nThe nodes share one process, and the cause is an input of ${nodes.join(' or ')}.`;
    this.#dispatch([
      { type: 'panic', node, text: this.#crashReason + (nodes.length > 1 ? attributionNote : '') },
    ]);
  }

  #dispatch(effects: readonly Effect[]): void {
    const receivers = this.#sent?.receivers ?? this.#receivers;
    this.#sent = undefined;
    this.responses += 1;
    for (const effect of effects) {
      const receiver = receivers.get(effect.node);
      if (receiver === undefined)
        throw new ContractError(
          `returned the effect ${show(effect)}, whose \`node\` never started`,
        );
      receiver.receive(effect);
    }
    for (const receiver of receivers.values()) receiver.wake();
    this.#parts.onResponse?.();
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled || this.isWaiting || this.#queued.length === 0) return;
    this.#isScheduled = true;
    this.#parts.schedule();
  }
}
