/** `dissent init` for a library: the glue, a node to fill in, and their adapter. */

import { nodeFolder } from '../adapter/stepped/starter.ts';
import { type Draft, type Glue, glues } from './draft/glues.ts';
import { chooseGlue } from './draft/library.ts';
import type { Tree } from './draft/toolchain.ts';

export interface SteppedDraft {
  /** Which glue was chosen, and why. */
  readonly notes: readonly string[];
  readonly adapter: string;
  /** By their path from the adapter's folder. */
  readonly files: ReadonlyMap<string, string>;
}

const adapterOf = ({ page, evidence }: Glue, { build, program }: Draft, name: string): string =>
  [
    `# See docs/${page} in Dissent's manual.`,
    `name: ${JSON.stringify(name)}`,
    'repros: repros',
    ...(build ? [`build: ${build}`] : []),
    'stepped:',
    `  ${program}`,
    "  operations: [read, write, cas, delete, add, append]     # those of the glue's Store",
    `electionTimeoutMs: 1000     # ${evidence ? "set it to the library's shortest election timeout" : 'ten ticks'}`,
    'hunt: { faults: [power-loss, clock] }     # remove clock if safety depends on leases',
    '# excludeFaults: [kill]     # if the node writes nothing',
    '',
  ].join('\n');

function notesOn(glue: Glue, reason: string): readonly string[] {
  const others = glues.filter((one) => one !== glue && one.language === glue.language);
  return [
    `chose the glue for ${glue.purpose}, because ${reason}`,
    ...others.map(({ name, purpose }) => `  for ${purpose}, use --stepped ${name}`),
  ];
}

/** `wanted` is a value of `--stepped`. Throws BadInput. */
export function steppedDraft(wanted: string, name: string, tree: Tree): SteppedDraft {
  const { glue, reason } = chooseGlue(wanted, tree);
  const draft = glue.draft(tree);
  const files = Object.entries(draft.files);
  return {
    notes: reason === undefined ? [] : notesOn(glue, reason),
    adapter: adapterOf(glue, draft, name),
    files: new Map(files.map(([path, text]) => [`${nodeFolder}/${path}`, text])),
  };
}
