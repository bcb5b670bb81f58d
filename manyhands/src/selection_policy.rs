//! `--policy`: finds or publishes the selection policy of a new job, and says whom it admits.

pub(crate) mod file;
pub(crate) mod shown;

use crate::console::Console;
use crate::coordinator_args::Session;
use crate::failure::{Exit, usage, with_exit};
use crate::module_file::is_module_path;
use crate::print::plain;
use anyhow::{Context as _, Result};
use file::PolicyFile;
use shared::api::problem::ProblemCode;
use shared::api::programs::{PolicyReach, ProgramView};
use shared::job::Policy;
use shared::program::is_program_name;
use shared::selection::PolicyManifest;
use shared::text::plural::counted;
use shared::vote::tally::majority;
use std::path::PathBuf;
use std::str::FromStr;
use submitter::connection::ApiClient;
use submitter::error::ClientError;

const CHOICES: &str = "use balanced, random, fast, proven, diverse, pool:NAME, a .js or .wasm file, or a name from `manyhands program list --policies`";
const TOO_OLD: &str = "this server takes no policy programs: a storage node is of an older release, or does not answer";

/// The value of `--policy`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum PolicyArg {
    /// A built-in policy, or a program by its hashes.
    Exact(Policy),
    /// `NAME` or `NAME@VERSION`.
    Named(String),
    File(PathBuf),
}

/// The policy that a job is signed with.
#[derive(Debug)]
pub(crate) struct ChosenPolicy {
    pub(crate) policy: Policy,
    /// `NAME@VERSION` of a program.
    name: Option<String>,
}

impl FromStr for PolicyArg {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text.parse::<Policy>() {
            Ok(policy) => return Ok(Self::Exact(policy)),
            Err(error) if text.starts_with("pool:") || text.starts_with("program:") => {
                return Err(error);
            }
            Err(_) => {}
        }
        if is_module_path(text) || text.contains(['/', '\\']) || file::is_script(text.as_ref()) {
            return Ok(Self::File(text.into()));
        }
        if text.split('@').next().is_some_and(is_program_name) {
            return Ok(Self::Named(text.to_owned()));
        }
        Err(format!("there is no such policy; {CHOICES}"))
    }
}

impl PolicyArg {
    /// Reads the file, if the policy is one. This needs no coordinator.
    pub(crate) fn read(given: Option<&Self>, console: &Console) -> Result<Option<PolicyFile>> {
        match given {
            Some(Self::File(path)) => PolicyFile::read(path, console).map(Some),
            _ => Ok(None),
        }
    }
}

impl ChosenPolicy {
    /// The policy that was `given`, or else `default`. `file` comes from [`PolicyArg::read`], and
    /// is published under a generated name.
    pub(crate) async fn find(
        session: &Session,
        (given, file): (Option<&PolicyArg>, Option<&PolicyFile>),
        default: &Policy,
    ) -> Result<Self> {
        let client = &session.client;
        if let Some(file) = file {
            let view = Box::pin(file.publish(client, &file.ad_hoc_manifest())).await?;
            let (path, name) = (file.path.display(), label(&view));
            let words = format!("Published {path} as {name}; everybody can read it");
            session.console.say(&words);
            return Self::of(&view);
        }
        let policy = match given {
            Some(PolicyArg::Named(name)) => return Self::named(client, name).await,
            Some(PolicyArg::Exact(policy)) => policy,
            Some(PolicyArg::File(_)) | None => default,
        };
        let Some(hashes) = policy.program() else {
            let policy = policy.clone();
            return Ok(Self { policy, name: None });
        };
        check_server(client)?;
        let found = client.policy_named(&policy.to_string(), hashes).await;
        let (view, _) = found.with_context(|| format!("the policy {policy} cannot be used"))?;
        Self::of(&view)
    }

