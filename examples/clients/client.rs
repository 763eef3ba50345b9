//! A Dissent client: one JSON operation per line on stdin, one outcome per line on stdout. Adapt `execute` to your service.
use std::io::{Read, Write};

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

/// `value` is JSON.
fn execute(address: &str, f: &str, key: &str, value: &str) -> Result<String> {
    let (method, value) = match f {
        "read" => ("GET", ""),
        "write" => ("PUT", value),
        "delete" => ("DELETE", ""),
        _ => return Err(format!("unknown operation: {f}").into()),
    };
    let path: String = key.bytes().map(|byte| format!("%{byte:02X}")).collect();
    let request = format!("{method} /kv/{path} HTTP/1.0\r\nContent-Length: {}\r\n\r\n{value}", value.len());
    let mut server = std::net::TcpStream::connect(address)?;
    server.write_all(request.as_bytes())?;
    let mut response = String::new();
    server.read_to_string(&mut response)?;
    let (head, body) = response.split_once("\r\n\r\n").ok_or("no response")?;
    Ok(match (head[9..12].parse::<u16>()?, f) {
        // Not executed, so another node may be tried.
        (status @ (421 | 503), _) => format!(r#"{{"type":"fail","error":"status {status}","retry":true}}"#),
        (404, "read" | "delete") | (200..=299, "write" | "delete") => r#"{"type":"ok","value":null}"#.to_string(),
        (200, _) if !body.is_empty() => format!(r#"{{"type":"ok","value":{}}}"#, body.trim()),
        // It may have taken effect.
        (status, _) => format!(r#"{{"type":"info","error":"status {status}"}}"#),
    })
}

// An error ends the process: the operation is indeterminate, and Dissent starts another.
fn main() -> Result<()> {
    let address = std::env::args().skip(1).collect::<Vec<_>>().join(":");
    for line in std::io::stdin().lines() {
        // The fields come in the order f, key, value. In a Cargo project, use serde_json instead.
        let line = line?;
        let strings: Vec<&str> = line.split('"').collect();
        let value = line[..line.len() - 1].split_once(r#","value":"#).map_or("", |(_, value)| value);
        println!("{}", execute(&address, strings[3], strings[7], value)?);
    }
    Ok(())
}
