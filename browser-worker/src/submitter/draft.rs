//! Stored drafts: the submit page's draft, its files and an unfinished upload survive a reload. In
//! a browser that stores nothing, only these are lost.

use super::api::Api;
use super::chunks;
use super::files::Files;
use super::labels::DraftLabels;
use super::post::Posting;
use crate::database::Database;
use js_sys::{Array, JsString, Object, Reflect};
use page_protocol::submit::{Draft, FileFacts};
use shared::ids::JobId;
use submitter::upload::JobUpload;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{Blob, File};

const DRAFT: &str = "draft";
const FILES: &str = "draft-files";
const TABLES: &str = "draft-tables";
const COMMON: &str = "draft-common";
const TASK_FILES: &str = "draft-task-files";
const SWEEP: &str = "draft-sweep";
const MODULE: &str = "draft-module";
/// The id of the job that was posted last. The names of its files begin with this too.
const POSTED: &str = "posted";
const UPLOAD: &str = "upload";
/// Field of a stored upload: files are converted before they are split. Records of earlier versions
/// do not have it.
const IS_CONVERTED: &str = "is_converted";
/// Larger files are not stored, bytes. The browser would copy them.
pub(super) const MAX_KEPT_BYTES: u64 = 256 << 20;

/// Name and size of a file, for the page.
pub(super) fn facts(file: &Blob) -> FileFacts {
    let name = file.dyn_ref::<File>().map(File::name);
    FileFacts {
        name: name.unwrap_or_default(),
        bytes: chunks::len(file),
    }
}

pub(super) async fn keep(draft: &Draft) {
    if let Ok(text) = serde_json::to_string(draft) {
        put(DRAFT, &text.into()).await;
    }
}

pub(super) async fn load() -> Option<Draft> {
    serde_json::from_str(&get(DRAFT).await.as_string()?).ok()
}

/// Ends the draft. The next job must inherit nothing, least of all who may see it.
pub(super) async fn forget() {
    put(DRAFT, &JsValue::NULL).await;
}

pub(super) async fn forget_files() {
    for kind in Kind::ALL {
        put(kind.name(), &JsValue::NULL).await;
    }
}

/// Stores the draft of a submitted job, so that the user can duplicate the job. Files are large, so
/// they replace those of the job before.
pub(super) async fn keep_for(job: JobId, draft: &Draft) {
    put(POSTED, &JsValue::NULL).await;
    for kind in Kind::ALL {
        // If there is no room for the new files, the old ones must not pass for them.
        put(&kind.posted_name(), &JsValue::NULL).await;
        put(&kind.posted_name(), &get(kind.name()).await).await;
    }
    put(POSTED, &job.to_string().into()).await;
    if let Ok(text) = serde_json::to_string(draft) {
        put(&format!("{DRAFT}-{job}"), &text.into()).await;
    }
}

/// Loads the draft of a job that was submitted in this browser.
pub(super) async fn load_for(job: JobId) -> Option<Draft> {
    let kept = get(&format!("{DRAFT}-{job}")).await;
    serde_json::from_str(&kept.as_string()?).ok()
}

/// Whether the files of this job are stored.
pub(super) async fn has_files_of(job: JobId) -> bool {
    get(POSTED).await.as_string() == Some(job.to_string())
}

/// Makes the copy of a job the draft. It gets the files of that job, or none.
pub(super) async fn keep_copy(job: JobId, copy: &Draft) {
    forget_files().await;
    keep(copy).await;
    if has_files_of(job).await {
        for kind in Kind::ALL {
            put(kind.name(), &get(&kind.posted_name()).await).await;
        }
    }
}

/// Kinds of files in a draft.
#[derive(Debug, Clone, Copy)]
pub(super) enum Kind {
    Input,
    /// The input as a table, if it is the result of a job.
    InputTable,
    Common,
    /// Files for every task.
    Task,
    /// The table of parameters.
    Sweep,
    /// The module, and its manifest if it is a file.
    Module,
}

impl Kind {
    const ALL: [Self; 6] = [
        Self::Input,
        Self::InputTable,
        Self::Common,
        Self::Task,
        Self::Sweep,
        Self::Module,
    ];

    fn posted_name(self) -> String {
        format!("{POSTED}-{}", self.name())
    }

    const fn name(self) -> &'static str {
        match self {
            Self::Input => FILES,
            Self::InputTable => TABLES,
            Self::Common => COMMON,
            Self::Task => TASK_FILES,
            Self::Sweep => SWEEP,
            Self::Module => MODULE,
        }
    }
}

/// Stores files, unless they are too large.
pub(super) async fn keep_files(kind: Kind, files: &[Blob]) {
    let bytes: u64 = files.iter().map(chunks::len).sum();
    let kept: &[Blob] = if bytes > MAX_KEPT_BYTES { &[] } else { files };
    let array: Array = kept.iter().collect();
    // If there is no room for the new files, the old ones must not pass for them.
    put(kind.name(), &JsValue::NULL).await;
    put(kind.name(), &array).await;
}

