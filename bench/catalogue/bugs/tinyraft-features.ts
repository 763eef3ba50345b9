/** Public bugs of Raft implementations, in tinyraft with snapshots, pre-votes or faster reads. */

import type { Edit } from '../edited.ts';
import { bugsInTinyraft } from '../tinyraft.ts';

export const addFields = (declarations: string, values: string): Edit[] => [
  ['pub struct Node {', `$&\n${declarations}`],
  ['deadline: election_deadline(),', `$&\n${values}`],
];
export const addMessages = (variants: string, arms: string): Edit[] => [
  ['pub enum Body {', `$&\n${variants}`],
  ['_ if is_stale => {}', `$&\n${arms}`],
];
export const addMethods = (methods: string): Edit => [
  'fn term(&self) -> u64 {',
  `${methods}\n\n$&`,
];
/** The statement runs before the node waits for its next event. */
export const beforeEachEvent = (statement: string): Edit => [
  'let timeout = self.deadline',
  `${statement}\n$&`,
];

/** A start rewrites the log, because entries whose sync failed are readable but not durable. */
export const rewrittenLog: readonly Edit[] = [
  [
    'info!("recovered term',
    `let file = replace(dir, "log.jsonl", &lines(&log)?)?;
    $&`,
  ],
  [
    '/// Reads the log, and cuts',
    `fn lines(entries: &[Entry]) -> io::Result<String> {
      entries.iter().map(|entry| Ok(serde_json::to_string(entry)? + "\\n")).collect()
    }

    fn replace(dir: &Path, name: &str, text: &str) -> io::Result<File> {
      let temporary = dir.join(name).with_extension("tmp");
      let mut file = File::create(&temporary)?;
      file.write_all(text.as_bytes())?;
      file.sync_all()?;
      fs::rename(temporary, dir.join(name))?;
      File::open(dir)?.sync_all()?;
      Ok(file)
    }

    $&`,
  ],
];

/** A node undoes a failed write of its log and keeps running. A failed sync still ends it. */
export const survivedWrites: readonly Edit[] = [
  ['Read, Write};\nuse std::path', 'Read, Seek, Write};\nuse std::path'],
  [
    'entries: Vec<Entry>) -> io::Result<()> {',
    `entries: Vec<Entry>) -> io::Result<bool> {
    let file = self.file.get_mut();
    let length = file.stream_position()?;
    if let Err(error) = file.write_all(lines(&entries)?.as_bytes()) {
      info!("cannot write the log: {error}");
      file.set_len(length)?;
      file.seek(io::SeekFrom::Start(length))?;
      return Ok(false);
    }
    file.sync_data()?;`,
  ],
  ['writeln!(self.file, "{}", serde_json::to_string(&entry)?)?;', ''],
  ['self.file.flush()?;\n        self.file.get_ref().sync_data()', 'Ok(true)'],
  ['self.storage.append(vec![Entry {', 'let is_stored = $&'],
  [
    'self.waiting.insert(index, client);',
    `if !is_stored {
      return self.become_follower(term, None);
    }
    $&`,
  ],
  ['self.storage.append(entries)?;', 'if !self.storage.append(entries)? { return Ok(()); }'],
];

/** Each peer has a limited number of messages in flight, which includes the one being written. */
const sendWindow: readonly Edit[] = [
  ['use std::time::Duration;', '$&\nuse std::sync::{Arc, atomic::{AtomicUsize, Ordering}};'],
  ['SyncSender<Message>>,', '(SyncSender<Message>, Arc<AtomicUsize>)>,'],
  [
    'self.queues.insert(id, sender);',
    `let in_flight = Arc::new(AtomicUsize::new(0));
    self.queues.insert(id, (sender, in_flight.clone()));`,
  ],
  ['(address, first, &queue)', '(address, first, &queue, &in_flight)'],
  [
    'queue.try_iter().for_each(drop);',
    'in_flight.fetch_sub(1 + queue.try_iter().count(), Ordering::SeqCst);',
  ],
  [
    'let _ = self.queues[&to].try_send(Message { from, term, body });',
    `let (queue, in_flight) = &self.queues[&to];
    if in_flight.load(Ordering::SeqCst) < QUEUE_LENGTH {
      in_flight.fetch_add(1, Ordering::SeqCst);
      let _ = queue.try_send(Message { from, term, body });
    }`,
  ],
  ['rest: &Receiver<Message>', '$&, in_flight: &AtomicUsize'],
  ['stream.write_all(line.as_bytes())?;', '$&\nin_flight.fetch_sub(1, Ordering::SeqCst);'],
];

