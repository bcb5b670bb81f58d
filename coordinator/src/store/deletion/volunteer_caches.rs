//! Removes deleted files of jobs from the caches of the volunteers that `serve --volunteers` runs.
//! These caches are in the coordinator's data directory, also after a start without that flag.

use crate::store::{Result, Store, StoreError};
use shared::ids::Digest;
use std::collections::BTreeSet;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use tokio::fs;

/// Folder in the data directory that has a numbered folder for each of these volunteers.
pub const VOLUNTEERS_FOLDER: &str = "volunteers";
/// The cache in a volunteer's folder. Names begin with the hash of the content and a hyphen
/// (`crates/volunteer/src/disk_cache.rs`).
const CACHE: &str = "job-files";

impl Store {
    /// Removes the cached files that are no longer stored, because they were deleted or have
    /// expired.
    pub async fn clean_volunteer_caches(&self) -> Result<()> {
        let Some(folder) = &self.volunteers else {
            return Ok(());
        };
        let cached = cached_files(folder).await;
        let cached = cached.map_err(StoreError::VolunteerCache)?;
        let blobs: Vec<Digest> = cached.iter().map(|(sha256, _)| *sha256).collect();
        let stored = BTreeSet::from_iter(self.blobs_stored(&blobs).await?);
        for (sha256, file) in cached {
            if !stored.contains(&sha256)
                && let Err(error) = fs::remove_file(file).await
                && error.kind() != ErrorKind::NotFound
            {
                return Err(StoreError::VolunteerCache(error));
            }
        }
        Ok(())
    }
}

async fn cached_files(folder: &Path) -> io::Result<Vec<(Digest, PathBuf)>> {
    let mut cached = Vec::new();
    for (number, volunteer) in list(folder).await? {
        if number.parse::<u16>().is_err() {
            continue;
        }
        for (name, file) in list(&volunteer.join(CACHE)).await? {
            if let Some(Ok(sha256)) = name.split_once('-').map(|(hash, _)| hash.parse()) {
                cached.push((sha256, file));
            }
        }
    }
    Ok(cached)
}

/// Names and paths of what is in a folder, if that exists.
async fn list(folder: &Path) -> io::Result<Vec<(String, PathBuf)>> {
    let mut found = Vec::new();
    let mut entries = match fs::read_dir(folder).await {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(found),
        entries => entries?,
    };
    while let Some(entry) = entries.next_entry().await? {
        let name = entry.file_name().to_string_lossy().into_owned();
        found.push((name, entry.path()));
    }
    Ok(found)
}
