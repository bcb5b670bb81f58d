//! Small picture of a job (`GET jobs/{id}/picture`), for the home page and for links in chats. It
//! grows with the job, and is made at most once a second for everybody.

mod jpeg;

use super::super::auth::Viewer;
use super::super::extract::{Path, Query};
use super::super::shares::Network;
use super::super::{Api, ApiError, verdict};
use super::program_notes::{notes_of, picture as shape_of};
use super::progress::reruns;
use super::{Sight, decode, seen_job, take_turn};
use crate::store::JobRecord;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE, ETAG};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse as _, Response};
use serde::Deserialize;
use server::etag::has_etag;
use shared::api::problem::Problem;
use shared::api::verdict::Level;
use shared::guest::files::TaskOutput;
use shared::ids::{Digest, JobId};
use shared::job::{Listing, Shown};
use shared::pixels::GrowingPicture;
use shared::program::picture::PictureShape;
use std::collections::BTreeMap;
use std::iter::once;
use std::sync::Arc;

/// Outputs that are read for one answer, bytes: a picture of 1920 × 1080. The next answer has more.
const READ_BYTES: u64 = 8 << 20;
/// Least that an output counts for that, because small ones cost time too, bytes.
const OUTPUT_BYTES: u64 = 256;

/// A picture in a small size, with what the next one needs.
#[derive(Debug)]
pub(in super::super) struct SmallPicture {
    shape: PictureShape,
    picture: GrowingPicture,
    /// Of the job and of each rerun: number of the last decision whose output is in the picture.
    drawn: BTreeMap<JobId, u64>,
    /// Sum of their `taken_back`. If it changes, a part of the picture may be wrong.
    taken_back: u64,
    /// Empty until the picture is drawn for the first time.
    file: File,
    /// Made when somebody asks for it.
    thumbnail: Option<File>,
}

#[derive(Debug, Clone, Default)]
struct File {
    jpeg: Bytes,
    etag: String,
}

/// Size of the picture.
#[derive(Debug, Clone, Copy, Deserialize, utoipa::IntoParams)]
pub(in super::super) struct PictureQuery {
    /// With `true`, the longest side has at most 400 pixels, and the file at most 20 kB.
    thumbnail: Option<bool>,
}

/// A small picture of the job, as far as it is done.
///
/// For jobs that draw one, and those who may see its result or picture. Its longest side has at
/// most 800 pixels. It is up to a second old.
#[utoipa::path(get, path = "/api/v1/jobs/{id}/picture", tag = "jobs", params(("id" = JobId, Path), PictureQuery),
    responses(
    (status = 200, content_type = "image/jpeg", body = [u8],
        headers(("manyhands-verdict" = Level, description = "The level of the server's verdict on the job's result"))),
    (status = 304, description = "The picture with this ETag is still the newest"),
    (status = 404, body = Problem),
))]
pub(in super::super) async fn picture(
    State(api): State<Arc<Api>>,
    viewer: Viewer,
    network: Network,
    Path(id): Path<JobId>,
    Query(query): Query<PictureQuery>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let record = seen_job(&api, &viewer, id, Sight::Result).await?;
    let _turn = take_turn(&api, &viewer, network, &record).await?;
    let newest = newest(&api, &record, query).await?;
    let File { jpeg, etag } = newest.ok_or_else(|| ApiError::not_found("picture"))?;
    let verdict = verdict::header::for_job(&api, &record).await?;
    let is_known = has_etag(&headers, &etag);
    // Who may see it can change at any time.
    let caching = [(CACHE_CONTROL, "no-cache".to_owned()), (ETAG, etag)];
    if is_known {
        return Ok((StatusCode::NOT_MODIFIED, caching, verdict).into_response());
    }
    Ok((caching, verdict, [(CONTENT_TYPE, "image/jpeg")], jpeg).into_response())
}

/// Whether the job draws a picture that everybody may see.
pub(in super::super) async fn is_public(
    api: &Api,
    record: &JobRecord,
    listing: &Listing,
) -> Result<bool, ApiError> {
    if !matches!(listing.shown, Shown::Picture | Shown::Result) || record.blobs_deleted {
        return Ok(false);
    }
    let notes = notes_of(api, record).await?;
    Ok(shape_of(record, &notes)?.is_some())
}

