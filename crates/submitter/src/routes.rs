//! The API routes as methods (DESIGN.md section 6).

use crate::call::{Call, Caller};
use crate::client::Client;
use crate::error::ClientError;
use crate::transport::Transport;
use bytes::Bytes;
use serde::de::DeserializeOwned;
use shared::api::Page;
use shared::api::audit::AuditView;
use shared::api::blobs::{Batch, BatchStored, BlobStored};
use shared::api::invitations::{CreateInvitation, InvitationCreated, InvitationView};
use shared::api::jobs::{
    CancelJob, JobState, JobSubmitted, JobView, JobWarnings, ResultsPage, SubmitJob, TaskLog,
    TaskView,
};
use shared::api::keys::{
    ApproveKey, ApproveOwnKey, ApprovedKey, AskToPost, PostingRequest, PostingRight,
};
use shared::api::nodes::{
    BanNode, ChangePool, ConnectedNodes, NodePairs, NodePools, NodeView, PoolMember, RoomTrusted,
    TrustNode, TrustRoom,
};
use shared::api::programs::{
    Preloads, ProgramView, PublishProgram, SetPreloads, SignedNotes, WithdrawProgram,
};
use shared::api::routes::{self, Request};
use shared::api::storage::{AddStorageNode, ReplaceKeys, StorageView};
use shared::api::tokens::{CreateToken, RevokeToken, TokenCreated, TokenRevocation, TokenView};
use shared::ids::{Digest, InvitationId, JobId, NodeKey, SubmitterKey};
use shared::job::leaf::Leaf;
use shared::job::split::MAX_CHUNK_LIMIT;
use shared::job::verified_job::VerifiedJob;
use std::ops::Range;
use std::time::Duration;

/// Time to queue, rewrite and store a module. The coordinator closes a connection that is silent
/// for longer.
const PUBLISH_TIME: Duration = Duration::from_mins(10);
/// Page size of lists.
const PAGE_SIZE: u32 = 200;
/// Page size of the list of jobs, for callers that ask often and expect few new ones.
const NEW_JOBS_PAGE: u32 = 5;
/// Page size of results. The coordinator sends fewer if they are large.
pub(crate) const RESULTS_PAGE: u32 = 500;
/// Page size of the task list.
const TASKS_PAGE: u32 = 50;
/// Maximum number of entries read from a list. Protects against a server whose list never ends.
pub(crate) const MAX_LIST: usize = 100_000;

impl<T: Transport> Client<T> {
    pub(crate) async fn list<I: DeserializeOwned>(
        &self,
        caller: Caller,
        request: Request<Page<I>>,
    ) -> Result<Vec<I>, ClientError> {
        self.list_until(caller, request, |read| read.len() >= MAX_LIST)
            .await
    }

    /// Sends a typed request that is safe to repeat.
    pub(crate) async fn request<A: DeserializeOwned>(
        &self,
        caller: Caller,
        request: Request<A>,
    ) -> Result<A, ClientError> {
        self.json(&Call::of(caller, request)).await
    }

    /// Sends an admin's request that must not be repeated if the connection breaks.
    async fn admin_once<A: DeserializeOwned>(&self, request: Request<A>) -> Result<A, ClientError> {
        self.json(&Call::of(Caller::Admin, request).once()).await
    }

    /// All entries of a list that needs an admin's rights.
    pub(crate) async fn admin_list<I: DeserializeOwned>(
        &self,
        request: Request<Page<I>>,
    ) -> Result<Vec<I>, ClientError> {
        self.list(Caller::Admin, request).await
    }

    /// Reads pages of a list until its entries so far are enough.
    pub(crate) async fn list_until<I: DeserializeOwned>(
        &self,
        caller: Caller,
        request: Request<Page<I>>,
        are_enough: impl Fn(&[I]) -> bool,
    ) -> Result<Vec<I>, ClientError> {
        self.list_in_pages(caller, request, PAGE_SIZE, are_enough)
            .await
    }

