//! Gives the thread of a node its own clocks and random numbers, and detects I/O that would bypass
//! Dissent, by defining symbols of the C library. Other threads get the originals. It needs no edits.
#![allow(dead_code)]

use crate::dissent::name;
use std::cell::Cell;
use std::time::{Duration, Instant};

const EPOCH_MS: i64 = 1_700_000_000_000;

thread_local! {
    static NODE: Cell<Option<u64>> = const { Cell::new(None) };
    static RANDOM: Cell<u64> = const { Cell::new(0) };
    static MONOTONIC: Cell<Duration> = const { Cell::new(Duration::from_secs(1 << 20)) };
    /// The time of day at which the monotonic clock was zero.
    static BOOT: Cell<Duration> = const { Cell::new(Duration::ZERO) };
}

pub fn enter(node: u64, seed: u64) {
    NODE.set(Some(node));
    RANDOM.set(seed);
}

pub fn set_monotonic(now: Instant) {
    MONOTONIC.set(MONOTONIC.get() + now.saturating_duration_since(Instant::now()));
}

/// It is `now_ms` once the monotonic clock has advanced by `after`.
pub fn set_time_of_day(now_ms: i64, after: Duration) {
    BOOT.set(Duration::from_millis((EPOCH_MS + now_ms) as u64).saturating_sub(MONOTONIC.get() + after));
}

/// In a node's thread, this ends the program, because the node might never become idle again.
pub fn refuse(what: &str, text: &str) {
    if let Some(node) = NODE.take() {
        println!("{}", serde_json::json!([{"type": "unsupported", "node": name(node), "what": what, "text": text}]));
        std::process::exit(0);
    }
}

/// Here, variadic integer arguments are passed like fixed ones.
#[cfg(all(target_os = "linux", target_env = "gnu", target_pointer_width = "64"))]
mod symbols {
    use super::*;
    use libc::{c_char, c_int, c_long, c_uint, timespec};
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
    #[no_mangle]
    unsafe extern "C" fn clock_gettime(id: c_int, time: *mut timespec) -> c_int {
        if NODE.get().is_none() {
            return original!(clock_gettime(id, time));
        }
        let now = MONOTONIC.get() + if id == libc::CLOCK_REALTIME { BOOT.get() } else { Duration::ZERO };
        *time = timespec { tv_sec: now.as_secs() as _, tv_nsec: now.subsec_nanos() as _ };
        0
    }

    /// For `HashMap` and rand 0.9.
    #[no_mangle]
    unsafe extern "C" fn getrandom(bytes: *mut u8, length: usize, flags: c_uint) -> isize {
        syscall(libc::SYS_getrandom, bytes as _, length, flags as _, 0, 0, 0) as isize
    }

    /// For rand 0.8, which bypasses `getrandom`.
    #[no_mangle]
    unsafe extern "C" fn syscall(number: c_long, a: usize, b: usize, c: usize, d: usize, e: usize, f: usize) -> c_long {
        if number != libc::SYS_getrandom || NODE.get().is_none() {
            return original!(syscall(number, a, b, c, d, e, f));
        }
        for at in 0..b {
            RANDOM.set(BuildHasherDefault::<DefaultHasher>::default().hash_one(RANDOM.get()));
            *(a as *mut u8).add(at) = RANDOM.get() as u8;
        }
        b as c_long
    }

    #[no_mangle]
    unsafe extern "C" fn socket(domain: c_int, kind: c_int, protocol: c_int) -> c_int {
        refuse("socket", "std::net or tokio::net");
        original!(socket(domain, kind, protocol))
    }

    #[no_mangle]
    unsafe extern "C" fn open64(path: *const c_char, flags: c_int, mode: c_uint) -> c_int {
        if flags & libc::O_ACCMODE != libc::O_RDONLY {
            refuse("file", &std::ffi::CStr::from_ptr(path).to_string_lossy());
        }
        original!(open64(path, flags, mode))
    }

    #[no_mangle]
    unsafe extern "C" fn pthread_create(thread: usize, attributes: usize, start: usize, argument: usize) -> c_int {
        refuse("thread", "thread::spawn, spawn_blocking or tokio::fs");
        original!(pthread_create(thread, attributes, start, argument))
    }
}
