//! What the probes of all variants for Rust have in common; see variant.ts.

use crate::dissent::{decode, encode, parse, Io, Request, Start, Store, Value};
use std::collections::BTreeMap;

#[path = "../../library.rs"]
mod library;

#[derive(serde::Serialize, serde::Deserialize)]
struct Blob {
    data: Vec<u8>,
}

#[derive(Debug)]
#[allow(dead_code)]
struct Raft {
    peers: BTreeMap<&'static str, &'static str>,
    log: Vec<u32>,
    vote: Option<u32>,
    cycle: &'static Cycle,
}

#[derive(Debug)]
#[allow(dead_code)]
struct Cycle(&'static Cycle);
static CYCLE: Cycle = Cycle(&CYCLE);

fn change(io: &mut Io) {
    let mut raft = Raft {
        peers: [("n2", "a\", }: é")].into(),
        log: (0..100).collect(),
        vote: Some(2),
        cycle: &CYCLE,
    };
    io.trace_state(&raft);
    io.trace_state(&raft);
    raft.vote = None;
    raft.log.pop();
    io.trace_state(&raft);
}

pub struct Probe {
    start: Start,
    store: Store,
    refuses: bool,
}

fn log_bytes(io: &mut Io, body: &Value) {
    if body.is_object() {
        io.log(String::from_iter(
            decode::<Blob>(body)
                .data
                .iter()
                .map(|byte| format!("{byte:02x}")),
        ));
    }
}

pub fn boom() {
    panic!("boom")
}

impl Probe {
    pub fn new(io: &mut Io, start: Start) -> Self {
        start
            .records
            .iter()
            .for_each(|record| log_bytes(io, record));
        Probe {
            start,
            store: Store::default(),
            refuses: false,
        }
    }

    pub fn request(&mut self, io: &mut Io, request: Request) {
        if self.refuses {
            io.refuse(request.id, Some("n2".into()))
        } else {
            self.store.apply(io, request)
        }
    }

    /// Returns the action if it differs between the variants.
    pub fn act(&mut self, io: &mut Io, body: Value) -> Option<String> {
        log_bytes(io, &body);
        // Without `..`, so that a new field fails here, as it would in a user's node.
        let Start {
            nodes,
            records,
            options,
            seed: _,
        } = &self.start;
        match body.as_str()? {
            "start" => {
                let records = encode(records).replace(['[', ']'], "");
                io.log(format!(
                    "{} {} {records} {}",
                    io.name,
                    nodes.join(","),
                    options["size"]
                ));
            }
            "send" => io.send("n2", "hello"),
            "library" => library::campaign(&mut |to| io.send(to, "vote")),
            "change" => change(io),
            "events" => {
                io.role("leader", 2);
                io.applied(3, "x");
                io.installed_snapshot(4);
                io.members(nodes.clone());
            }
            "store" => {
                io.write(1);
                io.replace(2);
            }
            "snapshot" => self.store = parse(encode(&self.store)),
            "refuse" => self.refuses = true,
            "print" => {
                println!("noise from print");
                let text = "noise from descriptor\n";
                unsafe { libc::write(1, text.as_ptr().cast(), text.len()) };
            }
            "bytes" => {
                let blob = Blob {
                    data: vec![0, 255, 10],
                };
                io.send("n2", &blob);
                io.write(&blob);
            }
            "tuple key" => io.send("n2", BTreeMap::from([((1, 2), 3)])),
            "u128" => io.log(decode::<u128>(&parse(encode(u128::MAX)))),
            "infinity" => io.log(decode::<f64>(&parse(encode(f64::INFINITY)))),
            "socket" => drop(std::net::TcpListener::bind("127.0.0.1:0")),
            other => return Some(other.into()),
        }
        None
    }
}

pub fn install_handler() -> &'static str {
    extern "C" fn handle(_: i32) {}
    assert_ne!(
        unsafe { libc::signal(libc::SIGINT, handle as *const () as usize) },
        libc::SIG_ERR
    );
    "installed"
}