/// `None` if the job draws no picture, or ended so long ago that its outputs are deleted.
async fn newest(
    api: &Api,
    record: &JobRecord,
    query: PictureQuery,
) -> Result<Option<File>, ApiError> {
    let now = api.clock.steady_ms();
    let mut slot = api.pictures.slot(record.job.id, 1, now).await;
    if !slot.is_recent(now) {
        let known = slot.value.take();
        slot.value = renew(api, record, known).await?;
        slot.set_made(now);
    }

    match &mut slot.value {
        Some(small) if query.thumbnail == Some(true) => small.thumbnail().await.map(Some),
        Some(small) => Ok(Some(small.file.clone())),
        None => Ok(None),
    }
}

/// Adds the outputs that are new since `known` was made.
async fn renew(
    api: &Api,
    record: &JobRecord,
    known: Option<SmallPicture>,
) -> Result<Option<SmallPicture>, ApiError> {
    let notes = notes_of(api, record).await?;
    let shape = shape_of(record, &notes)?.filter(|_| !record.blobs_deleted);
    let Some(shape) = shape else {
        return Ok(None);
    };
    let reruns = reruns(api, record).await?;
    let jobs: Vec<&JobRecord> = once(record).chain(&reruns).collect();
    let taken_back: u64 = jobs.iter().map(|job| job.taken_back).sum();
    let known = known.filter(|known| known.shape == shape && known.taken_back == taken_back);
    let mut small = known.unwrap_or_else(|| SmallPicture::new(shape, taken_back));
    let outputs = small.read(api, &jobs).await?;
    if outputs.is_empty() && !small.file.jpeg.is_empty() {
        return Ok(Some(small));
    }
    let has_files = decode(record)?.files;
    // Takes some milliseconds of a core.
    let drawing = tokio::task::spawn_blocking(move || small.draw(&outputs, has_files));
    let drawn = drawing.await.map_err(ApiError::internal)?;
    drawn.map(Some).map_err(ApiError::internal)
}

impl SmallPicture {
    fn new(shape: PictureShape, taken_back: u64) -> Self {
        Self {
            shape,
            picture: GrowingPicture::new(shape),
            drawn: BTreeMap::new(),
            taken_back,
            file: File::default(),
            thumbnail: None,
        }
    }

    async fn thumbnail(&mut self) -> Result<File, ApiError> {
        if let Some(known) = &self.thumbnail {
            return Ok(known.clone());
        }

        let pixels = self.picture.pixels();
        let encoding = tokio::task::spawn_blocking(move || jpeg::thumbnail(pixels));
        let encoded = encoding.await.map_err(ApiError::internal)?;
        let file = File::of(encoded.map_err(ApiError::internal)?);
        Ok(self.thumbnail.insert(file).clone())
    }

    /// Reads the next outputs of these jobs.
    async fn read(&mut self, api: &Api, jobs: &[&JobRecord]) -> Result<Vec<Vec<u8>>, ApiError> {
        let mut room = READ_BYTES;
        let mut found = Vec::new();
        for job in jobs {
            let drawn = self.drawn.entry(job.job.id).or_default();
            while room > 0 {
                let outputs = api.store.task_outputs(job.num, *drawn, room).await?;
                let Some(last) = outputs.last() else {
                    break;
                };
                *drawn = last.seq;
                for output in outputs {
                    room = room.saturating_sub(output.len.max(OUTPUT_BYTES));
                    let bytes = match output.bytes {
                        Some(bytes) => Some(bytes),
                        None => api.store.blob_bytes(output.sha256, output.len).await?,
                    };
                    // Failed tasks have none, and those of old jobs are deleted.
                    found.extend(bytes.filter(|bytes| !bytes.is_empty()));
                }
            }
        }
        Ok(found)
    }

    /// Draws outputs and makes the file.
    fn draw(
        mut self,
        outputs: &[Vec<u8>],
        has_files: bool,
    ) -> Result<Self, jpeg_encoder::EncodingError> {
        for output in outputs {
            let stdout = if has_files {
                TaskOutput::decode(output).map_or_default(|output| output.stdout)
            } else {
                output.as_slice()
            };
            // One that is no part of the picture is left out.
            let _ = self.picture.add(stdout);
        }
        self.file = File::of(jpeg::encode(self.picture.pixels())?);
        self.thumbnail = None;
        Ok(self)
    }
}

impl File {
    fn of(jpeg: Vec<u8>) -> Self {
        Self {
            etag: format!("\"{}\"", Digest::of(&jpeg)),
            jpeg: jpeg.into(),
        }
    }
}
