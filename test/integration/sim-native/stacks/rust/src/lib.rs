use std::{fs, future::Future, sync::Mutex, time::Duration};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};

pub type Result<T> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;

pub fn arguments() -> [String; 5] {
    std::env::args().skip(1).collect::<Vec<_>>().try_into().unwrap()
}

pub fn apply(request: &str) -> String {
    static LOCK: Mutex<()> = Mutex::new(());
    let _guard = LOCK.lock();
    let Some((key, value)) = request.split_once('=') else {
        return fs::read_to_string(request).unwrap_or("null".into());
    };
    fs::write("new", value).unwrap();
    fs::rename("new", key).unwrap();
    value.into()
}

pub async fn serve_clients<F: Future<Output = Result<String>> + Send>(
    port: &str,
    forward: impl FnOnce(String) -> F + Clone + Send + 'static,
) -> Result<()> {
    let listener = tokio::net::TcpListener::bind(format!("127.0.0.1:{port}")).await?;
    loop {
        let mut stream = BufReader::new(listener.accept().await?.0);
        let forward = forward.clone();
        tokio::spawn(async move {
            let mut head = String::new();
            while stream.read_line(&mut head).await? > 2 {}
            let request = head.split(' ').nth(1).ok_or("no path")?[1..].to_string();
            let (status, body) = match tokio::time::timeout(Duration::from_millis(500), forward(request)).await? {
                Ok(value) => ("200 OK", value),
                Err(error) => ("500 Error", error.to_string()),
            };
            let text = format!("HTTP/1.1 {status}\r\nconnection: close\r\ncontent-length: {}\r\n\r\n{body}", body.len());
            Result::Ok(stream.write_all(text.as_bytes()).await?)
        });
    }
}
