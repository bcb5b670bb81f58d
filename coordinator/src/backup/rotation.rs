//! A folder of backups that are named by their time. Old ones are deleted, so that they do not
//! fill the disk. Files with other names are never touched.

use super::Progress;
use super::writing::{Written, write_after};
use crate::space::reserve;
use anyhow::{Context as _, Result, bail};
use platform::clock::in_words;
use platform::private_file;
use server::disk::Space;
use shared::ids::UnixMs;
use shared::text::size_words;
use std::fs::{self, File, TryLockError};
use std::path::{Path, PathBuf};
use tokio_util::sync::CancellationToken;

/// Name of a backup, with `0` for each digit of its time in UTC.
const NAME: &str = "manyhands-0000-00-00T000000Z.tar";
/// Lock file of the folder. Always empty, never deleted.
const LOCK: &str = ".manyhands.lock";

#[derive(Debug)]
pub struct Rotated {
    /// The new backup.
    pub file: PathBuf,
    pub written: Written,
    /// Older backups that were deleted.
    pub deleted: Vec<PathBuf>,
}

/// A folder, and how many backups it keeps.
#[derive(Debug)]
pub struct Rotation<'a> {
    folder: &'a Path,
    keep: usize,
    space_of: fn(&Path) -> Option<Space>,
}

impl<'a> Rotation<'a> {
    pub fn new(folder: &'a Path, keep: usize) -> Self {
        Self {
            folder,
            keep,
            space_of: Space::of,
        }
    }

    /// Writes a new backup, and then deletes the oldest ones until `keep` are left. If the disk is
    /// short of space, it deletes old ones first, but never the newest.
    pub fn write(
        &self,
        data: &Path,
        database: Option<&Path>,
        now: UnixMs,
        stop: &CancellationToken,
        progress: Progress<'_>,
    ) -> Result<Rotated> {
        let _lock = lock(self.folder)?;
        let mut backups = Backups::tidy(self.folder)?;
        let file = self.folder.join(name_at(now));
        let make_room = |bytes| match (self.space_of)(self.folder) {
            Some(space) => backups.make_room(bytes, space),
            // Writing fails once such a disk is full.
            None => Ok(()),
        };
        let written = write_after(make_room, data, database, &file, now, stop, progress)?;
        // The new one is not among them, so it stays even if the clock was set back.
        let surplus = (backups.kept.len() + 1).saturating_sub(self.keep.max(1));
        backups.delete_oldest(surplus)?;
        Ok(Rotated {
            file,
            written,
            deleted: backups.deleted,
        })
    }
}

/// Creates the folder if it is missing. No other backup uses it until the file is dropped.
fn lock(folder: &Path) -> Result<File> {
    let failed = || format!("cannot use the directory {}", folder.display());
    let file = private_file::open_lock(&folder.join(LOCK)).with_context(failed)?;
    match file.try_lock() {
        Ok(()) => Ok(file),
        Err(TryLockError::WouldBlock) => {
            bail!("another backup is writing to {}", folder.display())
        }
        Err(TryLockError::Error(error)) => Err(error).with_context(failed),
    }
}

fn name_at(now: UnixMs) -> String {
    let minute = in_words(now).replace(' ', "T").replace(':', "");
    format!("manyhands-{minute}{:02}Z.tar", now.0 / 1000 % 60)
}

/// What follows the name of a backup at the start of `name`. `None` if it begins otherwise.
fn after_backup_name(name: &str) -> Option<&str> {
    let (start, rest) = name.split_at_checked(NAME.len())?;
    let pattern = start.replace(|char: char| char.is_ascii_digit(), "0");
    (pattern == NAME).then_some(rest)
}

/// Whether [`private_file::temporary_beside`] may have added this to a name. Its random part has
/// six characters (`NUM_RAND_CHARS` in `tempfile`).
fn is_temporary_ending(ending: &str) -> bool {
    let rest = ending.strip_prefix('.');
    let random = rest.and_then(|rest| rest.strip_suffix(".tmp"));
    random.is_some_and(|random| random.len() == 6 && !random.contains('.'))
}

/// The earlier backups in a folder.
#[derive(Debug, Default)]
struct Backups {
    /// With their sizes, oldest first.
    kept: Vec<(PathBuf, u64)>,
    deleted: Vec<PathBuf>,
}

