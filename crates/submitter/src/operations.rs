//! The routes for fair use, deletion and health, as methods (DESIGN.md section 6).

use crate::call::{Call, Caller};
use crate::client::Client;
use crate::error::ClientError;
use crate::transport::Transport;
use shared::api::deletions::{Deletion, Target};
use shared::api::health::Health;
use shared::api::jobs::{JobView, PauseJob, Priority, SetPriority};
use shared::api::keys::{ApprovedKey, KeyRevocation, SetStolen};
use shared::api::quotas::{CancelledJobs, KeyUsage, SetQuota};
use shared::api::routes;
use shared::ids::{JobId, SubmitterKey};
use std::time::Duration;

/// Time that the coordinator gives its stores and storage nodes to answer a check.
const CHECK_TIME: Duration = Duration::from_secs(30);

impl<T: Transport> Client<T> {
    /// Pauses a job, or resumes it.
    pub async fn pause(&self, job: JobId, paused: bool) -> Result<JobView, ClientError> {
        let request = routes::pause_job(job, &PauseJob { paused });
        self.request(Caller::Submitter, request).await
    }

    /// Changes the priority of a job among the jobs of its key.
    pub async fn set_priority(
        &self,
        job: JobId,
        priority: Priority,
    ) -> Result<JobView, ClientError> {
        let request = routes::set_priority(job, &SetPriority { priority });
        self.request(Caller::Submitter, request).await
    }

    /// Asks for a deletion. A repeated request gets the same one.
    pub async fn delete(&self, target: &Target) -> Result<Deletion, ClientError> {
        self.request(Caller::Submitter, routes::delete(target))
            .await
    }

    /// How far a deletion is.
    pub async fn deletion(&self, id: u64) -> Result<Deletion, ClientError> {
        self.request(Caller::Submitter, routes::deletion(&id.to_string()))
            .await
    }

    pub async fn key_usage(&self, key: SubmitterKey) -> Result<KeyUsage, ClientError> {
        self.request(Caller::Submitter, routes::key_usage(key))
            .await
    }

    pub async fn set_quota(
        &self,
        key: SubmitterKey,
        change: &SetQuota,
    ) -> Result<KeyUsage, ClientError> {
        self.request(Caller::Admin, routes::set_quota(key, change))
            .await
    }

    /// Stops all jobs and standing jobs of a key.
    pub async fn cancel_jobs_of(&self, key: SubmitterKey) -> Result<CancelledJobs, ClientError> {
        self.request(Caller::Admin, routes::cancel_jobs_of(key))
            .await
    }

    /// Revokes a key as stolen, or undoes that.
    pub async fn set_stolen(
        &self,
        key: SubmitterKey,
        stolen: bool,
    ) -> Result<KeyRevocation, ClientError> {
        let call = Call {
            work_time: CHECK_TIME,
            ..Call::of(
                Caller::Admin,
                routes::set_stolen(key, &SetStolen { stolen }),
            )
        };
        self.json(&call).await
    }

    /// The keys that are approved, or have a job, a source or a quota.
    pub async fn known_keys(&self) -> Result<Vec<ApprovedKey>, ClientError> {
        self.admin_list(routes::keys().all(true)).await
    }

    /// The approved keys, or `all` known ones, with what they use.
    pub async fn keys_with_usage(&self, all: bool) -> Result<Vec<ApprovedKey>, ClientError> {
        self.admin_list(routes::keys().all(all).usage(true)).await
    }

    pub async fn health(&self) -> Result<Health, ClientError> {
        let call = Call {
            work_time: CHECK_TIME,
            ..Call::of(Caller::Admin, routes::health())
        };
        self.json(&call).await
    }
}
