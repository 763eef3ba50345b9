/** Prints the members of the objects that the simulator replaces, as JSON. */

import fs from 'node:fs';
import { builtinModules, createRequire } from 'node:module';
import net from 'node:net';

const require = createRequire(import.meta.url);
const handle = await fs.promises.open(import.meta.filename);
const directory = fs.opendirSync(import.meta.dirname);
const modules = builtinModules.filter((name) => !name.startsWith('_'));
const objects = {
  ...Object.fromEntries(modules.map((name) => [name, require(name)])),
  'process.report': process.report,
  'import.meta': import.meta,
  require,
  performance,
  FileHandle: handle,
  Dir: directory,
  Stats: fs.statSync('.'),
  BigIntStats: fs.statSync('.', { bigint: true }),
  Socket: new net.Socket(),
  Timeout: setTimeout(() => {}),
  Immediate: setImmediate(() => {}),
};

function membersOf(object) {
  if (object === null || object === Object.prototype || object === Function.prototype) return [];
  return [...Object.getOwnPropertyNames(object), ...membersOf(Object.getPrototypeOf(object))];
}

/** `Dir` has two internal methods without an underscore, and loading `node:domain` gives every emitter a `domain`. */
const isPublic = (name) =>
  !/^(_|(constructor|prototype|length|name|domain|processReadResult|readSyncRecursive)$)/.test(
    name,
  );
const members = Object.entries(objects).flatMap(([label, object]) =>
  membersOf(object)
    .filter((name) => label === 'process' || isPublic(name))
    .map((name) => `${label}.${name}`),
);
console.log(JSON.stringify(members));
await handle.close();
directory.closeSync();
