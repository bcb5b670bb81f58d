//! Short ids: commands accept the first digits of an id if only one id has them, as git does. Lists
//! on a terminal show short ids.

use super::console::Console;
use super::coordinator_args::CoordinatorArgs;
use super::failure::{Exit, usage, with_exit};
use anyhow::Result;
use shared::ids::{JobId, NodeKey, StandingJobId, SubmitterKey};
use std::fmt::Display;
use std::io::IsTerminal as _;
use std::str::FromStr;
use submitter::connection::ApiClient;
use submitter::error::ClientError;

/// Length of an id, in hex digits.
const ID_DIGITS: usize = 64;
/// Shortest accepted beginning of an id, as in git. Shorter ones are probably typing errors.
const MIN_DIGITS: usize = 4;
/// Fewest digits that a list shows. This is more than are needed now, so that they stay unique when
/// new ids are added.
const MIN_SHOWN: usize = 8;
/// Number of ids to name when several have the same beginning.
const MAX_NAMED: usize = 5;

/// An id that can be found by its first digits.
pub(super) trait ListedId: Copy + Display + FromStr {
    /// What the id belongs to, for messages.
    const WHAT: &'static str;
    /// The same with its article.
    const A_WHAT: &'static str;
    /// The command that lists these ids.
    const LIST: &'static str;
    /// Whether submitters see only their own.
    const IS_OWN: bool = false;

    /// All ids that the caller may see.
    async fn all(client: &ApiClient) -> Result<Vec<Self>, ClientError>;
}

impl ListedId for JobId {
    const WHAT: &'static str = "job";
    const A_WHAT: &'static str = "a job";
    const LIST: &'static str = "manyhands job list";
    const IS_OWN: bool = true;

    async fn all(client: &ApiClient) -> Result<Vec<Self>, ClientError> {
        let jobs = client.jobs(&[]).await?;
        Ok(jobs.into_iter().map(|job| job.job_id).collect())
    }
}

impl ListedId for StandingJobId {
    const WHAT: &'static str = "standing job";
    const A_WHAT: &'static str = "a standing job";
    const LIST: &'static str = "manyhands standing list";
    const IS_OWN: bool = true;

    async fn all(client: &ApiClient) -> Result<Vec<Self>, ClientError> {
        let standing_jobs = client.standing_jobs(None).await?;
        Ok(standing_jobs
            .into_iter()
            .map(|standing| standing.standing_id)
            .collect())
    }
}

impl ListedId for NodeKey {
    const WHAT: &'static str = "volunteer";
    const A_WHAT: &'static str = "a volunteer";
    const LIST: &'static str = "manyhands node list";

    async fn all(client: &ApiClient) -> Result<Vec<Self>, ClientError> {
        let nodes = client.nodes().await?;
        Ok(nodes.into_iter().map(|node| node.node_key).collect())
    }
}

/// Only approved keys are listed.
impl ListedId for SubmitterKey {
    const WHAT: &'static str = "approved key";
    const A_WHAT: &'static str = "an approved key";
    const LIST: &'static str = "manyhands key list";

    async fn all(client: &ApiClient) -> Result<Vec<Self>, ClientError> {
        let keys = client.approved_keys().await?;
        Ok(keys.into_iter().map(|key| key.key).collect())
    }
}

/// An id as given on the command line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum IdArg<T> {
    Whole(T),
    /// The first digits, in lower case.
    Beginning(String),
}

impl<T: ListedId> FromStr for IdArg<T> {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if let Ok(id) = text.parse() {
            return Ok(Self::Whole(id));
        }
        let is_hex = text.bytes().all(|byte| byte.is_ascii_hexdigit());
        if is_hex && (MIN_DIGITS..ID_DIGITS).contains(&text.len()) {
            return Ok(Self::Beginning(text.to_ascii_lowercase()));
        }
        Err(format!(
            "the id of {} has {ID_DIGITS} hex digits, of which the first {MIN_DIGITS} or more are enough; to list the ids: {}",
            T::A_WHAT,
            T::LIST
        ))
    }
}

impl<T: ListedId> IdArg<T> {
    /// Returns the whole id. Asks the coordinator if only its first digits were given.
    pub(super) async fn resolve(
        &self,
        coordinator: &CoordinatorArgs,
        console: &Console,
    ) -> Result<T> {
        match self {
            Self::Whole(id) => Ok(*id),
            Self::Beginning(_) => {
                let session = if T::IS_OWN {
                    // The command itself decides whether it needs an intact ledger.
                    coordinator.connect_to_withdraw(console).await?
                } else {
                    coordinator.connect(console).await?
                };
                let found = self.find(T::all(&session.client).await?);
                if found.is_err() && T::IS_OWN {
                    // The server may have lost it.
                    session.check_ledger().await?;
                }
                found
            }
        }
    }

