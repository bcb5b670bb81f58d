//! Secret keys of the ledger's leader, and their files.
//!
//! A key file is never renamed or overwritten: a replacement gets a file of its own, and the policy
//! in force says which key signs. So no crash or backup can catch the files in between two states.
//! Former leader keys stay in use. They own the names of the built-in programs, and a storage node
//! that is behind knows the leader only by them.

use super::founding::LedgerPolicy;
use super::{Policy, SealerError};
use anyhow::{Context as _, Result};
use platform::data_dir::{create_key, load_key, load_or_make_key, warn_if_open_to_others};
use platform::entropy::random_bytes;
use shared::api::health::MissingKey;
use shared::crypto::PublicKey as _;
use shared::crypto::SecretKey;
use shared::crypto::codec::Canonical as _;
use shared::crypto::key_file::KeyRole;
use shared::ids::{LeaderKey, to_hex};
use shared::ledger::entry::policy::PolicyEntry;
use shared::ledger::log::note::{SignatureKind, VKey};
use std::path::{Path, PathBuf};

/// Folder of the keys in the data directory.
const FOLDER: &str = "keys";
/// Bytes of a replacement's public key that are in the name of its file.
const NAME_BYTES: usize = 4;

/// The secret keys that a coordinator holds. All coordinators of one ledger need the same ones.
#[derive(Debug, Clone)]
pub struct LedgerKeys {
    /// The data directory.
    pub(super) data: PathBuf,
    /// One of them signs headers and requests. The one that founded the ledger comes first.
    pub(super) leaders: Vec<SecretKey>,
    /// Signs checkpoints.
    pub(super) checkpoint: Option<SecretKey>,
    /// One of them signs the referee's votes. The one that founded the ledger comes first.
    pub(super) referees: Vec<SecretKey>,
}

/// The keys that sign the blocks of one policy.
#[derive(Debug, Clone)]
pub struct SigningKeys {
    /// Signs headers and requests.
    pub leader: SecretKey,
    /// Signs checkpoints.
    pub checkpoint: SecretKey,
}

impl LedgerKeys {
    /// Path of the founding leader's key in the data directory.
    pub const LEADER: &str = "keys/leader.key";
    /// Path in the data directory.
    pub const CHECKPOINT: &str = "keys/checkpoint.key";
    /// Path of the founding referee's key in the data directory.
    pub const REFEREE: &str = "keys/referee.key";

    /// Reads the keys in a data directory, and creates none. A file that cannot be used is left
    /// out: asking for its key gives the reason.
    pub fn read(data: &Path) -> Self {
        let key = |path: &Path, role| load_key(path, role).ok().flatten();
        let all = |role| {
            let files = files(data, role);
            files.iter().filter_map(|path| key(path, role)).collect()
        };
        Self {
            data: data.to_owned(),
            leaders: all(KeyRole::Leader),
            checkpoint: key(&data.join(Self::CHECKPOINT), KeyRole::Checkpoint),
            referees: all(KeyRole::Referee),
        }
    }

    /// Creates the keys that founding a ledger needs besides the leader's, unless they exist.
    pub fn create_for_founding(data: &Path) -> Result<()> {
        load_or_make_key(&data.join(Self::CHECKPOINT), KeyRole::Checkpoint)?;
        load_or_make_key(&data.join(Self::REFEREE), KeyRole::Referee)?;
        Ok(())
    }

    /// Logs the key files that every user of the machine can read.
    pub fn warn_of_open_files(&self) {
        for role in [KeyRole::Leader, KeyRole::Checkpoint, KeyRole::Referee] {
            for path in files(&self.data, role) {
                warn_if_open_to_others(&path);
            }
        }
    }

    /// The leader's keys of all policies, as far as they are here.
    pub fn leaders(&self) -> &[SecretKey] {
        &self.leaders
    }

    /// The secret of a leader's key, if it is here.
    pub fn leader(&self, key: LeaderKey) -> Option<&SecretKey> {
        self.leaders.iter().find(|one| one.leader_key() == key)
    }

    /// The key that signs checkpoints.
    pub fn checkpoint(&self) -> Result<&SecretKey, SealerError> {
        let missing = || lost_key(&self.fault(Self::CHECKPOINT, KeyRole::Checkpoint));
        self.checkpoint.as_ref().ok_or_else(missing)
    }

    /// The verifier key of the log that is named `origin`.
    pub fn log_vkey(&self, origin: &str) -> Result<VKey, SealerError> {
        let key = self.checkpoint()?.public_bytes();
        VKey::new(origin, SignatureKind::Ed25519, key)
            .map_err(|error| SealerError::Setup(format!("the origin {origin}: {error}")))
    }

    /// The keys that sign under a policy. Fails unless they are here.
    pub fn signing(&self, policy: &LedgerPolicy) -> Result<SigningKeys, SealerError> {
        self.signing_under(&policy.policy, policy.policy_zero())
    }

