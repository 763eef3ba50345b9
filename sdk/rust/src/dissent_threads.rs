//! The glue for a library with threads and channels: see docs/sdk-rust.md. It needs no edits.
//! The process is one durable Maelstrom node for the workload lin-kv or consensus. Any thread may
//! call these functions, and whatever the library prints goes to the node's log.
//! Threads share the clocks and the scheduler of their process, so it has no clusters.
#![allow(dead_code)]

use crate::dissent::{
    Io, OUTPUT, Request, Start, Value, decode, encode, parse, print_line, refuse, unsupported,
};
pub use crate::dissent_calls::{Caller, Input, Timeout};
use crate::dissent_calls::{Calls, exclusively, is_envelope};
use serde::Serialize;
use serde_json::json;
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::hash::{BuildHasher, RandomState};
use std::io::{Read, Write, stdin};
use std::sync::{LazyLock, Mutex, mpsc};
use std::time::{Duration, UNIX_EPOCH};
use std::{env, mem, panic, path::PathBuf, process, thread};

pub type Inputs = mpsc::Receiver<Input>;

#[derive(Default)]
struct Context {
    io: Io,
    calls: Calls,
    /// The clients' messages that have no response yet, by the ID of their request.
    requests: BTreeMap<u64, Value>,
}

static CONTEXT: LazyLock<Mutex<Context>> = LazyLock::new(Mutex::default);
static DISK: Mutex<Option<Disk>> = Mutex::new(None);

/// Takes stdout before `main`, which may print before it calls `serve`.
#[used]
#[cfg_attr(
    target_vendor = "apple",
    unsafe(link_section = "__DATA,__mod_init_func")
)]
#[cfg_attr(not(target_vendor = "apple"), unsafe(link_section = ".init_array"))]
static BEFORE_MAIN: extern "C" fn() = {
    extern "C" fn take_stdout() {
        LazyLock::force(&OUTPUT);
    }
    take_stdout
};

/// Lends the node's `Io`. `act` must not call a function of this module.
pub fn io<T>(act: impl FnOnce(&mut Io) -> T) -> T {
    with_context(|context| act(&mut context.io))
}

pub fn send(to: &str, body: impl Serialize) {
    io(|io| io.send(to, body));
}

pub fn call(to: &str, request: impl Serialize, timeout: Duration) -> Result<Value, Timeout> {
    let (sender, response) = mpsc::channel();
    let wake = move |value| drop(sender.send(value));
    let id = with_context(|Context { io, calls, .. }| calls.begin(io, to, request, wake));
    let result = response.recv_timeout(timeout).or(Err(Timeout));
    with_context(|context| context.calls.end(id));
    result
}

pub fn reply(caller: Caller, response: impl Serialize) {
    io(|io| caller.reply(io, response));
}

/// Appends a record, and returns when it is durable. The node's other threads continue.
pub fn write(record: impl Serialize) {
    or_exit(
        DISK.lock()
            .unwrap()
            .as_mut()
            .unwrap()
            .append(&encode(record)),
    );
}

/// A `write` that also deletes all earlier records, atomically.
pub fn replace(record: impl Serialize) {
    or_exit(
        DISK.lock()
            .unwrap()
            .as_mut()
            .unwrap()
            .replace(&encode(record)),
    );
}

/// After a failed fsync, nothing is known about the file.
fn or_exit<T>(result: std::io::Result<T>) -> T {
    result.unwrap_or_else(|error| {
        eprintln!("cannot write the records: {error}");
        process::exit(1)
    })
}

/// Each line has a checksum and a record.
struct Disk {
    folder: PathBuf,
    file: File,
}

fn line_of(json: &str) -> String {
    format!("{:08x} {json}\n", crc32fast::hash(json.as_bytes()))
}

impl Disk {
    /// Discards a torn tail. The rest is rewritten, because it may have reached only the page cache.
    fn recover(folder: PathBuf) -> std::io::Result<(Disk, Vec<Value>)> {
        let mut file = File::options()
            .read(true)
            .append(true)
            .create(true)
            .open(folder.join("records"))?;
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes)?;
        let text = String::from_utf8_lossy(&bytes);
        let is_intact = |line: &&str| {
            line.get(9..)
                .is_some_and(|json| line_of(json.trim_end()) == *line)
        };
        let lines: Vec<_> = text.split_inclusive('\n').take_while(is_intact).collect();
        let mut disk = Disk { folder, file };
        disk.rewrite(&lines.concat())?;
        Ok((disk, lines.iter().map(|line| parse(&line[9..])).collect()))
    }

    fn append(&mut self, json: &str) -> std::io::Result<()> {
        self.file.write_all(line_of(json).as_bytes())?;
        self.file.sync_data()
    }

    fn replace(&mut self, json: &str) -> std::io::Result<()> {
        self.rewrite(&line_of(json))
    }

    fn rewrite(&mut self, lines: &str) -> std::io::Result<()> {
        self.file = File::create(self.folder.join("next"))?;
        self.file.write_all(lines.as_bytes())?;
        self.file.sync_all()?;
        fs::rename(self.folder.join("next"), self.folder.join("records"))?;
        File::open(&self.folder)?.sync_all()
    }
}