impl Backups {
    /// Lists the backups. Deletes the temporary copies or the empty file of a killed backup.
    fn tidy(folder: &Path) -> Result<Self> {
        let failed = || format!("cannot read the directory {}", folder.display());
        let mut backups = Self::default();
        for entry in fs::read_dir(folder).with_context(failed)? {
            let entry = entry.with_context(failed)?;
            let name = entry.file_name();
            let Some(rest) = name.to_str().and_then(after_backup_name) else {
                continue;
            };
            let found = entry.metadata().with_context(failed)?;
            if !found.is_file() {
                continue;
            }
            if rest.is_empty() && found.len() > 0 {
                backups.kept.push((entry.path(), found.len()));
            } else if rest.is_empty() || is_temporary_ending(rest) {
                delete(&entry.path())?;
            }
        }
        backups.kept.sort_unstable();
        Ok(backups)
    }

    /// Deletes as few backups as leave room for a new one of `bytes`. If that is impossible without
    /// the newest, deletes none and fails.
    fn make_room(&mut self, bytes: u64, space: Space) -> Result<()> {
        // The coordinator may use the same disk, and takes no uploads below its reserve.
        let kept_free = reserve(space).saturating_mul(2);
        let mut missing = bytes.saturating_add(kept_free).saturating_sub(space.free);
        let mut count = 0;
        for (_, len) in self.kept.iter().take(self.kept.len().saturating_sub(1)) {
            if missing > 0 {
                missing = missing.saturating_sub(*len);
                count += 1;
            }
        }
        if missing > 0 {
            bail!(
                "the backup needs {} and must leave {} free, but its disk has only {} free; free some space, or use a directory on another disk",
                size_words::bytes(bytes),
                size_words::bytes(kept_free),
                size_words::bytes(space.free)
            );
        }
        self.delete_oldest(count)
    }

    fn delete_oldest(&mut self, count: usize) -> Result<()> {
        for (path, _) in self.kept.drain(..count) {
            delete(&path)?;
            self.deleted.push(path);
        }
        Ok(())
    }
}

fn delete(path: &Path) -> Result<()> {
    fs::remove_file(path).with_context(|| format!("cannot delete {}", path.display()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::ids::DAY_MS;

    /// 2026-11-21 05:40:26 UTC.
    const FIRST: UnixMs = UnixMs(1_795_239_626_000);

    fn name_on(day: u64) -> String {
        name_at(FIRST.plus(day * DAY_MS))
    }

    fn names(folder: &Path) -> Vec<String> {
        let entries = fs::read_dir(folder).unwrap();
        let names = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap());
        let mut names: Vec<String> = names.filter(|name| name != LOCK).collect();
        names.sort_unstable();
        names
    }

    #[test]
    fn only_the_oldest_backups_and_leftovers_are_deleted_and_only_after_a_success() {
        let scratch = tempfile::tempdir().unwrap();
        let (data, folder) = (scratch.path().join("data"), scratch.path().join("backups"));
        private_file::replace(&data.join("keys/leader.key"), b"key").unwrap();
        let rotation = Rotation {
            // The disk that runs this test may be nearly full.
            space_of: |_| None,
            ..Rotation::new(&folder, 2)
        };
        let back_up = |data: &Path, day: u64| {
            let (now, stop) = (FIRST.plus(day * DAY_MS), CancellationToken::new());
            rotation.write(data, None, now, &stop, &|_, _| {})
        };
        let first = back_up(&data, 0).unwrap().file;
        assert_eq!(names(&folder), ["manyhands-2026-11-21T054026Z.tar"]);
        back_up(&data, 5).unwrap();
        let others = [name_on(0) + ".gpg.tmp", "monday.tar".to_owned()];
        let leftover = name_on(6) + ".aB3xYz.tmp";
        for name in others.iter().chain([&leftover]) {
            fs::write(folder.join(name), "x").unwrap();
        }
        fs::write(folder.join(name_on(7)), "").unwrap();

        assert!(back_up(&scratch.path().join("missing"), 8).is_err());
        let held = lock(&folder).unwrap();
        assert!(back_up(&data, 8).is_err());
        held.unlock().unwrap();
        assert!(first.exists());
        assert_eq!(back_up(&data, 9).unwrap().deleted, [first]);
        // The clock was set back.
        back_up(&data, 1).unwrap();
        let [encrypted, monday] = others;
        assert_eq!(names(&folder), [encrypted, name_on(1), name_on(9), monday]);
    }

    #[test]
    fn on_a_full_disk_old_backups_make_room_but_never_the_newest() {
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path();
        for day in 0..3 {
            fs::write(folder.join(name_on(day)), [0_u8; 100]).unwrap();
        }
        // A tenth of it stays free, so 50 bytes can be written.
        let space = Space {
            free: 150,
            total: 1000,
        };
        let make_room = |bytes| Backups::tidy(folder).unwrap().make_room(bytes, space);
        make_room(50).unwrap();
        assert!(make_room(251).is_err());
        assert_eq!(names(folder), [0, 1, 2].map(name_on));
        make_room(150).unwrap();
        assert_eq!(names(folder), [1, 2].map(name_on));
    }
}
