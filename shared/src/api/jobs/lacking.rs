//! What connected volunteers lack for a job that waits.

use crate::text::plural::counted_as;
use serde::{Deserialize, Serialize};
use std::fmt::Write as _;

/// What a job needs and some connected volunteers do not offer.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct Lacking {
    /// Whether some are older than version 0.3.0, which the job needs.
    pub version: bool,
    /// Memory of a task, MiB, if some offer less (`volunteer --memory`).
    pub memory_mib: Option<u32>,
    /// Size of the module, MiB, if some take less (`volunteer --max-module`).
    pub module_mib: Option<u32>,
    /// Size of the files, MiB, if some take less (`volunteer --max-files`).
    pub files_mib: Option<u32>,
    /// Wall-clock limit of a task, seconds, if some allow less (`volunteer --max-wall`).
    pub wall_seconds: Option<u32>,
    /// Whether some take only public jobs (`volunteer --only-public`).
    pub only_public: bool,
    /// Number of those that are paused, among at most 256.
    pub paused: u32,
    /// How many of these pause because they run on battery.
    pub on_battery: u32,
    /// Whether some help a project that the job is not in (`volunteer --project`).
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub other_project: bool,
    /// Whether some have given this job's owner a result that the referee contradicts. They get
    /// none of the owner's jobs.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub refuted: bool,
    /// Whether some are older than version 0.7.0, and the job loads code.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub loads_code: bool,
    /// Whether some are older than version 0.7.0, and the job's function uses WebAssembly.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub webassembly: bool,
}

impl Lacking {
    /// The release that the job needs, if some volunteers have an older one.
    pub const fn needed_version(&self) -> Option<&'static str> {
        if self.loads_code {
            Some("0.7.0")
        } else if self.version {
            Some("0.3.0")
        } else {
            None
        }
    }

    /// The command of a volunteer that lacks none of the amounts; `None` if no amount is lacking.
    pub fn command(&self) -> Option<String> {
        let flags = [
            ("--memory", self.memory_mib),
            ("--max-module", self.module_mib),
            ("--max-files", self.files_mib),
            ("--max-wall", self.wall_seconds),
        ];
        let flags = flags.into_iter();
        let flags: Vec<String> = flags
            .filter_map(|(flag, amount)| Some(format!("{flag} {}", amount?)))
            .collect();
        (!flags.is_empty()).then(|| format!("manyhands volunteer {}", flags.join(" ")))
    }
}

impl std::fmt::Display for Lacking {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let needs = [
            self.needed_version()
                .map(|version| format!("Manyhands {version} or newer")),
            self.memory_mib.map(|mib| format!("{mib} MiB of memory")),
            self.module_mib
                .map(|mib| format!("space for a program of {mib} MiB")),
            self.files_mib
                .map(|mib| format!("space for {mib} MiB of files")),
            self.wall_seconds
                .map(|seconds| format!("{seconds} s for a task")),
            self.only_public
                .then(|| "consent to jobs that are not public".to_owned()),
            self.other_project
                .then(|| "consent to jobs outside their project".to_owned()),
        ];
        let needs: Vec<String> = needs.into_iter().flatten().collect();
        let mut reasons = Vec::new();
        if self.paused > 0 {
            let mut paused = format!(
                "{} paused",
                counted_as(self.paused, "other is", "others are")
            );
            if self.on_battery > 0 {
                write!(paused, ", {} on battery", self.on_battery)?;
            }
            reasons.push(paused);
        }
        if self.refuted {
            reasons.push(
                "others are left out, because the referee has contradicted their results"
                    .to_owned(),
            );
        }
        f.write_str(&reasons.join("; "))?;
        if !reasons.is_empty() {
            if needs.is_empty() {
                return Ok(());
            }
            f.write_str("; ")?;
        }
        write!(f, "others lack what it needs: {}", needs.join(", "))?;
        if let Some(command) = self.command() {
            write!(f, " (`{command}`)")?;
        }
        if self.webassembly {
            f.write_str("; the function uses WebAssembly, which older volunteers cannot run")?;
        } else if self.loads_code {
            f.write_str("; older volunteers can run JavaScript that is posted with --no-compile")?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::jobs::WaitingReason;
    use serde_json::json;

    fn reason(lacking: Option<Lacking>) -> WaitingReason {
        WaitingReason::TooFewVolunteers {
            eligible: 1,
            needed: 2,
            lacking,
            timed_out: false,
            policy: None,
            has_lone_votes: false,
        }
    }

    #[test]
    fn the_reason_names_what_is_lacking_and_the_flags_that_offer_it() {
        let lacking = Lacking {
            version: true,
            files_mib: Some(48),
            wall_seconds: Some(3600),
            ..Lacking::default()
        };
        assert_eq!(
            reason(Some(lacking)).to_string(),
            "waiting for volunteers: 1 connected that may take this job, 2 are needed; others lack \
             what it needs: Manyhands 0.3.0 or newer, space for 48 MiB of files, 3600 s for a task \
             (`manyhands volunteer --max-files 48 --max-wall 3600`)"
        );
    }

    #[test]
    fn a_job_that_loads_code_names_the_option_for_older_volunteers() {
        let lacking = Lacking {
            loads_code: true,
            ..Lacking::default()
        };
        let words = reason(Some(lacking)).to_string();
        assert!(words.contains("Manyhands 0.7.0 or newer") && words.ends_with("--no-compile"));
    }

    #[test]
    fn if_nothing_is_lacking_the_reason_is_that_of_the_releases() {
        let released = json!({"code": "too_few_volunteers", "eligible": 1, "needed": 2});
        assert_eq!(json!(reason(None)), released);
        assert_eq!(WaitingReason::deserialize(released).unwrap(), reason(None));
    }
}
