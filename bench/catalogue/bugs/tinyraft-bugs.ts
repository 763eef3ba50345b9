/** Public bugs of Raft implementations, rebuilt in tinyraft. They are no longer held out. */

import type { Edit } from '../edited.ts';
import { bugsInTinyraft } from '../tinyraft.ts';

/** `Storage::append` and `recover` drop the entries that a new one replaces. */
const replacesOnlyIf = (condition: (log: string) => string): Edit[] =>
  ['self.log', 'log'].map((log) => [
    ` ${log}.truncate(entry.index - 1);`,
    ` if ${condition(log)} {$& }`,
  ]);

/** Nodes ignore candidates while they have a leader, and a leader without a quorum steps down. */
const stickyLeader: readonly Edit[] = [
  ['    matched: usize,', '$&\n    heard: Instant,'],
  ['Progress { sent, matched: 0 }', 'Progress { sent, matched: 0, heard: Instant::now() }'],
  ['    deadline: Instant,', '$&\n    leader_heard: Instant,'],
  ['deadline: election_deadline(),', '$&\n            leader_heard: Instant::now(),'],
  ['Some(leader))?;', '$&\n        self.leader_heard = Instant::now();'],
  [
    'Role::Leader { .. } => self.replicate(),',
    `Role::Leader { .. } if !self.hears_quorum() => self.become_follower(self.term(), None)?,
                    $&`,
  ],
  [
    'debug!("from {from} in term {term}: {body:?}");',
    `$&
        if matches!(body, Body::RequestVote(_)) && self.has_leader() {
            return Ok(());
        }
        if let Some(progress) = self.progress(from) {
            progress.heard = Instant::now();
        }`,
  ],
  [
    'fn quorum(&self) -> usize {',
    `fn has_leader(&self) -> bool {
        let is_recent = self.leader_heard.elapsed() < Duration::from_millis(ELECTION_TIMEOUT_MS);
        match self.role {
            Role::Leader { .. } => self.hears_quorum(),
            Role::Follower { leader } => leader.is_some() && is_recent,
            Role::Candidate { .. } => false,
        }
    }

    fn hears_quorum(&self) -> bool {
        let Role::Leader { followers } = &self.role else {
            return false;
        };
        let limit = Duration::from_millis(2 * ELECTION_TIMEOUT_MS);
        followers.values().filter(|peer| peer.heard.elapsed() < limit).count() + 1 >= self.quorum()
    }

    $&`,
  ],
];

/** A new leader opens a new connection to each follower. */
const streamPerTerm: readonly Edit[] = [
  ['for first in &queue {', 'let mut replication = Replication::default();\n            $&'],
  ['(address, first, &queue)', '(address, first, &queue, &mut replication)'],
  [
    'fn connect_and_send(to: SocketAddr, first: Message, rest: &Receiver<Message>) -> io::Result<()> {\n    let mut stream',
    `#[derive(Default)]
struct Replication {
    term: u64,
}

fn connect(to: SocketAddr) -> io::Result<TcpStream> {
    let stream`,
  ],
  [
    'for message in iter::once(first).chain(rest) {',
    `Ok(stream)
}

fn connect_and_send(
    to: SocketAddr,
    first: Message,
    rest: &Receiver<Message>,
    replication: &mut Replication,
) -> io::Result<()> {
    let mut connection = None;
    $&
        let is_append = matches!(message.body, Body::Append(_));
        if is_append && message.term > replication.term {
            replication.term = message.term;
            connection = Some(connect(to)?);
        }
        let stream = match &mut connection {
            Some(stream) => stream,
            closed => closed.insert(connect(to)?),
        };`,
  ],
];

const entrySize: Edit = [
  'pub struct Storage {',
  `impl Entry {
    pub fn size(&self) -> usize {
        serde_json::to_vec(self).map_or(0, |bytes| bytes.len())
    }
}

$&`,
];

