//! The server's event loop.

use crate::connection::Poll;
use crate::http::{Clients, Request};
use crate::kv::{Command, Operation, Response};
use crate::peers::Peers;
use crate::replica::{Host, Replica, Settings};
use crate::wal::Wal;
use std::time::{Duration, Instant};
use std::{fmt::Arguments, io::Result, path::PathBuf};

const TICK: Duration = Duration::from_millis(50);

struct Server {
    id: u64,
    wal: Wal,
    peers: Peers,
    clients: Clients,
}

impl Host for Server {
    fn send(&mut self, to: u64, message: Vec<u8>) {
        self.peers.send(to, &message);
    }

    fn respond(&mut self, request: u64, response: Response) {
        let (status, body) = match &response {
            Response::Value(Some(value)) => ("200 OK", value.as_str()),
            Response::Value(None) => ("404 Not Found", ""),
            Response::Written => ("200 OK", ""),
            Response::Mismatch => ("409 Conflict", ""),
            Response::Refused => ("503 Service Unavailable", "{}"),
            Response::Unknown => ("504 Gateway Timeout", ""),
        };
        self.clients.respond(request, status, body);
    }

    fn append(&mut self, record: Vec<u8>) {
        self.wal.append(&record).expect("cannot append");
    }

    fn checkpoint(&mut self, record: Vec<u8>) {
        self.wal.checkpoint(&record).expect("cannot checkpoint");
    }

    fn applied(&mut self, index: u64, _id: u64, digest: u64) {
        self.log(format_args!("applied {index} {digest}"));
    }

    fn log(&mut self, line: Arguments) {
        if !*crate::IS_QUIET {
            println!("INFO {line}");
        }
    }
}

fn command_of(Request { id, method, path, body }: Request) -> Option<Command> {
    let key = path.strip_prefix("/kv/")?.into();
    let operation = match (method.as_str(), body.split_once('\n')) {
        ("GET", _) => Operation::Read,
        ("PUT", _) => Operation::Write(body),
        ("POST", Some((from, to))) => Operation::Cas(from.into(), to.into()),
        _ => return None,
    };
    Some(Command { id, key, operation })
}

fn route(request: Request, replica: &mut impl Replica, server: &mut Server) {
    if let Some(path) = request.path.strip_prefix("/admin/") {
        return replica.administer(request.id, path, server);
    }
    let (id, is_status) = (request.id, request.path == "/status");
    let leads = replica.leader() == Some(server.id);
    let status = match command_of(request) {
        Some(command) if leads => return replica.submit(command, server),
        Some(_) => "503 Service Unavailable",
        None if is_status => "200 OK",
        None => "400 Bad Request",
    };
    let leader = replica.leader().map_or("null".into(), |id| id.to_string());
    server.clients.respond(id, status, &format!(r#"{{"leads":{leads},"leader":{leader}}}"#));
}

pub fn serve<R: Replica>(
    settings: Settings,
    dir: PathBuf,
    peers: Peers,
    clients: Clients,
) -> Result<()> {
    let (wal, records) = Wal::open(dir)?;
    let mut server = Server { id: settings.id, wal, peers, clients };
    let mut replica = R::recover(settings, &records);
    drop(records);
    let mut next_tick = Instant::now() + TICK;
    loop {
        let now = Instant::now();
        if now >= next_tick {
            next_tick = now + TICK;
            server.peers.tick();
            replica.tick();
        }
        replica.flush(&mut server);
        let mut poll = Poll::default();
        server.peers.flush(&mut poll);
        server.clients.flush(&mut poll);
        poll.wait(next_tick - now);
        server
            .peers
            .receive(&poll, |from, session, message| replica.receive(from, session, message));
        for request in server.clients.receive(&poll) {
            route(request, &mut replica, &mut server);
        }
    }
}
