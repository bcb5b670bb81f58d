//! Expired outputs: explains when they were deleted and what can still be verified.

use crate::failure::{Exit, exit_of, with_exit};
use crate::print::time;
use platform::clock::Clock;
use shared::api::jobs::JobView;
use shared::ids::{JobId, UnixMs};
use submitter::connection::ApiClient;

/// Replaces a "not found" error by an explanation if the job's outputs have expired.
pub(super) async fn explain_expired(
    client: &ApiClient,
    job: JobId,
    error: anyhow::Error,
) -> anyhow::Error {
    if exit_of(&error) != Exit::NotFound {
        return error;
    }
    match client.job(job).await {
        Ok(view) if view.outputs_expired => {
            with_exit(Exit::NotFound, words(&view, &client.address().text()))
        }
        _ => error,
    }
}

fn words(view: &JobView, url: &str) -> String {
    let id = view.job_id;
    let fate = if let Some(at) = view.deleted_at_ms {
        format!("were deleted on request on {} UTC", time(at))
    } else {
        let outputs = deletion(view.kept_until_ms, Clock::System.now());
        format!("have expired: its outputs {outputs}")
    };
    format!(
        "the results of job {id} {fate}.\n\
         The accepted votes stay on the ledger and can still be verified, with the SHA-256 of every output:\n  \
         manyhands ledger verify --url {url}\n  \
         manyhands ledger show {id} --url {url}\n\
         If you exported the job before, you can still get its result: manyhands job results --from DIR"
    )
}

/// Says when the outputs were deleted. The coordinator may have deleted them too early.
fn deletion(kept_until: Option<UnixMs>, now: UnixMs) -> String {
    match kept_until {
        Some(until) if until > now => format!(
            "were deleted, although they should be kept until {} UTC: ask the coordinator's operator",
            time(until)
        ),
        Some(until) => format!("were kept until {} UTC and then deleted", time(until)),
        None => "were kept for some days after its end and then deleted".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn outputs_that_went_before_their_time_are_not_said_to_have_been_kept() {
        let (now, later) = (UnixMs(1_800_000_000_000), UnixMs(1_800_000_000_001));
        assert!(deletion(Some(now), now).starts_with("were kept until 2027-01-15"));
        let early = deletion(Some(later), now);
        assert!(
            early.contains("although they should be kept until"),
            "{early}"
        );
    }
}
