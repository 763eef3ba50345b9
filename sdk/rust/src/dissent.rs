//! The glue between Dissent and a stepped node, for version 1 of the contract: see
//! docs/sdk-rust.md. It needs no edits. It uses `serde_json`, and `serde` with the feature `derive`.
#![allow(dead_code)]

#[path = "dissent_trace.rs"]
mod trace;

use serde::{Deserialize, Serialize, de::DeserializeOwned};
pub use serde_json::Value;
use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::io::{BufRead, BufReader, Write, stdin, stdout};
use std::os::fd::AsFd;
use std::panic::{AssertUnwindSafe, Location, catch_unwind, set_hook};
use std::sync::{LazyLock, Mutex};
use std::time::Duration;

/// One incarnation of a node, or one of the program's own clients.
pub trait Node {
    fn tick(&mut self, io: &mut Io);
    fn receive(&mut self, io: &mut Io, from: &str, body: Value);
    fn request(&mut self, io: &mut Io, request: Request);
    /// Called once for each `write_async`, in order.
    fn synced(&mut self, _io: &mut Io) {}
    /// Only for a client: the connection to this node has broken, or could not be made.
    fn disconnected(&mut self, _io: &mut Io, _node: &str) {}
    /// Called after each batch of the node's inputs.
    fn flush(&mut self, _io: &mut Io) {}
}

pub struct Start {
    /// The initial members, or none for a node that joins.
    pub nodes: Vec<String>,
    /// What the node has written.
    pub records: Vec<Value>,
    pub options: Value,
    pub seed: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(default)]
pub struct Request {
    pub id: u64,
    pub client: u64,
    pub f: String,
    pub key: String,
    pub value: String,
    pub from: Option<String>,
    pub node: String,
}

/// A node's network, disk and clock. Bodies and records are anything that JSON can encode.
#[derive(Default)]
pub struct Io {
    pub name: String,
    /// In milliseconds.
    pub now: i64,
    pub(crate) seed: u64,
    role: (String, u64),
    pub(crate) pending: BTreeSet<u64>,
    pub(crate) effects: Vec<String>,
    /// Whether it belongs to one of the program's own clients.
    pub(crate) is_client: bool,
    /// The time of the outstanding `wake` input.
    timer: Option<i64>,
    /// The state that was last reported. None unless the node is traced.
    traced: Option<trace::Fields>,
    /// The place of the next effect, if the glue emits that from a closure.
    pub(crate) place: Option<&'static Location<'static>>,
}

impl Io {
    /// Follows the seed. With other random numbers, or the order of a `HashMap`, hunts are slower.
    pub fn random(&mut self) -> u64 {
        self.seed = self.seed.wrapping_add(1);
        BuildHasherDefault::<DefaultHasher>::default().hash_one(self.seed)
    }

    #[track_caller]
    pub fn send(&mut self, to: &str, body: impl Serialize) {
        self.emit("send", &[("to", encode(to)), ("body", encode(body))]);
    }

    /// Appends a record. Whatever the node does afterwards waits until that is durable.
    #[track_caller]
    pub fn write(&mut self, record: impl Serialize) {
        self.emit("write", &[("record", encode(record))]);
    }

    /// A `write` that also deletes all earlier records, atomically.
    #[track_caller]
    pub fn replace(&mut self, record: impl Serialize) {
        self.emit(
            "write",
            &[("record", encode(record)), ("replace", encode(true))],
        );
    }

    /// A `write` that delays nothing. See `Node::synced`.
    #[track_caller]
    pub fn write_async(&mut self, record: impl Serialize) {
        self.emit(
            "write",
            &[("record", encode(record)), ("async", encode(true))],
        );
    }

    /// Does nothing unless this node has received the request.
    #[track_caller]
    pub fn respond(&mut self, id: u64, value: impl Serialize) {
        if self.pending.remove(&id) {
            self.emit("respond", &[("id", encode(id)), ("value", encode(value))]);
        }
    }

    /// Promises that the request will never take effect.
    #[track_caller]
    pub fn refuse(&mut self, id: u64, leader: Option<String>) {
        if self.pending.remove(&id) {
            self.emit("refuse", &[("id", encode(id)), ("leader", encode(leader))]);
        }
    }

