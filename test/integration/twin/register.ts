/**
 * Registers a copy of Raft as `twin`, with one folder and one export line: `node --import
 * ./test/integration/twin/register.ts ...`. Any feature that then works only for `raft` has that
 * name hard-coded.
 */

import { type LoadFnOutput, registerHooks } from 'node:module';

const consensus = new URL('../../../src/builtin/consensus/', import.meta.url).href;
const copied = `${consensus}raft/`;
const mark = '?twin';

const textOf = ({ source }: LoadFnOutput): string =>
  typeof source === 'string' ? source : Buffer.from(source as Uint8Array).toString('utf8');

registerHooks({
  resolve(specifier, context, next) {
    const isRegistered = specifier === './twin/index.ts';
    const resolved = next(isRegistered ? './raft/index.ts' : specifier, context);
    const isCopied = context.parentURL?.endsWith(mark) && resolved.url.startsWith(copied);
    return isRegistered || isCopied ? { ...resolved, url: `${resolved.url}${mark}` } : resolved;
  },
  load(url, context, next) {
    const loaded = next(url, context);
    if (url === `${consensus}all.ts`) {
      return { ...loaded, source: `${textOf(loaded)}\nexport { twin } from './twin/index.ts';\n` };
    }
    if (!url.endsWith(mark)) return loaded;
    const source = textOf(loaded)
      .replaceAll("'raft'", "'twin'")
      .replace('export const raft:', 'export const twin:');
    return { ...loaded, source };
  },
});
