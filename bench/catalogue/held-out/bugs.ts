/**
 * Fixed defects of public projects, on which no search is tuned. Do not read this folder while you
 * work on hunts. The names are numbers, so that results do not reveal the defects.
 */

import { chunkedRaft } from '../bugs/chunked-raft.ts';
import { smallRaft } from '../bugs/small-raft.ts';
import { lease, withoutClockFaults } from '../bugs/small-raft-designs.ts';
import { bugsIn, type Program } from '../edited.ts';
import { followerReads, uniqueContext } from './follower-reads.ts';

const registers: Program = {
  title: 'a Paxos for each key',
  part: 'held-out',
  adapter: 'bench/catalogue/held-out/registers.yaml',
  sources: ['bench/catalogue/held-out/registers.ts'],
};

const inSmallRaft = bugsIn({ ...smallRaft, part: 'held-out' }, [
  {
    name: 'held-01',
    defect: 'a follower erases its vote when it learns of a new leader',
    origin: 'camunda/camunda 5368',
    edits: [
      ['this.leader = from;', "if (this.leader !== from) this.save({ votedFor: '' });\n    $&"],
    ],
  },
  {
    name: 'held-02',
    defect: 'a restarted node votes at once, although a lease still relies on it',
    origin: 'tikv/tikv 15085',
    design: [...lease, withoutClockFaults],
    edits: [['this.heardAt = io.now;', 'this.heardAt = -Infinity;']],
  },
  {
    name: 'held-03',
    defect: 'a retried read reuses its context, so an old acknowledgement releases later reads',
    origin: 'etcd-io/etcd 20418 and antflydb/antfly 599',
    design: followerReads,
    edits: [[uniqueContext, 'request.id']],
  },
  {
    name: 'held-04',
    defect: 'a deposed leader reports success for the writes that its log has not lost yet',
    origin: 'redpanda-data/redpanda 3003',
    edits: [
      [
        "if (m.term > this.term && this.role !== 'follower')",
        `if (m.term > this.term && this.role === 'leader')
      for (const { term, request } of this.log.slice(this.commit))
        if (term === this.term && request?.f === 'write') this.io.respond(request.id, null);
    $&`,
      ],
    ],
  },
]);

const inChunkedRaft = bugsIn({ ...chunkedRaft, part: 'held-out' }, [
  {
    name: 'held-05',
    defect: 'a late snapshot discards the acknowledged entries that follow it',
    origin: 'etcd-io/etcd 1763',
    edits: [['keepsLog ? this.log.after(base.index) : []', '[]']],
  },
  {
    name: 'held-06',
    defect: 'a node whose whole log is compacted asks for votes with a last term of 0',
    origin: 'RedisLabs/raft 2 and 14',
    edits: [
      ['lastTerm: this.log.termAt(this.log.last)', 'lastTerm: this.log.entries.at(-1)?.term ?? 0'],
    ],
  },
  {
    name: 'held-07',
    defect: 'a leader that is removing itself still counts towards a commit',
    origin: 'camunda/camunda 15232',
    edits: [
      [
        'let index = log.last;',
        `$&
    const copies = (): number =>
      1 + [...this.peers.values()].filter(({ match }) => match >= index).length;`,
      ],
      [
        '!this.isAcknowledged(({ match }) => match >= index)',
        '2 * copies() <= this.config.members.length',
      ],
    ],
  },
  {
    name: 'held-08',
    defect: 'a candidate counts a late pre-vote as a vote',
    origin: 'canonical/raft 196 and 248',
    edits: [
      ['this.preVotes?.add(from);', '$&\n      else if (m.term === term) this.votes.add(from);'],
    ],
  },
  {
    name: 'held-09',
    defect: 'a node does not adopt the higher term in the rejection of its pre-vote',
    origin: 'databendlabs/openraft 1796 and 1800',
    edits: [
      ["if (m.type === 'RequestVote' && hasLeader", "if (m.type === 'PreVoted') return;\n    $&"],
    ],
  },
]);

const inRegisters = bugsIn(registers, [
  {
    name: 'held-10',
    defect: 'a coordinator reads after it has repaired one replica, instead of a quorum',
    origin: 'scylladb/scylladb 24630',
    edits: [
      [
        'if (!this.isQuorum(round.replies.size)) return;',
        "if (round.awaits !== 'Learned' && !this.isQuorum(round.replies.size)) return;",
      ],
    ],
  },
]);

export const heldOutBugs = [...inSmallRaft, ...inChunkedRaft, ...inRegisters];
