//! Dissent's SDK for Rust; see docs/sdk-rust.md. `dissent init` copies these modules into the crate
//! of a node, where they have the same paths.

// Clippy links nothing, so it can check all features in one run.
#[cfg(all(feature = "threads", feature = "tokio", not(clippy)))]
compile_error!(
    "choose either the feature `threads` or `tokio`: both replace the C library's `socket`"
);

pub mod dissent;
#[cfg(any(feature = "threads", feature = "tokio"))]
mod dissent_calls;
#[cfg(feature = "tokio")]
mod dissent_libc;
pub mod dissent_server;
#[cfg(feature = "threads")]
pub mod dissent_threads;
#[cfg(feature = "tokio")]
pub mod dissent_tokio;
