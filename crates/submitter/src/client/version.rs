//! Refuses a coordinator that is older than this client supports. Servers are upgraded first, so no
//! other code asks what a coordinator can do.

use crate::call::{Call, Caller};
use crate::error::{ClientError, OldCoordinator};
use crate::request_sender::RequestSender;
use crate::transport::Transport;
use semver::Version;
use shared::api::downloads::DownloadList;
use shared::api::routes;
use shared::api::status::Status;

/// Raise this when the client begins to use something that earlier coordinators lack.
const OLDEST_COORDINATOR: Version = Version::new(0, 7, 0);

pub(super) async fn check<T: Transport>(
    sender: &RequestSender<'_, T>,
    status: &Status,
) -> Result<(), ClientError> {
    // Storage nodes answer too, as not leading. Results can be read from those of every release.
    if !status.leading {
        return Ok(());
    }

    let found = Version::parse(&status.version);
    let found = found.map_err(|error| sender.not_understood(format!("its version: {error}")))?;
    if found >= OLDEST_COORDINATOR {
        return Ok(());
    }

    let listed = Call::of(Caller::Anyone, routes::downloads());
    let downloads = sender.json::<DownloadList>(&listed).await;
    Err(ClientError::OldCoordinator(Box::new(OldCoordinator {
        url: sender.transport.url(),
        found,
        needed: OLDEST_COORDINATOR,
        offers_client: downloads.is_ok_and(|list| !list.files.is_empty()),
    })))
}

#[cfg(test)]
mod tests {
    use crate::client::Client;
    use crate::scripted::{Scripted, ScriptedAnswer, at_once, status};
    use serde_json::json;
    use shared::api::problem::ProblemCode;
    use shared::api::status::Status;
    use shared::ids::Digest;

    fn open(version: &str, leading: bool, downloads: ScriptedAnswer) -> Result<(), String> {
        let status = Status {
            version: version.to_owned(),
            leading,
            ..status()
        };
        let opened = at_once(Client::open(Scripted::with_status(&status, [downloads])));
        opened.map(drop).map_err(|error| error.to_string())
    }

    fn no_route() -> ScriptedAnswer {
        ScriptedAnswer::refused(ProblemCode::NotFound)
    }

    #[test]
    fn newer_coordinators_and_old_storage_nodes_are_accepted() {
        for version in ["0.7.0", "0.10.0", "1.0.0"] {
            assert_eq!(open(version, true, no_route()), Ok(()), "{version}");
        }
        assert_eq!(open("0.1.0", false, no_route()), Ok(()));
    }

    #[test]
    fn an_old_coordinator_is_refused_with_its_downloads_if_it_has_any() {
        let file = json!({ "name": "a.zip", "size_bytes": 1, "sha256": Digest::of(b"a") });
        for (downloads, is_offered) in [
            (no_route(), false),
            (ScriptedAnswer::json(&json!({ "files": [] })), false),
            (ScriptedAnswer::json(&json!({ "files": [file] })), true),
        ] {
            let said = open("0.6.0", true, downloads).unwrap_err();
            assert!(said.contains("has version 0.6.0"), "{said}");
            assert_eq!(said.contains("the test/downloads"), is_offered, "{said}");
        }
    }
}
