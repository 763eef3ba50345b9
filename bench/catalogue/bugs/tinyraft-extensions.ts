/** Public bugs of Raft implementations, most of them in features that are added to tinyraft. */

import type { Edit } from '../edited.ts';
import { bugsInTinyraft } from '../tinyraft.ts';

const writeEntry = 'writeln!(self.file, "{}", serde_json::to_string(&entry)?)?;';
const followerAppend = 'self.storage.append(entries)?;';
const leaderAppend = `self.storage.append(vec![Entry {
            index,
            term,
            command,
        }])?;`;

/** A large value has a file of its own, which is durable before the log refers to it. */
const valueFiles: readonly Edit[] = [
  [
    '    pub command: Command,',
    '$&\n    #[serde(default, skip_serializing_if = "std::ops::Not::not")]\n    pub has_file: bool,',
  ],
  [
    '            command,\n        }]',
    '            command,\n            has_file: false,\n        }]',
  ],
  [
    'pub struct Storage {',
    `const LARGE_VALUE_BYTES: usize = 256;

fn value_path(dir: &Path, entry: &Entry) -> PathBuf {
    dir.join("values").join(format!("{}.{}", entry.index, entry.term))
}

/// Returns the entry as the log stores it.
fn store_value(dir: &Path, entry: &Entry) -> io::Result<Entry> {
    let mut stored = entry.clone();
    if let Command::Put(_, value) = &mut stored.command
        && value.len() >= LARGE_VALUE_BYTES
    {
        let mut file = File::create(value_path(dir, entry))?;
        file.write_all(std::mem::take(value).as_bytes())?;
        file.sync_all()?;
        File::open(dir.join("values"))?.sync_all()?;
        stored.has_file = true;
    }
    Ok(stored)
}

fn load_values(dir: &Path, log: &mut [Entry]) -> io::Result<()> {
    for entry in log.iter_mut().filter(|entry| entry.has_file) {
        let path = value_path(dir, entry);
        if let Command::Put(_, value) = &mut entry.command {
            *value = fs::read_to_string(path)?;
        }
        entry.has_file = false;
    }
    Ok(())
}

$&`,
  ],
  [
    'let log = recover(&mut file)?;',
    `let mut log = recover(&mut file)?;
        fs::create_dir_all(dir.join("values"))?;
        load_values(dir, &mut log)?;`,
  ],
  [
    writeEntry,
    `let stored = store_value(&self.dir, &entry)?;
            writeln!(self.file, "{}", serde_json::to_string(&stored)?)?;`,
  ],
];

const removeSegments = 'self.remove_segments_after(length)?;';
const shortenSegment = 'self.shorten_segment(length)?;';

