/** The cases of the conformance table for glue that traces itself. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { isTraceEffect } from '#src/adapter/stepped/trace/effects';
import type { Probe } from './cases.ts';
import type { Fields } from './variant.ts';

const codeAt = (place?: Fields): string | undefined =>
  place && readFileSync(place.file, 'utf8').split('\n')[place.line - 1].trim();

const ordinary = (effects: Fields[]) => effects.filter(({ type }) => !isTraceEffect({ type }));

export const traceCases: readonly {
  readonly title: string;
  readonly run: (traced: Probe, untraced: Probe) => Promise<void>;
}[] = [
  {
    title: 'has the same effects when it is traced, and names their places',
    async run(traced, untraced) {
      const { act, variant } = traced;
      const call = { type: 'message', from: 'n2', body: { msg_id: 1, request: 'ping' } };
      const rows: [input: Fields, code?: RegExp][] = [
        [act('send'), /send\("n2", "hello"\)/],
        [act('write'), /write\w*\(1\)/],
        [act('events'), /role\("leader", 2\)/],
        [{ type: 'request', body: { id: 1, client: 1, f: 'read', key: '1' } }, /\.apply\(/],
        [act('change')],
        [act('random')],
      ];
      if (variant.kind === 'async') rows.push([act('call'), /call\("n2"/], [call, /"pong"/]);
      await Promise.all([traced.start(), untraced.start()]);
      for (const [input, code] of [...rows, [act('panic')] as const]) {
        const effects = ordinary(await traced.step(0, input));
        assert.deepEqual(
          effects.map((effect) => {
            const { stack: _, ...rest } = effect;
            return rest;
          }),
          await untraced.step(0, input),
        );
        if (code) assert.match(codeAt(effects[0].stack[0]), code);
      }
      if (variant.trace.library === undefined) return;
      await traced.start();
      assert.deepEqual(
        ordinary(await traced.step(0, act('library'))).map(({ stack }) =>
          stack.slice(0, 2).map(codeAt),
        ),
        variant.trace.library,
      );
    },
  },
  {
    title: 'traces the changes of a large and cyclic state, also after a restart',
    async run({ start, step, act, variant: { trace } }) {
      for (const seed of [1, 2]) {
        await start(0, { seed });
        const { state, blocks } = Object.groupBy(await step(0, act('change')), ({ type }) => type);
        assert.equal(state.length, trace.changes.length);
        for (const [i, [changes, code]] of trace.changes.entries()) {
          assert.partialDeepStrictEqual(state[i].changes, changes);
          assert.equal(codeAt(state[i].stack?.[0]), code);
        }
        const inActions = blocks?.[0].blocks.filter(({ file }) => !file.includes('_probe'));
        assert.deepEqual(inActions?.slice(-trace.blocks.length).map(codeAt), trace.blocks);
      }
    },
  },
];
