//! Routes about the server, its programs, volunteers and projects. Most of them are public.

use super::Who::{AllowedOrigin, Anyone, Key, Owner, Poster, ThisMachine, Token};
use super::rows::rows;
use super::{Raw, Request};
use crate::api::Page;
use crate::api::accounts::{AccountView, LinkDevice, NodeWork, Profile, ReadProfile, ReceiptEntry};
use crate::api::downloads::DownloadList;
use crate::api::embedding::ProjectCard;
use crate::api::invitations::AcceptInvitation;
use crate::api::nodes::{NodeView, PoolMember, ProjectRisk, Supply};
use crate::api::programs::{
    PolicyReach, Preloads, ProgramView, PublishProgram, SignedNotes, WithdrawProgram,
};
use crate::api::projects::{ChangeProject, Project, ProjectView, ProjectWork};
use crate::api::public::NameNode;
use crate::api::status::{Operator, Status};
use crate::api::teams::{JoinTeam, TeamView};
use crate::api::tokens::Scope::{Admin, JobsWrite, MetricsRead, ProgramsWrite};
use crate::ids::{Digest, JobId, NodeKey, SubmitterKey, TeamId};

rows! {
    // The server
    for [Anyone] {
        status() = GET "status" => Status;
        operator() = GET "operator" => Operator;
        openapi_document() = GET "openapi.json" => Raw;
        downloads() = GET "downloads" => DownloadList;
        download(name: &str) = GET "/downloads/{name}" => Raw;
        livez() = GET "/livez" => Raw;
        readyz() = GET "/readyz" => Raw, query(verbose: bool, strict: bool);
    }
    for [ThisMachine, Token(MetricsRead)] {
        metrics() = GET "/metrics" => Raw;
    }

    // Programs
    for [Anyone] {
        programs() = GET "programs" => Page<ProgramView>, query(kind: str);
        /// By `NAME` or `NAME@VERSION`.
        program(program: &str) = GET "programs/{program}" => ProgramView;
        preloads() = GET "preload" => Preloads;
    }
    for [Poster, Token(ProgramsWrite)] {
        publish_program() = POST "programs" with PublishProgram => ProgramView;
        set_notes(program: &str) = POST "programs/{program}/notes" with SignedNotes => ProgramView;
    }
    for [Key, Token(ProgramsWrite), Token(Admin)] {
        withdraw_program(program: &str) = POST "programs/{program}/withdraw"
            with WithdrawProgram => ProgramView;
    }
    for [Poster, Token(JobsWrite)] {
        policy_reach(program: &str) = GET "programs/{program}/volunteers" => PolicyReach;
    }

    // Volunteers. They prove themselves on the socket or in the body.
    for [Anyone] {
        /// The WebSocket of [`protocol`](crate::volunteer::protocol).
        socket() = GET "node" => Raw;
        nodes() = GET "nodes" => Page<NodeView>, query(name: str, once_banned: bool);
        node(key: NodeKey) = GET "nodes/{key}" => NodeView;
        node_work(key: NodeKey) = GET "nodes/{key}/jobs" => NodeWork;
        receipt_entry(id: JobId, task: u32) = GET "receipts/{id}/{task}" => ReceiptEntry;
        read_profile(key: NodeKey) = POST "nodes/{key}/profile" with ReadProfile => Profile;
        name_node(key: NodeKey) = POST "nodes/{key}/name" with NameNode => NodeView;
        join_team(key: NodeKey) = POST "nodes/{key}/team" with JoinTeam => ();
        link_device(key: NodeKey) = POST "nodes/{key}/account" with LinkDevice => ();
        accept_invitation(key: NodeKey) = POST "nodes/{key}/pools"
            with AcceptInvitation => PoolMember;
        account(id: Digest) = GET "accounts/{id}" => AccountView;
        team(id: TeamId) = GET "teams/{id}" => TeamView, query(allow_empty: bool);
        supply() = GET "supply" => Supply, query(
            memory_pages: u32, module_bytes: u64, files_bytes: u64, wall_ms: u32, loads_code: bool,
            public: bool, project: str, without: NodeKey
        );
    }

    // Projects
    for [Anyone] {
        projects() = GET "projects" => Page<Project>, query(working: bool, owner: SubmitterKey);
        project_risk(name: &str) = GET "projects/{name}/risk" => ProjectRisk;
        project_work(name: &str, key: NodeKey) = GET "projects/{name}/nodes/{key}" => ProjectWork;
    }
    for [Anyone, AllowedOrigin] {
        project(name: &str) = GET "projects/{name}" => ProjectView;
        project_card(name: &str) = GET "projects/{name}/card" => ProjectCard;
    }
    for [Owner, Poster] {
        change_project(name: &str) = POST "projects/{name}" with ChangeProject => ();
    }
}

/// The route [`program`] also serves modules, by their hash.
pub fn module(sha256: Digest) -> Request<Raw> {
    program(&format!("{sha256}.wasm")).read_as()
}
