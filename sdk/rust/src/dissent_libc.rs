//! Gives the thread of a node its own clocks and random numbers, and detects I/O that would bypass
//! Dissent, by defining symbols of the C library. Other threads get the originals. It needs no edits.
#![allow(dead_code, unsafe_op_in_unsafe_fn)]

use crate::dissent::{self, unsupported};
use std::cell::Cell;
use std::time::{Duration, Instant};

const EPOCH_MS: i64 = 1_700_000_000_000;

/// Tasks that read the clock this often are waiting, but time passes only while all of them sleep.
const CLOCK_READS_MAX: u64 = 200_000;

/// Whether the module `symbols` exists on this platform.
pub const HAS_SYMBOLS: bool = cfg!(all(
    target_os = "linux",
    target_env = "gnu",
    target_pointer_width = "64"
));

thread_local! {
    static IN_NODE: Cell<bool> = const { Cell::new(false) };
    /// Whether the thread runs the node's tasks, and not the glue's own code.
    pub static IN_TASKS: Cell<bool> = const { Cell::new(false) };
    /// If set, the thread's next timed wait calls this with its timeout, and expires at once.
    pub static ON_WAIT: Cell<Option<fn(Duration)>> = const { Cell::new(None) };
    /// What such a wait adds to the clocks, for a caller that checks whether its time has passed.
    pub static SKIPPED: Cell<Duration> = const { Cell::new(Duration::ZERO) };
    /// Since the runtime has last parked.
    static CLOCK_READS: Cell<u64> = const { Cell::new(0) };
    static BUSY_WAIT_PLACE: Cell<Option<String>> = const { Cell::new(None) };
    static RANDOM: Cell<u64> = const { Cell::new(0) };
    static MONOTONIC: Cell<Duration> = const { Cell::new(Duration::from_secs(1 << 20)) };
    /// The time of day at which the monotonic clock was zero.
    static BOOT: Cell<Duration> = const { Cell::new(Duration::ZERO) };
}

pub fn enter(seed: u64) {
    IN_NODE.set(true);
    RANDOM.set(seed);
}

pub fn set_monotonic(now: Instant) {
    MONOTONIC.set(MONOTONIC.get() + now.saturating_duration_since(Instant::now()));
    CLOCK_READS.set(0);
}

/// Counts a reading of a clock, and returns what to add to it. In a busy wait the clock races, so
/// that the task returns to tokio's scheduler, whose own reading reports this limit. An endless loop
/// never returns there, and so fails.
fn count_read() -> Duration {
    if !IN_TASKS.get() {
        return Duration::ZERO;
    }
    let reads = CLOCK_READS.replace(CLOCK_READS.get() + 1);
    if reads >= CLOCK_READS_MAX && tokio::task::try_id().is_none() {
        IN_TASKS.set(false);
        let place = BUSY_WAIT_PLACE.take().unwrap_or_default();
        let text = format!("`std::time` or `yield_now` in a busy wait{place}");
        dissent::refuse("call", &text);
    }
    if reads == CLOCK_READS_MAX {
        BUSY_WAIT_PLACE.set(dissent::calling_place());
    }
    Duration::from_millis(reads.saturating_sub(CLOCK_READS_MAX))
}

/// Makes the time of day `now_ms` plus `offset`, once the monotonic clock has advanced by `after`.
pub fn set_time_of_day(now_ms: i64, offset: Duration, after: Duration) {
    let time = Duration::from_millis((EPOCH_MS + now_ms) as u64) + offset;
    BOOT.set(time.saturating_sub(MONOTONIC.get() + after));
}

/// Ends the test as inconclusive, if this is the thread of a node.
pub fn refuse(what: &str, text: &str) {
    IN_TASKS.set(false);
    if IN_NODE.take() {
        unsupported(what, text);
    }
}

#[unsafe(no_mangle)]
unsafe extern "C" fn socket(domain: i32, kind: i32, protocol: i32) -> i32 {
    refuse("socket", "std::net or tokio::net");
    let original: unsafe extern "C" fn(i32, i32, i32) -> i32 =
        std::mem::transmute(libc::dlsym(libc::RTLD_NEXT, c"socket".as_ptr()));
    original(domain, kind, protocol)
}

/// Here, variadic integer arguments are passed like fixed ones.
#[cfg(all(target_os = "linux", target_env = "gnu", target_pointer_width = "64"))]
mod symbols {
    use super::*;
    use libc::{c_char, c_int, c_long, c_uint, timespec};
    use std::backtrace::Backtrace;
    use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
    use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

    /// Calls the C library's function. A lock would itself call `syscall`.
    macro_rules! original {
        ($name:ident($($argument:expr),*)) => {{
            static ADDRESS: AtomicUsize = AtomicUsize::new(0);
            if ADDRESS.load(Relaxed) == 0 {
                let name = concat!(stringify!($name), "\0");
                ADDRESS.store(libc::dlsym(libc::RTLD_NEXT, name.as_ptr().cast()) as usize, Relaxed);
            }
            let function: unsafe extern "C" fn(usize, ...) -> c_long = std::mem::transmute(ADDRESS.load(Relaxed));
            function($($argument as usize),*) as _
        }};
    }

    /// For `Instant` and `SystemTime`.
    #[unsafe(no_mangle)]
    unsafe extern "C" fn clock_gettime(id: c_int, time: *mut timespec) -> c_int {
        if !IN_NODE.get() {
            return original!(clock_gettime(id, time));
        }
        let now = MONOTONIC.get()
            + SKIPPED.get()
            + count_read()
            + if id == libc::CLOCK_REALTIME {
                BOOT.get()
            } else {
                Duration::ZERO
            };
        *time = timespec {
            tv_sec: now.as_secs() as _,
            tv_nsec: now.subsec_nanos() as _,
        };
        0
    }

