//! The volunteer that casts the second vote on the browser's tasks. It takes almost no processor
//! time, because all tasks of a job have the same outcome and it runs the guest only once.

use crate::node::Volunteers;
use ::tests::cluster::Cluster;
use ::tests::guest_case::Case;
use anyhow::Result;
use shared::job::MAX_FUEL;
use shared::vote::outcome::Outcome;
use tokio::runtime::{Builder, Runtime};

/// A simulated volunteer on a thread of its own.
#[derive(Debug)]
pub(super) struct Partner {
    volunteer: Volunteers,
    runtime: Runtime,
}

impl Partner {
    /// Joins for the tasks of a guest that reads and writes nothing.
    pub(super) fn join(cluster: &Cluster, guest: &[u8]) -> Result<Self> {
        let runtime = Builder::new_multi_thread()
            .worker_threads(1)
            .enable_all()
            .build()?;
        let joining = Volunteers::start_knowing(cluster.address(), 1, outcome_of(guest));
        let volunteer = runtime.block_on(joining)?;
        Ok(Self { volunteer, runtime })
    }

    pub(super) fn leave(self) -> Result<()> {
        self.runtime.block_on(self.volunteer.stop())?;
        Ok(())
    }
}

/// Votes agree only if their fuel is equal too, and only a run tells the fuel.
pub(super) fn outcome_of(guest: &[u8]) -> Outcome {
    let (fuel, _) = Case::new("steps", guest).fuel(MAX_FUEL).fuel_and_time();
    Outcome::ok(&[], fuel)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::browser::share::guest;
    use ::tests::guest_case::Answer;
    use guest_runner::EngineChoice;

    #[test]
    fn the_partner_agrees_with_a_volunteer_that_computes_any_task() {
        let guest = guest(100.0);
        let task = Case::new("a task", &guest).reads("17 18\n");
        assert_eq!(
            task.natively(EngineChoice::Interpreter),
            Answer::Finished(outcome_of(&guest), Vec::new())
        );
    }
}
