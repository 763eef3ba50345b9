fn deep(n: u64) -> u64 {
    if n == 0 { 0 } else { 1 + deep(n + 1) }
}

fn main() {
    match std::env::args().nth(1).unwrap().as_str() {
        "thread" => drop(std::thread::spawn(|| panic!("no entry")).join()),
        "stack" => println!("{}", deep(1)),
        "memory" => println!("{}", vec![1u8; 1 << 60].len()),
        _ => eprintln!("request failed\n{}", std::backtrace::Backtrace::force_capture()),
    }
}
