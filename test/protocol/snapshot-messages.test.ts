import assert from 'node:assert/strict';
import { checkerClaims } from '#src/run/analyze/claims';
import { MessageReader } from '#src/system-kind/messages/reader';

describe('snapshots in messages', () => {
  it('count once they are delivered, unless a pattern shows that none was installed', () => {
    const reader = new MessageReader([], () => undefined);
    const send = (label) => reader.read({ from: 'a', to: 'b', label, fields: {} });
    const carrying = [
      'InstallSnapshot',
      'install_snapshot_request',
      'MsgSnap',
      'POST /raft/snapshot',
    ];
    const others = ['InstallSnapshot reply', 'MsgSnapStatus', 'GET /snapshot', 'TakeSnapshot'];
    for (const label of [...carrying, ...others]) send(label).arrive('now');
    send('InstallSnapshot');
    const result = { valid: true, observations: {}, messages: reader.summary([]) };
    const claims = (unmatched) =>
      checkerClaims(Object({ name: 'invariants' }), { ...result, unmatched }, []);
    assert.deepEqual(Object(claims([])[0].observation).counts, {
      'snapshot messages delivered': 4,
    });
    assert.deepEqual(claims(['snapshot']), []);
  });
});
