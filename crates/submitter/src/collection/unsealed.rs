//! Results that a collection has taken before their block. Each stays on the checklist of entries,
//! and is compared with what the server later says is on the ledger.

use super::{CollectError, Collection, Host};
use shared::api::feed::Release;
use shared::api::jobs::TaskResult;
use shared::crypto::codec::Canonical as _;
use shared::ids::JobId;
use shared::job::backing::Backing;
use shared::job::verified_job::Decision;
use shared::vote::cert::Cert;
use shared::vote::outcome::Status;

/// Whether a result may count before its block. Failures lead to reruns, whose precedence follows
/// from the ledger.
pub(super) fn may_be_early(decision: &Decision) -> bool {
    matches!(decision, Decision::Accepted(cert) if cert.outcome.status == Status::Ok)
}

impl<H: Host> Collection<H> {
    /// Sets whether results of the job itself are taken before their block.
    pub(crate) const fn set_release(&mut self, release: Release) {
        self.release = release;
    }

    pub(crate) fn takes_unsealed(&self) -> bool {
        self.release == Release::BeforeBlock
    }

    /// Number of verified tasks of one job that have their block.
    pub(crate) fn sealed(&self, id: JobId) -> u32 {
        let unsealed = u32::try_from(self.unsealed_of(id).count()).unwrap_or(u32::MAX);
        self.decided(id).saturating_sub(unsealed)
    }

    /// The tasks of one job whose results wait for their block, ascending.
    pub(super) fn unsealed_of(&self, id: JobId) -> impl Iterator<Item = u32> {
        let is_own = id == self.job().id();
        self.used.unsealed.iter().copied().filter(move |_| is_own)
    }

    /// Call this after the last results of a job that has ended. No block follows then.
    pub(crate) fn give_up_unsealed(&mut self) {
        self.used.contradicted.extend(&self.used.unsealed);
    }

    /// Takes what the server says is on the ledger for unsealed tasks. Another certificate for the
    /// same outcome will do: a task is decided again if storage nodes refuse its entry.
    pub(super) async fn seal(&mut self, recorded: Vec<TaskResult>) -> Result<(), CollectError> {
        if recorded.is_empty() {
            return Ok(());
        }
        let checked = H::check(self.job(), recorded).await?;
        let own = self.parts.first_mut();
        let own = own.expect("the job itself is the first part");

        for (result, decision) in checked {
            let task = decision.task();
            let early = own.backings.get(&task).map(|backing| backing.outcome);
            // The decision of a reused result lacks the task number that its votes name.
            match (Cert::decode(&result.entry), result.index) {
                (Ok((_, cert)), Some(index)) if Some(cert.outcome) == early => {
                    if self.used.contradicted.contains(&task) || !self.used.unsealed.remove(&task) {
                        continue;
                    }
                    own.backings.insert(task, Box::new(Backing::of(&cert)));
                    own.results.set_index(task, index);
                    self.used
                        .note(&own.job, &decision, true, (&result.entry, index));
                }
                _ => {
                    self.used.contradicted.insert(task);
                    self.used.unsealed.insert(task);
                }
            }
        }
        Ok(())
    }
}
