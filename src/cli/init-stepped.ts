/** `dissent init` for a library: the glue, a node to fill in, and their adapter. */

import { nodeFolder } from '../adapter/stepped/starter.ts';
import { type Glue, glues } from './draft/glues.ts';
import { chooseGlue, pythonThreadsIn } from './draft/library.ts';
import type { Tree } from './draft/toolchain.ts';

export interface SteppedDraft {
  /** Which glue was chosen, and why. */
  readonly notes: readonly string[];
  /** A Maelstrom node has none, but a command that hunts it. */
  readonly adapter?: string;
  readonly command?: string;
  /** By their path from the adapter's folder. */
  readonly files: ReadonlyMap<string, string>;
}

const adapterOf = (
  { page, evidence, electionTimeoutMs = 1000 }: Glue,
  name: string,
  program: string,
  build?: string,
): string =>
  [
    `# See docs/${page} in Dissent's manual.`,
    `name: ${JSON.stringify(name)}`,
    'repros: repros',
    ...(build ? [`build: ${build}`] : []),
    'stepped:',
    `  ${program}`,
    "  operations: [read, write, cas, delete, add, append]     # those of the glue's Store",
    `electionTimeoutMs: ${electionTimeoutMs}     # ${evidence ? "set it to the library's shortest election timeout" : 'ten ticks'}`,
    'hunt: { faults: [power-loss, clock] }     # remove clock if safety depends on leases',
    '# excludeFaults: [kill]     # if the node writes nothing',
    '',
  ].join('\n');

function notesOn(glue: Glue, reason: string, tree: Tree): readonly string[] {
  const threads = glue.language === 'python' && pythonThreadsIn(tree);
  const others = glues.filter((one) => one !== glue && one.language === glue.language);
  return [
    `chose the glue for ${glue.purpose}, because ${reason}`,
    ...others.map(({ name, purpose }) => `  for ${purpose}, use --stepped ${name}`),
    ...(threads
      ? [
          `note: ${threads}; if the algorithm needs threads, test it as a Maelstrom node (docs/maelstrom.md)`,
        ]
      : []),
  ];
}

/** `wanted` is a value of `--stepped`. Throws BadInput. */
export function steppedDraft(wanted: string, name: string, tree: Tree): SteppedDraft {
  const { glue, reason } = chooseGlue(wanted, tree);
  const { build, program, files: own } = glue.draft(tree);
  const files = new Map(Object.entries(own).map(([path, text]) => [`${nodeFolder}/${path}`, text]));
  const notes = reason === undefined ? [] : notesOn(glue, reason, tree);
  if (typeof program === 'string')
    return { notes, files, adapter: adapterOf(glue, name, program, build) };
  return {
    notes: [
      ...notes,
      'note: threads cannot be stepped, so it is a Maelstrom node, whose hunts are slower',
    ],
    files,
    command: `${build} && npx dissent hunt maelstrom --bin ${program.bin} --durable --workload lin-kv --events ${nodeFolder}/events.yaml --world sim`,
  };
}