const batch = 'let entries = unsent[..unsent.len().min(MAX_BATCH)].to_vec();';

/** A message has about as many bytes as the largest value, and its entries count by position. */
export const sizedBatches: readonly Edit[] = [
  entrySize,
  ['const MAX_BATCH: usize = 64;', '$&\nconst MAX_BATCH_BYTES: usize = 1024;'],
  [
    batch,
    `let (mut entries, mut bytes) = (Vec::new(), 0);
            for entry in unsent.iter().take(MAX_BATCH) {
                if !entries.is_empty() && bytes + entry.size() > MAX_BATCH_BYTES {
                    break; // full
                }
                bytes += entry.size();
                entries.push(entry.clone());
            }`,
  ],
  ['leader: NodeId, append: Append', 'leader: NodeId, mut append: Append'],
  [
    'let index = append.after.index + append.entries.len();',
    `for (entry, index) in append.entries.iter_mut().zip(append.after.index + 1..) {
            entry.index = index;
        }
        $&`,
  ],
];

/** A truncation is a durable step of its own: a line with the number of entries that remain. */
export const separateTruncation: readonly Edit[] = [
  [
    '/// The file only grows:',
    `pub fn truncate(&mut self, length: usize) -> io::Result<()> {
        if length >= self.log.len() {
            return Ok(());
        }
        writeln!(self.file, "{length}")?;
        self.log.truncate(length);
        self.file.flush()?;
        self.file.get_ref().sync_data()
    }

    $&`,
  ],
  [
    'match serde_json::from_slice::<Entry>(line) {',
    `if let (Ok(length), true) = (serde_json::from_slice(line), line.ends_with(b"\\n")) {
            log.truncate(length);
            intact += line.len() as u64;
            continue;
        }
        $&`,
  ],
  [
    'self.storage.append(entries)?;',
    'self.storage.truncate(entries[0].index - 1)?;\n            $&',
  ],
];

/** Nodes send and apply entries through a cache of the newest, as large as the largest value. */
const entryCache: readonly Edit[] = [
  entrySize,
  ['use std::fs::{self, File};', 'use std::collections::VecDeque;\n$&'],
  ['pub struct Storage {', 'const CACHE_BYTES: usize = 1024;\n\n$&\n    cache: VecDeque<Entry>,'],
  ['dir: dir.to_owned(),', '$&\n            cache: VecDeque::new(),'],
  [
    'pub fn end(&self) -> Position {',
    `pub fn entry(&self, index: usize) -> &Entry {
        let cached = self.cache.iter().find(|entry| entry.index == index);
        cached.unwrap_or(&self.log[index - 1])
    }

    fn add_to_cache(&mut self, entries: &[Entry]) {
        let first = entries[0].index;
        if entries.iter().map(Entry::size).sum::<usize>() > CACHE_BYTES {
            self.cache.retain(|entry| entry.index < first); // too large
            return;
        }
        self.cache.retain(|entry| entry.index < first);
        if self.cache.back().is_some_and(|last| last.index + 1 != first) {
            self.cache.clear();
        }
        self.cache.extend(entries.iter().cloned());
        let mut bytes: usize = self.cache.iter().map(Entry::size).sum();
        while bytes > CACHE_BYTES {
            bytes -= self.cache.pop_front().map_or(0, |entry| entry.size());
        }
    }

    $&`,
  ],
  ['for entry in entries {', 'self.add_to_cache(&entries);\n        $&'],
  ['&self.storage.log()[self.commit].command', '&self.storage.entry(self.commit + 1).command'],
  [
    batch,
    `let indexes = unsent.iter().take(MAX_BATCH).map(|entry| entry.index);
            let entries: Vec<_> = indexes.map(|index| self.storage.entry(index).clone()).collect();`,
  ],
];

