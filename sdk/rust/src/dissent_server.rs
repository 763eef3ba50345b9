//! Makes a key-value server of a library that has its own sockets, files and timers. It needs no
//! edits; see docs/own-sockets.md.

#![allow(dead_code)]

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, Write};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream, ToSocketAddrs};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError, mpsc};
use std::time::{Duration, Instant};
use std::{env, error, fmt, thread};

/// Any error but `Refused` leaves the outcome of a proposal indeterminate.
pub type Proposal = Result<(), Box<dyn error::Error>>;

/// The library did not take the command, and will never commit it.
#[derive(Debug)]
pub struct Refused;

impl fmt::Display for Refused {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.write_str("not the leader")
    }
}

impl error::Error for Refused {}

const USAGE: &str = "usage: NUMBER DIR CLIENT_ADDRESS PEER_ADDRESS [NUMBER=PEER_ADDRESS]...";
const STATE_FILE: &str = "dissent-state";
const PROBE_INTERVAL: Duration = Duration::from_millis(100);

pub struct Replica {
    /// From 1.
    pub number: u64,
    /// The data directory, which is also the working directory.
    pub dir: PathBuf,
    /// Where the library must listen.
    pub address: SocketAddr,
    /// The other nodes, by number.
    pub peers: BTreeMap<u64, SocketAddr>,
    /// All nodes, by number.
    pub cluster: BTreeMap<u64, SocketAddr>,
    client_address: SocketAddr,
    state: Mutex<State>,
}

impl fmt::Debug for Replica {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "n{}", self.number)
    }
}

#[derive(Default)]
struct State {
    store: Store,
    /// The store's `requests` at the start, if it is persistent.
    recovered: Option<BTreeMap<String, u64>>,
    /// The connections of the clients, by their command.
    waiting: BTreeMap<String, Arc<TcpStream>>,
    /// Whether the library has refused a proposal, so that it will not drop one silently.
    can_refuse: bool,
    /// Whether a probe was applied since the last proposal that failed.
    is_serving: bool,
    last_probe: Option<Instant>,
    probe_error: Option<String>,
    role: String,
}

/// This process's replica, from its arguments.
pub fn replica() -> &'static Replica {
    static REPLICA: OnceLock<Replica> = OnceLock::new();
    REPLICA.get_or_init(|| parse_arguments().expect(USAGE))
}

fn parse_arguments() -> Option<Replica> {
    let resolve = |text: &str| text.to_socket_addrs().ok()?.next();
    let args: Vec<String> = env::args().skip(1).collect();
    let [number, dir, client, peer, others @ ..] = args.as_slice() else {
        return None;
    };
    let (number, address) = (number.parse().ok()?, resolve(peer)?);
    let mut peers = BTreeMap::new();
    for other in others {
        let (number, address) = other.split_once('=')?;
        peers.insert(number.parse().ok()?, resolve(address)?);
    }
    let mut cluster = peers.clone();
    cluster.insert(number, address);
    Some(Replica {
        number,
        dir: dir.into(),
        address,
        peers,
        cluster,
        client_address: resolve(client)?,
        state: Mutex::default(),
    })
}

/// One write, so that the library's own output cannot split the line.
fn log(event: fmt::Arguments) {
    let _ = io::stderr().write_all(format!("event: {event}\n").as_bytes());
}

/// The state machine.
impl Replica {
    /// Executes a committed command, and responds to its client. Call it on every node, in the
    /// order of the log. It ignores entries that are no commands, such as no-ops.
    pub fn apply(&self, command: impl AsRef<[u8]>) {
        let text = String::from_utf8_lossy(command.as_ref());
        self.apply_to(self.lock(), text.trim_end_matches('\0'));
    }

    /// `apply` for the integers of `serve_integers`.
    pub fn apply_integer(&self, integer: u32) {
        let mut state = self.lock();
        let command = state.store.assemble(integer);
        self.apply_to(state, &command.unwrap_or_default());
    }

    /// Responds to a command that begins with `read/` from this node's state, outside the log.
    pub fn read(&self, command: &str) {
        let mut state = self.lock();
        let ["read", _, key] = command.split('/').collect::<Vec<_>>()[..] else {
            panic!("{command} is no read");
        };
        let reply = state.store.read(key);
        respond(state.waiting.remove(command), &reply);
    }

