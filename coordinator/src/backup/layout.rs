//! Files of a data directory that a backup contains: databases, blobs, keys, tokens, and what
//! programs must remember. Not locks, caches and write-ahead logs.

use anyhow::{Context as _, Result, bail};
use server::blob_store::{self, Location};
use std::fs;
use std::path::{Path, PathBuf};

/// The coordinator's database in its data directory.
pub(super) const DATABASE: &str = "manyhands.sqlite";
/// A storage node's database in its directory.
pub(super) const STORAGE_DATABASE: &str = "storage.sqlite";
/// Only a coordinator has these files. The first one is made first, and the second one is never
/// replaced.
pub(super) const LEADER_KEYS: [&str; 2] = ["keys/leader.key", "keys/checkpoint.key"];
/// With this file, a killed coordinator takes its lease back at once.
const COORDINATOR_ID: &str = "coordinator.id";

/// Folders whose files are all copied.
const FOLDERS: &[&str] = &["keys", "ledgers"];
/// Other files that are copied, by extension or name.
const ENDINGS: &[&str] = &["key", "token", "json"];
const NAMES: &[&str] = &["approved-policies", "storage.sqlite.last-block", "tls.pem"];
/// Files that are valid in one directory only.
const LOCAL_ONLY: &[&str] = &["restored.json"];
/// Depth of the search. Storage nodes are folders in a folder of the data directory.
const MAX_DEPTH: usize = 3;

/// A file of the data directory.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Part {
    /// Its place on the disk.
    pub(super) path: PathBuf,
    /// Its path within the data directory, with slashes.
    pub(super) name: String,
}

/// The files to copy.
#[derive(Debug, Default)]
pub(super) struct Layout {
    /// The coordinator's comes first.
    pub(super) databases: Vec<Part>,
    pub(super) files: Vec<Part>,
    /// Blob stores. Their files never change.
    pub(super) stores: Vec<Part>,
}

impl Layout {
    /// Lists the files of a data directory. `database` is the coordinator's SQLite file, if it is
    /// elsewhere.
    pub(super) fn of(data: &Path, database: Option<&Path>) -> Result<Self> {
        let mut layout = Self::default();
        layout.add(data, "", 0)?;
        if let Some(path) = database {
            fs::metadata(path)
                .with_context(|| format!("cannot read the database {}", path.display()))?;
            layout.databases.retain(|part| part.name != DATABASE);
            layout.databases.push(Part {
                path: path.to_owned(),
                name: DATABASE.to_owned(),
            });
            let [path, name] =
                [path, Path::new(DATABASE)].map(|file| file.with_extension(Location::EXTENSION));
            let name = name.display().to_string();
            layout
                .stores
                .retain(|part| part.name != name && part.path != path);
            layout
                .stores
                .extend(path.is_dir().then_some(Part { path, name }));
        }
        if !layout.has_leader() && layout.databases.is_empty() {
            bail!(
                "there is neither a coordinator nor a storage node in {}; name its data directory with --data",
                data.display()
            );
        }
        layout
            .databases
            .sort_by_key(|part| (part.name != DATABASE, part.name.clone()));
        // With a shared database, a copy of this file would take the lease from the leading
        // coordinator.
        if !layout.has_database() {
            layout.files.retain(|part| part.name != COORDINATOR_ID);
        }
        layout.files.sort_by(|one, other| one.name.cmp(&other.name));
        Ok(layout)
    }

    /// Whether the coordinator's database is included.
    pub(super) fn has_database(&self) -> bool {
        self.databases.iter().any(|part| part.name == DATABASE)
    }

    /// Whether this is the directory of a coordinator.
    pub(super) fn has_leader(&self) -> bool {
        let mut names = self.files.iter().map(|part| part.name.as_str());
        names.any(|name| LEADER_KEYS.contains(&name))
    }

