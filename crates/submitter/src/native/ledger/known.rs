//! Ledgers that this user knows: which server has which, their pinned policies and their newest
//! certificates. A server that changes its ledger is refused (LEDGER.md section 1).

#[cfg(test)]
mod tests;

use super::kept_tiles::KeptTiles;
use crate::error::{ClientError, OtherLedger};
use platform::known_ledgers::{AcceptError, FileError, LedgersFile, ServerLedger, StoredLedger};
use platform::private_file;
use shared::ids::{ChainId, SourceId};
use shared::ledger::log::note::Note;
use shared::ledger::log::pinned::PinnedLedger;
use shared::ledger::log::restore_notice::Restoration;
use shared::ledger::verify::{Contradiction, LedgerVerifier};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

const FOLDER: &str = "ledgers";
/// One file serves all ledgers, because tiles of another one only cost a second comparison.
const TILES: &str = "tiles.json";

/// Known ledgers, stored in the data directory.
#[derive(Debug, Clone)]
pub struct KnownLedgers {
    file: LedgersFile,
    /// Name of the restoration that the user accepts.
    accepts: Option<String>,
    pub(super) tiles: KeptTiles,
}

impl From<FileError> for ClientError {
    fn from(FileError { path, reason }: FileError) -> Self {
        Self::File { path, reason }
    }
}

impl KnownLedgers {
    /// `data` is the data directory, which need not exist.
    pub fn new(data: PathBuf) -> Self {
        Self {
            tiles: KeptTiles::new(data.join(FOLDER).join(TILES)),
            file: LedgersFile::new(data),
            accepts: None,
        }
    }

    /// Accepts the losses of the restoration with this name.
    #[must_use]
    pub fn accepting(mut self, restoration: Option<String>) -> Self {
        self.accepts = restoration;
        self
    }

    pub(super) fn data(&self) -> &Path {
        self.file.data()
    }

    /// Whether the user accepts this restoration.
    pub(super) fn accepts(&self, restoration: &Restoration) -> bool {
        self.accepts.as_ref() == Some(&restoration.name)
    }

    /// Stores a ledger in the place of what is known of it. The user has accepted the loss.
    pub(super) fn replace(&self, chain: ChainId, ledger: &PinnedLedger) -> Result<(), ClientError> {
        self.file.change(|contents| {
            self.forget_state(chain)?;
            let stored = StoredLedger::new(ledger);
            contents.ledgers.insert(chain, stored);
            Ok(())
        })
    }

    /// Checks that the server `url` has the same ledger as before. The ledger is remembered at the
    /// first connection, or if `accept_new` is set. Any other change is a
    /// [`ClientError::OtherLedger`].
    pub fn check_server(
        &self,
        url: &str,
        origin: &str,
        chain: ChainId,
        accept_new: bool,
    ) -> Result<(), ClientError> {
        let found = ServerLedger {
            origin: origin.to_owned(),
            chain_id: chain,
        };
        let accepted = self.file.accept(url, &found, accept_new);
        accepted.map_err(|error| match error {
            AcceptError::File(error) => error.into(),
            AcceptError::OtherLedger(known) => ClientError::from(Box::new(OtherLedger {
                url: url.to_owned(),
                known_origin: known.origin,
                known: known.chain_id,
                found_origin: found.origin,
                found: chain,
            })),
        })
    }

    /// What is kept of a ledger. `None` before the first visit.
    pub fn ledger(&self, chain: ChainId) -> Result<Option<PinnedLedger>, ClientError> {
        let known = self.file.read()?;
        Ok(known.ledgers.get(&chain).map(StoredLedger::pinned))
    }

    /// Addresses of the storage nodes of the ledger at this address, from the pinned policy.
    /// Embedded storage nodes have none. `None` if the ledger is not known.
    pub fn storage_nodes_of(&self, server: &str) -> Result<Option<Vec<String>>, ClientError> {
        let known = self.file.read()?;
        let ledger = known.verified_at(server);
        let ledger = ledger.and_then(|chain| known.ledgers.get(&chain));
        Ok(ledger.and_then(StoredLedger::storage_nodes))
    }

    /// Addresses that may have this ledger: servers that had it, and the storage nodes of the
    /// pinned policy.
    pub fn places_of(&self, chain: ChainId) -> Result<Vec<String>, ClientError> {
        let known = self.file.read()?;
        let mut places: Vec<String> = known.servers_of(chain).map(str::to_owned).collect();
        let ledger = known.ledgers.get(&chain);
        places.extend(
            ledger
                .and_then(StoredLedger::storage_nodes)
                .into_iter()
                .flatten(),
        );
        Ok(places)
    }

