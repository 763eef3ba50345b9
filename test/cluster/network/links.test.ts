import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import type { CutStyle, Link, LinkQuality } from '#nemesis/world/world';
import { HarnessFailure } from '#packages/core/errors';
import { stream } from '#packages/core/random/random';
import { checkLostResponses } from '#src/adapter/lost-answers';
import {
  desiredState,
  type LineState,
  stateText,
  strongest,
} from '#src/cluster/network/line-state';
import { type LineProxy, proxiedLines, reconcile } from '#src/cluster/network/lines';
import { linksOver } from '#src/cluster/network/links';
import { passMs, stallMs } from '#src/cluster/network/stalls';

/**
 * An in-memory proxy that logs its calls. With `obeys: false` it acknowledges and ignores them. A
 * fragile one models upstream Toxiproxy: a toxic must not be removed while a later one in the chain
 * holds bytes.
 */
function memoryProxy(isFragile: boolean) {
  const calls: string[] = [];
  const state = {
    enabled: true,
    toxics: [] as LineState['toxics'][number][],
    obeys: true,
    isSilent: false,
  };
  const record = async (what: string, change: () => void) => {
    calls.push(what);
    await new Promise((resolve) => setImmediate(resolve));
    if (state.obeys) change();
  };
  const without = (name: string) => state.toxics.filter((other) => other.name !== name);
  const proxy: LineProxy = {
    read: async () => ({ enabled: state.enabled, toxics: [...state.toxics] }),
    setEnabled: (enabled) =>
      record(enabled ? 'enable' : 'disable', () => {
        state.enabled = enabled;
      }),
    setToxic: (toxic) =>
      record(`+${toxic.name}`, () => {
        const place = state.toxics.findIndex(({ name }) => name === toxic.name);
        if (place < 0) state.toxics = [...state.toxics, toxic];
        else state.toxics[place] = toxic;
      }),
    removeToxic: (name) =>
      record(`-${name}`, () => {
        if (state.isSilent) throw new HarnessFailure('no answer');
        if (isFragile) {
          const after = state.toxics.slice(state.toxics.findIndex((one) => one.name === name) + 1);
          const holding = after.filter(({ toxic }) => toxic.kind !== 'timeout');
          assert.deepEqual(holding, [], `the end of ${calls.join(' ')}`);
        }
        state.toxics = without(name);
      }),
    renew: ({ enabled, toxics }) =>
      record('renew', () => {
        Object.assign(state, { enabled, toxics: [...toxics], isSilent: false });
      }),
    isFragile,
  };
  const seen = () =>
    state.enabled ? state.toxics.map(({ name }) => name).join('+') || 'open' : 'refuse';
  return { proxy, calls, state, seen, text: () => stateText(state) };
}

const link = (name: string): Link => {
  const [from = '', to = ''] = name.split('->');
  return { from, to };
};

const setUp = (...names: readonly string[]) => setUpWith(names, { isFragile: false });

function setUpWith(names: readonly string[], { isFragile }: { readonly isFragile: boolean }) {
  const proxies = new Map(names.map((name) => [name, memoryProxy(isFragile)]));
  const over = new Map([...proxies].map(([name, { proxy }]) => [name, proxy]));
  const lines = proxiedLines(over, ['upstream'], 1);
  const links = linksOver(lines);
  const at = (name: string) => {
    const found = proxies.get(name);
    assert.ok(found !== undefined);
    return found;
  };
  return { links, lines, at, seen: () => names.map((name) => at(name).seen()) };
}

