/**
 * The process of one node: `main.ts CONFIG.json`.
 *
 * It exits when its standard input closes, so it never outlives its parent. So standard input has
 * to be a pipe (or a terminal), never /dev/null.
 *
 * Exit codes: 0 asked to stop (SIGTERM) or the parent is gone; 64 bad configuration; 70 FATAL; 71
 * cannot listen.
 */

import { writeSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { BadInput } from '#packages/core/errors';
import { createAdversary, createReplica } from '../consensus/create-replica.ts';
import type { NodeConfig } from './config.ts';
import { errorMessage } from './error-message.ts';
import { Fatal, type NodeParts, RunningNode } from './node.ts';
import { readConfig } from './read-config.ts';

const exitCodes = { stopped: 0, badConfig: 64, fatal: 70, cannotListen: 71 } as const;

/** Synchronous, so that the last line before an exit is not lost. */
function print(line: string): void {
  try {
    writeSync(1, line);
  } catch {
    // The pipe is closed or full. Logging must not crash the node.
  }
}

const log = (line: string): void => print(`${new Date().toISOString()} ${line}\n`);

/**
 * Prints a line starting with FATAL, which log checkers look for, and the stack trace, then exits.
 */
function fatal(error: unknown): never {
  const message = error instanceof Fatal ? error.message : `unexpected: ${String(error)}`;
  print(`FATAL ${message.replaceAll('\n', ' ')}\n`);
  const cause = error instanceof Fatal ? error.cause : error;
  if (cause instanceof Error && cause.stack !== undefined) print(`${cause.stack}\n`);
  process.exit(exitCodes.fatal);
}

function stopWith(node: RunningNode, why: string): never {
  node.stop();
  log(`stopped: ${why}`);
  process.exit(exitCodes.stopped);
}

/** Loads the custom state machine, which the harness has already validated. */
async function machineOf({ machine }: NodeConfig): Promise<Pick<NodeParts, 'createMachine'>> {
  if (machine === undefined) return {};
  const { default: kind } = await import(pathToFileURL(machine).href);
  return { createMachine: () => kind.create() };
}

async function create(configPath: string): Promise<RunningNode> {
  try {
    const config = readConfig(configPath);
    const machine = await machineOf(config);
    log(`started ${config.self} with ${config.algorithm}, pid ${process.pid}`);
    const create = config.faults === undefined ? createReplica : createAdversary;
    return new RunningNode({ config, createReplica: create, ...machine, log, onFatal: fatal });
  } catch (error) {
    if (error instanceof BadInput || error instanceof RangeError) {
      log(`ERROR ${error.message}`);
      process.exit(exitCodes.badConfig);
    }
    return fatal(error);
  }
}

async function main(configPath: string | undefined): Promise<void> {
  if (configPath === undefined) {
    log('ERROR no configuration given; usage: main.ts CONFIG.json');
    process.exit(exitCodes.badConfig);
  }
  const node = await create(configPath);
  process.on('uncaughtException', (error) => {
    node.stop();
    fatal(error);
  });
  process.on('SIGTERM', () => stopWith(node, 'SIGTERM'));
  // The terminal sends it to the whole group; the harness decides when its nodes stop.
  process.on('SIGINT', () => {});
  process.stdin.on('error', () => stopWith(node, 'the parent is gone'));
  process.stdin.on('end', () => stopWith(node, 'the parent is gone'));
  process.stdin.on('close', () => stopWith(node, 'the parent is gone'));
  process.stdin.resume();
  try {
    await node.start();
    log('ready');
  } catch (error) {
    log(`ERROR cannot listen: ${errorMessage(error)}`);
    process.exit(exitCodes.cannotListen);
  }
}

await main(process.argv[2]);
