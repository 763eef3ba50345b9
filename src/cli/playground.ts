/** `dissent playground`: a page with a simulated cluster. */

import { basename } from 'node:path';
import type { Command } from 'commander';
import type { PlaygroundData } from 'dissent-study/playground/data';
import { renderPlayground } from 'dissent-study/playground/html';
import { recordRepro } from '../batch/hunt/builtin/record-repro.ts';
import { readSimulatedRepro } from '../batch/hunt/repro/repro.ts';
import { newCommand } from './command.ts';
import { inShell, type Outcome, type Shell } from './shell.ts';
import { writeUserFile } from './write-user-file.ts';

interface Flags {
  readonly out?: string;
}

const empty: PlaygroundData = { title: 'Playground', endMs: 0, atMs: 0, cuts: [] };

/** In the working folder. */
const pageFor = (repro = ''): string =>
  `${basename(repro)}-playground.html`.replace(/(\.repro)?\.json-/, '-').replace(/^-/, '');

async function run(shell: Shell, repro: string | undefined, { out }: Flags): Promise<Outcome> {
  const data = repro === undefined ? empty : await recordRepro(readSimulatedRepro(repro));
  const file = out ?? pageFor(repro);
  writeUserFile(file, renderPlayground(data));
  shell.line(`${file}: open it in a browser`);
  return {};
}

export const playgroundCommand = (): Command =>
  newCommand('playground', 'dissent playground', 'dissent playground store/hunt/raft-6.repro.json')
    .argument('[repro]', 'a repro file from `dissent hunt`; if omitted, a fresh cluster')
    .option(
      '--out <file>',
      'the HTML file to write (default: playground.html, or named after the repro)',
    )
    .action(inShell(run));
