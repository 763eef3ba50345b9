/** The node contract means the same in the explorer, the step loop and the precise simulator. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInMemory } from '#src/run/run-in-memory';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { useWarmWorker } from '#test/support/warm-worker';
import { useProjects } from './support.ts';

const timer = (at) => ({ type: 'timer', at });
const write = (record, flags = {}) => ({ type: 'write', record, ...flags });
const send = (to, body) => ({ type: 'send', to, body });
const say = (text) => ({ type: 'log', text: `<${text}>` });

/**
 * Each script is the behaviour of n1: a handler for each type of input, which gets that input and
 * the memory of the incarnation. A `fault` hits n1 after 1 s, for 1 s.
 */
const scripts = {
  'a timer replaces the earlier one, and fires once and not early': {
    on: {
      start: ({ now }, memory) => {
        memory.at = now + 700.5;
        return [timer(now + 100), timer(memory.at)];
      },
      wake: ({ now }, { at }) => [say(now >= at && now < at + 50 ? 'on time' : now - at)],
    },
    says: ['on time'],
  },
  'after a pause, the ticks of two election timeouts precede the timer': {
    fault: { kind: 'pause' },
    on: {
      start: ({ now }) => [timer(now + 1500)],
      tick: ({ now }, memory) => {
        memory.ticks = now === memory.now ? memory.ticks + 1 : 1;
        memory.now = now;
        return [];
      },
      wake: ({ now }, memory) => [say(`${now === memory.now ? memory.ticks : 0} ticks`)],
    },
    says: ['4 ticks'],
  },
  'ticks continue after the clock is set back': {
    fault: { kind: 'clock', mode: 'jump', offsetMs: -60_000 },
    on: {
      tick: ({ now }, memory) => {
        memory.startMs ??= now;
        if (now < memory.startMs) memory.ticks = (memory.ticks ?? 0) + 1;
        return now < memory.startMs && memory.ticks === 5 ? [say('5 ticks')] : [];
      },
    },
    says: ['5 ticks'],
  },
  'a crash cancels the timer': {
    fault: { kind: 'kill' },
    on: {
      start: ({ now, records }) => (records.length ? [say('up')] : [write(1), timer(now + 2500)]),
      wake: () => [say('woken')],
    },
    says: ['up'],
  },
  'each asynchronous write is reported once, and a blocking one is not': {
    on: {
      start: () => [write(1, { async: true }), write(2), write(3, { async: true })],
      synced: () => [say('synced')],
    },
    says: ['synced', 'synced'],
  },
  'a replacing write deletes the earlier records': {
    fault: { kind: 'kill' },
    on: {
      start: ({ records }) =>
        records.length ? [say(records)] : [write(1), write(2, { replace: true }), write(3)],
    },
    says: ['2,3'],
  },
  'the writes before a message survive a power loss, in order': {
    fault: { kind: 'power-loss', unsynced: 'lost' },
    on: {
      start: ({ records }) =>
        records.length ? [say(records)] : [write(1, { async: true }), write(2), send('n1', 'sent')],
      message: ({ body }) => [say(body)],
    },
    says: ['sent', '1,2'],
  },
};

const sourceOf = ({ on }) =>
  `{${Object.entries(on)
    .map(([type, handle]) => `${type}: ${String(handle)}`)
    .join()}}`;

/** The program runs the script that its options name. */
const program = `
const [timer, write, send, say] = [${[timer, write, send, say].join()}];
const scripts = [${Object.values(scripts).map(sourceOf).join()}];
let script, memory;
function step(input) {
  const { type, body, options } = input;
  if (type === 'start') [script, memory] = [scripts[options.script], {}];
  if (type === 'request') return [{ type: 'respond', id: body.id }];
  return script[type]?.(input, memory) ?? [];
}
export default (inputs) =>
  inputs.flatMap((input) => step(input).map((effect) => ({ node: input.node, ...effect })));`;

const adapter = `name: scripted
stepped: { module: node.mjs, tickMs: 100 }
electionTimeoutMs: 200
leaderless: true
options: { script: 0 }`;

/** Returns 3 s of actions, in which every write is soon synced. */
function actionsWith(fault) {
  const second = Array.from({ length: 100 }, () => [
    { do: 'time', ms: 10 },
    { do: 'sync', node: 'n1' },
  ]).flat();
  const inject = fault ? [{ do: 'inject', fault, nodes: ['n1'] }] : [];
  const heal = fault ? [{ do: 'heal', of: second.length + 1 }] : [];
  return [second, inject, second, heal, second].flat().map((one, i) => ({ id: i + 1, ...one }));
}

const schedulers = {
  'the precise simulator': (spec) => spec,
  'the step loop': (spec) => ({ ...spec, sim: { ...spec.sim, stepLoop: {} } }),
  'the explorer': (spec, fault) => ({
    ...spec,
    sim: { ...spec.sim, stepLoop: {} },
    schedule: [],
    episode: {
      seed: 1,
      ms: 3000,
      faults: fault ? [fault.kind] : [],
      links: 'reliable',
      spares: 0,
      actions: actionsWith(fault),
    },
  }),
};

describe('the three schedulers', () => {
  useWarmWorker();
  const project = useProjects();
  let system = '';

  before(async () => {
    const { cwd } = project();
    writeFileSync(join(cwd, 'node.mjs'), program);
    writeFileSync(join(cwd, 'dissent.yaml'), adapter);
    system = await loadSystemFile(join(cwd, 'dissent.yaml'));
  });

  for (const [script, [title, { fault, says }]] of Object.entries(scripts).entries()) {
    it(`agree that ${title}`, async () => {
      const schedule = fault ? [{ at: 1000, for: 1000, target: 'n1', fault }] : [];
      const size = { nodes: 1, clients: 1, rate: 2, time: 3 };
      const request = { system, systemOptions: { script }, world: 'sim', schedule, ...size };
      for (const [name, inScheduler] of Object.entries(schedulers)) {
        const { logs } = await runInMemory(inScheduler(buildSpec(request, 1), fault));
        assert.deepEqual(logs.get('n1').match(/(?<=<).*(?=>)/g), says, name);
      }
    });
  }
});
