/**
 * A test driver for replica n2 of four, and builders of signed messages from its peers and clients.
 */

import type { AlgorithmConfig } from '#src/builtin/consensus/algorithm';
import { Outbox } from '#src/builtin/consensus/outbox';
import { clientsKey, plainSignatures, signRequest } from '#src/builtin/consensus/signatures';
import type { Pbft } from '#study/algorithms/pbft/core';
import type { Batch, Call, PbftMessage, PbftRecord } from '#study/algorithms/pbft/messages';
import { pbftOptions } from '#study/algorithms/pbft/options';
import { createPbft, type PbftInput, step } from '#study/algorithms/pbft/pbft';
import { digestOf, signedBy, type Unsigned } from '#study/algorithms/pbft/statements';

export const keys = plainSignatures('n2');

export const config: AlgorithmConfig = {
  self: 'n2',
  members: ['n1', 'n2', 'n3', 'n4'],
  timing: { heartbeatMs: 10, electionTimeoutMs: 100 },
  limits: { maxBatchEntries: 8, maxInflight: 8, maxUncommitted: 8, maxPendingReads: 8 },
};

/** Its writes are durable immediately. */
export class OneReplica {
  records: readonly PbftRecord[] = [];
  nowMs = 0;
  readonly #checkpointEvery: number;
  #pbft: Pbft;

  constructor(checkpointEvery = 1) {
    this.#checkpointEvery = checkpointEvery;
    this.#pbft = this.#start();
  }

  #start(): Pbft {
    return createPbft({
      config,
      options: pbftOptions({ checkpointEvery: this.#checkpointEvery }),
      keys,
      out: new Outbox(),
      application: {
        lastIndex: 0,
        execute: () => undefined,
        isOver: () => false,
        snapshot: () => 'state',
        restore: () => undefined,
      },
      durable: this.records,
      nowMs: this.nowMs,
    });
  }

  /** For inspection only. */
  get state(): Pbft {
    return this.#pbft;
  }

  restart(): void {
    this.#pbft = this.#start();
  }

  /** Delivers a message, and returns the messages sent in response. */
  take(message: PbftMessage, from = 'n1'): readonly PbftMessage[] {
    return this.do({ kind: 'message', nowMs: this.nowMs, from, message });
  }

  /** Runs one step, and returns the messages sent. */
  do(input: PbftInput): readonly PbftMessage[] {
    step(this.#pbft, input);
    const sent: PbftMessage[] = [];
    for (let effects = this.#pbft.out.take(); effects.length > 0; effects = this.#pbft.out.take()) {
      for (const effect of effects) {
        if (effect.kind === 'send') sent.push(effect.message);
        if (effect.kind !== 'persist') continue;
        const { records, sequence, supersedes } = effect;
        this.records = [...(supersedes ? [] : this.records), ...records];
        step(this.#pbft, { kind: 'durable', nowMs: this.nowMs, sequence });
      }
    }
    return sent;
  }

  tick(): readonly PbftMessage[] {
    return this.do({ kind: 'tick', nowMs: this.nowMs });
  }

  compact(): void {
    this.do({ kind: 'compact', nowMs: this.nowMs });
  }
}

export const callOf = (client: string, number = 1): Call =>
  signRequest(plainSignatures(clientsKey), client, number, { kind: 'open-session' }) as Call;

export const batchOf = (client: string): Batch => [callOf(client)];

export const say = <Said extends Unsigned>(by: string, statement: Said) =>
  signedBy(plainSignatures(by), by, statement);

export const orderOf = (view: number, sequence: number, batch: Batch) => ({
  view,
  sequence,
  digest: digestOf(keys, batch),
});

/** A batch with its commit certificate, as sent to a lagging replica. */
export const committedOf = (sequence: number, batch: Batch, view = 1) => ({
  sequence,
  batch,
  commits: ['n1', 'n3', 'n4'].map((by) =>
    say(by, { kind: 'commit', ...orderOf(view, sequence, batch) }),
  ),
});

/** A signed checkpoint message for `sequence`. */
export const checkpointOf = (by: string, sequence: number) =>
  say(by, { kind: 'checkpoint', sequence, digest: keys.digest(JSON.stringify('state')) });
