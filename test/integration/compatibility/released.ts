/** Runs an unchanged script of `test/released`, and its commands and programs in this process. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { mock } from 'node:test';
import { pathToFileURL } from 'node:url';
import { inspect } from 'node:util';
import { runInNewContext } from 'node:vm';
import { enterCommandScope } from '#packages/core/command-scope';
import { useBudgetClock } from '#src/batch/budget-clock';
import { dissentInProcess } from '#test/support/command';
import { runClock } from '#test/support/run-clock';
import { warmWorker } from '#test/support/warm-worker';

export const released = join(import.meta.dirname, '../../released');

/** Only ends a hang: beside the real clusters, a script may get a fifteenth of a core. */
export const timeoutMs = 3_000_000;

const msPerRun = 1000;

/** The programs await everything at the top level, and throw if an assertion fails. */
async function runProgram(file: string, cwd: string) {
  using scope = enterCommandScope();
  scope.use(warmWorker.use());
  scope.use(useBudgetClock(runClock(msPerRun)));
  for (const stream of [process.stdout, process.stderr])
    scope.adopt(
      mock.method(stream, 'write', () => true),
      (muted) => muted.mock.restore(),
    );
  scope.adopt(process.cwd(), (before) => process.chdir(before));
  process.chdir(cwd);
  try {
    await import(pathToFileURL(file).href);
    return { stdout: '', stderr: '', exitCode: 0 };
  } catch (error) {
    return { stdout: '', stderr: inspect(error), exitCode: 1 };
  }
}

/** For `node -e SCRIPT FILE ...`, which reads the file and prints lines. */
function runScript([script, file, ...more]: readonly string[], cwd: string) {
  let stdout = '';
  const log = (line: string) => {
    stdout += `${line}\n`;
  };
  const own = { argv: ['node', join(cwd, file), ...more], exit: () => assert.fail('exited early') };
  try {
    runInNewContext(script, {
      console: { log },
      process: own,
      require: (name) => process.getBuiltinModule(name),
    });
    return { stdout, stderr: '', exitCode: 0 };
  } catch (error) {
    return { stdout, stderr: inspect(error), exitCode: 1 };
  }
}

/** A fix by an option would get dozens of variations and fresh tests. A pass needs only two. */
const withFewVariations = (args: readonly string[]): readonly string[] =>
  args[0] === 'replay' && args.includes('--system-options') ? [...args, '--variations=2'] : args;

async function runCommand(args: readonly string[], cwd: string) {
  if (args[0] === '--import') return runProgram(args[1], cwd);
  if (args[0] === '-e') return runScript(args.slice(1), cwd);
  return dissentInProcess(withFewVariations(args), { cwd, msPerRun });
}

/** Serves `forward/dissent` until the script ends. Returns the number of commands. */
async function serveCommands(socket: Socket, exchange: string): Promise<number> {
  let commands = 0;
  for await (const _ of socket) {
    const [cwd, ...args] = readFileSync(join(exchange, 'request'), 'utf8').split('\0').slice(0, -1);
    const result = await runCommand(args, cwd);
    for (const name of ['stdout', 'stderr']) writeFileSync(join(exchange, name), result[name]);
    socket.write(`${result.exitCode}\n`);
    commands += 1;
  }
  return commands;
}

/** Returns the number of checks, all of which have passed. `preloads` are for Node programs. */
export async function passedChecks(script: string, ...preloads: string[]): Promise<number> {
  using exchange = mkdtempDisposableSync(join(tmpdir(), 'dissent-released-'));
  using child = spawn('bash', [join(released, script)], {
    env: {
      ...process.env,
      BASH_ENV: join(import.meta.dirname, 'forward/functions.bash'),
      DISSENT_TEST_EXCHANGE: exchange.path,
      NODE_OPTIONS: [join(released, '../support/bundle/user-program.cjs'), ...preloads]
        .map((file) => `--require "${file}"`)
        .join(' '),
    },
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
  });
  const [[exitCode], stdout, stderr, commands] = await Promise.all([
    once(child, 'exit'),
    text(child.stdout),
    text(child.stderr),
    serveCommands(child.stdio[3] as Socket, exchange.path),
  ]);
  assert.equal(exitCode, 0, `${script}:\n${stdout}${stderr}`);
  assert(commands > 0, `${script} starts dissent in a way that is not forwarded`);
  return Number(/^(\d+) passed, 0 failed/m.exec(stdout)?.[1]);
}
