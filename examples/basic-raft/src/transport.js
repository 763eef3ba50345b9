/** Messages between nodes, as lines of JSON over TCP. They may be lost, because Raft retries. */

import { connect, createServer } from 'node:net';

export function listen({ host, port }, onMessage) {
  createServer((socket) => {
    let rest = '';
    socket.setEncoding('utf8').on('data', (text) => {
      const lines = (rest + text).split('\n');
      rest = lines.pop();
      for (const line of lines) onMessage(JSON.parse(line));
    });
    socket.on('error', () => socket.destroy());
  }).listen(port, host);
}

/** Returns a function that sends a message to this address. */
export function linkTo({ host, port }) {
  let socket;
  return (message) => {
    if (!socket?.writable) socket = connect({ host, port, noDelay: true }).on('error', () => {});
    socket.write(`${JSON.stringify(message)}\n`);
  };
}
