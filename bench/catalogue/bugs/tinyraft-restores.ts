/** Public bugs in rejections and in the state that a node restores, rebuilt in tinyraft. */

import type { Edit } from '../edited.ts';
import { bugsInTinyraft } from '../tinyraft.ts';
import { beforeEachEvent, polledReads, rewrittenLog, snapshots } from './tinyraft-features.ts';

const addToStorage = (methods: string): Edit => [
  'pub fn end(&self) -> Position {',
  `${methods}\n\n$&`,
];

/** A torn write leaves zeros or an unfinished line. A start refuses a log with any other damage. */
const strictRecovery: readonly Edit[] = [
  ...rewrittenLog,
  ['&lines(&log)?)?;', '&fs::read_to_string(dir.join("log.jsonl"))?)?;'],
  ['fn lines(entries', '#[allow(dead_code)]\n$&'],
  [
    '_ => break,',
    `Err(error) if line.ends_with(b"\\n") && !line.contains(&0) => return Err(error.into()),
    $&`,
  ],
];

/** The commit index has a file, so a start can apply the log without waiting for a leader. */
const storedCommit: readonly Edit[] = [
  ...rewrittenLog,
  ['pub struct Storage {', '$&\ncommit_file: File,\ncommit: usize,'],
  [
    'dir: dir.to_owned(),',
    `$&
    commit_file: File::options().write(true).create(true).truncate(false).open(dir.join("commit"))?,
    commit: fs::read(dir.join("commit"))?.try_into().map_or(0, usize::from_be_bytes),`,
  ],
  addToStorage(`pub fn commit(&self) -> usize {
      self.commit
    }

    /// Needs no sync, because an earlier commit index is correct too.
    pub fn save_commit(&mut self, index: usize) -> io::Result<()> {
      if index > self.commit {
        std::os::unix::fs::FileExt::write_all_at(&self.commit_file, &index.to_be_bytes(), 0)?;
        self.commit = index;
      }
      Ok(())
    }`),
  beforeEachEvent('self.storage.save_commit(self.commit)?;'),
  [
    'pub fn run(&mut self, inbox: Receiver<Event>) -> io::Result<()> {',
    `$&
    assert!(self.storage.commit() <= self.storage.end().index, "the commit index is out of range");
    self.commit_up_to(self.storage.commit());`,
  ],
];

/** The state machine has its own file. A start restores the snapshot only if that file differs. */
const stateFile: readonly Edit[] = [
  ...snapshots,
  addToStorage(`pub fn load_state(&self) -> Option<Snapshot> {
      serde_json::from_slice(&fs::read(self.dir.join("state.json")).ok()?).ok()
    }

    pub fn save_state(&self, last: Position, store: &crate::kv::Store) -> io::Result<()> {
      let state = Snapshot { last, store: store.clone() };
      replace(&self.dir, "state.json", &serde_json::to_string(&state)?).map(drop)
    }`),
  [
    'let Snapshot { last, store } = storage.snapshot().clone();',
    `$&
    let store = match storage.load_state() {
      Some(state) if state.last == last => state.store,
      _ => store,
    };`,
  ],
  [
    'let last = self.storage.position(self.commit);',
    '$&\nself.storage.save_state(last, &self.store)?;',
  ],
  [
    'self.storage.save_snapshot(snapshot)?;',
    '$&\nself.storage.save_state(self.storage.snapshot().last, &self.store)?;',
  ],
];

/** The log keeps the last entries of a snapshot, for followers that are only slightly behind. */
const trailingEntries: readonly Edit[] = [
  ...snapshots,
  ['pub struct Storage {', 'const TRAILING_ENTRIES: usize = 50;\n\n$&'],
  [
    'log.retain(|entry| !conflicts && entry.index > last.index);',
    `let is_behind = log.last().is_some_and(|entry| entry.index < last.index);
    if conflicts || is_behind {
      log.clear();
    }
    log.retain(|entry| entry.index + TRAILING_ENTRIES > last.index);`,
  ],
  addToStorage(`/// The first index whose term is known.
    pub fn start(&self) -> usize {
      self.log.first().map_or(usize::MAX, |entry| entry.index).min(self.snapshot.last.index)
    }`),
  ['progress.sent < snapshot.last.index', 'progress.sent < self.storage.start()'],
];

/** Clients also delete keys, and a received snapshot is restored into the existing store. */
const restoredStore: readonly Edit[] = [
  ...snapshots,
  ['  refused: 421', "  delete: { DELETE: '/kv/{key}' }\n$&"],
  [
    'impl Store {',
    `$&
    pub fn restore(&mut self, snapshot: &Store) {
      self.0.clear();
      self.0.extend(snapshot.0.clone());
    }`,
  ],
  ['self.store = snapshot.store.clone();', 'self.store.restore(&snapshot.store);'],
];

