// server.js as an async node.

import { Store, serve } from 'dissent/async-node';
import { outageOf } from './outage.js';

export default serve((io, { options }) => {
  const isDown = outageOf(options.outageMs);
  const store = new Store();
  io.role('leader', 1);
  return {
    receive: () => undefined,
    request(request) {
      if (!isDown(Date.now())) setTimeout(() => store.apply(io, request), options.latencyMs);
    },
  };
});