    /// The whole state, as a line of ASCII.
    pub fn snapshot(&self) -> String {
        self.lock().store.snapshot()
    }

    /// Replaces the state by a snapshot. An empty one is the initial state.
    pub fn restore(&self, snapshot: impl AsRef<[u8]>) {
        let mut state = self.lock();
        let text = String::from_utf8_lossy(snapshot.as_ref());
        state.store = Store::parse(&text).expect("the snapshot is damaged");
        log(format_args!("installed snapshot {}", state.store.applied));
        self.save(&state);
    }

    /// Keeps the state on disk, for a library that does not apply its log again after a restart.
    /// Call it before the library starts.
    pub fn persist(&self) {
        match fs::read(self.dir.join(STATE_FILE)) {
            Ok(snapshot) => self.restore(snapshot),
            Err(error) => assert!(error.kind() == io::ErrorKind::NotFound, "{error}"),
        }
        let mut state = self.lock();
        state.recovered = Some(state.store.requests.clone());
    }

    /// Reports "leader", "candidate" or "follower", whether or not the role has changed.
    pub fn role(&self, role: &str, term: u64) {
        let mut state = self.lock();
        let role = format!("{} in term {term}", role.to_lowercase());
        if state.role != role {
            log(format_args!("{role}"));
            state.role = role;
        }
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn apply_to(&self, mut state: MutexGuard<State>, text: &str) {
        let reply = match Command::parse(text) {
            Some(command) if command.f == "probe" => {
                state.is_serving |= command.key == self.number.to_string();
                None
            }
            Some(command) => state.execute(&command, text),
            None if text.is_empty() => None,
            None => return log(format_args!("ignored {:.200}", format!("{text:?}"))),
        };
        self.save(&state);
        if let Some(reply) = reply {
            let client = state.waiting.remove(text);
            drop(state);
            respond(client, &reply);
        }
    }

    fn save(&self, state: &State) {
        let write = || {
            let temporary = self.dir.join(STATE_FILE).with_extension("tmp");
            let mut file = File::create(&temporary)?;
            file.write_all(state.store.snapshot().as_bytes())?;
            file.sync_all()?;
            fs::rename(temporary, self.dir.join(STATE_FILE))?;
            File::open(&self.dir)?.sync_all()
        };
        if state.recovered.is_some() {
            write().expect("cannot save the state");
        }
    }
}

impl State {
    /// Returns the reply, unless the command has been executed before.
    fn execute(&mut self, command: &Command, text: &str) -> Option<String> {
        let is_in = |requests: &BTreeMap<String, u64>| {
            requests.get(command.client) >= Some(&command.request)
        };
        if !is_in(&self.store.requests) {
            let reply = self.store.execute(command);
            log(format_args!("applied {} {text:.200}", self.store.applied));
            return Some(reply);
        }
        if !self.recovered.as_ref().is_some_and(is_in) {
            log(format_args!("applied twice or out of order: {text:.200}"));
        }
        None
    }
}

/// The clients' endpoint, in the Redis protocol.
impl Replica {
    /// Serves clients, and never returns. `propose` runs on several threads, and may block. A
    /// client gets its response once this node applies its command.
    pub fn serve(&self, propose: impl Fn(String) -> Proposal + Sync) -> ! {
        let listener = TcpListener::bind(self.client_address).expect("cannot listen for clients");
        let propose = &propose;
        thread::scope(|scope| {
            loop {
                if let Ok((stream, _)) = listener.accept() {
                    scope.spawn(move || self.serve_client(&Arc::new(stream), propose));
                }
            }
        })
    }

    /// `serve` for a library whose commands are integers. Each command becomes about ten of them,
    /// from 1 to 2^31 - 1.
    pub fn serve_integers(&self, propose: impl Fn(u32) -> Proposal + Sync) -> ! {
        self.serve(|command| integers_of(&command)?.into_iter().try_for_each(&propose))
    }

