/** Public bugs in votes, repeated messages and interrupted snapshots, rebuilt in tinyraft. */

import type { Edit } from '../edited.ts';
import { bugsInTinyraft } from '../tinyraft.ts';
import { separateTruncation, sizedBatches } from './tinyraft-bugs.ts';
import {
  addFields,
  addMethods,
  beforeEachEvent,
  polledReads,
  rewrittenLog,
  snapshots,
  survivedWrites,
} from './tinyraft-features.ts';

/** The listener logs where each connection of a peer comes from. */
const loggedConnections: readonly Edit[] = [
  ...rewrittenLog,
  [
    'thread::spawn(move || receive(stream, &events));',
    `let Ok(address) = stream.peer_addr() else {
      continue; // already reset
    };
    debug!("accepted a connection from {address}");
    $&`,
  ],
];

/** A follower reports when it shortens its log. */
const loggedTruncation: readonly Edit[] = [
  ...rewrittenLog,
  ...separateTruncation,
  ['writeln!(self.file, "{length}")?;', 'info!("truncating the log to {length} entries");\n$&'],
];

/** The applied index has a file, which is synced before a compaction. A start replays up to it. */
const storedAppliedIndex: readonly Edit[] = [
  beforeEachEvent('self.storage.save_applied(self.commit)?;'),
  ...snapshots,
  ['pub struct Storage {', '$&\napplied_file: File,\napplied: usize,'],
  [
    'dir: dir.to_owned(),',
    `$&
    applied_file:
      File::options().write(true).create(true).truncate(false).open(dir.join("applied"))?,
    applied: fs::read(dir.join("applied"))?.try_into().map_or(0, usize::from_be_bytes),`,
  ],
  [
    'pub fn end(&self) -> Position {',
    `pub fn applied(&self) -> usize {
      self.applied
    }

    pub fn save_applied(&mut self, index: usize) -> io::Result<()> {
      if index != self.applied {
        std::os::unix::fs::FileExt::write_all_at(&self.applied_file, &index.to_be_bytes(), 0)?;
        self.applied = index;
      }
      Ok(())
    }

    $&`,
  ],
  ['replace(&self.dir, "snapshot.json",', 'self.applied_file.sync_all()?;\n$&'],
  [
    'pub fn run(&mut self, inbox: Receiver<Event>) -> io::Result<()> {',
    '$&\nself.commit_up_to(self.storage.applied());',
  ],
];

/** A receiver closes a connection whose message is too long. Batches have half of that limit. */
const limitedMessages: readonly Edit[] = [
  ...rewrittenLog,
  ...sizedBatches,
  ['MAX_BATCH: usize = 64;', 'MAX_BATCH: usize = 1024;'],
  ['MAX_BATCH_BYTES: usize = 1024;', 'MAX_BATCH_BYTES: usize = crate::peers::MAX_BYTES / 2;'],
  ['const QUEUE_LENGTH: usize = 256;', '$&\npub const MAX_BYTES: usize = 16 * 1024;'],
  [
    'let _ = events.send(Event::Message(serde_json::from_str(&line?)?));',
    `let line = line?;
    if line.len() > MAX_BYTES {
      return Err(io::Error::other("the message is too long"));
    }
    let _ = events.send(Event::Message(serde_json::from_str(&line)?));`,
  ],
];

/** A candidate keeps asking the nodes that have not voted for it. */
const repeatedRequests: readonly Edit[] = [
  ...rewrittenLog,
  ...addFields('asked: Instant,', 'asked: Instant::now(),'),
  ['self.count_vote(self.id);', 'self.asked = Instant::now();\n$&'],
  ['inbox.recv_timeout(timeout)', 'inbox.recv_timeout(timeout.min(HEARTBEAT))'],
  beforeEachEvent('self.repeat_requests();'),
  addMethods(`fn repeat_requests(&mut self) {
      if let Role::Candidate { votes } = &self.role && self.asked.elapsed() >= HEARTBEAT {
        self.asked = Instant::now();
        for peer in self.peers.ids().into_iter().filter(|peer| !votes.contains(peer)) {
          self.send(peer, Body::RequestVote(self.storage.end()));
        }
      }
    }`),
];