    /// Origin of the ledger that this server had before, if that was another one.
    pub fn other_at(&self, server: &str, chain: ChainId) -> Result<Option<String>, ClientError> {
        let known = self.file.read()?;
        let before = known.verified_at(server).filter(|before| *before != chain);
        Ok(before.map(|before| {
            let ledger = known.ledgers.get(&before);
            ledger.map_or_else(|| before.to_string(), |ledger| ledger.origin.clone())
        }))
    }

    /// Stores a ledger that this server has, and the verifier's state if all of it was verified.
    /// `base` is what was kept when the visit began. Stores nothing and returns `false` if another
    /// process has kept another head since: the ledger was not compared with that one.
    pub fn keep(
        &self,
        server: &str,
        chain: ChainId,
        base: Option<&PinnedLedger>,
        ledger: &PinnedLedger,
        state: Option<&[u8]>,
    ) -> Result<bool, ClientError> {
        self.file.change(|contents| {
            let stored = contents.ledgers.get(&chain).map(StoredLedger::pinned);
            let is_current = ledger.may_replace(stored.as_ref(), base);
            if is_current {
                if let Some(state) = state {
                    self.keep_state(chain, state)?;
                } else if stored.is_none() {
                    self.forget_state(chain)?;
                }
                let stored = StoredLedger::new(ledger);
                contents.ledgers.insert(chain, stored);
            }
            contents.set_verified(server, chain);
            Ok(is_current)
        })
    }

    /// Stores the verifier's state. The kept checkpoint must extend the one that it has reached.
    pub(super) fn keep_state(&self, chain: ChainId, state: &[u8]) -> Result<(), ClientError> {
        let file = self.state_file(chain);
        private_file::replace(&file, state).map_err(|error| ClientError::file(&file, error))
    }

    /// Deletes a state that may describe entries which the ledger has lost.
    fn forget_state(&self, chain: ChainId) -> Result<(), ClientError> {
        let file = self.state_file(chain);
        match std::fs::remove_file(&file) {
            Err(error) if error.kind() != ErrorKind::NotFound => {
                Err(ClientError::file(&file, error))
            }
            _ => Ok(()),
        }
    }

    pub(super) fn state_file(&self, chain: ChainId) -> PathBuf {
        let folder = self.file.data().join(FOLDER);
        folder.join(format!("{chain}.state"))
    }

    /// The verifier's state after the last verification. `None` if it is gone.
    pub fn state(&self, chain: ChainId) -> Option<Vec<u8>> {
        std::fs::read(self.state_file(chain)).ok()
    }

    /// Saves both checkpoints of a contradiction, and returns their directory.
    pub fn keep_evidence(
        &self,
        chain: ChainId,
        contradiction: &Contradiction,
    ) -> Result<PathBuf, ClientError> {
        let name = format!("{chain}.{}", contradiction.kind.name());
        let evidence = self.file.data().join(FOLDER).join(name);
        for (name, note) in [
            ("kept.checkpoint", &contradiction.kept),
            ("found.checkpoint", &contradiction.found),
        ] {
            write_note(&evidence.join(name), note)?;
        }
        Ok(evidence)
    }

    /// Changes when [`verified_source`](Self::verified_source) may have another answer. That one
    /// reads all that is kept of the ledger, which may be large.
    pub fn verified_at(&self, chain: ChainId) -> VerifiedAt {
        std::fs::metadata(self.state_file(chain))
            .ok()?
            .modified()
            .ok()
    }

    /// Number and id of the newest version of a source, by the entries that `ledger verify` has
    /// read. `None` if it was never run, or if these entries have no such source.
    pub fn verified_source(
        &self,
        chain: ChainId,
        name: &str,
    ) -> Result<Option<(u64, SourceId)>, ClientError> {
        let kept = self.ledger(chain)?.and_then(|ledger| ledger.checkpoint());
        let verifier = self
            .state(chain)
            .and_then(|state| LedgerVerifier::restore(&state).ok());
        let (Some((_, kept)), Some(verifier)) = (kept, verifier) else {
            return Ok(None);
        };
        // More entries were verified than there are: the user has accepted the loss of a restored
        // ledger since.
        if verifier.size() > kept.size {
            return Ok(None);
        }
        let newest = verifier.source(name);
        Ok(newest.map(|newest| (newest.version, newest.id)))
    }
}

fn write_note(path: &Path, note: &Note) -> Result<(), ClientError> {
    private_file::replace(path, note.to_string().as_bytes())
        .map_err(|error| ClientError::file(path, error))
}

/// When the file with the verified entries was changed last.
pub type VerifiedAt = Option<SystemTime>;
