//! Projects: lasting pages that collect public jobs of one key. They are not on the ledger.

use super::public::Helper;
use crate::ids::{DAY_MS, SubmitterKey, UnixMs};
use crate::job::{MAX_BY_CHARS, MAX_PURPOSE_CHARS};
use crate::text::plain::hidden_in;
use serde::{Deserialize, Serialize};

/// Longest name, characters.
pub const MAX_NAME_CHARS: usize = 40;
/// Longest title, characters. It must leave room for Start on a phone's first screen.
pub const MAX_TITLE_CHARS: usize = 60;
/// Longest update, characters.
pub const MAX_UPDATE_CHARS: usize = 1_000;
/// The owner is warned this long before a deadline or a deletion, ms.
pub const WARNING_MS: u64 = 7 * DAY_MS;

/// A project in a list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Project {
    /// The end of its address, `/projects/NAME`. It never changes.
    pub name: String,
    /// The key that owns it.
    pub owner_key: SubmitterKey,
    /// Plain text.
    pub title: String,
    /// Who runs it, in their own words: plain text.
    pub by: String,
    /// What it is for: plain text and line feeds.
    pub purpose: String,
    /// Whether an admin has taken it down. Only admins can list such projects.
    pub hidden: bool,
    /// The key that may take the project over.
    #[serde(default)]
    pub offered_to: Option<SubmitterKey>,
    /// The origins whose pages may show its card and read what is public of it, sorted.
    #[serde(default)]
    pub origins: Vec<String>,
}

/// A project with its progress, updates and volunteers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ProjectView {
    /// The project as in a list.
    pub project: Project,
    /// Number of its jobs and reruns that have not ended.
    pub open_jobs: u32,
    /// Number of the tasks of all its jobs. A task that was posted again counts once. Tasks that were
    /// cancelled or deleted before they had a result are left out.
    pub task_count: u64,
    /// Number of those that have a result.
    pub tasks_done: u64,
    /// Number of those that have failed.
    #[serde(default)]
    pub tasks_failed: u64,
    /// The earliest deadline of its open jobs.
    #[serde(default)]
    pub deadline_ms: Option<UnixMs>,
    /// When the inputs and outputs of its jobs are deleted, except for jobs that show their result.
    /// Absent while it has open jobs, and if there is nothing to delete.
    #[serde(default)]
    pub kept_until_ms: Option<UnixMs>,
    /// Number of tasks with a vote that waits for confirmation by a later volunteer.
    pub unconfirmed: u64,
    /// Number of volunteers whose votes counted.
    pub helper_count: u32,
    /// Volunteers with a name, most results first; at most 100.
    pub helpers: Vec<Helper>,
    /// The teams that these volunteers chose to show, most results first.
    pub teams: Vec<ProjectTeam>,
    /// Newest first.
    pub updates: Vec<ProjectUpdate>,
}

/// What one volunteer has done for a project.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ProjectWork {
    /// Number of its results that counted in the project's jobs.
    pub results: u64,
}

/// A team on the page of a project. Its id is left out, because it would let anybody join.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ProjectTeam {
    /// Plain text. Other teams may have the same name.
    pub name: String,
    /// Names of the members who chose to show it.
    pub members: Vec<String>,
    /// Their results in this project.
    pub results: u64,
}

/// News from the owner of a project.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ProjectUpdate {
    /// Counts from 1, and is never used again.
    pub number: u32,
    /// When it was posted.
    pub at_ms: UnixMs,
    /// Plain text and line feeds.
    pub text: String,
}

/// What the owner says about a project.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ProjectTexts {
    /// Plain text of 1 to 60 characters.
    pub title: String,
    /// Who runs the project: plain text of at most 60 characters.
    pub by: String,
    /// Plain text and line feeds, 1 to 600 characters.
    pub purpose: String,
}

/// Request of a project's owner.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum ChangeProject {
    /// Creates the project. The name must be free.
    Create(ProjectTexts),
    /// Replaces its texts.
    Edit(ProjectTexts),
    /// Posts an update: plain text and line feeds, 1 to 1,000 characters.
    AddUpdate(String),
    /// Removes the update with this number.
    RemoveUpdate(u32),
    /// Deletes its texts and updates. Its jobs stay public, and only this key can reuse the name.
    Delete {},
    /// A step of its handover to another key.
    Handover(Handover),
}

/// A step in handing a project to another key. Its earlier jobs keep their owner.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum Handover {
    /// The owner or an admin offers the project to this key. Only an admin can replace or withdraw
    /// an admin's offer.
    Offer(SubmitterKey),
    /// The owner or an admin withdraws the offer.
    Withdraw {},
    /// The key that has the offer becomes the owner.
    Accept {},
    /// An admin gives the project back to its previous owner.
    Undo {},
}

impl ChangeProject {
    /// Checks the texts. The error is a sentence for the user.
    pub fn check(&self) -> Result<(), String> {
        match self {
            Self::Create(texts) | Self::Edit(texts) => {
                check_text("title", &texts.title, MAX_TITLE_CHARS)?;
                if !texts.by.is_empty() {
                    check_text("public name", &texts.by, MAX_BY_CHARS)?;
                }
                let purpose = texts.purpose.replace('\n', " ");
                check_text("purpose", &purpose, MAX_PURPOSE_CHARS)
            }
            Self::AddUpdate(text) => {
                check_text("update", &text.replace('\n', " "), MAX_UPDATE_CHARS)
            }
            Self::RemoveUpdate(_) | Self::Delete {} | Self::Handover(_) => Ok(()),
        }
    }
}

/// Checks the name of a project. A valid name needs no escaping in an address or a shell.
pub fn check_name(name: &str) -> Result<(), String> {
    let is_word = |word: &str| {
        !word.is_empty()
            && word
                .bytes()
                .all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9'))
    };
    if name.len() <= MAX_NAME_CHARS && name.split('-').all(is_word) {
        return Ok(());
    }
    Err(format!(
        "a project's name has 1 to {MAX_NAME_CHARS} characters: a-z, 0-9, and single hyphens between them"
    ))
}

fn check_text(field: &str, text: &str, max_chars: usize) -> Result<(), String> {
    let chars = text.chars().count();
    if chars > max_chars {
        Err(format!(
            "the {field} has {chars} characters; the limit is {max_chars}"
        ))
    } else if text.trim().is_empty() {
        Err(format!("the {field} is blank"))
    } else if let Some(hidden) = hidden_in(text) {
        Err(format!(
            "the {field} contains the invisible character {hidden}"
        ))
    } else {
        Ok(())
    }
}
