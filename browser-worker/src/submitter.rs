//! Submitter worker: holds a browser profile's submitter key, drafts and open job for the pages.
//!
//! `calls` receives the page's requests, and `session` has their handlers. `prepare` turns a draft
//! into tasks, `trial` runs the first one here, and `post` submits them. `follow` verifies the
//! results and finds them on the ledger, and `reduce` makes the final result in a sandbox. `publish`
//! shares files as data for others, and `standing_job` lets a job run again for each new version of
//! such data. Only signed statements of a coordinator are trusted.

mod api;
mod calls;
mod chunks;
mod crash;
mod disproofs;
mod draft;
mod duplicate;
mod file_list;
mod files;
mod follow;
mod guest;
mod key;
mod labels;
mod listing;
mod picture_preview;
mod pieces;
mod pinned;
mod policy;
mod post;
mod posted_files;
mod prepare;
mod program;
mod proof;
mod publish;
mod published_result;
mod reduce;
mod result_error;
mod secrets;
mod session;
mod sizing;
mod source_content;
mod split_cache;
mod standing_job;
mod stop;
mod table;
mod task_files;
mod trial;
mod version;
mod zip;

pub(crate) use calls::Answer;

/// Answers the calls of the page. Meanwhile, removes deleted jobs from the browser's storage.
pub fn start() {
    session::router().serve();

    wasm_bindgen_futures::spawn_local(async {
        // After a failure, the worker of the next page tries again.
        let _ = draft::purge::sweep().await;
    });
}
