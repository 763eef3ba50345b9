// A library that the test plays through stdin and stdout; see ../own-sockets.test.ts.
mod dissent_server;

use dissent_server::{replica, Proposal, Refused};

fn propose(command: String) -> Proposal {
    println!("{command}");
    match command.rsplit('/').next() {
        Some("refuse") => Err(Refused.into()),
        Some("fail") => Err("lost\nleadership".into()),
        Some("block") => loop {
            std::thread::park()
        },
        _ => Ok(()),
    }
}

fn main() {
    std::thread::spawn(|| match std::env::var("INTEGERS") {
        Ok(_) => replica().serve_integers(|integer| propose(integer.to_string())),
        Err(_) => replica().serve(propose),
    });
    for line in std::io::stdin().lines().map(Result::unwrap) {
        match line.split_once(' ').unwrap() {
            ("apply", command) => replica().apply(command),
            ("integer", integer) => replica().apply_integer(integer.parse().unwrap()),
            ("read", command) => replica().read(command),
            ("restore", snapshot) => replica().restore(snapshot),
            ("role", role) => replica().role(role, 3),
            _ => replica().persist(),
        }
        println!("{}", replica().snapshot());
    }
}
