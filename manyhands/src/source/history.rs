//! History checks of `source follow`: versions must be consecutive, the coordinator must not
//! withhold one that is known to be on the ledger, and the folder must not keep one that a restored
//! ledger has lost.

use crate::coordinator_args::Session;
use crate::failure::{Exit, with_exit};
use anyhow::Result;
use shared::ids::SourceId;
use std::collections::BTreeSet;
use submitter::ledger::pinning::pinned;
use submitter::ledger::source::LogSource;
use submitter::source_data::SourceFolder;
use submitter::sources::VerifiedSource;

/// Compares the folder with the versions that lead to `newest`. If the coordinator no longer has the
/// folder's last version, and the operator has declared a restore, the lost versions are set aside.
/// Returns whether that has happened. Without such a declaration, a missing version is an error.
pub(super) async fn drop_lost_versions(
    session: &Session,
    folder: &mut SourceFolder,
    newest: &VerifiedSource,
) -> Result<bool> {
    let Some((number, id)) = folder.newest() else {
        return Ok(false);
    };
    // Numbers alone prove nothing: a restored ledger gives them to other versions.
    if newest.id == id || newest.source.before == Some(id) {
        return Ok(false);
    }
    let name = &newest.source.name;
    if ids_from(session, newest, number).await?.contains(&id) {
        return Ok(false);
    }
    let restored = accepted_restore(session).await?;
    if restored <= folder.restored() {
        return Err(refused(format!(
            "the coordinator no longer has the {name}@{number} that was fetched into this folder. If it was restored from a \
             backup, ask its operator to declare that with --declare-restored; then run this command again"
        )));
    }
    let surviving = ids_from(session, newest, folder.oldest().unwrap_or(number)).await?;
    for (number, place) in folder.set_lost_aside(&surviving, restored)? {
        session.console.say(&format!(
            "Warning: {name}@{number} was lost when the ledger was restored from a backup. Your copy was moved to {}",
            place.display()
        ));
    }
    Ok(true)
}

/// Ids of the coordinator's versions, from this number on. Each version names the one before it.
async fn ids_from(
    session: &Session,
    newest: &VerifiedSource,
    first: u64,
) -> Result<BTreeSet<SourceId>> {
    let (client, name) = (&session.client, &newest.source.name);
    let mut ids = BTreeSet::from([newest.id]);
    for view in client.source_versions_after(name, first).await? {
        let version = client.verified_source(&view.source)?;
        ids.insert(version.id);
        ids.extend(version.source.before);
    }
    Ok(ids)
}

/// Epoch of the operator's newest notice of a restore, or 0. Fails if the ledger has lost entries
/// that this user has seen, until the user accepts that.
async fn accepted_restore(session: &Session) -> Result<u64> {
    let (known, chain) = (&session.known, session.client.chain());
    let source = LogSource::of_client(&session.client);
    let pinned = pinned(&source, known, chain).await?;
    Ok(pinned.newest_restore(&source).await?)
}

/// Fails if a version is not by the owner of those in the folder, or is not the next one.
pub(super) fn check_next(folder: &SourceFolder, version: &VerifiedSource) -> Result<()> {
    let source = &version.source;
    let name = source.label();
    let (owner, signer) = (folder.owner_key(), source.owner_key);
    // The leader of the ledger may sign a version that takes the source down.
    if let Some(owner) = owner.filter(|owner| *owner != signer)
        && !source.takes_down()
    {
        let words = format!("{name} is signed by key {signer}, and earlier versions by {owner}");
        return Err(refused(words));
    }
    let Some((number, id)) = folder.newest() else {
        return Ok(());
    };
    if source.version != number.saturating_add(1) {
        let words = format!("the coordinator leaves out versions between {number} and {name}");
        return Err(refused(words));
    }
    if source.before != Some(id) {
        let words = format!("{name} does not succeed the previously seen version {number}");
        return Err(refused(words));
    }
    Ok(())
}

/// Fails if the ledger has a later version than `newest`, which the coordinator calls the newest
/// one, or another version of that number. `on_ledger` is the newest one that was verified there.
pub(super) fn check_newest(
    newest: &VerifiedSource,
    on_ledger: Option<(u64, SourceId)>,
) -> Result<()> {
    let Some((number, id)) = on_ledger else {
        return Ok(());
    };
    let (name, given) = (&newest.source.name, newest.source.version);
    if given < number {
        let words = format!(
            "the coordinator holds back {name}@{number}, which is on the ledger: it says that {name}@{given} is the newest version"
        );
        return Err(refused(words));
    }
    if given == number && newest.id != id {
        let words = format!("the ledger has another {name}@{number} than the coordinator");
        return Err(refused(words));
    }
    Ok(())
}

fn refused(words: String) -> anyhow::Error {
    with_exit(Exit::VerificationFailed, words)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::failure::exit_of;
    use shared::ledger::fixture::{chain, source};

    #[test]
    fn a_version_that_the_ledger_has_cannot_be_held_back_or_replaced() {
        let version = |number: u64| {
            let source = source(number);
            let id = source.id(chain());
            VerifiedSource { id, source }
        };
        let (first, second) = (version(1), version(2));
        for fine in [None, Some((1, first.id)), Some((2, second.id))] {
            check_newest(&second, fine).unwrap();
        }
        for (newest, on_ledger) in [(&first, (2, second.id)), (&second, (2, first.id))] {
            let refused = check_newest(newest, Some(on_ledger)).unwrap_err();
            assert_eq!(exit_of(&refused), Exit::VerificationFailed);
        }
    }
}
