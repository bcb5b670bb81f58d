//! `sum admit`, `sum invite` and `sum contributors`: who may contribute to a study.

use super::record::{read_map, write_map};
use super::{MAX_LISTED, named_question, words};
use crate::console::Console;
use crate::coordinator_args::CoordinatorArgs;
use crate::failure::usage;
use crate::print::{plain, table, time};
use crate::short_id::IdArg;
use anyhow::Result;
use clap::Args;
use serde_json::json;
use shared::api::sums::{Contributor, QuestionState};
use shared::crypto::PublicKey as _;
use shared::ids::{QuestionId, StudyId, SubmitterKey};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

pub(super) const ADMIT_EXAMPLES: &str = "Examples:\n  \
    manyhands sum admit wards KEY KEY\n  \
    manyhands sum admit wards KEY --take-back\n\n\
    Contributors can print their key with: manyhands key show";
pub(super) const INVITE_EXAMPLES: &str = "Examples:\n  \
    manyhands sum invite wards --count 30 > links.tsv\n  \
    manyhands sum invite wards --label North --label South --label 'St Mary'";

#[derive(Debug, Args)]
pub(crate) struct AdmitArgs {
    /// Name of the study
    #[arg(value_parser = super::name)]
    study: String,
    /// Key of a contributor: 64 hex digits
    #[arg(required = true, value_name = "KEY")]
    keys: Vec<SubmitterKey>,
    /// Remove these contributors; reports that they have already sent still count
    #[arg(long)]
    take_back: bool,
    /// Your own label for the contributor, one for each key; it stays on this machine
    #[arg(long, value_name = "NAME", conflicts_with = "take_back")]
    label: Vec<String>,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl AdmitArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        if let Some(key) = self.keys.iter().find(|key| !key.is_acceptable()) {
            return Err(usage(format!("{key} is not a key; is a digit wrong?")));
        }
        if !self.label.is_empty() && self.label.len() != self.keys.len() {
            return Err(usage("give one --label for each key, or none"));
        }
        let session = self.coordinator.connect_to_post(console).await?;
        let (client, name) = (&session.client, &self.study);
        if self.take_back {
            client.remove_contributors(name, &self.keys).await?;
        } else {
            let study = client.study(name, None).await?.rules;
            client.admit(&study, &self.keys).await?;
            Labels::read(&self.coordinator.data_directory()?, study.id())?
                .add(&self.keys, &self.label)?;
        }
        let admitted = client.study(name, None).await?.view.admitted;
        session
            .print
            .show(&json!({ "study": name, "admitted": admitted }), || {
                format!("Admitted keys of {name}: {admitted}")
            })
    }
}

#[derive(Debug, Args)]
pub(crate) struct InviteArgs {
    /// Name of the study
    #[arg(value_parser = super::name)]
    study: String,
    /// Number of links
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=100_000))]
    count: u32,
    /// Create one link for this contributor; can be repeated. The name stays on this machine
    #[arg(long, value_name = "NAME", conflicts_with = "count")]
    label: Vec<String>,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl InviteArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect_to_post(console).await?;
        let (client, name) = (&session.client, &self.study);
        let study = client.study(name, None).await?.rules;
        let mut labels = Labels::read(&self.coordinator.data_directory()?, study.id())?;
        let count = self.count.max(u32::try_from(self.label.len())?);
        let invitations = client.invite(&study, count).await?;
        let url = client
            .status()
            .addresses
            .first()
            .cloned()
            .unwrap_or_else(|| client.address().text());
        let keys: Vec<_> = (invitations.iter())
            .map(|invitation| invitation.key.submitter_key())
            .collect();
        let links = (invitations.iter().zip(&keys).enumerate())
            .map(|(at, (invitation, key))| (invitation.link(&url, name), key, self.label.get(at)));
        let value: Vec<_> = links
            .clone()
            .map(|(link, key, label)| json!({ "link": link, "key": key, "label": label }))
            .collect();
        let text = || {
            let rows = links.map(|(link, key, label)| match label {
                Some(label) => format!("{}\t{key}\t{}", plain(&link), plain(label)),
                None => format!("{}\t{key}", plain(&link)),
            });
            rows.collect::<Vec<_>>().join("\n")
        };
        session.print.show(&value, text)?;
        console.say("Give each link to one contributor. It is a secret, counts once for each question, and is not shown again. To revoke a link, use the key beside it: manyhands sum admit --take-back");
        labels.add(&keys, &self.label)
    }
}

#[derive(Debug, Args)]
pub(crate) struct ContributorsArgs {
    /// Name of the study
    #[arg(value_parser = super::name)]
    study: String,
    /// Show who has answered this question [default: the newest open one]
    #[arg(long, value_name = "ID")]
    question: Option<IdArg<QuestionId>>,
    #[command(flatten)]
    coordinator: CoordinatorArgs,
}

impl ContributorsArgs {
    pub(super) async fn run(&self, console: &Console) -> Result<()> {
        let session = self.coordinator.connect_to_post(console).await?;
        let (client, name) = (&session.client, &self.study);
        let study = client.study(name, None).await?.rules;
        let question = if let Some(id) = &self.question {
            Some(named_question(&session, name, id).await?)
        } else {
            let unfinished = client.questions(name, true, MAX_LISTED).await?;
            (unfinished.into_iter()).find(|view| view.state == QuestionState::Open)
        };
        let question = question.map(|view| view.id);
        let contributors = client.contributors(name, question).await?;
        let labels = Labels::read(&self.coordinator.data_directory()?, study.id())?;
        let value = contributors.iter().map(|one| {
            json!({
                "key": one.key,
                "admitted_at_ms": one.admitted_at_ms,
                "label": labels.of(one.key),
                "answered": one.answered,
            })
        });
        let row = |one: &Contributor| {
            let mut row = vec![one.key.to_string(), time(one.admitted_at_ms)];
            if let Some(has_answered) = one.answered {
                row.push(if has_answered { "yes" } else { "no" }.to_owned());
            }
            row.push(plain(labels.of(one.key).unwrap_or_default()));
            row
        };
        let answered = question.map(|id| format!("ANSWERED {}", words::short(id)));
        let mut head = vec!["KEY", "ADMITTED (UTC)"];
        head.extend(answered.as_deref());
        head.push("LABEL");
        session.print.show(&value.collect::<Vec<_>>(), || {
            table(&head, contributors.iter().map(row))
        })
    }
}

/// The names that an owner has given to the contributors of a study. They stay in the owner's data
/// directory: no server needs to know whose key is whose.
#[derive(Debug)]
struct Labels {
    path: PathBuf,
    labels: BTreeMap<SubmitterKey, String>,
}

impl Labels {
    fn read(data: &Path, study: StudyId) -> Result<Self> {
        let path = data.join("sums").join(format!("{study}.labels.json"));
        Ok(Self {
            labels: read_map(&path)?,
            path,
        })
    }

    fn of(&self, key: SubmitterKey) -> Option<&str> {
        self.labels.get(&key).map(String::as_str)
    }

    /// Gives the first label to the first key, and so on.
    fn add(&mut self, keys: &[SubmitterKey], labels: &[String]) -> Result<()> {
        if labels.is_empty() {
            return Ok(());
        }
        let new = keys.iter().copied().zip(labels.iter().cloned());
        self.labels.extend(new);
        write_map(&self.path, &self.labels)
    }
}