/// Replaces the C library's, because such traffic would bypass every partition.
#[unsafe(no_mangle)]
extern "C" fn socket(_domain: i32, _kind: i32, _protocol: i32) -> i32 {
    unsupported(
        "socket",
        "it needs the glue's `send` or `call`, or a test as a server, since it opened its own socket",
    )
}

fn respond_to(message: &Value, mut body: Value) {
    body["in_reply_to"] = message["body"]["msg_id"].clone();
    print_line(json!({"src": message["dest"], "dest": message["src"], "body": body}));
}

/// Nodes store each value as a string of JSON. Anything else is left for the checker to find.
fn value_in(response: &Value) -> Value {
    let parsed = response.as_str().and_then(|json| json.parse().ok());
    parsed.unwrap_or_else(|| response.clone())
}

fn response_of(f: &str, effect: &Value) -> Value {
    let error = |code: u32| json!({"type": "error", "code": code});
    match (f, &effect["value"]) {
        _ if effect["type"] == "refuse" => error(11),
        ("read", Value::Null) => error(20),
        ("read" | "decide", value) => json!({"type": format!("{f}_ok"), "value": value_in(value)}),
        ("cas", Value::Bool(false)) => error(22),
        _ => json!({"type": format!("{f}_ok")}),
    }
}

/// Performs the effects of `act` before another thread can add any.
fn with_context<T>(act: impl FnOnce(&mut Context) -> T) -> T {
    exclusively(|| {
        let mut context = CONTEXT.lock().unwrap();
        context.io.now = UNIX_EPOCH.elapsed().unwrap_or_default().as_millis() as i64;
        let result = act(&mut context);
        for effect in mem::take(&mut context.io.effects) {
            context.perform(parse(effect));
        }
        result
    })
}

impl Context {
    fn perform(&mut self, effect: Value) {
        let text = |field: &str| effect[field].as_str().unwrap_or_default();
        let log = |line: String| eprint!("{}", line + "\n");
        match text("type") {
            "send" => {
                // Maelstrom's bodies are objects.
                let body = if is_envelope(&effect["body"]) {
                    &effect["body"]
                } else {
                    &json!({"message": effect["body"]})
                };
                print_line(json!({"src": self.io.name, "dest": effect["to"], "body": body}));
            }
            "respond" | "refuse" => {
                let Some(message) = self.requests.remove(&decode(&effect["id"])) else {
                    return;
                };
                respond_to(
                    &message,
                    response_of(&decode::<String>(&message["body"]["type"]), &effect),
                );
            }
            "write" if effect["replace"] == true => replace(&effect["record"]),
            "write" => write(&effect["record"]),
            "role" => log(format!(
                "event: {} in term {}",
                text("role"),
                effect["term"]
            )),
            "apply" => log(format!(
                "event: applied {} {}",
                effect["index"], effect["value"]
            )),
            "snapshot" => log(format!("event: installed snapshot {}", effect["index"])),
            "log" => log(text("text").into()),
            _ => {}
        }
    }

    fn input_of(&mut self, mut message: Value) -> Option<Input> {
        let (from, body) = (decode::<String>(&message["src"]), &mut message["body"]);
        let Some(client) = from.strip_prefix('c') else {
            let body = if is_envelope(body) {
                body.take()
            } else {
                body["message"].take()
            };
            return self.calls.receive(from, body);
        };
        let (client, f): (u64, String) = (client.parse().ok()?, decode(&body["type"]));
        if !["read", "write", "cas", "decide"].contains(&f.as_str()) || body.get("key").is_none() {
            refuse("call", "it needs the workload lin-kv or consensus");
        }
        let id = client << 32 | decode::<u64>(&body["msg_id"]);
        let [key, value, to, from] =
            ["key", "value", "to", "from"].map(|field| body.get(field).map(encode));
        self.io.pending.insert(id);
        self.requests.insert(id, message);
        let value = value.or(to).unwrap_or_default();
        Some(Input::Request(Request {
            id,
            client,
            f,
            key: key?,
            value,
            from,
            ..Request::default()
        }))
    }
}

/// Runs `main` in a thread, and passes inputs to it. A panic in any thread crashes the node.
pub fn serve(main: fn(Start, Inputs)) {
    let previous = panic::take_hook();
    panic::set_hook(Box::new(move |info| {
        previous(info);
        process::exit(101);
    }));
    let mut messages = stdin().lines().map_while(Result::ok).map(parse::<Value>);
    let Some(init) = messages.next() else { return };
    let Some(folder) = env::var_os("DISSENT_DATA_DIR") else {
        refuse(
            "call",
            "it needs `durable: true` in dissent.yaml, or --durable",
        )
    };
    let (disk, records) = or_exit(Disk::recover(folder.into()));
    *DISK.lock().unwrap() = Some(disk);
    let seed = RandomState::new().hash_one(0) >> 33;
    with_context(|Context { io, calls, .. }| {
        (io.name, io.seed, *calls) = (decode(&init["dest"]), seed << 32, Calls::new(seed));
    });
    respond_to(&init, json!({"type": "init_ok"}));
    let options = init["body"].get("options").cloned().unwrap_or(json!({}));
    let start = Start {
        nodes: decode(&init["body"]["node_ids"]),
        records,
        options,
        seed,
    };
    let (sender, inputs) = mpsc::channel();
    thread::spawn(move || main(start, inputs));
    for input in messages.filter_map(|message| with_context(|context| context.input_of(message))) {
        drop(sender.send(input));
    }
}
