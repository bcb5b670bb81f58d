//! Follows data back to the jobs that computed it: through stages, published outputs and copies.

use super::super::{Api, ApiError};
use super::origin::Origin;
use super::results::JobResults;
use crate::store::{JobRecord, WhichSource};
use shared::api::behind::VersionName;
use shared::api::jobs::EarlierResult;
use shared::api::problem::ProblemCode;
use shared::api::verdict::{Evidence, InputEvidence, InputState, InputStep, Verdict};
use shared::ids::{JobId, SourceId, SubmitterKey};
use shared::source::Source;
use std::collections::{BTreeSet, VecDeque};

/// The verdict on the outputs in a version, as everybody gets it. `None` if no job has computed
/// its data.
pub(in super::super) async fn of_version(
    api: &Api,
    version: &Source,
) -> Result<Option<Verdict>, ApiError> {
    let mut lineage = Lineage::new(api, version.owner_key, None);
    lineage.is_public = true;
    let Some(link) = lineage.link_to_maker(version.clone(), None, false).await? else {
        return Ok(None);
    };
    let (mut evidence, own) = Box::pin(lineage.examine(link)).await?;
    if own.state == InputState::Corrected {
        // What is known about the job's present outputs says nothing about this version.
        evidence = Evidence {
            results: evidence.results,
            input: Some(own),
            ..Evidence::default()
        };
    } else {
        // The version has the results that were there when it was published.
        evidence.replaced = 0;
        evidence.input = Box::pin(lineage.worst()).await?;
    }
    Ok(Some(Verdict::of(evidence)))
}

/// Fails if a new job of `owner` would read data that is known to be wrong. The error names nothing
/// that is not public, because everybody can read why a standing job is blocked.
pub(in super::super) async fn check_input(
    api: &Api,
    owner: SubmitterKey,
    source: Option<SourceId>,
    earlier: &[EarlierResult],
) -> Result<(), ApiError> {
    let mut lineage = Lineage::new(api, owner, None);
    (lineage.is_public, lineage.is_awaited) = (true, true);
    for used in earlier {
        lineage.queue.push_back(Link {
            used: used.clone(),
            version: None,
            read_by: None,
            is_hidden: false,
            is_chain_queued: false,
        });
    }
    lineage.add_source(source, None, false).await?;
    let verdict = Verdict::of(Evidence {
        input: Box::pin(lineage.worst()).await?,
        ..Evidence::default()
    });
    if !verdict.is_wrong() {
        return Ok(());
    }
    let input = verdict.evidence.input.unwrap_or_default();
    let mut detail = if input.state == InputState::Corrected {
        "the input comes from a result that has since been corrected".to_owned()
    } else {
        "the input comes from a result that is known to be wrong".to_owned()
    };
    let step = input.step.filter(|step| step.version.is_some());
    if let Some(command) = step.and_then(|step| step.renewing_command(input.state)) {
        detail = format!("{detail}; its owner can renew it with: {command}");
    }
    Err(ApiError::new(ProblemCode::InputWrong, detail))
}

/// One use of a job's outputs.
#[derive(Debug)]
struct Link {
    used: EarlierResult,
    /// The version that has the outputs, and whether a standing job publishes it.
    version: Option<(VersionName, bool)>,
    read_by: Option<JobId>,
    /// Whether the caller may not learn of this link.
    is_hidden: bool,
    /// Whether the stages before the earlier job are in the queue already.
    is_chain_queued: bool,
}

/// A walk back from one job or version.
#[derive(Debug)]
pub(super) struct Lineage<'a> {
    api: &'a Api,
    /// Whose data it is. What other owners have disproved is only a warning.
    owner: SubmitterKey,
    job: Option<JobId>,
    /// Whether everybody gets the answer. Versions and their jobs are on the ledger, but the links
    /// between stages are known only to the owners who made them.
    is_public: bool,
    /// Whether somebody waits for the result, so that the repairs of its inputs go before others.
    pub(super) is_awaited: bool,
    queue: VecDeque<Link>,
    seen_chains: BTreeSet<JobId>,
    seen_versions: BTreeSet<SourceId>,
}

impl<'a> Lineage<'a> {
    pub(super) fn new(api: &'a Api, owner: SubmitterKey, job: Option<JobId>) -> Self {
        Self {
            api,
            owner,
            job,
            is_public: false,
            is_awaited: false,
            queue: VecDeque::new(),
            seen_chains: BTreeSet::new(),
            seen_versions: BTreeSet::new(),
        }
    }

