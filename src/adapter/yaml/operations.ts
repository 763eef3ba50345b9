/** The administrative operations of a YAML adapter: commands, or requests to a node. */

import { type At, refused, type System } from '../system.ts';
import { placeholdersIn } from '../template.ts';
import { type Adapter, run, succeeded } from './commands.ts';
import { membersAt, namesIn } from './members.ts';
import { commandFor } from './placeholders.ts';
import { excerpt } from './responses.ts';
import { type Command, type Operation, type OperationStep, stepsOf } from './schema.ts';

/** The history keeps this much of an operation's output. */
const evidenceLength = 200;

interface Call {
  /** The node that the operation concerns. */
  readonly at: At;
  readonly leader: () => Promise<At | undefined> | At | undefined;
  /** The default recipient of requests. */
  readonly to: NonNullable<OperationStep['to']>;
}

const stepsIn = (operation: Operation): readonly OperationStep[] =>
  stepsOf(operation) ?? [{ run: operation as Command }];

const uses = (step: OperationStep, placeholder: string): boolean =>
  placeholdersIn(JSON.stringify(step, (_, one) => (typeof one === 'bigint' ? 0 : one))).some(
    ({ name }) => name === placeholder,
  );

async function leaderOf(call: Call): Promise<At> {
  const leader = await call.leader();
  if (leader === undefined) throw refused('there is no leader');
  return leader;
}

/** `{leader}` and `{id}`. Each costs requests, so only if the step has it. */
async function lookUp(step: OperationStep, adapter: Adapter, call: Call) {
  const { members, options = {}, lists = {} } = adapter.described;
  const found: Record<string, string> = {};
  // In maintenance, an option or a list of that name takes precedence.
  const isTaken = call.to === 'self' && ('leader' in options || 'leader' in lists);
  if (uses(step, 'leader') && !isTaken) {
    const { host, port } = (await leaderOf(call)).listen.client;
    found['leader'] = `${host}:${port}`;
  }
  const [request] = stepsOf(members) ?? [];
  if (request?.id !== undefined && uses(step, 'id')) {
    const { node } = call.at;
    const listed = await membersAt(request, adapter, await leaderOf(call));
    const id = listed.find((one) => one.node === node)?.id;
    if (id === undefined) throw new Error(`\`members\` lists no ${request.id} for ${node}`);
    found['id'] = id;
  }
  return found;
}

/** Resolves with the output of the last step. */
async function perform(steps: readonly OperationStep[], adapter: Adapter, call: Call) {
  let output = '';
  for (const step of steps) {
    const more = await lookUp(step, adapter, call);
    if (step.run !== undefined && step.ok === undefined) {
      const words = commandFor(step.run, adapter.described, call.at, more);
      output = (await run(words, adapter)).trim().slice(-evidenceLength);
    } else {
      const to = (step.to ?? call.to) === 'self' ? call.at : await leaderOf(call);
      const response = await succeeded(step, adapter, call.at, { to, more });
      output = excerpt(response).slice(0, evidenceLength);
    }
  }
  return output;
}

function membersOf(adapter: Adapter): NonNullable<System['members']> {
  const { described } = adapter;
  const [request] = stepsOf(described.members) ?? [];
  return async (at) => {
    if (request === undefined)
      return namesIn(await run(commandFor(described.members as Command, described, at), adapter));
    const listed = await membersAt(request, adapter, at);
    return [...new Set(listed.filter(({ isLearner }) => !isLearner).map(({ node }) => node))];
  };
}

export function operationsOf(adapter: Adapter): Partial<System> {
  const { add, remove, demote, promote, rejoin, members, transfer, maintenance } =
    adapter.described;
  const change = (steps: readonly OperationStep[], at: At, leader: At | undefined) =>
    perform(steps, adapter, { at, leader: () => leader, to: 'leader' });
  const atLeader = (operation: Operation) => (at: At, leader: At) =>
    change(stepsIn(operation), at, leader);
  const maintain =
    (operation: Operation): NonNullable<System['maintenance']>[string] =>
    (at, _, leader) =>
      perform(stepsIn(operation), adapter, { at, leader: () => leader?.(), to: 'self' });
  return {
    ...(add && {
      async add(at, [leader], start) {
        const { early = [], late = [] } = Object.groupBy(stepsIn(add), ({ beforeStart }) =>
          beforeStart ? 'early' : 'late',
        );
        if (!at.hasStarted) await change(early, at, leader);
        await start();
        await change(late, at, leader);
      },
    }),
    ...(remove && { remove: (at, [other], leader = other) => change(stepsIn(remove), at, leader) }),
    ...(demote && { demote: atLeader(demote) }),
    ...(promote && { promote: atLeader(promote) }),
    ...(rejoin && { rejoin: atLeader(rejoin) }),
    ...(transfer && { transfer: atLeader(transfer) }),
    ...(maintenance && {
      maintenance: Object.fromEntries(
        Object.entries(maintenance).map(([name, operation]) => [name, maintain(operation)]),
      ),
    }),
    ...(members && { members: membersOf(adapter) }),
  };
}
