//! The glue for a library on tokio: see docs/sdk-rust.md. It needs no edits.
//! Each incarnation of a node has a runtime with a paused clock, and a thread of its own, because
//! `HashMap` and `rand` keep their seeds in the thread. Only one thread runs at a time.
#![allow(dead_code)]

use crate::dissent::{self, Io, Node, Request, Start, Value, encode};
pub use crate::dissent_calls::{Caller, Input, Timeout};
use crate::dissent_calls::{Calls, exclusively};
use crate::dissent_libc as os;
use serde::Serialize;
use std::sync::{Arc, Once, mpsc as sync_mpsc};
use std::{
    cell::{Cell, RefCell},
    collections::VecDeque,
    future::Future,
    mem,
    panic::{self, Location},
    thread,
    time::Duration,
};
use tokio::runtime::{Builder, RngSeed, Runtime}; // It needs RUSTFLAGS="--cfg tokio_unstable".
use tokio::sync::{Notify, mpsc, oneshot};
use tokio::time::{self, Instant};

pub type Inputs = mpsc::UnboundedReceiver<Input>;

/// Timers that are later than this fire only once, as after a pause of a real process.
const CATCH_UP: Duration = Duration::from_millis(200);

/// Timers that are further away than this are reported only once they have come closer.
const HORIZON: Duration = Duration::from_secs(3600);

/// The progress of `next_timer`.
#[derive(Clone, Copy, PartialEq)]
enum Peek {
    Off,
    Waiting,
    Found(Duration),
}

#[derive(Default)]
struct Context {
    io: Io,
    calls: Calls,
    writes: VecDeque<oneshot::Sender<()>>,
}

thread_local! {
    static CONTEXT: RefCell<Context> = RefCell::default();
    static FIRST_PANIC: RefCell<Option<String>> = const { RefCell::new(None) };
    static PEEK: Cell<Peek> = const { Cell::new(Peek::Off) };
}

fn with_context<T>(act: impl FnOnce(&mut Context) -> T) -> T {
    exclusively(|| CONTEXT.with_borrow_mut(act))
}

/// Lends the node's `Io` to any of its tasks. `act` must not call a function of this module.
pub fn io<T>(act: impl FnOnce(&mut Io) -> T) -> T {
    with_context(|context| act(&mut context.io))
}

/// Like `with_context`, for one effect that the node's code has caused at `place`.
fn emit_at<T>(place: &'static Location<'static>, act: impl FnOnce(&mut Context) -> T) -> T {
    with_context(|context| {
        context.io.place = Some(place);
        act(context)
    })
}

#[track_caller]
pub fn send(to: &str, body: impl Serialize) {
    emit_at(Location::caller(), |context| context.io.send(to, body));
}

// An `async fn` cannot learn its caller.
#[track_caller]
pub fn call<'a, R: Serialize>(
    to: &'a str,
    request: R,
    timeout: Duration,
) -> impl Future<Output = Result<Value, Timeout>> + use<'a, R> {
    call_at(Location::caller(), to, request, timeout)
}

async fn call_at(
    place: &'static Location<'static>,
    to: &str,
    request: impl Serialize,
    timeout: Duration,
) -> Result<Value, Timeout> {
    /// The library may also drop the future.
    struct Waiting(u64);
    impl Drop for Waiting {
        fn drop(&mut self) {
            with_context(|context| context.calls.end(self.0));
        }
    }
    let (sender, response) = oneshot::channel();
    let wake = move |value| drop(sender.send(value));
    let _waiting = Waiting(emit_at(place, |Context { io, calls, .. }| {
        calls.begin(io, to, request, wake)
    }));
    time::timeout(timeout, response)
        .await
        .ok()
        .and_then(Result::ok)
        .ok_or(Timeout)
}

#[track_caller]
pub fn reply(caller: Caller, response: impl Serialize) {
    emit_at(Location::caller(), |context| {
        caller.reply(&mut context.io, response)
    });
}

pub type Durable = std::pin::Pin<Box<dyn Future<Output = ()> + Send>>;

/// Appends a record at once, and completes when it is durable. The node's other tasks continue.
#[track_caller]
pub fn write(record: impl Serialize) -> Durable {
    persist(encode(record), false)
}

