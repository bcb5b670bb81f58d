//! Unfinished uploads, so that they go on after a reload. Each job has its own record. If storing
//! fails, the upload ends with its page.

use super::MAX_KEPT_BYTES;
use super::records::{self, Usage, array, blobs, field, record, split_at_limit};
use crate::database::{Database, DatabaseError};
use crate::submitter::api::Api;
use crate::submitter::chunks;
use crate::submitter::files::Files;
use crate::submitter::labels::DraftLabels;
use crate::submitter::post::Posting;
use shared::ids::JobId;
use submitter::upload::JobUpload;
use submitter_core::input::{DoubtfulRows, ReadOptions};
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::Blob;

const PREFIX: &str = "upload/";
/// The only upload of releases up to 0.5.0, in the database of keys.
const RELEASED: &str = "upload";
/// Field of a stored upload: files are converted before they are split. Records of earlier versions
/// do not have it.
const IS_CONVERTED: &str = "is_converted";

/// Stores what is needed to resume an upload.
pub(in crate::submitter) async fn keep(job: JobId, posting: &Posting) {
    let Ok(request) = serde_json::to_string(posting.upload.request()) else {
        return;
    };
    let inputs = posting.files.iter().flat_map(|files| &files.blobs);
    let bytes: u64 = inputs.chain(&posting.file_chunks).map(chunks::len).sum();
    if bytes > MAX_KEPT_BYTES {
        return;
    }
    let common = posting.upload.common();
    let common = common.and_then(|bytes| chunks::blob_of(bytes).ok());
    let mut fields: Vec<(&str, JsValue)> = vec![
        ("request", request.into()),
        ("common", common.into()),
        ("file_chunks", array(&posting.file_chunks)),
        Usage::field(bytes),
    ];
    if let Some(files) = &posting.files {
        let options = files.options;
        fields.extend([
            (IS_CONVERTED, (!files.is_unchanged).into()),
            ("split", files.split.to_string().into()),
            (
                "header_row",
                options.header_row.map(|row| row.to_string()).into(),
            ),
            (
                "doubtful_rows",
                options.doubtful_rows.map(DoubtfulRows::as_str).into(),
            ),
            ("keeps_bytes", options.keeps_bytes.into()),
            ("unpacks_arrays", options.unpacks_arrays.into()),
            ("files", array(&files.blobs)),
        ]);
        if let Some(draft) = &files.labels {
            fields.extend([
                ("sweep", draft.typed.as_str().into()),
                ("sweep_file", draft.table.clone().into()),
                ("column_types", draft.column_types.join("\n").into()),
                ("is_for_function", draft.labels.is_for_function().into()),
            ]);
        }
    }
    if let Ok(database) = records::open().await {
        let _ = database.put(&name(job), &record(fields)).await;
        let _ = prune(&database).await;
    }
}

/// Loads what is needed to resume the upload of a job. `None` if this browser did not start it.
pub(in crate::submitter) async fn load(api: &Api, job: JobId) -> Option<Posting> {
    let (_, _, record) = find(job).await?;
    let field = |name: &str| field(&record, name);
    let common = match field("common").dyn_into::<Blob>() {
        Ok(blob) => Some(chunks::whole(&blob, MAX_KEPT_BYTES).await.ok()?),
        Err(_) => None,
    };
    let request = serde_json::from_str(&field("request").as_string()?).ok()?;
    let common = common.map(Into::into);
    let (table, is_for_function) = (
        field("sweep_file").dyn_into().ok(),
        field("is_for_function").is_truthy(),
    );
    let text = |name: &str| field(name).as_string().unwrap_or_default();
    let options = ReadOptions {
        header_row: text("header_row").parse().ok(),
        doubtful_rows: text("doubtful_rows").parse().ok(),
        keeps_bytes: field("keeps_bytes").is_truthy(),
        unpacks_arrays: field("unpacks_arrays").is_truthy(),
        accepts_doubts: false,
    };
    let column_types = text("column_types").lines().map(str::to_owned).collect();
    let labels = field("sweep")
        .as_string()
        .map(|typed| DraftLabels::read(typed, table, options, column_types, is_for_function));
    let files = match field("split").as_string() {
        Some(split) => Some(Files {
            blobs: blobs(&field("files")),
            split: split.parse().ok()?,
            options,
            is_unchanged: field(IS_CONVERTED).as_bool() != Some(true),
            labels: labels.transpose().ok()?,
        }),
        None => None,
    };
    Some(Posting {
        upload: JobUpload::resume(api, request, common).ok()?,
        files,
        file_chunks: blobs(&field("file_chunks")),
        listing: None,
    })
}

/// Removes the stored upload of a job.
pub(in crate::submitter) async fn forget(job: JobId) {
    // An upload that an earlier release has begun is in both databases once it is resumed.
    while let Some((database, name, _)) = find(job).await {
        if database.remove(&name).await.is_err() {
            return;
        }
    }
}

/// The jobs that have a stored upload.
pub(super) async fn jobs() -> Result<Vec<JobId>, DatabaseError> {
    let names = records::open().await?.names().await?;
    let released = Database::open().await?.get(RELEASED).await?;
    let released = field(&released, "job").as_string();

    let ids = names.iter().filter_map(|name| name.strip_prefix(PREFIX));
    let ids = ids.chain(released.as_deref());
    Ok(ids.filter_map(|id| id.parse().ok()).collect())
}

/// The record of a job, with its database and its name there.
async fn find(job: JobId) -> Option<(Database, String, JsValue)> {
    let database = records::open().await.ok()?;
    let record = database.get(&name(job)).await.ok()?;
    if record.is_object() {
        return Some((database, name(job), record));
    }
    let database = Database::open().await.ok()?;
    let record = database.get(RELEASED).await.ok()?;
    let is_of_job = field(&record, "job").as_string() == Some(job.to_string());
    is_of_job.then(|| (database, RELEASED.to_owned(), record))
}

/// Deletes the oldest uploads beyond the limit.
async fn prune(database: &Database) -> Result<(), DatabaseError> {
    let mut uploads = Vec::new();
    for name in database.names().await? {
        if name.starts_with(PREFIX)
            && let Some(usage) = Usage::of(&database.get(&name).await?)
        {
            uploads.push((name, usage));
        }
    }
    let (_, surplus) = split_at_limit(uploads);
    for name in surplus {
        database.remove(&name).await?;
    }
    Ok(())
}

fn name(job: JobId) -> String {
    format!("{PREFIX}{job}")
}
