/** The server of one real stepped node: `main.ts CONFIG.json START`. It exits when stdin closes. */

import { spawn } from 'node:child_process';
import { readFileSync, writeSync } from 'node:fs';
import { contractViolationMark, unsupportedUseMark } from '#packages/core/log-marks';
import type { NodeConfig } from '../../builtin/node/config.ts';
import { fatalMarks } from '../../builtin/node/error-message.ts';
import { RunningNode } from '../../builtin/node/node.ts';
import type { RaftLibrary } from '../../system-kind/messages/raftpb.ts';
import type { Program } from './builds.ts';
import { ContractError } from './contract-error.ts';
import { eventLine } from './events.ts';
import { Exchange } from './exchange.ts';
import { messageTypeOf } from './message-types.ts';
import { lineHandlerOf } from './module.ts';
import { importModule } from './module-loader.ts';
import { Preamble } from './preamble.ts';
import { SteppedReplica } from './replica.ts';
import { UnsupportedUse } from './unsupported.ts';

/** The configuration of the process that runs one stepped node in a real cluster. */
export interface ServerConfig {
  /** The Raft library whose protobuf messages the node sends, if any. */
  readonly library?: RaftLibrary | undefined;
  readonly node: Omit<NodeConfig, 'seed' | 'options'>;
}

/** The settings for one start of the node. An upgrade changes them. */
export interface ServerStart {
  readonly program: Program;
  readonly options: NodeConfig['options'];
}

const [configFile = '', start = ''] = process.argv.slice(2);
const { library, node }: ServerConfig = JSON.parse(readFileSync(configFile, 'utf8'));
const { program, options }: ServerStart = JSON.parse(start);

let unwritten = '';

function flushLog(): void {
  if (unwritten !== '') writeSync(1, unwritten);
  unwritten = '';
}

/**
 * Buffers a log line. The log is written once per turn of the event loop, because every applied
 * entry adds a line.
 */
function log(line: string): void {
  if (unwritten === '') setImmediate(flushLog);
  unwritten += `${line}\n`;
}

function exit(reason: string): never {
  log(`FATAL ${reason}`);
  process.exit(1);
}

let timer: NodeJS.Timeout | undefined;

/**
 * Replaces the node's timer. A Node.js timer may fire a millisecond early, and is then set again.
 */
function setTimer(atMs: number, fire: () => void): void {
  clearTimeout(timer);
  const check = (): void => (performance.now() < atMs ? setTimer(atMs, fire) : fire());
  timer = setTimeout(check, Math.min(60_000, Math.max(1, atMs - performance.now())));
}

async function startProgram(): Promise<(line: string) => void> {
  const read = (text: string): void => exchange.read(text);
  if ('module' in program) {
    const handle = lineHandlerOf(await importModule(program.module));
    return (line) => void handle(line).then(read);
  }
  const [file = '', ...args] = program.words;
  const child = spawn(file, args, { cwd: program.cwd, stdio: ['pipe', 'pipe', 'inherit'] });
  child.on('error', ({ message }) => exit(`cannot start the stepped program: ${message}`));
  child.on('close', (code, signal) => {
    // SIGTERM is a regular stop, which was sent to the whole process group.
    if (signal === 'SIGTERM') process.exit(0);
    exit(`the stepped program exited with ${signal ?? `code ${code}`}`);
  });
  process.on('exit', () => child.kill('SIGKILL'));
  child.stdin.on('error', () => undefined);
  const preamble = new Preamble((text) => log(text.trimEnd()));
  child.stdout.setEncoding('utf8').on('data', (text: string) => read(preamble.strip(text)));
  return (line) => void child.stdin.write(line);
}

process.on('exit', flushLog);
process.on('uncaughtException', (error) => {
  if (!(error instanceof ContractError)) exit(String(error.stack ?? error));
  const mark = error instanceof UnsupportedUse ? unsupportedUseMark : contractViolationMark;
  log(`${mark} ${error.message}`);
  process.exit(1);
});
process.on('SIGTERM', () => process.exit(0));
process.stdin.on('close', () => process.exit(0)).resume();

const exchange: Exchange = new Exchange({
  nodes: [node.self, ...Object.keys(node.peers)],
  schedule: () => setImmediate(() => exchange.flush()),
  write: await startProgram(),
});

await new RunningNode({
  config: { ...node, options, seed: Date.now() },
  createReplica: (setup, wake) =>
    new SteppedReplica(setup, {
      exchange,
      wake,
      wakeAfter: (ms) => setTimer(performance.now() + ms, wake),
      log,
      onEvent: (event) => log(eventLine(event)),
    }),
  typeOf: (message) => messageTypeOf(message, library),
  log,
  onFatal({ message }) {
    // A panic has already been logged.
    if (message.startsWith(fatalMarks.invariant)) process.exit(2);
    exit(message);
  },
}).start();