    async fn list_in_pages<I: DeserializeOwned>(
        &self,
        caller: Caller,
        request: Request<Page<I>>,
        page_size: u32,
        are_enough: impl Fn(&[I]) -> bool,
    ) -> Result<Vec<I>, ClientError> {
        let mut items = Vec::new();
        let mut token = String::new();
        loop {
            let request = request.clone().page_size(page_size).page_token(&token);
            let page = self.request(caller, request).await?;
            items.extend(page.items);
            if page.next_page_token.is_empty() || are_enough(&items) {
                return Ok(items);
            }
            token = page.next_page_token;
        }
    }

    pub async fn put_blob(&self, sha256: Digest, bytes: Bytes) -> Result<BlobStored, ClientError> {
        let request = routes::put_blob(sha256).submitter_key(self.transport().upload_owner());
        self.json(&Call::upload(Caller::Submitter, request, bytes))
            .await
    }

    pub async fn put_blobs(&self, batch: Batch) -> Result<BatchStored, ClientError> {
        let request = routes::put_blobs().submitter_key(self.transport().upload_owner());
        let call = Call::upload(Caller::Submitter, request, batch.into_body().into());
        self.json(&call).await
    }

    /// Downloads a blob of a job, of at most `max` bytes, and checks its hash. Storage nodes need
    /// the job's id.
    pub async fn blob(&self, job: JobId, sha256: Digest, max: u64) -> Result<Bytes, ClientError> {
        let call = Call::of(Caller::Submitter, routes::blob(sha256).job(job));
        self.hashed(&call, sha256, max).await
    }

    /// The input of a task, with the hash that the submitter signed. A range needs no request.
    pub async fn task_input(&self, job: &VerifiedJob, task: u32) -> Result<Bytes, ClientError> {
        if let Some(line) = job.range_input(task) {
            return Ok(line.into());
        }
        let unknown = || self.not_understood(format!("the input of task {task} is not known"));
        let sha256 = job.input_sha256(task).ok_or_else(unknown)?;
        match job.job().input.source() {
            Some(source) => self.source_blob(source, sha256, MAX_CHUNK_LIMIT).await,
            None => self.blob(job.id(), sha256, MAX_CHUNK_LIMIT).await,
        }
    }

    /// Downloads at most `max` bytes that have this hash.
    pub(crate) async fn hashed(
        &self,
        call: &Call,
        sha256: Digest,
        max: u64,
    ) -> Result<Bytes, ClientError> {
        let call = Call {
            accepts_gzip: true,
            ..call.clone()
        };
        let bytes = self.bytes(&call, max).await?;
        if Digest::of(&bytes) == sha256 {
            return Ok(bytes);
        }
        Err(ClientError::WrongBytes { sha256 })
    }

    /// Downloads a module by its hash.
    pub async fn module_of(&self, sha256: Digest) -> Result<Bytes, ClientError> {
        let call = Call::of(Caller::Anyone, routes::module(sha256));
        let max = self.status().limits.rewritten_bytes();
        self.hashed(&call, sha256, max).await
    }

    /// A published program, by `NAME` or `NAME@VERSION`.
    pub async fn program(&self, name: &str) -> Result<ProgramView, ClientError> {
        self.request(Caller::Anyone, routes::program(name)).await
    }

    /// All published programs.
    pub async fn programs(&self) -> Result<Vec<ProgramView>, ClientError> {
        self.list(Caller::Anyone, routes::programs()).await
    }

    pub async fn publish(&self, publication: &PublishProgram) -> Result<ProgramView, ClientError> {
        let call = Call {
            work_time: PUBLISH_TIME,
            ..Call::of(Caller::Submitter, routes::publish_program(publication))
        };
        self.json(&call).await
    }

    /// Withdraws a program version, so that it takes no new jobs.
    pub async fn withdraw_program(
        &self,
        name: &str,
        version: &str,
        body: &WithdrawProgram,
    ) -> Result<ProgramView, ClientError> {
        let request = routes::withdraw_program(&format!("{name}@{version}"), body);
        self.request(Caller::Submitter, request).await
    }

    pub async fn preloads(&self) -> Result<Preloads, ClientError> {
        self.request(Caller::Anyone, routes::preloads()).await
    }

    pub async fn set_preloads(&self, body: &SetPreloads) -> Result<Preloads, ClientError> {
        self.request(Caller::Admin, routes::set_preloads(body))
            .await
    }