/// A `write` that also deletes all earlier records, atomically.
#[track_caller]
pub fn replace(record: impl Serialize) -> Durable {
    persist(encode(record), true)
}

#[track_caller]
fn persist(record: String, replace: bool) -> Durable {
    let (sender, synced) = oneshot::channel();
    emit_at(Location::caller(), |Context { io, writes, .. }| {
        io.emit(
            "write",
            &[
                ("record", record),
                ("async", encode(true)),
                ("replace", encode(replace)),
            ],
        );
        writes.push_back(sender);
    });
    Box::pin(async { synced.await.unwrap_or_default() })
}

enum Event {
    Message(String, Value),
    Request(Request),
    Disconnected(String),
    Synced,
}

fn input_of(event: Event) -> Option<Input> {
    with_context(|context| match event {
        Event::Message(from, body) => context.calls.receive(from, body),
        Event::Request(request) => Some(Input::Request(request)),
        Event::Disconnected(node) => {
            context.calls.disconnect(&node);
            None
        }
        Event::Synced => context.writes.pop_front()?.send(()).ok().and(None),
    })
}

type Batch = (Io, Vec<Event>);

/// The part that stays in the main thread. Dropping it ends the other thread: that is a crash.
struct Incarnation {
    events: Vec<Event>,
    batches: sync_mpsc::Sender<Batch>,
    results: sync_mpsc::Receiver<Io>,
    thread: Option<thread::JoinHandle<()>>,
}

impl Drop for Incarnation {
    fn drop(&mut self) {
        self.batches = sync_mpsc::channel().0;
        self.thread.take().map(thread::JoinHandle::join);
    }
}

impl Node for Incarnation {
    fn tick(&mut self, _: &mut Io) {}

    fn receive(&mut self, _: &mut Io, from: &str, body: Value) {
        self.events.push(Event::Message(from.into(), body));
    }

    fn request(&mut self, _: &mut Io, request: Request) {
        self.events.push(Event::Request(request));
    }

    fn synced(&mut self, _: &mut Io) {
        self.events.push(Event::Synced);
    }

    fn disconnected(&mut self, _: &mut Io, node: &str) {
        self.events.push(Event::Disconnected(node.into()));
    }

    fn flush(&mut self, io: &mut Io) {
        self.batches
            .send((mem::take(io), mem::take(&mut self.events)))
            .expect("the node's thread has ended");
        *io = self.results.recv().expect("the node's thread has ended");
    }
}

/// Fires the timers that are due, each at its own time.
async fn advance(elapsed: Duration) {
    let target = Instant::now() + elapsed;
    if elapsed > CATCH_UP {
        os::set_monotonic((target - CATCH_UP).into_std());
        time::advance(elapsed - CATCH_UP).await;
    }
    if !elapsed.is_zero() {
        time::sleep_until(target).await;
    }
}

/// Returns a lower bound of the time until the next timer, for which tokio has no function. With its
/// clock resumed, the idle runtime tries to wait for that long, and `os` intercepts the wait.
async fn next_timer(idle: &Notify) -> Option<Duration> {
    PEEK.set(Peek::Waiting);
    // Without any timer, the wait would have no timeout.
    let _ = time::timeout(24 * HORIZON, idle.notified()).await;
    match PEEK.replace(Peek::Off) {
        Peek::Found(delay) if delay <= HORIZON => Some(delay),
        _ => None,
    }
}

fn before_park(idle: &Notify) {
    if PEEK.get() != Peek::Waiting {
        return idle.notify_waiters();
    }
    time::resume();
    os::ON_WAIT.set(Some(|delay| {
        time::pause();
        PEEK.set(Peek::Found(delay));
    }));
}

fn after_park(idle: &Notify) {
    os::SKIPPED.take();
    if os::ON_WAIT.take().is_some() {
        time::pause(); // The runtime has not waited, so it will park again.
    } else if PEEK.get() != Peek::Off {
        idle.notify_waiters();
    }
    os::set_monotonic(Instant::now().into_std());
}

