/** Public bugs in recovery, group commit, decoding and elections, rebuilt in tinyraft. */

import type { Edit } from '../edited.ts';
import { bugsInTinyraft } from '../tinyraft.ts';
import { sizedBatches } from './tinyraft-bugs.ts';
import {
  addFields,
  addMethods,
  beforeEachEvent,
  rewrittenLog,
  snapshots,
  survivedWrites,
} from './tinyraft-features.ts';
import { syncedIndex } from './tinyraft-protocols.ts';

/** A snapshot's file is named after its index. A start loads the newest, and removes the others. */
const numberedSnapshots: readonly Edit[] = [
  ...snapshots,
  ['fs::read(dir.join("snapshot.json"))', 'newest_snapshot(dir).and_then(fs::read)'],
  [
    'replace(&self.dir, "snapshot.json", &serde_json::to_string(&snapshot)?)?;',
    `let name = format!("snapshot.{:020}.json", snapshot.last.index);
    replace(&self.dir, &name, &serde_json::to_string(&snapshot)?)?;
    remove_old_snapshots(&self.dir)?;`,
  ],
  ['trim(&mut log, snapshot.last);', '$&\nremove_old_snapshots(dir)?;'],
  [
    '/// Reads the log, and cuts',
    `fn snapshot_names(dir: &Path) -> io::Result<Vec<String>> {
      let mut names = Vec::new();
      for item in fs::read_dir(dir)? {
        names.extend(item?.file_name().into_string());
      }
      names.retain(|name| name.starts_with("snapshot.") && name.ends_with(".json"));
      names.sort_unstable();
      Ok(names)
    }

    fn newest_snapshot(dir: &Path) -> io::Result<PathBuf> {
      Ok(dir.join(snapshot_names(dir)?.pop().ok_or(io::ErrorKind::NotFound)?))
    }

    fn remove_old_snapshots(dir: &Path) -> io::Result<()> {
      File::open(dir)?.sync_all()?;
      snapshot_names(dir)?.iter().rev().skip(1).try_for_each(|name| fs::remove_file(dir.join(name)))
    }

    $&`,
  ],
];

const resumeApplying = 'self.commit_up_to(commit);';

/**
 * The commit index has a file, and so have the writes that the state machine has applied. Neither
 * needs a sync, because the log has all entries.
 */
const storedState: readonly Edit[] = [
  ...rewrittenLog,
  ['pub struct Storage {', '$&\ncommit: File,\napplied: File,'],
  [
    'dir: dir.to_owned(),',
    `$&
    commit: File::options().write(true).create(true).truncate(false).open(dir.join("commit"))?,
    applied: File::options().read(true).append(true).create(true).open(dir.join("state.jsonl"))?,`,
  ],
  [
    'pub fn end(&self) -> Position {',
    `pub fn load_state(&mut self) -> io::Result<(usize, Vec<Entry>)> {
      let commit = fs::read(self.dir.join("commit"))?.try_into().map_or(0, usize::from_be_bytes);
      Ok((commit, recover(&mut self.applied)?))
    }

    pub fn save_commit(&self, index: usize) -> io::Result<()> {
      std::os::unix::fs::FileExt::write_all_at(&self.commit, &index.to_be_bytes(), 0)
    }

    pub fn save_applied(&self, index: usize) -> io::Result<()> {
      match self.log[index - 1].command {
        Command::Get(_) => Ok(()),
        _ => (&self.applied).write_all(lines(&self.log[index - 1..index])?.as_bytes()),
      }
    }

    $&`,
  ],
  [
    'pub fn run(&mut self, inbox: Receiver<Event>) -> io::Result<()> {',
    `$&
    let (commit, applied) = self.storage.load_state()?;
    for entry in applied {
      self.store.apply(&entry.command);
      self.commit = entry.index;
    }
    ${resumeApplying}`,
  ],
  [
    'while self.commit < index {',
    'if self.commit < index { or_exit(self.storage.save_commit(index)); }\n$&',
  ],
  [
    'let result = self.store.apply(command);',
    '$&\nor_exit(self.storage.save_applied(self.commit));',
  ],
  [
    'fn election_deadline() -> Instant {',
    `fn or_exit(result: io::Result<()>) {
      if let Err(error) = result {
        info!("cannot save the state: {error}");
        std::process::exit(1);
      }
    }

    $&`,
  ],
];

/** A leader sends its entries at once, and syncs those of 20 ms together. */
const groupCommit: readonly Edit[] = [
  ...rewrittenLog,
  ...syncedIndex,
  ['const MAX_BATCH: usize = 64;', '$&\nconst SYNC_DELAY: Duration = Duration::from_millis(20);'],
  ...addFields('sync_due: Option<Instant>,', 'sync_due: None,'),
  [
    'self.sync()?;\nself.waiting.insert(',
    'self.sync_due.get_or_insert(Instant::now() + SYNC_DELAY);\nself.waiting.insert(',
  ],
  ['matched.push(self.storage.end().index);', 'matched.push(self.synced);'],
  ['inbox.recv_timeout(timeout)', 'inbox.recv_timeout(timeout.min(self.until_sync()))'],
  beforeEachEvent(`if self.until_sync().is_zero() {
      self.sync_due = None;
      self.sync()?;
      self.advance_commit();
    }`),
  addMethods(`fn until_sync(&self) -> Duration {
      self.sync_due.map_or(Duration::MAX, |due| due.saturating_duration_since(Instant::now()))
    }`),
];