    /// Only for a client: the request may or may not take effect.
    #[track_caller]
    pub fn indeterminate(&mut self, id: u64, text: impl ToString) {
        if self.pending.remove(&id) {
            let fields = [("id", encode(id)), ("text", encode(text.to_string()))];
            self.emit("indeterminate", &fields);
        }
    }

    /// Reports "leader", "candidate" or "follower", whether or not that has changed.
    #[track_caller]
    pub fn role(&mut self, role: &str, term: u64) {
        if role != self.role.0 || term != self.role.1 {
            self.role = (role.into(), term);
            self.emit("role", &[("role", encode(role)), ("term", encode(term))]);
        }
    }

    /// Reports a log entry. All nodes must report the same value for an index.
    #[track_caller]
    pub fn applied(&mut self, index: u64, value: impl ToString) {
        self.emit(
            "apply",
            &[
                ("index", encode(index)),
                ("value", encode(value.to_string())),
            ],
        );
    }

    /// Like `applied`, for an entry that holds the request with this `id`.
    #[track_caller]
    pub fn applied_request(&mut self, index: u64, value: impl ToString, id: u64) {
        let fields = [
            ("index", encode(index)),
            ("value", encode(value.to_string())),
            ("request", encode(id)),
        ];
        self.emit("apply", &fields);
    }

    #[track_caller]
    pub fn installed_snapshot(&mut self, index: u64) {
        self.emit("snapshot", &[("index", encode(index))]);
    }

    pub fn members(&mut self, names: impl IntoIterator<Item = String>) {
        self.emit("members", &[("members", encode(Vec::from_iter(names)))]);
    }

    pub fn log(&mut self, text: impl ToString) {
        self.emit("log", &[("text", encode(text.to_string()))]);
    }

    /// Reports the node's state for the evidence of a failure. Only a traced replay formats it.
    pub fn trace_state(&mut self, state: &impl std::fmt::Debug) {
        let Some(fields) = &mut self.traced else {
            return;
        };
        let changes = trace::update(fields, state);
        if !changes.is_empty() {
            self.emit("state", &[("changes", encode(changes))]);
        }
    }

    /// Asks for a `wake` input, unless an earlier one is outstanding.
    pub(crate) fn wake_after(&mut self, delay: Duration) {
        let at = self.now + (delay.as_millis() as i64).max(1);
        if self.timer.is_none_or(|outstanding| at < outstanding) {
            self.timer = Some(at);
            self.emit("timer", &[("at", encode(at))]);
        }
    }

