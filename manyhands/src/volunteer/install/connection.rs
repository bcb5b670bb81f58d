//! Waits until a new service is connected. It can fail where `install` itself has reached the
//! coordinator, because it has other permissions and no variables for a proxy.

use anyhow::{Context as _, Result, ensure};
use std::time::Duration;
use tokio::time::{Instant, sleep};
use volunteer::Control;

/// A volunteer usually connects within a second or two.
pub(super) const TIMEOUT: Duration = Duration::from_secs(30);
const LOOK_EVERY: Duration = Duration::from_millis(100);

/// The error says how far the volunteer has got.
pub(super) async fn wait(control: &Control, timeout: Duration) -> Result<()> {
    let began = Instant::now();
    loop {
        match check(control) {
            Err(_) if began.elapsed() < timeout => sleep(LOOK_EVERY).await,
            checked => return checked,
        }
    }
}

fn check(control: &Control) -> Result<()> {
    let unreadable = "cannot read the service's status";
    let is_running = control.is_running().context(unreadable)?;
    ensure!(is_running, "the service is not running");
    let status = control.status().context(unreadable)?;
    ensure!(
        status.is_some_and(|status| status.connected),
        "the service is running, but has not reached the coordinator"
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use std::fs;

    #[tokio::test]
    async fn only_a_running_volunteer_that_says_so_is_connected() {
        let data = tempfile::tempdir().unwrap();
        let (control, folder) = (Control::of(data.path()), data.path().join("control"));
        fs::create_dir(&folder).unwrap();
        let with_status = async |connected: bool| {
            let status = json!({ "node_key": "0".repeat(64), "url": "", "connected": connected,
                "paused": [], "slots": 1, "running": 0, "preparing": 0, "verified": 0, "credit": 0 });
            fs::write(folder.join("status.json"), status.to_string()).unwrap();
            let waited = wait(&control, Duration::ZERO).await;
            waited.map_err(|error| error.to_string())
        };
        assert!(with_status(true).await.unwrap_err().contains("not running"));
        let lock = fs::File::create(folder.join("lock")).unwrap();
        lock.lock().unwrap();
        assert!(
            with_status(false)
                .await
                .unwrap_err()
                .contains("not reached")
        );
        with_status(true).await.unwrap();
    }
}
