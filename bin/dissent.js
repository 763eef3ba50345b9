#!/usr/bin/env node
// Plain JavaScript that Node 14 can parse, so that an older Node can still report the required
// version, or delegate to the Node that `npm ci` installs in the repository.
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import module from 'node:module';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const path = (relative) => fileURLToPath(new URL(relative, import.meta.url));
const bundled = path('../node_modules/.bin/node');
const harnessFailure = 255;

// Node exits with 1 on an uncaught exception, but Dissent reserves that code for a violation.
function fail(error) {
  // An exception of an adapter's driver ends only its run; see src/adapter/driver-errors.ts.
  const handled = process[Symbol.for('dissent.handledError')];
  if (handled && handled.error === error) return;
  console.error('dissent: unexpected error, this is a bug in Dissent:', error);
  process.exit(harnessFailure);
}

if (Number(process.versions.node.split('.')[0]) >= 26) {
  process.on('uncaughtException', fail);
  process.on('unhandledRejection', fail);
  // All nodes of all clusters share a compile cache, which cuts start-up time by two thirds. The
  // home directory is the fallback, because a global installation is often writable only by its
  // owner.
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
  // Forward signals and wait for the child to exit. It ignores the duplicate if the terminal has
  // signalled it too.
  const passedOn = ['SIGINT', 'SIGTERM', 'SIGHUP'];
  for (const signal of passedOn) process.on(signal, () => child.kill(signal));
  child.on('error', fail);
  child.on('exit', (status, signal) => {
    process.exitCode = status === null ? harnessFailure : status;
    if (!passedOn.includes(signal)) return;
    // Re-raise the child's signal, so that the caller sees the same exit status as without this
    // wrapper.
    process.removeAllListeners(signal);
    process.kill(process.pid, signal);
  });
} else {
  console.error(
    `dissent needs Node 26 or newer, and this is ${process.version}: \`npm install node@26\` brings one into your folder.`,
  );
  process.exitCode = harnessFailure;
}
