//! A folder with the newest versions of a source. It changes only what it has made.
//!
//! Each version is in `DIR/VERSION`, and in `DIR/.part-VERSION` until it is whole. `DIR/.follow`
//! has the state, a lock, and for each version the list of its chunks. Old versions are taken
//! apart there, and the chunks that the next version needs wait there as spares.

use super::chunk_files::{Files, Record};
use super::spares::{Spares, remove_file, remove_folder};
use crate::connection::ApiClient;
use crate::error::ClientError;
use crate::reader::AcceptedVersion;
use crate::source_data::chunk_files::ChunkFiles;
use crate::source_data::fetch_chunks;
use crate::source_data::version_writer::VersionWriter;
use crate::sources::VerifiedSource;
use bytes::Bytes;
use futures_util::TryStreamExt as _;
use platform::private_file;
use serde::{Deserialize, Serialize};
use shared::ids::{ChainId, Digest, SourceId, SubmitterKey};
use shared::job::leaf::Leaf;
use shared::job::split::SplitSpec;
use shared::source::assembly::Assembly;
use std::collections::BTreeSet;
use std::fs::{self, File, TryLockError};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

/// Folder for everything but the versions.
const STATE_FOLDER: &str = ".follow";
/// The format of the state.
const FORMAT: u32 = 1;
/// Room for a version's part of the state, bytes. The state is there twice while it is replaced.
const STATE_BYTES: u64 = 2048;

/// A folder with versions of one source. Its lock ends with the process.
#[derive(Debug)]
pub struct SourceFolder {
    directory: PathBuf,
    state: State,
    _lock: File,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
struct State {
    format: u32,
    chain_id: ChainId,
    /// Name of the source.
    name: String,
    /// Key that has signed the first version here.
    owner_key: Option<SubmitterKey>,
    /// The newest version that was looked at, also if it is not here.
    newest: Option<(u64, SourceId)>,
    /// Versions in the folder, oldest first.
    versions: Vec<KeptVersion>,
    /// The version that is being written.
    unfinished: Option<KeptVersion>,
    /// Versions that are being deleted. The unfinished version gets the chunks that it needs.
    leaving: Vec<KeptVersion>,
    /// Epoch of the last notice of a restored ledger after which versions were set aside.
    #[serde(default)]
    restored: u64,
}

/// A version in the folder.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeptVersion {
    pub version: u64,
    pub source_id: SourceId,
    /// Size of its chunks, bytes.
    pub bytes: u64,
    /// Size of the chunks that were downloaded for it, bytes.
    pub new_bytes: u64,
    /// Number of its chunks.
    #[serde(default)]
    chunk_count: u32,
    /// Number of files, if each chunk is one. `None` if they are joined.
    files: Option<u32>,
    /// Whether [`SourceFolder::set_told`] was called for it.
    is_told: bool,
}

/// What happens in the folder while it makes room or gets a version.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FolderEvent {
    /// A chunk of this length is in the new version.
    Chunk(u64),
    /// The version with this number is deleted. A newer one is there.
    Deleted(u64),
    /// The newest version, which has this number, is deleted before the next one is whole.
    GivesWay(u64),
    /// The folder of a deleted version stays, because the user has changed or added files.
    Stays(PathBuf),
    /// The version with this number begins again, with a file for each chunk.
    NotJoined(u64),
}

/// The most that a version takes in the folder, bytes. Each chunk adds its record in the list, and
/// perhaps a line feed when it is joined.
pub fn room_for(bytes: u64, chunk_count: u32) -> u64 {
    let for_chunks = u64::from(chunk_count) * (Record::LEN as u64 + 1);
    bytes.saturating_add(for_chunks + STATE_BYTES)
}

impl KeptVersion {
    fn room(&self) -> u64 {
        room_for(self.bytes, self.chunk_count)
    }

    /// Its files, if they are in this folder.
    fn files_in(&self, folder: &Path) -> Files {
        Files::of_version(folder, self.files.is_none())
    }
}

