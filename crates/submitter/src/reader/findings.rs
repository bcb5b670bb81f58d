//! Puts together what the server reports and what this machine has computed, and gets the verdict.

use super::sample::number;
use super::{Accept, Machine, Reader};
use crate::collection::Host;
use serde::{Deserialize, Serialize};
use shared::api::verdict::{Evidence, Verdict};
use shared::ids::NodeKey;
use std::collections::{BTreeMap, BTreeSet};

/// The tasks whose results cannot be relied on. Those that this machine has computed instead are
/// not among them.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Findings {
    /// All of them.
    pub in_doubt: BTreeSet<u32>,
    /// Those that are known to be wrong.
    pub wrong: BTreeSet<u32>,
    /// Those for which this machine has computed another outcome.
    pub differing: BTreeSet<u32>,
    /// Those of them that an earlier reader has run, and this one has not.
    pub recalled: BTreeSet<u32>,
    /// Those whose certificate was declared void after it had been read.
    pub void: BTreeSet<u32>,
    /// Whether waiting can change the results, or end the doubt about them.
    pub may_change: bool,
}

/// What was known against a result when it was exported.
#[derive(Debug, Serialize, Deserialize)]
pub struct SavedFindings {
    evidence: Evidence,
    in_doubt: BTreeSet<u32>,
    only_liars: BTreeSet<u32>,
    disproved: BTreeSet<u32>,
}

/// The tasks that have both a result of volunteers and a run on this machine.
#[derive(Debug, Default)]
pub(super) struct Comparison {
    equal: BTreeSet<u32>,
    pub(super) different: BTreeSet<u32>,
    /// Tasks that this reader has not run, and whose result an earlier one has disproved.
    pub(super) recalled: BTreeSet<u32>,
}

impl<H: Host, M: Machine> Reader<H, M> {
    /// Brings the findings and the verdict up to date, without asking the server. Every step does so.
    pub fn judge(&mut self) {
        let comparison = self.compare();
        let repeated = self.repeated_on_ledger();
        let mut in_doubt = &self.doubted(&comparison) | &repeated;
        self.use_own_results(&in_doubt);
        let (review, collection) = (&self.reviewing.review, &self.collection);
        // An equal run here does not outweigh one of the owner that has differed.
        let is_settled = |task: &u32| {
            let is_confirmed = comparison.equal.contains(task) && !review.disproved.contains(task);
            is_confirmed || collection.is_computed_here(*task)
        };
        let unsettled = |tasks: &BTreeSet<u32>| -> BTreeSet<u32> {
            let unsettled = tasks.iter().filter(|task| !is_settled(task));
            unsettled.copied().collect()
        };
        in_doubt.retain(|task| !is_settled(task));
        let only_liars = unsettled(&review.only_liars);
        let repeated = unsettled(&repeated);
        let disproved = &unsettled(&review.disproved) | &repeated;
        let mut recalled = unsettled(&comparison.recalled);
        // What the server reports itself is not counted twice.
        recalled.retain(|task| !disproved.contains(task) && !only_liars.contains(task));
        let differing = &unsettled(&comparison.different) | &recalled;
        let void = unsettled(&review.void);

        let checked = collection.checked();
        let results = checked.good + checked.not_good;
        let computed_here = number(collection.computed_here().len());
        let equal = comparison.equal.iter();
        let confirmed = number(
            equal
                .filter(|task| !collection.is_computed_here(**task))
                .count(),
        );
        let is_all_run_here = results > 0 && confirmed + computed_here == results;
        let needs_check = !is_all_run_here || collection.open() > 0;
        let reported = self.reported_evidence();
        let evidence = Evidence {
            results,
            in_doubt: number(in_doubt.len()),
            only_liars: number(only_liars.len()),
            disproved: number(disproved.len()),
            repeated: reported
                .repeated
                .max(number(repeated.len()))
                .min(number(disproved.len())),
            // That liars have signed a result says more, as long as it keeps the result back.
            differing: match self.options.accept {
                Accept::Nothing => number(differing.difference(&only_liars).count()),
                Accept::Doubt | Accept::Anything => number(differing.len()),
            },
            is_miscompiled: reported.is_miscompiled || self.runs.records().is_miscompiled,
            void: number(void.len()) + reported.void.min(collection.open()),
            check: review.check.filter(|_| needs_check),
            obstacle: self.obstacle(&reported, !in_doubt.is_empty()),
            recomputed: match &self.sample.ended {
                Some(_) if is_all_run_here => confirmed,
                Some(sample) => sample.tasks,
                None => 0,
            },
            computed_here,
            is_partial: self.options.is_partial,
            is_offline: self.is_offline(),
            ..reported
        };
        let is_repairable = |task| review.repairable.contains(task);
        self.findings = Findings {
            may_change: (review.is_searching && needs_check) || in_doubt.iter().any(is_repairable),
            wrong: [&only_liars, &disproved, &differing, &void]
                .into_iter()
                .flatten()
                .copied()
                .collect(),
            in_doubt,
            differing,
            recalled,
            void,
        };
        self.set_verdict(evidence);
    }