/** A leader does not send entries again that a follower has acknowledged. */
export const resumeAfterMatch: Edit = [
  'progress.sent = retry_after;',
  'progress.sent = retry_after.max(progress.matched);',
];

const replication = [...rewrittenLog, ...survivedWrites, ...sendWindow, resumeAfterMatch];

/** The log holds only the entries after the snapshot. The snapshot is always written first. */
const snapshotStorage: readonly Edit[] = [
  [
    '#[derive(Default)]\npub struct Store',
    '#[derive(Clone, Debug, Default, Serialize, Deserialize)]\npub struct Store',
  ],
  ['PartialEq, PartialOrd,', 'Default, $&'],
  [
    'pub struct Storage {',
    `#[derive(Clone, Debug, Default, Serialize, Deserialize)]
    pub struct Snapshot {
      pub last: Position,
      pub store: crate::kv::Store,
    }

    $&
      snapshot: Snapshot,`,
  ],
  [
    'let log = recover(&mut file)?;',
    `let snapshot: Snapshot = match fs::read(dir.join("snapshot.json")) {
      Ok(bytes) => serde_json::from_slice(&bytes)?,
      Err(error) if error.kind() == io::ErrorKind::NotFound => Snapshot::default(),
      Err(error) => return Err(error),
    };
    let mut log = recover(&mut file)?;
    trim(&mut log, snapshot.last);`,
  ],
  ['dir: dir.to_owned(),', '$&\nsnapshot,'],
  [
    `pub fn log(&self) -> &[Entry] {
        &self.log`,
    `pub fn snapshot(&self) -> &Snapshot {
      &self.snapshot
    }

    pub fn save_snapshot(&mut self, snapshot: Snapshot) -> io::Result<()> {
      replace(&self.dir, "snapshot.json", &serde_json::to_string(&snapshot)?)?;
      self.snapshot = snapshot;
      trim(&mut self.log, self.snapshot.last);
      self.file = BufWriter::new(replace(&self.dir, "log.jsonl", &lines(&self.log)?)?);
      Ok(())
    }

    pub fn after(&self, index: usize) -> &[Entry] {
      &self.log[count_up_to(&self.log, index)..]`,
  ],
  [
    `let index = index.min(self.log.len());
        let log_term = self.log[..index].last().map_or(0, |entry| entry.term);
        Position { log_term, index }`,
    `match self.log[..count_up_to(&self.log, index)].last() {
      Some(entry) => Position { log_term: entry.term, index: entry.index },
      None => self.snapshot.last,
    }`,
  ],
  ['self.position(self.log.len())', 'self.position(usize::MAX)'],
  [
    'self.log.truncate(entry.index - 1);',
    'self.log.truncate(count_up_to(&self.log, entry.index - 1));',
  ],
  ['log.truncate(entry.index - 1);', 'log.truncate(count_up_to(&log, entry.index - 1));'],
  [
    '/// Reads the log, and cuts',
    `fn count_up_to(log: &[Entry], index: usize) -> usize {
      log.partition_point(|entry| entry.index <= index)
    }

    /// Keeps the entries that continue a snapshot.
    fn trim(log: &mut Vec<Entry>, last: Position) {
      let conflicts = log.iter().any(|e| e.index == last.index && e.term != last.log_term);
      log.retain(|entry| !conflicts && entry.index > last.index);
    }

    $&`,
  ],
];

