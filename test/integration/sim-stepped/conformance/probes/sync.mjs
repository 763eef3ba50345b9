/** The probe of `dissent/node`. */

import { serve } from 'dissent/node';
import { probeOf } from './actions.mjs';

function startClient(io) {
  let id;
  return {
    request(request) {
      id = request.id;
      io.send('n2', 'ping');
    },
    receive: (_, reply) => io.respond(id, reply),
    disconnected: (node) => node === 'n2' && io.indeterminate(id, 'disconnected'),
  };
}

export default serve((io, start) => {
  let [ticks, flushes] = [0, 0];
  const write = (record, replaces) => (replaces ? io.replace(record) : io.write(record));
  return {
    ...probeOf(io, start, write, {
      ticks: () => `${ticks} ${flushes} ${io.now}`,
      write: () => io.writeAsync(1),
      random: () => Math.random(),
      panic: () => Promise.reject(new Error('boom')),
    }),
    tick: () => ticks++,
    flush: () => flushes++,
    synced: () => io.log('durable'),
  };
}, startClient);