    /// `None` if there is nothing that a later reader of the same results must know.
    pub(super) fn saved_findings(&self) -> Option<SavedFindings> {
        let (review, in_doubt) = (&self.reviewing.review, &self.findings.in_doubt);
        let only_liars = in_doubt & &review.only_liars;
        let mut disproved = in_doubt & &(&review.disproved | &self.repeated_on_ledger());
        disproved.extend(&self.findings.differing);
        // Each correction has an export of its own.
        let verdict = Verdict::of(self.corrections.own_evidence().clone());
        let has_news = verdict.is_doubted() || verdict.evidence.replaced > 0;
        has_news.then(|| SavedFindings {
            evidence: verdict.without_step().evidence,
            in_doubt: in_doubt.clone(),
            only_liars,
            disproved,
        })
    }

    /// Takes what an earlier reader knew, for an exported job.
    pub fn recall(&mut self, saved: SavedFindings) {
        let review = &mut self.reviewing.review;
        review.in_doubt = saved.in_doubt;
        review.only_liars = saved.only_liars;
        review.disproved = saved.disproved;
        review.check = saved.evidence.check;
        review.obstacle = saved.evidence.obstacle;
        review.reported = Some(saved.evidence);
        self.judge();
    }

    pub(super) fn compare(&self) -> Comparison {
        let mut comparison = Comparison::default();
        for (task, (limits, here)) in &self.runs.records().outcomes {
            let result = self.collection.result_of(*task);
            match result.filter(|result| result.job.job().limits == *limits) {
                Some(result) if result.backing.outcome == *here => comparison.equal.insert(*task),
                Some(_) => comparison.different.insert(*task),
                None => false,
            };
        }

        for task in self.disproofs.tasks() {
            let has_run = comparison.equal.contains(&task) || comparison.different.contains(&task);
            if !has_run && !self.is_upheld(task) && !self.disproofs_against(task).is_empty() {
                comparison.recalled.insert(task);
            }
        }
        comparison
    }

    /// Whether no coordinator says what has become of the results.
    fn is_offline(&self) -> bool {
        !self.reviewing.review.is_known && !self.has_server_verdict()
    }

    /// The results that the ledger shows to equal a void one. A coordinator reports these itself,
    /// and also knows which of them count again.
    fn repeated_on_ledger(&self) -> BTreeSet<u32> {
        if !self.is_offline() {
            return BTreeSet::new();
        }
        let repeated = self.collection.used().repeated.iter();
        let present = repeated.filter(|(task, outcome)| {
            let result = self.collection.result_of(**task);
            result.is_some_and(|result| result.backing.outcome == **outcome)
        });
        present.map(|(task, _)| *task).collect()
    }

    /// The volunteers' results that the server doubts or that differ, and those that have no
    /// majority without the signers of a result that has differed.
    fn doubted(&self, comparison: &Comparison) -> BTreeSet<u32> {
        let review = &self.reviewing.review;
        let mut doubted: BTreeSet<u32> = review.in_doubt.union(&review.void).copied().collect();
        let mut suspects: BTreeSet<NodeKey> = review.suspects.clone();
        for task in comparison.different.union(&comparison.recalled) {
            doubted.insert(*task);
            if let Some(result) = self.collection.result_of(*task) {
                suspects.extend(&result.backing.signers);
            }
        }
        if !suspects.is_empty() {
            let results = self.collection.results();
            let dependent = results.filter(|(_, result)| result.backing.depends_on(&suspects));
            doubted.extend(dependent.map(|(task, _)| task));
        }
        doubted
    }

    /// Lets the results of this machine count wherever volunteers have no sound one.
    fn use_own_results(&mut self, doubted: &BTreeSet<u32>) {
        let records = self.runs.records();
        let needed = records.kept.iter().filter(|(task, own)| {
            let Some(voted) = self.collection.result_of(**task) else {
                return true;
            };
            let has_output = self.collection.success().accept(&voted.backing.outcome);
            doubted.contains(task) || (own.output.is_some() && !has_output)
        });
        let needed: BTreeMap<_, _> = needed.map(|(task, own)| (*task, own.clone())).collect();
        drop(records);
        if !needed.keys().copied().eq(self.collection.computed_here()) {
            self.collection.set_computed(needed);
        }
    }
}