/** The log is a series of files, each with a header. The last is never full. */
export const segments: readonly Edit[] = [
  ['BufWriter, Read, Write}', 'BufWriter, Read, Seek, SeekFrom, Write}'],
  [
    'pub struct Storage {',
    `const SEGMENT_ENTRIES: usize = 32;
const HEADER: &[u8] = b"tinyraft segment, version 1\\n";

fn segment_path(dir: &Path, number: usize) -> PathBuf {
    dir.join(format!("segment.{number}"))
}

fn has_header(dir: &Path, number: usize) -> io::Result<bool> {
    Ok(fs::read(segment_path(dir, number))?.starts_with(HEADER))
}

/// Creates the segment if necessary.
fn open_segment(dir: &Path, number: usize) -> io::Result<File> {
    let path = segment_path(dir, number);
    let mut file = File::options().read(true).append(true).create(true).open(path)?;
    if !has_header(dir, number)? {
        file.set_len(0)?;
        file.write_all(HEADER)?;
        file.sync_all()?;
        File::open(dir)?.sync_all()?;
    }
    file.seek(SeekFrom::Start(HEADER.len() as u64))?;
    Ok(file)
}

fn load_segments(dir: &Path) -> io::Result<Vec<Entry>> {
    let mut numbers = Vec::<usize>::new();
    for item in fs::read_dir(dir)? {
        let name = item?.file_name();
        let suffix = name.to_str().and_then(|name| name.strip_prefix("segment."));
        numbers.extend(suffix.and_then(|number| number.parse::<usize>().ok()));
    }
    numbers.sort_unstable();
    let mut log = Vec::new();
    for &number in &numbers {
        let is_last = numbers.last() == Some(&number);
        if number * SEGMENT_ENTRIES != log.len() {
            return Err(io::Error::other(format!("the log has a gap before segment {number}")));
        }
        if !is_last && !has_header(dir, number)? {
            return Err(io::Error::other(format!("segment {number} has an unknown version")));
        }
        log.extend(recover(&mut open_segment(dir, number)?, is_last)?);
    }
    Ok(log)
}

$&`,
  ],
  [
    `let mut file = File::options()
            .read(true)
            .append(true)
            .create(true)
            .open(dir.join("log.jsonl"))?;
        let log = recover(&mut file)?;`,
    `let log = load_segments(dir)?;
        let file = open_segment(dir, log.len() / SEGMENT_ENTRIES)?;`,
  ],
  [
    '/// The file only grows: an entry',
    `fn truncate(&mut self, length: usize) -> io::Result<()> {
        ${removeSegments}
        ${shortenSegment}
        self.log.truncate(length);
        Ok(())
    }

    fn remove_segments_after(&self, length: usize) -> io::Result<()> {
        for number in (length / SEGMENT_ENTRIES + 1..=self.log.len() / SEGMENT_ENTRIES).rev() {
            fs::remove_file(segment_path(&self.dir, number))?;
            File::open(&self.dir)?.sync_all()?;
        }
        Ok(())
    }

    fn shorten_segment(&mut self, length: usize) -> io::Result<()> {
        let number = length / SEGMENT_ENTRIES;
        let mut bytes = HEADER.len();
        for entry in &self.log[number * SEGMENT_ENTRIES..length] {
            bytes += serde_json::to_vec(entry)?.len() + 1;
        }
        let file = open_segment(&self.dir, number)?;
        file.set_len(bytes as u64)?;
        file.sync_all()?;
        self.file = BufWriter::new(file);
        Ok(())
    }

    /// An entry`,
  ],
  [
    writeEntry,
    `if entry.index <= self.log.len() {
                self.truncate(entry.index - 1)?;
            }
            $&`,
  ],
  [
    'self.log.push(entry);',
    `$&
            if self.log.len().is_multiple_of(SEGMENT_ENTRIES) {
                self.file.flush()?;
                self.file.get_ref().sync_data()?;
                let number = self.log.len() / SEGMENT_ENTRIES;
                self.file = BufWriter::new(open_segment(&self.dir, number)?);
            }`,
  ],
  ['fn recover(file: &mut File)', 'fn recover(file: &mut File, is_last: bool)'],
  ['= (Vec::new(), 0);', '= (Vec::new(), HEADER.len() as u64);'],
  ['file.set_len(intact)?;', 'if !is_last {\n        return Ok(log);\n    }\n    $&'],
];

const rollBackIndex = 'self.indexed = self.log.len(); // roll back';
const stepDown = 'return self.become_follower(term, None);';

/**
 * A node survives a failed append, and acknowledges nothing until it has cut that write off.
 * Storage refuses entries that do not continue its index, and a leader steps down.
 */
