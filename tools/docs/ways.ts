/**
 * The manual's table of what each way to connect supports, from the matrix and each kind of system.
 */

import assert from 'node:assert/strict';
import { enterCommandScope } from '#packages/core/command-scope';
import { describedSystem } from '#src/adapter/described';
import { hasCrashPoints } from '#src/batch/hunt/crash-points/search';
import { toleratedKinds } from '#src/batch/hunt/generate/declared';
import { known } from '#src/run/spec/known';
import {
  addExported,
  addMaelstrom,
  addStepped,
  type SystemKind,
  systems,
} from '#src/systems/index';
import bank from '../../examples/machines/bank.ts';
import { uses, usesOf, type Way, ways, worldsOf } from '../../test/integration/matrix/ways.ts';
import { code, table } from './markdown.ts';

const file = 'dissent.yaml';
const mapped = { name: 'example', events: { messages: 'etcd' } };
const command = './node';
const client = { read: { GET: '/{key}' }, write: { PUT: '/{key}', body: '{value}' } };
const addServer = (fields: object): SystemKind =>
  addExported(describedSystem({ ...mapped, client, ...fields }, file), file);

/** Each registers the least system of its kind that has a mapping. Nothing is started. */
const kinds: Record<Exclude<Way['kind'], 'history'>, () => SystemKind> = {
  shipped: () => known(systems, 'system', 'etcd'),
  running: () => addServer({ endpoints: ['127.0.0.1:1'] }),
  server: () => addServer({ command: `${command} {client.port}` }),
  stepped: () => addStepped({ ...mapped, stepped: { command } }, file, file),
  maelstrom: () => addMaelstrom({ ...mapped, maelstrom: { command, durable: true } }, file, file),
  machine: () => addExported(bank, 'bank.ts'),
};

function capabilitiesOf(way: Way): string[] {
  if (way.kind === 'history') return ['none', 'no', 'no', 'no'];
  using _ = enterCommandScope();
  const kind = kinds[way.kind]();
  const [options, subject] = [kind.options.parse({}), { system: kind.name }];
  const simulator = kind.running?.(options) ? undefined : kind.simulation;
  const worlds = simulator ? ['sim', 'real'] : ['real'];
  assert.deepEqual(worldsOf(way), worlds, `the matrix must test each world of ${way.name}`);
  const withRules = worlds.filter((world) => kind.events?.(options, world).readsMessages);
  return [
    worlds.join(', '),
    kind.protocol ? 'built-in invariants' : withRules.join(', ') || 'no',
    hasCrashPoints(subject, toleratedKinds(subject, 'sim')) ? 'yes' : 'no',
    simulator?.runs === 'in-worker' ? 'sim' : 'no',
  ];
}

export const waysTable = (): string =>
  table(
    ['Way', 'Commands', 'Worlds', 'Protocol rules', 'Crash points', 'gdb and coverage'],
    ways.map((way) => [
      `[${way.name}](${way.page})`,
      usesOf(way) === uses ? 'all' : usesOf(way).map(code).join(', '),
      ...capabilitiesOf(way),
    ]),
  );
