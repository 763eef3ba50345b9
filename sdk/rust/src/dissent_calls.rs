//! The inputs and calls of an async node, on tokio or on threads. It needs no edits.
#![allow(dead_code)]

use crate::dissent::{Io, Request, Value, unsupported};
use serde::Serialize;
use std::{cell::Cell, collections::BTreeMap, fmt};

pub enum Input {
    /// The name of another node, and what it gave to `send`.
    Message(String, Value),
    /// What another node gave to `call`. Respond with `reply`.
    Call(Caller, Value),
    Request(Request),
}

pub struct Caller {
    pub name: String,
    id: u64,
}

impl Caller {
    pub(crate) fn reply(self, io: &mut Io, response: impl Serialize) {
        io.send(
            &self.name,
            Envelope::Response {
                in_reply_to: self.id,
                response,
            },
        );
    }
}

/// A call has timed out, or a client's connection has broken. The other node may have received the
/// request once, twice or never.
#[derive(Debug)]
pub struct Timeout;

impl fmt::Display for Timeout {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        formatter.write_str("a call timed out")
    }
}

impl std::error::Error for Timeout {}

#[derive(Serialize)]
#[serde(untagged)]
enum Envelope<T> {
    Request { msg_id: u64, request: T },
    Response { in_reply_to: u64, response: T },
}

/// Whether the body is the request or the response of a call.
pub fn is_envelope(body: &Value) -> bool {
    let has = |id, content| body[id].is_u64() && body.get(content).is_some();
    body.as_object().is_some_and(|all| all.len() == 2)
        && (has("msg_id", "request") || has("in_reply_to", "response"))
}

/// Runs `act`, which locks the node's context. A nested use would panic or deadlock.
pub fn exclusively<T>(act: impl FnOnce() -> T) -> T {
    thread_local!(static IS_LOCKED: Cell<bool> = const { Cell::new(false) });
    struct Unlock;
    impl Drop for Unlock {
        fn drop(&mut self) {
            IS_LOCKED.set(false);
        }
    }
    if IS_LOCKED.replace(true) {
        unsupported("call", "a function of the glue within the closure of `io`");
    }
    let _unlock = Unlock;
    act()
}

type Wake = Box<dyn FnOnce(Value) + Send>;

/// The calls that wait for a response.
#[derive(Default)]
pub struct Calls {
    /// Each with the node that was called.
    waiting: BTreeMap<u64, (String, Wake)>,
    last_id: u64,
}

impl Calls {
    /// The seed keeps a response to an earlier incarnation from matching a call.
    pub fn new(seed: u64) -> Self {
        Calls {
            last_id: seed * 100_000,
            ..Calls::default()
        }
    }

    pub fn begin(
        &mut self,
        io: &mut Io,
        to: &str,
        request: impl Serialize,
        wake: impl FnOnce(Value) + Send + 'static,
    ) -> u64 {
        self.last_id += 1;
        self.waiting
            .insert(self.last_id, (to.into(), Box::new(wake)));
        io.send(
            to,
            Envelope::Request {
                msg_id: self.last_id,
                request,
            },
        );
        self.last_id
    }

    pub fn end(&mut self, id: u64) {
        self.waiting.remove(&id);
    }

    /// Fails the calls to this node, by dropping what would wake them.
    pub fn disconnect(&mut self, node: &str) {
        self.waiting.retain(|_, (to, _)| to != node);
    }

    /// A response goes to its caller, and is no input.
    pub fn receive(&mut self, from: String, mut body: Value) -> Option<Input> {
        if !is_envelope(&body) {
            return Some(Input::Message(from, body));
        }
        if let Some(id) = body["msg_id"].as_u64() {
            return Some(Input::Call(
                Caller { name: from, id },
                body["request"].take(),
            ));
        }
        let (_, wake) = self.waiting.remove(&body["in_reply_to"].as_u64()?)?;
        wake(body["response"].take());
        None
    }
}
