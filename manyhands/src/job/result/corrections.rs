//! Completes a result with the outputs of its corrections: jobs that have run its missing tasks with
//! another program.

use super::ResultCollector;
use crate::coordinator_args::Session;
use crate::failure::{Exit, with_exit};
use crate::job::reading::SamplePlan;
use crate::job::verdict;
use crate::print::plain;
use anyhow::Result;
use serde::Serialize;
use shared::api::verdict::Verdict;
use shared::ids::JobId;
use shared::text::plural::counted;
use submitter::reader::{MergeError, Wait};

/// What a correction has added to a result: an item of the field `corrections` of a summary.
#[derive(Debug, Serialize)]
pub(super) struct Correction {
    job_id: JobId,
    /// The program as `name@version`.
    program: String,
    /// The original job's tasks whose output it has computed.
    pub(super) tasks: Vec<u32>,
    verdict: Verdict,
}

impl ResultCollector<'_> {
    /// Like [`read`](Self::read), and then reads and merges the job's corrections, oldest first.
    /// `sample` gives the plan for each of them.
    pub(in crate::job) async fn read_with_corrections(
        &mut self,
        session: &Session,
        sample: fn() -> SamplePlan,
    ) -> Result<()> {
        let view = session.client.job(self.job.id()).await?;
        if view.corrections.is_empty() {
            return Box::pin(self.read(Some(session), &session.console)).await;
        }
        // Otherwise the reader would not check a result that lacks outputs.
        self.job.reader.allow_partial();
        self.reruns.is_enabled = false;
        Box::pin(self.read(Some(session), &session.console)).await?;
        for id in view.corrections {
            if self.job.collection().incomplete().is_some() {
                Box::pin(self.merge(session, id, sample())).await?;
            }
        }
        if !self.args.partial {
            self.job.reader.require_whole();
        }
        Ok(())
    }

    async fn merge(&mut self, session: &Session, id: JobId, sample: SamplePlan) -> Result<()> {
        let view = session.client.job(id).await?;
        let is_open = self.job.reader.options().wait != Wait::No && !view.state.has_ended();
        if !is_open && view.tasks.stored + view.tasks.failed == 0 {
            return Ok(());
        }
        if view.outputs_expired {
            let words = format!("The outputs of the correction {id} were deleted.");
            session.console.say(&words);
            return Ok(());
        }
        let (args, wait) = (self.args.for_correction(), self.job.reader.options().wait);
        let mut correction = ResultCollector::begin(session, id, &args, sample, wait).await?;
        correction.reruns.kept.clone_from(&self.reruns.kept);
        Box::pin(correction.read(Some(session), &session.console)).await?;
        let mut outputs = correction.job.outputs()?;
        let tasks = match self.job.reader.merge_correction(&mut outputs).await {
            Err(MergeError::Mismatch(why)) => {
                let original = self.job.id();
                let words = format!("job {id} is no correction of job {original}: {why}");
                return Err(with_exit(Exit::VerificationFailed, words));
            }
            merged => merged?,
        };
        if !tasks.is_empty() {
            self.corrections.push(Correction {
                job_id: id,
                program: view.program,
                tasks,
                verdict: outputs.verdict().clone(),
            });
        }
        Ok(())
    }

    /// Says which version of the program has computed which tasks.
    pub(super) fn tell_corrections(&self, say: impl Fn(&str)) {
        for one in &self.corrections {
            let (program, id) = (plain(&one.program), one.job_id);
            let tasks = verdict::listed(&one.tasks.iter().copied().collect());
            let count = counted(one.tasks.len(), "task");
            say(&format!(
                "{program} has computed {count} in job {id}: {tasks}"
            ));
            if one.verdict.is_doubted() {
                let advice = verdict::advice(id, &one.verdict, &std::collections::BTreeSet::new());
                say(&format!("Warning: job {id}: {advice}"));
            }
        }
        if let Some(view) = self.job.view().filter(|_| !self.corrections.is_empty()) {
            say(&format!(
                "{} has computed the other outputs.",
                plain(&view.program)
            ));
        }
    }
}
