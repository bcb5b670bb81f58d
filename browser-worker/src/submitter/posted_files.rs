//! Downloads the files of a posted job for runs in this browser. The client checks their hashes.

use super::api::Api;
use super::chunks::blob_of;
use super::stop::Stop;
use super::task_files::{TaskFiles, refused};
use page_protocol::submit::{Cause, ErrorCode, PageError};
use shared::guest::files::{COMMON_PATH, FileList, MAX_LIST_BYTES};
use shared::ids::{Digest, JobId};
use shared::job::verified_job::VerifiedJob;
use std::ops::Range;
use std::rc::Rc;

#[derive(Debug)]
pub(super) struct PostedFiles {
    api: Rc<Api>,
    job: JobId,
    list: Rc<FileList>,
}

impl PostedFiles {
    /// Downloads the list with this hash.
    pub(super) async fn open(api: Rc<Api>, job: JobId, sha256: Digest) -> Result<Self, PageError> {
        let list = api.blob(job, sha256, MAX_LIST_BYTES as u64).await?;
        let list = Rc::new(FileList::decode(&list).map_err(refused)?);
        Ok(Self { api, job, list })
    }

    /// Size of all files together.
    pub(super) fn bytes(&self) -> u64 {
        self.list.bytes()
    }

    /// Only the common file can be read. Most reduce stages need no other.
    pub(super) async fn common(&self, stop: &Stop) -> Result<TaskFiles, PageError> {
        self.fetch(common_range(&self.list), stop).await
    }

    pub(super) async fn all(&self, stop: &Stop) -> Result<TaskFiles, PageError> {
        let fetched = self.fetch(0..self.list.bytes(), stop).await;
        fetched.map_err(|error| match error.code {
            ErrorCode::NotFound | ErrorCode::NotApproved => {
                refused(error.detail).caused_by(Cause::PrivateFiles)
            }
            _ => error,
        })
    }

    /// Downloads the chunks that begin in this part of the joined files. The others are empty.
    async fn fetch(&self, wanted: Range<u64>, stop: &Stop) -> Result<TaskFiles, PageError> {
        let (mut chunks, mut start) = (Vec::new(), 0);
        let empty = blob_of(&[])?;
        for chunk in self.list.chunks() {
            stop.check()?;
            let len = u64::from(chunk.len);
            chunks.push(if wanted.contains(&start) {
                blob_of(&self.api.blob(self.job, Digest(chunk.sha256), len).await?)?
            } else {
                empty.clone()
            });
            start += len;
        }
        Ok(TaskFiles {
            list: Rc::clone(&self.list),
            chunks,
        })
    }
}

/// Downloads the common file of a job. `None` if it has none, or if this reader does not get it.
pub(super) async fn common_file(api: &Api, verified: &VerifiedJob) -> Option<Vec<u8>> {
    let (id, job) = (verified.id(), verified.job());
    let sha256 = Some(job.common_sha256).filter(|sha256| !sha256.is_none())?;
    let bytes = api
        .blob(id, sha256, api.status().limits.chunk_bytes)
        .await
        .ok()?;
    if !job.files {
        return Some(bytes.to_vec());
    }
    let list = FileList::decode(&bytes).ok()?;
    let (wanted, mut start, mut common) = (common_range(&list), 0, Vec::new());
    for chunk in list.chunks() {
        if wanted.contains(&start) {
            common.extend_from_slice(
                &api.blob(id, Digest(chunk.sha256), chunk.len.into())
                    .await
                    .ok()?,
            );
        }
        start += u64::from(chunk.len);
    }
    Some(common).filter(|common| !common.is_empty())
}

/// Where the common file is in the joined files.
fn common_range(list: &FileList) -> Range<u64> {
    let files = || list.files().iter();
    let start = files()
        .filter(|file| file.path.as_str() < COMMON_PATH)
        .map(|file| file.len)
        .sum();
    let len = files()
        .find(|file| file.path == COMMON_PATH)
        .map_or(0, |file| file.len);
    start..start + len
}
