//! The routes for fair use, deletion and health, as methods (DESIGN.md section 6).

use crate::call::{Call, Caller};
use crate::client::Client;
use crate::error::ClientError;
use crate::transport::Transport;
use http::Method;
use shared::api::deletions::{Deletion, Target};
use shared::api::health::Health;
use shared::api::jobs::{JobView, PauseJob};
use shared::api::keys::ApprovedKey;
use shared::api::quotas::{CancelledJobs, KeyUsage, SetQuota};
use shared::ids::{JobId, SubmitterKey};
use std::time::Duration;

/// Time that the coordinator gives its stores and storage nodes to answer a check.
const CHECK_TIME: Duration = Duration::from_secs(30);

impl<T: Transport> Client<T> {
    /// Pauses a job, or resumes it.
    pub async fn pause(&self, job: JobId, paused: bool) -> Result<JobView, ClientError> {
        let (path, body) = (format!("jobs/{job}/pause"), PauseJob { paused });
        let call = Call::with_json(Method::POST, Caller::Submitter, &path, &body);
        self.json(&call).await
    }

    /// Asks for a deletion. A repeated request gets the same one.
    pub async fn delete(&self, target: &Target) -> Result<Deletion, ClientError> {
        let call = Call::with_json(Method::POST, Caller::Submitter, "deletions", target);
        self.json(&call).await
    }

    /// How far a deletion is.
    pub async fn deletion(&self, id: u64) -> Result<Deletion, ClientError> {
        let path = format!("deletions/{id}");
        self.json(&Call::get(Caller::Submitter, &path)).await
    }

    pub async fn key_usage(&self, key: SubmitterKey) -> Result<KeyUsage, ClientError> {
        let path = format!("keys/{key}/usage");
        self.json(&Call::get(Caller::Submitter, &path)).await
    }

    pub async fn set_quota(
        &self,
        key: SubmitterKey,
        change: &SetQuota,
    ) -> Result<KeyUsage, ClientError> {
        let path = format!("admin/keys/{key}/quota");
        let call = Call::with_json(Method::POST, Caller::Admin, &path, change);
        self.json(&call).await
    }

    /// Stops all jobs and standing jobs of a key.
    pub async fn cancel_jobs_of(&self, key: SubmitterKey) -> Result<CancelledJobs, ClientError> {
        let call = Call {
            method: Method::POST,
            ..Call::get(Caller::Admin, &format!("admin/keys/{key}/cancel-jobs"))
        };
        self.json(&call).await
    }

    /// The keys that are approved, or have a job, a source or a quota.
    pub async fn known_keys(&self) -> Result<Vec<ApprovedKey>, ClientError> {
        self.list(Caller::Admin, "admin/keys?all=true").await
    }

    /// The approved keys, or `all` known ones, with what they use.
    pub async fn keys_with_usage(&self, all: bool) -> Result<Vec<ApprovedKey>, ClientError> {
        // Coordinators up to 0.2.0 ignore both parameters.
        let path = format!("admin/keys?usage=true&all={all}");
        self.list(Caller::Admin, &path).await
    }

    pub async fn health(&self) -> Result<Health, ClientError> {
        let call = Call {
            work_time: CHECK_TIME,
            ..Call::get(Caller::Admin, "admin/health")
        };
        self.json(&call).await
    }
}