const survivesWriteErrors: readonly Edit[] = [
  [
    '    log: Vec<Entry>,',
    '$&\n    indexed: usize,\n    /// The length of the file before a failed write.\n    torn_at: Option<u64>,',
  ],
  ['dir: dir.to_owned(),', '$&\n            indexed: log.len(),\n            torn_at: None,'],
  [
    '/// The file only grows: an entry',
    `pub fn repair(&mut self) -> io::Result<()> {
        if let Some(length) = self.torn_at {
            self.file.get_ref().set_len(length)?;
            self.file.get_ref().sync_all()?;
            self.torn_at = None;
        }
        Ok(())
    }

    fn write(&mut self, entries: &[Entry]) -> io::Result<()> {
        let mut lines = String::new();
        for entry in entries {
            lines += &(serde_json::to_string(entry)? + "\\n");
        }
        let file = self.file.get_mut();
        self.torn_at = Some(file.metadata()?.len());
        file.write_all(lines.as_bytes())?;
        file.sync_data()?;
        self.torn_at = None;
        Ok(())
    }

    /// An entry`,
  ],
  [
    `for entry in entries {\n            ${writeEntry}`,
    `self.repair()?;
        let first = entries[0].index;
        if first > self.log.len() && first != self.indexed + 1 {
            return Err(io::Error::other(format!("entry {first} is out of order")));
        }
        self.indexed = first - 1 + entries.len();
        if let Err(error) = self.write(&entries) {
            ${rollBackIndex}
            return Err(error);
        }
        for entry in entries {`,
  ],
  ['self.file.flush()?;\n        self.file.get_ref().sync_data()', 'Ok(())'],
  [
    leaderAppend,
    `let entry = Entry { index, term, command };
        if let Err(error) = self.storage.append(vec![entry]) {
            info!("cannot append: {error}");
            ${stepDown}
        }`,
  ],
  [
    'if self.storage.position(append.after.index) != append.after {',
    `if let Err(error) = self.storage.repair() {
            info!("cannot repair the log: {error}");
            return Ok(());
        }
        $&`,
  ],
  [
    followerAppend,
    `if let Err(error) = self.storage.append(entries) {
                info!("cannot append: {error}");
                return Ok(());
            }`,
  ],
];

/** A leader sends an entry to the followers that are up to date while it writes that entry. */
const sendsBeforeWriting: readonly Edit[] = [
  ['let entry = Entry { index, term, command };', '$&\n        self.send_early(&entry);'],
  [
    '/// Sends each follower its next entries.',
    `fn send_early(&mut self, entry: &Entry) {
        let (after, commit) = (self.storage.end(), self.commit);
        let Role::Leader { followers } = &mut self.role else {
            return;
        };
        for (&peer, progress) in followers {
            if progress.sent == after.index {
                progress.sent = entry.index;
                let append = Append { after, entries: vec![entry.clone()], commit };
                self.peers.send(peer, entry.term, Body::Append(append));
            }
        }
    }

    $&`,
  ],
];

const closeConnection = 'drop(connection);';
const reportUnknown = 'Err(Failure::Unknown) => None,';

