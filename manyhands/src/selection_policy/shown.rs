//! Tells the readers of a job which policy programs chose its volunteers. A rerun may have another
//! policy than its job, so there can be several.

use super::label;
use crate::console::Console;
use crate::print::plain;
use serde::Serialize;
use shared::api::jobs::JobView;
use shared::api::programs::ProgramView;
use shared::job::{Job, Policy, PolicyProgram};
use std::collections::BTreeSet;
use submitter::connection::ApiClient;
use submitter::error::ClientError;

/// What a policy program means for the trust in a result.
const MEANING: &str =
    "The submitter chose the volunteers by its own rule, and could have picked accomplices.";

/// A policy program that a signed job names.
#[derive(Debug, Serialize)]
pub(crate) struct ShownPolicy {
    /// `program:MODULE_SHA256:MANIFEST_SHA256`.
    policy: String,
    /// `NAME@VERSION`, if the publication is at hand.
    name: Option<String>,
    /// Why it was withdrawn.
    withdrawn: Option<String>,
    /// The publication, checked against the hashes.
    #[serde(skip)]
    pub(crate) view: Option<ProgramView>,
}

impl ShownPolicy {
    /// `view` must have been checked against the hashes.
    pub(crate) fn new(signed: PolicyProgram, view: Option<ProgramView>) -> Self {
        Self {
            policy: Policy::Program(signed).to_string(),
            name: view.as_ref().map(label),
            withdrawn: view.as_ref().and_then(|view| view.withdrawn.clone()),
            view,
        }
    }

    /// Its name, its hashes and its meaning, each after the first on a line with this `indent`.
    pub(crate) fn words(&self, indent: &str) -> String {
        let policy = &self.policy;
        let rest = format!("{policy}\n{indent}{MEANING}");
        match (&self.name, &self.withdrawn) {
            (Some(name), Some(why)) => format!("{name}, withdrawn: {}\n{indent}{rest}", plain(why)),
            (Some(name), None) => format!("{name}\n{indent}{rest}"),
            (None, _) => rest,
        }
    }
}

/// The policy programs of these signed jobs.
pub(crate) fn programs_of<'a>(jobs: impl IntoIterator<Item = &'a Job>) -> BTreeSet<PolicyProgram> {
    let jobs = jobs.into_iter();
    jobs.filter_map(|job| job.policy.program()).collect()
}

/// Fetches and checks the publications of policies. A storage node finds one only by the name that
/// it gives in the view of the `job`.
pub(crate) async fn look_up(
    client: &ApiClient,
    policies: BTreeSet<PolicyProgram>,
    job: Option<&JobView>,
) -> Result<Vec<ShownPolicy>, ClientError> {
    let mut shown = Vec::new();
    for signed in policies {
        let hashes = Policy::Program(signed).to_string();
        let job = job.filter(|job| job.policy == hashes);
        let name = job.and_then(|job| job.policy_program.as_deref());
        let view = match client.policy_named(name.unwrap_or(&hashes), signed).await {
            Ok((view, _)) => Some(view),
            // The hashes alone identify the policy.
            Err(ClientError::Refused(_)) => None,
            Err(error) => return Err(error),
        };
        shown.push(ShownPolicy::new(signed, view));
    }
    Ok(shown)
}

pub(crate) fn tell(policies: &[ShownPolicy], console: &Console) {
    for policy in policies {
        console.say(&format!("Selection policy: {}", policy.words("  ")));
    }
}
