//! Reads every result of a job and its reruns, to find those that count and what speaks against
//! them. Few jobs need this, and the answer is kept until the job changes.

use super::super::jobs::progress::rerun_tasks;
use super::super::recent::RecentAnswers;
use super::super::{Api, ApiError};
use crate::store::{DecisionRecord, JobRecord};
use shared::api::MAX_PAGE_SIZE;
use shared::api::doubts::{Doubts, TaskReview};
use shared::api::jobs::{EarlierResult, outputs_root};
use shared::crypto::codec::Canonical as _;
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::{Digest, JobId, NodeKey};
use shared::job::backing::{Backing, Support};
use shared::job::precedence::{Precedence, Rank};
use shared::vote::cert::Cert;
use shared::vote::outcome::Outcome;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Surveys that are kept. Most take a few hundred bytes.
const MAX_KEPT: u64 = 4096;

/// Numbers of tasks as in [`Evidence`](shared::api::verdict::Evidence).
#[derive(Debug)]
pub(super) struct Survey {
    pub(super) in_doubt: u32,
    pub(super) only_liars: u32,
    pub(super) disproved: u32,
    pub(super) void: u32,
    pub(super) replaced: u32,
    pub(super) suspects: BTreeSet<NodeKey>,
    /// `None` if the tasks of a rerun are no longer known.
    pub(super) outputs_root: Option<Digest>,
}

/// A survey is made again when any of this changes.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct SurveyKey {
    /// For the job and each rerun: the number of its newest event, and its doubts.
    pub(super) versions: Vec<(u64, Option<Doubts>)>,
    pub(super) disproved: Vec<(JobId, u32)>,
    pub(super) success: SuccessCodes,
}

/// A job, and the hash of the tasks that are left out.
type Subject = (JobId, Digest);

/// The latest survey of each subject.
#[derive(Debug)]
pub(in super::super) struct Surveys(RecentAnswers<Subject, Option<(SurveyKey, Arc<Survey>)>>);

impl Default for Surveys {
    fn default() -> Self {
        Self(RecentAnswers::new(MAX_KEPT))
    }
}

impl Surveys {
    /// `parts` are the job `id` and its reruns, oldest first.
    pub(super) async fn get(
        &self,
        api: &Api,
        id: JobId,
        parts: &[&JobRecord],
        used: Option<&EarlierResult>,
        key: SurveyKey,
    ) -> Result<Arc<Survey>, ApiError> {
        let bounds = used.iter().flat_map(|used| used.own_tasks.as_flattened());
        let left_out: Vec<u8> = bounds.flat_map(|bound| bound.to_be_bytes()).collect();
        let subject = (id, Digest::of(&left_out));
        let mut slot = self.0.slot(subject, 1, api.clock.steady_ms()).await;
        if let Some((kept_key, survey)) = &slot.value
            && *kept_key == key
        {
            return Ok(Arc::clone(survey));
        }
        let mut tasks = Tasks {
            success: key.success.clone(),
            ..Tasks::default()
        };
        for (job, _) in &key.disproved {
            let signers = api.store.disproved_signers(*job).await?;
            tasks.suspects.extend(signers);
        }
        for part in parts {
            let parent_tasks = if part.job.id == id {
                None
            } else {
                Some(rerun_tasks(api, part).await?)
            };
            tasks.read(api, part, parent_tasks.as_deref()).await?;
        }
        let survey = Arc::new(tasks.count(used));
        slot.value = Some((key, Arc::clone(&survey)));
        Ok(survey)
    }
}

/// The results so far, by their task in the job itself.
#[derive(Debug, Default)]
struct Tasks {
    /// The exit codes that are answers, by the program's notes.
    success: SuccessCodes,
    counted: BTreeMap<u32, Counted>,
    /// A rerun does not help if its volunteers sign the same outcome again.
    disproved: BTreeMap<u32, Vec<Outcome>>,
    /// Tasks that have lost an output: it was declared void, or a rerun gave another one.
    overturned: BTreeSet<u32>,
    suspects: BTreeSet<NodeKey>,
    lacks_rerun: bool,
}

#[derive(Debug)]
struct Counted {
    outcome: Option<Outcome>,
    precedence: Precedence,
    /// The hash of its output, if that is an answer.
    output: Option<Digest>,
    support: Support,
}

