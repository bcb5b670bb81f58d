//! Rules for standing jobs: their entries, their runs, and what is published for them.

use super::{At, LedgerRule, broken};
use crate::crypto::Signatures;
use crate::ledger::facts::StandingJobFact;
use crate::standing_job::{MAX_LASTS_MS, PublishedOutputs, Run, SignedStandingJob};

impl<S: Signatures> At<'_, S> {
    pub(super) fn standing_job(self, signed: &SignedStandingJob) -> Result<(), LedgerRule> {
        let (id, standing) = (signed.id(), signed.standing_job());
        if let Some(earlier) = self.facts.standing_jobs.get(&id) {
            let words = format!("standing job {id} is entry {}", earlier.index);
            return broken("order_once", words);
        }
        let latest = self.time_ms.plus(MAX_LASTS_MS);
        if standing.until_ms <= self.time_ms || standing.until_ms > latest {
            let words = "it must end later than the block, and at most 365 days later";
            return broken("order_until", words);
        }
        self.offered(&standing.job)?;
        let first = standing.first_version();
        let first = first.and_then(|id| Some((id, self.facts.versions.get(&id)?)));
        let Some((version_id, version)) = first else {
            return broken("job_source", "the first version is not earlier");
        };
        self.reader(version_id, standing.submitter_key())?;
        let fact = StandingJobFact {
            index: self.index,
            submitter_key: standing.submitter_key(),
            until_ms: standing.until_ms,
            source: version.name.clone(),
            runs: 0,
            version: version.version.saturating_sub(1),
            published: None,
            done: None,
        };
        self.facts.standing_jobs.insert(id, fact);
        Ok(())
    }

    /// The standing job of an entry, if it has not ended.
    fn open_standing(&self, signed: &SignedStandingJob) -> Result<&StandingJobFact, LedgerRule> {
        let id = signed.id();
        let Some(fact) = self.facts.standing_jobs.get(&id) else {
            return broken("order_known", format!("standing job {id} is not earlier"));
        };
        match fact.done {
            Some(index) => broken(
                "order_ended",
                format!("entry {index} ended the standing job"),
            ),
            None => Ok(fact),
        }
    }

    /// Checks that a run stays within the bounds that the submitter has signed.
    pub(super) fn run(&self, run: &Run) -> Result<(), LedgerRule> {
        let fact = self.open_standing(&run.standing)?;
        if self.time_ms >= fact.until_ms {
            let words = format!("no run begins at {} or later", fact.until_ms.0);
            return broken("order_ended", words);
        }
        let standing = run.standing.standing_job();
        if fact.runs >= standing.runs {
            return broken(
                "run_count",
                format!("it has had its {} runs", standing.runs),
            );
        }
        if run.task_count > standing.job.task_count {
            let (count, most) = (run.task_count, standing.job.task_count);
            let words = format!("the version has {count} chunks, a run at most {most} tasks");
            return broken("run_tasks", words);
        }
        let version = self.facts.versions.get(&run.source);
        // The rules for jobs over a source refuse a version that is not there.
        if version.is_some_and(|one| one.name != fact.source || one.version <= fact.version) {
            let (name, last) = (&fact.source, fact.version);
            let words = format!("it runs over versions of {name} that are newer than {last}");
            return broken("run_version", words);
        }
        Ok(())
    }

    /// Counts a run that was checked.
    pub(super) fn count_run(&mut self, run: &Run) {
        let version = self.facts.versions.get(&run.source);
        let version = version.map(|version| version.version);
        if let Some(fact) = self.facts.standing_jobs.get_mut(&run.standing.id()) {
            fact.runs = fact.runs.saturating_add(1);
            fact.version = version.unwrap_or(fact.version);
        }
    }

    /// Checks that a version holds the outputs of a run. Returns that run's index. Whether the
    /// chunks are its outputs does not follow from the ledger's entries alone.
    pub(super) fn publication(&self, publication: &PublishedOutputs) -> Result<u64, LedgerRule> {
        const RULE: &str = "publ_run";
        let standing = self.open_standing(&publication.standing)?;
        let id = publication.made_by;
        let run = self.facts.jobs.get(&id);
        let Some(run) = run.filter(|run| publication.standing.has_run(&run.job)) else {
            return broken(RULE, format!("job {id} is no run of the standing job"));
        };
        // Outputs change when a Cert was void and its task was decided again.
        let is_newer = standing.published.is_none_or(|(index, root)| {
            index < run.index || (index == run.index && root != publication.root)
        });
        if is_newer {
            return Ok(run.index);
        }
        broken(RULE, "outputs of this run or of a later one are published")
    }
}
