/** Public bugs in framing, quotas, chunked snapshots and follower reads, rebuilt in tinyraft. */

import type { Edit } from '../edited.ts';
import { bugsInTinyraft } from '../tinyraft.ts';
import {
  addFields,
  addMessages,
  addMethods,
  beforeEachEvent,
  rewrittenLog,
  snapshots,
} from './tinyraft-features.ts';

const addConstants = (constants: string): Edit => [
  'const MAX_BATCH: usize = 64;',
  `$&\n${constants}`,
];

/** A message is a frame that begins with its length. The receiver collects frames in a buffer. */
const frames: readonly Edit[] = [
  ['BufRead, BufReader, Write};\nuse std::net::{Socket', 'Read, Write};\nuse std::net::{Socket'],
  [
    `let line = serde_json::to_string(&message)? + "\\n";
        stream.write_all(line.as_bytes())?;`,
    `let body = serde_json::to_vec(&message)?;
    let header = (body.len() as u32).to_be_bytes();
    stream.write_all(&[&header[..], &body].concat())?;`,
  ],
  ['fn receive(stream: TcpStream,', 'fn receive(mut stream: TcpStream,'],
  [
    `for line in BufReader::new(stream).lines() {
        let _ = events.send(Event::Message(serde_json::from_str(&line?)?));`,
    `let (mut buffer, mut part) = (Vec::new(), [0; 8192]);
    while let count @ 1.. = stream.read(&mut part)? {
      buffer.extend_from_slice(&part[..count]);
      let mut unread = &buffer[..];
      while let Some((header, rest)) = unread.split_first_chunk()
        && let Some((body, rest)) = rest.split_at_checked(u32::from_be_bytes(*header) as usize)
      {
        let _ = events.send(Event::Message(serde_json::from_slice(body)?));
        unread = rest;
      }
      buffer = unread.to_vec();`,
  ],
];

/** A node syncs its log before it counts or acknowledges entries, unless they are durable. */
export const syncedIndex: readonly Edit[] = [
  [
    'self.file.get_ref().sync_data()',
    `Ok(())
    }

    pub fn sync(&self) -> io::Result<()> {
      $&`,
  ],
  ['storage: Storage) -> Self {', '$&\nlet synced = storage.end().index;'],
  ...addFields('synced: usize,', 'synced,'),
  ['self.waiting.insert(index, client);', 'self.sync()?;\n$&'],
  ['self.storage.append(entries)?;', 'self.synced = self.synced.min(entries[0].index - 1);\n$&'],
  ['self.send(leader, Body::Appended { index });', 'self.sync()?;\n$&'],
  addMethods(`fn sync(&mut self) -> io::Result<()> {
      if self.synced < self.storage.end().index {
        self.storage.sync()?;
        self.synced = self.storage.end().index;
      }
      Ok(())
    }`),
];

/** A leader refuses requests while too many bytes of its own proposals are uncommitted. */
const proposalQuota: readonly Edit[] = [
  addConstants('const MAX_UNCOMMITTED_BYTES: usize = 64 * 1024;'),
  ...addFields('uncommitted: usize,', 'uncommitted: 0,'),
  ['self.role = Role::Leader { followers };', '$&\nself.uncommitted = 0;'],
  [
    'let (index, term) = (self.storage.end().index + 1, self.term());',
    `$&
    let size = encoded_size(&command);
    if self.uncommitted + size > MAX_UNCOMMITTED_BYTES {
      let _ = client.send(Reply::NotLeader(None));
      return Ok(());
    }
    self.uncommitted += size;`,
  ],
  [
    'if let Some(client) = self.waiting.remove(&self.commit) {',
    '$&\nself.uncommitted -= encoded_size(command);',
  ],
  [
    'fn election_deadline() -> Instant {',
    `fn encoded_size(value: &impl serde::Serialize) -> usize {
      serde_json::to_vec(value).map_or(0, |bytes| bytes.len())
    }

    $&`,
  ],
];

/**
 * A snapshot is sent in chunks, each after the previous one is confirmed and again after a timeout.
 * A follower collects them in memory, and reports a chunk that does not continue its own.
 */