    #[track_caller]
    pub(crate) fn emit(&mut self, kind: &str, fields: &[(&str, String)]) {
        let length: usize = fields.iter().map(|(_, json)| json.len() + 16).sum();
        let mut effect = String::with_capacity(length + 48);
        effect.extend([r#"{"type":""#, kind, r#"","node":""#, &self.name, "\""]);
        for (field, json) in fields {
            effect.extend([",\"", field, "\":", json]);
        }
        if self.traced.is_some() {
            let place = self.place.take().unwrap_or(Location::caller());
            if place.file() != file!() {
                effect += &format!(r#","stack":{}"#, trace::stack_of(place));
            }
        }
        self.effects.push(effect + "}");
    }
}

/// A state machine for all key-value requests. As JSON, it is its own snapshot.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Store {
    values: BTreeMap<String, String>,
    /// By client.
    last_ids: BTreeMap<u64, u64>,
}

impl Store {
    /// Executes a request and responds to it. Reads may also be applied outside the log.
    #[track_caller]
    pub fn apply(&mut self, io: &mut Io, request: Request) {
        if request.f != "read" {
            let last_id = self.last_ids.entry(request.client).or_default();
            if request.id <= *last_id {
                return; // The network may duplicate a forwarded request.
            }
            *last_id = request.id;
        }
        io.respond(request.id, self.execute(request));
    }

    fn execute(
        &mut self,
        Request {
            f,
            key,
            value,
            from,
            ..
        }: Request,
    ) -> Value {
        let old = self.values.get(&key).map(String::as_str);
        let integer = |text: &str| text.parse::<i64>().unwrap_or(0);
        let returned = |new: String| (new.clone(), Value::from(new));
        let (new, response) = match f.as_str() {
            "read" => return old.into(),
            "delete" => return self.values.remove(&key).is_some().into(),
            "write" => (value, Value::Null),
            "decide" => returned(old.map_or(value, String::from)),
            "cas" if old == from.as_deref() => (value, true.into()),
            "cas" => return false.into(),
            "add" => returned((old.map_or(0, integer) + integer(&value)).to_string()),
            "append" => returned(match old.and_then(|list| list.strip_suffix(']')) {
                None | Some("[") => format!("[{value}]"),
                Some(items) => format!("{items},{value}]"),
            }),
            _ => return Value::Null,
        };
        self.values.insert(key, new);
        response
    }
}

/// Converts 1 to "n1".
pub fn name(number: u64) -> String {
    format!("n{number}")
}

/// Converts "n1" to 1.
#[track_caller]
pub fn number(name: impl AsRef<str>) -> u64 {
    name.as_ref()
        .trim_start_matches('n')
        .parse()
        .expect("not the name of a node")
}

/// Returns JSON. A value that JSON cannot encode ends the test as inconclusive.
pub fn encode(value: impl Serialize) -> String {
    let kind = std::any::type_name_of_val(&value);
    serde_json::to_string(&value).unwrap_or_else(|error| {
        unsupported("call", &format!("JSON cannot encode {kind} ({error})"))
    })
}

/// The inverse of `encode`.
#[track_caller]
pub fn parse<T: DeserializeOwned>(json: impl AsRef<[u8]>) -> T {
    serde_json::from_slice(json.as_ref()).expect("unexpected JSON")
}

/// Gives a body, a record or an option its type.
#[track_caller]
pub fn decode<T: DeserializeOwned>(value: &Value) -> T {
    let result = T::deserialize(value);
    if let Err(error) = &result {
        // A `Value` has a float for an integer beyond 64 bits, and null for NaN and infinity.
        let text = error.to_string();
        if [
            "expected u128",
            "expected i128",
            "null, expected f32",
            "null, expected f64",
        ]
        .iter()
        .any(|end| text.ends_with(end))
        {
            unsupported("call", &format!("JSON has lost a number ({text})"));
        }
    }
    result.expect("unexpected JSON")
}

/// The original stdout. Its first use points descriptor 1 at stderr, so that the library may print.
pub(crate) static OUTPUT: LazyLock<Mutex<File>> = LazyLock::new(|| {
    unsafe extern "C" {
        safe fn dup2(from: i32, to: i32) -> i32;
    }
    let output = stdout()
        .as_fd()
        .try_clone_to_owned()
        .expect("cannot duplicate stdout");
    dup2(2, 1);
    Mutex::new(output.into())
});

/// Complete responses. They are global because `refuse` must write them before its own.
static UNWRITTEN: Mutex<String> = Mutex::new(String::new());

/// Sends the unwritten responses and `text` to Dissent, or exits if that has ended.
fn write_output(text: &str) {
    let mut all = UNWRITTEN.lock().unwrap();
    all.push_str(text);
    if OUTPUT.lock().unwrap().write_all(all.as_bytes()).is_err() {
        std::process::exit(0);
    }
    all.clear();
}

pub(crate) fn print_line(line: impl std::fmt::Display) {
    write_output(&format!("{line}\n"));
}

/// The name of the stepped node that is running. It is empty in a node with threads.
static RUNNING: Mutex<String> = Mutex::new(String::new());

/// The innermost function on the stack that belongs to neither the glue nor a runtime.
pub(crate) fn calling_place() -> Option<String> {
    let trace = std::backtrace::Backtrace::force_capture().to_string();
    let lines: Vec<_> = trace.lines().map(str::trim).collect();
    let runtimes = ["alloc", "core", "mio", "socket2", "std", "tokio"];
    let glue = [
        "dissent",
        "dissent_calls",
        "dissent_libc",
        "dissent_threads",
        "dissent_tokio",
    ];
    lines.windows(2).find_map(|frame| {
        // Generic arguments may name the glue, and closures belong to their function.
        let function = frame[0].split_once(": ")?.1;
        let function = function.split("::<").next()?.split("::{").next()?;
        let package = function
            .split_once("::")?
            .0
            .rsplit(['<', ' ', '&'])
            .next()?;
        let is_glue = function
            .split(" as ")
            .next()?
            .split("::")
            .any(|part| glue.contains(&part));
        if is_glue || runtimes.contains(&package) || package.starts_with("__") {
            return None;
        }
        // Only a build with debug information has files and lines.
        let line = frame[1]
            .strip_prefix("at ")
            .and_then(|path| path.rsplit('/').next());
        let line = line.map(|line| format!(" ({line})")).unwrap_or_default();
        Some(format!(" at {function}{line}"))
    })
}

/// Refuses the call that is in progress, and names its place.
pub(crate) fn unsupported(what: &str, call: &str) -> ! {
    refuse(
        what,
        &format!("{call}{}", calling_place().unwrap_or_default()),
    )
}

/// Ends the test as inconclusive. The node might never finish its step, so this responds for it.
pub(crate) fn refuse(what: &str, text: &str) -> ! {
    let node = RUNNING.lock().unwrap().clone();
    let effect =
        serde_json::json!({"type": "unsupported", "node": node, "what": what, "text": text});
    print_line(if node.is_empty() {
        effect
    } else {
        [effect].as_slice().into()
    });
    // An exit before Dissent has read the line would look like a crash.
    std::thread::sleep(Duration::from_secs(60));
    std::process::exit(2)
}

#[derive(Clone, Copy, Default, PartialEq, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Kind {
    Start,
    Tick,
    Message,
    Disconnected,
    Request,
    Synced,
    Wake,
    #[default]
    Flush,
    #[serde(other)]
    Other,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Input<'a> {
    r#type: Kind,
    cluster: Option<u64>,
    node: &'a str,
    now: i64,
    from: &'a str,
    body: Value,
    version: u64,
    nodes: Vec<String>,
    records: Vec<Value>,
    options: Value,
    seed: u64,
    client: bool,
}

/// The nodes of one cluster, by name.
type Cluster<N> = BTreeMap<String, (Io, Option<N>)>;

thread_local!(static LAST_PANIC: Cell<String> = const { Cell::new(String::new()) });

/// Runs all nodes. It calls `start` for each of them, and again after every crash.
pub fn serve<N: Node>(mut start: impl FnMut(&mut Io, Start) -> N) {
    run(|io, given| {
        assert!(!io.is_client, "a client needs `serve_with_client`");
        start(io, given)
    });
}

/// Like `serve`, and calls `client` for each of the program's own clients.
pub fn serve_with_client<N: Node, C: Node>(
    mut start: impl FnMut(&mut Io, Start) -> N,
    mut client: impl FnMut(&mut Io, Start) -> C,
) {
    run(|io, given| {
        if !io.is_client {
            return Participant::Node(start(io, given));
        }
        io.emit("client", &[]);
        Participant::Client(client(io, given))
    });
}

enum Participant<N, C> {
    Node(N),
    Client(C),
}

impl<N: Node, C: Node> Participant<N, C> {
    fn inner(&mut self) -> &mut dyn Node {
        match self {
            Participant::Node(node) => node,
            Participant::Client(client) => client,
        }
    }
}

impl<N: Node, C: Node> Node for Participant<N, C> {
    fn tick(&mut self, io: &mut Io) {
        self.inner().tick(io);
    }
    fn receive(&mut self, io: &mut Io, from: &str, body: Value) {
        self.inner().receive(io, from, body);
    }
    fn request(&mut self, io: &mut Io, request: Request) {
        self.inner().request(io, request);
    }
    fn synced(&mut self, io: &mut Io) {
        self.inner().synced(io);
    }
    fn disconnected(&mut self, io: &mut Io, node: &str) {
        self.inner().disconnected(io, node);
    }
    fn flush(&mut self, io: &mut Io) {
        self.inner().flush(io);
    }
}

fn run<N: Node>(mut start: impl FnMut(&mut Io, Start) -> N) {
    LazyLock::force(&OUTPUT);
    // Only a hook learns the place of a panic. It also prints it, in case the process aborts.
    set_hook(Box::new(|panic| {
        let text = format!("thread 'main' {panic}");
        eprintln!("{text}");
        LAST_PANIC.set(text);
    }));
    let mut clusters = BTreeMap::<u64, Cluster<N>>::new();
    let mut lines = BufReader::with_capacity(1 << 16, stdin());
    let mut line = String::new();
    // The tabs separate the first response from what the program has printed before.
    let mut response = String::from("\t\t\t");
    while lines.read_line(&mut line).is_ok_and(|length| length > 0) {
        let inputs: Vec<Input> = serde_json::from_str(&line).expect("unexpected JSON");
        let number = inputs.first().and_then(|input| input.cluster);
        let nodes = clusters.entry(number.unwrap_or(0)).or_default();
        respond(nodes, inputs, &mut start, &mut response);
        UNWRITTEN.lock().unwrap().push_str(&response);
        line.clear();
        response.clear();
        // The responses to lines that have arrived together cost one write.
        if !lines.buffer().contains(&b'\n') {
            drop(stdout().flush());
            write_output("");
        }
    }
}

/// Handles the inputs of one line, and appends the line of their effects to `response`.
fn respond<N: Node>(
    nodes: &mut Cluster<N>,
    inputs: Vec<Input>,
    start: &mut impl FnMut(&mut Io, Start) -> N,
    response: &mut String,
) {
    let mut clocks = BTreeMap::new();
    for input in &inputs {
        clocks.insert(input.node, input.now);
    }
    let flushes = clocks.into_iter().map(|(node, now)| Input {
        node,
        now,
        ..Input::default()
    });
    response.push('[');
    for input in inputs.into_iter().chain(flushes) {
        input.node.clone_into(&mut RUNNING.lock().unwrap());
        let (io, node) = match nodes.get_mut(input.node) {
            Some(known) => known,
            None => nodes.entry(input.node.into()).or_default(),
        };
        if catch_unwind(AssertUnwindSafe(|| step(io, node, input, &mut *start))).is_err() {
            io.emit("panic", &[("text", encode(LAST_PANIC.take()))]);
            *node = None;
        }
        for effect in io.effects.drain(..) {
            if !response.ends_with('[') {
                response.push(',');
            }
            response.push_str(&effect);
        }
    }
    response.push_str("]\n");
}

fn step<N: Node>(
    io: &mut Io,
    node: &mut Option<N>,
    input: Input,
    start: impl FnOnce(&mut Io, Start) -> N,
) {
    let Input {
        now,
        nodes,
        records,
        options,
        seed,
        ..
    } = input;
    io.now = now;
    match (input.r#type, node) {
        (Kind::Start, node) => {
            *io = Io {
                name: input.node.into(),
                now,
                seed: seed << 32,
                is_client: input.client,
                traced: std::env::var_os("DISSENT_TRACE").map(|_| trace::Fields::new()),
                ..Io::default()
            };
            if input.cluster.is_some() {
                io.emit("clusters", &[]);
            }
            assert!(
                input.version == 1,
                "this glue is for version 1 of the contract"
            );
            if let Some(crashed) = node.replace(start(
                io,
                Start {
                    nodes,
                    records,
                    options,
                    seed,
                },
            )) {
                // A real crash runs no destructors, so what they print must not fail the test.
                eprintln!("dissent: output of a crashed node");
                drop(crashed);
                eprintln!("dissent: output of any node");
            }
        }
        (Kind::Tick, Some(node)) => node.tick(io),
        (Kind::Message, Some(node)) => node.receive(io, input.from, input.body),
        (Kind::Request, Some(node)) => {
            let request: Request = decode(&input.body);
            io.pending.insert(request.id);
            node.request(io, request);
        }
        (Kind::Disconnected, Some(node)) => node.disconnected(io, input.from),
        (Kind::Synced, Some(node)) => node.synced(io),
        (Kind::Wake, _) => io.timer = None,
        (Kind::Flush, Some(node)) => node.flush(io),
        _ => {}
    }
}