/** A follower gets only heartbeats while its snapshot is in flight, for at most a second. */
export const snapshots: readonly Edit[] = [
  ...rewrittenLog,
  ...snapshotStorage,
  ['use crate::storage::{Entry, Storage};', 'use crate::storage::{Entry, Snapshot, Storage};'],
  [
    'const MAX_BATCH: usize = 64;',
    `$&
    const SNAPSHOT_ENTRIES: usize = 200;
    const SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(1);`,
  ],
  ['storage: Storage) -> Self {', '$&\nlet Snapshot { last, store } = storage.snapshot().clone();'],
  ['store: Store::default(),', 'store,'],
  ['commit: 0,', 'commit: last.index,'],
  ['struct Progress {', '$&\nsnapshot_sent: Option<Instant>,'],
  ['sent, matched: 0', '$&, snapshot_sent: None'],
  ['&self.storage.log()[self.commit]', '&self.storage.after(self.commit)[0]'],
  ['&self.storage.log()[after.index..]', 'self.storage.after(after.index)'],
  ['let log = self.storage.log();', ''],
  [
    'log.get(new.index - 1).is_some_and(|e| e.term == new.term);',
    'self.storage.position(new.index) == Position { log_term: new.term, index: new.index };',
  ],
  [
    'let after = self.storage.position(progress.sent);',
    `progress.snapshot_sent.take_if(|sent| sent.elapsed() >= SNAPSHOT_TIMEOUT);
    if progress.snapshot_sent.is_some() {
      self.peers.send(peer, term, Body::Heartbeat);
      continue;
    }
    let snapshot = self.storage.snapshot();
    if progress.sent < snapshot.last.index {
      info!("sending snapshot {} to {peer}", snapshot.last.index);
      progress.sent = snapshot.last.index;
      progress.snapshot_sent = Some(Instant::now());
      self.peers.send(peer, term, Body::Snapshot(snapshot.clone()));
      continue;
    }
    $&`,
  ],
  [
    'progress.matched = progress.matched.max(index);',
    `$&
    if index >= progress.sent {
      progress.snapshot_sent = None;
    }`,
  ],
  ['progress.sent = retry_after;', 'if progress.snapshot_sent.is_none() { $& }'],
  ['Body::Append(_) if is_stale', 'Body::Heartbeat | Body::Snapshot(_) | $&'],
  ...addMessages(
    'Heartbeat,\nSnapshot(crate::storage::Snapshot),',
    `Body::Heartbeat => self.follow(from)?,
    Body::Snapshot(snapshot) => self.on_snapshot(from, snapshot)?,`,
  ),
  beforeEachEvent('self.compact()?;'),
  addMethods(`fn compact(&mut self) -> io::Result<()> {
      if self.commit < self.storage.snapshot().last.index + SNAPSHOT_ENTRIES {
        return Ok(());
      }
      let last = self.storage.position(self.commit);
      self.storage.save_snapshot(Snapshot { last, store: self.store.clone() })
    }

    fn follow(&mut self, leader: NodeId) -> io::Result<()> {
      self.deadline = election_deadline();
      self.become_follower(self.term(), Some(leader))
    }

    fn on_snapshot(&mut self, leader: NodeId, snapshot: Snapshot) -> io::Result<()> {
      self.follow(leader)?;
      let index = snapshot.last.index;
      if index > self.commit {
        self.store = snapshot.store.clone();
        self.commit = index;
        self.storage.save_snapshot(snapshot)?;
        info!("installed snapshot {index}");
      }
      self.send(leader, Body::Appended { index });
      Ok(())
    }`),
];