const chunkedSnapshots: readonly Edit[] = [
  ...snapshots,
  addConstants('const CHUNKS: usize = 4;'),
  ...addFields('incoming: (Position, Vec<Vec<u8>>),', 'incoming: Default::default(),'),
  [
    'pub struct Node {',
    `struct Transfer {
      last: Position,
      bytes: Vec<u8>,
      next: usize,
      sent: Instant,
    }

    impl Transfer {
      fn new(snapshot: &Snapshot) -> Self {
        let bytes = serde_json::to_vec(snapshot).expect("a snapshot has only strings as keys");
        Self { last: snapshot.last, bytes, next: 0, sent: Instant::now() }
      }

      fn chunk(&mut self) -> Body {
        self.sent = Instant::now();
        let start = |number| self.bytes.len() * number / CHUNKS;
        let bytes = self.bytes[start(self.next)..start(self.next + 1)].to_vec();
        Body::Chunk { last: self.last, number: self.next, bytes }
      }
    }

    $&`,
  ],
  ['struct Progress {', '$&\ntransfer: Option<Transfer>,'],
  ['sent, matched: 0', '$&, transfer: None'],
  [
    'progress.snapshot_sent.take_if(',
    `if let Some(transfer) = &mut progress.transfer {
      let is_due = transfer.sent.elapsed() >= SNAPSHOT_TIMEOUT;
      self.peers.send(peer, term, if is_due { transfer.chunk() } else { Body::Heartbeat });
      continue;
    }
    $&`,
  ],
  ['Body::Snapshot(snapshot.clone())', 'progress.transfer.insert(Transfer::new(snapshot)).chunk()'],
  ['progress.snapshot_sent = None;', '$&\nprogress.transfer = None;'],
  ['Body::Heartbeat | ', '$&Body::Chunk { .. } | '],
  ...addMessages(
    `Chunk { last: Position, number: usize, bytes: Vec<u8> },
    ChunkReply { last: Position, number: usize, fits: bool },`,
    `Body::Chunk { last, number, bytes } => self.on_chunk(from, last, number, bytes)?,
    Body::ChunkReply { last, number, fits } => self.on_chunk_reply(from, last, number, fits),`,
  ),
  addMethods(`fn on_chunk(
      &mut self,
      leader: NodeId,
      last: Position,
      number: usize,
      bytes: Vec<u8>,
    ) -> io::Result<()> {
      self.follow(leader)?;
      if last.index <= self.commit {
        return Ok(self.send(leader, Body::Appended { index: last.index }));
      }
      if number == 0 {
        info!("receiving snapshot {}", last.index);
        self.incoming = (last, Vec::new());
      }
      let (expected, chunks) = &mut self.incoming;
      let fits = last == *expected && number <= chunks.len();
      if fits && number == chunks.len() {
        chunks.push(bytes);
      }
      if chunks.len() == CHUNKS {
        let snapshot = serde_json::from_slice(&std::mem::take(chunks).concat())?;
        return self.on_snapshot(leader, snapshot);
      }
      Ok(self.send(leader, Body::ChunkReply { last, number, fits }))
    }

    fn on_chunk_reply(&mut self, follower: NodeId, last: Position, number: usize, fits: bool) {
      let Some(Progress { transfer: Some(transfer), .. }) = self.progress(follower) else {
        return;
      };
      if (last, number) != (transfer.last, transfer.next) {
        return;
      }
      if fits {
        transfer.next += 1;
        let chunk = transfer.chunk();
        self.send(follower, chunk);
      } else {
        transfer.next = 0;
      }
    }`),
];

/**
 * Every node serves reads. It asks the leader for a read index, and repeats that request with the
 * same context. The leader queues each request under a new token, and the confirmation of a token
 * by a quorum releases that request and all earlier ones. A leader begins its term with a no-op.
 */
