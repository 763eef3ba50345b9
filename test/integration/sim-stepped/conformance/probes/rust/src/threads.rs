//! The probe of rust-threads. It finishes each action but `call` before it takes the next input.

mod dissent;
mod dissent_calls;
mod dissent_threads;
mod probe;

use dissent::{decode, Start};
use dissent_threads::{call, io, reply, send, Input, Inputs};
use std::{thread, time::Duration};

fn main() {
    println!("noise at import");
    dissent_threads::serve(run);
}

fn ping(timeout: Duration) {
    let text: String = call("n2", "ping", timeout).map_or("timeout".into(), |one| decode(&one));
    io(|io| io.log(text));
}

fn run(start: Start, inputs: Inputs) {
    let mut probe = io(|io| probe::Probe::new(io, start));
    let mut calling = None;
    for input in inputs {
        match input {
            Input::Call(caller, _) => reply(caller, "pong"),
            Input::Request(request) => io(|io| probe.request(io, request)),
            Input::Message(_, body) => match io(|io| probe.act(io, body)).as_deref() {
                Some("barrier") => send("n2", "barrier"),
                Some("call") => calling = Some(thread::spawn(|| ping(Duration::from_secs(600)))),
                Some("join") => drop(calling.take().map(thread::JoinHandle::join)),
                Some("timeout") => ping(Duration::from_millis(1)),
                Some("signal") => io(|io| io.log(probe::install_handler())),
                Some("nested") => io(|_| send("n2", 1)),
                Some(_) => drop(thread::spawn(probe::boom).join()),
                None => {}
            },
        }
    }
}
