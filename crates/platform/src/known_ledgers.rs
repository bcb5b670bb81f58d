//! The ledger behind each address, and what is kept of each ledger: `known_ledgers.json` of a data
//! directory. Commands and a volunteer may use the same directory at the same time.

mod stored;
#[cfg(test)]
mod tests;

pub use stored::StoredLedger;

use crate::private_file;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use shared::ids::ChainId;
use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

const FILE: &str = "known_ledgers.json";
/// Lock file for `known_ledgers.json`. Always empty, never deleted.
const LOCK: &str = "known_ledgers.lock";
/// Accepted ledgers, as commands of the first release store them. They are read once and then kept
/// in [`FILE`].
const OLD_ACCEPTED: &str = "known_servers.json";
/// Origins of joined ledgers, as volunteers of the first release store them. They are kept in
/// [`FILE`] as soon as a volunteer joins another ledger.
const OLD_JOINED: &str = "ledgers.json";

/// A file that cannot be read or written.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{path}: {reason}")]
pub struct FileError {
    pub path: PathBuf,
    pub reason: String,
}

#[derive(Debug, thiserror::Error)]
pub enum AcceptError {
    #[error(transparent)]
    File(#[from] FileError),
    /// The server had this ledger before.
    #[error("the ledger was {}", .0.origin)]
    OtherLedger(ServerLedger),
}

/// The ledger of a server.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServerLedger {
    pub origin: String,
    pub chain_id: ChainId,
}

/// The file `known_ledgers.json`, which need not exist.
#[derive(Debug, Clone)]
pub struct LedgersFile {
    data: PathBuf,
}

/// Contents of the file. The first release reads it too, and ignores `accepted` and `joined`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Contents {
    /// The ledger that was verified last at each address.
    #[serde(rename = "servers")]
    verified: BTreeMap<String, ChainId>,
    /// What is kept of each ledger.
    pub ledgers: BTreeMap<ChainId, StoredLedger>,
    /// The ledger that each address must have for commands, until the user accepts another one.
    #[serde(default)]
    accepted: BTreeMap<String, ServerLedger>,
    /// Origin of the ledger that the volunteer joined last at each address. Volunteers continue
    /// with a new ledger without asking, so this accepts nothing for commands.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    joined: BTreeMap<String, String>,
}

impl Contents {
    /// The ledger that was verified last at this address.
    pub fn verified_at(&self, server: &str) -> Option<ChainId> {
        self.verified.get(server).copied()
    }

    /// Addresses at which this ledger was verified last.
    pub fn servers_of(&self, chain: ChainId) -> impl Iterator<Item = &str> {
        let servers = self.verified.iter().filter(move |(_, had)| **had == chain);
        servers.map(|(server, _)| server.as_str())
    }

    pub fn set_verified(&mut self, server: &str, chain: ChainId) {
        self.verified.insert(server.to_owned(), chain);
    }
}

impl LedgersFile {
    /// `data` is the data directory, which need not exist.
    pub const fn new(data: PathBuf) -> Self {
        Self { data }
    }

    /// The data directory.
    pub fn data(&self) -> &Path {
        &self.data
    }

    pub fn path(&self) -> PathBuf {
        self.data.join(FILE)
    }

    pub fn read(&self) -> Result<Contents, FileError> {
        let loss = "the ledgers that you use next are accepted as on a first visit";
        let mut contents: Contents = read_json(&self.path(), loss)?;
        let old: BTreeMap<String, ServerLedger> = read_json(&self.data.join(OLD_ACCEPTED), loss)?;
        contents.accepted.extend(old);
        Ok(contents)
    }

    /// Changes the file under a lock, so that parallel processes do not overwrite each other's
    /// changes. Writes nothing if `change` fails.
    pub fn change<T, E: From<FileError>>(
        &self,
        change: impl FnOnce(&mut Contents) -> Result<T, E>,
    ) -> Result<T, E> {
        let path = self.data.join(LOCK);
        let locked = private_file::open_lock(&path).and_then(|lock| lock.lock().map(|()| lock));
        let _lock = locked.map_err(|error| FileError::new(&path, error))?;
        let mut contents = self.read()?;
        let changed = change(&mut contents)?;
        self.write(&contents)?;
        // Its contents are in the other file now.
        remove(&self.data.join(OLD_ACCEPTED))?;
        Ok(changed)
    }

    /// Checks that a server has the same ledger as before. It is stored at the first connection, or
    /// if `accept_new` is set.
    pub fn accept(
        &self,
        server: &str,
        found: &ServerLedger,
        accept_new: bool,
    ) -> Result<(), AcceptError> {
        let known = self.read()?.accepted.remove(server);
        if known.is_some_and(|known| known.chain_id == found.chain_id) {
            return Ok(());
        }
        self.change(|contents| match contents.accepted.get(server) {
            Some(known) if known.chain_id != found.chain_id && !accept_new => {
                Err(AcceptError::OtherLedger(known.clone()))
            }
            _ => {
                let server = server.to_owned();
                contents.accepted.insert(server, found.clone());
                Ok(())
            }
        })
    }

    /// Origin of the ledger that the volunteer joined last at this address.
    pub fn joined(&self, server: &str) -> Result<Option<String>, FileError> {
        match self.old_joined()?.remove(server) {
            Some(origin) => Ok(Some(origin)),
            None => Ok(self.read()?.joined.remove(server)),
        }
    }

    /// Stores the origin of the ledger that the volunteer joins at this address.
    pub fn set_joined(&self, server: &str, origin: String) -> Result<(), FileError> {
        self.change(|contents| {
            // If the file is there, it is newer: a volunteer of the first release has run since.
            contents.joined.extend(self.old_joined()?);
            contents.joined.insert(server.to_owned(), origin);
            Ok::<_, FileError>(())
        })?;
        remove(&self.data.join(OLD_JOINED))
    }

    fn old_joined(&self) -> Result<BTreeMap<String, String>, FileError> {
        let loss = "the node forgets which ledgers it has joined";
        read_json(&self.data.join(OLD_JOINED), loss)
    }

    fn write(&self, contents: &Contents) -> Result<(), FileError> {
        let text = serde_json::to_vec_pretty(contents).expect("a map of plain fields serialises");
        let path = self.path();
        private_file::replace(&path, &text).map_err(|error| FileError::new(&path, error))
    }
}

impl FileError {
    fn new(path: &Path, reason: impl std::fmt::Display) -> Self {
        Self {
            path: path.to_owned(),
            reason: reason.to_string(),
        }
    }
}

/// Reads a file, which need not exist. `loss` is what happens if a damaged one is deleted.
fn read_json<T: Default + DeserializeOwned>(path: &Path, loss: &str) -> Result<T, FileError> {
    match std::fs::read(path) {
        Ok(text) => serde_json::from_slice(&text).map_err(|error| {
            let reason = format!("damaged ({error}); delete it, and {loss}");
            FileError::new(path, reason)
        }),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(T::default()),
        Err(error) => Err(FileError::new(path, error)),
    }
}

/// Removes a file, which need not exist.
fn remove(path: &Path) -> Result<(), FileError> {
    match std::fs::remove_file(path) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(FileError::new(path, error)),
        _ => Ok(()),
    }
}
