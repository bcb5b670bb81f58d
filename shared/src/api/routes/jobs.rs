//! Routes of submitters and of those to whom they show a job: jobs, blobs and the right to post.

use super::Who::{
    AllowedOrigin, Anonymous, Anyone, Key, Link, Owner, Poster, Reader, Token, Visitor, Volunteer,
};
use super::rows::rows;
use super::{Events, Raw};
use crate::api::Page;
use crate::api::blobs::{BatchStored, BlobStored};
use crate::api::deletions::{Deletion, Target};
use crate::api::doubts::{Appeal, Doubts, DoubtsPage};
use crate::api::events::JobEvent;
use crate::api::feed::JobUpdate;
use crate::api::jobs::{
    CancelJob, JobSubmitted, JobView, JobWarnings, PauseJob, ResultsPage, ReusableJobs,
    SetPriority, SubmitJob, TaskLog, TaskView,
};
use crate::api::keys::{ApproveOwnKey, AskToPost, PostingRight};
use crate::api::public::{
    JobFailures, JobLink, JobProgress, PublicJob, SetListing, ShareInputs, ShareJob, SharedInputs,
};
use crate::api::quotas::KeyUsage;
use crate::api::tokens::Scope::{Admin, JobsRead, JobsWrite, ProgramsWrite};
use crate::ids::{Digest, JobId, SourceId, SubmitterKey};

rows! {
    // What others may see of a job
    for [Anyone, AllowedOrigin] {
        public_jobs() = GET "jobs/public" => Page<PublicJob>, query(
            state: str, search: str, number: u64, failed: bool, project: str, published: bool
        );
    }
    for [Visitor, AllowedOrigin, Owner, Token(JobsRead), Link] {
        job(id: JobId) = GET "jobs/{id}" => JobView;
        progress(id: JobId) = GET "jobs/{id}/progress" => JobProgress;
        picture(id: JobId) = GET "jobs/{id}/picture" => Raw, query(thumbnail: bool);
        results(id: JobId) = GET "jobs/{id}/results" => ResultsPage,
            query(after: u32, page_size: u32);
    }
    for [Visitor, Owner, Token(JobsRead), Link] {
        doubts(id: JobId) = GET "jobs/{id}/doubts" => DoubtsPage,
            query(page_size: u32, page_token: str);
        proof(id: JobId) = GET "jobs/{id}/proof" => Raw,
            query(policy: Digest, first: u32, count: usize, min_size: u64);
    }

    // What only its submitter sees
    for [Key, Token(JobsRead)] {
        /// A key gets its own jobs.
        jobs() = GET "jobs" => Page<JobView>, query(state: str, search: str, project: str);
    }
    for [Owner, Token(JobsRead)] {
        tasks(id: JobId) = GET "jobs/{id}/tasks" => Page<TaskView>, query(state: str);
        task(id: JobId, task: u32) = GET "jobs/{id}/tasks/{task}" => TaskView;
        task_log(id: JobId, task: u32) = GET "jobs/{id}/tasks/{task}/log" => TaskLog;
        warnings(id: JobId) = GET "jobs/{id}/warnings" => JobWarnings;
        failures(id: JobId) = GET "jobs/{id}/failures" => JobFailures;
        job_events(id: JobId) = GET "jobs/{id}/events" => Events<JobEvent>;
        feed(id: JobId) = GET "jobs/{id}/feed" => Events<JobUpdate>,
            query(results: str, policy: Digest, known_size: u64, progress: bool);
        reusable_jobs(key: SubmitterKey) = GET "keys/{key}/reusable" => ReusableJobs;
        key_usage(key: SubmitterKey) = GET "keys/{key}/usage" => KeyUsage;
    }

    // Posting, changing and deleting
    for [Poster, Token(JobsWrite)] {
        submit_job() = POST "jobs" with SubmitJob => JobSubmitted;
    }
    for [Owner, Token(JobsWrite)] {
        set_listing(id: JobId) = POST "jobs/{id}/face" with SetListing => JobProgress;
    }
    for [Owner, Token(JobsWrite), Token(Admin)] {
        cancel_job(id: JobId) = POST "jobs/{id}/cancel" with CancelJob => JobView;
    }
    for [Owner, Token(Admin)] {
        pause_job(id: JobId) = POST "jobs/{id}/pause" with PauseJob => JobView;
        set_priority(id: JobId) = POST "jobs/{id}/priority" with SetPriority => JobView;
        appeal(id: JobId) = POST "jobs/{id}/appeals" with Appeal => Doubts;
        link(id: JobId) = GET "jobs/{id}/link" => JobLink;
        share_job(id: JobId) = POST "jobs/{id}/link" with ShareJob => JobLink;
        shared_inputs(id: JobId) = GET "jobs/{id}/inputs" => SharedInputs;
        share_inputs(id: JobId) = POST "jobs/{id}/inputs" with ShareInputs => SharedInputs;
        delete() = POST "deletions" with Target => Deletion;
        deletion(id: &str) = GET "deletions/{id}" => Deletion;
    }

    // Blobs
    for [Visitor, AllowedOrigin, Owner, Reader, Token(JobsRead), Volunteer, Link] {
        blob(sha256: Digest) = GET "blobs/{sha256}" => Raw, query(source: SourceId, job: JobId);
    }
    for [Poster, Token(JobsWrite), Token(ProgramsWrite)] {
        put_blob(sha256: Digest) = PUT "blobs/{sha256}" uploads Raw => BlobStored,
            query(submitter_key: SubmitterKey);
    }
    for [Poster, Token(JobsWrite)] {
        put_blobs() = POST "blobs" uploads Raw => BatchStored, query(submitter_key: SubmitterKey);
    }

    // The right to post
    for [Anonymous, Key, Token(JobsWrite)] {
        posting_right() = GET "posting" => PostingRight;
    }
    for [Key] {
        ask_to_post() = POST "posting/requests" with AskToPost => PostingRight;
        approve_own_key() = POST "posting" with ApproveOwnKey => PostingRight;
    }
}
