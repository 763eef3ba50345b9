//! A server around a library that has its own sockets and files. See docs/own-sockets.md.

mod dissent_server;

use dissent_server::{replica, Refused};

fn main() {
    let replica = replica();
    // TODO: start a node of the library on a thread. With tokio, spawn it on `Runtime::new()`.
    // It listens at `replica.address`, and keeps its files in `replica.dir`. `replica.number` is
    // its ID from 1; `replica.peers` maps the other IDs to addresses, and `replica.cluster` all.

    // TODO: pass each committed command to `replica.apply(command)`, in order, on every node.

    replica.serve(|command: String| {
        // TODO: propose the command; with tokio, in `runtime.block_on`. If the library did not take
        // it, as on a follower, return `Err(Refused.into())`. For integers, use `serve_integers`.
        Err("dissent-node/src/main.rs does not propose commands yet".into())
    })
}
