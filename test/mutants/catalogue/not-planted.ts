/** Known bugs without a mutant, because the code lacks the feature that they affect. */

export interface NotPlanted {
  readonly ids: readonly string[];
  readonly reason: string;
}

export const notPlanted: readonly NotPlanted[] = [
  {
    ids: ['R06'],
    reason:
      'Term and vote are one record, and all records of a step are one batch that comes back whole or not at all; two records in it are the same as one.',
  },
  {
    ids: ['R62', 'R63'],
    reason:
      'A snapshot and the log behind it are one write that takes the place of the old log: no crash can fall between the two.',
  },
  {
    ids: ['P24'],
    reason:
      'Duplicates are found by the session table, which both algorithms share: C01 is this bug.',
  },
  {
    ids: ['P32'],
    reason:
      'A learnt decision never goes into the acceptor: it goes to the learner, and the acceptor drops the slot.',
  },
  {
    ids: ['P34'],
    reason:
      'Not a bug of ours to plant but a history on which checkers must tell info from fail; it is among the tests of the checkers.',
  },
  {
    ids: ['P36'],
    reason: 'A limit of the design (partial connectivity), measured by its own table, not a bug.',
  },
  { ids: ['V01'], reason: 'There is no EPaxos here.' },
  { ids: ['V02'], reason: 'Our CASPaxos never deletes a register.' },
  {
    ids: ['H01', 'H03', 'H04', 'H05'],
    reason:
      'Bugs of the harness: no search finds them, the tests of history, checkers and faults do.',
  },
];
