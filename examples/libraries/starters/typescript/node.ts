/** A stepped node without replication: n1 serves everything. See docs/stepped-nodes.md. */

import { type Request, Store, serve } from 'dissent/node';

// TODO: delete this line once the node runs your algorithm. Until then, faults are refused.
export default serve<unknown, Request>((io, start) => {
  const store = new Store();
  // TODO: create your algorithm from start.nodes and start.records.
  for (const request of start.records) store.apply(io, request);
  if (io.name === 'n1') io.role('leader', 1);
  return {
    tick() {
      // TODO: advance its timers.
    },
    receive() {
      // TODO: take (from, body), and pass on what another node gave to io.send.
    },
    request(request) {
      // TODO: propose the request, and apply it on every node once it is committed.
      if (io.name !== 'n1') return io.refuse(request.id, 'n1');
      io.write(request);
      store.apply(io, request);
    },
  };
});