    pub(super) async fn add_inputs_of(&mut self, record: &JobRecord) -> Result<(), ApiError> {
        // A rerun has the input of its parent.
        let id = record.job.parent.unwrap_or(record.job.id);
        self.add_stages(id, false).await?;
        Box::pin(self.add_source(record.job.source, Some(record.job.id), false)).await
    }

    /// The worst of all results that the data comes from. `None` if there are none. Of equally bad
    /// ones the oldest is named, because the later ones cannot be renewed before it.
    pub(super) async fn worst(mut self) -> Result<Option<InputEvidence>, ApiError> {
        let mut worst = None::<InputEvidence>;
        while let Some(link) = self.queue.pop_front() {
            let is_further_back = !link.is_chain_queued;
            let (_, found) = self.examine(link).await?;
            let is_worse = |worst: &InputEvidence| {
                found.state > worst.state || (found.state == worst.state && is_further_back)
            };
            if worst.as_ref().is_none_or(is_worse) {
                worst = Some(found);
            }
        }
        Ok(worst)
    }

    /// Judges the outputs that a link names, and queues the links to the inputs of their job.
    async fn examine(&mut self, link: Link) -> Result<(Evidence, InputEvidence), ApiError> {
        let (api, job_id) = (self.api, link.used.job_id);
        // A database that was restored from a backup may lack the job.
        let Some(record) = api.store.job_get(job_id).await? else {
            return Ok((Evidence::default(), InputEvidence::default()));
        };
        let results = JobResults::read(api, &record, self.is_awaited).await?;
        let (mut evidence, _) = results.evidence(api, Some(&link.used)).await?;
        if record.job.submitter_key != self.owner {
            evidence = evidence.for_other_owners();
        }
        let state = if evidence.void == 0 && results.differ_from(api, &link.used).await? {
            InputState::Corrected
        } else {
            InputState::of(Verdict::of(evidence.clone()).level)
        };
        if !link.is_chain_queued {
            self.add_stages(job_id, link.is_hidden).await?;
        }
        self.add_source(record.job.source, Some(job_id), link.is_hidden)
            .await?;
        let (version, is_standing) = link.version.unzip();
        let is_named = state != InputState::Sound && !link.is_hidden;
        let step = is_named.then(|| InputStep {
            job_id,
            version,
            is_standing: is_standing.unwrap_or(false),
            has_reruns: results.has_reruns(),
            read_by: link.read_by.filter(|reader| Some(*reader) != self.job),
        });
        Ok((evidence, InputEvidence { state, step }))
    }

    async fn add_stages(&mut self, job: JobId, is_hidden: bool) -> Result<(), ApiError> {
        if !self.seen_chains.insert(job) {
            return Ok(());
        }
        for link in self.api.store.stage_links(job, self.owner).await? {
            self.queue.push_back(Link {
                used: link.earlier,
                version: None,
                read_by: Some(link.read_by),
                is_hidden: is_hidden || link.is_of_others || self.is_public,
                is_chain_queued: true,
            });
        }
        Ok(())
    }

    async fn add_source(
        &mut self,
        source: Option<SourceId>,
        read_by: Option<JobId>,
        is_hidden: bool,
    ) -> Result<(), ApiError> {
        let unseen = source.filter(|id| self.seen_versions.insert(*id));
        if let Some(version) = self.version(unseen).await?
            && let Some(link) = self.link_to_maker(version, read_by, is_hidden).await?
        {
            self.queue.push_back(link);
        }
        Ok(())
    }

    /// The link to the job whose outputs a version has, or the version that it copies.
    async fn link_to_maker(
        &self,
        mut version: Source,
        read_by: Option<JobId>,
        is_hidden: bool,
    ) -> Result<Option<Link>, ApiError> {
        while version.made_by.is_none() {
            match self.version(version.copy_of).await? {
                // A copy that differs has data of its own. An id is a hash, so copies form no circle.
                Some(original) if original.root == version.root => version = original,
                _ => return Ok(None),
            }
        }
        let origin = Origin::of(self.api, &version).await?;
        let is_standing = origin.standing.is_some();
        Ok(origin.outputs_in(&version).map(|used| Link {
            used,
            version: Some((VersionName::of(&version), is_standing)),
            read_by,
            is_hidden,
            is_chain_queued: false,
        }))
    }

    async fn version(&self, id: Option<SourceId>) -> Result<Option<Source>, ApiError> {
        let Some(id) = id else {
            return Ok(None);
        };
        let record = self.api.store.source_find(WhichSource::Id(id)).await?;
        Ok(record.map(|record| record.source))
    }
}