    async fn named(client: &ApiClient, name: &str) -> Result<Self> {
        let view = match client.program(name).await {
            // The code is the same as for a name that was never published.
            Err(ClientError::Refused(problem)) if problem.detail.contains(" was withdrawn") => {
                let detail = plain(&problem.detail);
                return Err(usage(format!(
                    "{detail}. Choose another policy with --policy"
                )));
            }
            Err(error) if error.code() == Some(ProblemCode::NotFound) => {
                let mut words = format!("there is no policy {name} here; {CHOICES}");
                if !client.takes_policies() {
                    words = format!("{words}. Note that {TOO_OLD}");
                }
                return Err(usage(words));
            }
            found => found?,
        };
        if !PolicyManifest::is_policy(&view.manifest) {
            return Err(usage(format!(
                "{name} is a program for jobs, not a selection policy; {CHOICES}"
            )));
        }
        Self::of(&view)
    }

    fn of(view: &ProgramView) -> Result<Self> {
        let name = label(view);
        if let Some(reason) = &view.withdrawn {
            let words = format!(
                "the policy {name} was withdrawn: {reason}. Choose another one with --policy"
            );
            return Err(with_exit(Exit::NotFound, words));
        }
        Ok(Self {
            policy: Policy::Program(view.as_policy()),
            name: Some(name),
        })
    }

    /// Says how many volunteers a policy program admits. Fails if the coordinator cannot run it.
    pub(crate) async fn tell_reach(&self, session: &Session, trust: u8) -> Result<()> {
        if let Some(name) = &self.name {
            let reach = session.client.policy_reach(name).await;
            let reach = reach.with_context(|| format!("the policy {name} cannot be used"))?;
            session.console.say(&reach_words(name, reach, trust));
        }
        Ok(())
    }
}

/// `NAME@VERSION`, safe for terminals.
pub(crate) fn label(view: &ProgramView) -> String {
    plain(&format!("{}@{}", view.name, view.version))
}

fn check_server(client: &ApiClient) -> Result<()> {
    if client.takes_policies() {
        return Ok(());
    }
    Err(with_exit(Exit::Unreachable, TOO_OLD))
}

fn reach_words(name: &str, reach: PolicyReach, trust: u8) -> String {
    let (admitted, needed) = (reach.admitted, majority(trust));
    let connected = counted(reach.connected, "connected volunteer");
    let admits = format!("policy {name} admits {admitted} of {connected}");
    if admitted < u32::from(needed) {
        format!(
            "Warning: the {admits}, but trust level {trust} needs at least {needed}. The job will wait until more join."
        )
    } else if admitted < u32::from(trust) {
        format!("The {admits}. A task on which they disagree will wait for more.")
    } else {
        format!("The {admits}.")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_policy_is_built_in_or_a_name_or_a_file() {
        let parse = str::parse::<PolicyArg>;
        assert_eq!(parse("proven"), Ok(PolicyArg::Exact(Policy::Proven)));
        let pool = Policy::Pool("lab.js".into());
        assert_eq!(parse("pool:lab.js"), Ok(PolicyArg::Exact(pool)));
        for name in ["careful", "careful@1.0.0", "x-0123abcd@0.0.0"] {
            assert_eq!(parse(name), Ok(PolicyArg::Named(name.into())));
        }
        for path in ["a.js", "./proven", "a@2.JS", "a@b/c.py", "a@2.wasm", "a.py"] {
            assert_eq!(parse(path), Ok(PolicyArg::File(path.into())));
        }
        for bad in ["", "Proven", "the best", "pool:", "program:12"] {
            assert!(parse(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn fewer_volunteers_than_a_majority_get_a_warning() {
        let words = |admitted| {
            let connected = 9;
            let reach = PolicyReach {
                connected,
                admitted,
            };
            reach_words("own@1.0.0", reach, 5)
        };
        assert!(words(2).starts_with("Warning: ") && words(2).contains("at least 3"));
        assert!(words(3).starts_with("The ") && words(3).contains("disagree"));
        assert_eq!(
            words(5),
            "The policy own@1.0.0 admits 5 of 9 connected volunteers."
        );
    }
}
