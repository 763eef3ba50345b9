/** An adapter and its server. n1 holds the data. A new node exits at its first starts, and then registers with n1 and forwards to it. */

import { appendFileSync, statSync } from 'node:fs';
import { createServer } from 'node:http';

const get = async ({ host, port }, path) => (await fetch(`http://${host}:${port}/${path}`)).json();

export default {
  name: 'joining',
  options: { exits: 2, code: 1, throws: false, line: 'FATAL no peer responds' },
  command: ({ node, dir, listen, joins, peer, options }) => [
    process.execPath,
    import.meta.filename,
    JSON.stringify({ node, dir, listen, options, primary: joins && peer('n1') }),
  ],
  connect: (address) => ({
    read: (key) => get(address, key),
    write: (key, value) => get(address, `${key}?${value}`),
  }),
  add: async () => undefined,
  remove: async () => undefined,
  members: ({ listen }) => get(listen.client, 'members'),
};

async function serve({ node, dir, listen, options, primary }) {
  const values = { members: [node] };
  function apply(key, value) {
    if (key === 'join') values.members.push(value);
    else if (value !== undefined) values[key] = Number(value);
    return values[key] ?? null;
  }
  if (primary) {
    appendFileSync(`${dir}/starts`, '.');
    if (statSync(`${dir}/starts`).size <= options.exits) {
      if (options.throws) throw new RangeError(options.line);
      console.error(options.line);
      process.exit(options.code);
    }
    await get(primary, `join?${node}`);
  }
  for (const address of [listen.peer, listen.client]) {
    createServer(async ({ url }, response) => {
      const path = url.slice(1);
      response.end(JSON.stringify(primary ? await get(primary, path) : apply(...path.split('?'))));
    }).listen(address);
  }
}

if (process.argv[1] === import.meta.filename) await serve(JSON.parse(process.argv[2]));
