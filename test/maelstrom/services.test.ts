/** The services, as Maelstrom documents them. */

import assert from 'node:assert/strict';
import type { Body } from '#src/maelstrom/protocol';
import { createServices } from '#src/maelstrom/services/index';
import type { Service } from '#src/maelstrom/services/service';

const read = (key: unknown): Body => ({ type: 'read', key });
const write = (key: unknown, value: unknown): Body => ({ type: 'write', key, value });
const cas = (key: unknown, from: unknown, to: unknown, more = {}): Body => ({
  type: 'cas',
  key,
  from,
  to,
  ...more,
});

const service = (name: string, seed = 1): Service => {
  const found = createServices(seed)[name];
  assert.ok(found !== undefined);
  return found;
};

describe('services of Maelstrom', () => {
  for (const name of ['lin-kv', 'seq-kv', 'lww-kv']) {
    it(`${name}: missing keys, compare-and-set, unknown requests`, () => {
      const send = service(name);
      assert.equal(send(read('x'), 'n1')['code'], 20);
      assert.equal(send(cas('x', 1, 2), 'n1')['code'], 20);
      assert.equal(send({ type: 'delete', key: 'x' }, 'n1')['code'], 10);
      const created = send(cas('x', 1, 2, { create_if_not_exists: true }), 'n1');
      assert.deepEqual(created, { type: 'cas_ok' });
    });
  }

  it('lin-kv: values are any JSON, and 1 and "1" are two keys', () => {
    const send = service('lin-kv');
    send(write(1, { a: [1] }), 'n1');
    assert.equal(send(read('1'), 'n2')['code'], 20);
    assert.equal(send(cas(1, { a: [2] }, 3), 'n2')['code'], 22);
    assert.deepEqual(send(cas(1, { a: [1] }, 3), 'n2'), { type: 'cas_ok' });
    assert.deepEqual(send(read(1), 'n1'), { type: 'read_ok', value: 3 });
  });

  it('seq-kv: reads may be stale but are monotonic, and a write brings the client up to date', () => {
    const send = service('seq-kv');
    for (let value = 0; value < 40; value += 1) send(write('x', value), 'n1');
    assert.equal(send(read('x'), 'n1')['value'], 39);
    let before = 7;
    const seen = new Set<number>();
    for (let i = 0; i < 200; i += 1) {
      const value = send(read('x'), 'n2')['value'] as number;
      assert.ok(value >= before, `${value} after ${before}`);
      before = value;
      seen.add(value);
    }
    assert.ok(seen.size > 1);
    send(write('y', 1), 'n3');
    assert.equal(send(read('x'), 'n3')['value'], 39);
  });

  it('lww-kv: acknowledged writes can be lost', () => {
    const lost = Array.from({ length: 50 }, (_, seed) => {
      const send = service('lww-kv', seed);
      send(write('x', 1), 'n1');
      send(write('x', 2), 'n1');
      for (let i = 0; i < 100; i += 1) send(read('y'), 'n1');
      return send(read('x'), 'n1')['value'];
    });
    assert.ok(lost.includes(1) && lost.includes(2));
  });

  it('lin-tso: 0, 1, 2, ...', () => {
    const send = service('lin-tso');
    assert.deepEqual(
      [0, 1, 2].map(() => send({ type: 'ts' }, 'n1')['ts']),
      [0, 1, 2],
    );
  });
});
