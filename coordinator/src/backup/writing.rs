//! Writes a backup: complete or not at all, readable by its owner only, and never over an existing
//! file.

use super::archive::{ABOUT, About, FORMAT, HashingStream, SUMS};
use super::layout::{Layout, Part};
use super::snapshot::{self, Snapshot};
use super::{Progress, watch_leftover};
use anyhow::{Context as _, Result, bail};
use platform::private_file;
use server::blob_store::hold_folder;
use shared::ids::UnixMs;
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{BufWriter, ErrorKind, Read, Write as _};
use std::path::Path;
use tar::{Builder, Header};
use tokio_util::sync::CancellationToken;

/// Contents of a written backup.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Written {
    /// Size of the file, bytes.
    pub bytes: u64,
    /// The databases in it, by their paths in the data directory.
    pub databases: Vec<String>,
    /// Number of other files: keys, tokens and what programs must remember.
    pub files: usize,
    /// Whether the coordinator's database is missing, because it is not in the data directory.
    pub lacks_database: bool,
    /// Number of the files of large blobs.
    pub blobs: usize,
    /// Blob stores that the databases use and that are missing, because `--blobs` has named them.
    pub lacks_blobs: Vec<String>,
}

/// Writes a backup of a data directory to the new file `to`. A coordinator or storage node may be
/// running in the directory.
pub fn write(
    data: &Path,
    database: Option<&Path>,
    to: &Path,
    now: UnixMs,
    stop: &CancellationToken,
    progress: Progress<'_>,
) -> Result<Written> {
    write_after(|_| Ok(()), data, database, to, now, stop, progress)
}

/// Like [`write()`], but calls `make_room` first, with the bytes that the backup needs on the disk.
pub(super) fn write_after(
    make_room: impl FnOnce(u64) -> Result<()>,
    data: &Path,
    database: Option<&Path>,
    to: &Path,
    now: UnixMs,
    stop: &CancellationToken,
    progress: Progress<'_>,
) -> Result<Written> {
    let exists = || format!("{} exists already; name a new file", to.display());
    if fs::symlink_metadata(to).is_ok() {
        bail!(exists());
    }
    let Frozen {
        layout,
        files,
        snapshots,
        holds: _holds,
    } = freeze(data, database)?;
    let mut objects = Vec::new();
    for store in &layout.stores {
        let listed = store.objects();
        objects.extend(listed.with_context(|| format!("cannot read {}", store.path.display()))?);
    }
    let object_bytes: u64 = objects.iter().map(|(_, len)| len).sum();
    let database_bytes: u64 = snapshots.iter().map(|one| one.bytes).sum();
    let largest_copy = snapshots.iter().map(|one| one.bytes).max().unwrap_or(0);
    make_room(database_bytes + largest_copy + object_bytes)?;
    let elsewhere = snapshots.iter().filter_map(Snapshot::blobs_elsewhere);
    let lacks_blobs = elsewhere.collect::<BTreeSet<_>>().into_iter().collect();
    let failed = || format!("cannot write {}", to.display());
    let archive = private_file::temporary_beside(to).with_context(failed)?;
    let (file, archive) = archive.into_parts();
    let (_leftover, archive) = watch_leftover(archive);
    let writing = Writing {
        builder: Builder::new(BufWriter::new(file)),
        sums: String::new(),
        now,
        stop,
        progress,
        done: 0,
        // Twice, because each database is copied first and then added to the archive.
        all: database_bytes * 2 + object_bytes,
    };
    let written = Written {
        bytes: 0,
        databases: snapshots.iter().map(|one| one.name.clone()).collect(),
        files: files.len(),
        lacks_database: layout.has_leader() && !layout.has_database(),
        blobs: objects
            .iter()
            .filter(|(part, _)| !part.name.ends_with("/owner"))
            .count(),
        lacks_blobs,
    };
    let bytes = writing
        .write_archive(files, snapshots, &objects, to)
        .with_context(failed)?;
    private_file::rename_unless_exists(&archive, to).map_err(|error| {
        let is_taken = error.kind() == ErrorKind::AlreadyExists;
        let words = if is_taken { exists() } else { failed() };
        anyhow::Error::new(error).context(words)
    })?;
    Ok(Written { bytes, ..written })
}

/// A data directory as it was at one moment.
struct Frozen {
    layout: Layout,
    /// Names and contents of all files that are no databases.
    files: Vec<(String, Vec<u8>)>,
    snapshots: Vec<Snapshot>,
    /// While these are open, the blob stores keep every object that the snapshots name.
    holds: Vec<File>,
}

/// Freezes the databases, and reads the other files at the same moment. On its first start a
/// program makes a key, then names it in a database, then records beside the keys which ledger they
/// lead. If one of these is missing after a restore, it refuses to start.
fn freeze(data: &Path, database: Option<&Path>) -> Result<Frozen> {
    loop {
        let Layout {
            databases, stores, ..
        } = Layout::of(data, database)?;
        let holds = stores.iter().map(|store| {
            hold_folder(&store.path)
                .with_context(|| format!("cannot lock {}", store.path.display()))
        });
        let holds = holds.collect::<Result<Vec<File>>>()?;
        let taken = snapshot::take(&databases, || {
            let layout = Layout::of(data, database)?;
            let files = read_files(&layout)?;
            let is_complete =
                Layout::of(data, database)?.databases == databases && layout.stores == stores;
            Ok((layout, files, is_complete))
        });
        let (snapshots, (layout, files, is_complete)) = taken?;
        // Otherwise a storage node was added that is not frozen.
        if is_complete {
            return Ok(Frozen {
                layout,
                files,
                snapshots,
                holds,
            });
        }
    }
}

