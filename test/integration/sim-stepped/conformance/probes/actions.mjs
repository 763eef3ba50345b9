/** What the probes of both TypeScript variants do alike. See ../variant.ts. */

import { writeFileSync } from 'node:fs';
import { Store } from 'dissent/node';

console.log('noise at import');

const bytes = Uint8Array.of(0, 255, 10);
const views = {
  array: Uint8Array.of(9, ...bytes).subarray(1),
  buffer: Buffer.from(bytes),
  plain: bytes.buffer,
  signed: new Int8Array(bytes),
};

/** Has one text, if all views have kept their type and content. */
function hexOf({ nested: [received] }) {
  const texts = Object.entries(received).map(([name, view]) =>
    view.constructor === views[name].constructor ? Buffer.from(view).toString('hex') : name,
  );
  return [...new Set([...texts, Buffer.from(received.buffer.data).toString('hex')])].join();
}

/** Each action returns what to log. `write` is the variant's blocking write. */
export function probeOf(io, { nodes, records, options }, write, ownActions) {
  let [store, refuses] = [new Store(), false];
  if (records[0]?.nested) io.log(hexOf(records[0]));
  const actions = {
    start: () => `${io.name} ${nodes} ${records} ${options.size}`,
    send: () => io.send('n2', 'hello'),
    events() {
      io.role('leader', 2);
      io.applied(3, 'x');
      io.installedSnapshot(4);
      io.members(['n1', 'n2']);
    },
    store() {
      write(1, false);
      write(2, true);
    },
    snapshot() {
      store = new Store(store.snapshot());
    },
    refuse() {
      refuses = true;
    },
    print() {
      console.log('noise from print');
      writeFileSync(1, 'noise from descriptor\n');
    },
    bytes() {
      io.send('n2', { nested: [views] });
      write({ nested: [views] }, false);
    },
    signal() {
      process.once('SIGTERM', () => io.log('fired'));
      return process.listenerCount('SIGTERM') > 1 ? 'leaked' : 'installed';
    },
    ...ownActions,
  };
  return {
    request: (request) => (refuses ? io.refuse(request.id, 'n2') : store.apply(io, request)),
    async receive(_, body) {
      if (body === 'ping') return 'pong';
      const result = body.nested ? hexOf(body) : await actions[body]();
      if (result !== undefined) io.log(String(result));
    },
  };
}
