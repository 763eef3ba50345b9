/** Runs the library as an async node, with a timer of its own. */

import { Store, serve } from 'dissent/async-node';
import { type Host, type Library, tickMs } from './library.ts';

export const run = (library: Library): unknown =>
  serve((io, start) => {
    const store = new Store();
    const host: Host = {
      name: io.name,
      send: (to, body) => io.send(to, body),
      write: (record) => io.writeSync(record),
      refuse: (id, leader) => io.refuse(id, leader),
      role: (role, term) => io.role(role, term),
      applied: (index, value) => io.applied(index, value),
      execute: (request) => store.apply(io, request),
    };
    const node = library(host, start);
    setInterval(() => node.tick(), tickMs);
    return node;
  });
