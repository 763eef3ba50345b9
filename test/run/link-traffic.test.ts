import assert from 'node:assert/strict';
import { trafficMeter } from '#src/run/execute/meters/link-traffic';

describe('the traffic since the heal', () => {
  it('includes a removed node that still sends, but no silent one and no client', async () => {
    const counts = [
      { 'n2->n1': 5, 'n3->n1': 5 },
      { 'n2->n1': 12, 'n3->n1': 5, 'c1->n1': 9 },
    ];
    const linkTraffic = async () => ({ sent: new Map(Object.entries(counts.shift())) });
    const remarks = [];
    const meter = trafficMeter(
      { system: { world: { nodes: ['n1'] }, linkTraffic } },
      { remark: (one) => remarks.push(one) },
      ['n1', 'n2', 'n3'],
    );
    meter.start();
    await meter.record();
    assert.deepEqual(remarks[0].value.links, [
      { from: 'n1', to: 'n2', sent: 0 },
      { from: 'n2', to: 'n1', sent: 7 },
    ]);
  });
});
