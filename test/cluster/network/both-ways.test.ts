/** Directed link faults for programs that respond on connections that their peers opened. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { HarnessFailure } from '#packages/core/errors';
import { linesBothWays } from '#src/cluster/network/both-ways';
import type { LineState, LinkFault } from '#src/cluster/network/line-state';
import type { LineProxy } from '#src/cluster/network/lines';
import type { ToxicState } from '#src/cluster/toxiproxy/toxic';

const links = [
  { from: 'a', to: 'b' },
  { from: 'b', to: 'a' },
];

/** An in-memory proxy. Once deadlocked, it fails every call until it is recreated. */
class FakeProxy implements LineProxy {
  enabled = true;
  toxics: readonly ToxicState[] = [];
  isLocked = false;
  locksOnRemoval = false;
  renewals = 0;
  isFragile = false;
  #turns = 0;

  async read(): Promise<LineState> {
    await this.#turn();
    return { enabled: this.enabled, toxics: this.toxics };
  }
  async setEnabled(enabled: boolean): Promise<void> {
    await this.#turn();
    this.enabled = enabled;
  }
  async setToxic(toxic: ToxicState): Promise<void> {
    await this.#turn();
    this.toxics = [...this.toxics.filter(({ name }) => name !== toxic.name), toxic];
  }
  async removeToxic(name: string): Promise<void> {
    if (this.locksOnRemoval) this.isLocked = true;
    await this.#turn();
    this.toxics = this.toxics.filter((toxic) => toxic.name !== name);
  }
  async renew({ enabled, toxics }: LineState): Promise<void> {
    this.renewals += 1;
    this.isLocked = false;
    this.locksOnRemoval = false;
    // As on a real server, the new proxy exists briefly before it is configured.
    this.enabled = false;
    this.toxics = [];
    await this.#turn();
    this.enabled = enabled;
    this.toxics = [...toxics];
    await this.#turn();
  }
  /** `direction kind` of each toxic, and whether it is disabled. */
  get words(): readonly string[] {
    const toxics = this.toxics.map(({ direction, toxic }) => `${direction} ${toxic.kind}`);
    return [...(this.enabled ? [] : ['disabled']), ...toxics].sort();
  }
  async #turn(): Promise<void> {
    // Varying delays reorder the responses for the two directions.
    this.#turns += 1;
    await new Promise((resolve) => setTimeout(resolve, (this.#turns * 7) % 5));
    if (this.isLocked) throw new HarnessFailure('no answer');
  }
}

describe('links over bidirectional connections', () => {
  const setUp = () => {
    const [ab, ba] = [new FakeProxy(), new FakeProxy()];
    const proxies = new Map([
      ['a->b', ab],
      ['b->a', ba],
    ]);
    return { ab, ba, lines: linesBothWays(links, proxies, 1) };
  };
  const cut = (style: 'hold' | 'drop' | 'refuse') => ({ kind: 'cut', style }) as const;

  it("hold only the source's traffic, on both connections", async () => {
    const { ab, ba, lines } = setUp();
    const seen = await lines.want('one', ['a->b'], cut('hold'));
    assert.deepEqual([ab.words, ba.words], [['upstream hold'], ['downstream hold']]);
    assert.deepEqual(seen, {
      'a->b': 'hold upstream; responses hold downstream',
    });
    await lines.heal('one');
    assert.deepEqual([ab.words, ba.words], [[], []]);
  });

  it("refuse the source's connections and drop its responses", async () => {
    const { ab, ba, lines } = setUp();
    await lines.want('one', ['a->b'], cut('refuse'));
    assert.deepEqual([ab.words, ba.words], [['disabled'], ['downstream timeout']]);
    await lines.heal('one');
    assert.deepEqual([ab.words, ba.words], [[], []]);
  });

  it('stay blocked while any fault owns them, independently per direction', async () => {
    const { ab, ba, lines } = setUp();
    await Promise.all([
      lines.want('one', ['a->b', 'b->a'], cut('hold')),
      lines.want('two', ['b->a'], cut('drop')),
    ]);
    await lines.heal('one');
    assert.deepEqual([ab.words, ba.words], [['downstream timeout'], ['upstream timeout']]);
    await lines.want('three', ['a->b'], { kind: 'quality', quality: { latencyMs: 5 } });
    assert.deepEqual(ab.words, ['downstream timeout', 'upstream latency']);
    await lines.heal('two');
    assert.deepEqual([ab.words, ba.words], [['upstream latency'], ['downstream latency']]);
    await lines.heal('three');
    assert.deepEqual([ab.words, ba.words], [[], []]);
  });

  it('reset the connections opened by either side', async () => {
    const { ab, ba, lines } = setUp();
    const seen = await lines.reset(['a->b']);
    assert.deepEqual(Object.keys(seen).sort(), ['a->b', 'b->a']);
    assert.deepEqual([ab.words, ba.words], [[], []]);
  });

  it("recreate a deadlocked proxy once, preserving the other direction's toxics", async () => {
    const { ab, ba, lines } = setUp();
    await lines.want('one', ['a->b', 'b->a'], cut('hold'));
    await lines.want('two', ['b->a'], { kind: 'quality', quality: { latencyMs: 5 } });
    ab.locksOnRemoval = true;
    await lines.heal('one');
    assert.deepEqual([ab.words, ba.words], [['downstream latency'], ['upstream latency']]);
    assert.deepEqual([ab.renewals, ba.renewals], [1, 0]);
  });

  it('heal completely after concurrent changes to both directions on upstream Toxiproxy', async () => {
    const act = fc.record({
      owner: fc.constantFrom('one', 'two', 'three'),
      names: fc.constantFrom(['a->b'], ['b->a'], ['a->b', 'b->a']),
      want: fc.constantFrom<LinkFault>(
        cut('hold'),
        cut('drop'),
        cut('refuse'),
        { kind: 'quality', quality: { latencyMs: 5 } },
        { kind: 'quality', quality: { bytesPerSecond: 9000 } },
      ),
      heals: fc.boolean(),
    });
    await fc.assert(
      fc.property(fc.array(act, { minLength: 6, maxLength: 12 }), async (acts) => {
        const { ab, ba, lines } = setUp();
        for (const proxy of [ab, ba]) proxy.isFragile = true;
        await Promise.all(
          ['one', 'two', 'three'].map(async (owner) => {
            for (const { names, want, heals } of acts.filter((one) => one.owner === owner))
              await (heals ? lines.heal(owner) : lines.want(owner, names, want));
          }),
        );
        for (const owner of ['one', 'two', 'three']) await lines.heal(owner);
        assert.deepEqual([ab.words, ba.words], [[], []]);
      }),
      { numRuns: 40 },
    );
  });
});