/** A follower forwards requests to its leader's peer port, over a pool of connections. */
const forwarding: readonly Edit[] = [
  ['pub enum Reply {', '#[derive(serde::Serialize, serde::Deserialize)]\n$&'],
  [
    'use crate::raft::{Event, NodeId};',
    'use crate::kv::Command;\nuse crate::raft::{Event, NodeId, Reply};\nuse std::sync::Mutex;',
  ],
  ['self.queues.insert(id, sender);', '$&\n        ADDRESSES.lock().unwrap().insert(id, address);'],
  [
    'fn receive(stream: TcpStream,',
    `type Connection = BufReader<TcpStream>;

const FORWARD_TIMEOUT: Duration = Duration::from_secs(1);
static ADDRESSES: Mutex<BTreeMap<NodeId, SocketAddr>> = Mutex::new(BTreeMap::new());
static IDLE: Mutex<BTreeMap<NodeId, Vec<Connection>>> = Mutex::new(BTreeMap::new());

pub enum Failure {
    Unsent,
    Unknown,
}

fn acquire(to: NodeId) -> io::Result<Connection> {
    let idle = IDLE.lock().unwrap().entry(to).or_default().pop();
    if let Some(connection) = idle {
        return Ok(connection);
    }
    let address = ADDRESSES.lock().unwrap()[&to];
    let stream = TcpStream::connect_timeout(&address, FORWARD_TIMEOUT)?;
    stream.set_nodelay(true)?;
    stream.set_read_timeout(Some(FORWARD_TIMEOUT))?;
    stream.set_write_timeout(Some(FORWARD_TIMEOUT))?;
    Ok(BufReader::new(stream))
}

fn release(to: NodeId, connection: Connection) {
    IDLE.lock().unwrap().entry(to).or_default().push(connection);
}

fn write_line(mut stream: &TcpStream, value: &impl Serialize) -> io::Result<()> {
    stream.write_all((serde_json::to_string(value)? + "\\n").as_bytes())
}

fn read_reply(connection: &mut Connection) -> io::Result<Option<Reply>> {
    let line = connection.lines().next().ok_or(io::ErrorKind::UnexpectedEof)??;
    Ok(serde_json::from_str(&line)?)
}

pub fn forward(to: NodeId, command: &Command) -> Result<Reply, Failure> {
    let mut connection = acquire(to).map_err(|_| Failure::Unsent)?;
    write_line(connection.get_ref(), command).map_err(|_| Failure::Unknown)?;
    let Ok(reply) = read_reply(&mut connection) else {
        ${closeConnection}
        return Err(Failure::Unknown);
    };
    release(to, connection);
    reply.ok_or(Failure::Unknown)
}

/// Asks this node. Returns \`None\` if the outcome is unknown.
pub fn submit(command: Command, events: &Sender<Event>) -> Option<Reply> {
    let (client, reply) = mpsc::channel();
    let _ = events.send(Event::Request(command, client));
    reply.recv().ok()
}

$&`,
  ],
  [
    'BufReader::new(stream).lines() {',
    `BufReader::new(&stream).lines() {
        let line = line?;
        if let Ok(command) = serde_json::from_str(&line) {
            write_line(&stream, &submit(command, events))?;
            continue;
        }`,
  ],
  ['serde_json::from_str(&line?)?', 'serde_json::from_str(&line)?'],
  ['use crate::raft::{Event, Reply};', 'use crate::peers::{self, Failure};\n$&'],
  ['use std::sync::mpsc::{self, Sender};', 'use std::sync::mpsc::Sender;'],
  [
    'fn execute(command: Command,',
    `/// Returns \`None\` if the outcome is unknown.
fn relay(command: &Command, events: &Sender<Event>, may_retry: bool) -> Option<Reply> {
    let leader = match peers::submit(command.clone(), events)? {
        Reply::NotLeader(Some(leader)) => leader,
        reply => return Some(reply),
    };
    match peers::forward(leader, command) {
        Ok(Reply::NotLeader(_)) | Err(Failure::Unsent) if may_retry => relay(command, events, false),
        Ok(reply) => Some(reply),
        Err(Failure::Unsent) => Some(Reply::NotLeader(None)),
        ${reportUnknown}
    }
}

$&`,
  ],
  [
    `let (client, reply) = mpsc::channel();
    let _ = events.send(Event::Request(command, client));
    match reply.recv() {`,
    'match relay(&command, events, true).ok_or(()) {',
  ],
];

const confirmationTimeout = 'stream.set_read_timeout(Some(TIMEOUT))?;';

/** As in a remote call, the sending thread waits until the peer has confirmed its messages. */
const confirmedMessages: readonly Edit[] = [
  ['stream.set_nodelay(true)?;', `$&\n    ${confirmationTimeout}`],
  [
    `let line = serde_json::to_string(&message)? + "\\n";
        stream.write_all(line.as_bytes())?;`,
    `let batch: Vec<_> = iter::once(message).chain(rest.try_iter().take(QUEUE_LENGTH)).collect();
        for message in &batch {
            $&
        }
        io::Read::read_exact(&mut stream, &mut vec![0; batch.len()])?;`,
  ],
  [
    'for line in BufReader::new(stream).lines() {',
    'stream.set_nodelay(true)?;\n    for line in BufReader::new(&stream).lines() {',
  ],
  ['serde_json::from_str(&line?)?));', '$&\n        (&stream).write_all(b".")?;'],
];

/** A leader ignores candidates, and so does a follower that has just heard from it. */
const ignoresDisruption: readonly Edit[] = [
  ['    deadline: Instant,', '$&\n    loyal_until: Instant,'],
  ['deadline: election_deadline(),', '$&\n            loyal_until: Instant::now(),'],
  [
    'Some(leader))?;',
    '$&\n        self.loyal_until = Instant::now() + Duration::from_millis(ELECTION_TIMEOUT_MS);',
  ],
  [
    'debug!("from {from} in term {term}: {body:?}");',
    `$&
        let is_led = matches!(self.role, Role::Leader { .. }) || Instant::now() < self.loyal_until;
        if is_led && matches!(body, Body::RequestVote(_)) {
            return Ok(());
        }`,
  ],
];

