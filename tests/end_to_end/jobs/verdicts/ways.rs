//! The commands and routes that serve results, and all others.

use clap::Command;
use shared::api::verdict::{Level, Reason};
use std::collections::BTreeSet;

/// What a way serves.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Subject {
    Job,
    /// The version `{version}` of the source `{source}`, which has the job's outputs.
    Version,
    /// A copy that was saved before anything was known. It cannot know more later.
    Export,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    /// It writes or passes on outputs, and takes `--recompute` and `--accept-doubt`.
    Reads,
    /// The same, but it waits while a repair is under way.
    ReadsRepaired,
    /// It passes on data without a sample, and takes `--accept-doubt`. It names only a doubt.
    Forwards,
    /// It shows the verdict and no outputs.
    Reports,
    /// The same, but it names only a doubt.
    Warns,
}

/// A command. It may create the file, folder or source `{new}`.
#[derive(Debug)]
pub(crate) struct Way {
    pub(crate) line: &'static str,
    pub(crate) subject: Subject,
    pub(crate) kind: Kind,
}

#[rustfmt::skip]
pub(crate) const WAYS: &[Way] = &[
    way(Subject::Job, Kind::Reads, "job results {job} --output {new}"),
    way(Subject::Job, Kind::Reads, "job results {job} --proof {new}"),
    way(Subject::Job, Kind::Reads, "job results --link {link} --output {new}"),
    way(Subject::Job, Kind::Reads, "job results {job} --stream"),
    way(Subject::Job, Kind::ReadsRepaired, "job results {job} --wait --output {new}"),
    way(Subject::Job, Kind::ReadsRepaired, "job results {job} --wait --stream --before-block"),
    way(Subject::Job, Kind::Reads, "job export {job} --output {new}"),
    way(Subject::Job, Kind::Reads, "source publish {new} --outputs-of {job}"),
    way(Subject::Job, Kind::ReadsRepaired, "job submit --program stage.wasm --input-from {job} --no-trial"),
    way(Subject::Job, Kind::Reads, "project follow {source} --once --into kept-{new} --run touch_{new}"),
    way(Subject::Job, Kind::Reports, "job show {job}"),
    way(Subject::Job, Kind::Reports, "job watch {job} --notices"),
    way(Subject::Job, Kind::Warns, "job watch {job}"),
    way(Subject::Job, Kind::Warns, "job list"),
    way(Subject::Version, Kind::Reads, "source result {version} --output {new}"),
    way(Subject::Version, Kind::Forwards, "source follow {source} --once --into kept-{new} --run touch_{new}"),
    way(Subject::Version, Kind::Forwards, "job submit --program stage.wasm --source {version} --no-trial"),
    way(Subject::Version, Kind::Reports, "source show {version}"),
    way(Subject::Version, Kind::Warns, "source list"),
    way(Subject::Export, Kind::Reads, "job results --from {export} --output {new}"),
    way(Subject::Export, Kind::Reports, "ledger verify --proof {proof}"),
];

/// Where the answer of a route has the verdict.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Place {
    Header,
    /// In the object with this JSON pointer.
    Body(&'static str),
    /// In the job of the stream's first event.
    Event,
    /// In the item of the list that has the job's id or the source's name.
    List,
}

/// The path in the OpenAPI document, and a query.
#[rustfmt::skip]
pub(crate) const ROUTES: &[(Subject, Place, &str, &str)] = &[
    (Subject::Job, Place::List, "jobs", ""),
    (Subject::Job, Place::List, "jobs/public", ""),
    (Subject::Job, Place::Body(""), "jobs/{id}", ""),
    (Subject::Job, Place::Body("/job"), "jobs/{id}/progress", ""),
    (Subject::Job, Place::Body(""), "jobs/{id}/doubts", ""),
    (Subject::Job, Place::Event, "jobs/{id}/feed", "?results=before_block"),
    (Subject::Job, Place::Header, "jobs/{id}/results", ""),
    (Subject::Job, Place::Header, "jobs/{id}/proof", ""),
    (Subject::Job, Place::Header, "jobs/{id}/tasks/{task}", ""),
    (Subject::Version, Place::List, "sources", ""),
    (Subject::Version, Place::Body(""), "sources/{source}", ""),
    (Subject::Version, Place::Header, "blobs/{sha256}", "?source={source}"),
];

/// It needs a program that draws, so it has a test of its own.
pub(crate) const PICTURE_ROUTE: &str = "jobs/{id}/picture";

/// Commands that serve no outputs of a job. `job share` and `job publish` show their owner the
/// first lines, as a warning about privacy. `source check` cannot repair a file of outputs, and
/// `call` prints the answer of a route. `pool` only runs commands that have a row.
const OTHER_COMMANDS: &str = "
    audit, backup, call, completions, confine, demo, doctor replay, guest, man, pool, referee,
    restore, serve, storage, toolchain,
    job cancel, job delete, job failures, job hide, job log, job pause, job priority, job publish,
    job resume, job screen, job share, job singles,
    key approve, key ask, key decline, key delete, key export, key import, key list, key quota,
    key requests, key revoke, key show, key usage,
    ledger check, ledger export, ledger policy add, ledger policy remove, ledger policy replace-key,
    ledger policy status, ledger policy withdraw, ledger show,
    node ban, node count, node hide-name, node list, node pairs, node pool add,
    node pool invitations, node pool invite, node pool list, node pool remove, node pool revoke,
    node show, node trust-room, node trust, node unban, node untrust,
    program add-python, program add, program build, program inspect, program list, program preload,
    program run, program show, program withdraw,
    project accept, project allow, project create, project delete, project edit, project hand-over,
    project hide, project list, project post, project show,
    source allow, source ask, source check, source decline, source delete, source remove,
    standing cancel, standing list, standing renew, standing show,
    sum admit, sum ask, sum close, sum contribute, sum contributors, sum create, sum helpers,
    sum invite, sum list, sum show, sum total,
    token create, token list, token revoke,
    volunteer install, volunteer join, volunteer pause, volunteer resume, volunteer status,
    volunteer uninstall";

