/** A one-node key-value store with a choice of storage engines. Each has a classic durability bug, unless it is `fixed`. */

import fs from 'node:fs';
import { text } from 'node:stream/consumers';

// An import would also load undici, which doubles the cost of a start.
const { createServer } = process.getBuiltinModule('node:http');

const [engine, variant, dir, host, port] = process.argv.slice(2);
const isFixed = variant === 'fixed';
const file = `${dir}/state`;
const page = 4096;

function sync(path) {
  const fd = fs.openSync(path, 'r');
  fs.fsyncSync(fd);
  fs.closeSync(fd);
}

const fd = fs.openSync(file, fs.constants.O_RDWR | fs.constants.O_CREAT);
sync(dir);
const stored = fs.readFileSync(file, 'latin1');
const pad = (value, size) => JSON.stringify(value).padEnd(size);

/** Undefined for a record that is missing or damaged. */
function parse(offset, size) {
  try {
    return JSON.parse(stored.slice(offset, offset + size));
  } catch {
    return undefined;
  }
}

const engines = {
  /** Copy-on-write. The header has many copies and the data many pages, so that nearly every torn write shows a missing barrier. */
  barrier() {
    const copies = 32;
    const size = copies * page;
    let slot = Math.max(...Array.from({ length: copies }, (_, n) => parse(n * page, 16) ?? 0));
    return {
      state: parse(slot * size, size),
      save(state) {
        slot += 1;
        fs.writeSync(fd, pad(state, size), slot * size);
        if (isFixed) fs.fdatasyncSync(fd);
        fs.writeSync(fd, pad(slot, page).repeat(copies), 0);
        fs.fdatasyncSync(fd);
      },
    };
  },
  /** A log that ends at its first damaged record. */
  retry() {
    let end = 0;
    while (parse(end, page) !== undefined) end += page;
    return {
      state: end > 0 ? parse(end - page, page) : undefined,
      save(state) {
        const write = () => fs.writeSync(fd, pad(state, page), end);
        write();
        try {
          fs.fsyncSync(fd);
        } catch {
          if (isFixed) write();
          fs.fsyncSync(fd);
        }
        end += page;
      },
    };
  },
  rename: () => ({
    state: parse(0, stored.length),
    save(state) {
      fs.writeFileSync(`${file}.tmp`, JSON.stringify(state), { flush: true });
      fs.renameSync(`${file}.tmp`, file);
      sync(isFixed ? dir : file);
    },
  }),
};

const { state = {}, save } = engines[engine]();

function respond({ method, url: key }, body) {
  const current = JSON.stringify(state[key] ?? null);
  if (method === 'GET') return [200, current];
  const { from, to } = JSON.parse(body);
  if (method === 'POST' && JSON.stringify(from) !== current) return [409, ''];
  state[key] = to;
  save(state);
  return [200, ''];
}

createServer((request, response) => {
  text(request).then(
    (body) => {
      const [status, content] = respond(request, body);
      response.writeHead(status).end(content);
    },
    () => response.destroy(),
  );
}).listen(Number(port), host);