    fn serve_client(
        &self,
        client: &Arc<TcpStream>,
        propose: &(impl Fn(String) -> Proposal + Sync),
    ) {
        let _ = client.set_nodelay(true);
        let (commands, queue) = mpsc::channel::<String>();
        thread::scope(move |scope| {
            // A proposal may block forever, and this thread must still see the client leave.
            scope.spawn(move || {
                for command in queue {
                    self.proposed(&command, propose(command.clone()));
                }
            });
            let mut last = String::new();
            // Each request is an array of one word, which is its third line.
            let lines = BufReader::new(&**client).lines().map_while(Result::ok);
            for command in lines.skip(2).step_by(3) {
                if command == "PING" {
                    respond(Some(client.clone()), "+PONG");
                    continue;
                }
                last.clone_from(&command);
                let mut state = self.lock();
                if state.can_refuse || state.is_serving {
                    state.waiting.insert(command.clone(), client.clone());
                    let _ = commands.send(command);
                } else if let Some(probe) = self.refuse(state, client, &command) {
                    scope.spawn(move || self.probed(propose(probe)));
                }
            }
            let mut state = self.lock();
            if state.waiting.remove(&last).is_some() {
                state.is_serving = false;
            }
        });
    }

    /// A follower may drop proposals silently, so a node refuses clients until it has applied a
    /// probe of its own. Returns that probe, if one is due.
    fn refuse(
        &self,
        mut state: MutexGuard<State>,
        client: &Arc<TcpStream>,
        command: &str,
    ) -> Option<String> {
        let cause = state.probe_error.as_deref();
        let cause = cause.unwrap_or("this node's last proposal was not applied");
        respond(Some(client.clone()), &format!("-REFUSED {cause}"));
        if state.last_probe.map(|at| at.elapsed() < PROBE_INTERVAL) == Some(true) {
            return None;
        }
        state.last_probe = Some(Instant::now());
        let id = command.split('/').nth(1)?;
        Some(format!("probe/{id}/{}", self.number))
    }

    fn probed(&self, result: Proposal) {
        let mut state = self.lock();
        state.can_refuse |= result.as_ref().is_err_and(|error| error.is::<Refused>());
        state.probe_error = result.err().map(|error| one_line(&*error));
    }

    fn proposed(&self, command: &str, result: Proposal) {
        let Err(error) = result else { return };
        let mut state = self.lock();
        let client = state.waiting.remove(command);
        if error.is::<Refused>() {
            state.can_refuse = true;
            return respond(client, &format!("-REFUSED {error}"));
        }
        state.is_serving = false;
        respond(client.clone(), &format!("-UNKNOWN {}", one_line(&*error)));
        // The client's next command could overtake this one.
        let _ = client.map(|client| client.shutdown(Shutdown::Both));
    }
}

fn one_line(error: &dyn error::Error) -> String {
    error.to_string().replace(['\r', '\n'], " ")
}

fn respond(client: Option<Arc<TcpStream>>, reply: &str) {
    let _ = client.map(|client| (&*client).write_all(format!("{reply}\r\n").as_bytes()));
}

/// `F/CLIENT.REQUEST/KEY/VALUE/TO`, with percent-encoded keys and JSON values.
struct Command<'a> {
    f: &'a str,
    client: &'a str,
    request: u64,
    key: &'a str,
    value: &'a str,
    to: &'a str,
}

impl<'a> Command<'a> {
    fn parse(text: &'a str) -> Option<Self> {
        let (f, id, key, value, to) = match text.split('/').collect::<Vec<_>>()[..] {
            [f @ ("read" | "delete" | "probe"), id, key] => (f, id, key, "", ""),
            [f @ ("write" | "add"), id, key, value] => (f, id, key, value, ""),
            [f @ "cas", id, key, value, to] => (f, id, key, value, to),
            _ => return None,
        };
        let (client, request) = id.split_once('.')?;
        Some(Self {
            f,
            client,
            request: request.parse().ok()?,
            key,
            value,
            to,
        })
    }
}

#[derive(Default)]
struct Store {
    /// The number of commands.
    applied: u64,
    values: BTreeMap<String, String>,
    /// The last request of each client.
    requests: BTreeMap<String, u64>,
    /// The integers of incomplete commands.
    parts: BTreeSet<u32>,
}