    /// Replaces the notes of a program version.
    pub async fn set_notes(
        &self,
        name: &str,
        version: &str,
        notes: &SignedNotes,
    ) -> Result<ProgramView, ClientError> {
        let request = routes::set_notes(&format!("{name}@{version}"), notes);
        self.request(Caller::Submitter, request).await
    }

    /// Submits a job. A repeated request gets the same answer.
    pub async fn submit(&self, job: &SubmitJob) -> Result<JobSubmitted, ClientError> {
        self.request(Caller::Submitter, routes::submit_job(job))
            .await
    }

    /// The jobs that this caller may see. Empty `states` means all states.
    pub async fn jobs(&self, states: &[JobState]) -> Result<Vec<JobView>, ClientError> {
        let states: Vec<&str> = states.iter().map(|state| state.as_str()).collect();
        let request = match states.as_slice() {
            [] => routes::jobs(),
            states => routes::jobs().state(states.join(",").as_str()),
        };
        self.list(Caller::Submitter, request).await
    }

    /// The jobs that this caller may see, newest first: those for which `is_new` holds, and perhaps
    /// a few older ones.
    pub async fn jobs_while(
        &self,
        is_new: impl Fn(&JobView) -> bool,
    ) -> Result<Vec<JobView>, ClientError> {
        let are_enough =
            |read: &[JobView]| read.len() >= MAX_LIST || !read.last().is_some_and(&is_new);
        self.list_in_pages(Caller::Submitter, routes::jobs(), NEW_JOBS_PAGE, are_enough)
            .await
    }

    /// The jobs of all submitters, for the operator.
    pub async fn all_jobs(&self) -> Result<Vec<JobView>, ClientError> {
        self.admin_list(routes::jobs()).await
    }

    /// The newest jobs that this caller may see, and whether there are more.
    pub async fn newest_jobs(&self) -> Result<(Vec<JobView>, bool), ClientError> {
        let request = routes::jobs().page_size(PAGE_SIZE);
        let page = self.request(Caller::Submitter, request).await?;
        Ok((page.items, !page.next_page_token.is_empty()))
    }

    pub async fn job(&self, job: JobId) -> Result<JobView, ClientError> {
        let view = self.request(Caller::Submitter, routes::job(job)).await?;
        if view.job_id == job {
            return Ok(view);
        }
        let reason = format!("it returned job {} instead of {job}", view.job_id);
        Err(self.not_understood(reason))
    }

    /// The encoded list of a job's inputs. Empty for a range.
    pub async fn leaves(&self, view: &JobView) -> Result<Bytes, ClientError> {
        let Some(sha256) = view.leaves_sha256 else {
            return Ok(Bytes::new());
        };
        let max = u64::from(view.task_count).saturating_mul(Leaf::CHUNK_LEN as u64);
        self.blob(view.job_id, sha256, max).await
    }

    /// At most `page_size` results of decided tasks after the task `after`.
    pub(crate) async fn results(
        &self,
        job: JobId,
        after: Option<u32>,
        page_size: u32,
    ) -> Result<ResultsPage, ClientError> {
        let request = routes::results(job).page_size(page_size).after(after);
        self.request(Caller::Submitter, request).await
    }

    /// Downloads the proof bundle of a job, or of some of its tasks, of at most `max` bytes.
    /// `policy_text` is the hash of the pinned policy's text. With `min_size`, an older checkpoint
    /// will do if it has so many entries.
    pub async fn proof(
        &self,
        job: JobId,
        policy_text: Digest,
        tasks: Option<Range<u32>>,
        min_size: Option<u64>,
        max: u64,
    ) -> Result<Bytes, ClientError> {
        let mut request = routes::proof(job).policy(policy_text);
        if let Some(tasks) = tasks {
            request = request.first(tasks.start).count(tasks.len());
        }
        let call = Call::of(Caller::Submitter, request.min_size(min_size));
        self.bytes(&call, max).await
    }

