//! Private sums on the command line, with both aggregators in processes of their own.

mod contributors;
mod deletion;
mod guide;
mod kills;
mod refusals;
mod standing;

use serde_json::Value;
use shared::ids::SubmitterKey;
use shared::sum::Invitation;
use tests::between::Deed;
use tests::cluster::Cluster;
use tests::command_line::{CommandLine, Ran};
use tests::running::Running;
use tests::storage_nodes::StorageNodes;

/// Rules without noise. Each contributor has some scores.
pub(crate) const SCORES: &str =
    "min_contributors = 3\nmax_rows = 10\ncolumn = [{ name = 'score', min = -100, max = 100 }]\n";

/// A cluster whose only storage node, s1, is the helper.
pub(crate) fn with_helper(serve_args: &[&str]) -> (Cluster, StorageNodes) {
    let (cluster, mut nodes) = Cluster::start_with_storage(1, serve_args);
    make_helper(&cluster, &mut nodes, "s1");
    (cluster, nodes)
}

/// A cluster whose helper is never asked to verify a report, so that all reports wait.
pub(crate) fn with_silent_helper() -> (Cluster, StorageNodes) {
    let (cluster, mut nodes) = Cluster::start_with_proxy(|asked| {
        if asked.contains("/sums/verify") {
            Deed::Withheld
        } else {
            Deed::Honest
        }
    });
    make_helper(&cluster, &mut nodes, "s3");
    (cluster, nodes)
}

pub(crate) fn make_helper(cluster: &Cluster, nodes: &mut StorageNodes, name: &str) {
    nodes.restart_as_aggregator(&cluster.user, name);
    cluster.until("the storage node is a helper", |cluster| {
        let (_, helpers) = cluster.get("/api/v1/helpers")?;
        String::from_utf8_lossy(&helpers)
            .contains("key")
            .then_some(())
    });
}

/// Runs `manyhands sum` with these words as the cluster's user.
pub(crate) fn sum(cluster: &Cluster, words: &str) -> Ran {
    cluster.run(
        &["sum"]
            .into_iter()
            .chain(words.split(' '))
            .collect::<Vec<_>>(),
    )
}

/// A contributor on a machine of its own, with its table in `data.csv`.
pub(crate) struct Party {
    pub(crate) user: CommandLine,
    url: String,
    /// What follows `manyhands sum contribute`.
    words: String,
}

impl Party {
    pub(crate) fn new(cluster: &Cluster, study: &str, link: Option<&str>) -> Self {
        let (user, mut words) = (CommandLine::default(), format!("{study} --input data.csv"));
        if let Some(link) = link {
            user.file("link.txt", link);
            words += " --invitation link.txt";
        }
        Self {
            user,
            url: cluster.url(),
            words,
        }
    }

    fn invited_key(&self) -> SubmitterKey {
        let link = self.user.read_text("link.txt");
        let invitation = Invitation::parse(link.split_once('#').unwrap().1);
        invitation.unwrap().key.submitter_key()
    }

    fn args<'a>(&'a self, more: &[&'a str]) -> Vec<&'a str> {
        let mut args = vec!["sum", "contribute", "--url", &self.url];
        args.extend(self.words.split(' ').chain(more.iter().copied()));
        args
    }

    pub(crate) fn run(&self, table: &str, more: &[&str]) -> Ran {
        self.user.file("data.csv", table);
        self.user.run(&self.args(more))
    }

    /// Agrees to the open question, and does not wait until its report counts.
    pub(crate) fn starts_sending(&self, table: &str) -> Running {
        self.user.file("data.csv", table);
        self.user.start(&self.args(&["--yes"]), "contribute.log")
    }

    /// Waits until a command that writes to `standing.log` has said this.
    fn until_told(&self, cluster: &Cluster, words: &str) {
        cluster.until(words, |_| {
            self.user
                .read_text("standing.log")
                .contains(words)
                .then_some(())
        });
    }

    /// Agrees to the open question, and its report counts.
    #[track_caller]
    pub(crate) fn contributes(&self, table: &str) {
        let ran = self.run(table, &["--yes"]).ended(0);
        assert!(ran.text().contains("and it counts"), "{}", ran.text());
    }
}

/// Creates a study, and invites contributors.
pub(crate) fn create<const N: usize>(cluster: &Cluster, study: &str, rules: &str) -> [Party; N] {
    cluster.user.file("rules.toml", rules);
    let _ = sum(cluster, &format!("create {study} --rules rules.toml")).ended(0);
    let links = sum(cluster, &format!("invite {study} --count {N}"))
        .ended(0)
        .json();
    std::array::from_fn(|at| Party::new(cluster, study, links[at]["link"].as_str()))
}

/// The values of the figures of a total.
fn values(total: &Value) -> Vec<&str> {
    let figures = total["figures"].as_array().unwrap().iter();
    figures
        .map(|figure| figure["value"].as_str().unwrap())
        .collect()
}

#[track_caller]
fn assert_fails(ran: Ran, code: i32, part: &str) {
    let said = ran.ended(code).stderr;
    assert!(said.contains(part), "{said}");
}
