/**
 * Kills a node before a disk call of its first start, and starts it again as a supervisor would.
 */

import { isDeepStrictEqual } from 'node:util';
import { callName } from '#packages/faulty-folder/model/calls';
import type { NodeCommand } from '../../cluster/machine.ts';
import type { NodeEnd } from '../../sim/process.ts';
import { running } from '../../sim/runtime/kernel/running.ts';
import type { ProgramNode } from '../../sim/runtime/node.ts';

/** The chosen disk call blocks for this long, so that the kill comes before its effect. */
const postponedNs = 1000;

/** Whether two commands are equal, apart from the assertion file, which differs at every start. */
function isSameCommand(a: NodeCommand, b: NodeCommand): boolean {
  const comparable = ({ file, args, env }: NodeCommand) => ({
    file,
    args,
    env: { ...env, ANTITHESIS_SDK_LOCAL_OUTPUT: '' },
  });
  return isDeepStrictEqual(comparable(a), comparable(b));
}

/** Removes the entries of a node's data directory, except for `kept`. */
export function clearData({ disk }: ProgramNode, kept: readonly string[]): void {
  disk.syncAll();
  for (const name of disk.data.names()) if (!kept.includes(name)) disk.data.set(name, undefined);
}

/** The interrupted first start of one node. */
export class StartCrash {
  #callsLeft: number;
  #firstCommand: NodeCommand | undefined;
  /** The call that the kill preceded, until the node is up again. */
  #interruptedCall: string | undefined;
  /** Whether the first start has another command than a restart. */
  #hasBootstrapCommand = false;

  /** `call` is the number of the call on the data directory that the kill precedes, from 1. */
  constructor(call: number) {
    this.#callsLeft = call;
  }

  /**
   * Returns the command of the next start: the first one again after the kill, otherwise `usual`.
   */
  command(usual: NodeCommand): NodeCommand {
    this.#firstCommand ??= usual;
    if (this.#interruptedCall === undefined) return usual;
    this.#hasBootstrapCommand = !isSameCommand(this.#firstCommand, usual);
    return this.#firstCommand;
  }

  /**
   * Adds the interrupted call to the error of a node that exits in its repeated start. The exit of
   * a bootstrap command is marked as injected instead: it may rightly refuse a used directory.
   */
  explain(end: NodeEnd, logLines: NonNullable<NodeEnd['logLines']>): NodeEnd {
    if (this.#interruptedCall === undefined) return end;
    if (this.#hasBootstrapCommand) return { ...end, cause: 'injected', logLines };
    const error = `${end.error}; it had been killed in its first start, before "${this.#interruptedCall}"`;
    return { ...end, error };
  }

  /**
   * Starts the node, kills it at the chosen call, and restarts it. Resolves when it is ready: with
   * the name of that call if it recovered, and with undefined if it was not killed or did not
   * recover.
   */
  async start(node: ProgramNode): Promise<string | undefined> {
    const { disk } = node;
    const initialFiles = disk.data.names();
    this.#killAtChosenCall(node);
    await node.start().finally(() => (disk.onCall = undefined));
    if (this.#interruptedCall === undefined) return undefined;
    try {
      await node.start();
      return this.#interruptedCall;
    } catch (error) {
      if (node.end === undefined) throw error;
      // Start afresh, because only a cluster that has formed has a history in which to report the
      // exit.
      clearData(node, initialFiles);
      await node.start();
      return undefined;
    } finally {
      this.#interruptedCall = undefined;
    }
  }

  #killAtChosenCall(node: ProgramNode): void {
    const { disk, machine } = node;
    const onCall: typeof disk.onCall = (operation, path) => {
      const { process } = running;
      // Count only this node's calls on its data directory, whose paths are relative.
      if (process?.machine !== machine || path.startsWith('/')) return undefined;
      if (--this.#callsLeft !== 0) return undefined;
      const kill = (): void => {
        // Skip the kill if the start is over, or if a file is mapped: a kill would not undo the
        // later stores to it.
        if (disk.onCall !== onCall || disk.mappings.size > 0) return;
        this.#interruptedCall = callName(operation, path);
        node.kill('kept');
      };
      process.effect({ commit: () => process.simulation.harness.at(0, kill) });
      process.block(postponedNs);
      return undefined;
    };
    disk.onCall = onCall;
  }
}
