/**
 * The kinds of evidence that rules need. A rule is checked in every run that has its evidence,
 * whatever the kind of system. `../recovery/evidence.ts` says which of them a run has.
 */

export interface EvidenceKind {
  /** One sentence of Markdown for the manual: which runs have it. */
  readonly source: string;
  /** Why a run lacks it, and what would give it. Omitted if a user cannot or need not supply it. */
  readonly lack?: { readonly cause: string; readonly remedy: string };
}

const kinds = {
  'commit indices': {
    source: 'Every node reports one, as through `committed` in `leads`.',
    lack: { cause: 'no commit indices', remedy: "report `committed` in the adapter's `leads`" },
  },
  'applied indices': {
    source: 'Nodes return `apply` effects, or log lines that match `events.apply`.',
    lack: { cause: 'no applied indices', remedy: 'add `events.apply` to it' },
  },
  'reliable links': {
    source: 'No message is lost after the heal.',
    lack: {
      cause: 'the network kept losing packets after the heal',
      remedy: 'test without `network.loss`',
    },
  },
  'read-back': {
    source: 'A probe can read what it wrote: a key of its own, or a register of the workload.',
  },
  'old data': {
    source:
      'The test writes [the sentinel](#the-sentinel), or a final check repeats the final reads.',
  },
  'chosen nodes': {
    source: "Dissent chooses the node of each request, unlike with a program's own client.",
  },
  'open calls': { source: 'The program has its [own client](own-clients.md).' },
  'open requests': {
    source: 'Dissent counts the requests inside each node, as for simulated built-in algorithms.',
  },
  leases: { source: 'The workload `lock` has `leaseMs`, and the locks of the system expire.' },
  'message counts': { source: 'The run is simulated.' },
  'node memory': {
    source:
      "Dissent can force compactions and read a node's memory, as for simulated built-in algorithms.",
  },
} as const satisfies Record<string, EvidenceKind>;

export type EvidenceName = keyof typeof kinds;

export const evidenceKinds: Readonly<Record<EvidenceName, EvidenceKind>> = kinds;

/** Whether a run with this evidence can check a rule, for which any one of its `needs` suffices. */
export const isCheckable = (
  { needs }: { readonly needs?: readonly EvidenceName[] },
  available: readonly string[],
): boolean => needs?.some((name) => available.includes(name)) ?? true;
