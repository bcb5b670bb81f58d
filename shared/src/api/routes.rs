//! Typed requests for the routes that the admin page and the admin commands call. Method, path,
//! body and answer of each are stated once, here. A test compares [`ALL`] with the server's OpenAPI
//! document.

use super::Page;
use super::audit::AuditView;
use super::deletions::{Deletion, Target};
use super::doubts::{Appeal, Doubts};
use super::health::{Health, History};
use super::invitations::{AcceptInvitation, CreateInvitation, InvitationCreated, InvitationView};
use super::jobs::{CancelJob, JobView, PauseJob, SetPriority};
use super::keys::{ApproveKey, ApprovedKey, KeyRevocation, PostingRequest, SetStolen};
use super::nodes::{
    BanNode, ChangePool, ConnectedNodes, NodePairs, NodePools, NodeView, PoolMember, RoomTrusted,
    TrustNode, TrustRoom,
};
use super::programs::{Preloads, ProgramView, SetPreloads, WithdrawProgram};
use super::projects::{Handover, Project};
use super::public::{Hide, JobProgress};
use super::quotas::{CancelledJobs, KeyUsage, SetQuota};
use super::sources::SourceView;
use super::status::Status;
use super::storage::{AddStorageNode, ReplaceKeys, StorageView};
use super::tokens::{CreateToken, RevokeToken, TokenCreated, TokenRevocation, TokenView};
use crate::ids::{InvitationId, JobId, NodeKey, SubmitterKey};
use serde::Serialize;
use std::fmt::{Display, Write as _};
use std::marker::PhantomData;

/// A request whose answer has the type `A`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Request<A> {
    pub method: &'static str,
    /// Path and query, relative to [`ROOT`](super::ROOT).
    pub path: String,
    /// The body, if the route takes one.
    pub json: Option<String>,
    answer: PhantomData<A>,
}

impl<A> Request<A> {
    fn with_body<B: Serialize>(mut self, body: &B) -> Self {
        self.json = Some(serde_json::to_string(body).expect("the API's types always serialise"));
        self
    }

    /// The same request without the type of its answer.
    pub fn untyped(self) -> Request<()> {
        Request {
            method: self.method,
            path: self.path,
            json: self.json,
            answer: PhantomData,
        }
    }
}

/// Defines a function for each route. Its arguments fill the placeholders of the path. A route that
/// has `with TYPE` takes the body as one more argument.
macro_rules! routes {
    ($($name:ident($($part:ident: $kind:ty),*) = $method:ident $path:literal
        $(with $body:ty)? => $answer:ty;)*) => {
        $(pub fn $name($($part: $kind,)* $(body: &$body)?) -> Request<$answer> {
            Request {
                method: stringify!($method),
                path: format!($path $(, $part = percent_encoded(&$part))*),
                json: None,
                answer: PhantomData,
            }$(.with_body::<$body>(body))?
        })*

        /// Method, path, type of the body (empty if there is none) and type of the answer.
        pub const ALL: &[[&str; 4]] =
            &[$([stringify!($method), $path, stringify!($($body)?), stringify!($answer)]),*];
    };
}

