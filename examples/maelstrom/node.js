/**
 * A small library for Maelstrom nodes: messages on stdin and stdout, requests to other nodes and to
 * services.
 */

import { createInterface } from 'node:readline';

/** An error response. The codes are Maelstrom's; see docs/maelstrom.md. */
export class Refused extends Error {
  constructor(code, text) {
    super(text);
    this.code = code;
  }
}

export const node = { id: '', others: [] };

const handlers = new Map();
const waiting = new Map();
let lastId = 0;

/**
 * Registers a handler. `handle(body, src)` returns the response body, or undefined to send no
 * response.
 */
export const on = (type, handle) => handlers.set(type, handle);

export function send(dest, body) {
  process.stdout.write(`${JSON.stringify({ src: node.id, dest, body })}\n`);
}

/**
 * Sends a request and resolves with the response. Rejects with `Refused` on an error response, or
 * with code 0 on a timeout.
 */
export function ask(dest, body, timeoutMs = 1000) {
  lastId += 1;
  const id = lastId;
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => {
      waiting.delete(id);
      reject(new Refused(0, `no answer from ${dest}`));
    }, timeoutMs);
    waiting.set(id, (answer) => {
      clearTimeout(timer);
      if (answer.type === 'error') reject(new Refused(answer.code, answer.text));
      else resolve(answer);
    });
    send(dest, { ...body, msg_id: id });
  });
}

/** Like `ask`, but retries after every timeout. The request must be idempotent. */
export async function askUntilAnswered(dest, body) {
  for (;;) {
    try {
      return await ask(dest, body);
    } catch (error) {
      if (error.code !== 0) throw error;
    }
  }
}

on('init', ({ node_id, node_ids }) => {
  node.id = node_id;
  node.others = node_ids.filter((id) => id !== node_id);
  return { type: 'init_ok' };
});

async function receive({ src, body }) {
  const { type, msg_id, in_reply_to } = body;
  if (in_reply_to !== undefined) {
    waiting.get(in_reply_to)?.(body);
    waiting.delete(in_reply_to);
    return;
  }
  const handle = handlers.get(type);
  try {
    if (handle === undefined) throw new Refused(10, `there is no "${type}" here`);
    const answer = await handle(body, src);
    if (answer !== undefined) send(src, { ...answer, in_reply_to: msg_id });
  } catch (error) {
    console.error(error);
    send(src, { type: 'error', in_reply_to: msg_id, code: error.code ?? 13, text: error.message });
  }
}

createInterface({ input: process.stdin }).on('line', (line) => receive(JSON.parse(line)));
