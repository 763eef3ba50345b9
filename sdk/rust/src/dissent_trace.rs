//! The places and the state of a traced node: see docs/source-lines.md. It needs no edits.

use serde_json::{Value, json};
use std::backtrace::Backtrace;
use std::collections::{BTreeMap, VecDeque};
use std::ffi::c_void;
use std::fmt::{self, Debug, Write};
use std::panic::Location;
use std::path::{Path, PathBuf};
use std::sync::Mutex;

// As docs/source-lines.md states them.
const FIELDS: usize = 400;
const DEPTH: usize = 6;
const ITEMS: usize = 8;
const CHARACTERS: usize = 40;
const TEXT_BYTES: usize = 1 << 20;
const TEXT_NESTING: usize = 100;
const FRAMES: usize = 6;

/// Values as text, by the path of their field.
pub type Fields = BTreeMap<String, String>;

/// A file and a line.
type Place = (PathBuf, u32);

/// Begins at the innermost frame of the library. If there is none, it begins at `caller`.
pub fn stack_of(caller: &Location) -> Value {
    // Resolving a backtrace takes far longer than unwinding.
    static KNOWN: Mutex<BTreeMap<(Vec<usize>, u32), Value>> = Mutex::new(BTreeMap::new());
    let mut known = KNOWN.lock().unwrap();
    let stack = known.entry((return_addresses(), caller.line()));
    stack.or_insert_with(|| resolved_stack(caller)).clone()
}

fn return_addresses() -> Vec<usize> {
    type Visit = extern "C" fn(*mut c_void, &mut Vec<usize>) -> i32;
    unsafe extern "C" {
        fn _Unwind_Backtrace(visit: Visit, addresses: *mut c_void) -> i32;
        fn _Unwind_GetIP(frame: *mut c_void) -> usize;
    }
    extern "C" fn visit(frame: *mut c_void, addresses: &mut Vec<usize>) -> i32 {
        // SAFETY: the unwinder has passed this frame.
        addresses.push(unsafe { _Unwind_GetIP(frame) });
        0
    }
    let mut addresses = Vec::new();
    // SAFETY: only `visit` uses the pointer, during this call.
    unsafe { _Unwind_Backtrace(visit, (&raw mut addresses).cast()) };
    addresses
}

fn resolved_stack(caller: &Location) -> Value {
    let folder = Path::new(option_env!("CARGO_MANIFEST_DIR").unwrap_or_default());
    let folder = folder.canonicalize().unwrap_or_default();
    // The compiler's paths are relative to the workspace, which is the crate or a folder above it.
    let file = folder
        .ancestors()
        .find_map(|folder| folder.join(caller.file()).canonicalize().ok())
        .unwrap_or_else(|| caller.file().into());
    let mut places = tested_frames();
    let library = places
        .iter()
        .position(|(file, _)| !file.starts_with(&folder));
    if let Some(first) = library {
        places.drain(..first);
    } else {
        places.splice(..places.len().min(1), [(file, caller.line())]);
    }
    let places = places.iter().take(FRAMES);
    Value::from_iter(
        places.map(|(file, line)| json!({"file": file.to_string_lossy(), "line": line})),
    )
}

/// Innermost first. Only code with debug information has files and lines.
fn tested_frames() -> Vec<Place> {
    let trace = Backtrace::force_capture().to_string();
    let lines: Vec<_> = trace.lines().map(str::trim).collect();
    // The function `main` is in every stack.
    let frames = lines.windows(2).filter(|two| !two[0].ends_with("::main"));
    let places = frames.filter_map(|two| {
        let (place, _column) = two[1].strip_prefix("at ")?.rsplit_once(':')?;
        let (file, line) = place.rsplit_once(':')?;
        Some((Path::new(file).canonicalize().ok()?, line.parse().ok()?))
    });
    places.filter(|(file, _)| is_tested(file)).collect()
}

/// Whether a file belongs to the project or to a consensus library, and not to the glue or a runtime.
fn is_tested(file: &Path) -> bool {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    let path = file.to_string_lossy().to_lowercase();
    let dependency = ["/registry/src/", "/git/checkouts/", "/vendor/"]
        .iter()
        .find_map(|folder| path.rsplit_once(folder));
    let is_consensus = |rest: &str| {
        ["raft", "paxos", "consensus"]
            .iter()
            .any(|word| rest.contains(word))
    };
    name.ends_with(".rs")
        && name != "dissent.rs"
        && !name.starts_with("dissent_")
        && !["/library/core/", "/library/std/", "/library/alloc/"]
            .iter()
            .any(|folder| path.contains(folder))
        && dependency.is_none_or(|(_, rest)| is_consensus(rest))
}