pub(super) async fn load_files(kind: Kind) -> Vec<Blob> {
    blobs(&get(kind.name()).await)
}

fn blobs(value: &JsValue) -> Vec<Blob> {
    let array = value.dyn_ref::<Array>();
    let blobs = array.map(|array| {
        array
            .iter()
            .filter_map(|file| file.dyn_into().ok())
            .collect()
    });
    blobs.unwrap_or_default()
}

/// Stores what is needed to resume an upload.
pub(super) async fn keep_upload(job: JobId, posting: &Posting) {
    let Ok(request) = serde_json::to_string(posting.upload.request()) else {
        return;
    };
    let record = Object::new();
    let common = posting.upload.common();
    let common = common.and_then(|bytes| chunks::blob_of(bytes).ok());
    let array = |blobs: &[Blob]| JsValue::from(blobs.iter().collect::<Array>());
    let mut fields: Vec<(&str, JsValue)> = vec![
        ("job", job.to_string().into()),
        ("request", request.into()),
        ("common", common.into()),
        ("file_chunks", array(&posting.file_chunks)),
    ];
    if let Some(files) = &posting.files {
        fields.extend([
            (IS_CONVERTED, (!files.is_unchanged).into()),
            ("split", files.split.to_string().into()),
            (
                "header_row",
                files.header_row.map(|row| row.to_string()).into(),
            ),
            ("files", array(&files.blobs)),
        ]);
        if let Some(draft) = &files.labels {
            fields.extend([
                ("sweep", draft.typed.as_str().into()),
                ("sweep_file", draft.table.clone().into()),
                ("is_for_function", draft.labels.is_for_function().into()),
            ]);
        }
    }
    let inputs = posting.files.iter().flat_map(|files| &files.blobs);
    let is_small = inputs
        .chain(&posting.file_chunks)
        .map(chunks::len)
        .sum::<u64>()
        <= MAX_KEPT_BYTES;
    let is_set = |(name, value): &(&str, JsValue)| {
        Reflect::set(&record, &JsString::from(*name), value).is_ok()
    };
    if is_small && fields.iter().all(is_set) {
        put(UPLOAD, &record).await;
    }
}

/// Loads what is needed to resume the upload of a job. `None` if this browser did not start it.
pub(super) async fn load_upload(api: &Api, job: JobId) -> Option<Posting> {
    let record = get(UPLOAD).await;
    let field = |name: &str| Reflect::get(&record, &name.into()).ok();
    if field("job")?.as_string()? != job.to_string() {
        return None;
    }
    let common = match field("common")?.dyn_into::<Blob>() {
        Ok(blob) => Some(chunks::whole(&blob, MAX_KEPT_BYTES).await.ok()?),
        Err(_) => None,
    };
    let request = serde_json::from_str(&field("request")?.as_string()?).ok()?;
    let common = common.map(Into::into);
    let (table, is_for_function) = (
        field("sweep_file")?.dyn_into().ok(),
        field("is_for_function")?.is_truthy(),
    );
    let header_row = field("header_row")?
        .as_string()
        .and_then(|row| row.parse().ok());
    let labels = field("sweep")?
        .as_string()
        .map(|typed| DraftLabels::read(typed, table, header_row, is_for_function));
    let files = match field("split")?.as_string() {
        Some(split) => Some(Files {
            blobs: blobs(&field("files")?),
            split: split.parse().ok()?,
            header_row,
            is_unchanged: field(IS_CONVERTED).and_then(|is| is.as_bool()) != Some(true),
            labels: labels.transpose().ok()?,
        }),
        None => None,
    };
    Some(Posting {
        upload: JobUpload::resume(api, request, common).ok()?,
        files,
        file_chunks: blobs(&field("file_chunks")?),
        listing: None,
    })
}

/// Removes the stored upload of a job.
pub(super) async fn forget_upload(job: JobId) {
    let record = get(UPLOAD).await;
    let kept = Reflect::get(&record, &"job".into()).ok();
    if kept.and_then(|kept| kept.as_string()) == Some(job.to_string()) {
        put(UPLOAD, &JsValue::NULL).await;
    }
}

async fn put(name: &str, value: &JsValue) {
    if let Ok(database) = Database::open().await {
        // If storing fails, only the draft is lost when the page is closed.
        let _ = database.put(name, value).await;
    }
}

async fn get(name: &str) -> JsValue {
    match Database::open().await {
        Ok(database) => database.get(name).await.unwrap_or(JsValue::UNDEFINED),
        Err(_) => JsValue::UNDEFINED,
    }
}