/** Each line has a checksum that continues the one before, and a conflict shortens the file. */
const chainedChecksums: readonly Edit[] = [
  [
    'pub struct Storage {',
    `/// The length of the file, and the checksum, after an entry.
#[derive(Clone, Copy, Default)]
struct Mark {
    length: u64,
    checksum: u64,
}

fn chained(checksum: u64, bytes: &[u8]) -> u64 {
    let step = |sum: u64, &byte| (sum ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3);
    bytes.iter().fold(checksum, step)
}

$&
    marks: Vec<Mark>,
    tail: Mark,`,
  ],
  ['let log = recover(&mut file)?;', 'let (log, marks) = recover(&mut file)?;'],
  [
    'dir: dir.to_owned(),',
    '$&\n            tail: marks.last().copied().unwrap_or_default(),\n            marks,',
  ],
  ['The file only grows: an entry', 'An entry'],
  [
    'writeln!(self.file, "{}", serde_json::to_string(&entry)?)?;',
    `if entry.index <= self.marks.len() {
                self.marks.truncate(entry.index - 1);
                let kept = self.marks.last().copied().unwrap_or_default();
                self.file.get_ref().set_len(kept.length)?;
                self.file.get_ref().sync_all()?;
                self.tail = kept;
            }
            let json = serde_json::to_string(&entry)? + "\\n";
            self.tail.checksum = chained(self.tail.checksum, json.as_bytes());
            let line = format!("{:016x} {json}", self.tail.checksum);
            self.file.write_all(line.as_bytes())?;
            self.tail.length += line.len() as u64;
            self.marks.push(self.tail);`,
  ],
  ['-> io::Result<Vec<Entry>> {', '-> io::Result<(Vec<Entry>, Vec<Mark>)> {'],
  ['= (Vec::new(), 0);', '$&\n    let (mut marks, mut checksum) = (Vec::new(), 0);'],
  [
    'match serde_json::from_slice::<Entry>(line) {',
    `let Some((head, json)) = line.split_at_checked(17) else {
            break;
        };
        checksum = chained(checksum, json);
        if head != format!("{checksum:016x} ").as_bytes() {
            break;
        }
        match serde_json::from_slice::<Entry>(json) {`,
  ],
  [
    'intact += line.len() as u64;',
    '$&\n                marks.push(Mark { length: intact, checksum });',
  ],
  ['Ok(log)', 'Ok((log, marks))'],
];

