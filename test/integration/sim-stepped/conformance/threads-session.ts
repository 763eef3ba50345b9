/** Translates the table's inputs and effects for rust-threads, whose probe is a Maelstrom node. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { openPipes } from './session.ts';
import type { Built, Fields, Session } from './variant.ts';

const lineOf = (json: string) => `${crc32(json).toString(16).padStart(8, '0')} ${json}\n`;
const linesIn = (text: string) => text.split('\n').slice(0, -1);

function requestOf({ id, f, key, value, from }: Fields): Fields {
  const values = f === 'cas' ? { from: +from, to: +value } : value && { value: +value };
  return { type: f, msg_id: id, key: +key, ...values };
}

function effectOf({ dest, body }: Fields): Fields {
  if (dest !== 'c1') return { node: 'n1', type: 'send', to: dest, body };
  const id = body.in_reply_to;
  if (body.code === 11) return { type: 'refuse', id };
  const value = String(body.value);
  const values = { 20: null, 22: false, cas_ok: true, read_ok: value, decide_ok: value };
  return { type: 'respond', id, value: values[body.code ?? body.type] };
}

export function openThreads(built: Built): Session {
  const file = join(built.cwd, 'records');
  const stored = () => linesIn(readFileSync(file, 'utf8'));
  let pipes: ReturnType<typeof openPipes> | undefined;
  let [logged, known] = [0, [] as string[]];
  const send = (src: string, body: Fields) => pipes.write({ src, dest: 'n1', body });

  async function start({ nodes, records, options }: Fields): Promise<void> {
    await pipes?.close();
    writeFileSync(file, records.map((one) => lineOf(JSON.stringify(one))).join(''));
    [logged, known] = [0, stored()];
    pipes = openPipes({ ...built, env: { DISSENT_DATA_DIR: built.cwd } });
    send('c0', { type: 'init', msg_id: 1, node_id: 'n1', node_ids: nodes, options });
    JSON.parse(await pipes.read());
  }

  /** Returns the effects up to the probe's response to a barrier. */
  async function collect(effects: Fields[]): Promise<Fields[]> {
    send('n2', { message: 'barrier' });
    for (let line = await pipes.read(); !line?.includes('barrier'); line = await pipes.read()) {
      if (line === undefined) return [{ type: 'panic', text: pipes.printed() }];
      const message = JSON.parse(line);
      if (message.type === 'unsupported') return [message];
      effects.push(effectOf(message));
    }
    const log = linesIn(pipes.printed()).filter((line) => !line.startsWith('noise'));
    for (const line of stored().filter((one) => !known.includes(one)))
      effects.push({ type: 'write', record: JSON.parse(line.slice(9)) });
    for (const text of log.slice(logged)) effects.push({ type: 'log', text });
    [logged, known] = [log.length, stored()];
    return effects;
  }

  return {
    printed: () => pipes.printed(),
    close: async () => pipes?.close(),
    async step(_, ...inputs) {
      const effects: Fields[] = [];
      for (const { type, body, ...fields } of inputs) {
        if (type === 'start') await start(fields);
        if (type === 'request') send('c1', requestOf(body));
        if (type !== 'message') continue;
        send('n2', body);
        // A call has its own thread, which the barrier does not wait for.
        if (body.message === 'call') effects.push(effectOf(JSON.parse(await pipes.read())));
        if (body.in_reply_to) send('n2', { message: 'join' });
      }
      return collect(effects);
    },
  };
}
