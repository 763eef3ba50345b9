//! Messages between nodes, over one TCP connection for each direction.
//!
//! The receiver writes a byte when it accepts a connection, and periodically while data arrives.
//! The sender waits for the first, so sessions are numbered in the order of their use. It
//! reconnects when the others stop, which ends a half-open connection.

use crate::connection::{Connection, Listener, Poll};
use std::collections::BTreeMap;
use std::net::SocketAddrV4;

const REDIAL_TICKS: u64 = 2;
const KEEPALIVE_TICKS: u64 = 10;
const TIMEOUT_TICKS: u64 = 60;
const IDLE_TICKS: u64 = 1200;
const QUEUE_BYTES: usize = 16 << 20;
const HEADER_BYTES: usize = 12;

struct Outbound {
    connection: Connection,
    /// What was sent before the peer accepted the connection.
    backlog: Option<Vec<u8>>,
    deadline: Option<u64>,
}

struct Peer {
    address: SocketAddrV4,
    outbound: Option<Outbound>,
    next_dial: u64,
}

struct Inbound {
    connection: Connection,
    session: u64,
    last_heard: u64,
}

pub struct Peers {
    id: u64,
    listener: Listener,
    peers: BTreeMap<u64, Peer>,
    inbound: Vec<Inbound>,
    sessions: u64,
    ticks: u64,
}

/// A frame is the sender's ID, the message's length and the message, or else a line of JSON.
/// Returns the ID, the message and the frame's size.
fn first_frame(bytes: &[u8]) -> Option<(u64, &[u8], usize)> {
    if *crate::IS_JSON {
        let line = &bytes[..bytes.iter().position(|&byte| byte == b'\n')?];
        let mut parts = line[..line.len() - 1].splitn(4, |byte| b":,".contains(byte));
        let from = std::str::from_utf8(parts.nth(1)?).ok()?.parse().ok()?;
        return Some((from, parts.nth(1)?, line.len() + 1));
    }
    let (from, rest) = bytes.split_first_chunk()?;
    let (length, rest) = rest.split_first_chunk()?;
    let message = rest.get(..u32::from_le_bytes(*length) as usize)?;
    Some((u64::from_le_bytes(*from), message, HEADER_BYTES + message.len()))
}

impl Peers {
    pub fn listen(id: u64, address: SocketAddrV4) -> std::io::Result<Peers> {
        let listener = Listener::bind(address)?;
        Ok(Peers {
            id,
            listener,
            peers: BTreeMap::new(),
            inbound: Vec::new(),
            sessions: 0,
            ticks: 0,
        })
    }

    pub fn add(&mut self, id: u64, address: SocketAddrV4) {
        self.peers.insert(id, Peer { address, outbound: None, next_dial: 0 });
    }

    /// Messages are lost only between sessions.
    pub fn send(&mut self, to: u64, message: &[u8]) {
        let Some(peer) = self.peers.get_mut(&to) else { return };
        if peer.outbound.is_none() && self.ticks >= peer.next_dial {
            peer.next_dial = self.ticks + REDIAL_TICKS;
            peer.outbound = Connection::dial(peer.address).ok().map(|connection| Outbound {
                connection,
                backlog: Some(Vec::new()),
                deadline: None,
            });
        }
        let Some(outbound) = &mut peer.outbound else { return };
        outbound.deadline.get_or_insert(self.ticks + TIMEOUT_TICKS);
        let queue = outbound.backlog.as_mut().unwrap_or(&mut outbound.connection.output);
        if queue.len() > QUEUE_BYTES {
            peer.outbound = None;
            return;
        }
        if *crate::IS_JSON {
            let start = format!(r#"{{"from":{},"message":"#, self.id);
            return queue.extend([start.as_bytes(), message, b"}\n"].concat());
        }
        queue.extend(self.id.to_le_bytes());
        queue.extend((message.len() as u32).to_le_bytes());
        queue.extend_from_slice(message);
    }

    pub fn tick(&mut self) {
        self.ticks += 1;
        for peer in self.peers.values_mut() {
            peer.outbound.take_if(|one| one.deadline.is_some_and(|at| at <= self.ticks));
        }
        self.inbound.retain(|one| self.ticks - one.last_heard < IDLE_TICKS);
        for one in &mut self.inbound {
            if self.ticks % KEEPALIVE_TICKS == 0 && self.ticks - one.last_heard <= KEEPALIVE_TICKS {
                one.connection.output.push(0);
            }
        }
    }

    pub fn flush(&mut self, poll: &mut Poll) {
        self.listener.watch(poll);
        for one in self.peers.values_mut().flat_map(|peer| &mut peer.outbound) {
            one.connection.flush(poll);
        }
        for one in &mut self.inbound {
            one.connection.flush(poll);
        }
    }

    /// Calls `deliver` with the sender, the session and the message.
    pub fn receive(&mut self, poll: &Poll, mut deliver: impl FnMut(u64, u64, &[u8])) {
        if let Some(mut connection) = self.listener.accept(poll) {
            connection.output.push(0);
            self.sessions += 1;
            self.inbound.push(Inbound {
                connection,
                session: self.sessions,
                last_heard: self.ticks,
            });
        }
        for peer in self.peers.values_mut() {
            let Some(one) = &mut peer.outbound else { continue };
            if one.connection.fill(poll) {
                one.connection.input.clear();
                one.connection.output.extend(one.backlog.take().unwrap_or_default());
                one.deadline = None;
            }
            peer.outbound.take_if(|one| !one.connection.is_open);
        }
        self.inbound.retain_mut(|one| {
            if one.connection.fill(poll) {
                one.last_heard = self.ticks;
            }
            let mut end = 0;
            while let Some((from, message, size)) = first_frame(&one.connection.input[end..]) {
                deliver(from, one.session, message);
                end += size;
            }
            one.connection.input.drain(..end);
            one.connection.is_open
        });
    }
}
