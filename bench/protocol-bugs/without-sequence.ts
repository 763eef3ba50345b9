/**
 * A preload that switches off the fault sequence in the query of its URL. Where a hunt would choose
 * it by weight, others take its turns. Where a situation names it, the test lacks its faults.
 */

import { registerHooks } from 'node:module';

const name = JSON.stringify(new URL(import.meta.url).search.slice(1));
const edit = `Object.assign(sequences[${name}], { needs: [() => false], generate: () => [] });`;

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    if (!url.endsWith('/hunt/generate/sequences.ts')) return loaded;
    return { ...loaded, source: `${Buffer.from(loaded.source as string).toString()}\n${edit}` };
  },
});
