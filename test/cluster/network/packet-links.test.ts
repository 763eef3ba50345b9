/**
 * Packet-filter partitions: each host receives its full block list, and a partition that leaks is
 * an error.
 */

import assert from 'node:assert/strict';
import { Unavailable } from '#nemesis/world/world';
import {
  type Blocked,
  type ConnectResult,
  type FilteredNode,
  packetLinks,
} from '#src/cluster/network/packet-links';

interface Behaviour {
  /** The addresses of host h1, h2, ... */
  readonly addresses?: (host: string) => readonly string[];
  readonly harness?: string;
  /** Whether blocked packets still get through. */
  readonly isLeaky?: boolean;
}

const addressOf = (host: string): string => `10.0.0.${host.slice(1)}`;

/** Three fake hosts with block lists. All share the same container bridge address. */
function network({ addresses, harness = '10.0.0.254', isLeaky = false }: Behaviour = {}) {
  const blocked = new Map<string, readonly Blocked[]>();
  const own = addresses ?? ((host: string) => [addressOf(host), '172.17.0.1']);
  const nodes = new Map<string, FilteredNode>();
  for (const number of [1, 2, 3]) {
    const host = `h${number}`;
    const echo = (to: string): ConnectResult => {
      const rule = (blocked.get(to) ?? []).find((one) => one.addresses.includes(addressOf(host)));
      if (rule === undefined || isLeaky) return 'open';
      return rule.isRefused ? 'refused' : 'silent';
    };
    nodes.set(`n${number}`, {
      listeners: [{ host: `h${number}`, port: 1 }],
      host: {
        host,
        openFilter: async () => ({ addresses: own(host), harness }),
        block: async (sources) => void blocked.set(host, sources),
        echoes: async (doors) => doors.map((door) => echo(door.host)),
      },
    });
  }
  return { nodes, blocked };
}

const blocks = (isRefused: boolean, ...hosts: readonly string[]): readonly Blocked[] =>
  hosts.map((host) => ({ addresses: [addressOf(host)], isRefused }));

describe('packet-filter links', () => {
  it('are blocked at the receiver while any fault owns them', async () => {
    const { nodes, blocked } = network();
    const links = await packetLinks(nodes);
    await links.cut('a', [{ from: 'n1', to: 'n2' }], 'hold');
    assert.deepEqual([...blocked], [['h2', blocks(false, 'h1')]]);
    const both = [
      { from: 'n1', to: 'n2' },
      { from: 'n3', to: 'n2' },
    ];
    assert.deepEqual(await links.cut('b', both, 'refuse'), {
      'n1->n2': 'all packets are dropped',
      'n3->n2': 'all packets are refused',
    });
    await links.heal('a');
    assert.deepEqual(blocked.get('h2'), blocks(true, 'h1', 'h3'));
    await links.heal('b');
    await links.heal('b');
    assert.deepEqual(blocked.get('h2'), []);
  });

  it('reject a partition that leaks, and unsupported faults', async () => {
    const links = await packetLinks(network({ isLeaky: true }).nodes);
    const cut = links.cut('a', [{ from: 'n1', to: 'n2' }], 'hold');
    await assert.rejects(cut, /n1 still reaches the host of n2/);
    await assert.rejects(links.degrade('b', [], { latencyMs: 1 }), Unavailable);
  });

  it('require a separate host for each node and for the harness', async () => {
    const same = network({ addresses: (host) => [addressOf(host === 'h3' ? 'h1' : host)] });
    await assert.rejects(packetLinks(same.nodes), /h1 has more than one node/);
    const here = network({ harness: addressOf('h2') });
    await assert.rejects(packetLinks(here.nodes), /h2 runs the harness/);
  });
});