    /// A page of a job's tasks. `page_token` is that of the previous page, or empty.
    pub async fn tasks(
        &self,
        job: JobId,
        failed_only: bool,
        page_token: &str,
    ) -> Result<Page<TaskView>, ClientError> {
        let request = routes::tasks(job)
            .page_size(TASKS_PAGE)
            .state(failed_only.then_some("failed"))
            .page_token(page_token);
        self.request(Caller::Submitter, request).await
    }

    pub async fn task(&self, job: JobId, task: u32) -> Result<TaskView, ClientError> {
        self.request(Caller::Submitter, routes::task(job, task))
            .await
    }

    /// What the guests of a task wrote to stderr.
    pub async fn task_log(&self, job: JobId, task: u32) -> Result<TaskLog, ClientError> {
        self.request(Caller::Submitter, routes::task_log(job, task))
            .await
    }

    /// Summary of what the guests of a job wrote to stderr.
    pub async fn job_warnings(&self, job: JobId) -> Result<JobWarnings, ClientError> {
        self.request(Caller::Submitter, routes::warnings(job)).await
    }

    pub async fn cancel(&self, job: JobId, body: &CancelJob) -> Result<JobView, ClientError> {
        self.request(Caller::Submitter, routes::cancel_job(job, body))
            .await
    }

    /// All volunteers.
    pub async fn nodes(&self) -> Result<Vec<NodeView>, ClientError> {
        self.list(Caller::Anyone, routes::nodes()).await
    }

    pub async fn node(&self, node: NodeKey) -> Result<NodeView, ClientError> {
        self.request(Caller::Anyone, routes::node(node)).await
    }

    /// Sets whether a volunteer counts as proven.
    pub async fn trust_node(&self, node: NodeKey, proven: bool) -> Result<NodeView, ClientError> {
        let request = routes::trust_node(node, &TrustNode { proven });
        self.request(Caller::Admin, request).await
    }

    pub async fn connected_nodes(&self) -> Result<ConnectedNodes, ClientError> {
        self.request(Caller::Admin, routes::connected_nodes()).await
    }

    /// Trusts several volunteers for some hours.
    pub async fn trust_room(&self, body: &TrustRoom) -> Result<RoomTrusted, ClientError> {
        self.request(Caller::Admin, routes::trust_room(body)).await
    }

    /// Bans a volunteer, or ends its ban.
    pub async fn ban_node(&self, node: NodeKey, body: &BanNode) -> Result<NodeView, ClientError> {
        self.request(Caller::Admin, routes::ban_node(node, body))
            .await
    }

    /// Adds a volunteer to a private pool, or removes it.
    pub async fn change_pool(
        &self,
        node: NodeKey,
        body: &ChangePool,
    ) -> Result<NodePools, ClientError> {
        self.request(Caller::Admin, routes::change_pool(node, body))
            .await
    }

    /// Members of one private pool, or of all.
    pub async fn pool_members(&self, pool: Option<&str>) -> Result<Vec<PoolMember>, ClientError> {
        self.admin_list(routes::pool_members().pool(pool)).await
    }

    pub async fn create_invitation(
        &self,
        body: &CreateInvitation,
    ) -> Result<InvitationCreated, ClientError> {
        self.admin_once(routes::create_invitation(body)).await
    }

    /// All invitations to private pools, without their secrets.
    pub async fn invitations(&self) -> Result<Vec<InvitationView>, ClientError> {
        self.admin_list(routes::invitations()).await
    }

    pub async fn revoke_invitation(&self, id: InvitationId) -> Result<(), ClientError> {
        let call = Call::of(Caller::Admin, routes::revoke_invitation(id));
        self.bytes(&call, MAX_IGNORED_BYTES).await.map(drop)
    }

    /// The newest changes by admins and tokens, at most `last`.
    pub async fn audit(&self, last: usize) -> Result<Vec<AuditView>, ClientError> {
        let are_enough = |read: &[AuditView]| read.len() >= last;
        let mut changes = self
            .list_until(Caller::Admin, routes::audit(), are_enough)
            .await?;
        changes.truncate(last);
        Ok(changes)
    }

    /// Pairs of volunteers that gave the same wrong answer.
    pub async fn node_pairs(&self) -> Result<NodePairs, ClientError> {
        self.request(Caller::Admin, routes::node_pairs()).await
    }