    fn add(&mut self, folder: &Path, within: &str, depth: usize) -> Result<()> {
        let entries = fs::read_dir(folder)
            .with_context(|| format!("cannot read the folder {}", folder.display()))?;
        for entry in entries {
            let path = entry?.path();
            let Some(name) = path.file_name().and_then(|name| name.to_str()) else {
                continue;
            };
            let full = format!("{within}{name}");
            // Follow links, as a database may be on another disk. A file that is gone by now was
            // temporary.
            let Ok(found) = fs::metadata(&path) else {
                continue;
            };
            if found.is_dir() {
                if path
                    .extension()
                    .is_some_and(|ending| ending == Location::EXTENSION)
                {
                    self.stores.push(Part { path, name: full });
                } else if depth < MAX_DEPTH && !name.starts_with('.') {
                    self.add(&path, &format!("{full}/"), depth + 1)?;
                }
                continue;
            }
            if !found.is_file() || LOCAL_ONLY.contains(&name) {
                continue;
            }
            if full == DATABASE || name == STORAGE_DATABASE {
                self.databases.push(Part { path, name: full });
            } else if is_copied(name, within) || full == COORDINATOR_ID {
                self.files.push(Part { path, name: full });
            }
        }
        Ok(())
    }
}

impl Part {
    /// The files of the blob store in this folder, with their lengths.
    pub(super) fn objects(&self) -> std::io::Result<Vec<(Self, u64)>> {
        let mut objects = Vec::new();
        for entry in fs::read_dir(&self.path)? {
            let entry = entry?;
            let name = entry.file_name().to_string_lossy().into_owned();
            if !blob_store::is_backed_up(&name) {
                continue;
            }
            let (path, name) = (entry.path(), format!("{}/{name}", self.name));
            let (found, part) = (fs::metadata(&path)?, Self { path, name });
            if found.is_dir() {
                objects.extend(part.objects()?);
            } else {
                objects.push((part, found.len()));
            }
        }
        Ok(objects)
    }
}

fn is_copied(name: &str, within: &str) -> bool {
    let folder = within.trim_end_matches('/').rsplit('/').next();
    let ending = name.rsplit_once('.').map(|(_, ending)| ending);
    folder.is_some_and(|folder| FOLDERS.contains(&folder)) && ending != Some("tmp")
        || ending.is_some_and(|ending| ENDINGS.contains(&ending))
        || NAMES.contains(&name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn everything_that_a_new_directory_needs_is_copied_and_nothing_of_a_moment() {
        let scratch = tempfile::tempdir().unwrap();
        let data = scratch.path().join("layout");
        let wanted = [
            "admin.token",
            "coordinator.id",
            "keys/leader.key",
            "keys/ledger",
            "ledgers/aa.state",
            "storage/s1/keys/ack.key",
            "submitter.key",
        ];
        let databases = ["manyhands.sqlite", "storage/s1/storage.sqlite"];
        let others = [
            "lock",
            "known_ledgers.lock",
            "manyhands.sqlite-wal",
            "restored.json",
            "storage/place",
            "storage/s1/storage.sqlite.damaged-1",
            "backup.tar",
            "spool/spool-1",
        ];
        for name in wanted.iter().chain(&databases).chain(&others) {
            let path = data.join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, "x").unwrap();
        }
        let names = |parts: &[Part]| {
            parts
                .iter()
                .map(|part| part.name.clone())
                .collect::<Vec<_>>()
        };
        let layout = Layout::of(&data, None).unwrap();
        assert_eq!(names(&layout.files), wanted);
        assert_eq!(names(&layout.databases), databases);
        // On PostgreSQL only the storage nodes have files.
        fs::remove_file(data.join("manyhands.sqlite")).unwrap();
        let layout = Layout::of(&data, None).unwrap();
        assert!(!names(&layout.files).contains(&"coordinator.id".to_owned()));
        assert!(Layout::of(&data.join("ledgers"), None).is_err());
    }
}
