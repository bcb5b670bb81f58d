//! Errors and alarms that the ledger pages show.

use crate::clock;
use shared::ledger::verify::{Contradiction, ContradictionKind};
use shared::page::ledger::{Alarm, AlarmKind, CheckError};
use shared::page::submit::Fault;
use submitter::log::error::{HeadError, LedgerError};

/// `Err` for a broken rule.
pub(super) fn broken<T>(rule: &str, words: impl std::fmt::Display) -> Result<T, CheckError> {
    Err(CheckError::Broken(Fault::new(rule, words)))
}

/// What a page shows of a head that is not accepted. A contradiction raises the alarm.
pub(super) fn check_error(error: HeadError) -> CheckError {
    match error {
        HeadError::OtherLedger { kept, found } => CheckError::OtherLedger { kept, found },
        HeadError::Contradiction(found) => alarm(&found),
        error => LedgerError::from(error).into(),
    }
}

/// Alarm for two checkpoints that contradict each other.
fn alarm(found: &Contradiction) -> CheckError {
    CheckError::Alarm(Box::new(Alarm {
        kind: match found.kind {
            ContradictionKind::Fork => AlarmKind::Fork,
            ContradictionKind::Rollback => AlarmKind::Rollback,
        },
        kept: found.kept.to_string(),
        found: found.found.to_string(),
        at_ms: clock::now(),
    }))
}
