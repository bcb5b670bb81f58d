//! Finds the steps of a chain that are not up to date (docs/spec/SOURCES.md section 7).
//!
//! Everybody gets the answer. So it has only what is public anyway: names and numbers of versions,
//! the state of standing jobs, and how many outputs are in doubt.

use super::super::standing_jobs::view::status;
use super::super::verdict::origin::Origin;
use super::super::{Api, ApiError};
use crate::store::{SourceRecord, WhichSource};
use shared::api::behind::{Behind, BehindCause, VersionName};
use shared::api::chain::MAX_CHAIN_SOURCES;
use shared::api::doubts::{Doubts, Obstacle};
use shared::source::Source;
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of versions that one request checks: those of a picture, and as many inputs
/// outside it.
const MAX_STEPS: usize = 2 * MAX_CHAIN_SOURCES;

/// The versions that one request has checked, by their labels.
#[derive(Debug, Default)]
pub(super) struct Steps(BTreeMap<String, Step>);

#[derive(Debug, Default)]
struct Step {
    behind: Option<Behind>,
    /// The version of the input with which it was compared. The next step checks exactly this one,
    /// even if a newer one has come meanwhile.
    input: Option<Source>,
}

impl Steps {
    /// The steps that are not up to date, from this version back to the first data.
    pub(super) async fn behind(
        &mut self,
        api: &Api,
        record: &SourceRecord,
    ) -> Result<Vec<Behind>, ApiError> {
        if record.source.version < record.newest {
            let newest = VersionName {
                version: record.newest,
                ..VersionName::of(&record.source)
            };
            return Ok(vec![Behind {
                newest: Some(newest),
                ..because(&record.source, BehindCause::Version)
            }]);
        }
        let (mut found, mut seen) = (Vec::new(), BTreeSet::new());
        let mut next = Some(record.source.clone());
        // Standing jobs that have ended may form a circle.
        while let Some(version) = next.take().filter(|next| seen.insert(next.name.clone())) {
            let label = version.label();
            let step = match self.0.remove(&label) {
                Some(step) => step,
                None if self.0.len() < MAX_STEPS => Box::pin(check(api, &version)).await?,
                None => {
                    found.push(because(&version, BehindCause::Unknown));
                    break;
                }
            };
            found.extend(step.behind.clone());
            next.clone_from(&step.input);
            self.0.insert(label, step);
        }
        Ok(found)
    }
}

/// The doubts about a version and about all versions that it was computed or copied from, even if
/// newer ones exist. Those with a wrong output are added to `behind`.
pub(super) async fn doubts(
    api: &Api,
    version: &Source,
    behind: &mut Vec<Behind>,
) -> Result<Option<Doubts>, ApiError> {
    let (mut version, mut sum) = (version.clone(), None::<Doubts>);
    let mut seen = BTreeSet::new();
    while seen.len() < MAX_STEPS && seen.insert(version.label()) {
        let mut input = version.copy_of;
        if version.made_by.is_some() {
            let origin = Origin::of(api, &version).await?;
            let wrong = because(&version, BehindCause::Correction);
            let is_listed = behind
                .iter()
                .any(|one| one.step == wrong.step && one.cause == wrong.cause);
            if !is_listed && origin.has_wrong_output(api, &version).await? {
                behind.push(wrong);
            }
            let Some(job) = origin.latest else { break };
            input = job.job.source;
            if let Some(doubts) = api.hub.doubts(&job, true).await? {
                sum = Some(sum.map_or(doubts, |sum| combined(sum, doubts)));
            }
        }
        let Some(input) = input else { break };
        let Some(read) = api.store.source_find(WhichSource::Id(input)).await? else {
            break;
        };
        version = read.source;
    }
    Ok(sum)
}

fn combined(one: Doubts, other: Doubts) -> Doubts {
    Doubts {
        results: one.results.saturating_add(other.results),
        only_liars: one.only_liars.saturating_add(other.only_liars),
        contradicted: one.contradicted.saturating_add(other.contradicted),
        disproved: one.disproved.saturating_add(other.disproved),
        repeated: one.repeated.saturating_add(other.repeated),
        counting: one.counting || other.counting,
        round: one.round || other.round,
        obstacle: Obstacle::of_repairs([one.obstacle, other.obstacle]),
    }
}

/// Compares one version with the newest version of its input, and with its standing job.
async fn check(api: &Api, version: &Source) -> Result<Step, ApiError> {
    if version.takes_down() {
        return Ok(Step::default());
    }
    let origin = Origin::of(api, version).await?;
    let read = match origin.latest.as_ref().and_then(|job| job.job.source) {
        Some(id) => api.store.source_find(WhichSource::Id(id)).await?,
        None => None,
    };
    let read = read.map(|read| read.source);
    let reads = origin
        .standing
        .as_ref()
        .map(|standing| &standing.posted.reads);
    let reads = reads.or(read.as_ref().map(|read| &read.name));
    // An owner may publish the outputs of a job as the next version of its own input.
    let input = match reads.filter(|name| **name != version.name) {
        Some(name) => api.store.source_find(WhichSource::Newest(name)).await?,
        None => None,
    };
    let input = input.map(|input| input.source);
    let read_root = read.map(|read| read.root);
    let changed = input.as_ref().filter(|input| Some(input.root) != read_root);
    let mut behind = if origin.has_wrong_output(api, version).await? {
        Some(because(version, BehindCause::Correction))
    } else if origin.has_other_function()? {
        Some(because(version, BehindCause::Function))
    } else {
        changed.map(|input| Behind {
            newest: Some(VersionName::of(input)),
            ..because(version, BehindCause::Data)
        })
    };
    if let (Some(behind), Some(standing)) = (&mut behind, &origin.standing) {
        behind.standing = Some(status(api, standing).await?);
    }
    Ok(Step { behind, input })
}

fn because(version: &Source, cause: BehindCause) -> Behind {
    Behind {
        step: VersionName::of(version),
        cause,
        newest: None,
        standing: None,
    }
}
