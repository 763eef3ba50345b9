//! The library that the probes for Rust wrap. It lies outside their crate, and calls back.

pub fn campaign(send: &mut dyn FnMut(&str)) {
    request_vote("n2", send);
    request_vote("n3", send);
}

fn request_vote(to: &str, send: &mut dyn FnMut(&str)) {
    send(to);
}
