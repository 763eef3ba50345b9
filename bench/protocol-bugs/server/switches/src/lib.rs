//! Selects mutants at run time. The build of the mutant schemata replaces `names.rs`.

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

/// Sorted. A mutant's ID is its index.
const NAMES: &[&str] = include!("names.rs");
static ACTIVE: [AtomicBool; NAMES.len()] = [const { AtomicBool::new(false) }; NAMES.len()];
static REACHED: [AtomicBool; NAMES.len()] = [const { AtomicBool::new(false) }; NAMES.len()];

/// Ignores other names, such as `none`.
pub fn select(names: &[&str]) {
    ACTIVE.iter().chain(&REACHED).for_each(|flag| flag.store(false, Relaxed));
    for id in names.iter().flat_map(|name| NAMES.binary_search(name)) {
        ACTIVE[id].store(true, Relaxed);
    }
}

/// Since the last `select`.
pub fn reached() -> Vec<&'static str> {
    (0..NAMES.len()).filter(|&id| REACHED[id].load(Relaxed)).map(|id| NAMES[id]).collect()
}

#[inline(always)]
pub fn on(id: usize) -> bool {
    // SAFETY: only one thread runs mutated code.
    unsafe {
        *REACHED[id].as_ptr() = true;
        *ACTIVE[id].as_ptr()
    }
}