routes! {
    status() = GET "status" => Status;
    health() = GET "admin/health" => Health;
    history() = GET "admin/history" => History;
    audit() = GET "admin/audit" => Page<AuditView>;

    posting_requests() = GET "admin/requests" => Page<PostingRequest>;
    decline_posting(key: SubmitterKey) = DELETE "admin/requests/{key}" => ();
    keys(all: bool, usage: bool) = GET "admin/keys?all={all}&usage={usage}" => Page<ApprovedKey>;
    approve_key() = POST "admin/keys" with ApproveKey => ApprovedKey;
    revoke_key(key: SubmitterKey) = DELETE "admin/keys/{key}" => ();
    set_stolen(key: SubmitterKey) = PUT "admin/keys/{key}/stolen" with SetStolen => KeyRevocation;
    set_quota(key: SubmitterKey) = POST "admin/keys/{key}/quota" with SetQuota => KeyUsage;
    cancel_jobs_of(key: SubmitterKey) = POST "admin/keys/{key}/cancel-jobs" => CancelledJobs;

    jobs(search: &str) = GET "jobs?search={search}" => Page<JobView>;
    running_jobs(search: &str) = GET "jobs?state=running&search={search}" => Page<JobView>;
    pause_job(id: JobId) = POST "jobs/{id}/pause" with PauseJob => JobView;
    set_priority(id: JobId) = POST "jobs/{id}/priority" with SetPriority => JobView;
    cancel_job(id: JobId) = POST "jobs/{id}/cancel" with CancelJob => JobView;
    appeal(id: JobId) = POST "jobs/{id}/appeals" with Appeal => Doubts;
    hide_job(id: JobId) = PUT "admin/jobs/{id}/hidden" with Hide => JobProgress;

    all_projects() = GET "admin/projects" => Page<Project>;
    hide_project(name: &str) = PUT "admin/projects/{name}/hidden" with Hide => Project;
    hand_project_over(name: &str) = POST "admin/projects/{name}/handover" with Handover => Project;

    programs() = GET "programs" => Page<ProgramView>;
    policies() = GET "programs?kind=policy" => Page<ProgramView>;
    preloads() = GET "preload" => Preloads;
    set_preloads() = PUT "admin/preload" with SetPreloads => Preloads;
    withdraw_program(program: &str) = POST "programs/{program}/withdraw" with WithdrawProgram => ProgramView;

    nodes(name: &str, banned: bool) = GET "nodes?name={name}&once_banned={banned}" => Page<NodeView>;
    node_pairs() = GET "admin/nodes/pairs" => NodePairs;
    connected_nodes() = GET "admin/nodes/connected" => ConnectedNodes;
    trust_room() = POST "admin/nodes/trust" with TrustRoom => RoomTrusted;
    trust_node(key: NodeKey) = PUT "admin/nodes/{key}/trust" with TrustNode => NodeView;
    ban_node(key: NodeKey) = PUT "admin/nodes/{key}/ban" with BanNode => NodeView;
    hide_name(key: NodeKey) = PUT "admin/nodes/{key}/name" with Hide => NodeView;
    change_pool(key: NodeKey) = PUT "admin/nodes/{key}/pools" with ChangePool => NodePools;
    all_pool_members() = GET "admin/pools" => Page<PoolMember>;
    pool_members(pool: &str) = GET "admin/pools?pool={pool}" => Page<PoolMember>;
    invitations() = GET "admin/invitations" => Page<InvitationView>;
    create_invitation() = POST "admin/invitations" with CreateInvitation => InvitationCreated;
    revoke_invitation(id: InvitationId) = DELETE "admin/invitations/{id}" => ();
    accept_invitation(key: NodeKey) = POST "nodes/{key}/pools" with AcceptInvitation => PoolMember;

    storage_nodes() = GET "admin/storage" => StorageView;
    add_storage_node() = POST "admin/storage" with AddStorageNode => StorageView;
    replace_keys() = POST "admin/ledger-keys" with ReplaceKeys => StorageView;
    remove_storage_node(name: &str) = DELETE "admin/storage/{name}" => StorageView;
    withdraw_proposal() = DELETE "admin/storage-proposal" => ();

    tokens() = GET "admin/tokens" => Page<TokenView>;
    create_token() = POST "admin/tokens" with CreateToken => TokenCreated;
    revoke_token(id: &str) = DELETE "admin/tokens/{id}" => ();
    revoke_token_and_list(id: &str) = POST "admin/tokens/{id}/revoke" with RevokeToken => TokenRevocation;

    sources(search: &str) = GET "sources?search={search}" => Page<SourceView>;
    delete() = POST "deletions" with Target => Deletion;
    deletion(id: &str) = GET "deletions/{id}" => Deletion;
}

/// A value as a segment of a path or a value in a query. Only the unreserved characters of RFC 3986
/// (section 2.3) stay as they are.
pub fn percent_encoded(value: &dyn Display) -> String {
    let mut encoded = String::new();
    for byte in value.to_string().bytes() {
        if byte.is_ascii_alphanumeric() || b"-._~".contains(&byte) {
            encoded.push(byte.into());
        } else {
            let _ = write!(encoded, "%{byte:02X}"); // writing to a String cannot fail
        }
    }
    encoded
}