/// Routes with `GET` that serve no outputs of a job. Those of the ledger have only their hashes.
const OTHER_ROUTES: &str = "
    /downloads/{name}, /livez, /metrics, /readyz,
    accounts/{id}, deletions/{id}, downloads, helpers, keys/{key}/reusable, keys/{key}/usage,
    operator, posting, preload, status, supply, teams/{id},
    admin/audit, admin/health, admin/history, admin/invitations, admin/keys, admin/nodes/connected,
    admin/nodes/pairs, admin/pools, admin/projects, admin/requests, admin/storage, admin/tokens,
    jobs/{id}/events, jobs/{id}/failures, jobs/{id}/inputs, jobs/{id}/link, jobs/{id}/tasks,
    jobs/{id}/tasks/{task}/log, jobs/{id}/warnings,
    ledger/blocks, ledger/blocks/{height}, ledger/certificates/{height}, ledger/checkpoint,
    ledger/entries/{index}, ledger/evidence, ledger/find, ledger/nodes/{key},
    ledger/policy, ledger/proof/{index},
    ledger/restored, ledger/tile/{path},
    nodes, nodes/{key}, nodes/{key}/jobs, orders, orders/{id},
    programs, programs/{program}, programs/{program}/volunteers,
    projects, projects/{name}, projects/{name}/card, projects/{name}/nodes/{key},
    projects/{name}/risk, receipts/{id}/{task},
    questions/{id}, questions/{id}/report, questions/{id}/shares,
    sources/{name}/access, sources/{name}/chain, sources/{name}/events, sources/{name}/jobs,
    sources/{name}/readers, sources/{name}/versions, sources/{name}/wishes,
    studies, studies/{name}, studies/{name}/contributors, studies/{name}/questions";

/// The verdict that a state should get.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Expected {
    pub(crate) level: Level,
    pub(crate) reason: Option<Reason>,
    /// A sentence of its message.
    pub(crate) words: &'static str,
    pub(crate) is_being_repaired: bool,
}

impl Expected {
    pub(crate) const AGREED: Self = Self {
        level: Level::Agreed,
        reason: None,
        words: "Agreed by volunteers. Nothing was recomputed here.",
        is_being_repaired: false,
    };

    pub(crate) const fn because(level: Level, reason: Reason) -> Self {
        Self {
            level,
            reason: Some(reason),
            words: match level {
                Level::Wrong => "Known to be wrong.",
                _ => "In doubt.",
            },
            is_being_repaired: false,
        }
    }

    pub(crate) const fn being_repaired(self) -> Self {
        Self {
            is_being_repaired: true,
            ..self
        }
    }
}

impl Way {
    pub(crate) const fn reads(&self) -> bool {
        matches!(self.kind, Kind::Reads | Kind::ReadsRepaired)
    }

    /// An export has no inputs, and the holder of a link gets none.
    pub(crate) fn can_sample(&self) -> bool {
        self.reads() && self.subject != Subject::Export && !self.line.contains("{link}")
    }
}

const fn way(subject: Subject, kind: Kind, line: &'static str) -> Way {
    Way {
        line,
        subject,
        kind,
    }
}

/// The commands without further ones below them.
fn leaves(command: &Command) -> Vec<String> {
    let below = command.get_subcommands().flat_map(|sub| {
        let name = sub.get_name();
        let further = leaves(sub).into_iter().map(|rest| format!("{name} {rest}"));
        let mut names: Vec<String> = further.collect();
        if names.is_empty() {
            names.push(name.to_owned());
        }
        names
    });
    below.collect()
}

fn listed(list: &str) -> impl Iterator<Item = String> {
    list.split(',').map(|name| name.trim().to_owned())
}

#[test]
fn every_command_has_a_row_or_is_known_to_serve_no_outputs() {
    let name = |way: &Way| way.line.split(' ').take(2).collect::<Vec<_>>().join(" ");
    let known: BTreeSet<String> = WAYS
        .iter()
        .map(name)
        .chain(listed(OTHER_COMMANDS))
        .collect();
    let all = BTreeSet::from_iter(leaves(&manyhands::command()));
    let differing: Vec<_> = all.symmetric_difference(&known).collect();
    assert!(
        differing.is_empty(),
        "update WAYS or OTHER_COMMANDS: {differing:?}"
    );
}

#[test]
fn every_route_has_a_row_or_is_known_to_serve_no_outputs() {
    let rows = ROUTES
        .iter()
        .map(|(_, _, path, _)| *path)
        .chain([PICTURE_ROUTE]);
    let known: BTreeSet<String> = rows
        .map(str::to_owned)
        .chain(listed(OTHER_ROUTES))
        .collect();
    let paths = coordinator::http::document().paths.paths.into_iter();
    let readable = paths.filter(|(_, item)| item.get.is_some());
    let all: BTreeSet<String> = readable
        .map(|(path, _)| path.replace("/api/v1/", ""))
        .collect();
    let differing: Vec<_> = all.symmetric_difference(&known).collect();
    assert!(
        differing.is_empty(),
        "update ROUTES or OTHER_ROUTES: {differing:?}"
    );
}
