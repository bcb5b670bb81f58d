//! `ledger check`: compares the newest checkpoint with the one that the user has kept. It is also
//! the quick way to accept the loss of a restored ledger.

use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::print::plain;
use anyhow::Result;
use serde_json::json;
use shared::ledger::log::checkpoint::Checkpoint;
use submitter::ledger::pinning::pinned;
use submitter::ledger::source::LogSource;

pub(super) async fn run(coordinator: &CoordinatorArgs, console: &Console) -> Result<()> {
    let session = coordinator.connect(console).await?;
    let (known, chain) = (&session.known, session.client.chain());
    let is_first_visit = known.ledger(chain)?.is_none();
    let source = LogSource::of_client(&session.client);
    let head = Box::pin(pinned(&source, known, chain)).await?.head;
    let Checkpoint { origin, size, .. } = head.text().parse()?;
    let answer = json!({ "origin": origin, "size": size, "first_visit": is_first_visit });
    session.print.show(&answer, || {
        let finding = if is_first_visit {
            "You had not seen it before, so later checks compare with this state"
        } else {
            "It agrees with the last state that you have accepted"
        };
        format!("{} has {size} entries. {finding}.", plain(&origin))
    })
}
