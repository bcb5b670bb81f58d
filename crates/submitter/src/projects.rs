//! The API routes for projects.

use crate::call::{Call, Caller};
use crate::client::Client;
use crate::error::ClientError;
use crate::transport::Transport;
use http::Method;
use shared::api::nodes::{ProjectRisk, Supply};
use shared::api::projects::{ChangeProject, Project, ProjectView};
use shared::api::public::Hide;
use shared::api::routes::{self, percent_encoded};

impl<T: Transport> Client<T> {
    pub async fn projects(&self) -> Result<Vec<Project>, ClientError> {
        self.list(Caller::Anyone, "projects").await
    }

    pub async fn project(&self, name: &str) -> Result<ProjectView, ClientError> {
        self.json(&Call::get(Caller::Anyone, &path(name))).await
    }

    /// Coordinators of version 0.5.0 answer only the project's owner, so the request is signed.
    pub async fn project_risk(&self, name: &str) -> Result<ProjectRisk, ClientError> {
        let path = format!("{}/risk", path(name));
        self.json(&Call::get(Caller::Key, &path)).await
    }

    /// The volunteers who would take a job of this project, or else a private job.
    pub async fn supply(&self, project: Option<&str>) -> Result<Supply, ClientError> {
        let query = project.map(|name| format!("?public=true&project={}", percent_encoded(&name)));
        let path = format!("supply{}", query.unwrap_or_default());
        self.json(&Call::get(Caller::Anyone, &path)).await
    }

    pub async fn change_project(
        &self,
        name: &str,
        change: &ChangeProject,
    ) -> Result<(), ClientError> {
        let call = Call::with_json(Method::POST, Caller::Key, &path(name), change);
        self.bytes(&call.once(), 0).await.map(drop)
    }

    /// Takes a project down, or restores it.
    pub async fn hide_project(&self, name: &str, body: &Hide) -> Result<Project, ClientError> {
        self.request(Caller::Admin, routes::hide_project(name, body))
            .await
    }
}

fn path(name: &str) -> String {
    format!("projects/{}", percent_encoded(&name))
}
