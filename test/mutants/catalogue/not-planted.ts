/** Known bugs without a mutant, because the code lacks the feature that they affect. */

export interface NotPlanted {
  readonly ids: readonly string[];
  readonly reason: string;
}

export const notPlanted: readonly NotPlanted[] = [
  {
    ids: ['R06'],
    reason:
      'Term and vote are one record, and all records of a step form one atomic batch, so splitting the record would change nothing.',
  },
  {
    ids: ['R62', 'R63'],
    reason:
      'A snapshot and the entries after it replace the old log in one atomic write, so no crash can occur between the two.',
  },
  {
    ids: ['P24'],
    reason:
      'Duplicates are detected by the session table, which both algorithms share: C01 is this bug.',
  },
  {
    ids: ['P32'],
    reason:
      'A learnt decision is stored by the learner, never by the acceptor, which garbage-collects the slot.',
  },
  {
    ids: ['P34'],
    reason:
      'Not an implementation bug, but a history in which checkers must distinguish `info` from `fail`. The checker tests cover it.',
  },
  {
    ids: ['P36'],
    reason: 'A design limitation under partial connectivity, not a bug. It is measured separately.',
  },
  { ids: ['V01'], reason: 'EPaxos is not implemented.' },
  { ids: ['V02'], reason: 'The built-in CASPaxos never deletes a register.' },
  {
    ids: ['H01', 'H03', 'H04', 'H05'],
    reason:
      'Harness bugs, which hunts cannot find. The history, checker and fault tests cover them.',
  },
];