impl SourceFolder {
    /// Opens or creates the folder for a source of the ledger `chain`. Fails if it is that of
    /// another source, or if another process uses it.
    pub fn open(directory: &Path, name: &str, chain: ChainId) -> Result<Self, ClientError> {
        let lock = lock(directory)?;
        let path = directory.join(STATE_FOLDER).join("state.json");
        let state: State = match fs::read(&path) {
            Ok(text) => serde_json::from_slice(&text)
                .map_err(|error| ClientError::file(&path, format!("it is damaged: {error}")))?,
            Err(error) if error.kind() == ErrorKind::NotFound => State {
                format: FORMAT,
                chain_id: chain,
                name: name.to_owned(),
                owner_key: None,
                newest: None,
                versions: Vec::new(),
                unfinished: None,
                leaving: Vec::new(),
                restored: 0,
            },
            Err(error) => return Err(ClientError::file(path, error)),
        };
        let mut folder = Self {
            directory: directory.to_owned(),
            state,
            _lock: lock,
        };
        let state = &folder.state;
        if state.format != FORMAT {
            let reason = "a newer version of this program has made it";
            return Err(ClientError::file(directory, reason));
        }
        if (state.name.as_str(), state.chain_id) != (name, chain) {
            let of = &state.name;
            let reason = format!(
                "it has versions of {of} on the ledger {}; give each source a folder of its own",
                state.chain_id
            );
            return Err(ClientError::file(directory, reason));
        }
        folder.complete()?;
        Ok(folder)
    }

    /// Completes what a process was interrupted in.
    fn complete(&mut self) -> Result<(), ClientError> {
        if let Some(unfinished) = self.state.unfinished.clone()
            && !self.part(&unfinished).exists()
            && self.path(&unfinished).exists()
        {
            self.keep(unfinished)?;
        }
        let folder = self.directory.join(STATE_FOLDER);
        remove_unsaved_states(&folder).map_err(|error| ClientError::file(&folder, error))
    }

    /// Records that a version is whole and in its place.
    fn keep(&mut self, version: KeptVersion) -> Result<(), ClientError> {
        self.state.newest = Some((version.version, version.source_id));
        self.state.versions.push(version);
        self.state.unfinished = None;
        self.save()
    }

    fn save(&self) -> Result<(), ClientError> {
        let text = serde_json::to_vec_pretty(&self.state).expect("plain fields serialise");
        let path = self.directory.join(STATE_FOLDER).join("state.json");
        private_file::replace(&path, &text).map_err(|error| ClientError::file(&path, error))
    }

    /// Key that has signed the first version here.
    pub const fn owner_key(&self) -> Option<SubmitterKey> {
        self.state.owner_key
    }

    /// Number and id of the newest version that was looked at.
    pub const fn newest(&self) -> Option<(u64, SourceId)> {
        self.state.newest
    }

    /// Records that a version was looked at and is not put here.
    pub fn skip(&mut self, version: &VerifiedSource) -> Result<(), ClientError> {
        self.state.newest = Some((version.source.version, version.id));
        self.save()
    }

    /// Number of the oldest version here.
    pub fn oldest(&self) -> Option<u64> {
        self.state.versions.first().map(|kept| kept.version)
    }

    /// Epoch of the last restore that [`set_lost_aside`](Self::set_lost_aside) has dealt with.
    pub const fn restored(&self) -> u64 {
        self.state.restored
    }

    /// Goes back to the newest version here that a restored ledger still has. `surviving` has the
    /// ledger's versions. Later versions are moved, not deleted, because these may be the only
    /// copies. Returns their numbers and new places. Can be repeated after an interruption.
    pub fn set_lost_aside(
        &mut self,
        surviving: &BTreeSet<SourceId>,
        restored: u64,
    ) -> Result<Vec<(u64, PathBuf)>, ClientError> {
        self.discard_unfinished(&|_| {})?;
        let (kept, lost): (Vec<_>, Vec<_>) = (self.state.versions.iter().cloned())
            .partition(|version| surviving.contains(&version.source_id));
        let mut moved = Vec::new();
        for version in lost {
            let place = self.path(&version);
            let id = version.source_id.to_string();
            let name = format!("lost-{}-{id:.8}", version.version);
            let aside = self.directory.join(name);
            let failed = |error| ClientError::file(&place, error);
            if place.exists() {
                fs::rename(&place, &aside).map_err(failed)?;
            }
            remove_file(&self.list(&version)).map_err(failed)?;
            if aside.exists() {
                moved.push((version.version, aside));
            }
        }
        self.state.versions = kept;
        self.state.restored = restored;
        self.state.newest = None;
        if let Some(newest) = self.state.versions.last_mut() {
            self.state.newest = Some((newest.version, newest.source_id));
            // The user's command has last seen a lost version, so it must get this one again.
            newest.is_told = false;
        }
        self.save()?;
        Ok(moved)
    }

    /// The folder of a version.
    pub fn path(&self, version: &KeptVersion) -> PathBuf {
        self.directory.join(version.version.to_string())
    }

