import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import type { Status } from '#src/builtin/consensus/algorithm';
import type { Replica, ReplicaEffect, ReplicaInput } from '#src/builtin/consensus/replica';
import { Driver } from '#src/builtin/node/driver';
import type { Wal } from '#src/builtin/node/wal';
import { decodeLog } from '#src/builtin/node/wal-format';
import type { MemoryDisk } from './support/memory-disk.ts';
import { type MemoryWal, memoryWal } from './support/memory-wal.ts';

const status: Status = {
  role: 'follower',
  term: 0,
  leader: undefined,
  commitIndex: 0,
  lastIndex: 0,
};

/** A replica whose effects for each input come from `script`. */
function scripted(script: (input: ReplicaInput) => readonly ReplicaEffect[]): Replica {
  return { step: script, status: () => status, quietUntilMs: () => 0 };
}

const persist = (sequence: number): ReplicaEffect => ({
  kind: 'persist',
  sequence,
  records: [sequence],
});
const send = (n: number, afterDurable: number): ReplicaEffect => ({
  kind: 'send',
  to: 'n2',
  message: { kind: 'algorithm', message: { n, afterDurable } },
  afterDurable,
});

interface Rig {
  readonly driver: Driver;
  readonly disk: MemoryDisk;
  readonly wal: Wal<string>;
  readonly events: string[];
}

function rig(replica: Replica, onSend?: (text: string) => void): Rig {
  const events: string[] = [];
  const { disk, wal }: MemoryWal = memoryWal({ onDurable: (sequence) => driver.durable(sequence) });
  const driver: Driver = new Driver(replica, {
    persist: (sequence, records) => wal.append(sequence, records),
    send: (_, message) => {
      events.push(`send ${JSON.stringify(message.kind === 'algorithm' ? message.message : 0)}`);
      onSend?.(JSON.stringify(message));
    },
    reply: (request) => events.push(`reply ${request}`),
    trace: (event) => events.push(`trace ${event.ev}`),
    nowMs: () => 0,
    stepped: () => wal.flush(),
    broken: (error) => events.push(`broken ${String(error)}`),
  });
  return { driver, disk, wal, events };
}

describe('driver', () => {
  it('never sends a message before the write it depends on is durable', async () => {
    const effect = fc.record({ persist: fc.boolean(), send: fc.boolean(), back: fc.nat(2) });
    const turns = fc.array(fc.oneof(fc.array(effect, { maxLength: 3 }), fc.constant('disk')), {
      maxLength: 40,
    });
    await fc.assert(
      fc.property(turns, (plan) => {
        let sequence = 0;
        let sent = 0;
        let asked = 0;
        let todo: ReplicaEffect[] = [];
        const { driver, disk } = rig(
          scripted((input) => (input.kind === 'tick' ? todo : [])),
          (text) => {
            sent += 1;
            const { afterDurable } = JSON.parse(text).message;
            assert(decodeLog(disk.durable).records.length >= afterDurable);
          },
        );
        for (const turn of plan) {
          if (turn === 'disk') {
            disk.step();
            continue;
          }
          todo = [];
          for (const { persist: p, send: s, back } of turn as {
            persist: boolean;
            send: boolean;
            back: number;
          }[]) {
            if (p) todo.push(persist(++sequence));
            if (s) todo.push(send(++asked, Math.max(0, sequence - back)));
          }
          driver.tick();
        }
        disk.drain();
        assert.equal(sent, asked);
        assert.equal(driver.heldSends, 0);
      }),
    );
  });

  it('sends independent messages immediately, and reports write completions to the replica', () => {
    const inputs: ReplicaInput[] = [];
    const { driver, disk, events } = rig(
      scripted((input) => {
        inputs.push(input);
        return input.kind === 'tick' ? [persist(1), send(1, 1), send(2, 0)] : [];
      }),
    );
    driver.tick();
    assert.deepEqual(events, ['send {"n":2,"afterDurable":0}']);
    assert.equal(driver.heldSends, 1);
    disk.drain();
    assert.deepEqual(events.slice(1), ['send {"n":1,"afterDurable":1}']);
    assert.deepEqual(inputs.at(-1), { kind: 'durable', nowMs: 0, sequence: 1 });
  });

  it("queues an input that arrives during another's effects", () => {
    const trace = (ev: string): ReplicaEffect => ({ kind: 'trace', event: { ev } });
    const { driver, events } = rig(
      scripted((input) =>
        input.kind === 'tick' ? [trace('first'), send(1, 0), trace('last')] : [trace('second')],
      ),
      () => driver.peer('n2', { kind: 'algorithm', message: 2 }),
    );
    driver.tick();
    const sent = 'send {"n":1,"afterDurable":0}';
    assert.deepEqual(events, ['trace first', sent, 'trace last', 'trace second']);
  });

  it('performs no further effects once the replica has thrown', () => {
    const { driver, events, disk } = rig(
      scripted((input) => {
        if (input.kind === 'tick') return [persist(1), send(1, 1)];
        if (input.kind === 'peer') throw new Error('two leaders in term 3');
        return [send(9, 0)];
      }),
    );
    driver.tick();
    driver.peer('n2', { kind: 'algorithm', message: 1 });
    disk.drain();
    driver.tick();
    assert.deepEqual(events, ['broken Error: two leaders in term 3']);
  });
});