const followerReads: readonly Edit[] = [
  ['pub enum Command {', '$&\nNoop,'],
  ['Command::Get(key) => self.0', 'Command::Noop => None,\n$&'],
  addConstants(`const READ_RETRY: Duration = Duration::from_millis(300);
    const READ_ATTEMPTS: u32 = 8;`),
  [
    'pub struct Node {',
    `struct Read {
      command: Command,
      client: Sender<Reply>,
      index: Option<usize>,
      attempts: u32,
      next_attempt: Instant,
    }

    struct Unconfirmed {
      reader: NodeId,
      context: u64,
      token: u64,
      index: usize,
      confirmations: BTreeSet<NodeId>,
    }

    $&`,
  ],
  ...addFields(
    'reads: BTreeMap<u64, Read>,\nunconfirmed: Vec<Unconfirmed>,',
    'reads: BTreeMap::new(),\nunconfirmed: Vec::new(),',
  ),
  ...addMessages(
    `RequestReadIndex { context: u64 },
    ReadIndex { context: u64, index: usize },
    Ping { token: u64 },
    Pong { token: u64 },`,
    `Body::RequestReadIndex { context } => self.queue_read(from, context),
    Body::ReadIndex { context, index } => self.on_read_index(context, index),
    Body::Ping { token } => self.send(from, Body::Pong { token }),
    Body::Pong { token } => self.confirm(from, token),`,
  ),
  [
    'let leader = match self.role {',
    `if matches!(command, Command::Get(_)) && self.leader().is_some() {
      let read = Read { command, client, index: None, attempts: 0, next_attempt: Instant::now() };
      self.reads.insert(unique(), read);
      return Ok(());
    }
    $&`,
  ],
  [
    'Role::Leader { .. } => self.replicate(),',
    'Role::Leader { .. } => { self.replicate(); self.ping(); }',
  ],
  ['self.waiting.clear();', '$&\nself.unconfirmed.clear();'],
  beforeEachEvent('self.begin_term()?;\nself.request_read_indexes();\nself.answer_reads();'),
  [
    'fn election_deadline() -> Instant {',
    `fn unique() -> u64 {
      RandomState::new().hash_one(0)
    }

    $&`,
  ],
  addMethods(`fn leader(&self) -> Option<NodeId> {
      match self.role {
        Role::Leader { .. } => Some(self.id),
        Role::Follower { leader } => leader,
        Role::Candidate { .. } => None,
      }
    }

    fn begin_term(&mut self) -> io::Result<()> {
      if self.leader() == Some(self.id) && self.storage.end().log_term < self.term() {
        self.propose(Command::Noop, std::sync::mpsc::channel().0)?;
      }
      Ok(())
    }

    fn request_read_indexes(&mut self) {
      let (now, mut due) = (Instant::now(), Vec::new());
      for (&context, read) in self.reads.iter_mut().filter(|(_, read)| read.next_attempt <= now) {
        read.attempts += 1;
        read.next_attempt = now + READ_RETRY;
        due.extend(read.index.is_none().then_some(context));
      }
      for context in due {
        match self.leader() {
          Some(leader) if leader == self.id => self.queue_read(leader, context),
          Some(leader) => self.send(leader, Body::RequestReadIndex { context }),
          None => {}
        }
      }
    }

    fn queue_read(&mut self, reader: NodeId, context: u64) {
      if self.leader() != Some(self.id)
        || self.storage.position(self.commit).log_term < self.term()
        || self.unconfirmed.iter().any(|read| read.context == context)
      {
        return;
      }
      let token = unique();
      let (index, confirmations) = (self.commit, BTreeSet::new());
      self.unconfirmed.push(Unconfirmed { reader, context, token, index, confirmations });
      self.ping();
      self.confirm(self.id, token);
    }

    fn ping(&self) {
      if let Some(&Unconfirmed { token, .. }) = self.unconfirmed.last() {
        for peer in self.peers.ids() {
          self.send(peer, Body::Ping { token });
        }
      }
    }

    fn confirm(&mut self, node: NodeId, token: u64) {
      let Some(place) = self.unconfirmed.iter().position(|read| read.token == token) else {
        return;
      };
      self.unconfirmed[place].confirmations.insert(node);
      if self.unconfirmed[place].confirmations.len() < self.quorum() {
        return;
      }
      let released: Vec<_> = self.unconfirmed.drain(..=place).collect();
      for Unconfirmed { reader, context, index, .. } in released {
        if reader == self.id {
          self.on_read_index(context, index);
        } else {
          self.send(reader, Body::ReadIndex { context, index });
        }
      }
      // A follower learns the commit index from the next append.
      self.replicate();
    }

    fn on_read_index(&mut self, context: u64, index: usize) {
      if let Some(read) = self.reads.get_mut(&context) {
        read.index.get_or_insert(index);
      }
    }

    fn answer_reads(&mut self) {
      self.reads.retain(|_, read| {
        let reply = match read.index {
          Some(index) if index <= self.commit => Reply::Applied(self.store.apply(&read.command)),
          _ if read.attempts > READ_ATTEMPTS => Reply::NotLeader(None),
          _ => return true,
        };
        let _ = read.client.send(reply);
        false
      });
    }`),
];

