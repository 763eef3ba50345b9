/** Clients of the built-in nodes, each with a session, multiplexed over one connection. */

import type { Address } from '#packages/core/address';
import type { ClientRequest, ClientResponse } from '#packages/core/kv/command';
import { encodeFrames, FrameDecoder } from '#src/builtin/node/frames';
import type { ResponseFrame } from '#src/builtin/node/protocol';
import { dial, type Pipe, Writer } from './pipe.ts';

export async function ownPipe(address: Address, clients: number): Promise<Pipe> {
  const socket = await dial(address);
  const waiting = new Map<number, (response: ClientResponse) => void>();
  const writer = new Writer<string>((texts) => socket.write(encodeFrames(texts)));
  const decoder = new FrameDecoder();
  socket.on('data', (chunk) =>
    decoder.push(chunk, (frame) => {
      const { id, body } = frame as ResponseFrame;
      const answered = waiting.get(id);
      waiting.delete(id);
      answered?.(body as ClientResponse);
    }),
  );
  let last = 0;
  const send = (body: ClientRequest, answered: (response: ClientResponse) => void): void => {
    last += 1;
    waiting.set(last, answered);
    writer.push(JSON.stringify({ id: last, body }));
  };
  const open = (): Promise<number> =>
    new Promise((resolve, reject) => {
      send({ kind: 'open-session' }, (response) => {
        if (response.kind === 'ok') resolve(response.result as number);
        else reject(new Error(`no session: ${response.code}`));
      });
    });
  const sessions = await Promise.all(Array.from({ length: clients }, open));
  const sequences = sessions.map(() => 0);
  return {
    put(client, key, value, answered) {
      const sequence = (sequences[client] ?? 0) + 1;
      sequences[client] = sequence;
      const command = { f: 'write', key, value } as const;
      send({ kind: 'command', session: sessions[client] ?? 0, sequence, command }, ({ kind }) =>
        answered(kind === 'ok'),
      );
    },
    get(_, key, answered) {
      send({ kind: 'query', query: { f: 'read', key } }, (response) =>
        answered(response.kind === 'ok' && response.result !== null),
      );
    },
    close: () => socket.destroy(),
  };
}