    /// Where a version is until it is whole.
    fn part(&self, version: &KeptVersion) -> PathBuf {
        self.directory.join(format!(".part-{}", version.version))
    }

    /// The list of a version's chunks.
    fn list(&self, version: &KeptVersion) -> PathBuf {
        let name = format!("{}.chunks", version.version);
        self.directory.join(STATE_FOLDER).join(name)
    }

    /// The folder of the version with this id, if files of it were deleted. Removes the folder if
    /// it is empty, so that the version can be added again.
    pub fn find_deleted(&self, id: SourceId) -> Result<Option<PathBuf>, ClientError> {
        let mut all = self.state.versions.iter().chain(&self.state.unfinished);
        let Some(version) = all.find(|version| version.source_id == id) else {
            return Ok(None);
        };
        let place = self.path(version);
        let files = version.files_in(&place);
        let mut numbers = 0..version.files.unwrap_or(1);
        if place.exists() && numbers.all(|number| files.path(number).exists()) {
            return Ok(None);
        }
        remove_folder(&place).map_err(|error| ClientError::file(&place, error))?;
        Ok(Some(place))
    }

    /// The oldest version after the number `after` that is here, and that the user does not know
    /// of.
    pub fn untold(&self, after: u64) -> Option<KeptVersion> {
        let mut versions = self.state.versions.iter();
        let found =
            versions.find(|kept| kept.version > after && !kept.is_told && self.path(kept).exists());
        found.cloned()
    }

    /// Records that the user knows of a version. Older ones count as known too: the user's command
    /// must not get old data after new data.
    pub fn set_told(&mut self, version: u64) -> Result<(), ClientError> {
        for kept in &mut self.state.versions {
            kept.is_told |= kept.version <= version;
        }
        self.save()
    }

    /// Deletes the oldest versions until the others fit into `room`. The newest one stays. If a
    /// version is unfinished, this is left to [`add`](Self::add), which can use their chunks.
    pub fn trim(&mut self, room: u64, on_event: &impl Fn(FolderEvent)) -> Result<(), ClientError> {
        if self.state.unfinished.is_some() {
            return Ok(());
        }
        self.make_room(room, on_event)?;
        self.discard_unfinished(on_event)
    }

    /// Deletes the unfinished version and all that was kept for it.
    pub fn discard_unfinished(
        &mut self,
        on_event: &impl Fn(FolderEvent),
    ) -> Result<(), ClientError> {
        let mut spares = self.spares(BTreeSet::new())?;
        self.take_unfinished_apart(&mut spares)?;
        self.take_leaving_apart(&mut spares, on_event)?;
        spares
            .close()
            .map_err(|error| ClientError::file(&self.directory, error))?;
        if self.state.unfinished.take().is_some() {
            self.save()?;
        }
        Ok(())
    }

    /// Records the oldest versions as leaving, until the others fit into `room` together with the
    /// unfinished one. The newest version leaves only for an unfinished one.
    fn make_room(&mut self, room: u64, on_event: &impl Fn(FolderEvent)) -> Result<(), ClientError> {
        let state = &mut self.state;
        let all = state.versions.iter().chain(&state.unfinished);
        let mut used = all
            .clone()
            .map(KeptVersion::room)
            .fold(0, u64::saturating_add);
        let older = all.clone().take(all.count().saturating_sub(1));
        let too_old = older.take_while(|version| {
            let is_too_much = used > room;
            used = used.saturating_sub(version.room());
            is_too_much
        });
        let count = too_old.count();
        if count == 0 {
            return Ok(());
        }
        let newest = state.versions.last().map(|version| version.version);
        let old: Vec<KeptVersion> = state.versions.drain(..count).collect();
        state.leaving.extend_from_slice(&old);
        self.save()?;
        for KeptVersion { version, .. } in old {
            on_event(if Some(version) == newest {
                FolderEvent::GivesWay(version)
            } else {
                FolderEvent::Deleted(version)
            });
        }
        Ok(())
    }

    fn spares(&self, wanted: BTreeSet<Digest>) -> Result<Spares, ClientError> {
        let folder = self.directory.join(STATE_FOLDER).join("spares");
        Spares::open(folder.clone(), wanted).map_err(|error| ClientError::file(folder, error))
    }

    /// The records of a version's chunks. Without its list there are none.
    fn records(&self, version: &KeptVersion) -> Vec<Record> {
        Record::read_all(&fs::read(self.list(version)).unwrap_or_default()).collect()
    }

