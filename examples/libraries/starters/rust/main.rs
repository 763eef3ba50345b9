//! A stepped node without replication: n1 serves all requests. Replace it with your algorithm.

mod dissent;

use dissent::{decode, Io, Node, Request, Start, Store, Value};

// TODO: delete this line once the node runs your algorithm. Until then, faults are refused.
struct Replica {
    store: Store,
}

fn main() {
    dissent::serve(start);
}

fn start(io: &mut Io, start: Start) -> Replica {
    // TODO: create your algorithm for `start.nodes`, and recover it from the records.
    let mut store = Store::default();
    for record in &start.records {
        store.apply(io, decode(record));
    }
    // TODO: report the role and term after every step.
    io.role(if io.name == "n1" { "leader" } else { "follower" }, 1);
    Replica { store }
}

impl Node for Replica {
    fn tick(&mut self, _io: &mut Io) {
        // TODO: advance the timers. Persist state with `io.write`, and then call `io.send`.
    }

    fn receive(&mut self, _io: &mut Io, _from: &str, _body: Value) {
        // TODO: pass `decode(&body)` to your algorithm.
    }

    fn request(&mut self, io: &mut Io, request: Request) {
        if io.name != "n1" {
            return io.refuse(request.id, Some("n1".into()));
        }
        // TODO: propose the request, and apply it on every node once it is committed.
        io.write(&request);
        self.store.apply(io, request);
    }

    fn flush(&mut self, io: &mut Io) {
        // Optional: the evidence of a failure shows this state, which needs `Debug`.
        io.trace_state(&self.store);
    }
}
