/**
 * Writes the sentinel: a key that gets one value before the faults, outside the history. A workload
 * overwrites its own keys, which can hide the loss of all data.
 */

import type { Outcome } from '#packages/core/client/connection';
import type { Invocation } from '#packages/core/history/operation';
import { lateProposal } from '#workloads/consensus';
import type { Marker } from '#workloads/native';
import type { Step } from '#workloads/operations';
import type { Workload } from '#workloads/workload';
import { keepsOneKey } from '../../system-kind/episode.ts';
import type { Stage } from '../../system-kind/stage.ts';
import { alwaysWrites } from '../rules/activity.ts';
import { sentinelKey, sentinelValue } from '../rules/old-data.ts';
import { rolesOf } from '../spec/roles.ts';
import type { TestSpec } from '../spec/spec.ts';
import { coreOf } from './progress.ts';
import { isWriteOnce } from './requests/write-once.ts';
import { type Prober, plainProbe, send } from './retry.ts';

/** A read with an expected result. */
export interface ExpectedRead {
  readonly read: unknown;
  /** Undefined if the read failed. */
  resultOf(outcome: Outcome): { readonly value: unknown; readonly isShown: boolean } | undefined;
}

interface Requests extends ExpectedRead {
  readonly write: unknown;
}

const atSentinelKey = (request: Invocation): Invocation => ({
  ...request,
  ...(request.key !== undefined && { key: sentinelKey }),
  ...(Array.isArray(request.value) && {
    value: (request.value as readonly Step[]).map(([f, , value]) => [f, sentinelKey, value]),
  }),
});

/**
 * Undefined for queues, logs and watches, whose reads consume data or need a set-up, and for
 * decisions, whose keys are never overwritten.
 */
function markerRequests(marker: Marker<unknown>): Requests | undefined {
  const read = marker.read as Invocation;
  if (!Array.isArray(read.value) && (read.f !== 'read' || read.key === undefined)) return undefined;
  return {
    write: atSentinelKey(marker.write(sentinelValue) as Invocation),
    read: atSentinelKey(read),
    resultOf: (outcome) =>
      outcome.kind === 'ok'
        ? { value: outcome.result, isShown: marker.shows(outcome.result, sentinelValue) }
        : undefined,
  };
}

/** Maelstrom has no marker, and reports a missing key as an error. */
function registerRequests(workload: Workload<unknown>): Requests {
  const read = { f: 'read', key: sentinelKey, value: null };
  return {
    write: workload.call({ f: 'write', key: sentinelKey, value: sentinelValue }),
    read: workload.call(read),
    resultOf(outcome) {
      const { type, value } = workload.completion(read, outcome);
      return type === 'ok' ? { value, isShown: value === sentinelValue } : undefined;
    },
  };
}

/** A plain read of a write-once key may be local, and miss a decision. */
const asDecisions = (requests: Requests): Requests => ({
  ...requests,
  write: { f: 'decide', key: sentinelKey, value: sentinelValue },
  read: lateProposal(sentinelKey),
});

/**
 * Whether the workload stays on one key for the whole test. The system may then be a single
 * register that ignores keys.
 */
export const usesOneKey = ({ workloadOptions, rate, time }: TestSpec): boolean =>
  keepsOneKey(workloadOptions, rate * time);

type System = Pick<Stage['system'], 'world' | 'connect' | 'marker' | 'mayBeWriteOnce'>;

export class Sentinel {
  readonly requests: Requests;
  readonly #spec: TestSpec;
  #state: 'unwritten' | 'acknowledged' | 'stored' = 'unwritten';

  /** Undefined if the test has none. A custom workload might notice a further key. */
  static of(spec: TestSpec, workload: Workload<unknown>, system: System): Sentinel | undefined {
    const { marker } = system;
    if (!spec.sentinel || !alwaysWrites(spec, workload) || usesOneKey(spec)) return undefined;
    const requests =
      spec.workload === 'lin-kv' ? registerRequests(workload) : marker && markerRequests(marker);
    return (
      requests && new Sentinel(spec, isWriteOnce(spec, system) ? asDecisions(requests) : requests)
    );
  }

  constructor(spec: TestSpec, requests: Requests) {
    this.#spec = spec;
    this.requests = requests;
  }

  /** Whether a read has returned it, so that its absence cannot be due to the key or the client. */
  get isStored(): boolean {
    return this.#state === 'stored';
  }

  /** One attempt, before the history starts. */
  async writeFirst(system: System, signal: AbortSignal): Promise<void> {
    const { opTimeoutMs } = this.#spec;
    const [node = ''] = rolesOf(this.#spec, system.world.nodes).servers;
    const connection = system.connect(node);
    const close = (): void => connection.close();
    signal.addEventListener('abort', close);
    try {
      if ((await connection.call(this.requests.write, opTimeoutMs)).kind !== 'ok') return;
      this.#state = 'acknowledged';
      this.#confirm(await connection.call(this.requests.read, opTimeoutMs));
    } finally {
      signal.removeEventListener('abort', close);
      close();
    }
  }

  /**
   * Retries beside the workload, because a cluster may start without a leader. The result stops
   * that.
   */
  keepWriting(stage: Stage): () => Promise<unknown> {
    const stop = new AbortController();
    const core = coreOf(stage, rolesOf(this.#spec, stage.system.world.nodes).servers, stop.signal);
    // An error of the client also reaches the workload, which reports it.
    const writing = this.write({ core, patience: this.#spec }).catch(() => undefined);
    return () => {
      stop.abort();
      return writing;
    };
  }

  /** Does nothing once it is stored. */
  async write(prober: Pick<Prober, 'core' | 'patience'>): Promise<void> {
    const [node = ''] = prober.core.nodes;
    if (this.#state === 'unwritten') {
      const write = { ...plainProbe(this.requests.write), reach: 'any' } as const;
      if ((await send(prober, node, [write])).outcome === 'served') this.#state = 'acknowledged';
    }
    if (this.#state !== 'acknowledged') return;
    const errorOf = (outcome: Outcome) => (this.#confirm(outcome) ? undefined : 'not visible');
    await send(prober, node, [{ request: this.requests.read, reach: 'any', errorOf }]);
  }

  #confirm(outcome: Outcome): boolean {
    if (this.requests.resultOf(outcome)?.isShown) this.#state = 'stored';
    return this.isStored;
  }
}
