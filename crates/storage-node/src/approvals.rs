//! Policy approval. Embedded nodes accept every policy, others only the hashes in a file. The file
//! is read for each check, so an approval takes effect at once.

use platform::private_file;
use shared::ids::Digest;
use std::collections::BTreeSet;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

/// File with the approved hashes in the node's directory, one per line.
const APPROVED_POLICIES: &str = "approved-policies";

/// How policies are approved.
#[derive(Debug, Clone)]
pub enum Approvals {
    /// Every policy is approved: an embedded node trusts its own coordinator.
    Automatic,
    /// The operator adds hashes to this file.
    File(PathBuf),
}

impl Approvals {
    /// Approvals by the operator of the node in `directory`.
    pub fn of_operator(directory: &Path) -> Self {
        Self::File(directory.join(APPROVED_POLICIES))
    }

    /// Whether the policy is approved. A file that cannot be read approves nothing.
    pub(super) fn has(&self, policy_sha256: Digest) -> bool {
        match self {
            Self::Automatic => true,
            Self::File(path) => match read(path) {
                Ok(approved) => approved.contains(&policy_sha256),
                Err(error) => {
                    tracing::error!(%error, path = %path.display(), "cannot read the approved policies");
                    false
                }
            },
        }
    }
}

/// Approves a policy for the node in `directory`, whether it is running or not. An approval is
/// never withdrawn.
pub fn approve(directory: &Path, policy_sha256: Digest) -> io::Result<()> {
    let path = directory.join(APPROVED_POLICIES);
    let mut approved = read(&path)?;
    if !approved.insert(policy_sha256) {
        return Ok(());
    }
    let mut lines = Vec::new();
    for hash in approved {
        writeln!(lines, "{hash}")?;
    }
    private_file::replace(&path, &lines)
}

fn read(path: &Path) -> io::Result<BTreeSet<Digest>> {
    let text = match std::fs::read_to_string(path) {
        Ok(text) => text,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(BTreeSet::new()),
        Err(error) => return Err(error),
    };
    let hashes = text.lines().filter(|line| !line.trim().is_empty());
    let hashes = hashes.map(|line| {
        let hash = line.trim().parse();
        hash.map_err(|error| io::Error::other(format!("{}: {error}", path.display())))
    });
    hashes.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn approval_counts_at_once_and_stays() {
        let scratch = tempfile::tempdir().unwrap();
        let directory = scratch.path().join("approvals");
        let approvals = Approvals::of_operator(&directory);
        let [first, second] = [Digest::of(b"1"), Digest::of(b"2")];
        assert!(!approvals.has(first));
        approve(&directory, first).unwrap();
        approve(&directory, second).unwrap();
        approve(&directory, first).unwrap();
        assert!(approvals.has(first) && approvals.has(second));
        std::fs::write(directory.join(APPROVED_POLICIES), "not a hash\n").unwrap();
        assert!(!approvals.has(first));
        assert!(Approvals::Automatic.has(first));
    }
}
