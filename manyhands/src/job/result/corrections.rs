//! Reads a job together with its corrections, from a coordinator or from an export.

use super::ResultCollector;
use crate::console::Console;
use crate::coordinator_args::Session;
use crate::job::reading::SamplePlan;
use anyhow::Result;
use std::path::Path;
use std::sync::Arc;
use submitter::exported::Exported;

impl ResultCollector<'_> {
    /// Like [`read`](Self::read), and then reads and merges the job's corrections, oldest first.
    /// `sample` gives the plan for each of them.
    pub(in crate::job) async fn read_with_corrections(
        &mut self,
        session: &Session,
        sample: fn() -> SamplePlan,
    ) -> Result<()> {
        let console = &session.console;
        let ids = session.client.job(self.job.id()).await?.corrections;
        if !ids.is_empty() {
            self.expect_corrections();
        }
        Box::pin(self.read(Some(session), console)).await?;

        let (args, wait) = (self.args.for_correction(), self.job.reader.options().wait);
        for id in ids {
            let view = session.client.job(id).await?;
            if !self.job.needs_correction(&view, console) {
                continue;
            }
            let mut correction = ResultCollector::begin(session, id, &args, sample(), wait).await?;
            correction.reruns.kept.clone_from(&self.reruns.kept);
            Box::pin(correction.read(Some(session), console)).await?;
            Box::pin(self.job.merge(&mut correction.job, view.program)).await?;
        }
        self.end_corrections()
    }

    /// The same for the job in an export. `data` is the data directory.
    pub(in crate::job) async fn read_exported_with_corrections(
        &mut self,
        exported: &Exported,
        data: &Path,
        console: &Console,
    ) -> Result<()> {
        let listed = exported.corrections()?;
        if !listed.is_empty() {
            self.expect_corrections();
        }
        Box::pin(self.read(None, console)).await?;

        let args = self.args.for_correction();
        for one in listed {
            let export = exported.correction(one.job_id)?;
            let job = Arc::new(export.job(Some(one.job_id))?);
            let sample = SamplePlan::default();
            let opening = ResultCollector::offline(export, job, &args, sample, (data, console));
            let mut correction = Box::pin(opening).await?;
            Box::pin(correction.read(None, console)).await?;
            Box::pin(self.job.merge(&mut correction.job, one.program)).await?;
        }
        self.end_corrections()
    }

    const fn expect_corrections(&mut self) {
        // Otherwise the reader would not check a result that lacks outputs.
        self.job.reader.allow_partial();
        self.reruns.is_enabled = false;
    }

    fn end_corrections(&mut self) -> Result<()> {
        self.has_read_corrections = true;
        if !self.args.partial {
            self.job.reader.require_whole();
        }
        self.job.check_corrections()
    }

    /// The command that adds the outputs of corrections. `None` if there are none, or if this
    /// command has read them.
    pub(super) fn command_with_corrections(&self) -> Option<String> {
        if self.has_read_corrections {
            return None;
        }
        let has_corrections = match (&self.exported, self.job.view()) {
            (Some(exported), _) => exported.corrections().is_ok_and(|all| !all.is_empty()),
            (None, view) => view.is_some_and(|view| !view.corrections.is_empty()),
        };
        has_corrections.then(|| format!("{} --with-corrections", self.again))
    }
}
