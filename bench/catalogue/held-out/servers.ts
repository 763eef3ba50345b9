/** Public bugs of Raft implementations, rebuilt in a server. No search is tuned on them. */

import { segments } from '../bugs/tinyraft-extensions.ts';
import {
  addFields,
  addMethods,
  beforeEachEvent,
  polledReads,
  resumeAfterMatch,
  rewrittenLog,
  snapshots,
} from '../bugs/tinyraft-features.ts';
import type { Edit } from '../edited.ts';
import { bugsInTinyraft } from '../tinyraft.ts';

const savePurged = 'replace(&self.dir, "purged.json", &snapshot.last.index.to_string())?;';

/** Storage records how far it may purge the log. A start refuses a log that begins later. */
const purgedIndex: readonly Edit[] = [
  ...snapshots,
  ['replace(&self.dir, "snapshot.json",', `${savePurged}\n$&`],
  [
    'trim(&mut log, snapshot.last);',
    `let purged: usize = match fs::read(dir.join("purged.json")) {
      Ok(bytes) => serde_json::from_slice(&bytes)?,
      Err(error) if error.kind() == io::ErrorKind::NotFound => 0,
      Err(error) => return Err(error),
    };
    if log.first().is_some_and(|entry| entry.index > purged + 1) {
      return Err(io::Error::other(format!("the log lacks entry {}", purged + 1)));
    }
    $&`,
  ],
];

const refuseQueued = `for (_, client) in self.queued.drain(..) {
  let _ = client.send(Reply::NotLeader(leader));
}`;

/** A leader collects requests for 2 ms, and appends them with one sync. */
const batchedProposals: readonly Edit[] = [
  ...rewrittenLog,
  ['const MAX_BATCH: usize = 64;', '$&\nconst LINGER: Duration = Duration::from_millis(2);'],
  ...addFields(
    'queued: Vec<(Command, Sender<Reply>)>,\nqueued_at: Instant,',
    'queued: Vec::new(),\nqueued_at: Instant::now(),',
  ),
  [
    `let (index, term) = (self.storage.end().index + 1, self.term());
        self.storage.append(vec![Entry {
            index,
            term,
            command,
        }])?;
        self.waiting.insert(index, client);`,
    `if self.queued.is_empty() {
        self.queued_at = Instant::now();
      }
      self.queued.push((command, client));
      Ok(())
    }

    fn append_queued(&mut self) -> io::Result<()> {
      if self.queued.is_empty() || self.queued_at.elapsed() < LINGER {
        return Ok(());
      }
      let (term, mut entries) = (self.term(), Vec::new());
      for ((command, client), index) in self.queued.drain(..).zip(self.storage.end().index + 1..) {
        entries.push(Entry { index, term, command });
        self.waiting.insert(index, client);
      }
      self.storage.append(entries)?;`,
  ],
  ['self.waiting.clear();', `$&\n${refuseQueued}`],
  beforeEachEvent('self.append_queued()?;'),
  ['inbox.recv_timeout(timeout)', 'inbox.recv_timeout(self.until_batch(timeout))'],
  addMethods(`fn until_batch(&self, timeout: Duration) -> Duration {
      if self.queued.is_empty() {
        return timeout;
      }
      timeout.min(LINGER.saturating_sub(self.queued_at.elapsed()))
    }`),
];

export const heldOutServerBugs = bugsInTinyraft('held-out-servers', [
  {
    name: 'held-81',
    defect: "a follower gives a received snapshot the current term instead of its last entry's",
    origin: 'microsoft/CCF 2648',
    design: snapshots,
    edits: [
      [
        'self.store = snapshot.store.clone();',
        `let last = Position { log_term: self.term(), index };
        let snapshot = Snapshot { last, ..snapshot };
        $&`,
      ],
    ],
  },
  {
    name: 'held-82',
    defect: 'a leader commits the most frequent match index instead of that of a majority',
    origin: 'ktoso/akka-raft 42',
    design: rewrittenLog,
    edits: [
      [
        'matched[matched.len() - self.quorum()]',
        'matched.chunk_by(usize::eq).max_by_key(|run| run.len()).map_or(0, |run| run[0])',
      ],
    ],
  },
  {
    name: 'held-83',
    defect: 'the directory is not synced after a new segment, so a power loss removes its entries',
    origin: 'ClickHouse/ClickHouse 116316',
    design: segments,
    edits: [['File::open(dir)?.sync_all()?;\n    }', '}']],
  },
  {
    name: 'held-84',
    defect: 'a deposed leader appends its queued requests, and gives them the new term',
    origin: 'camunda/camunda 5360',
    design: batchedProposals,
    edits: [[refuseQueued, '']],
  },
  {
    name: 'held-85',
    defect: 'a voter refuses a log only if both its last term and its length are behind',
    origin: 'markwylde/liferaft 8',
    design: rewrittenLog,
    edits: [
      [
        'end >= self.storage.end()',
        '(end.log_term >= self.storage.end().log_term || end.index >= self.storage.end().index)',
      ],
    ],
  },
  {
    name: 'held-86',
    defect: 'the purged index is not stored, so a node cannot start after a compaction',
    origin: 'ROCm/spur 368',
    design: purgedIndex,
    edits: [[savePurged, '']],
  },
  {
    name: 'held-87',
    defect: 'a candidate counts a late pre-vote as a vote',
    origin: 'canonical/raft 196',
    design: polledReads,
    edits: [
      [
        'Body::PreVote { proposed } => self.count_pre_vote(from, proposed)?,',
        'Body::PreVote { .. } => self.count_vote(from),',
      ],
    ],
  },
  {
    name: 'held-88',
    defect: 'a compaction credits every follower with the snapshot, so one that lags never gets it',
    origin: 'matrixarkai/TemporalStore 260',
    design: [...snapshots, resumeAfterMatch],
    edits: [
      [
        'let last = self.storage.position(self.commit);',
        `$&
        if let Role::Leader { followers } = &mut self.role {
          for progress in followers.values_mut() {
            progress.matched = progress.matched.max(last.index);
            progress.sent = progress.sent.max(last.index);
          }
        }`,
      ],
    ],
  },
  {
    name: 'held-89',
    defect: 'a truncation takes an index for an offset, so a compacted log keeps replaced entries',
    origin: 'ktoso/akka-raft 40',
    design: snapshots,
    edits: [['count_up_to(&self.log, entry.index - 1)', 'entry.index - 1']],
  },
  {
    name: 'held-90',
    defect: 'a deposed leader acknowledges the waiting writes that are still in its own log',
    origin: 'redpanda-data/redpanda 3003',
    design: rewrittenLog,
    edits: [
      [
        'self.waiting.clear();',
        `for (index, client) in std::mem::take(&mut self.waiting) {
          if let Some(Entry { command: Command::Put(..), .. }) = self.storage.log().get(index - 1) {
            let _ = client.send(Reply::Applied(Some(String::new())));
          }
        }`,
      ],
    ],
  },
]);