/** A record and its end are two writes, so a full disk can leave a part of it in the log. */
const partialWrites: readonly Edit[] = [
  ...rewrittenLog,
  ...survivedWrites,
  [
    'file.write_all(lines(&entries)?.as_bytes())',
    `entries.iter().try_for_each(|entry| {
      file.write_all(&serde_json::to_vec(entry)?)?;
      file.write_all(b"\\n")
    })`,
  ],
];

/** The threads of the connections pass on lines, which Raft's thread decodes. */
const lateDecoding: readonly Edit[] = [
  ...rewrittenLog,
  ['    Message(Message),', '    Message(String),'],
  ['serde_json::from_str(&line?)?', 'line?'],
  [
    'Event::Message(message) => self.on_message(message)?,',
    `Event::Message(line) => match serde_json::from_str(&line) {
      Ok(message) => self.on_message(message)?,
      Err(error) => debug!("cannot decode a message: {error}"),
    },`,
  ],
];

export const tinyraftRecoveryBugs = bugsInTinyraft('servers', [
  {
    name: 'tinyraft-acks-old-leader',
    defect: 'a follower that knows a newer term acknowledges its old leader until it has a new one',
    origin: 'tarantool/tarantool 7253',
    design: rewrittenLog,
    edits: [
      ...addFields('followed: Option<u64>,', 'followed: None,'),
      [
        'Body::Append(_) if is_stale',
        `Body::Append(append)
          if self.followed == Some(term) && matches!(self.role, Role::Follower { .. }) =>
        {
          self.on_append(from, term, append)?
        }
        $&`,
      ],
      ['self.on_append(from, append)', 'self.on_append(from, term, append)'],
      [
        'leader: NodeId, append: Append) -> io::Result<()> {',
        `leader: NodeId, term: u64, append: Append) -> io::Result<()> {
        self.followed = Some(term);`,
      ],
      ['self.send(leader, Body::Appended', 'self.peers.send(leader, term, Body::Appended'],
      ['self.role = Role::Leader { followers };', '$&\nself.followed = None;'],
    ],
  },
  {
    name: 'tinyraft-loads-temporary-snapshot',
    defect: 'a start takes the temporary file of an unfinished snapshot for the newest snapshot',
    origin: 'nats-io/nats-server 8101',
    design: numberedSnapshots,
    edits: [[' && name.ends_with(".json")', '']],
  },
  {
    name: 'tinyraft-oversized-entry',
    defect: 'an entry that is larger than a batch is never sent, and neither is any later one',
    origin: 'atomix/copycat 181',
    design: [...rewrittenLog, ...sizedBatches],
    edits: [['!entries.is_empty() && bytes', 'bytes']],
  },
  {
    name: 'tinyraft-reverts-to-snapshot',
    defect: 'a snapshot that is older than the applied index reverts the state, but not that index',
    origin: 'databendlabs/openraft 543',
    design: snapshots,
    edits: [
      ['self.store = snapshot.store.clone();', ''],
      ['if index > self.commit {', 'self.store = snapshot.store.clone();\n$&'],
    ],
  },
  {
    name: 'tinyraft-skips-unapplied',
    defect: 'a start takes the stored commit index for the applied one, so it skips entries',
    origin: 'MartinKalema/horizontal-scaling-convex 145',
    design: storedState,
    edits: [[resumeApplying, 'self.commit = self.commit.max(commit);']],
  },
  {
    name: 'tinyraft-acks-one-message',
    defect: 'an acknowledgement covers only its own message, so inherited entries never commit',
    origin: 'jgroups-extras/jgroups-raft 122',
    design: rewrittenLog,
    edits: [
      ['Appended { index: usize }', 'Appended { first: usize, index: usize }'],
      [
        'Body::Appended { index } => self.on_appended(from, index)',
        'Body::Appended { first, index } => self.on_appended(from, first, index)',
      ],
      ['Body::Appended { index }', 'Body::Appended { first: append.after.index, index }'],
      [
        'follower: NodeId, index: usize) {',
        'follower: NodeId, first: usize, index: usize) {\nlet commit = self.commit;',
      ],
      [
        'progress.matched = progress.matched.max(index);',
        'if first <= progress.matched.max(commit) + 1 { $& }',
      ],
    ],
  },
  {
    name: 'tinyraft-panics-on-fragment',
    defect: 'a node panics if it cannot decode a message, as when a connection ends within one',
    origin: 'Hoverbear/old-raft-rs 33',
    design: lateDecoding,
    edits: [['debug!("cannot decode', 'panic!("cannot decode']],
  },
  {
    name: 'tinyraft-counts-unsynced',
    defect: 'a leader counts its own entries towards a quorum before it has synced them',
    origin: 'deventlab/d-engine 329',
    design: groupCommit,
    edits: [['matched.push(self.synced);', 'matched.push(self.storage.end().index);']],
  },
  {
    name: 'tinyraft-keeps-partial-record',
    defect: 'a failed write leaves a part of a record, so recovery drops all later entries',
    origin: 'timeplus-io/proton 1229',
    design: partialWrites,
    edits: [
      ['file.set_len(length)?;', ''],
      ['file.seek(io::SeekFrom::Start(length))?;', ''],
    ],
  },
  {
    name: 'tinyraft-unrecorded-own-vote',
    defect: 'a candidate counts its own vote without recording it, so it can also vote for a rival',
    origin: 'vesoft-inc/nebula 3415',
    design: rewrittenLog,
    edits: [
      [
        'self.vote_for(self.id, term)?;',
        'self.storage.save_vote(term, None)?;\nself.deadline = election_deadline();',
      ],
    ],
  },
]);