/** A node starts an election only if a quorum would vote for it. The poll changes no term. */
const preVote: readonly Edit[] = [
  ...addFields('pre_votes: BTreeSet<NodeId>,', 'pre_votes: BTreeSet::new(),'),
  ...addMessages(
    'RequestPreVote(Position),\nPreVote { proposed: u64 },',
    `Body::PreVote { proposed } => self.count_pre_vote(from, proposed)?,
    Body::RequestPreVote(_) => unreachable!(),`,
  ),
  ['_ => self.become_candidate()?,', '_ => self.poll()?,'],
  [
    'debug!("from {from} in term {term}: {body:?}");',
    `$&
    match body {
      Body::RequestPreVote(end) => return Ok(self.on_request_pre_vote(from, term, end)),
      Body::PreVote { proposed } if term > self.term() => {
        return self.count_pre_vote(from, proposed);
      }
      _ => {}
    }`,
  ],
  ['self.role = Role::Follower { leader };', '$&\nself.pre_votes.clear();'],
  ['self.storage.save_vote(term, Some(candidate))?;', '$&\nself.pre_votes.clear();'],
  addMethods(`fn poll(&mut self) -> io::Result<()> {
      self.become_follower(self.term(), None)?;
      self.deadline = election_deadline();
      let proposed = self.term() + 1;
      for peer in self.peers.ids() {
        self.peers.send(peer, proposed, Body::RequestPreVote(self.storage.end()));
      }
      self.pre_votes.insert(self.id);
      self.count_pre_vote(self.id, proposed)
    }

    fn on_request_pre_vote(&self, from: NodeId, proposed: u64, end: Position) {
      if proposed > self.term() && end >= self.storage.end() {
        self.peers.send(from, proposed, Body::PreVote { proposed });
      } else {
        self.send(from, Body::Vote { granted: false });
      }
    }

    fn count_pre_vote(&mut self, voter: NodeId, proposed: u64) -> io::Result<()> {
      if proposed == self.term() + 1 && !self.pre_votes.is_empty() {
        self.pre_votes.insert(voter);
        if self.pre_votes.len() >= self.quorum() {
          self.become_candidate()?;
        }
      }
      Ok(())
    }`),
];

/**
 * Reads bypass the log. A read waits until a quorum has served a later round of pings, and until
 * the leader has committed an entry of its term, for which it appends a no-op.
 */
const readIndex: readonly Edit[] = [
  ['pub enum Command {', '$&\nNoop,'],
  ['Command::Get(key) => self.0', 'Command::Noop => None,\n$&'],
  ...addFields(
    'round: u64,\nreads: Vec<(u64, Command, Sender<Reply>)>,',
    'round: 0,\nreads: Vec::new(),',
  ),
  ['struct Progress {', '$&\nround: u64,'],
  ['sent, matched: 0', '$&, round: 0'],
  ...addMessages(
    'Ping { round: u64 },\nPong { round: u64 },',
    `Body::Ping { round } => self.on_ping(from, round)?,
    Body::Pong { round } => self.on_pong(from, round),`,
  ),
  [
    'Role::Leader { .. } => return self.propose',
    `Role::Leader { .. } if matches!(command, Command::Get(_)) => {
      return Ok(self.read(command, client));
    }
    $&`,
  ],
  ['self.deadline = Instant::now() + HEARTBEAT;', '$&\nself.ping();'],
  [
    'self.waiting.clear();',
    `$&
    for (_, _, client) in self.reads.drain(..) {
      let _ = client.send(Reply::NotLeader(leader));
    }`,
  ],
  beforeEachEvent('self.begin_term()?;\nself.answer_reads();'),
  addMethods(`fn begin_term(&mut self) -> io::Result<()> {
      if matches!(self.role, Role::Leader { .. }) && self.storage.end().log_term < self.term() {
        self.propose(Command::Noop, std::sync::mpsc::channel().0)?;
      }
      Ok(())
    }

    fn read(&mut self, command: Command, client: Sender<Reply>) {
      self.ping();
      self.reads.push((self.round, command, client));
    }

    fn ping(&mut self) {
      self.round += 1;
      for peer in self.peers.ids() {
        self.send(peer, Body::Ping { round: self.round });
      }
    }

    fn on_ping(&mut self, leader: NodeId, round: u64) -> io::Result<()> {
      self.become_follower(self.term(), Some(leader))?;
      self.deadline = election_deadline();
      self.send(leader, Body::Pong { round });
      Ok(())
    }

    fn on_pong(&mut self, follower: NodeId, round: u64) {
      if let Some(progress) = self.progress(follower) {
        progress.round = progress.round.max(round);
      }
    }

    fn confirmed_round(&self) -> u64 {
      let Role::Leader { followers } = &self.role else {
        return 0;
      };
      let mut rounds: Vec<_> = followers.values().map(|peer| peer.round).collect();
      rounds.push(self.round);
      rounds.sort_unstable();
      rounds[rounds.len() - self.quorum()]
    }

    fn answer_reads(&mut self) {
      if self.storage.position(self.commit).log_term < self.term() { return; }
      let confirmed = self.confirmed_round();
      for (_, command, client) in self.reads.extract_if(.., |read| read.0 <= confirmed) {
        let _ = client.send(Reply::Applied(self.store.apply(&command)));
      }
    }`),
];

