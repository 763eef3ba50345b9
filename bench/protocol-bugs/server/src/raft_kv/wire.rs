//! The library's messages in protobuf or, with `--json=true`, in JSON.

use crate::IS_JSON;
use protobuf::Message as _;
use raft::prelude::*;
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize)]
struct JsonEntry {
    term: u64,
    /// The whole entry.
    data: String,
}

#[derive(Serialize, Deserialize)]
struct Json {
    r#type: String,
    term: u64,
    index: u64,
    log_term: u64,
    commit: u64,
    reject: bool,
    entries: Vec<JsonEntry>,
    /// The whole message without its entries.
    rest: String,
}

/// Two letters for each byte of its protobuf encoding.
fn to_text(value: &impl protobuf::Message) -> String {
    let bytes = value.write_to_bytes().unwrap();
    String::from_utf8(bytes.iter().flat_map(|b| [b'a' + (b >> 4), b'a' + (b & 15)]).collect())
        .unwrap()
}

fn from_text<T: protobuf::Message>(text: &str) -> T {
    let pairs = text.as_bytes().chunks(2);
    let bytes: Vec<u8> = pairs.map(|two| (two[0] - b'a') << 4 | (two[1] - b'a')).collect();
    T::parse_from_bytes(&bytes).expect("invalid message")
}

pub fn encode(message: &Message) -> Vec<u8> {
    if !*IS_JSON {
        return message.write_to_bytes().unwrap();
    }
    let mut rest = message.clone();
    let entries = rest.take_entries();
    let json = Json {
        r#type: format!("{:?}", message.msg_type),
        term: message.term,
        index: message.index,
        log_term: message.log_term,
        commit: message.commit,
        reject: message.reject,
        entries: entries.iter().map(|e| JsonEntry { term: e.term, data: to_text(e) }).collect(),
        rest: to_text(&rest),
    };
    serde_json::to_vec(&json).unwrap()
}

pub fn decode(bytes: &[u8]) -> Message {
    if !*IS_JSON {
        return Message::parse_from_bytes(bytes).expect("invalid message");
    }
    let json: Json = serde_json::from_slice(bytes).expect("invalid message");
    let entries = json.entries.iter().map(|entry| from_text(&entry.data)).collect();
    Message { entries, ..from_text(&json.rest) }
}
