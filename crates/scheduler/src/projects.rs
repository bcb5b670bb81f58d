//! Projects: a node that has chosen one takes other jobs only if it has agreed to, and only while
//! the project has no work for it (TRUST.md section 3).

use super::event::{Network, NodeId};
use super::jobs::Job;
use super::nodes::Node;
use super::seats::{Rules, may_take};
use super::{Scheduler, key_prefix};
use crate::bounds::SAMPLE;
use crate::index::NodeIndex;
use serde::{Deserialize, Serialize};
use shared::api::nodes::ProjectRisk;
use shared::ids::{Digest, JobId, SubmitterKey};
use std::collections::{BTreeMap, HashMap};
use std::num::NonZeroU64;
use std::ops::RangeBounds;

/// A hash of a project's name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ProjectId(NonZeroU64);

impl ProjectId {
    pub fn of(name: &str) -> Self {
        Self(NonZeroU64::MIN | key_prefix(&Digest::of(name.as_bytes()).0))
    }
}

impl Scheduler {
    /// The project of a scheduled job.
    pub fn project(&self, job: JobId) -> Option<ProjectId> {
        self.jobs.by_id(job)?.needs.project
    }

    /// Counts the connected nodes that take a project's jobs, and those whose votes wait in them.
    pub fn project_risk(&self, project: ProjectId, owner: SubmitterKey) -> ProjectRisk {
        let jobs = self
            .jobs
            .iter()
            .filter(|job| job.needs.project == Some(project));
        let jobs: Vec<&Job> = jobs.collect();
        let mut takers = HashMap::new();
        for (_, vote) in jobs.iter().flat_map(|job| job.unconfirmed_votes()) {
            takers.insert(vote.holder.key, (vote.holder.network, vote.holder.proven));
        }
        let (mut risk, rules) = (
            ProjectRisk::default(),
            Rules::lasting(self.config.diversity),
        );
        for (at, node) in self.roster.iter() {
            if node.may_work()
                && node.only_project.is_none_or(|only| only == project)
                && !node.owners.contains(&owner)
                && (jobs.is_empty() || jobs.iter().any(|job| rules.admit(node, job)))
            {
                let chosen = node
                    .only_project
                    .or(self.preferred_projects.get(&at).copied());
                risk.chosen += u32::from(chosen == Some(project));
                takers.insert(node.key, (node.network, node.proven));
            }
        }
        let mut networks: HashMap<Network, u32> = HashMap::new();
        for (network, proven) in takers.into_values() {
            let size = networks.entry(network).or_default();
            *size += 1;
            risk.volunteers += 1;
            risk.proven += u32::from(proven);
            risk.networks += u32::from(*size == 1);
            risk.largest_network = risk.largest_network.max(*size);
        }
        risk
    }

    pub(super) fn publish_job(&mut self, id: JobId, project: Option<ProjectId>, position: u64) {
        self.jobs
            .set_position(id, project.map(|project| (project, position)));
        if let Some(job) = self.jobs.find(id).and_then(|at| self.jobs.get_mut(at)) {
            (job.needs.project, job.lone.are_allowed) = (project, true);
            self.limit_lone_votes();
            self.list_job(id, false);
            self.apply_preferences(..);
        }
    }

    pub(super) fn choose_project(
        &mut self,
        node: NodeId,
        project: Option<ProjectId>,
        helps_others: bool,
    ) {
        let Some(at) = self.roster.find(node) else {
            return;
        };
        if let Some(project) = project.filter(|_| helps_others) {
            self.preferred_projects.insert(at, project);
            self.apply_preferences(at..=at);
        } else {
            self.preferred_projects.remove(&at);
            self.roster.set_only_project(at, project);
        }
    }

    /// Keeps the nodes at these indexes to their preferred projects while those have work for them.
    pub(super) fn apply_preferences(&mut self, nodes: impl RangeBounds<NodeIndex>) {
        if self.preferred_projects.is_empty() {
            return;
        }
        let mut by_project: BTreeMap<ProjectId, Vec<&Job>> = BTreeMap::new();
        for (project, job) in self
            .jobs
            .iter()
            .filter_map(|job| Some((job.needs.project?, job)))
        {
            by_project.entry(project).or_default().push(job);
        }
        let rules = self.rules();
        for (at, project) in self.preferred_projects.range(nodes) {
            // After a change of its choice, its former project must not hide the new one's work.
            let only = self.roster.get(*at).and_then(|node| node.only_project);
            self.roster.set_only_project(*at, only.and(Some(*project)));
            let found = self.roster.get(*at).zip(by_project.get(project));
            let has_work = found
                .is_some_and(|(node, jobs)| jobs.iter().any(|job| has_work_for(rules, node, job)));
            self.roster
                .set_only_project(*at, has_work.then_some(*project));
        }
    }
}

/// Includes work that waits for a moment because many seats were drawn.
fn has_work_for(rules: Rules, node: &Node, job: &Job) -> bool {
    let mut waiting = job
        .pool()
        .first(SAMPLE)
        .filter_map(|number| job.task(number));
    rules.admit(node, job)
        && (job.may_open()
            || job.may_begin_check()
            || waiting.any(|task| may_take(rules, node, job, task)))
}