/**
 * A read needs no round of its own for 450 ms after a confirmed round began, because a node ignores
 * candidates for 500 ms after a ping or a start. A leader also checks its quorum every 250 ms. No
 * lease is correct if clocks jump, so the adapter excludes that fault.
 */
const lease: readonly Edit[] = [
  ['maxValueSize: 1024', '$&\nexcludeFaults: [clock]'],
  [
    'const MAX_BATCH: usize = 64;',
    `$&
    const ELECTION_TIMEOUT: Duration = Duration::from_millis(ELECTION_TIMEOUT_MS);
    const LEASE: Duration = Duration::from_millis(450);`,
  ],
  ...addFields(
    'rounds: BTreeMap<u64, Instant>,\npinged: Instant,\nnext_check: Instant,',
    'rounds: BTreeMap::new(),\npinged: Instant::now(),\nnext_check: Instant::now(),',
  ),
  [
    'self.round += 1;',
    `$&
    self.rounds.insert(self.round, Instant::now());
    self.rounds.retain(|_, began| began.elapsed() < ELECTION_TIMEOUT);`,
  ],
  ['self.send(leader, Body::Pong { round });', 'self.pinged = Instant::now();\n$&'],
  [
    'debug!("from {from} in term {term}: {body:?}");',
    `$&
    if matches!(body, Body::RequestVote(_)) && self.pinged.elapsed() < ELECTION_TIMEOUT {
      return Ok(());
    }`,
  ],
  [
    'self.role = Role::Leader { followers };',
    '$&\nself.next_check = Instant::now() + ELECTION_TIMEOUT;',
  ],
  [
    'fn read(&mut self, command: Command, client: Sender<Reply>) {',
    `$&
    if self.is_confirmed_within(LEASE) {
      return self.reads.push((0, command, client));
    }`,
  ],
  beforeEachEvent('self.check_quorum()?;'),
  addMethods(`fn is_confirmed_within(&self, period: Duration) -> bool {
      self.rounds.get(&self.confirmed_round()).is_some_and(|began| began.elapsed() < period)
    }

    fn check_quorum(&mut self) -> io::Result<()> {
      if matches!(self.role, Role::Leader { .. }) && Instant::now() >= self.next_check {
        self.next_check = Instant::now() + ELECTION_TIMEOUT / 2;
        if !self.is_confirmed_within(ELECTION_TIMEOUT) {
          self.become_follower(self.term(), None)?;
        }
      }
      Ok(())
    }`),
];

export const polledReads = [...rewrittenLog, ...preVote, ...readIndex];
const leasedReads = [...rewrittenLog, ...readIndex, ...lease];