export const tinyraftProtocolBugs = bugsInTinyraft('servers', [
  {
    name: 'tinyraft-keeps-synced-index',
    defect:
      'a truncation does not lower the synced index, so new entries are acknowledged unsynced',
    origin: 'redpanda-data/redpanda 2937',
    design: [...rewrittenLog, ...syncedIndex],
    edits: [['self.synced = self.synced.min(entries[0].index - 1);', '']],
  },
  {
    name: 'tinyraft-splits-header',
    defect: 'a read that ends within the header of a frame loses it, so the receiver waits forever',
    origin: 'dotnet/dotNext 186',
    design: [...rewrittenLog, ...frames],
    edits: [
      [
        'buffer = unread.to_vec();',
        'buffer = if unread.len() < size_of::<u32>() { Vec::new() } else { unread.to_vec() };',
      ],
    ],
  },
  {
    name: 'tinyraft-compacted-candidate',
    defect: 'a candidate whose whole log is compacted reports 0 as its last term, so it cannot win',
    origin: 'RedisLabs/raft 14',
    design: snapshots,
    edits: [
      [
        'self.send(peer, Body::RequestVote(self.storage.end()));',
        `let log_term = self.storage.after(0).last().map_or(0, |entry| entry.term);
        self.send(peer, Body::RequestVote(Position { log_term, ..self.storage.end() }));`,
      ],
    ],
  },
  {
    name: 'tinyraft-counts-stale-vote',
    defect: 'a candidate counts a vote from an earlier term',
    origin: 'andreev-io/little-raft 44',
    design: rewrittenLog,
    edits: [
      [
        '_ if is_stale => {}',
        'Body::Vote { granted: true } if is_stale => self.count_vote(from),\n$&',
      ],
    ],
  },
  {
    name: 'tinyraft-torn-tail',
    defect: 'a node cannot start if a crash has left an incomplete entry at the end of its log',
    origin: 'JDRaftKeeper/RaftKeeper 392',
    design: rewrittenLog,
    edits: [['_ => break,', '_ => return Err(io::Error::other("the log is corrupt")),']],
  },
  {
    name: 'tinyraft-reuses-read-context',
    defect:
      "a late confirmation of a read's context also confirms its retry and all reads before it",
    origin: 'etcd-io/etcd 20418',
    design: [...rewrittenLog, ...followerReads],
    edits: [['let token = unique();', 'let token = context;']],
  },
  {
    name: 'tinyraft-leaks-quota',
    defect:
      'a commit releases less quota than its proposal took, so the leader finally refuses all',
    origin: 'cockroachdb/cockroach 31689',
    design: [...rewrittenLog, ...proposalQuota],
    edits: [
      [
        'encoded_size(&command);',
        'encoded_size(&Entry { index, term, command: command.clone() });',
      ],
    ],
  },
  {
    name: 'tinyraft-unsynced-snapshot',
    defect: 'the file of a snapshot is renamed without a sync, and the log is then compacted',
    origin: 'hashicorp/raft 229',
    design: snapshots,
    edits: [
      [
        'replace(&self.dir, "snapshot.json", &serde_json::to_string(&snapshot)?)?;',
        `let temporary = self.dir.join("snapshot.tmp");
        fs::write(&temporary, serde_json::to_string(&snapshot)?)?;
        fs::rename(temporary, self.dir.join("snapshot.json"))?;
        File::open(&self.dir)?.sync_all()?;`,
      ],
    ],
  },
  {
    name: 'tinyraft-acks-whole-log',
    defect: 'a follower acknowledges its whole log, including entries that no message has matched',
    origin: 'etcd-io/etcd 1367',
    design: rewrittenLog,
    edits: [
      [
        'self.send(leader, Body::Appended { index });',
        'self.send(leader, Body::Appended { index: self.storage.end().index });',
      ],
    ],
  },
  {
    name: 'tinyraft-repeats-chunk',
    defect: 'a leader repeats a chunk of a snapshot forever if the follower lost the earlier ones',
    origin: 'databendlabs/openraft 1113',
    design: chunkedSnapshots,
    edits: [['transfer.next = 0;', '']],
  },
]);
