//! Selection policies that are programs: lists, shows and checks them for any page, and publishes
//! the user's own.

use super::api::Api;
use page_protocol::submit::{
    CheckedPolicy, ErrorCode, PageError, PolicyFacts, PolicyLine, PolicySource,
};
use shared::api::jobs::JobView;
use shared::api::programs::ProgramView;
use shared::job::{Policy, PolicyProgram};
use shared::program::is_ad_hoc_name;
use shared::selection::PolicyManifest;
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// The highest version of each policy. Older policies come first, so that the built-in ones lead a
/// long list.
pub(super) async fn list(api: &Api) -> Result<Vec<PolicyLine>, PageError> {
    let mut views = api.policies().await?;
    views.sort_by_cached_key(|view| Reverse(version_numbers(&view.version)));
    let mut names = BTreeSet::new();
    views.retain(|view| view.withdrawn.is_none() && names.insert(view.name.clone()));
    views.sort_by_key(|view| view.created_at_ms);
    let lines = views.iter().filter_map(|view| {
        Some(PolicyLine {
            name: full_name(view),
            summary: PolicyManifest::parse(&view.manifest).ok()?.summary,
            program: view.as_policy(),
        })
    });
    Ok(lines.collect())
}

/// Loads the policy with these hashes. The ledger and proofs do not have its `name`.
pub(super) async fn show(
    api: &Api,
    name: Option<String>,
    program: PolicyProgram,
) -> Result<PolicyFacts, PageError> {
    let name = name.unwrap_or_else(|| Policy::Program(program).to_string());
    let (view, manifest) = api.policy_named(&name, program).await?;
    Ok(PolicyFacts {
        name: full_name(&view),
        summary: (!is_ad_hoc_name(&view.name)).then_some(manifest.summary),
        script: manifest.script,
        withdrawn: view.withdrawn,
    })
}

pub(super) async fn check(api: &Api, source: PolicySource) -> Result<CheckedPolicy, PageError> {
    let name = full_name(&resolve(api, source).await?);
    let reach = api.policy_reach(&name).await?;
    Ok(CheckedPolicy { name, reach })
}

/// The published policy for a new job. A script is published now; the coordinator refuses one that
/// fails.
pub(super) async fn resolve(api: &Api, source: PolicySource) -> Result<ProgramView, PageError> {
    let view = match source {
        PolicySource::Published(name) => api.program(&name).await?,
        PolicySource::Script(script) => {
            let manifest = PolicyManifest::ad_hoc(Some(script));
            api.publish_script_policy(&manifest).await?
        }
    };
    match &view.withdrawn {
        Some(reason) => {
            let detail = format!("{} was withdrawn: {reason}", full_name(&view));
            Err(PageError::new(ErrorCode::Refused, detail))
        }
        None => Ok(view),
    }
}

/// The policy program for the copy of a job. A script that came with the job can be edited.
pub(super) async fn source_of(api: &Api, job: &JobView) -> Result<Option<PolicySource>, PageError> {
    let found = api.policy_of(job).await?;
    Ok(found.map(|(view, manifest)| match manifest.script {
        Some(script) if is_ad_hoc_name(&view.name) => PolicySource::Script(script),
        _ => PolicySource::Published(full_name(&view)),
    }))
}

fn full_name(view: &ProgramView) -> String {
    format!("{}@{}", view.name, view.version)
}

/// Orders versions: 1.10.0 follows 1.9.0, and 1.0.0 follows 1.0.0-beta.
fn version_numbers(version: &str) -> (Vec<u64>, bool) {
    let numbers = version.split(['.', '-', '+']).take(3);
    let numbers = numbers.filter_map(|number| number.parse().ok());
    (numbers.collect(), !version.contains('-'))
}

#[cfg(test)]
mod tests {
    use super::version_numbers;

    #[test]
    fn versions_of_a_policy_are_compared_as_numbers() {
        let rising = ["1.0.0-beta.2", "1.0.0", "1.9.0", "1.10.0"].map(version_numbers);
        assert!(rising.is_sorted_by(|lower, higher| lower < higher));
    }
}