export const tinyraftRetryBugs = bugsInTinyraft('servers', [
  {
    name: 'tinyraft-refuses-shorter-log',
    defect: 'a voter refuses a shorter log even if its last term is newer, so no candidate wins',
    origin: 'hashicorp/raft 94',
    design: rewrittenLog,
    edits: [['end >= self.storage.end()', '$& && end.index >= self.storage.end().index']],
  },
  {
    name: 'tinyraft-term-from-log',
    defect: 'a start takes the term from the last entry, and forgets later terms and the vote',
    origin: 'seaweedfs/raft 9',
    design: rewrittenLog,
    edits: [
      ['let vote = match', 'let _: Vote = match'],
      [
        'let log = recover(&mut file)?;',
        '$&\nlet vote = Vote { term: log.last().map_or(0, |entry| entry.term), voted_for: None };',
      ],
    ],
  },
  {
    name: 'tinyraft-reset-ends-listener',
    defect: 'a connection that is reset before it is accepted ends the listener for peers',
    origin: 'ClickHouse/NuRaft 128',
    design: loggedConnections,
    edits: [['continue; // already reset', 'return;']],
  },
  {
    name: 'tinyraft-leftover-snapshot',
    defect: 'the temporary file of an interrupted snapshot makes every later snapshot fail',
    origin: 'yugabyte/yugabyte-db 4352',
    design: snapshots,
    edits: [
      [
        'replace(&self.dir, "snapshot.json",',
        'File::create_new(self.dir.join("snapshot.tmp"))?;\n$&',
      ],
    ],
  },
  {
    name: 'tinyraft-unconfirmed-read',
    defect: 'a leader answers a read before a quorum has confirmed that it still leads',
    origin: 'deventlab/d-engine 381',
    design: polledReads,
    edits: [['let confirmed = self.confirmed_round();', 'let confirmed = self.round;']],
  },
  {
    name: 'tinyraft-repeat-truncates',
    defect: 'an append that repeats stored entries deletes the ones after them',
    origin: 'lerna-stack/akka-entity-replication 151',
    design: loggedTruncation,
    edits: [
      [
        '// A delayed message must not remove the entries that came after it.',
        'if !append.entries.is_empty() { self.storage.truncate(index)?; }',
      ],
    ],
  },
  {
    name: 'tinyraft-applied-behind-snapshot',
    defect: 'a node cannot start if it crashed between a received snapshot and its applied index',
    origin: 'Consensys-Incorporated/quorum 880',
    design: storedAppliedIndex,
    edits: [
      [
        'self.commit_up_to(self.storage.applied());',
        'assert!(self.storage.applied() >= self.commit, "the applied index is out of range");\n$&',
      ],
    ],
  },
  {
    name: 'tinyraft-oversized-batch',
    defect: 'a batch for a lagging follower exceeds the limit of a message, so it never arrives',
    origin: 'yugabyte/yugabyte-db 30437',
    design: limitedMessages,
    edits: [['bytes += entry.size();', 'bytes = entry.size();']],
  },
  {
    name: 'tinyraft-counts-vote-twice',
    defect: 'a candidate counts the vote of a node twice if that node answers a repeated request',
    origin: 'butaneprotocol/oracles 18',
    design: repeatedRequests,
    edits: [
      ['use std::collections::{BTreeMap, BTreeSet};', 'use std::collections::BTreeMap;'],
      ['votes: BTreeSet<NodeId>,', 'votes: Vec<NodeId>,'],
      ['votes: BTreeSet::new(),', 'votes: Vec::new(),'],
      ['votes.insert(voter);', 'votes.push(voter);'],
    ],
  },
  {
    name: 'tinyraft-commit-beyond-log',
    defect: 'a follower whose write fails moves its commit index beyond its log, and stays behind',
    origin: 'camunda/camunda 30354',
    design: [...rewrittenLog, ...survivedWrites],
    edits: [
      [
        'if !self.storage.append(entries)? {',
        `$&
        if append.commit.min(index) > self.storage.end().index {
          self.commit = append.commit.min(index);
        }`,
      ],
    ],
  },
]);