    pub(super) fn signing_under(
        &self,
        policy: &Policy,
        policy_zero: &[u8],
    ) -> Result<SigningKeys, SealerError> {
        let leader = self.find(KeyRole::Leader, policy.entry.leader_key.0, policy_zero);
        let checkpoint = self.find(
            KeyRole::Checkpoint,
            *policy.text.log().key_bytes(),
            policy_zero,
        );
        Ok(SigningKeys {
            leader: leader.map_err(|fault| lost_key(&fault))?.clone(),
            checkpoint: checkpoint.map_err(|fault| lost_key(&fault))?.clone(),
        })
    }

    /// The leader's key of a policy, or what is wrong with its file.
    pub fn leader_of(&self, policy: &LedgerPolicy) -> Result<&SecretKey, String> {
        self.find(KeyRole::Leader, policy.leader_key().0, policy.policy_zero())
    }

    /// The referee's key of a policy, or why the referee cannot sign.
    pub fn referee(&self, policy: &LedgerPolicy) -> Result<&SecretKey, String> {
        let key = policy.referee_key();
        let key = key.ok_or("the ledger's policy names no referee")?;
        self.find(KeyRole::Referee, key.0, policy.policy_zero())
    }

    /// The keys of the policy in force that are not here, and those of `former` leaders.
    pub(super) fn missing(
        &self,
        policy: &LedgerPolicy,
        former: &[LeaderKey],
        with_referee: bool,
    ) -> Vec<MissingKey> {
        let mut wanted = vec![
            (KeyRole::Leader, policy.leader_key().0, false),
            (
                KeyRole::Checkpoint,
                *policy.policy.text.log().key_bytes(),
                false,
            ),
        ];
        let referee = policy.referee_key().filter(|_| with_referee);
        wanted.extend(referee.map(|key| (KeyRole::Referee, key.0, false)));
        wanted.extend(former.iter().map(|key| (KeyRole::Leader, key.0, true)));
        let missing = wanted.into_iter().filter_map(|(role, key, is_replaced)| {
            let error = self.find(role, key, policy.policy_zero()).err()?;
            Some(MissingKey { error, is_replaced })
        });
        missing.collect()
    }

    /// The secret of a public key, or what is wrong with the file that should hold it.
    fn find(&self, role: KeyRole, key: [u8; 32], policy_zero: &[u8]) -> Result<&SecretKey, String> {
        let held = match role {
            KeyRole::Leader => &self.leaders,
            KeyRole::Referee => &self.referees,
            _ => self.checkpoint.as_slice(),
        };
        let found = held.iter().find(|one| one.public_bytes() == key);
        found.ok_or_else(|| {
            let zero = PolicyEntry::decode(policy_zero).ok().map(|(_, zero)| zero);
            let is_replacement = zero.is_some_and(|zero| {
                role != KeyRole::Checkpoint
                    && zero.leader_key.0 != key
                    && zero.referee_key.is_none_or(|referee| referee.0 != key)
            });
            self.fault(&file_name(role, is_replacement.then_some(key)), role)
        })
    }

    /// Why the file `name` does not give the key that it should hold.
    fn fault(&self, name: &str, role: KeyRole) -> String {
        let path = self.data.join(name);
        match load_key(&path, role) {
            Ok(Some(_)) => format!("{} does not hold this ledger's key", path.display()),
            Ok(None) => format!("{} is missing", path.display()),
            Err(error) => format!("{error:#}"),
        }
    }
}

/// Creates a key that is to replace the leader's or the referee's. It is on the disk when this
/// returns.
pub(super) fn create_replacement(data: &Path, role: KeyRole) -> Result<SecretKey> {
    let key = SecretKey::from_seed(&random_bytes());
    let path = data.join(file_name(role, Some(key.public_bytes())));
    create_key(&path, role, &key).context("the new key cannot be saved")?;
    Ok(key)
}

fn lost_key(fault: &str) -> SealerError {
    SealerError::Setup(format!(
        "{fault}. Put this file back from a backup, or copy the folder {FOLDER} from another coordinator of this ledger. Without \
         it, finished jobs can still be read from standalone storage nodes, and new ones need a new ledger in an empty data directory"
    ))
}

const fn stem(role: KeyRole) -> &'static str {
    match role {
        KeyRole::Leader => "leader",
        KeyRole::Referee => "referee",
        _ => "checkpoint",
    }
}

/// Path in the data directory of the founding key, or of a replacement with this public key.
fn file_name(role: KeyRole, replacement: Option<[u8; 32]>) -> String {
    let stem = stem(role);
    match replacement.as_ref().and_then(|key| key.get(..NAME_BYTES)) {
        Some(start) => format!("{FOLDER}/{stem}-{}.key", to_hex(start)),
        None => format!("{FOLDER}/{stem}.key"),
    }
}

/// The file of the founding key, and then those of its replacements.
fn files(data: &Path, role: KeyRole) -> Vec<PathBuf> {
    let prefix = format!("{}-", stem(role));
    let listed = std::fs::read_dir(data.join(FOLDER)).into_iter().flatten();
    let replacements = listed.flatten().filter_map(|file| {
        let path = file.path();
        let is_named = file.file_name().to_string_lossy().starts_with(&prefix);
        (is_named && path.extension().is_some_and(|ending| ending == "key")).then_some(path)
    });
    let founding = data.join(file_name(role, None));
    std::iter::once(founding).chain(replacements).collect()
}
