/** The client programs that `dissent init --client` writes. */

import { readFileSync } from 'node:fs';
import { BadInput } from '#packages/core/errors';
import { exampleFile } from '../batch/example-file.ts';

export interface ClientTemplate {
  readonly file: string;
  readonly build?: string;
  readonly program: string;
}

const templates: ReadonlyMap<string, ClientTemplate> = new Map([
  ['python', { file: 'client.py', program: 'python3 client.py' }],
  ['go', { file: 'client.go', build: 'go build client.go', program: './client' }],
  ['rust', { file: 'client.rs', build: 'rustc -O client.rs', program: './client' }],
  [
    'java',
    {
      file: 'Client.java',
      build: 'javac Client.java',
      program: 'java -XX:TieredStopAtLevel=1 -cp . Client',
    },
  ],
]);

export const clientLanguages = [...templates.keys()].join(', ');

export function clientTemplate(language: string): ClientTemplate {
  const template = templates.get(language);
  if (template !== undefined) return template;
  throw new BadInput(`--client ${language} is not known; allowed: ${clientLanguages}`);
}

export const clientSource = ({ file }: ClientTemplate): string =>
  readFileSync(exampleFile(`examples/clients/${file}`), 'utf8');

/** The adapter's text, with the program in place of its last field, `client`. */
export const withClient = (adapter: string, { program }: ClientTemplate): string =>
  adapter.replace(/^client:.*/ms, `client:\n  program: ${program} {host} {port}\n`);
