//! The probes of rust-sync and rust-tokio. The argument chooses one.

mod dissent;
mod dissent_calls;
mod dissent_libc;
mod dissent_tokio;
mod idioms;
mod probe;

use dissent::{decode, Io, Node, Request, Start, Value};
use dissent_tokio::{call, io, reply, send, write, Input, Inputs};
use probe::Probe;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

fn main() {
    println!("noise at import");
    match std::env::args().nth(1).unwrap().as_str() {
        "sync" => dissent::serve_with_client(
            |io, start| SyncProbe {
                probe: Probe::new(io, start),
                ticks: 0,
                flushes: 0,
            },
            |_, _| SyncClient(0),
        ),
        "tokio" => dissent_tokio::serve_with_client(run, run_client),
        _ => {
            let runtime = tokio::runtime::Builder::new_current_thread()
                .enable_all()
                .build();
            println!("{}", runtime.unwrap().block_on(idioms::all()));
        }
    }
}

struct SyncProbe {
    probe: Probe,
    ticks: u32,
    flushes: u32,
}

impl Node for SyncProbe {
    fn tick(&mut self, _: &mut Io) {
        self.ticks += 1;
    }

    fn flush(&mut self, _: &mut Io) {
        self.flushes += 1;
    }

    fn synced(&mut self, io: &mut Io) {
        io.log("durable");
    }

    fn request(&mut self, io: &mut Io, request: Request) {
        self.probe.request(io, request);
    }

    fn receive(&mut self, io: &mut Io, _: &str, body: Value) {
        match self.probe.act(io, body).as_deref() {
            Some("ticks") => io.log(format!("{} {} {}", self.ticks, self.flushes, io.now)),
            Some("write") => io.write_async(1),
            Some("signal") => io.log(probe::install_handler()),
            Some("random") => {
                let number = io.random();
                io.log(number)
            }
            Some(_) => probe::boom(),
            None => {}
        }
    }
}

/// Has the `id` of its request.
struct SyncClient(u64);

impl Node for SyncClient {
    fn tick(&mut self, _: &mut Io) {}

    fn request(&mut self, io: &mut Io, request: Request) {
        self.0 = request.id;
        io.send("n2", "ping");
    }

    fn receive(&mut self, io: &mut Io, _: &str, reply: Value) {
        io.respond(self.0, reply);
    }

    fn disconnected(&mut self, io: &mut Io, node: &str) {
        if node == "n2" {
            io.indeterminate(self.0, "disconnected");
        }
    }
}

async fn run_client(_: Start, mut inputs: Inputs) {
    while let Some(Input::Request(Request { id, .. })) = inputs.recv().await {
        match call("n2", "ping", Duration::MAX).await {
            Ok(reply) => io(|io| io.respond(id, reply)),
            Err(_) => io(|io| io.indeterminate(id, "disconnected")),
        }
    }
}

async fn run(start: Start, mut inputs: Inputs) {
    let mut probe = io(|io| Probe::new(io, start));
    while let Some(input) = inputs.recv().await {
        match input {
            Input::Message(_, body) => {
                drop(io(|io| probe.act(io, body)).map(act).map(tokio::spawn))
            }
            Input::Call(caller, _) => reply(caller, "pong"),
            Input::Request(request) => io(|io| probe.request(io, request)),
        }
    }
}

async fn act(action: String) {
    let result = match action.as_str() {
        "sleep" => {
            let (monotonic, day) = (Instant::now(), SystemTime::now());
            for _ in 0..5 {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
            format!(
                "{} {}",
                monotonic.elapsed().as_millis(),
                day.elapsed().unwrap().as_millis()
            )
        }
        "date" => UNIX_EPOCH.elapsed().unwrap().as_millis().to_string(),
        "nanoseconds" => UNIX_EPOCH.elapsed().unwrap().as_nanos().to_string(),
        "call" => call("n2", "ping", Duration::from_millis(100))
            .await
            .map_or("timeout".into(), |one| decode(&one)),
        "write" => {
            write(1).await;
            "durable".into()
        }
        "random" => format!("{:?}", (0..20).collect::<std::collections::HashSet<_>>()),
        "idioms" => idioms::all().await,
        #[cfg(feature = "full")]
        "signal" => {
            use tokio::signal::unix::{signal, SignalKind};
            let _terminate = signal(SignalKind::terminate()).unwrap();
            io(|io| io.log("installed"));
            format!("{:?}", tokio::signal::ctrl_c().await)
        }
        #[cfg(not(feature = "full"))]
        "signal" => probe::install_handler().into(),
        #[cfg(feature = "full")]
        "block_in_place" => tokio::task::block_in_place(String::new),
        "recv" => std::sync::mpsc::channel().1.recv().unwrap(),
        "spin" => {
            let start = Instant::now();
            while start.elapsed() < Duration::from_secs(1) {}
            return;
        }
        "yield" => loop {
            tokio::task::yield_now().await
        },
        "condvar" => {
            let mutex = std::sync::Mutex::new(());
            return drop(std::sync::Condvar::new().wait(mutex.lock().unwrap()));
        }
        "nested" => return io(|_| send("n2", 1)),
        "file" => format!("{:?}", std::fs::File::create("wal")),
        "assertions" => {
            let path = std::env::var("ANTITHESIS_SDK_LOCAL_OUTPUT").unwrap();
            std::fs::File::create(&path).map(|_| path).unwrap()
        }
        "thread" => tokio::task::spawn_blocking(String::new).await.unwrap(),
        _ => return probe::boom(),
    };
    io(|io| io.log(result));
}
