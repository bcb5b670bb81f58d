//! The API routes for projects.

use crate::call::{Call, Caller};
use crate::client::Client;
use crate::error::ClientError;
use crate::transport::Transport;
use shared::api::embedding::AllowOrigin;
use shared::api::jobs::JobView;
use shared::api::nodes::{ProjectRisk, Supply};
use shared::api::projects::{ChangeProject, Handover, Project, ProjectView};
use shared::api::public::{Hide, PublicJob};
use shared::api::routes::{self};
use shared::ids::SubmitterKey;

impl<T: Transport> Client<T> {
    pub async fn projects(&self) -> Result<Vec<Project>, ClientError> {
        self.list(Caller::Anyone, routes::projects()).await
    }

    pub async fn projects_of(&self, owner: SubmitterKey) -> Result<Vec<Project>, ClientError> {
        self.list(Caller::Anyone, routes::projects().owner(owner))
            .await
    }

    /// The jobs and reruns of a project that this caller may list, newest first.
    pub async fn project_jobs(&self, name: &str) -> Result<Vec<JobView>, ClientError> {
        self.list(Caller::Submitter, routes::jobs().project(name))
            .await
    }

    /// The jobs of a project as everybody sees them, newest first. `search` may be empty.
    pub async fn public_project_jobs(
        &self,
        name: &str,
        search: &str,
    ) -> Result<Vec<PublicJob>, ClientError> {
        let request = routes::public_jobs().project(name).search(search.trim());
        self.list(Caller::Anyone, request).await
    }

    pub async fn project(&self, name: &str) -> Result<ProjectView, ClientError> {
        self.request(Caller::Anyone, routes::project(name)).await
    }

    pub async fn project_risk(&self, name: &str) -> Result<ProjectRisk, ClientError> {
        self.request(Caller::Anyone, routes::project_risk(name))
            .await
    }

    /// The volunteers who would take a job of this project, or else a private job.
    pub async fn supply(&self, project: Option<&str>) -> Result<Supply, ClientError> {
        let request = match project {
            Some(name) => routes::supply().public(true).project(name),
            None => routes::supply(),
        };
        self.request(Caller::Anyone, request).await
    }

    pub async fn change_project(
        &self,
        name: &str,
        change: &ChangeProject,
    ) -> Result<(), ClientError> {
        let call = Call::of(Caller::Key, routes::change_project(name, change));
        self.bytes(&call.once(), 0).await.map(drop)
    }

    /// Takes a step of a handover as an admin.
    pub async fn hand_project_over(
        &self,
        name: &str,
        step: &Handover,
    ) -> Result<Project, ClientError> {
        self.request(Caller::Admin, routes::hand_project_over(name, step))
            .await
    }

    /// Allows an origin for a project, or takes that back.
    pub async fn allow_origin(
        &self,
        name: &str,
        body: &AllowOrigin,
    ) -> Result<Project, ClientError> {
        self.request(Caller::Admin, routes::allow_origin(name, body))
            .await
    }

    /// Takes a project down, or restores it.
    pub async fn hide_project(&self, name: &str, body: &Hide) -> Result<Project, ClientError> {
        self.request(Caller::Admin, routes::hide_project(name, body))
            .await
    }
}
