/**
 * A replicated chat: each room is a totally ordered log of messages.
 *
 *     npx dissent test paxos --machine ./chat.ts --nemesis all --world sim
 */

import { log } from 'dissent/checkers';
import { numbered } from 'dissent/generator';
import type { Machine, MachineWorkload, StateMachine } from 'dissent/state-machine';
import { z } from 'dissent/workloads';

type Command = { readonly f: 'say'; readonly room: string; readonly text: string };
type Query = { readonly f: 'messages'; readonly room: string; readonly from: number };

export function createChat(): StateMachine<Command, Query> {
  let rooms = new Map<string, string[]>();
  return {
    /** Returns the message's offset in its room. */
    apply({ room, text }) {
      if (typeof room !== 'string' || typeof text !== 'string') throw new Error('say something');
      const messages = rooms.get(room) ?? [];
      rooms.set(room, messages);
      return messages.push(text) - 1;
    },
    query: ({ room, from }) => rooms.get(room)?.slice(from) ?? [],
    // Copy the lists, because later appends must not change the snapshot.
    snapshot: () => [...rooms].map(([room, messages]) => [room, [...messages]]),
    restore(snapshot) {
      rooms = new Map((snapshot as [string, string[]][]).map(([room, all]) => [room, [...all]]));
    },
  };
}

/** Message bodies. The generator appends a sequence number to make each message unique. */
const words = [
  'hello',
  '',
  ' \n\t',
  'Grüße',
  '你好',
  '👩‍👩‍👧 🎉',
  '\u0000',
  '"]}',
  'a'.repeat(2000),
];
const rooms = ['lobby', 'café', '部屋'];

const options = z.strictObject({ rooms: z.number().int().min(1).max(rooms.length).default(3) });

const talk: MachineWorkload<z.infer<typeof options>, Command | Query> = {
  name: 'talk',
  summary: 'messages to some rooms, and reads of them',
  options,
  create: (given) => ({
    name: 'talk',
    claim: 'Everybody reads the same messages in the same order, and none is lost or there twice.',
    generator: numbered((n, { random }) => {
      const key = rooms[random.below(given.rooms)] as string;
      if (random.below(2) === 0) return { f: 'poll', key, value: 0 };
      return { f: 'send', key, value: `${words[random.below(words.length)]}#${n}` };
    }),
    probe: { f: 'poll', key: 'lobby', value: 0 },
    finalOperations: () => rooms.slice(0, given.rooms).map((key) => ({ f: 'poll', key, value: 0 })),
    call({ f, key, value }) {
      const room = String(key);
      return f === 'send'
        ? { f: 'say', room, text: String(value) }
        : { f: 'messages', room, from: Number(value) };
    },
    completion({ f, value }, outcome) {
      if (outcome.kind !== 'ok') {
        const isKnown = outcome.kind === 'fail' || f === 'poll';
        return { type: isKnown ? 'fail' : 'info', value, error: outcome.error };
      }
      if (f === 'send') return { type: 'ok', value: [outcome.result, value] };
      const from = Number(value);
      const messages = (outcome.result as string[]).map((text, i) => [from + i, text]);
      return { type: 'ok', value: messages };
    },
    checkers: [log({})],
  }),
};

const chat: Machine<Command, Query> = {
  name: 'chat',
  summary: 'rooms with messages in one order for everybody',
  create: createChat,
  queries: ['messages'],
  workloads: [talk],
};
export default chat;
