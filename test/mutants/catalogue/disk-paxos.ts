/** Disk Paxos: mutants of the processors and the disks. */

import type { Mutant } from '../mutant.ts';

const folder = 'study/algorithms/disk-paxos';
const disk = `${folder}/disk.ts`;
const diskNode = `${folder}/disk-node.ts`;
const follower = `${folder}/follower.ts`;
const leader = `${folder}/leader.ts`;
const main = `${folder}/processor.ts`;
const pages = `${folder}/pages.ts`;
const reads = `${folder}/reads.ts`;
const requests = `${folder}/requests.ts`;

const shared = {
  algorithm: 'disk-paxos',
  reach: 'real+sim',
  workloads: ['register', 'append'],
} as const;

export const diskPaxosMutants: readonly Mutant[] = [
  {
    ...shared,
    id: 'G01',
    title: 'reads a disk in phase 1 before writing its ballot to it',
    class: 'B',
    breaks: ['I44'],
    edits: [
      {
        file: requests,
        find: '      return disk.written === undefined\n        ? write(processor, [])\n        : readPage(processor, disk, role.page);',
        replace:
          '      return (\n        readPage(processor, disk, role.page) ??\n        (disk.written === undefined ? write(processor, []) : undefined)\n      );',
      },
    ],
    source: 'Disk Paxos, section 2',
    why: "Two processors can both read before they write, so neither sees the other's ballot.",
  },
  {
    ...shared,
    id: 'G02',
    title: 'a disk acknowledges blocks before they are durable',
    class: 'B',
    breaks: ['I9', 'I44'],
    edits: [
      {
        file: diskNode,
        find: "{ kind: 'written', life, number }, afterDurable);",
        replace: "{ kind: 'written', life, number }, 0);",
      },
      {
        file: diskNode,
        find: '    const afterDurable = this.#disk.sequenceOf(owner);',
        replace: '    const afterDurable = 0;',
      },
    ],
    source: 'Jepsen: NATS 2.12.1',
    why: 'A power loss erases a command that was counted as chosen.',
  },
  {
    ...shared,
    id: 'G03',
    title: 'does not recover its own ballot from the disks after a restart',
    class: 'B',
    breaks: ['I43', 'I1'],
    edits: [
      {
        file: follower,
        find: '    processor.ballot = Math.max(ballot, area.ballot);',
        replace: '    processor.ballot = Math.max(ballot, 0);',
      },
    ],
    source: 'sanlock 5a56aa10',
    why: 'It reuses a ballot in which it has proposed a different command.',
    needs: { faults: ['kill'] },
  },
  {
    ...shared,
    id: 'G04',
    title: 'a disk lets a stale write overwrite a newer one',
    class: 'B',
    breaks: ['I43'],
    edits: [
      {
        file: diskNode,
        find: '    if (before !== undefined && isOlder(write, before)) return;\n',
        replace: '',
      },
      {
        file: diskNode,
        find: '    if (before === undefined || isOlder(before, write)) {',
        replace:
          '    if (before === undefined || isOlder(before, write) || isOlder(write, before)) {',
      },
    ],
    source: 'own',
    why: 'The network may delay a write, which then rolls back a ballot that other processors must see.',
  },
  {
    ...shared,
    id: 'G05',
    title: 'counts blocks instead of disks towards a majority',
    class: 'B',
    breaks: ['I23', 'I44'],
    edits: [
      {
        file: pages,
        find: '  return answers.size >= majorityOf(disks.length);',
        replace:
          '  const blocks = [...answers.values()].flatMap(({ areas }) => areas);\n  return Math.max(answers.size, blocks.length) >= majorityOf(disks.length);',
      },
    ],
    source: 'Disk Paxos, section 2',
    why: 'One disk with the blocks of two processors counts as a majority.',
    needs: { nodes: [4, 5, 7] },
  },
  {
    ...shared,
    id: 'G06',
    title: 'adopts the first command read for a slot, not that of the highest ballot',
    class: 'B',
    breaks: ['I25', 'I24'],
    edits: [
      {
        file: pages,
        find: 'block.term > (found[at]?.term ?? 0)',
        replace: 'found[at] === undefined',
      },
    ],
    source: 'Paxos Made Simple',
    why: 'An older ballot may have left another command there, which was never chosen.',
    needs: { nodes: [4, 5, 7] },
  },
  {
    ...shared,
    id: 'G07',
    title: 'a leader ignores the ballots that it reads from a disk',
    class: 'B',
    breaks: ['I44', 'I25'],
    edits: [
      {
        file: main,
        find: '  for (const area of message.areas) onHeader(processor, area);',
        replace:
          "  if (before.kind !== 'leader') for (const area of message.areas) onHeader(processor, area);",
      },
    ],
    source: 'Disk Paxos, section 2',
    why: 'It keeps committing after another processor has started a higher ballot.',
  },
  {
    ...shared,
    id: 'G08',
    title: 'counts a disk in phase 2 after the write, without reading it',
    class: 'B',
    breaks: ['I44'],
    edits: [
      {
        file: main,
        find: "    disk.isUnread = processor.role.kind === 'leader';",
        replace:
          "    if (processor.role.kind === 'leader') {\n      const nothing = { areas: [], blocks: [], last: 0 } as const;\n      onLeaderBlocks(processor, disk, { ...message, ...nothing, kind: 'blocks' });\n    }",
      },
    ],
    source: 'Disk Paxos, section 2',
    why: 'A higher ballot may have reached the disk before the blocks did.',
  },
  {
    ...shared,
    id: 'G09',
    title: 'commits a command that is on a single disk',
    class: 'B',
    breaks: ['I44', 'I23'],
    edits: [
      {
        file: leader,
        find: '  const slot = ofMajority(processor, ({ checked }) => checked);',
        replace: '  const slot = Math.max(...processor.disks.map(({ checked }) => checked));',
      },
    ],
    source: 'paxosmmc PR#11',
    why: 'The majority that the next leader reads need not include that disk.',
    needs: { nodes: [4, 5, 7] },
  },
  {
    ...shared,
    id: 'G10',
    title: 'completes phase 1 one disk short of a majority',
    class: 'B',
    breaks: ['I23', 'I44'],
    edits: [
      {
        file: pages,
        find: '  return answers.size >= majorityOf(disks.length);',
        replace: '  return answers.size + 1 >= majorityOf(disks.length);',
      },
    ],
    source: 'paxosmmc scout.py',
    why: 'A chosen command may be only on the unread disks.',
    needs: { nodes: [4, 5, 7] },
  },
  {
    ...shared,
    id: 'G11',
    title: 'adopts only commands that are known to be chosen',
    class: 'B',
    breaks: ['I25', 'I24'],
    edits: [
      {
        file: leader,
        find: '  for (const entry of found) {',
        replace: '  for (const entry of found.slice(0, Math.max(0, known - log.length))) {',
      },
    ],
    source: 'Paxos Made Simple',
    why: 'The previous leader may have crashed after a command was chosen and before announcing it.',
  },
  {
    ...shared,
    id: 'G12',
    title: 'announces every proposed command as chosen',
    class: 'B',
    breaks: ['I24', 'I5'],
    edits: [
      {
        file: requests,
        find: '  const { ballot, chosen } = processor;',
        replace: '  const { ballot, log: { length: chosen } } = processor;',
      },
    ],
    source: 'copycat#265',
    why: 'Another command may still be chosen for the slot.',
  },
  {
    ...shared,
    id: 'G13',
    title: 'starts the next ballot number, even if another processor owns it',
    class: 'B',
    breaks: ['I27', 'I1'],
    edits: [
      {
        file: follower,
        find: '  processor.ballot = nextBallot(ballot, self, config.members);',
        replace: '  processor.ballot = Math.max(ballot + 1, config.members.length);',
      },
    ],
    source: 'Paxos Made Simple',
    why: 'Two processors lead in one ballot and propose different commands.',
  },
  {
    ...shared,
    id: 'G14',
    title: 'serves reads without confirming its leadership on the disks',
    class: 'B',
    breaks: ['I17'],
    edits: [
      {
        file: reads,
        find: '    if (read.readIndex > processor.emitted || read.round > confirmed) return;',
        replace: '    if (read.readIndex > processor.emitted) return;',
      },
    ],
    source: 'etcd#741',
    why: 'Another processor may have become leader.',
  },
  {
    ...shared,
    id: 'G15',
    title: 'confirms a client read with disk reads that preceded it',
    class: 'B',
    breaks: ['I17'],
    edits: [
      {
        file: reads,
        find: '    const round = stamp.number + 1;',
        replace: '    const round = Math.max(1, stamp.number - 3);',
      },
    ],
    source: 'own',
    why: 'Another processor may have started a ballot in between.',
  },
  {
    ...shared,
    id: 'G16',
    title: 'compaction drops the newest blocks of a disk',
    class: 'B',
    breaks: ['I24', 'crash'],
    edits: [
      {
        file: disk,
        find: '      const all = [...blocks.values()];',
        replace: '      const all = [...blocks.values()].slice(0, -1);',
      },
    ],
    source: 'canonical/raft#199',
    why: 'Chosen commands are missing after a restart.',
    needs: { faults: ['kill'] },
  },
  {
    ...shared,
    id: 'G17',
    title: 'never retransmits a disk request',
    class: 'L',
    breaks: ['progress'],
    edits: [
      {
        file: requests,
        find: '    } else if (nowMs - disk.request.sentMs < retryMs(processor)) continue;',
        replace: '    } else if (nowMs - disk.request.sentMs < 1e6 * retryMs(processor)) continue;',
      },
    ],
    source: 'omnipaxos#67',
    why: 'After one lost message, the processor never uses that disk again.',
  },
  {
    ...shared,
    id: 'G18',
    title: 'a leader writes no heartbeats',
    class: 'L',
    breaks: ['progress'],
    edits: [
      {
        file: requests,
        find: '  processor.aliveMs = nowMs + config.timing.heartbeatMs;',
        replace: '  processor.aliveMs = nowMs + 1000 * config.timing.heartbeatMs;',
      },
    ],
    source: 'own',
    why: 'The processors keep preempting each other.',
  },
  {
    ...shared,
    id: 'G19',
    title: 'accepts disk responses addressed to an earlier incarnation',
    class: 'W',
    breaks: ['I44', 'I24'],
    edits: [
      {
        file: main,
        find: '  if (disk === undefined || message.life !== life || message.number !== asked?.number) return;',
        replace:
          '  if (disk === undefined || message.life > life || message.number !== asked?.number) return;',
      },
    ],
    source: 'own',
    why: 'The contents of a disk before the restart are mistaken for its current contents.',
    needs: { faults: ['kill'] },
  },
  {
    ...shared,
    id: 'G20',
    title: 'learns commands from disk reads made before the slots were known to be chosen',
    class: 'B',
    breaks: ['I24', 'I5'],
    edits: [
      {
        file: follower,
        find: '  return newPage(processor, chosen, Math.min(known - chosen, config.limits.maxBatchEntries));',
        replace: '  return newPage(processor, chosen, config.limits.maxBatchEntries);',
      },
      {
        file: follower,
        find: '  const end = page.after + page.count;',
        replace:
          '  const end = Math.max(page.after, Math.min(page.after + page.count, processor.known));',
      },
    ],
    source: 'own',
    why: 'A disk that was read too early returns an older command for the slot, or none.',
  },
  {
    ...shared,
    id: 'G21',
    title: 'treats the whole log as written when a disk acknowledges one batch',
    class: 'B',
    breaks: ['I44', 'I24'],
    edits: [
      {
        file: main,
        find: '    disk.written = asked.blocks.at(-1)?.slot ?? disk.written ?? disk.checked;',
        replace: '    disk.written = processor.log.length;',
      },
    ],
    source: 'own',
    why: 'Commands proposed while the write was in flight count as written too.',
  },
  {
    ...shared,
    id: 'G22',
    title: 'starts a ballot without having read a majority of the disks',
    class: 'P',
    breaks: ['progress'],
    edits: [
      {
        file: follower,
        find: '  if (nowMs < touchedMs(processor) + electionTimeoutMs) campaign(processor);',
        replace: '  campaign(processor);',
      },
    ],
    source: 'own',
    why: 'An isolated processor rejoins with a higher ballot and preempts a healthy leader.',
  },
  {
    ...shared,
    id: 'G23',
    title: "treats slots covered by a disk's snapshot as empty",
    class: 'B',
    breaks: ['I25', 'I24', 'crash'],
    edits: [
      {
        file: main,
        find: "role.kind !== 'leader' && message.saved > (role.page?.after ?? processor.chosen)",
        replace: "role.kind !== 'leader' && message.saved > 1e9 + processor.chosen",
      },
    ],
    source: 'own',
    why: 'A new leader proposes other commands for slots that were chosen long ago.',
  },
  {
    ...shared,
    id: 'G24',
    title: 'a disk discards one block beyond its snapshot',
    class: 'B',
    breaks: ['I25', 'I24', 'crash'],
    edits: [
      {
        file: disk,
        find: 'if (slot <= snapshot.slot) blocks.delete(slot);',
        replace: 'if (slot <= snapshot.slot + 1) blocks.delete(slot);',
      },
    ],
    source: 'canonical/raft#199',
    why: 'Once all disks have done so, a chosen command is lost.',
  },
];
