//! Results that are the same in a node and in an ordinary program on tokio.

use std::future::pending;
use std::time::{Duration, Instant};
use tokio::time::{interval, sleep, timeout};
use tokio::{sync::watch, task};

const PAUSE: Duration = Duration::from_millis(3);

pub async fn all() -> String {
    let mut lines = vec![format!(
        "timeout: {:?}",
        timeout(PAUSE, pending::<()>()).await
    )];

    let (start, mut ticks) = (Instant::now(), interval(PAUSE));
    let (first, second) = (ticks.tick().await, ticks.tick().await);
    lines.push(format!(
        "interval: {:?} {}",
        second - first,
        start.elapsed() >= PAUSE
    ));

    let mut timer = Box::pin(sleep(Duration::MAX));
    lines.push(format!(
        "distant: {:?}",
        timeout(Duration::ZERO, &mut timer).await
    ));
    timer.as_mut().reset((start + 30 * PAUSE).into());
    timer.await;
    lines.push(format!("reset: {}", start.elapsed() >= 30 * PAUSE));

    let (sender, mut receiver) = watch::channel(0);
    let worker = task::spawn(async move {
        task::yield_now().await;
        sleep(Duration::from_micros(10)).await;
        sender.send_replace(7);
        pending::<()>().await
    });
    lines.push(format!("watch: {:?}", receiver.changed().await));
    worker.abort();
    lines.push(format!(
        "abort: {}",
        worker.await.unwrap_err().is_cancelled()
    ));
    lines.push(format!("closed: {:?}", receiver.changed().await));
    lines.join("\n") + "\ndone"
}