/// Replaces `fields` by those of `state`, and returns the differences.
pub fn update(fields: &mut Fields, state: &dyn Debug) -> BTreeMap<String, Option<String>> {
    let mut output = Bounded::default();
    let _ = write!(output, "{state:?}"); // At a limit, the text so far is used.
    let before = std::mem::replace(fields, fields_of(&output.text));
    let paths = before.keys().chain(fields.keys());
    paths
        .filter(|&path| before.get(path) != fields.get(path))
        .map(|path| (path.clone(), fields.get(path).cloned()))
        .collect()
}

/// Stops the formatting of a huge or cyclic value.
#[derive(Default)]
struct Bounded {
    text: String,
    nesting: usize,
}

impl Write for Bounded {
    fn write_str(&mut self, part: &str) -> fmt::Result {
        self.text.push_str(part);
        for byte in part.bytes() {
            match byte {
                b'(' | b'[' | b'{' => self.nesting += 1,
                b')' | b']' | b'}' => self.nesting = self.nesting.saturating_sub(1),
                _ => {}
            }
        }
        let fits = self.text.len() <= TEXT_BYTES && self.nesting <= TEXT_NESTING;
        fits.then_some(()).ok_or(fmt::Error)
    }
}

/// Splits at each separator outside brackets and strings, and stops at an unmatched closing bracket.
fn split<'a>(text: &'a str, separator: &str) -> Vec<&'a str> {
    let (mut parts, mut start, mut end) = (Vec::new(), 0, text.len());
    let (mut nesting, mut is_quoted) = (0, false);
    let mut bytes = text.bytes().enumerate();
    while let Some((at, byte)) = bytes.next() {
        match byte {
            b'\\' => drop(bytes.next()),
            b'"' => is_quoted = !is_quoted,
            _ if is_quoted => {}
            b'\'' if text.as_bytes().get(at + 2) == Some(&b'\'') => drop(bytes.nth(1)),
            b'(' | b'[' | b'{' => nesting += 1,
            b')' | b']' | b'}' if nesting == 0 => {
                end = at;
                break;
            }
            b')' | b']' | b'}' => nesting -= 1,
            _ if nesting == 0 && text.as_bytes()[at..].starts_with(separator.as_bytes()) => {
                parts.push(text[start..at].trim());
                start = at + separator.len();
            }
            _ => {}
        }
    }
    parts.push(text[start..end].trim());
    parts.retain(|part| !["", ".."].contains(part));
    parts
}

fn shortened(text: &str) -> String {
    match text.char_indices().nth(CHARACTERS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.into(),
    }
}

/// Parses the output of `Debug`. Breadth first, so that the limit cuts the deepest fields.
fn fields_of(text: &str) -> Fields {
    let mut fields = Fields::new();
    let mut queue = VecDeque::from([("state".to_string(), text, 0)]);
    while let Some((path, text, depth)) = queue.pop_front().filter(|_| fields.len() < FIELDS) {
        // A value such as `Some(3)` stays whole.
        let has_parts =
            depth < DEPTH && text.contains(['[', '{']) && !text.starts_with(['"', '\'']);
        let Some(open) = text.find(['(', '[', '{']).filter(|_| has_parts) else {
            fields.insert(path, shortened(text));
            continue;
        };
        let mut items = split(&text[open + 1..], ", ");
        let is_collection = text.starts_with(['[', '{']);
        if is_collection {
            fields.insert(format!("{path}.len"), items.len().to_string());
        } else if open > 0 {
            fields.insert(path.clone(), shortened(text[..open].trim()));
        }
        if text.starts_with('{') {
            // The order of a `HashMap` does not repeat. Shorter keys come first, as numbers do.
            items.sort_by_key(|&item| (item.find(": ").unwrap_or(item.len()), item));
        }
        for (index, &item) in items.iter().enumerate() {
            let (key, value) = match split(item, ": ")[..] {
                [key, value] => (shortened(key.trim_matches('"')), value),
                _ => (index.to_string(), item),
            };
            if !is_collection {
                queue.push_back((format!("{path}.{key}"), value, depth + 1));
            } else if index < ITEMS / 2 || index + ITEMS / 2 >= items.len() {
                queue.push_back((format!("{path}[{key}]"), value, depth + 1));
            }
        }
    }
    fields
}