    pub async fn create_token(&self, body: &CreateToken) -> Result<TokenCreated, ClientError> {
        self.admin_once(routes::create_token(body)).await
    }

    /// All tokens, without their secrets.
    pub async fn tokens(&self) -> Result<Vec<TokenView>, ClientError> {
        self.admin_list(routes::tokens()).await
    }

    /// Revokes a token, and lists the tokens that it has created.
    pub async fn revoke_token_and_list(
        &self,
        id: &str,
        request: &RevokeToken,
    ) -> Result<TokenRevocation, ClientError> {
        self.request(Caller::Admin, routes::revoke_token_and_list(id, request))
            .await
    }

    /// The storage nodes, and the proposed change.
    pub async fn storage_nodes(&self) -> Result<StorageView, ClientError> {
        self.request(Caller::Admin, routes::storage_nodes()).await
    }

    /// Proposes to add a storage node.
    pub async fn add_storage_node(
        &self,
        body: &AddStorageNode,
    ) -> Result<StorageView, ClientError> {
        self.admin_once(routes::add_storage_node(body)).await
    }

    /// Proposes new keys for the leader or the referee.
    pub async fn replace_keys(&self, body: &ReplaceKeys) -> Result<StorageView, ClientError> {
        self.admin_once(routes::replace_keys(body)).await
    }

    /// Proposes to remove a storage node.
    pub async fn remove_storage_node(&self, name: &str) -> Result<StorageView, ClientError> {
        self.admin_once(routes::remove_storage_node(name)).await
    }

    /// Withdraws the proposed change of storage nodes.
    pub async fn withdraw_policy(&self) -> Result<(), ClientError> {
        let call = Call::of(Caller::Admin, routes::withdraw_proposal()).once();
        self.bytes(&call, MAX_IGNORED_BYTES).await.map(drop)
    }

    /// Whether the submitter's key may post, and whether it has asked to. Without a key: whether
    /// any key may.
    pub async fn posting_right(&self) -> Result<PostingRight, ClientError> {
        let caller = self.submitter_key().map_or(Caller::Anyone, |_| Caller::Key);
        self.request(caller, routes::posting_right()).await
    }

    /// Asks the operator to approve the submitter's key.
    pub async fn ask_to_post(&self, note: String) -> Result<PostingRight, ClientError> {
        self.request(Caller::Key, routes::ask_to_post(&AskToPost { note }))
            .await
    }

    /// The keys that ask to post.
    pub async fn posting_requests(&self) -> Result<Vec<PostingRequest>, ClientError> {
        self.admin_list(routes::posting_requests()).await
    }

    pub async fn decline_posting(&self, key: SubmitterKey) -> Result<(), ClientError> {
        let call = Call::of(Caller::Admin, routes::decline_posting(key));
        self.bytes(&call, MAX_IGNORED_BYTES).await.map(drop)
    }

    /// Has the submitter's own key approved, with the code of the operator's link.
    pub async fn approve_own_key(&self, code: String) -> Result<PostingRight, ClientError> {
        let request = routes::approve_own_key(&ApproveOwnKey { code });
        self.request(Caller::Key, request).await
    }

    /// Allows a submitter's key to post jobs.
    pub async fn approve_key(&self, body: &ApproveKey) -> Result<ApprovedKey, ClientError> {
        self.request(Caller::Admin, routes::approve_key(body)).await
    }

    /// Withdraws the approval of a key.
    pub async fn revoke_key(&self, key: SubmitterKey) -> Result<(), ClientError> {
        let call = Call::of(Caller::Admin, routes::revoke_key(key));
        self.bytes(&call, MAX_IGNORED_BYTES).await.map(drop)
    }

    /// All approved keys.
    pub async fn approved_keys(&self) -> Result<Vec<ApprovedKey>, ClientError> {
        self.admin_list(routes::keys()).await
    }

    /// All keys that have a note, approved or not.
    pub async fn noted_keys(&self) -> Result<Vec<ApprovedKey>, ClientError> {
        self.admin_list(routes::keys().noted(true)).await
    }
}

/// Size limit for answers that are ignored, bytes.
const MAX_IGNORED_BYTES: u64 = 1 << 20;