export const tinyraftBugs = bugsInTinyraft('servers', [
  {
    name: 'tinyraft-keeps-last-entry',
    defect: 'storage appends an entry after the last one instead of replacing that one',
    origin: 'qdrant/qdrant 2508',
    edits: replacesOnlyIf((log) => `entry.index < ${log}.len()`),
  },
  {
    name: 'tinyraft-abandons-follower',
    defect: 'a leader never replicates to a node that it could not connect to when it was elected',
    origin: 'databendlabs/openraft 525',
    design: [...stickyLeader, ...streamPerTerm],
    edits: [
      ['struct Replication {', '$&\n    is_open: bool,'],
      [
        'connection = Some(connect(to)?);',
        `replication.is_open = false;
            $&
            replication.is_open = true;
        }
        if is_append && !replication.is_open {
            continue;`,
      ],
    ],
  },
  {
    name: 'tinyraft-skips-large-entry',
    defect: 'a leader skips an entry that does not fit into a message, and adds a later one',
    origin: 'logcabin/logcabin 160',
    design: sizedBatches,
    edits: [['break; // full', 'continue;']],
  },
  {
    name: 'tinyraft-rewrites-matching-entries',
    defect:
      'a follower deletes matching entries before it writes them again, so a crash loses them',
    origin: 'databendlabs/databend 3914',
    design: separateTruncation,
    edits: [
      [
        '// A delayed message must not remove the entries that came after it.',
        // The condition keeps out another defect: a late append that shortens the log.
        `if index >= self.storage.end().index {
            self.storage.truncate(append.after.index)?;
        }
        $&`,
      ],
    ],
  },
  {
    name: 'tinyraft-deposed-leader-truncates',
    defect: 'a leader that is deposed before its first entry cuts its log back to its commit index',
    origin: 'microsoft/CCF 5674',
    design: separateTruncation,
    edits: [
      [
        'fn become_follower(&mut self, term: u64, leader: Option<NodeId>) -> io::Result<()> {',
        `$&
        if matches!(self.role, Role::Leader { .. }) && self.storage.end().log_term < self.term() {
            self.storage.truncate(self.commit)?;
        }`,
      ],
    ],
  },
  {
    name: 'tinyraft-keeps-first-entry',
    defect: 'storage cannot remove a conflicting entry at the beginning of the log',
    origin: 'atomix/atomix 553',
    edits: replacesOnlyIf(() => 'entry.index > 1'),
  },
  {
    name: 'tinyraft-stale-cache',
    defect: 'a cache keeps replaced entries if the new ones start before it and do not fit',
    origin: 'cockroachdb/cockroach 63302',
    design: entryCache,
    edits: [
      [
        'self.cache.retain(|entry| entry.index < first); // too large',
        `if let Some(position) = self.cache.iter().position(|entry| entry.index == first) {
                self.cache.truncate(position);
            }`,
      ],
    ],
  },
  {
    name: 'tinyraft-stale-checksum',
    defect: 'a truncation keeps the old running checksum, so recovery drops all later entries',
    origin: 'qdrant/wal 38',
    design: chainedChecksums,
    edits: [['self.tail = kept;', 'self.tail.length = kept.length;']],
  },
  {
    name: 'tinyraft-blocking-send',
    defect: "sending waits for the peer on Raft's thread, so one silent node stalls the others",
    origin: 'redpanda-data/redpanda-operator 1489',
    edits: [
      ['const QUEUE_LENGTH: usize = 256;', 'const QUEUE_LENGTH: usize = 0;'],
      ['/// Never blocks: a message to a peer with a full queue is dropped.\n    ', ''],
      ['.try_send(', '.send('],
      // As in a remote call, the peer confirms each message.
      ['stream.set_nodelay(true)?;', '$&\n    stream.set_read_timeout(Some(TIMEOUT))?;'],
      [
        'stream.write_all(line.as_bytes())?;',
        '$&\n        io::Read::read_exact(&mut stream, &mut [0])?;',
      ],
      ['BufReader::new(stream).lines() {', 'BufReader::new(&stream).lines() {'],
      ['serde_json::from_str(&line?)?));', '$&\n        (&stream).write_all(b".")?;'],
    ],
  },
  {
    name: 'tinyraft-blocking-write',
    defect: 'sending waits for a write without a timeout, so a peer that reads nothing stalls all',
    origin: 'a variant of redpanda-data/redpanda-operator 1489',
    edits: [
      ['const QUEUE_LENGTH: usize = 256;', 'const QUEUE_LENGTH: usize = 0;'],
      ['/// Never blocks: a message to a peer with a full queue is dropped.\n    ', ''],
      ['.try_send(', '.send('],
      ['connect_timeout(&to, TIMEOUT)', 'connect_timeout(&to, TIMEOUT / 200)'],
      ['stream.set_write_timeout(Some(TIMEOUT))?;', ''],
    ],
  },
  {
    name: 'tinyraft-torn-vote',
    defect: 'the term and vote are rewritten in place, and a torn file counts as term 0',
    origin: 'ClickHouse/ClickHouse 111454',
    edits: [
      [
        'let temporary = self.dir.join("vote.tmp");\n        let mut file = File::create(&temporary)?;',
        'let mut file = File::create(self.dir.join("vote.json"))?;',
      ],
      ['fs::rename(temporary, self.dir.join("vote.json"))?;', ''],
      ['serde_json::from_slice(&bytes)?', 'serde_json::from_slice(&bytes).unwrap_or_default()'],
    ],
  },
]);
