/** Runs the conformance table against one variant of the glue. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cases, type Probe } from './cases.ts';
import { clientCases } from './client-cases.ts';
import { openStepped } from './session.ts';
import { traceCases } from './trace-cases.ts';
import type { Built, Envelope, Variant } from './variant.ts';

const plain: Envelope = {
  message: (value) => value,
  response: (call, response) => ({ in_reply_to: call.msg_id, response }),
};

function openProbe(variant: Variant, built: Built): Probe {
  const { open = openStepped, envelope = plain } = variant;
  const session = open(built);
  // Only the cases that name `timers` in their start are about the effect `timer`.
  let showsTimers = false;
  const texts: Probe['texts'] = async (now, ...inputs) =>
    (await session.step(now, ...inputs))
      .filter(({ type }) => showsTimers || type !== 'timer')
      .map((one) => one.text?.trimEnd() ?? one.type)
      .join();
  const given = {
    version: 1,
    nodes: ['n1', 'n2'],
    records: [],
    options: {},
    seed: 1,
    timers: true,
  };
  return {
    ...session,
    variant,
    built,
    envelope,
    texts,
    start(now = 0, fields = {}) {
      showsTimers = 'timers' in fields;
      return texts(now, { type: 'start', ...given, ...fields });
    },
    act: (action, node = 'n1') => ({
      type: 'message',
      node,
      from: 'n2',
      body: envelope.message(action),
    }),
  };
}

/** Throws if the variant exempts itself from an unknown case, or without a reason. */
function casesOf({ name, kind, notApplicable = {} }: Variant) {
  const own = new Map(Object.entries(cases).filter(([, one]) => (one.kind ?? kind) === kind));
  for (const [key, reason] of Object.entries(notApplicable))
    assert.ok(own.delete(key) && reason, `${name} cannot be exempt from the case ${key}`);
  return own.values();
}

/** `more` may define tests of what only this variant does. */
export function conforms(variant: Variant, more?: (probe: () => Probe) => void): void {
  describe(`the glue ${variant.name}`, () => {
    let folder: string;
    let built: Built;
    let running: Probe | undefined;
    const probe = (): Probe => (running ??= openProbe(variant, built));
    async function close(): Promise<void> {
      await running?.close();
      running = undefined;
    }
    before(async function () {
      folder = mkdtempSync(join(tmpdir(), 'dissent-conformance-'));
      built = await variant.build(folder, this);
    });
    afterEach(async function () {
      if (this.currentTest.isFailed()) await close();
    });
    after(async () => {
      await close();
      rmSync(folder, { recursive: true, force: true });
    });

    for (const { title, run } of casesOf(variant)) it(title, () => run(probe()));
    for (const { title, run } of variant.hasClient ? clientCases : [])
      it(title, () => run(probe()));
    more?.(probe);

    for (const { title, run } of variant.trace ? traceCases : [])
      it(title, async () => {
        const env = { ...built.env, DISSENT_TRACE: 'all' };
        const traced = openProbe(variant, { ...built, env });
        try {
          await run(traced, probe());
        } finally {
          await traced.close();
        }
      });

    for (const [action, [what, text]] of Object.entries(variant.limits ?? {}))
      it(`names its limit "${action}", and reports no panic`, async () => {
        const { start, step, act } = probe();
        await start(0, { timers: true });
        const effects = (await step(0, act(action))).filter(({ type }) => type !== 'timer');
        if (!variant.survivesLimits) await close();
        assert.deepEqual(
          effects.map((one) => [one.type, one.what ?? one.text]),
          [['unsupported', what]],
        );
        assert.match(effects[0].text, text);
      });
  });
}