describe('links', () => {
  it('are blocked in the requested style and reopen on heal', async () => {
    for (const style of ['hold', 'drop', 'refuse'] as const) {
      const { links, seen } = setUp('n1->n2', 'n2->n1');
      await links.cut('a', [link('n1->n2')], style);
      assert.deepEqual(seen(), [style, 'open']);
      await links.heal('a');
      await links.heal('a');
      assert.deepEqual(seen(), ['open', 'open']);
    }
  });

  it('apply the strongest style of overlapping faults until the last one heals', async () => {
    const { links, seen } = setUp('n1->n2');
    const cut = (owner: string, style: CutStyle) => links.cut(owner, [link('n1->n2')], style);
    await cut('a', 'hold');
    await cut('b', 'refuse');
    await cut('c', 'drop');
    assert.deepEqual(seen(), ['refuse']);
    await links.heal('b');
    assert.deepEqual(seen(), ['drop']);
    await links.heal('c');
    assert.deepEqual(seen(), ['hold']);
    await links.heal('b');
    assert.deepEqual(seen(), ['hold']);
    await links.heal('a');
    assert.deepEqual(seen(), ['open']);
  });

  it('let nothing through while one style replaces another', async () => {
    const { links, at } = setUp('n1->n2');
    await links.cut('a', [link('n1->n2')], 'hold');
    await links.cut('b', [link('n1->n2')], 'drop');
    await links.cut('c', [link('n1->n2')], 'refuse');
    await links.heal('c');
    await links.heal('b');
    await links.heal('a');
    assert.deepEqual(at('n1->n2').calls, [
      '+hold',
      '+drop',
      '-hold',
      'disable',
      '-drop',
      '+drop',
      'enable',
      '+hold',
      '-drop',
      '-hold',
    ]);
  });

  it('throw if the proxy ignored a change or the link does not exist', async () => {
    const { links, at } = setUp('n1->n2');
    at('n1->n2').state.obeys = false;
    await assert.rejects(
      links.cut('a', [link('n1->n2')], 'drop'),
      /link n1->n2 should be timeout upstream timeoutMs 0 and is open/,
    );
    await assert.rejects(links.cut('b', [link('n1->n9')], 'drop'), /no such link: n1->n9/);
  });

  it('can be healed again after a failed attempt', async () => {
    const { links, at, seen } = setUp('n1->n2');
    await links.cut('a', [link('n1->n2')], 'refuse');
    at('n1->n2').state.obeys = false;
    await assert.rejects(links.heal('a'));
    at('n1->n2').state.obeys = true;
    await links.heal('a');
    assert.deepEqual(seen(), ['open']);
  });

  it('converge to the state of the active faults under any interleaving', async () => {
    const names = ['n1->n2', 'n2->n1', 'n1->n3'];
    const action = fc.record({
      owner: fc.constantFrom('a', 'b', 'c'),
      cut: fc.option(
        fc.record({
          links: fc.subarray(names, { minLength: 1 }),
          style: fc.constantFrom<CutStyle>('hold', 'drop', 'refuse'),
        }),
        { nil: undefined },
      ),
    });
    await fc.assert(
      fc.property(fc.array(action, { maxLength: 12 }), async (actions) => {
        const { links, seen } = setUp(...names);
        const wanted = new Map<string, { links: readonly string[]; style: CutStyle }[]>();
        // Start all actions concurrently.
        const pending = actions.map(({ owner, cut }) => {
          if (cut === undefined) {
            wanted.delete(owner);
            return links.heal(owner);
          }
          wanted.set(owner, [...(wanted.get(owner) ?? []), cut]);
          return links.cut(owner, cut.links.map(link), cut.style);
        });
        await Promise.all(pending);
        const expected = names.map((name) => {
          const styles = [...wanted.values()]
            .flat()
            .flatMap((cut) => (cut.links.includes(name) ? [cut.style] : []));
          return strongest(styles) ?? 'open';
        });
        assert.deepEqual(seen(), expected);
      }),
      { numRuns: 60 },
    );
  });

  it('return the state read back from the proxy', async () => {
    const { links } = setUp('n1->n2');
    assert.deepEqual(await links.cut('a', [link('n1->n2')], 'hold'), {
      'n1->n2': 'hold upstream',
    });
    assert.deepEqual(await links.cut('b', [link('n1->n2')], 'refuse'), { 'n1->n2': 'disabled' });
  });

  it('combine overlapping degradations, which heal independently', async () => {
    const { links, at } = setUp('n1->n2');
    const degrade = (owner: string, quality: LinkQuality) =>
      links.degrade(owner, [link('n1->n2')], quality);
    const text = () => at('n1->n2').text();
    await degrade('a', { latencyMs: 50, jitterMs: 20 });
    await degrade('a', { latencyMs: 50, jitterMs: 20 });
    // From 50 to 70 ms.
    assert.equal(text(), 'latency upstream latencyMs 60 jitterMs 10');
    await degrade('b', { latencyMs: 100, bytesPerSecond: 5_000 });
    assert.match(text(), /latencyMs 160 jitterMs 10 .*bandwidth upstream rateKBps 5$/);
    await degrade('c', { bytesPerSecond: 2_400, sliceBytes: 10 });
    assert.match(text(), /rateKBps 2\b/);
    assert.match(text(), /slicer upstream averageBytes 10/);
    await links.cut('d', [link('n1->n2')], 'hold');
    assert.match(text(), /latencyMs 160 .*hold upstream/);
    await links.heal('c');
    await links.heal('a');
    await links.heal('d');
    assert.equal(
      text(),
      'latency upstream latencyMs 100 jitterMs 0 + bandwidth upstream rateKBps 5',
    );
    await links.heal('b');
    assert.equal(text(), 'open');
  });

  it('emulate packet loss with intermittent stalls until healed', async () => {
    const { links, at } = setUp('n1->n2');
    await links.degrade('a', [link('n1->n2')], { loss: 0.9 });
    assert.equal(at('n1->n2').seen(), 'stall');
    const passed = () => at('n1->n2').calls.includes('-stall');
    for (let i = 0; i < 1000 && !passed(); i += 1) await new Promise((go) => setTimeout(go, 10));
    assert.ok(passed(), 'it never let anything through');
    await links.heal('a');
    assert.equal(at('n1->n2').seen(), 'open');
    const { length } = at('n1->n2').calls;
    await new Promise((resolve) => setTimeout(resolve, 300));
    assert.equal(at('n1->n2').calls.length, length, 'stalls continued after healing');
  });

  it("stall for TCP's retransmission backoff, less often at lower loss rates", () => {
    const random = stream(1, 'loss');
    const mean = (draw: () => number) =>
      Array.from({ length: 4000 }, draw).reduce((sum, one) => sum + one, 0) / 4000;
    // At 20% loss, a mean of four messages pass plus one that always does, at 50 ms each.
    assert.ok(Math.abs(mean(() => passMs(0.2, random)) - 250) < 20);
    assert.ok(Math.abs(mean(() => passMs(0.5, random)) - 100) < 10);
    assert.ok(mean(() => stallMs(0.01, random)) < 215);
    assert.ok(mean(() => stallMs(0.9, random)) > 1500);
    assert.ok(Array.from({ length: 500 }, () => stallMs(0.99, random)).every((ms) => ms <= 3200));
  });

  it('keep their toxics across a connection reset', async () => {
    const { links, at } = setUp('n1->n2', 'n2->n1');
    await links.cut('a', [link('n2->n1')], 'refuse');
    await links.degrade('b', [link('n1->n2')], { latencyMs: 7 });
    const seen = await links.reset([link('n1->n2'), link('n2->n1')]);
    assert.deepEqual(at('n1->n2').calls.slice(1), [
      '+reset',
      'disable',
      '-reset',
      '-latency',
      '+latency',
      'enable',
    ]);
    assert.deepEqual(seen, {
      'n1->n2': 'connections broken, now latency upstream latencyMs 7 jitterMs 0',
      'n2->n1': 'disabled: there is no connection',
    });
  });

  it('recreate an unresponsive proxy in the desired state', async () => {
    const { links, at } = setUp('n1->n2');
    await links.cut('a', [link('n1->n2')], 'hold');
    await links.cut('b', [link('n1->n2')], 'drop');
    at('n1->n2').state.isSilent = true;
    await links.heal('b');
    assert.equal(at('n1->n2').seen(), 'hold');
    assert.ok(at('n1->n2').calls.includes('renew'));
    await links.heal('a');
    assert.equal(at('n1->n2').seen(), 'open');
  });

  describe('on upstream Toxiproxy', () => {
    const fragile = () => setUpWith(['n1->n2'], { isFragile: true });

    it('recreate the proxy instead of removing a toxic ahead of one that holds bytes', async () => {
      const { links, at } = fragile();
      await links.degrade('a', [link('n1->n2')], { latencyMs: 7 });
      await links.cut('b', [link('n1->n2')], 'hold');
      await links.heal('a');
      assert.deepEqual(at('n1->n2').calls, ['+latency', '+hold', 'renew']);
      assert.equal(at('n1->n2').seen(), 'hold');
      await links.heal('b');
      assert.deepEqual(at('n1->n2').calls.slice(3), ['-hold']);
    });

    it('keep their connections when toxics are removed from the end of the chain', async () => {
      const { links, at } = fragile();
      await links.degrade('a', [link('n1->n2')], { latencyMs: 7, sliceBytes: 9 });
      await links.cut('b', [link('n1->n2')], 'hold');
      await links.heal('b');
      await links.heal('a');
      assert.deepEqual(at('n1->n2').calls, [
        '+latency',
        '+slicer',
        '+hold',
        '-hold',
        '-slicer',
        '-latency',
      ]);
    });

    it('recreate the proxy if connections would break anyway', async () => {
      const { links, at } = fragile();
      await links.cut('a', [link('n1->n2')], 'drop');
      await links.heal('a');
      assert.deepEqual(at('n1->n2').calls, ['+drop', 'renew']);
      await links.degrade('a', [link('n1->n2')], { latencyMs: 7 });
      await links.cut('b', [link('n1->n2')], 'refuse');
      assert.deepEqual(at('n1->n2').calls.slice(2), ['+latency', 'renew']);
      assert.equal(at('n1->n2').seen(), 'refuse');
    });

    it('never remove a toxic ahead of one that holds bytes, under any overlap', async () => {
      const act = fc.record({
        owner: fc.constantFrom('a', 'b', 'c'),
        what: fc.constantFrom('hold', 'drop', 'refuse', 'latency', 'slices', 'rate', 'heal'),
      });
      await fc.assert(
        fc.property(fc.array(act, { maxLength: 20 }), async (acts) => {
          const { links, at } = fragile();
          const one = [link('n1->n2')];
          for (const { owner, what } of acts) {
            if (what === 'heal') await links.heal(owner);
            else if (what === 'latency') await links.degrade(owner, one, { latencyMs: 7 });
            else if (what === 'slices') await links.degrade(owner, one, { sliceBytes: 9 });
            else if (what === 'rate') await links.degrade(owner, one, { bytesPerSecond: 9000 });
            else await links.cut(owner, one, what);
          }
          for (const owner of ['a', 'b', 'c']) await links.heal(owner);
          assert.equal(at('n1->n2').seen(), 'open');
        }),
        { numRuns: 200 },
      );
    });
  });

  it('cannot duplicate or reorder messages over TCP', async () => {
    const { links } = setUp('n1->n2');
    for (const quality of [{ duplicates: 0.1 }, { reordered: 0.1 }]) {
      await assert.rejects(links.degrade('a', [link('n1->n2')], quality), { name: 'Unavailable' });
    }
  });

  it('block client traffic in both directions, with distinct toxic names', () => {
    const { toxics } = desiredState([{ kind: 'cut', style: 'drop' }], false, [
      'upstream',
      'downstream',
    ]);
    assert.deepEqual(
      toxics.map(({ name, direction }) => [name, direction]),
      [
        ['drop', 'upstream'],
        ['drop-back', 'downstream'],
      ],
    );
  });
});

describe("the check of an adapter's lost responses", () => {
  for (const call of ['removeToxic', 'setToxic', 'setEnabled'] as const) {
    it(`replaces a proxy on which ${call} hangs, and leaves it open`, async () => {
      const { proxy, calls, seen } = memoryProxy(false);
      const hanging = { ...proxy, [call]: () => Promise.reject(new HarnessFailure('no answer')) };
      const cluster = {
        nodes: ['n1'],
        leaders: async () => ['n1'],
        setClientLine: (node, state) => reconcile(hanging, node, state),
      };
      const session = {
        dial: async () => ({ invoke: async () => 'done' }),
        marker: { write: (value) => value },
      };
      assert.equal(await checkLostResponses('adapter.ts', cluster, session), true);
      assert.ok(calls.includes('renew'), calls.join());
      assert.equal(seen(), 'open');
    });
  }
});
