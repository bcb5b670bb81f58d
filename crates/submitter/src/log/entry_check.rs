//! Checks that an entry is on the ledger. This is needed for entries that only the checks of the
//! storage nodes make trustworthy.

use super::LogPaths;
use super::error::LedgerError;
use super::head;
use super::reader::{self, LogReader};
use crate::error::MissingEvidence;
use shared::crypto::merkle::leaf_hash;
use shared::ids::UnixMs;
use shared::ledger::log::checkpoint::Checkpoint;
use shared::ledger::log::note::Note;
use shared::ledger::log::pinned::PinnedLedger;

/// The server gives no index for an entry, or one beyond the newest checkpoint.
pub const NOT_COVERED: MissingEvidence = MissingEvidence::NotCovered {
    what: "the data that the server gives",
};

/// Fails unless `entry` is the entry `index` of the ledger that its reader has `kept`, by the
/// newest certified checkpoint. Waits a little if that is older than the entry. Returns the
/// checkpoint, which the caller must compare with the kept one.
pub async fn check_entry<S: LogPaths>(
    source: &S,
    kept: Option<PinnedLedger>,
    (entry, index): (&[u8], u64),
    now: UnixMs,
) -> Result<Note, LedgerError> {
    let (found, under) = newest_with(source, index).await?;
    head::certify(source, kept, &found, now).await?;
    check_under(source, &under, (entry, index)).await?;
    Ok(found)
}

/// The newest checkpoint, as soon as it covers the entry `index`. Nothing is verified: a reader
/// whose ledger is kept elsewhere compares it there, and then calls [`check_under`].
pub async fn newest_with<S: LogPaths>(
    source: &S,
    index: u64,
) -> Result<(Note, Checkpoint), LedgerError> {
    let catch_up = source.catch_up();
    let mut pauses = catch_up.pauses;
    loop {
        let (found, checkpoint) = reader::newest(source).await?;
        if index < checkpoint.size || pauses == 0 {
            return Ok((found, checkpoint));
        }
        pauses -= 1;
        source.wait(catch_up.pause).await;
    }
}

/// Fails unless `entry` is the entry `index` of the log under this checkpoint.
pub async fn check_under<S: LogPaths>(
    source: &S,
    under: &Checkpoint,
    (entry, index): (&[u8], u64),
) -> Result<(), LedgerError> {
    if index >= under.size {
        return Err(NOT_COVERED.into());
    }
    let mut log = LogReader::new(source, under.size);
    log.check_inclusion(leaf_hash(entry), index, under.root)
        .await
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt as _;
    use shared::ledger::fixture::{ShownLedger, TestLedger, job, job_entry, prog, prog_entry};

    #[test]
    fn an_entry_is_at_its_place_under_a_certified_checkpoint() {
        // The program is entry 2, the job entry 3.
        let shown = ShownLedger::new(TestLedger::with_job());
        let rule = |shown: &ShownLedger, entry: &[u8], index| {
            let checking = check_entry(shown, None, (entry, index), UnixMs(0));
            match checking.now_or_never().expect("the ledger answers at once") {
                Ok(_) => None,
                Err(LedgerError::Broken { rule, .. }) => Some(rule),
                Err(other) => panic!("{other}"),
            }
        };
        let (prog, job) = (prog_entry(&prog()), job_entry(&job()));
        assert_eq!(rule(&shown, &prog, 2), None);
        assert_eq!(rule(&shown, &job, 3), None);
        for (entry, index) in [(&prog, 3), (&job, 2)] {
            assert_eq!(rule(&shown, entry, index).as_deref(), Some("inclusion"));
        }
        let beyond = check_entry(&shown, None, (&job, 99), UnixMs(0));
        let beyond = beyond.now_or_never().unwrap().unwrap_err();
        assert_eq!(beyond.missing_evidence(), Some(&NOT_COVERED));
        let uncertified = ShownLedger {
            cosigners: vec![1],
            ..shown
        };
        let refused = rule(&uncertified, &job, 3);
        assert_eq!(refused.as_deref(), Some("certificate"));
    }
}