fn read_files(layout: &Layout) -> Result<Vec<(String, Vec<u8>)>> {
    let files = layout.files.iter().map(|part| {
        let bytes = fs::read(&part.path);
        let bytes = bytes.with_context(|| format!("cannot read {}", part.path.display()))?;
        Ok((part.name.clone(), bytes))
    });
    files.collect()
}

struct Writing<'a> {
    builder: Builder<BufWriter<File>>,
    sums: String,
    now: UnixMs,
    stop: &'a CancellationToken,
    progress: Progress<'a>,
    done: u64,
    all: u64,
}

impl Writing<'_> {
    fn write_archive(
        mut self,
        files: Vec<(String, Vec<u8>)>,
        snapshots: Vec<Snapshot>,
        objects: &[(Part, u64)],
        to: &Path,
    ) -> Result<u64> {
        let about = About {
            format: FORMAT,
            program: env!("CARGO_PKG_VERSION").to_owned(),
            made_at_ms: self.now,
        };
        let about = serde_json::to_vec_pretty(&about)?;
        self.add(ABOUT, about.len() as u64, about.as_slice())?;
        for (name, bytes) in files {
            self.add(&name, bytes.len() as u64, bytes.as_slice())?;
        }
        for snapshot in snapshots {
            // Create the file before SQLite does, so that only its owner can read it.
            let copy = private_file::temporary_beside(to)?.into_temp_path();
            let (_leftover, copy) = watch_leftover(copy);
            let (progress, done, all) = (self.progress, self.done, self.all);
            snapshot.copy_to(&copy, self.stop, |bytes| progress(done + bytes, all))?;
            self.done += snapshot.bytes;
            let file = File::open(&copy)?;
            let len = file.metadata()?.len();
            self.add(&snapshot.name, len, ProgressReader::new(&self, file))?;
            self.done += snapshot.bytes;
        }
        for (object, _) in objects {
            let file = File::open(&object.path)?;
            let len = file.metadata()?.len();
            self.add(&object.name, len, ProgressReader::new(&self, file))?;
            self.done += len;
        }
        let sums = std::mem::take(&mut self.sums);
        self.add(SUMS, sums.len() as u64, sums.as_bytes())?;
        let mut file = self.builder.into_inner()?;
        file.flush()?;
        private_file::sync(file.get_ref())?;
        Ok(file.get_ref().metadata()?.len())
    }

    fn add(&mut self, name: &str, len: u64, bytes: impl Read) -> Result<()> {
        let mut header = Header::new_gnu();
        header.set_size(len);
        header.set_mode(0o600);
        header.set_mtime(self.now.0 / 1000);
        let mut bytes = HashingStream::new(bytes);
        self.builder.append_data(&mut header, name, &mut bytes)?;
        let (sum, _) = bytes.finish();
        self.sums += &sum;
        self.sums += "  ";
        self.sums += name;
        self.sums.push('\n');
        Ok(())
    }
}

/// Reader that reports how far it is, and fails when the user stops the backup.
struct ProgressReader<'a> {
    file: File,
    stop: &'a CancellationToken,
    progress: Progress<'a>,
    done: u64,
    all: u64,
}

impl<'a> ProgressReader<'a> {
    fn new(writing: &Writing<'a>, file: File) -> Self {
        Self {
            file,
            stop: writing.stop,
            progress: writing.progress,
            done: writing.done,
            all: writing.all,
        }
    }
}

impl Read for ProgressReader<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> std::io::Result<usize> {
        if self.stop.is_cancelled() {
            return Err(std::io::Error::other("stopped"));
        }
        let read = self.file.read(buffer)?;
        self.done += read as u64;
        (self.progress)(self.done, self.all);
        Ok(read)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rusqlite::Connection;
    use std::time::Duration;

    fn make_database(path: &Path) -> Connection {
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        let database = Connection::open(path).unwrap();
        let _: String = database
            .query_row("PRAGMA journal_mode = WAL", [], |row| row.get(0))
            .unwrap();
        database.execute_batch("CREATE TABLE t (n)").unwrap();
        database.busy_timeout(Duration::ZERO).unwrap();
        database
    }

    fn make_key(path: &Path) {
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, "key").unwrap();
    }

    fn is_held(database: &Connection) -> bool {
        database.execute_batch("BEGIN IMMEDIATE; ROLLBACK").is_err()
    }

    #[test]
    fn a_backup_during_the_first_start_has_the_keys_of_all_its_databases() {
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path().join("writing");
        let (data, to) = (folder.join("data"), folder.join("backup.tar"));
        let coordinator = make_database(&data.join("manyhands.sqlite"));
        let first = make_database(&data.join("storage/s1/storage.sqlite"));
        first.execute_batch("BEGIN IMMEDIATE").unwrap();
        let written = std::thread::scope(|scope| {
            let writing = scope.spawn(|| {
                let stop = CancellationToken::new();
                write(&data, None, &to, UnixMs(0), &stop, &|_, _| {})
            });
            // The backup holds the coordinator's database and waits for that of the storage node.
            while !is_held(&coordinator) && !writing.is_finished() {
                std::thread::park_timeout(Duration::from_millis(5));
            }
            make_key(&data.join("storage/s1/keys/ack.key"));
            make_database(&data.join("storage/s2/storage.sqlite"));
            make_key(&data.join("storage/s2/keys/ack.key"));
            first.execute_batch("COMMIT").unwrap();
            writing.join().unwrap()
        });
        let written = written.unwrap();
        let databases = ["manyhands", "storage/s1/storage", "storage/s2/storage"];
        assert_eq!(
            written.databases,
            databases.map(|one| one.to_owned() + ".sqlite")
        );
        assert_eq!(written.files, 2, "a key for each storage node");
    }
}