    /// The id, if it was given completely.
    pub(super) fn whole(&self) -> Option<T> {
        match self {
            Self::Whole(id) => Some(*id),
            Self::Beginning(_) => None,
        }
    }

    /// Finds the id in `ids`.
    pub(super) fn find(&self, ids: impl IntoIterator<Item = T>) -> Result<T> {
        self.find_in(ids, T::WHAT, T::LIST)
    }

    /// Finds the id in `ids`. For messages, `what` says what they belong to, and `list` is the
    /// command that lists them.
    pub(super) fn find_in(
        &self,
        ids: impl IntoIterator<Item = T>,
        what: &str,
        list: &str,
    ) -> Result<T> {
        let digits = match self {
            Self::Whole(id) => return Ok(*id),
            Self::Beginning(digits) => digits,
        };
        let fits = |id: &T| id.to_string().starts_with(digits.as_str());
        let found: Vec<T> = ids.into_iter().filter(fits).collect();
        match found.as_slice() {
            [only] => Ok(*only),
            [] => {
                let words = format!("no {what} begins with {digits}; see: {list}");
                Err(with_exit(Exit::NotFound, words))
            }
            several => {
                let named = several.iter().take(MAX_NAMED).map(ToString::to_string);
                let named = named.collect::<Vec<_>>().join("\n  ");
                let count = several.len();
                Err(usage(format!(
                    "{count} ids begin with {digits}, so it is not clear which {what} you mean; give more digits:\n  {named}"
                )))
            }
        }
    }
}

/// How a list shows its ids: in a pipe or file completely, on a terminal with enough digits to
/// distinguish them.
#[derive(Debug, Clone, Copy)]
pub(super) struct IdColumn {
    digits: usize,
}

impl IdColumn {
    pub(super) fn of<T: Display>(ids: impl IntoIterator<Item = T>) -> Self {
        let digits = if std::io::stdout().is_terminal() {
            distinct_digits(ids.into_iter().map(|id| id.to_string()).collect())
        } else {
            ID_DIGITS
        };
        Self { digits }
    }

    pub(super) fn text(self, id: &impl Display) -> String {
        id.to_string().chars().take(self.digits).collect()
    }
}

/// Number of leading digits that distinguish all ids.
fn distinct_digits(mut ids: Vec<String>) -> usize {
    ids.sort_unstable();
    ids.dedup();
    let same = |pair: &[String]| match pair {
        [one, next] => one
            .chars()
            .zip(next.chars())
            .take_while(|(a, b)| a == b)
            .count(),
        _ => 0,
    };
    let most = ids.windows(2).map(same).max().unwrap_or(0);
    (most + 1).max(MIN_SHOWN)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::failure::exit_of;

    fn id(first: &[u8]) -> JobId {
        let mut bytes = [7; 32];
        bytes
            .iter_mut()
            .zip(first)
            .for_each(|(to, from)| *to = *from);
        JobId(bytes)
    }

    #[test]
    fn a_beginning_that_only_one_id_has_names_it() {
        let ids = [id(&[0x12, 0x34]), id(&[0x12, 0x35]), id(&[0xab, 0xcd])];
        let find = |text: &str| text.parse::<IdArg<JobId>>().unwrap().find(ids);
        assert_eq!(find("ABCD").unwrap(), ids[2]);
        assert_eq!(find("12340707").unwrap(), ids[0]);
        assert_eq!(find(&ids[1].to_string()).unwrap(), ids[1]);
        assert_eq!(exit_of(&find("1236").unwrap_err()), Exit::NotFound);
        let several = "1234".parse::<IdArg<JobId>>().unwrap();
        let several = several.find([ids[0], id(&[0x12, 0x34, 1])]).unwrap_err();
        assert_eq!(exit_of(&several), Exit::Usage);
        assert!(several.to_string().contains(&ids[0].to_string()));
    }

    #[test]
    fn what_is_too_short_or_no_hex_is_no_id() {
        for bad in ["", "123", "12xy", &"1".repeat(65)] {
            let refused = bad.parse::<IdArg<JobId>>().unwrap_err();
            assert!(refused.contains("manyhands job list"), "{bad}: {refused}");
        }
    }

    #[test]
    fn shown_digits_tell_all_ids_of_a_list_apart() {
        let texts = |ids: &[JobId]| ids.iter().map(ToString::to_string).collect::<Vec<_>>();
        assert_eq!(distinct_digits(Vec::new()), 8);
        assert_eq!(distinct_digits(texts(&[id(&[1]), id(&[1]), id(&[2])])), 8);
        let alike = [id(&[1, 1, 1, 1, 1, 0x20]), id(&[1, 1, 1, 1, 1, 0x21])];
        assert_eq!(distinct_digits(texts(&alike)), 12);
    }
}