impl Store {
    fn execute(&mut self, command: &Command) -> String {
        let &Command { f, key, value, .. } = command;
        self.applied += 1;
        self.requests.insert(command.client.into(), command.request);
        let old = self.values.get(key).map_or("null", String::as_str);
        let number = |text: &str| text.parse::<i64>().unwrap_or(0);
        match f {
            "read" => return self.read(key),
            "cas" if old != value => return ":0".into(),
            "cas" => self.values.insert(key.into(), command.to.into()),
            "write" => self.values.insert(key.into(), value.into()),
            "add" => {
                let sum = number(old).wrapping_add(number(value));
                self.values.insert(key.into(), sum.to_string())
            }
            _ => self.values.remove(key),
        };
        ":1".into()
    }

    fn read(&self, key: &str) -> String {
        let Some(value) = self.values.get(key) else {
            return "$-1".into();
        };
        let mut pieces = value.split('%');
        let mut bytes = Vec::from(pieces.next().unwrap_or_default());
        for (digits, rest) in pieces.filter_map(|piece| piece.split_at_checked(2)) {
            bytes.extend(u8::from_str_radix(digits, 16));
            bytes.extend(rest.bytes());
        }
        let text = String::from_utf8_lossy(&bytes);
        format!("${}\r\n{text}", text.len())
    }

    /// The count comes last, so that a truncated snapshot is unreadable.
    fn snapshot(&self) -> String {
        let values = self.values.iter().map(|(k, v)| format!("v/{k}/{v},"));
        let requests = self.requests.iter().map(|(c, r)| format!("c/{c}/{r},"));
        let parts = self.parts.iter().map(|part| format!("p/{part},"));
        let fields: String = values.chain(requests).chain(parts).collect();
        format!("{fields}{}.", self.applied)
    }

    fn parse(snapshot: &str) -> Option<Self> {
        let mut store = Self::default();
        if snapshot.is_empty() {
            return Some(store);
        }
        let mut fields = snapshot.strip_suffix('.')?.split(',');
        store.applied = fields.next_back()?.parse().ok()?;
        for field in fields {
            match field.split('/').collect::<Vec<_>>()[..] {
                ["v", key, value] => _ = store.values.insert(key.into(), value.into()),
                ["c", client, last] => _ = store.requests.insert(client.into(), last.parse().ok()?),
                ["p", part] => _ = store.parts.insert(part.parse().ok()?),
                _ => return None,
            }
        }
        Some(store)
    }

    /// Returns the command that this integer completes.
    fn assemble(&mut self, integer: u32) -> Option<String> {
        if integer == 0 || integer >> 31 != 0 {
            return None;
        }
        let (tag, place) = (integer >> 20, integer >> 14);
        self.parts.retain(|part| part >> 14 != place);
        self.parts.insert(integer);
        let parts = self.parts.range(tag << 20..(tag + 1) << 20);
        let bytes: Vec<u8> = parts
            .flat_map(|part| [(part >> 7) as u8 & 127, *part as u8 & 127])
            .collect();
        let text = bytes.get(HEADER_LENGTH..HEADER_LENGTH + usize::from(bytes[0]))?;
        if bytes[..HEADER_LENGTH] != header_of(text) {
            return None;
        }
        self.parts.retain(|part| part >> 20 != tag);
        String::from_utf8(text.to_vec()).ok()
    }
}

const HEADER_LENGTH: usize = 5;

/// The length, and 28 bits of FNV-1a, which reject the parts of an abandoned command.
fn header_of(text: &[u8]) -> [u8; HEADER_LENGTH] {
    let step = |hash: u32, byte: &u8| (hash ^ u32::from(*byte)).wrapping_mul(16_777_619);
    let hash = text.iter().fold(2_166_136_261, step);
    [text.len() as u32, hash >> 21, hash >> 14, hash >> 7, hash].map(|bits| bits as u8 & 127)
}

/// Each integer has 11 bits of the request's number, 6 of its position, and two ASCII characters.
fn integers_of(command: &str) -> Result<Vec<u32>, String> {
    let mut bytes = [&header_of(command.as_bytes()), command.as_bytes()].concat();
    let parsed = Command::parse(command).filter(|_| bytes.len() <= 128);
    let tag = parsed
        .ok_or("the command is too long for integers")?
        .request as u32
        % 2048;
    bytes.push(0);
    let integer = |(&[high, low], i): (&[u8; 2], u32)| {
        (tag << 20) | (i << 14) | (u32::from(high) << 7) | u32::from(low)
    };
    Ok(bytes.as_chunks().0.iter().zip(0..).map(integer).collect())
}