/// The runtime notifies `idle` whenever all of its tasks wait.
fn new_runtime(seed: u64, idle: &Arc<Notify>) -> Runtime {
    let (parked, unparked) = (idle.clone(), idle.clone());
    Builder::new_current_thread()
        .enable_all() // Signal handlers need the I/O driver.
        .start_paused(true)
        .rng_seed(RngSeed::from_bytes(&seed.to_le_bytes()))
        .on_thread_park(move || before_park(&parked))
        .on_thread_unpark(move || after_park(&unparked))
        .build()
        .expect("cannot create a runtime")
}

fn run<F>(
    main: fn(Start, Inputs) -> F,
    start: Start,
    batches: sync_mpsc::Receiver<Batch>,
    results: sync_mpsc::Sender<Io>,
) where
    F: Future<Output = ()> + Send + 'static,
{
    with_context(|context| context.calls = Calls::new(start.seed));
    let idle = Arc::new(Notify::new());
    let runtime = new_runtime(start.seed, &idle);
    // Programs use the nanoseconds of the date as a seed, so these must differ between nodes.
    let offset = Duration::from_nanos(start.seed % 1_000_000);
    let (sender, inputs) = mpsc::unbounded_channel();
    runtime.spawn(async move { main(start, inputs).await });
    let (mut last_ms, mut quiet) = (None, Duration::ZERO);
    for (lent, events) in batches {
        // The fault `clock` may set `now` back.
        let elapsed = Duration::from_millis(
            (lent.now - last_ms.replace(lent.now).unwrap_or(lent.now)).max(0) as u64,
        );
        os::set_time_of_day(lent.now, offset, elapsed);
        quiet = if events.is_empty() {
            quiet + elapsed
        } else {
            Duration::ZERO
        };
        io(|io| *io = lent);
        os::IN_TASKS.set(true);
        let delay = runtime.block_on(async {
            advance(elapsed).await;
            events
                .into_iter()
                .filter_map(input_of)
                .for_each(|input| drop(sender.send(input)));
            idle.notified().await;
            if os::HAS_SYMBOLS {
                return next_timer(&idle).await;
            }
            // Otherwise, the node wakes 1, 2, 4 and so on milliseconds after its last event.
            Some(quiet)
        });
        os::IN_TASKS.set(false);
        if let Some(text) = FIRST_PANIC.take() {
            io(|io| io.emit("panic", &[("text", encode(text))]));
        } else if let Some(delay) = delay {
            io(|io| io.wake_after(delay));
        }
        drop(results.send(io(mem::take)));
    }
}

/// tokio would swallow the panic of a task.
fn record_panics() {
    let previous = panic::take_hook();
    panic::set_hook(Box::new(move |info| {
        let text = format!("thread 'main' {info}");
        // The wording depends on the release of tokio.
        if text.contains("cannot call `block_in_place`") || text.contains("can call blocking only")
        {
            os::refuse("call", "tokio::task::block_in_place");
        }
        previous(info);
        let _ = FIRST_PANIC.try_with(|first| first.borrow_mut().get_or_insert(text).len());
    }));
}

fn spawn<F>(main: fn(Start, Inputs) -> F, start: Start) -> Incarnation
where
    F: Future<Output = ()> + Send + 'static,
{
    static HOOK: Once = Once::new();
    HOOK.call_once(record_panics);
    let ((batches, received), (returned, results)) = (sync_mpsc::channel(), sync_mpsc::channel());
    let thread = thread::spawn(move || {
        os::enter(start.seed);
        run(main, start, received, returned);
    });
    Incarnation {
        events: Vec::new(),
        batches,
        results,
        thread: Some(thread),
    }
}

/// Runs all nodes. It spawns `main` for each of them, and again after every crash.
pub fn serve<F: Future<Output = ()> + Send + 'static>(main: fn(Start, Inputs) -> F) {
    dissent::serve(|_, start| spawn(main, start));
}

/// Like `serve`, and spawns `client` for each of the program's own clients.
pub fn serve_with_client<F, C>(main: fn(Start, Inputs) -> F, client: fn(Start, Inputs) -> C)
where
    F: Future<Output = ()> + Send + 'static,
    C: Future<Output = ()> + Send + 'static,
{
    dissent::serve_with_client(
        |_, start| spawn(main, start),
        |_, start| spawn(client, start),
    );
}
