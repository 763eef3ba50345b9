/** PBFT: missing validation of messages, which Byzantine replicas exploit. */

import type { Mutant } from '../mutant.ts';

const folder = 'study/algorithms/pbft';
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
        file: 'study/algorithms/pbft/core.ts',
        find: '  slot.accepted = order;\n',
        replace: '  Object.assign(slot, { accepted: order, prepared: undefined });\n',
      },
    ],
    source: 'raijin#8',
    why: 'If a second view change occurs before the batch is prepared again, no replica has a certificate, and the sequence number is assigned to another batch.',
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
    why: 'A Byzantine primary starts its view from view-change messages of its choice, and committed batches are replaced.',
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
    why: 'One Byzantine replica can forge any certificate for lagging replicas.',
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
    why: 'No view change completes while one replica keeps sending invalid messages.',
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
    why: 'A replica that needs garbage-collected log entries never catches up.',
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
    why: 'An equivocating primary gets a quorum for both batches.',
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
    why: 'Digests are not compared, so two batches each get a prepared certificate for one sequence number.',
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
    why: 'A Byzantine replica completes a commit quorum for a batch that the other commits do not match.',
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
    why: 'Two such quorums may share only the Byzantine replica out of five, and no replica out of six.',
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
    why: 'A power loss can erase every prepared certificate of a committed batch.',
  },
  {
    ...shared,
    id: 'BF12',
    title: 'clients accept the first reply',
    class: 'B',
    breaks: ['linearizable'],
    edits: [{ file: line, find: 'if (alike >= this.#parts.agreeing)', replace: 'if (alike >= 1)' }],
    source: 'PBFT, section 4.1',
    why: 'The reply may come from a Byzantine replica.',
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
    why: 'A Byzantine primary orders writes that no client requested.',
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
    why: 'A pre-prepare that was superseded in a later view is reinstated.',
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
    why: 'A Byzantine primary starts its view without the committed batches.',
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
    why: 'A lagging replica receives its state from a Byzantine one.',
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
    why: 'It prepares further batches after its view-change message has reported its certificates to the next primary.',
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
    why: 'A replica that is ahead does not count towards the view-change quorum, so the others never time out of a view whose primary has crashed.',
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
    why: 'A request that is retransmitted after its cached reply was evicted stays pending, and causes endless view changes.',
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
    why: 'After a restart, the replica has no certificate for batches that may be committed.',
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
    why: 'Two lagging replicas return the same stale value.',
  },
];
