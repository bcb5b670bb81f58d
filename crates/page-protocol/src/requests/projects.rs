//! Requests of a project's owner.

use crate::call::request;
use serde::{Deserialize, Serialize};
use shared::api::nodes::ProjectRisk;
use shared::api::projects::ChangeProject;

/// Signs and sends a change. Creates a key if there is none.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UpdateProject {
    pub name: String,
    pub change: ChangeProject,
}
request!(UpdateProject -> ());

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct GetProjectRisk {
    pub name: String,
}
request!(GetProjectRisk -> ProjectRisk);