export const tinyraftFeatureBugs = bugsInTinyraft('servers', [
  {
    name: 'tinyraft-snapshot-drops-suffix',
    defect: 'a follower that installs a snapshot of a prefix of its log drops the later entries',
    origin: 'camunda/camunda 6092',
    design: snapshots,
    edits: [
      ['pub fn after(&self', 'pub fn reset(&mut self) { self.log.clear(); }\n\n$&'],
      ['self.storage.save_snapshot(snapshot)?;', 'self.storage.reset();\n$&'],
    ],
  },
  {
    name: 'tinyraft-outlives-failed-sync',
    defect: 'the log stays in use after a failed sync, so later entries follow lost pages',
    origin: 'rostamlabs/rostam 94',
    design: replication,
    edits: [
      [
        'file.sync_data()?;',
        `if let Err(error) = file.sync_data() {
          info!("cannot sync the log: {error}");
          return Ok(false);
        }`,
      ],
    ],
  },
  {
    name: 'tinyraft-drops-stale-pre-vote',
    defect: 'pre-votes between nodes in different terms are dropped as stale, so neither can win',
    origin: 'etcd-io/etcd 8243',
    design: polledReads,
    edits: [
      [
        'if proposed > self.term() && end',
        `if proposed < self.term() {
          return;
        }
        $&`,
      ],
      ['self.peers.send(from, proposed, Body::PreVote', 'self.send(from, Body::PreVote'],
    ],
  },
  {
    name: 'tinyraft-keeps-match-index',
    defect: "a leader keeps its followers' match indexes from an earlier term of office",
    origin: 'atomix/copycat 29',
    design: replication,
    edits: [
      ...addFields('matched: BTreeMap<NodeId, usize>,', 'matched: BTreeMap::new(),'),
      ['sent, matched: 0', 'sent, matched: self.matched.get(&peer).copied().unwrap_or(0)'],
      [
        'progress.matched = progress.matched.max(index);',
        `$&
        let matched = progress.matched;
        self.matched.insert(follower, matched);`,
      ],
    ],
  },
  {
    name: 'tinyraft-lease-until-check',
    defect: 'a lease lasts until the periodic check of the quorum, by when another node can lead',
    origin: 'sofastack/sofa-jraft 34',
    design: leasedReads,
    edits: [['self.is_confirmed_within(LEASE)', 'self.confirmed_round() > 0']],
  },
  {
    name: 'tinyraft-leaks-send-window',
    defect: "a failed send keeps its place in the peer's window, which finally admits no message",
    origin: 'matrixarkai/TemporalStore 114',
    design: replication,
    edits: [['1 + queue.try_iter().count()', 'queue.try_iter().count()']],
  },
  {
    name: 'tinyraft-awaits-lost-snapshot',
    defect: 'a leader waits forever for the acknowledgement of a snapshot that was lost',
    origin: 'dgraph-io/dgraph 2707',
    design: snapshots,
    edits: [['progress.snapshot_sent.take_if(|sent| sent.elapsed() >= SNAPSHOT_TIMEOUT);', '']],
  },
  {
    name: 'tinyraft-commits-old-term',
    defect: 'a leader commits entries of earlier terms by counting their replicas',
    origin: 'nats-io/nats-server 7955',
    design: replication,
    edits: [['replicated.log_term == self.term()', 'replicated.index > self.commit']],
  },
  {
    name: 'tinyraft-log-before-snapshot',
    defect: 'a start keeps a log that ends before the snapshot, so the node refuses every append',
    origin: 'camunda/camunda 4587',
    design: snapshots,
    edits: [
      [
        'trim(&mut log, snapshot.last);',
        'if log.iter().any(|entry| entry.index == snapshot.last.index) { $& }',
      ],
    ],
  },
  {
    name: 'tinyraft-reads-before-commit',
    defect: 'a new leader answers reads before it has committed an entry of its term',
    origin: 'etcd-io/etcd 7331',
    design: polledReads,
    edits: [['if self.storage.position(self.commit).log_term < self.term() { return; }', '']],
  },
]);
