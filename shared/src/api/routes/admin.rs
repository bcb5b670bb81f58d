//! Routes of admins.

use super::Who::Token;
use super::rows::rows;
use crate::api::Page;
use crate::api::audit::AuditView;
use crate::api::embedding::AllowOrigin;
use crate::api::health::{Health, History};
use crate::api::invitations::{CreateInvitation, InvitationCreated, InvitationView};
use crate::api::keys::{ApproveKey, ApprovedKey, KeyRevocation, PostingRequest, SetStolen};
use crate::api::nodes::{
    BanNode, ChangePool, ConnectedNodes, NodePairs, NodePools, NodeView, PoolMember, RoomTrusted,
    TrustNode, TrustRoom,
};
use crate::api::programs::{Preloads, SetPreloads};
use crate::api::projects::{Handover, Project};
use crate::api::public::{Hide, JobProgress};
use crate::api::quotas::{CancelledJobs, KeyUsage, SetQuota};
use crate::api::sources::{SourcePublished, TakeDownSource};
use crate::api::storage::{AddStorageNode, ReplaceKeys, StorageView};
use crate::api::tokens::Scope::{Admin, NodesWrite};
use crate::api::tokens::{CreateToken, RevokeToken, TokenCreated, TokenRevocation, TokenView};
use crate::ids::{InvitationId, JobId, NodeKey, SubmitterKey};

rows! {
    for [Token(Admin)] {
        health() = GET "admin/health" => Health;
        history() = GET "admin/history" => History;
        audit() = GET "admin/audit" => Page<AuditView>;

        posting_requests() = GET "admin/requests" => Page<PostingRequest>;
        decline_posting(key: SubmitterKey) = DELETE "admin/requests/{key}" => ();
        keys() = GET "admin/keys" => Page<ApprovedKey>, query(all: bool, noted: bool, usage: bool);
        approve_key() = POST "admin/keys" with ApproveKey => ApprovedKey;
        revoke_key(key: SubmitterKey) = DELETE "admin/keys/{key}" => ();
        set_stolen(key: SubmitterKey) = PUT "admin/keys/{key}/stolen"
            with SetStolen => KeyRevocation;
        set_quota(key: SubmitterKey) = POST "admin/keys/{key}/quota" with SetQuota => KeyUsage;
        cancel_jobs_of(key: SubmitterKey) = POST "admin/keys/{key}/cancel-jobs" => CancelledJobs;

        hide_job(id: JobId) = PUT "admin/jobs/{id}/hidden" with Hide => JobProgress;
        all_projects() = GET "admin/projects" => Page<Project>;
        hide_project(name: &str) = PUT "admin/projects/{name}/hidden" with Hide => Project;
        hand_project_over(name: &str) = POST "admin/projects/{name}/handover"
            with Handover => Project;
        allow_origin(name: &str) = POST "admin/projects/{name}/origins"
            with AllowOrigin => Project;
        take_down_source(name: &str) = POST "sources/{name}/take-down"
            with TakeDownSource => SourcePublished;
        set_preloads() = PUT "admin/preload" with SetPreloads => Preloads;

        storage_nodes() = GET "admin/storage" => StorageView;
        add_storage_node() = POST "admin/storage" with AddStorageNode => StorageView;
        replace_keys() = POST "admin/ledger-keys" with ReplaceKeys => StorageView;
        remove_storage_node(name: &str) = DELETE "admin/storage/{name}" => StorageView;
        withdraw_proposal() = DELETE "admin/storage-proposal" => ();

        tokens() = GET "admin/tokens" => Page<TokenView>;
        create_token() = POST "admin/tokens" with CreateToken => TokenCreated;
        revoke_token(id: &str) = DELETE "admin/tokens/{id}" => ();
        revoke_token_and_list(id: &str) = POST "admin/tokens/{id}/revoke"
            with RevokeToken => TokenRevocation;
    }

    for [Token(NodesWrite)] {
        node_pairs() = GET "admin/nodes/pairs" => NodePairs;
        connected_nodes() = GET "admin/nodes/connected" => ConnectedNodes;
        trust_room() = POST "admin/nodes/trust" with TrustRoom => RoomTrusted;
        trust_node(key: NodeKey) = PUT "admin/nodes/{key}/trust" with TrustNode => NodeView;
        ban_node(key: NodeKey) = PUT "admin/nodes/{key}/ban" with BanNode => NodeView;
        hide_name(key: NodeKey) = PUT "admin/nodes/{key}/name" with Hide => NodeView;
        change_pool(key: NodeKey) = PUT "admin/nodes/{key}/pools" with ChangePool => NodePools;
        pool_members() = GET "admin/pools" => Page<PoolMember>, query(pool: str);

        invitations() = GET "admin/invitations" => Page<InvitationView>;
        create_invitation() = POST "admin/invitations" with CreateInvitation => InvitationCreated;
        revoke_invitation(id: InvitationId) = DELETE "admin/invitations/{id}" => ();
    }
}
