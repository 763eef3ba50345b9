/**
 * Prints, as JSON, Node's built-in modules and globals, and the functions of the modules that the
 * arguments name. Each function is `kept` by the async glue, or else `refused` or `virtual`.
 */

import { builtinModules } from 'node:module';

const load = (name) => process.getBuiltinModule(`node:${name}`);
const modules = builtinModules
  .filter((name) => !name.startsWith('_'))
  .map((name) => name.replace('node:', ''));

function members() {
  const owners = [
    ['', globalThis],
    ['crypto.subtle.', crypto.subtle],
    ...process.argv
      .slice(2)
      .flatMap((name) => (modules.includes(name) ? [[`${name}.`, load(name)]] : [])),
  ];
  const found = new Map();
  for (const [prefix, owner] of owners) {
    const source = prefix.includes('subtle') ? SubtleCrypto.prototype : owner;
    for (const name of Object.getOwnPropertyNames(source))
      if (!/^(_|constructor$)/.test(name) && (prefix === '' || typeof owner[name] === 'function'))
        found.set(prefix + name, owner[name]);
  }
  return found;
}

const before = members();
const { serve } = await import('dissent/async-node');
const after = members();

/** Calls the function that a message names. */
const step = serve(() => ({
  receive(_, name) {
    try {
      after.get(name)('no/such/file', 'w');
    } catch {
      // The refusal is an effect.
    }
  },
}));

async function isRefused(name) {
  const given = { node: 'n1', now: 0, version: 1, seed: 1, records: [], body: name };
  const effects = await step(['start', 'message'].map((type) => ({ type, ...given })));
  return effects.some(({ type }) => type === 'unsupported');
}

const classes = {};
for (const [name, original] of before) {
  if (Object.is(after.get(name), original)) classes[name] = 'kept';
  else classes[name] = (await isRefused(name)) ? 'refused' : 'virtual';
}
console.log(JSON.stringify({ modules, classes }));
process.exit();
