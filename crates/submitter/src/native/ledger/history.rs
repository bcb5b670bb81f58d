//! Checks that a server's log extends what was kept. If not, the server may only be behind, or its
//! operator may have restored the ledger from a copy.

use super::known::KnownLedgers;
use super::pinning::parse;
use super::source::LogSource;
use crate::error::MissingEvidence;
use crate::log::LogPaths as _;
use crate::log::error::{HeadError, LedgerError};
use crate::log::growth::{Shortfall, judge_rollback, size_of};
use crate::log::restored;
use platform::clock::Clock;
use shared::ids::ChainId;
use shared::ledger::log::note::Note;
use shared::ledger::log::pinned::PinnedLedger;
use shared::ledger::log::policy_text::QuorumPolicy;
use shared::ledger::verify::{Contradiction, ContradictionKind};
use shared::text::shell;
use std::path::PathBuf;

/// Checks that the log extends the kept checkpoint. `policy` names the log's key. If the user
/// accepts a loss that the operator declares, returns what is kept from now on.
///
/// The error is [`MissingEvidence`] if other servers of the ledger have the missing entries, or may.
/// For a fork or rollback both checkpoints are saved. If an operator's notice explains it and the
/// user has not accepted that, the error is [`LedgerError::Restored`].
pub(super) async fn check(
    source: &LogSource,
    known: &KnownLedgers,
    policy: &QuorumPolicy,
    kept: &PinnedLedger,
    found: &Note,
) -> Result<Option<PinnedLedger>, LedgerError> {
    let (old, _) = parse(kept)?;
    let mut contradiction = match known.tiles.check_growth(source, policy, &old, found).await {
        Ok(()) => return Ok(None),
        Err(HeadError::Contradiction(contradiction)) => contradiction,
        Err(error) => return Err(error.into()),
    };
    let chain = ChainId::of_origin(policy.origin());
    let shortfall = if contradiction.kind == ContradictionKind::Rollback {
        let places = known.places_of(chain)?;
        let others = places.iter().filter_map(|place| source.at(place));
        let others = others.filter(|other| other.name() != source.name());
        judge_rollback(others, policy, &contradiction).await?
    } else {
        Shortfall::Contradiction(contradiction.kind)
    };

    let at = source.name();
    let (size, kept_size) = (size_of(found)?, size_of(&old)?);
    match shortfall {
        Shortfall::Behind => {
            let kept = kept_size;
            return Err(MissingEvidence::Behind { at, size, kept }.into());
        }
        Shortfall::Unconfirmed => {}
        Shortfall::Contradiction(kind) => contradiction.kind = kind,
    }

    let explained = match restored::explain(source, kept, found).await {
        // A proof stands even if the operator's explanation cannot be read.
        Err(LedgerError::Client(_)) => None,
        explained => explained?,
    };
    let Some((restoration, lost)) = explained else {
        if shortfall == Shortfall::Unconfirmed {
            let kept = kept_size;
            return Err(MissingEvidence::Unconfirmed { at, size, kept }.into());
        }
        return Err(refusal(known, chain, contradiction));
    };

    let evidence = save_evidence(known, chain, &contradiction)?;
    if known.accepts(&restoration) {
        let now = Clock::System.now();
        let accepted = restored::accept(source, kept.clone(), &restoration, found, now).await?;
        known.replace(chain, &accepted.pinned)?;
        source.say("You have accepted the loss of entries in this restored ledger.");
        return Ok(Some(accepted.pinned));
    }
    Err(LedgerError::Restored {
        contradiction,
        accept_command: accept_command(source, known, &restoration.name),
        restoration: Box::new(restoration),
        lost,
        evidence,
    })
}

/// A whole command, because the user may have come through Python or a script that has no such flag.
fn accept_command(source: &LogSource, known: &KnownLedgers, restoration: &str) -> String {
    let check = source.checking_command();
    let data = shell::quoted(&known.data().to_string_lossy());
    format!("{check} --data {data} --accept-restored {restoration}")
}

/// Saves both checkpoints of a contradiction, and returns the error that reports it.
pub(super) fn refusal(
    known: &KnownLedgers,
    chain: ChainId,
    contradiction: Box<Contradiction>,
) -> LedgerError {
    match save_evidence(known, chain, &contradiction) {
        Ok(evidence) => LedgerError::Contradiction {
            contradiction,
            evidence,
        },
        Err(error) => error,
    }
}

/// If the data directory is read-only, the error still reports the contradiction.
fn save_evidence(
    known: &KnownLedgers,
    chain: ChainId,
    contradiction: &Contradiction,
) -> Result<PathBuf, LedgerError> {
    let saved = known.keep_evidence(chain, contradiction);
    saved.map_err(|error| LedgerError::Broken {
        rule: contradiction.kind.name().to_owned(),
        words: format!("{contradiction}. The evidence cannot be saved: {error}"),
    })
}
