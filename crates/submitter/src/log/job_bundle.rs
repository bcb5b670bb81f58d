//! Proof bundles of jobs, as servers send them. Callers verify them under the pinned policy.

use super::error::LedgerError;
use crate::client::Client;
use crate::transport::Transport;
use bytes::Bytes;
use shared::api::problem::ProblemCode;
use shared::ids::{Digest, JobId};
use shared::ledger::bundle::ProofBundle;
use std::ops::Range;

const UNKNOWN_POLICY: &str = "policy_pinned";

/// Downloads the proof bundle of a job, or of some of its tasks, of at most `max` bytes. `policy`
/// is the hash of the pinned policy's text. With `min_size`, an older checkpoint will do if it has
/// so many entries.
pub async fn download<T: Transport>(
    client: &Client<T>,
    job: JobId,
    policy: Digest,
    tasks: Option<Range<u32>>,
    min_size: Option<u64>,
    max: u64,
) -> Result<Bytes, LedgerError> {
    let downloaded = client.proof(job, policy, tasks, min_size, max).await;
    downloaded.map_err(|error| match error.code() {
        // Only the policy can be wrong in this request. The rest is made here.
        Some(ProblemCode::InvalidRequest) => LedgerError::broken(UNKNOWN_POLICY, error),
        _ => error.into(),
    })
}

/// Whether the server, or its bundle, does not know the pinned policy.
pub(crate) fn is_unknown_policy(error: &LedgerError) -> bool {
    matches!(error, LedgerError::Broken { rule, .. } if rule == UNKNOWN_POLICY)
}

/// Reads a bundle, which must be that of `job`.
pub fn read(bytes: &[u8], job: JobId) -> Result<ProofBundle, LedgerError> {
    let bundle = ProofBundle::parse(bytes);
    let bundle = bundle.map_err(|error| LedgerError::broken("bundle_text", error))?;
    if bundle.job_id() == job {
        return Ok(bundle);
    }
    let words = format!("it is that of job {}", bundle.job_id());
    Err(LedgerError::broken("bundle_job", words))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scripted::{Scripted, ScriptedAnswer};
    use futures_util::FutureExt as _;
    use shared::ledger::fixture::{TestLedger, id_of, job};

    fn broken_rule<T: std::fmt::Debug>(read: Result<T, LedgerError>) -> String {
        match read {
            Err(LedgerError::Broken { rule, .. }) => rule,
            other => panic!("no rule is broken: {other:?}"),
        }
    }

    #[test]
    fn only_the_bundle_of_the_job_is_read() {
        let bundle = ProofBundle::new(TestLedger::with_job().bundle(&[0, 3])).unwrap();
        let (text, id) = (bundle.to_string(), id_of(&job()));
        assert_eq!(read(text.as_bytes(), id).unwrap().job_id(), id);
        let other = read(text.as_bytes(), JobId([7; 32]));
        assert_eq!(broken_rule(other), "bundle_job");
        assert_eq!(broken_rule(read(b"no bundle\n", id)), "bundle_text");
    }

    #[test]
    fn a_refused_request_means_that_the_ledger_never_had_the_pinned_policy() {
        let refusals = [ProblemCode::InvalidRequest, ProblemCode::NotFound];
        let downloading = async {
            let transport = Scripted::new(refusals.map(ScriptedAnswer::refused));
            let client = Client::open(transport).await.unwrap();
            let ask = || download(&client, JobId([7; 32]), Digest::NONE, None, None, 100);
            assert_eq!(broken_rule(ask().await), "policy_pinned");
            match ask().await {
                Err(LedgerError::Client(error)) => {
                    assert_eq!(error.code(), Some(ProblemCode::NotFound));
                }
                other => panic!("{other:?}"),
            }
        };
        downloading
            .now_or_never()
            .expect("the script answers at once");
    }
}
