/** Drives a probe through its pipes. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { assertionVariables } from '#src/adapter/stepped/assertion-file';
import { Preamble } from '#src/adapter/stepped/preamble';
import type { Built, Fields, Session } from './variant.ts';

/** Starts a program that exchanges lines of JSON. */
export function openPipes({ command: [file, ...args], cwd, env }: Built) {
  // A file, unlike a pipe, has everything that was printed before a response.
  const log = join(cwd, 'stderr.log');
  const stderr = openSync(log, 'w');
  const child = spawn(file, args, {
    cwd,
    env: { ...process.env, ...env, ...assertionVariables(join(cwd, 'sdk.jsonl')) },
    stdio: ['pipe', 'pipe', stderr],
  });
  closeSync(stderr);
  const exited = once(child, 'exit');
  // `read` reports a program that has exited.
  child.stdin.on('error', () => {});
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const printed = (): string => readFileSync(log, 'utf8');
  return {
    printed,
    write: (value: unknown): void => void child.stdin.write(`${JSON.stringify(value)}\n`),
    writeText: (text: string): void => void child.stdin.write(text),
    /** Returns the next line, or undefined if the program has exited. */
    read: async (): Promise<string | undefined> => (await lines.next()).value,
    close: async (): Promise<void> => {
      child.kill('SIGKILL');
      await exited;
    },
  };
}

export function openStepped(built: Built): Session {
  const { write, writeText, read, printed, close } = openPipes(built);
  let early = '';
  const preamble = new Preamble((text) => {
    early += text;
  });
  async function response(): Promise<Fields[]> {
    let line = '';
    while (line === '') {
      const text = (await read()) ?? assert.fail(`the probe has exited:\n${printed()}`);
      line = preamble.strip(`${text}\n`);
    }
    assert.match(line, /^\[/);
    return JSON.parse(line);
  }
  return {
    printed: () => early + printed(),
    close,
    async step(now, ...inputs) {
      write(inputs.map(({ type, ...fields }) => ({ type, node: 'n1', now, ...fields })));
      return (await response()).filter(({ type }) => type !== 'stacks');
    },
    async pipeline(text) {
      writeText(text);
      const responses: Fields[][] = [];
      for (const _ of text.matchAll(/\n/g)) responses.push(await response());
      return responses;
    },
  };
}
