//! The priority of a job among the jobs of its key. It is not signed, and can be changed.

use serde::{Deserialize, Serialize};

/// Which jobs of one key get volunteers first. It does not affect the jobs of other keys.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum Priority {
    /// Gets only the volunteers that the key's other jobs cannot use.
    Low,
    /// The default.
    #[default]
    Normal,
    /// Gets volunteers before the key's other jobs.
    High,
}

/// Request to change the priority of a job.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SetPriority {
    /// Its priority from now on.
    pub priority: Priority,
}

impl Priority {
    pub const ALL: [Self; 3] = [Self::Low, Self::Normal, Self::High];

    /// Text form, as in JSON and in the coordinator's database.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Low => "low",
            Self::Normal => "normal",
            Self::High => "high",
        }
    }

    /// Reads the text form.
    pub fn of_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|one| one.as_str() == name)
    }

    /// `None` for the default.
    pub fn unless_normal(self) -> Option<Self> {
        (self != Self::Normal).then_some(self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::jobs::SubmitJob;
    use serde_json::json;

    #[test]
    fn a_submission_names_a_priority_only_if_one_was_chosen() {
        let sent = |priority| {
            let request = SubmitJob {
                priority,
                ..SubmitJob::default()
            };
            let body = serde_json::to_value(request).unwrap();
            body.get("priority").cloned()
        };
        assert_eq!(sent(None), None);
        for priority in Priority::ALL {
            assert_eq!(sent(Some(priority)), Some(json!(priority.as_str())));
        }
    }
}
