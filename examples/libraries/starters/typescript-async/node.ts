/** An async node without replication: n1 serves everything. See docs/stepped-nodes.md. */

import { type Request, Store, serve } from 'dissent/async-node';

// TODO: delete this line once the node runs your algorithm. Until then, faults are refused.
export default serve<unknown, Request>(async (io, start) => {
  const store = new Store();
  // TODO: import your library below the glue, and start it from start.nodes and start.records.
  // Its transport calls io.call or io.send, and its storage io.write.
  for (const request of start.records) store.apply(io, request);
  return {
    async receive() {
      // TODO: take (from, body), pass it on, and return the response if it is a call.
    },
    async request(request) {
      // TODO: propose the request, and apply it on every node once it is committed.
      if (io.name !== 'n1') return io.refuse(request.id, 'n1');
      await io.write(request);
      store.apply(io, request);
    },
    flush() {
      // TODO: report its role and term.
      io.role(io.name === 'n1' ? 'leader' : 'follower', 1);
    },
  };
});