impl Tasks {
    /// Adds the results of the job itself, or of a rerun with these `parent_tasks`.
    async fn read(
        &mut self,
        api: &Api,
        part: &JobRecord,
        parent_tasks: Option<&[u32]>,
    ) -> Result<(), ApiError> {
        self.lacks_rerun |= parent_tasks.is_some_and(<[u32]>::is_empty);
        let parent_task = |task: u32| match parent_tasks {
            Some(tasks) => tasks.get(task as usize).copied(),
            None => Some(task),
        };
        let void = api.store.void_tasks(part.num).await?;
        self.overturned
            .extend(void.into_iter().filter_map(parent_task));
        let reviews = all_reviews(api, part.job.id).await?;
        let mut after = None;
        loop {
            let reading = api
                .store
                .decisions_after(part.job.id, after, MAX_PAGE_SIZE, false);
            let page = reading.await?;
            for decision in &page.items {
                if let Some(task) = parent_task(decision.task) {
                    self.add(task, decision, reviews.get(&decision.task));
                }
            }
            after = page.next;
            if after.is_none() {
                return Ok(());
            }
        }
    }

    fn add(&mut self, task: u32, decision: &DecisionRecord, review: Option<&TaskReview>) {
        // Readers use only what is on the ledger.
        let Some(index) = decision.index else { return };
        if let Some(review) = review.filter(|review| review.disproved) {
            let outcomes = self.disproved.entry(task).or_default();
            outcomes.extend(review.outcome);
        }
        let rank = Rank::of_decision(decision.outcome.as_ref(), &self.success);
        let answer = decision.outcome.filter(|_| rank == Rank::Answered);
        let new = Counted {
            outcome: decision.outcome,
            precedence: rank.at(index),
            output: answer.map(|outcome| outcome.output_sha256),
            support: self.support(decision, review),
        };
        let Some(old) = self.counted.get_mut(&task) else {
            self.counted.insert(task, new);
            return;
        };
        if let (Some(one), Some(other)) = (old.output, new.output)
            && one != other
        {
            self.overturned.insert(task);
        }
        if new.precedence.replaces(old.precedence) {
            *old = new;
        }
    }

    fn support(&self, decision: &DecisionRecord, review: Option<&TaskReview>) -> Support {
        if review.is_none() && self.suspects.is_empty() {
            return Support::Enough;
        }
        // A task that has failed has no certificate.
        let Ok((_, cert)) = Cert::decode(&decision.entry) else {
            return Support::Enough;
        };
        let backing = Backing::of(&cert);
        match review.map(|review| backing.stored_support(review)) {
            Some(support @ (Support::InDoubt | Support::OnlyLiars)) => support,
            _ if backing.depends_on(&self.suspects) => Support::InDoubt,
            _ => Support::Enough,
        }
    }

    fn count(mut self, used: Option<&EarlierResult>) -> Survey {
        if let Some(used) = used {
            self.counted.retain(|task, _| !used.is_own(*task));
            self.overturned.retain(|task| !used.is_own(*task));
        }
        let outcomes = self.counted.values().filter_map(|result| result.outcome);
        let mut survey = Survey {
            in_doubt: 0,
            only_liars: 0,
            disproved: 0,
            void: 0,
            replaced: 0,
            suspects: self.suspects,
            outputs_root: (!self.lacks_rerun).then(|| outputs_root(outcomes)),
        };
        for (task, result) in &self.counted {
            let mut disproved = self.disproved.get(task).into_iter().flatten();
            let is_disproved = disproved.any(|outcome| Some(*outcome) == result.outcome);
            survey.disproved += u32::from(is_disproved);
            if is_disproved {
                // A rerun that has signed the void outcome again has replaced nothing.
                self.overturned.remove(task);
            }
            survey.in_doubt += u32::from(is_disproved || result.support != Support::Enough);
            survey.only_liars += u32::from(result.support == Support::OnlyLiars);
        }
        for task in &self.overturned {
            if self.counted.contains_key(task) {
                survey.replaced += 1;
            } else {
                survey.void += 1;
            }
        }
        survey
    }
}

async fn all_reviews(api: &Api, job: JobId) -> Result<BTreeMap<u32, TaskReview>, ApiError> {
    let mut reviews = BTreeMap::new();
    let mut next = Some(0);
    while let Some(from) = next {
        let page = api.store.reviews_page(job, from, MAX_PAGE_SIZE).await?;
        reviews.extend(page.items.into_iter().map(|review| (review.task, review)));
        next = page.next;
    }
    Ok(reviews)
}
