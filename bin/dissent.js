#!/usr/bin/env node
// Plain JavaScript that Node 14 can read: an older Node must get as far as saying which one is needed, or as handing over to
// the one that `npm ci` brings to the repository.
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import module from 'node:module';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const path = (relative) => fileURLToPath(new URL(relative, import.meta.url));
const bundled = path('../node_modules/.bin/node');
const harnessFailure = 255;

// Node's own exit code for an exception nobody caught is 1, which is our word for "a violation was found".
function fail(error) {
  // An exception of an adapter's driver ends only its run; see src/adapter/driver-errors.ts.
  const handled = process[Symbol.for('dissent.handledError')];
  if (handled && handled.error === error) return;
  console.error('dissent: unexpected error, this is a bug in Dissent:', error);
  process.exit(harnessFailure);
}

if (Number(process.versions.node.split('.')[0]) >= 24) {
  process.on('uncaughtException', fail);
  process.on('unhandledRejection', fail);
  // Compiled once instead of by each of the nodes of every cluster again, which takes two thirds off the time of a start. Who installs
  // a package for everybody is often the only one who may write to its folder.
  const { NODE_COMPILE_CACHE: chosen } = process.env;
  const cache = [chosen, path('../.cache/compiled'), join(homedir(), '.cache', 'dissent')].find(
    (folder) => folder && module.enableCompileCache(folder).directory,
  );
  if (cache) process.env.NODE_COMPILE_CACHE = cache;
  // The test suites of a checkout bundle its sources; see test/support/bundle.
  const { DISSENT_TEST_BUNDLE: bundle } = process.env;
  const main = `../.cache/bundles/${bundle}/src/cli/main.js`;
  import(bundle && existsSync(path(main)) ? main : '#src/cli/main').catch(fail);
} else if (existsSync(bundled)) {
  const args = [path('./dissent.js'), ...process.argv.slice(2)];
  const child = spawn(bundled, args, { stdio: 'inherit' });
  // The child decides when it is done: it takes a signal that reaches it twice for one.
  const passedOn = ['SIGINT', 'SIGTERM', 'SIGHUP'];
  for (const signal of passedOn) process.on(signal, () => child.kill(signal));
  child.on('error', fail);
  child.on('exit', (status, signal) => {
    process.exitCode = status === null ? harnessFailure : status;
    if (!passedOn.includes(signal)) return;
    // What ended the child ends this process, as if there were only one.
    process.removeAllListeners(signal);
    process.kill(process.pid, signal);
  });
} else {
  console.error(
    `dissent needs Node 24 or newer, and this is ${process.version}: \`npm install node@24\` brings one into your folder.`,
  );
  process.exitCode = harnessFailure;
}
