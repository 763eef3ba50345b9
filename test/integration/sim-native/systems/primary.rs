//! A key-value store in the memory of n1, to which the other nodes forward requests.
//! With the mode `cached`, a node that cannot reach n1 serves stale reads from its own copy.
//!
//!     primary MODE CLIENT-ADDRESS PEER-ADDRESS PRIMARY-ADDRESS
//!     primary client ADDRESS

use std::collections::HashMap;
use std::io::{stdin, BufRead, BufReader, ErrorKind, Result, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::Mutex;
use std::{env, thread, time::Duration};

/// A request is `KEY` or `KEY VALUE`, and the response is the key's value.
fn request(address: &str, line: &str, timeout_ms: u64) -> Result<String> {
    let timeout = Duration::from_millis(timeout_ms);
    let mut stream = TcpStream::connect_timeout(&address.parse().unwrap(), timeout)?;
    stream.set_read_timeout(Some(timeout))?;
    stream.write_all(format!("{line}\n").as_bytes())?;
    read_line(&stream)
}

fn read_line(stream: &TcpStream) -> Result<String> {
    BufReader::new(stream).lines().next().ok_or(ErrorKind::UnexpectedEof)?
}

fn serve(mut stream: TcpStream, args: &[String], data: &Mutex<HashMap<String, String>>) -> Result<()> {
    let line = read_line(&stream)?;
    let (key, written) = line.split_once(' ').map_or((&*line, None), |(k, v)| (k, Some(v)));
    assert!(args[1] != "fragile" || key != "k0" || written.is_none(), "the key {key} is read-only");
    let latest = if args[3] == args[4] {
        written.map(String::from)
    } else {
        match request(&args[4], &line, 100) {
            Err(_) if args[1] == "cached" && written.is_none() => None,
            response => Some(response?),
        }
    };
    let mut data = data.lock().unwrap();
    data.extend(latest.map(|value| (key.to_string(), value)));
    stream.write_all(format!("{}\n", data.get(key).map_or("null", |value| value)).as_bytes())
}

fn client(address: &str) {
    eprintln!("client of {address}");
    for line in stdin().lines().map(Result::unwrap) {
        let key = line.split('"').nth(7).unwrap();
        let text = match line.split_once("\"value\":") {
            Some((_, value)) => format!("{key} {}", &value[..value.len() - 1]),
            None => key.to_string(),
        };
        match request(address, &text, 500) {
            Ok(value) => println!("{{\"type\":\"ok\",\"value\":{value}}}"),
            Err(error) => println!("{{\"type\":\"info\",\"error\":\"{error}\"}}"),
        }
    }
}

fn main() {
    let args = &env::args().collect::<Vec<_>>();
    if args[1] == "client" {
        return client(&args[2]);
    }
    let data = &Mutex::new(HashMap::new());
    thread::scope(|scope| {
        for address in [&args[3], &args[2]] {
            let listener = TcpListener::bind(address).unwrap();
            scope.spawn(move || {
                for stream in listener.incoming().flatten() {
                    scope.spawn(move || serve(stream, args, data));
                }
            });
        }
    });
}
