//! An async node without replication: n1 serves everything. See docs/sdk-rust.md.

mod dissent;
mod dissent_calls;
mod dissent_libc;
mod dissent_tokio;

use dissent::{decode, Start, Store};
use dissent_tokio::{io, reply, write, Input, Inputs};

// TODO: delete this line once the node runs your algorithm. Until then, faults are refused.
fn main() {
    dissent_tokio::serve(run);
}

async fn run(start: Start, mut inputs: Inputs) {
    // TODO: start your library from `start.nodes` and `start.records`. Its transport uses the
    // glue's `call` or `send`, and its storage `write`.
    let mut store = Store::default();
    for record in &start.records {
        io(|io| store.apply(io, decode(record)));
    }
    // TODO: report its role and term whenever they change.
    let leads = io(|io| io.name == "n1");
    io(|io| io.role(if leads { "leader" } else { "follower" }, 1));
    while let Some(input) = inputs.recv().await {
        match input {
            // TODO: pass on `decode(&body)`. Spawn a task for anything that waits for other nodes.
            Input::Message(_from, _body) => {}
            Input::Call(caller, body) => reply(caller, body),
            // TODO: propose the request, and apply it on every node once it is committed.
            Input::Request(request) if leads => {
                write(&request).await;
                io(|io| store.apply(io, request));
            }
            Input::Request(request) => io(|io| io.refuse(request.id, Some("n1".into()))),
        }
        // Optional: the evidence of a failure shows this state, which needs `Debug`.
        io(|io| io.trace_state(&store));
    }
}
