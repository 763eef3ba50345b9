/** The client programs that `dissent init --client` writes. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { BadInput } from '#packages/core/errors';
import { shellWord } from '#packages/core/shell-word';
import { exampleFile } from '../batch/example-file.ts';
import type { Project } from './draft/inspect.ts';
import { deleteLine, lineOf } from './draft/text.ts';

export interface ClientTemplate {
  readonly file: string;
  readonly build?: string;
  /** `folder`: that of the file, relative to the adapter. */
  program(folder: string, project?: Project): string;
}

const templates = new Map<string, ClientTemplate>([
  [
    'python',
    {
      file: 'client.py',
      program: (folder, project) =>
        lineOf([...(project?.server.python ?? ['python3']), join(folder, 'client.py')]),
    },
  ],
  [
    'go',
    { file: 'client.go', build: 'go build client.go', program: (folder) => `${folder}/client` },
  ],
  [
    'rust',
    { file: 'client.rs', build: 'rustc -O client.rs', program: (folder) => `${folder}/client` },
  ],
  [
    'java',
    {
      file: 'Client.java',
      build: 'javac Client.java',
      program: (folder) => `java -XX:TieredStopAtLevel=1 -cp ${folder} Client`,
    },
  ],
]);

export const clientLanguages = [...templates.keys()].join(', ');

/** The project's own language, if there is a template for it. */
export const clientLanguageFor = (language: string): string =>
  templates.has(language) ? language : 'python';

export function clientTemplate(language: string): ClientTemplate {
  const template = templates.get(language);
  if (template !== undefined) return template;
  throw new BadInput(`--client ${language} is not known; allowed: ${clientLanguages}`);
}

export const clientBuildIn = (folder: string, client?: ClientTemplate): string | undefined =>
  folder === '.' ? client?.build : client?.build && `(cd ${shellWord(folder)} && ${client.build})`;

export const clientSource = ({ file }: ClientTemplate): string =>
  readFileSync(exampleFile(`examples/clients/${file}`), 'utf8');

/** The adapter's text, with the program in place of its last field, `client`. */
export const withClient = (adapter: string, program: string, project?: Project): string =>
  adapter.replace(/^client:.*/ms, () =>
    [
      stringify({ client: { program: `${program} {host} {port}` } }, { lineWidth: 0 }).trimEnd(),
      deleteLine('operations: [read, write, delete]', project),
      '',
    ].join('\n'),
  );