    fn take_leaving_apart(
        &mut self,
        spares: &mut Spares,
        on_event: &impl Fn(FolderEvent),
    ) -> Result<(), ClientError> {
        if self.state.leaving.is_empty() {
            return Ok(());
        }
        for version in &self.state.leaving {
            let place = self.path(version);
            let taken = self.take_apart(version, spares);
            taken.map_err(|error| ClientError::file(&place, error))?;
            if place.exists() {
                on_event(FolderEvent::Stays(place));
            }
        }
        self.state.leaving.clear();
        self.save()
    }

    /// Deletes a version that was whole, except files that the user has changed. Each step can be
    /// repeated after an interruption.
    fn take_apart(&self, version: &KeptVersion, spares: &mut Spares) -> io::Result<()> {
        let (place, list) = (self.path(version), self.list(version));
        // The files are moved first, so that nobody takes a shortened one for the version.
        let aside = list.with_extension("old");
        let (files, moved) = (version.files_in(&place), version.files_in(&aside));
        let records = self.records(version);
        if !place.is_symlink() {
            fs::create_dir_all(&aside)?;
            for number in files.unchanged(&records) {
                fs::rename(files.path(number), moved.path(number))?;
            }
            remove_folder(&place)?;
        }
        spares.take_apart(&moved, &records)?;
        remove_folder(&aside)?;
        spares.copy_from(&files, &records)?;
        remove_file(&list)
    }

    /// Deletes the files of the unfinished version, if there is one.
    fn take_unfinished_apart(&self, spares: &mut Spares) -> Result<(), ClientError> {
        let Some(version) = &self.state.unfinished else {
            return Ok(());
        };
        let part = self.part(version);
        let failed = |error: io::Error| ClientError::file(&part, error);
        let files = version.files_in(&part);
        spares
            .take_apart(&files, &self.records(version))
            .map_err(failed)?;
        // A file is written before its record.
        for number in 0..version.files.unwrap_or(0) {
            remove_file(&files.path(number)).map_err(failed)?;
        }
        remove_file(&self.list(version)).map_err(failed)?;
        remove_folder(&part).map_err(failed)
    }

    /// Puts a version into the folder, and deletes old ones so that the folder stays within `room`.
    /// The caller checks that the version itself fits ([`room_for`]). Downloads only chunks that
    /// the version before lacks.
    pub async fn add(
        &mut self,
        client: &ApiClient,
        version: &AcceptedVersion,
        chunks: &[Leaf],
        room: u64,
        on_event: &impl Fn(FolderEvent),
    ) -> Result<(), ClientError> {
        let source = &version.source;
        let split = source.split.parse::<SplitSpec>().ok();
        let assembly = split.and_then(|split| Assembly::new(&split));
        // An interrupted or deleted copy of the same version.
        let mut all = self.state.versions.iter().chain(&self.state.unfinished);
        let earlier = all.find(|earlier| earlier.source_id == version.id);
        let assembly = assembly.filter(|_| earlier.is_none_or(|earlier| earlier.files.is_none()));
        let mut new = KeptVersion {
            version: source.version,
            source_id: version.id,
            bytes: source.bytes,
            new_bytes: 0,
            chunk_count: source.chunk_count,
            files: assembly.is_none().then_some(source.chunk_count),
            is_told: earlier.is_some_and(|earlier| earlier.is_told),
        };
        self.state.owner_key.get_or_insert(source.owner_key);
        self.begin(&new, chunks)?;
        self.make_room(room, on_event)?;
        if !self
            .write(client, &mut new, assembly, chunks, on_event)
            .await?
        {
            on_event(FolderEvent::NotJoined(new.version));
            new.files = Some(source.chunk_count);
            self.begin(&new, chunks)?;
            self.write(client, &mut new, None, chunks, on_event).await?;
        }
        self.keep(new)
    }

