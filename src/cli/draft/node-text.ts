/** The adapters that `init` drafts for stepped and Maelstrom nodes. */

import type { Draft, Glue, MaelstromDraft } from './glues.ts';
import { fields, stageLine } from './text.ts';

const headOf = (page: string, name: string, build?: string): readonly string[] => [
  `# See docs/${page} in Dissent's manual.`,
  `name: ${JSON.stringify(name)}`,
  'repros: repros',
  ...(build ? [fields({ build })] : []),
];

const faultLine =
  '# excludeFaults: [kill]     # if the node writes nothing; [clock] if safety depends on leases';

const storeAbilities = [
  "  operations: [read, write, cas, delete, add, append]     # those of the glue's Store",
];

export const steppedText = (
  { page, hasTicks, electionTimeoutMs = 1000 }: Glue,
  name: string,
  program: string,
  { build, options, abilities = storeAbilities }: Draft,
): string =>
  [
    ...headOf(page, name, build),
    'stepped:',
    `  ${program}`,
    ...abilities,
    `electionTimeoutMs: ${electionTimeoutMs}     # ${hasTicks ? 'ten ticks' : 'a guess, which `dissent adapter` checks by measuring'}`,
    ...(options ? [`options: ${options}`] : []),
    faultLine,
    stageLine,
    '',
  ].join('\n');

export const maelstromText = (
  name: string,
  { build, command, workload, events = '', isDurable }: MaelstromDraft,
): string =>
  [
    ...headOf('maelstrom.md', name, build),
    fields({ maelstrom: { command, workload } }),
    `  durable: ${isDurable}     # whether it keeps its state in $DISSENT_DATA_DIR, and may be restarted`,
    `${events ? '' : '# '}tolerates: minority     # for Raft or Paxos: it must serve while a minority of its nodes is down; without failover: backups or none`,
    "# electionTimeoutMs: 300     # the nodes' shortest election timeout",
    ...(isDurable ? [faultLine] : []),
    ...(events ? [stageLine] : []),
    events,
  ].join('\n');
