/** PBFT: missing validation of messages, which Byzantine replicas exploit. */

import type { Mutant } from '../mutant.ts';

const folder = 'src/builtin/consensus/pbft';
const normalCase = `${folder}/normal-case.ts`;
const statements = `${folder}/statements.ts`;
const main = `${folder}/pbft.ts`;
const catchUp = `${folder}/catch-up.ts`;
const quorums = `${folder}/quorums.ts`;
const viewChange = `${folder}/view-change.ts`;
const replica = `${folder}/replica.ts`;
const line = 'src/builtin/node/quorum-line.ts';

const shared = {
  algorithm: 'pbft',
  reach: 'real+sim',
  workloads: ['register', 'append'],
} as const;

export const pbftMutants: readonly Mutant[] = [
  {
    ...shared,
    id: 'BF01',
    title: 'discards its prepared certificates in a view change',
    class: 'B',
    breaks: ['I24'],
    edits: [
      {
        file: 'src/builtin/consensus/pbft/core.ts',
        find: '  slot.accepted = order;\n',
        replace: '  Object.assign(slot, { accepted: order, prepared: undefined });\n',
      },
    ],
    source: 'raijin#8',
    why: 'A second view change before the order is agreed on again finds nobody with a proof, and gives the number to another batch.',
  },
  {
    ...shared,
    id: 'BF02',
    title: 'accepts a new-view message with a single view-change message',
    class: 'B',
    breaks: ['I24', 'I45'],
    edits: [
      {
        file: statements,
        find: '!areDistinct(viewChanges, judge.quorum)',
        replace: '!areDistinct(viewChanges, 1)',
      },
    ],
    source: 'raijin#7',
    why: 'A lying primary begins its view with what it chooses to show, and committed orders are replaced.',
  },
  {
    ...shared,
    id: 'BF03',
    title: 'counts copies of one signature as a quorum',
    class: 'B',
    breaks: ['I23', 'I24'],
    edits: [
      {
        file: statements,
        find: 'new Set(statements.map(({ by }) => by)).size >= least &&\n  statements',
        replace: 'statements.length >= least &&\n  statements',
      },
    ],
    source: 'raijin#7',
    why: 'One replica that lies proves to those who are behind what it likes.',
  },
  {
    ...shared,
    id: 'BF04',
    title: 'one invalid view-change message discards all others',
    class: 'L',
    breaks: ['healed-cluster-serves'],
    edits: [
      {
        file: main,
        find: '  if (message === undefined || !isProven(pbft, message)) {\n',
        replace:
          '  if (message === undefined || !isProven(pbft, message)) {\n    pbft.viewChanges.clear();\n',
      },
    ],
    source: 'concord-bft#50',
    why: 'While one replica goes on sending nonsense, no view begins.',
  },
  {
    ...shared,
    id: 'BF05',
    title: 'sends no state to a replica that is behind the stable checkpoint',
    class: 'L',
    breaks: ['healed-cluster-serves'],
    edits: [
      {
        file: catchUp,
        find: '  if (message.executed < stable.sequence) sendChunk(pbft, from, message.executed, undefined);\n  else if',
        replace: '  if',
      },
    ],
    source: 'concord-bft#912',
    why: 'A replica that was away longer than the log reaches never comes back.',
  },
  {
    ...shared,
    id: 'BF06',
    title: 'accepts a second pre-prepare for the same view and sequence number',
    class: 'B',
    breaks: ['I26', 'I45'],
    edits: [
      {
        file: normalCase,
        find: '  if (slots.get(sequence)?.accepted?.view === view) return;\n',
        replace: '  void slots;\n',
      },
    ],
    source: 'PBFT, section 4.2',
    why: 'A primary that gives out two orders for a number gets a quorum for both.',
  },
  {
    ...shared,
    id: 'BF07',
    title: 'counts prepares for another batch',
    class: 'B',
    breaks: ['I45'],
    edits: [
      {
        file: normalCase,
        find: '(one) => one.by !== accepted.by && isSameOrder(one, accepted),',
        replace: '(one) => one.by !== accepted.by && one.view === accepted.view,',
      },
    ],
    source: 'PBFT, section 4.2',
    why: 'What the others were told is not looked at: two batches get a proof each.',
  },
  {
    ...shared,
    id: 'BF08',
    title: 'counts commits for another batch',
    class: 'B',
    breaks: ['I23', 'I24'],
    edits: [
      {
        file: normalCase,
        find: '.filter((one) => isSameOrder(one, statement));',
        replace: '.filter((one) => one.view === statement.view);',
      },
    ],
    source: 'PBFT, section 4.2',
    why: 'A replica that lies completes a quorum that nobody else belongs to.',
  },
  {
    ...shared,
    id: 'BF09',
    title: 'uses quorums of 2f + 1 even with more than 3f + 1 replicas',
    class: 'B',
    breaks: ['I23'],
    edits: [
      {
        file: quorums,
        find: 'Math.ceil((nodes + faultyOf(nodes) + 1) / 2)',
        replace: '2 * faultyOf(nodes) + 1',
      },
    ],
    source: 'SmartBFT#83, celo#253',
    why: 'Of five or six replicas two such quorums share only one, which may be the one that lies.',
  },
  {
    ...shared,
    id: 'BF11',
    title: 'sends a commit before its prepared certificate is durable',
    class: 'W',
    breaks: ['I9'],
    edits: [
      {
        file: normalCase,
        find: '  pbft.unsynced.push({ sequence: pbft.out.lastSequence, commit: statement });\n  sendDurably(pbft, statement);',
        replace:
          '  pbft.unsynced.push({ sequence: 0, commit: statement });\n  sendAll(pbft, statement, 0);',
      },
    ],
    source: 'own',
    why: 'After a loss of power nobody may have the proof of what was committed.',
  },
  {
    ...shared,
    id: 'BF12',
    title: 'clients accept the first reply',
    class: 'B',
    breaks: ['linearizable'],
    edits: [{ file: line, find: 'if (alike >= this.#parts.agreeing)', replace: 'if (alike >= 1)' }],
    source: 'PBFT, section 4.1',
    why: 'The answer may be that of the replica that lies.',
  },
  {
    ...shared,
    id: 'BF13',
    title: 'does not verify client signatures',
    class: 'B',
    breaks: ['linearizable'],
    edits: [
      {
        file: `${folder}/incoming.ts`,
        find: 'areCalls(batch) && batch.every((call) => isRequest(pbft.keys, call));',
        replace: 'areCalls(batch);',
      },
    ],
    source: 'own',
    why: 'A primary that lies orders writes that no client has asked for.',
  },
  {
    ...shared,
    id: 'BF14',
    title: 'a view change selects the first prepared certificate, not that of the highest view',
    class: 'B',
    breaks: ['I24'],
    edits: [
      {
        file: statements,
        find: 'if (prePrepare.view > (highest.get(sequence)?.view ?? 0)) highest',
        replace: 'if (!highest.has(sequence)) highest',
      },
    ],
    source: 'PBFT, section 4.4',
    why: 'An order that lost to another one in a later view comes back.',
  },
  {
    ...shared,
    id: 'BF15',
    title:
      'does not verify the pre-prepares of a new-view message against its view-change messages',
    class: 'B',
    breaks: ['I24', 'I45'],
    edits: [
      {
        file: statements,
        find: 'given !== undefined && isSameOrder(order, given)',
        replace: 'given?.sequence === order.sequence',
      },
    ],
    source: 'PBFT, section 4.4',
    why: 'A new primary that lies begins without what was committed.',
  },
  {
    ...shared,
    id: 'BF16',
    title: 'installs a state without verifying it against the checkpoint digest',
    class: 'B',
    breaks: ['I33', 'I6'],
    edits: [
      {
        file: statements,
        find: '  isStableProof(judge, proof) &&\n  proof[0].digest === judge.keys.digest(JSON.stringify(state));',
        replace: '  isStableProof(judge, proof) &&\n  state !== undefined;',
      },
    ],
    source: 'own',
    why: 'Whoever was away gets its state from a replica that lies.',
  },
  {
    ...shared,
    id: 'BF17',
    title: 'accepts pre-prepares for a view that it has left',
    class: 'W',
    breaks: ['I26'],
    edits: [
      {
        file: normalCase,
        find: '  if (!isActive || order.view !== view || !isInWindow(pbft, sequence)) return;',
        replace: '  if ((isActive && order.view !== view) || !isInWindow(pbft, sequence)) return;',
      },
    ],
    source: 'PBFT, section 4.4',
    why: 'It has told the next primary what it can prove, and agrees to more afterwards.',
  },
  {
    ...shared,
    id: 'BF18',
    title: 'does not count view-change messages for later views',
    class: 'L',
    breaks: ['healed-cluster-serves'],
    edits: [
      {
        file: viewChange,
        find: 'filter((all) => latest(all) >= view)',
        replace: 'filter((all) => latest(all) === view)',
      },
    ],
    source: 'own',
    why: 'One is ahead, and the others take it for one that does not want the view: nobody gives up a view whose primary is dead.',
  },
  {
    ...shared,
    id: 'BF19',
    title: 'marks pending requests as ordered by a batch executed in an earlier view',
    class: 'L',
    breaks: ['calm-leader-stays', 'healed-cluster-serves'],
    edits: [
      { file: normalCase, find: 'of order.sequence > executed ? batch : []', replace: 'of batch' },
    ],
    source: 'own',
    why: 'A request that comes again after its answer was forgotten waits for ever, and one view follows the other.',
  },
  {
    ...shared,
    id: 'BF20',
    title: 'compaction drops prepared certificates',
    class: 'W',
    breaks: ['I9'],
    edits: [
      {
        file: catchUp,
        find: "    ...(prepared ? [{ kind: 'prepared', ...prepared } as const] : []),\n",
        replace: '',
      },
    ],
    source: 'own',
    why: 'After a restart it knows nothing of orders that may be committed.',
  },
  {
    ...shared,
    id: 'BF22',
    title: 'serves reads from its local state',
    class: 'B',
    breaks: ['linearizable'],
    edits: [
      {
        file: replica,
        find: "pbft.options.reads === 'local'",
        replace: "pbft.options.reads === 'ordered'",
      },
    ],
    source: 'own',
    why: 'Two replicas that are behind agree on an old value.',
  },
];
