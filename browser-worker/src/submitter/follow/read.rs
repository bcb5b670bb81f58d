//! Asks how far the open job is, and reads the job when it has changed.

use super::{FollowedJob, Follower};
use crate::clock;
use crate::submitter::face;
use crate::submitter::result_error::ResultError;
use shared::api::jobs::JobState;
use shared::job::{Input, Reuse};
use shared::page::submit::FromSubmitter;
use submitter::transport::Transport as _;

impl Follower {
    /// Asks how far the job is, unless that was asked just now, and tells the page.
    pub(super) async fn ask(&mut self) -> Result<(), ResultError> {
        if self.open.is_changed.take() {
            self.polling.restart(self.open.progress.take());
        }
        let now = self.api.transport().elapsed();
        if !self.polling.is_due(now, self.open.is_hidden()) {
            return Ok(());
        }
        let is_new = self.polling.ask(&self.api).await?;
        self.answered_at = clock::now();
        if let Some(progress) = self.polling.progress()
            && is_new
        {
            let progress = Box::new(progress.clone());
            self.post(&FromSubmitter::Progress(progress));
        }
        Ok(())
    }

    /// The job as it is now. `None` if only its progress may be seen.
    pub(super) async fn read(&mut self) -> Result<Option<FollowedJob>, ResultError> {
        if !self.polling.is_outdated() && !self.expects_reuse() {
            let mut known = self.known.take();
            if let Some(known) = &mut known {
                self.polling.update(&mut known.jobs.view);
                known.at_ms = self.answered_at;
            }
            return Ok(known);
        }
        let has_rights = self.api.submitter_key().is_some() || self.api.transport().has_link();
        let view = self.polling.read(&self.api, has_rights).await?;
        let known = match (view, self.known.take()) {
            (Some(view), Some(mut known)) => {
                known.jobs.update(view);
                known.at_ms = clock::now();
                Some(known)
            }
            (Some(view), None) => Some(self.load(view).await?),
            (None, _) => None,
        };
        self.polling.set_read();
        Ok(known)
    }

    /// Whether the coordinator may know by now how many results were there already. It looks them
    /// up when the job begins, and the progress does not say when that is done.
    fn expects_reuse(&mut self) -> bool {
        let is_open = |known: &FollowedJob| {
            let (view, job) = (&known.jobs.view, known.collection.job().job());
            let is_running = view.state == JobState::Running;
            is_running && view.reuse.is_none() && job.reuse == Reuse::Full
        };
        let is_open = self.known.as_ref().is_some_and(is_open);
        let expects = is_open && self.reuse_reads_left > 0;
        self.reuse_reads_left -= u32::from(expects);
        expects
    }

    /// Checks what the submitter shows to everybody, if that has changed.
    pub(super) fn check_face(&self, known: &mut FollowedJob) -> Result<(), ResultError> {
        let progress = self.polling.progress();
        let signed = progress.and_then(|progress| progress.face.as_ref());
        if signed == known.signed_face.as_ref() {
            return Ok(());
        }
        known.face = None;
        known.signed_face = signed.cloned();
        let Some(signed) = signed else {
            return Ok(());
        };
        let verified = known.collection.job();
        let job = verified.job();
        let mut jobs = vec![verified.id()];
        if let Input::Subset { parent } = job.input {
            // A rerun has the face of its parent.
            jobs.push(parent);
        }
        let face = face::read(self.api.chain(), job.submitter_key, &jobs, signed);
        known.face = Some(face.map_err(ResultError::Broken)?);
        Ok(())
    }
}