    /// For `HashMap` and rand 0.9.
    #[unsafe(no_mangle)]
    unsafe extern "C" fn getrandom(bytes: *mut u8, length: usize, flags: c_uint) -> isize {
        syscall(libc::SYS_getrandom, bytes as _, length, flags as _, 0, 0, 0) as isize
    }

    /// For rand 0.8, which bypasses `getrandom`, and for the waits of std and parking_lot.
    #[unsafe(no_mangle)]
    unsafe extern "C" fn syscall(
        number: c_long,
        a: usize,
        b: usize,
        c: usize,
        d: usize,
        e: usize,
        f: usize,
    ) -> c_long {
        if number == libc::SYS_futex && IN_TASKS.get() {
            if let Some(result) = futex(a, b as c_int, c as u32, (d as *const timespec).as_ref()) {
                return result;
            }
        }
        if number != libc::SYS_getrandom || !IN_NODE.get() {
            return original!(syscall(number, a, b, c, d, e, f));
        }
        for at in 0..b {
            RANDOM.set(BuildHasherDefault::<DefaultHasher>::default().hash_one(RANDOM.get()));
            *(a as *mut u8).add(at) = RANDOM.get() as u8;
        }
        b as c_long
    }

    /// The state of a thread that std has parked. Mutexes wait for another value.
    const PARKED: u32 = u32::MAX;

    /// Handles the waits of the runtime and of a task that blocks. None leaves a call to the kernel.
    unsafe fn futex(
        address: usize,
        operation: c_int,
        value: u32,
        timeout: Option<&timespec>,
    ) -> Option<c_long> {
        let origin = match operation & !libc::FUTEX_PRIVATE_FLAG {
            libc::FUTEX_WAIT => Duration::ZERO,
            libc::FUTEX_WAIT_BITSET => MONOTONIC.get(),
            _ => return None,
        };
        let timeout = timeout
            .map(|one| Duration::new(one.tv_sec as _, one.tv_nsec as _).saturating_sub(origin));
        if value != PARKED && timeout.and_then(skip_wait).is_some() {
            *libc::__errno_location() = libc::ETIMEDOUT;
            return Some(-1);
        }
        // No other task can run now, but a thread from before `serve` may still end the wait.
        let limit = timespec {
            tv_sec: 1,
            tv_nsec: 0,
        };
        let wait = libc::FUTEX_WAIT | libc::FUTEX_PRIVATE_FLAG;
        let result: c_long = original!(syscall(
            libc::SYS_futex,
            address,
            wait,
            value,
            &raw const limit
        ));
        if result >= 0 || *libc::__errno_location() != libc::ETIMEDOUT {
            return Some(result);
        }
        if value == PARKED {
            refuse("call", "a blocking `recv`, `block_on` or `park` in a task");
        }
        if timeout.is_some() || Backtrace::force_capture().to_string().contains("Condvar") {
            refuse("call", "a `Condvar` or a timed lock in a task");
        }
        // A task cannot hold a mutex of std across an `await`, so this deadlock is real.
        None
    }

    fn skip_wait(timeout: Duration) -> Option<()> {
        ON_WAIT.take()?(timeout);
        SKIPPED.set(timeout);
        Some(())
    }

    /// With its features for I/O or signals, tokio waits here. A node gets no events.
    #[unsafe(no_mangle)]
    unsafe extern "C" fn epoll_wait(
        poll: c_int,
        events: usize,
        count: c_int,
        timeout_ms: c_int,
    ) -> c_int {
        if !IN_TASKS.get() {
            return original!(epoll_wait(poll, events, count, timeout_ms));
        }
        if timeout_ms > 0 {
            skip_wait(Duration::from_millis(timeout_ms as u64));
        }
        0
    }

    #[unsafe(no_mangle)]
    unsafe extern "C" fn epoll_ctl(
        poll: c_int,
        operation: c_int,
        file: c_int,
        event: usize,
    ) -> c_int {
        if IN_TASKS.get() {
            refuse("call", "tokio's I/O on a socket, a pipe or a process");
        }
        original!(epoll_ctl(poll, operation, file, event))
    }

    /// Accepts a node's signal handler without installing it, so that signals still end the process.
    #[unsafe(no_mangle)]
    unsafe extern "C" fn sigaction(signal: c_int, action: usize, previous: usize) -> c_int {
        // std's handler for these must be able to remove itself.
        let is_fault = [libc::SIGSEGV, libc::SIGBUS].contains(&signal);
        let action = if IN_TASKS.get() && !is_fault {
            0
        } else {
            action
        };
        original!(sigaction(signal, action, previous))
    }

    #[unsafe(no_mangle)]
    unsafe extern "C" fn open64(path: *const c_char, flags: c_int, mode: c_uint) -> c_int {
        if flags & libc::O_ACCMODE != libc::O_RDONLY {
            let name = std::ffi::CStr::from_ptr(path).to_string_lossy();
            if !std::env::var("ANTITHESIS_SDK_LOCAL_OUTPUT").is_ok_and(|allowed| allowed == name) {
                refuse("file", &name);
            }
        }
        original!(open64(path, flags, mode))
    }

    #[unsafe(no_mangle)]
    unsafe extern "C" fn pthread_create(
        thread: usize,
        attributes: usize,
        start: usize,
        argument: usize,
    ) -> c_int {
        refuse("thread", "thread::spawn, spawn_blocking or tokio::fs");
        original!(pthread_create(thread, attributes, start, argument))
    }
}
