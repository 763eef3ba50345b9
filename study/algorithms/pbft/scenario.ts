/** Runs PBFT in scenarios. */

import type { ClientRequest } from '../../../packages/core/kv/command.ts';
import { createKv } from '../../../packages/core/kv/kv.ts';
import {
  defaultLimits,
  defaultTiming,
  type RequestId,
} from '../../../src/builtin/consensus/algorithm.ts';
import { Outbox } from '../../../src/builtin/consensus/outbox.ts';
import { enteredBy } from '../../../src/builtin/consensus/scenario/agreements.ts';
import { commandLabel, writeCommand } from '../../../src/builtin/consensus/scenario/logged.ts';
import type {
  Facts,
  LogSlot,
  Machine,
  MachineEffect,
  MachineInput,
  MachineSetup,
  ScenarioTerms,
} from '../../../src/builtin/consensus/scenario/terms.ts';
import {
  clientsKey,
  plainSignatures,
  signRequest,
} from '../../../src/builtin/consensus/signatures.ts';
import type { Application, Pbft } from './core.ts';
import { Liar } from './liar.ts';
import type { Batch, Call, PbftMessage, PbftRecord } from './messages.ts';
import { pbftOptions } from './options.ts';
import { createPbft, statusOf, step } from './pbft.ts';
import { firstView } from './quorums.ts';
import { describePbftEvent, explainPbftMessage, pbftLabel, placeName } from './scenario-words.ts';

interface CheckpointState {
  readonly index: number;
  readonly over: readonly string[];
  readonly values: unknown;
  readonly decided: readonly LogSlot[];
}

/** Emits commit and read effects in execution order. */
class ScenarioApplication implements Application {
  lastIndex = 0;
  readonly #out: Pbft['out'];
  readonly #kv = createKv();
  #done: LogSlot[] = [];
  #executed = new Set<string>();
  readonly #waiting = new Map<string, RequestId>();

  constructor(out: Pbft['out']) {
    this.#out = out;
  }

  await(request: RequestId, call: Call): void {
    this.#waiting.set(nameOf(call), request);
  }

  isOver(call: Call): boolean {
    return this.#executed.has(nameOf(call));
  }

  execute(term: number, batch: Batch): void {
    for (const call of batch) {
      if (this.isOver(call)) continue;
      this.#executed.add(nameOf(call));
      const request = this.#waiting.get(nameOf(call));
      if (call.kind === 'query') {
        if (request !== undefined) this.#out.put({ kind: 'readReady', request });
        continue;
      }
      this.lastIndex += 1;
      const { signed: _, ...command } = call;
      this.#done.push({ term, label: commandLabel(command) });
      if (command.kind === 'command') this.#kv.apply(command.command);
      const commit = { kind: 'commit', index: this.lastIndex, term, command } as const;
      this.#out.put(request === undefined ? commit : { ...commit, request });
    }
  }

  snapshot(): CheckpointState {
    const { lastIndex: index } = this;
    return {
      index,
      over: [...this.#executed],
      values: this.#kv.snapshot(),
      decided: [...this.#done],
    };
  }

  restore(snapshot: unknown): void {
    const { index, over, values, decided } = snapshot as CheckpointState;
    this.lastIndex = index;
    this.#executed = new Set(over);
    this.#kv.restore(values);
    this.#done = [...decided];
    const term = decided.at(-1)?.term ?? 0;
    this.#out.put({ kind: 'restore', index, term, state: { values, decided } });
  }
}

const nameOf = ({ signed: { client, number } }: Call): string => `${client} ${number}`;

function create(setup: MachineSetup): Machine {
  const { self, members, options, disk, nowMs, maxBatchEntries, random } = setup;
  const out: Pbft['out'] = new Outbox();
  const application = new ScenarioApplication(out);
  const config = {
    self,
    members,
    timing: defaultTiming,
    limits: { ...defaultLimits, maxBatchEntries },
  };
  const keys = plainSignatures(self);
  const pbft = createPbft({
    config,
    options: pbftOptions(options),
    keys,
    out,
    application,
    durable: disk,
    nowMs,
  });
  const liar = new Liar({ self, members, keys, random });
  return {
    lie: (lies) => liar.lie(lies),
    step: (input) => {
      const body = requestOf(input);
      if (body !== undefined && 'request' in input) {
        const { request, nowMs: now } = input;
        const call = signRequest(
          plainSignatures(clientsKey),
          `client of ${self}`,
          request,
          body,
        ) as Call;
        application.await(request, call);
        step(pbft, { kind: 'call', nowMs: now, call });
      } else if (input.kind === 'tick' || input.kind === 'message' || input.kind === 'durable') {
        step(pbft, input);
      } else throw new RangeError(`nodes of pbft do not ${input.kind}`);
      return liar.isHonest ? out.take() : tamper(liar, input, out.take());
    },
    status: () => {
      const { role, term, leader, commitIndex } = statusOf(pbft);
      return { role, term, leader, commit: commitIndex };
    },
  };
}

/** Applies the Byzantine behaviours to a step's effects. */
function tamper(
  liar: Liar,
  input: MachineInput,
  effects: readonly MachineEffect[],
): readonly MachineEffect[] {
  const traced = (lies: readonly string[], to: string): readonly MachineEffect[] =>
    lies.map((lie) => ({ kind: 'trace', event: { ev: 'lied', lie, to } }));
  const output = effects.flatMap((effect): readonly MachineEffect[] => {
    if (effect.kind !== 'send') return [effect];
    const { what, lies } = liar.inPlaceOf(effect.message as PbftMessage, effect.to);
    return [...traced(lies, effect.to), ...what.map((message) => ({ ...effect, message }))];
  });
  if (input.kind !== 'message') return output;
  const { from: to } = input;
  const { what, lies } = liar.besides(input.message);
  const more = what.map((message) => ({ kind: 'send', to, message, afterDurable: 0 }) as const);
  return [...output, ...traced(lies, to), ...more];
}

function requestOf(input: MachineInput): ClientRequest | undefined {
  if (input.kind === 'write') return writeCommand(input.request, input.key, input.value);
  return input.kind === 'read'
    ? { kind: 'query', query: { f: 'read', key: input.key } }
    : undefined;
}

function startingDisk(given: Readonly<Record<string, unknown>>): readonly unknown[] {
  if (Object.keys(given).length === 0) return [];
  throw new RangeError('disks of pbft hold signed proofs, which a scenario cannot make up');
}

function facts({ records, machine, decided }: Parameters<ScenarioTerms['facts']>[0]): Facts {
  const status = machine?.status();
  const views = (records as readonly PbftRecord[]).flatMap((record) =>
    record.kind === 'view' ? [record.view] : [],
  );
  return {
    role: status?.role ?? 'down',
    term: Math.max(firstView, ...views),
    leader: status?.leader,
    vote: undefined,
    promised: undefined,
    accepted: [],
    log: decided,
    commit: status?.commit ?? 0,
  };
}

const rows = (node: Facts): readonly (readonly [string, string])[] => [
  ['role', node.role],
  ['view', String(node.term)],
  ['executed', node.log.map(placeName).join(' ') || 'nothing'],
];

export const pbftScenario: ScenarioTerms = {
  traits: ['requests', 'log', 'views', 'lies'],
  create,
  startingDisk,
  label: pbftLabel,
  facts,
  rows,
  why: explainPbftMessage,
  said: describePbftEvent,
  acceptedBy: () => [],
  agreements: enteredBy,
};
