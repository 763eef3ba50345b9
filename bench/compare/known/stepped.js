// server.js as a stepped node. It responds at the first tick after the latency.

import { Store, serve } from 'dissent/node';
import { outageOf } from './outage.js';

export default serve((io, { options }) => {
  const isDown = outageOf(options.outageMs);
  const store = new Store();
  const queue = [];
  io.role('leader', 1);
  return {
    receive: () => undefined,
    request(request) {
      if (!isDown(io.now)) queue.push({ request, dueMs: io.now + options.latencyMs });
    },
    tick() {
      while (queue[0]?.dueMs <= io.now) store.apply(io, queue.shift().request);
    },
  };
});
