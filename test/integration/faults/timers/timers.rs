// The timed waits of Rust's standard library; see timers.test.ts for the protocol.

use std::net::UdpSocket;
use std::sync::{mpsc, Condvar, Mutex};
use std::time::{Duration, Instant};
use std::{env, io, thread};

fn times_out(kind: &str, span: Duration) -> bool {
    match kind {
        "sleep" => {
            thread::sleep(span);
            true
        }
        "channel" => {
            let (_sender, receiver) = mpsc::channel::<()>();
            receiver.recv_timeout(span).is_err()
        }
        "condvar" => {
            let mutex = Mutex::new(());
            let (_guard, result) = Condvar::new().wait_timeout(mutex.lock().unwrap(), span).unwrap();
            result.timed_out()
        }
        _ => {
            let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
            socket.set_read_timeout(Some(span)).unwrap();
            socket.recv(&mut [0]).unwrap_err().kind() == io::ErrorKind::WouldBlock
        }
    }
}

fn main() {
    let span = Duration::from_millis(env::args().nth(1).unwrap().parse().unwrap());
    for kind in env::args().skip(2) {
        thread::spawn(move || loop {
            let from = Instant::now();
            if times_out(&kind, span) {
                println!("{kind} {}", from.elapsed().as_millis());
            }
        });
    }
    println!("ready");
    loop {
        thread::park();
    }
}