/** A follower that only lacks entries asks for those after its log, not after its commit index. */
const shortLogHint: readonly Edit[] = [
  ...rewrittenLog,
  [
    'self.reject(leader);',
    `let end = self.storage.end().index;
    let retry_after = if end < append.after.index { end } else { self.commit };
    self.send(leader, Body::Rejected { retry_after });`,
  ],
  ['progress.sent = retry_after;', 'progress.sent = progress.sent.min(retry_after);'],
];

/** A rejection has a hint only if the logs differ, and none if the message's term is stale. */
const optionalHint: readonly Edit[] = [
  ...rewrittenLog,
  ['Rejected { retry_after: usize }', 'Rejected { retry_after: Option<usize> }'],
  ['if is_stale => self.reject(from),', 'if is_stale => self.reject(from, None),'],
  ['self.reject(leader);', 'self.reject(leader, Some(self.commit));'],
  ['fn reject(&self, leader: NodeId', '$&, retry_after: Option<usize>'],
  ['let retry_after = self.commit;', ''],
  ['follower: NodeId, retry_after: usize', 'follower: NodeId, retry_after: Option<usize>'],
  ['progress.sent = retry_after;', 'progress.sent = retry_after.unwrap_or(progress.sent);'],
];

export const tinyraftRestoreBugs = bugsInTinyraft('servers', [
  {
    name: 'tinyraft-hints-conflicting-end',
    defect: "a rejection always names the end of the follower's log, even if that entry conflicts",
    origin: 'cubefs/cubefs 2428',
    design: shortLogHint,
    edits: [['if end < append.after.index { end } else { self.commit }', 'end']],
  },
  {
    name: 'tinyraft-appends-after-torn-entry',
    defect: 'a start leaves a torn entry in the log and appends after it, so the next start fails',
    origin: 'neo4j/neo4j 8726',
    design: strictRecovery,
    edits: [['file.set_len(intact)?;', 'let _ = intact;']],
  },
  {
    name: 'tinyraft-acks-all-sent',
    defect: 'a leader takes an acknowledgement for one of all entries that it has sent so far',
    origin: 'adjoint-io/raft 130',
    design: rewrittenLog,
    edits: [['progress.matched.max(index);', 'progress.sent.max(index);']],
  },
  {
    name: 'tinyraft-stale-state-file',
    defect: 'a start pairs the index of a received snapshot with the state from before it',
    origin: 'rqlite/rqlite 2747',
    design: stateFile,
    edits: [['Some(state) if state.last == last =>', 'Some(state) =>']],
  },
  {
    name: 'tinyraft-rejects-without-term',
    defect: "a rejection lacks the follower's newer term, and pre-votes keep that node out forever",
    origin: 'redpanda-data/redpanda 31547',
    design: polledReads,
    edits: [
      [
        'if is_stale => self.reject(from),',
        'if is_stale => self.peers.send(from, 0, Body::Rejected { retry_after: self.commit }),',
      ],
    ],
  },
  {
    name: 'tinyraft-merges-snapshot',
    defect: 'a received snapshot is merged into the state, so deleted keys keep their values',
    origin: 'jgroups-extras/jgroups-raft 301',
    design: restoredStore,
    edits: [['self.0.clear();', '']],
  },
  {
    name: 'tinyraft-panics-at-old-rejection',
    defect: 'a re-elected leader panics at the rejection of a message from its earlier term',
    origin: 'andreev-io/little-raft 23',
    design: optionalHint,
    edits: [['retry_after.unwrap_or(progress.sent)', 'retry_after.unwrap()']],
  },
  {
    name: 'tinyraft-commit-before-entries',
    defect: 'a follower stores a commit index before its entries, and cannot start after a crash',
    origin: 'CurvineIO/curvine 1368',
    design: storedCommit,
    edits: [
      [
        'let index = append.after.index + append.entries.len();',
        '$&\nself.storage.save_commit(append.commit.min(index))?;',
      ],
    ],
  },
  {
    name: 'tinyraft-compares-lengths',
    defect: 'a voter compares only the lengths of logs, so a long and outdated one can win',
    origin: 'sile/noraft 22',
    design: rewrittenLog,
    edits: [['end >= self.storage.end()', 'end.index >= self.storage.end().index']],
  },
  {
    name: 'tinyraft-keeps-conflicting-trailer',
    defect: "a follower keeps a conflicting entry at a snapshot's index, and rejects all appends",
    origin: 'hashicorp/raft 704',
    design: trailingEntries,
    edits: [
      ['let conflicts =', 'let _ ='],
      ['if conflicts || is_behind {', 'if is_behind {'],
    ],
  },
]);