    /// Writes the unfinished version and moves it to its place. Returns `false` instead at the
    /// first chunk that `assembly` cannot join.
    async fn write(
        &mut self,
        client: &ApiClient,
        new: &mut KeptVersion,
        assembly: Option<Assembly>,
        chunks: &[Leaf],
        on_event: &impl Fn(FolderEvent),
    ) -> Result<bool, ClientError> {
        let source_id = new.source_id;
        let (part, place, list) = (self.part(new), self.path(new), self.list(new));
        let failed = |error: io::Error| ClientError::file(&part, error);
        let writer = VersionWriter::open(new.files_in(&part), &list, assembly, chunks);
        let mut writer = writer.map_err(failed)?;
        let (written, rest) = chunks.split_at(writer.written());
        on_event(FolderEvent::Chunk(shared::source::bytes_of(written)));

        let (missing, before) = (missing(rest, writer.chunks()), self.chunks_of_last());
        let wanted = missing.iter().filter_map(Leaf::input_sha256);
        let wanted = wanted.filter(|sha256| before.as_ref().is_none_or(|old| !old.has(*sha256)));
        let mut spares = self.spares(wanted.collect())?;
        self.take_leaving_apart(&mut spares, on_event)?;
        {
            let local = |sha256| {
                spares
                    .read(sha256)
                    .or_else(|| before.as_ref()?.read(sha256))
            };
            let mut fetching = std::pin::pin!(fetch_chunks(client, source_id, &missing, local));
            for leaf in rest {
                let &Leaf::Chunk { sha256, len } = leaf else {
                    continue;
                };
                let (bytes, is_new) = if !writer.chunks().has(sha256) {
                    let next = fetching.try_next().await?;
                    let chunk = next.expect("it is among the missing");
                    (chunk.bytes, chunk.is_new)
                } else if let Some(repeated) = writer.chunks().read(sha256) {
                    (Bytes::from(repeated), false)
                } else {
                    (client.source_blob(source_id, sha256, len).await?, true)
                };
                if !writer.can_append(&bytes) {
                    return Ok(false);
                }
                spares.remove(sha256).map_err(failed)?;
                writer.append(sha256, &bytes).map_err(failed)?;
                new.new_bytes += if is_new { len } else { 0 };
                on_event(FolderEvent::Chunk(len));
            }
        }
        spares.close().map_err(failed)?;
        writer.finish().map_err(failed)?;
        fs::rename(&part, &place).map_err(failed)?;
        private_file::sync_folder(&self.directory).map_err(failed)?;
        Ok(true)
    }

    /// Prepares the folder in which a version with these chunks is written.
    fn begin(&mut self, new: &KeptVersion, chunks: &[Leaf]) -> Result<(), ClientError> {
        let (part, place) = (self.part(new), self.path(new));
        let before = self.state.unfinished.as_ref();
        let goes_on = before
            .is_some_and(|before| (before.source_id, before.files) == (new.source_id, new.files));
        if before.is_some() && !goes_on {
            let wanted = chunks.iter().filter_map(Leaf::input_sha256);
            self.take_unfinished_apart(&mut self.spares(wanted.collect())?)?;
        }
        for other in [&place, &part] {
            let is_own = goes_on && other == &part;
            if !is_own && fs::symlink_metadata(other).is_ok() {
                let reason = "it exists already, and this program changes only what it has made; move it away";
                return Err(ClientError::file(other, reason));
            }
        }
        self.state
            .versions
            .retain(|kept| kept.version != new.version);
        self.state.unfinished = Some(new.clone());
        self.save()?;
        fs::create_dir_all(&part).map_err(|error| ClientError::file(&part, error))
    }

    /// The chunks of the newest version in the folder.
    fn chunks_of_last(&self) -> Option<ChunkFiles> {
        let newest = self.state.versions.last()?;
        let files = newest.files_in(&self.path(newest));
        Some(ChunkFiles::new(files, self.records(newest).into_iter()))
    }
}

fn lock(directory: &Path) -> Result<File, ClientError> {
    let failed = |error: io::Error| ClientError::file(directory, error);
    let lock = private_file::open_lock(&directory.join(STATE_FOLDER).join("lock"));
    let lock = lock.map_err(failed)?;
    match lock.try_lock() {
        Ok(()) => Ok(lock),
        Err(TryLockError::WouldBlock) => {
            let reason = "another process follows a source into this folder";
            Err(ClientError::file(directory, reason))
        }
        Err(TryLockError::Error(error)) => Err(failed(error)),
    }
}

/// Removes the temporary files of processes that were killed while they saved the state.
fn remove_unsaved_states(folder: &Path) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        if name.starts_with("state.json.") && path.extension().is_some_and(|end| end == "tmp") {
            remove_file(&path)?;
        }
    }
    Ok(())
}

/// The chunks that are not `written`, in their order and without repetitions.
fn missing(chunks: &[Leaf], written: &ChunkFiles) -> Vec<Leaf> {
    let mut seen = BTreeSet::new();
    let mut missing = chunks.to_vec();
    missing.retain(|leaf| {
        let sha256 = leaf.input_sha256();
        sha256.is_some_and(|sha256| !written.has(sha256) && seen.insert(sha256))
    });
    missing
}