const dropReplaced = 'drop(replaced);';

/** The client of a deposed leader waits until its entry is committed or replaced. */
const patientClients: readonly Edit[] = [
  ['            self.waiting.clear();\n', ''],
  [
    followerAppend,
    `let replaced = self.waiting.split_off(&entries[0].index);
            $&
            ${dropReplaced}`,
  ],
];

export const tinyraftExtensionBugs = bugsInTinyraft('servers', [
  {
    name: 'tinyraft-reuses-connection',
    defect: 'a pooled connection is reused after a timeout, so a request gets an earlier reply',
    origin: 'rqlite/rqlite 1029',
    design: forwarding,
    edits: [[closeConnection, 'release(to, connection);']],
  },
  {
    name: 'tinyraft-segment-gap',
    defect: 'a truncation shortens a segment before it removes later ones, so a crash leaves a gap',
    origin: 'baidu/braft 132',
    design: segments,
    edits: [
      [
        `${removeSegments}\n        ${shortenSegment}`,
        `${shortenSegment}\n        ${removeSegments}`,
      ],
    ],
  },
  {
    name: 'tinyraft-reuses-index',
    defect: 'a leader whose write fails stays in office, and reuses the index that it has sent',
    origin: 'canonical/raft 320',
    design: [...survivesWriteErrors, ...sendsBeforeWriting],
    edits: [[stepDown, 'return Ok(());']],
  },
  {
    name: 'tinyraft-unsynced-values',
    defect: 'the directory of large values is not synced, so the log refers to a lost file',
    origin: 'cockroachdb/cockroach 114411',
    design: valueFiles,
    edits: [['File::open(dir.join("values"))?.sync_all()?;', '']],
  },
  {
    name: 'tinyraft-no-deadline',
    defect: 'a call to a peer has no deadline, so a half-open connection stops all later messages',
    origin: 'prisma-risk/tsoracle 443',
    design: [...ignoresDisruption, ...confirmedMessages],
    edits: [[confirmationTimeout, '']],
  },
  {
    name: 'tinyraft-commits-own-entries',
    defect: 'a follower commits its own entries beyond those that the message has matched',
    origin: 'atomix/copycat 265',
    edits: [['append.commit.min(index)', 'append.commit.min(self.storage.end().index)']],
  },
  {
    name: 'tinyraft-stale-index',
    defect: "a failed write stays in storage's index, which then refuses every append",
    origin: 'hashicorp/raft-wal 32',
    design: survivesWriteErrors,
    edits: [[rollBackIndex, '']],
  },
  {
    name: 'tinyraft-forwards-twice',
    defect: 'a follower forwards a request again after losing the reply, so it is applied twice',
    origin: 'fluree/db 1839',
    design: forwarding,
    edits: [
      [
        reportUnknown,
        // The filter keeps out another defect: a refusal of a request that may have been applied.
        `Err(Failure::Unknown) if may_retry => {
            relay(command, events, false).filter(|reply| matches!(reply, Reply::Applied(_)))
        }
        $&`,
      ],
    ],
  },
  {
    name: 'tinyraft-refuses-replaced',
    defect: 'a request whose entry is replaced is refused, although another node can commit it',
    origin: 'databendlabs/openraft 2095',
    design: patientClients,
    edits: [
      [
        dropReplaced,
        `for client in replaced.into_values() {
                let _ = client.send(Reply::NotLeader(Some(leader)));
            }`,
      ],
    ],
  },
  {
    name: 'tinyraft-headerless-segment',
    defect: 'a node cannot start if it crashed before a new segment had its header',
    origin: 'camunda/camunda 6979',
    design: segments,
    edits: [['if !is_last && !has_header(', 'if !has_header(']],
  },
]);
