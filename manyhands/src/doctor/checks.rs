//! Judges a coordinator's disk, clock, quorum, ledger, database, blobs, certificate, backups,
//! referee and keys.

use super::probe::Probe;
use crate::print::{size, time};
use indicatif::HumanDuration;
use platform::remote::address::Address;
use serde::Serialize;
use shared::api::health::{DiskHealth, Health};
use shared::api::storage::{StorageNodeView, StorageView};
use shared::ids::{DAY_MS, UnixMs};
use shared::text::plural::counted;
use std::time::Duration;

/// Difference between two clocks from which on it is reported, well before signatures are refused.
const MAX_SKEW_MS: u64 = 30_000;
const CERTIFICATE_WARNING_DAYS: u64 = 14;
/// With daily backups, one may be late or missed without a warning.
const BACKUP_WARNING_DAYS: u64 = 2;
/// A storage node may be so many blocks behind while the ledger grows.
const MAX_BEHIND: u64 = 100;

const RENEW: &str = "Renew it, then send SIGHUP to the coordinator or reload the proxy.";

/// What the coordinator has said, and what this machine has seen of it.
#[derive(Debug)]
pub(super) struct Observed {
    pub(super) health: Health,
    pub(super) now: UnixMs,
    /// Where other machines reach it.
    pub(super) public: Option<Address>,
    /// What clients find there.
    pub(super) shown: Probe,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Severity {
    Ok,
    Warning,
    Failed,
}

#[derive(Debug, Serialize)]
pub(super) struct Finding {
    pub(super) check: &'static str,
    pub(super) verdict: Severity,
    pub(super) found: String,
    /// What to do, unless all is well.
    pub(super) advice: Option<&'static str>,
}

/// A verdict, what was found, and the advice if that is a fault.
type Judged = (Severity, String, &'static str);

fn ok(found: impl Into<String>) -> Judged {
    (Severity::Ok, found.into(), "")
}

/// The only finding while the coordinator answers 503.
pub(super) const fn unavailable(cause: String) -> Finding {
    Finding {
        check: "store",
        verdict: Severity::Failed,
        found: cause,
        advice: Some(
            "Check the database and its disk, and that this coordinator leads or follows. Then run this again.",
        ),
    }
}

/// The only finding while no client accepts the certificate.
pub(super) fn expired() -> Finding {
    Finding {
        check: "certificate",
        verdict: Severity::Failed,
        found: "it has expired".to_owned(),
        advice: Some(RENEW),
    }
}

pub(super) fn all(observed: &Observed) -> Vec<Finding> {
    let health = &observed.health;
    let mut disks: Vec<Judged> = health.disks.iter().map(disk).collect();
    if disks.is_empty() {
        disks.push(ok("no data is on the coordinator's disks"));
    }
    let checks = [
        ("disk", disks),
        ("clock", clocks(observed)),
        ("quorum", quorum(health.storage.as_ref())),
        ("ledger", vec![ledger(health)]),
        ("store", stores(health)),
        ("data", vec![lost_data(health)]),
        ("certificate", vec![certificate(observed)]),
        ("backup", vec![backup(health)]),
        ("referee", vec![referee(health)]),
        ("keys", keys(health)),
    ];
    let findings = checks.into_iter().flat_map(|(check, all)| {
        all.into_iter()
            .map(move |(verdict, found, advice)| Finding {
                check,
                verdict,
                found,
                advice: (verdict != Severity::Ok).then_some(advice),
            })
    });
    findings.collect()
}

fn disk(disk: &DiskHealth) -> Judged {
    let verdict = match disk.free_bytes {
        free if free <= disk.reserve_bytes => Severity::Failed,
        free if free / 2 <= disk.reserve_bytes => Severity::Warning,
        _ => Severity::Ok,
    };
    let found = format!(
        "{}: {} of {} are free; uploads stop at {}",
        disk.folder,
        size(disk.free_bytes),
        size(disk.size_bytes),
        size(disk.reserve_bytes)
    );
    let advice = "Enlarge the disk, or find what fills it with `manyhands key list --all` and use `job delete` and `key quota`.";
    (verdict, found, advice)
}

fn clocks(Observed { health, now, .. }: &Observed) -> Vec<Judged> {
    let own = health.clock_ms.0;
    let nodes = health.clocks.iter().map(|node| {
        let name = format!("storage node {}", node.name);
        (name, node.ahead_ms.unsigned_abs())
    });
    let others = nodes.chain([("this machine".to_owned(), own.abs_diff(now.0))]);
    let apart = others.filter(|(_, ms)| *ms > MAX_SKEW_MS);
    let faults = apart.map(|(name, ms)| {
        let found = format!("the coordinator and {name} are {} s apart", ms / 1000);
        let advice =
            "Set both clocks by NTP: servers refuse signatures with a time far from theirs.";
        (Severity::Failed, found, advice)
    });
    let mut faults: Vec<Judged> = faults.collect();
    // The coordinator cannot tell a stop from a clock that was set forward.
    let lag_ms = health.clock_ms.since(health.trusted_time_ms);
    let lag = format!(
        "jobs and data expire as if it were {}",
        time(health.trusted_time_ms)
    );
    if lag_ms > DAY_MS {
        let found = format!(
            "the coordinator was stopped for days, or its clock has jumped to {}; {lag}",
            time(health.clock_ms)
        );
        let advice = "If that time is wrong, correct its clock. If it is right, this ends by itself within a day.";
        faults.push((Severity::Warning, found, advice));
    }
    if faults.is_empty() {
        let mut found = format!("all agree on {} UTC", time(health.clock_ms));
        if lag_ms > MAX_SKEW_MS {
            found = format!("{found}; for a day after a stop or a change of the clock, {lag}");
        }
        faults.push(ok(found));
    }
    faults
}

fn quorum(storage: Option<&StorageView>) -> Vec<Judged> {
    let Some(storage) = storage else {
        let found = "the storage nodes are unknown while the database is unavailable".to_owned();
        return vec![(Severity::Failed, found, "Fix the database first.")];
    };
    let works = |node: &&StorageNodeView| node.blocks.is_some() && !node.wiped;
    let working = storage.nodes.iter().filter(works).count();
    let (all, needed) = (storage.nodes.len(), storage.policy.threshold);
    let verdict = if working < needed as usize {
        Severity::Failed
    } else {
        Severity::Ok
    };
    let found = format!("{working} of {all} storage nodes work; {needed} are needed");
    let advice = "No result is recorded now. Bring the storage nodes below back.";
    let nodes = storage.nodes.iter().filter_map(|node| {
        let (fault, advice) = match node.blocks {
            None => (
                format!(
                    "does not answer: {}",
                    node.error.as_deref().unwrap_or("no reason")
                ),
                if node.url.is_some() {
                    "Start it, and check its address, its disk and its log."
                } else {
                    "Put its keys back and restart, or replace it: `manyhands ledger policy add embedded`, then `ledger policy remove NAME`."
                },
            ),
            Some(_) if node.wiped => (
                "has lost its database".to_owned(),
                "Keep the others running: it recovers from them.",
            ),
            Some(blocks) if storage.blocks.saturating_sub(blocks) > MAX_BEHIND => (
                format!("has {blocks} of {} blocks", storage.blocks),
                "If it does not catch up, read its log.",
            ),
            Some(_) => return None,
        };
        let found = format!("storage node {} {fault}", node.name);
        Some((Severity::Warning, found, advice))
    });
    [(verdict, found, advice)]
        .into_iter()
        .chain(nodes)
        .collect()
}

fn ledger(health: &Health) -> Judged {
    let Some(seconds) = health.ledger_stalled_seconds else {
        if health.restore_undeclared {
            return (
                Severity::Warning,
                "it continues from a backup or a copy, and that is not declared".to_owned(),
                "Clients that saw later entries refuse this ledger. Start the coordinator once with --declare-restored REASON. That does not affect clients that have lost nothing.",
            );
        }
        return ok("it is not stalled");
    };
    (
        Severity::Failed,
        format!("entries wait, and no block was stored for {seconds} s"),
        "No job can start or finish. Fix the other faults here first; the coordinator's log says why a storage node does not take its block.",
    )
}

fn referee(health: &Health) -> Judged {
    if let Some(error) = &health.referee_error {
        return (
            Severity::Failed,
            format!("it cannot sign: {error}"),
            "Liars can outvote honest volunteers now. Put the key back and restart, or run `manyhands ledger policy replace-key referee`.",
        );
    }
    if health.jobs_behind_referee == 0 {
        return ok("it keeps up with all disputes");
    }
    (
        Severity::Warning,
        format!(
            "it cannot keep up with the disputes of {}",
            counted(health.jobs_behind_referee, "job")
        ),
        "Many volunteers give wrong answers. Raise --referee-cores if this machine has more. If they return with new keys, restrict joining: raise --join-work, or lower --max-per-network.",
    )
}

fn keys(health: &Health) -> Vec<Judged> {
    let faults = health.missing_keys.iter().map(|key| {
        let (verdict, advice) = if key.is_replaced {
            (
                Severity::Warning,
                "Put it back from a backup and restart. Built-in programs and new storage nodes need the leader's former keys.",
            )
        } else {
            (
                Severity::Failed,
                "Put it back from a backup before the coordinator restarts.",
            )
        };
        (verdict, key.error.clone(), advice)
    });
    faults.collect()
}

fn lost_data(health: &Health) -> Judged {
    if health.lost.is_empty() {
        return ok("none is known to be lost");
    }
    let names = health.lost.iter();
    let names: Vec<String> = names
        .map(|one| format!("{} {}", one.kind, one.name))
        .collect();
    (
        Severity::Failed,
        format!("lost for {}", names.join(", ")),
        "Copy the blobs back from a backup, or run the jobs and publish the data again. Otherwise delete them with `manyhands job delete` and `source delete`.",
    )
}

fn stores(health: &Health) -> Vec<Judged> {
    let mut found = vec![match &health.database_error {
        None => ok("the database takes writes"),
        Some(error) => (
            Severity::Failed,
            error.clone(),
            "Check the database and its disk. The coordinator then resumes automatically.",
        ),
    }];
    let unowned = &health.unowned_blob_stores;
    found.extend(super::ownership::judge(unowned));
    found.push(match (&health.blob_store, &health.blob_store_error) {
        (None, _) => ok("blobs are in the database"),
        (Some(place), None) if !unowned.is_empty() => ok(format!("the blob store {place} answers")),
        (Some(place), None) => ok(format!("the blob store {place} takes writes")),
        (Some(place), Some(error)) => (
            Severity::Failed,
            format!("{place}: {error}"),
            "Check the store, --s3-endpoint and --s3-credentials. The coordinator's log has the store's answer.",
        ),
    });
    if health.damaged_blobs > 0 {
        found.push((
            Severity::Warning,
            format!(
                "damaged blobs that are not repaired yet: {}",
                health.damaged_blobs
            ),
            "The log names them. They are repaired once the blob store and all storage nodes work.",
        ));
    }
    found
}

fn certificate(observed: &Observed) -> Judged {
    let shown = match observed.shown {
        Probe::Certificate(end) => Some(end),
        Probe::Expired => return (Severity::Failed, expired().found, RENEW),
        Probe::Unavailable(_) | Probe::Nothing => None,
    };
    let ends = [shown, observed.health.certificate_end_ms];
    let Some(end) = ends.into_iter().flatten().min() else {
        return match &observed.public {
            Some(public) if public.is_tls() => (
                Severity::Warning,
                format!("that of {} cannot be read from here", public.text()),
                "Check the proxy. Give --ca for a certificate of your own.",
            ),
            Some(public) if public.is_exposed() => (
                Severity::Warning,
                format!("there is none, and other machines reach {}", public.text()),
                "Serve https, with --tls-cert and --tls-key or behind a proxy.",
            ),
            _ => ok("none is needed on this machine"),
        };
    };
    let verdict = match end.0.checked_sub(observed.now.0) {
        None => Severity::Failed,
        Some(left) if left < CERTIFICATE_WARNING_DAYS * DAY_MS => Severity::Warning,
        Some(_) => Severity::Ok,
    };
    (verdict, format!("valid until {} UTC", time(end)), RENEW)
}

/// Never fails: the operator may save the disk in another way.
fn backup(health: &Health) -> Judged {
    let advice = "Run `manyhands backup` every day. If systemd should do that, read `journalctl -u manyhands-backup`.";
    let Some(last) = health.last_backup else {
        let found = "none is recorded in the coordinator's data directory".to_owned();
        return (Severity::Warning, found, advice);
    };
    let age_ms = health.clock_ms.since(last.made_at_ms);
    let lacking = match (last.lacks_database, last.lacks_blobs) {
        (false, false) => "",
        (true, false) => "; save the database separately",
        (false, true) => "; save the blob store separately",
        (true, true) => "; save the database and the blob store separately",
    };
    let found = format!(
        "the last one is {} old, from {} UTC{lacking}",
        HumanDuration(Duration::from_millis(age_ms)),
        time(last.made_at_ms)
    );
    let verdict = if age_ms > BACKUP_WARNING_DAYS * DAY_MS {
        Severity::Warning
    } else {
        Severity::Ok
    };
    (verdict, found, advice)
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::api::health::{LastBackup, NodeClock};
    use shared::api::storage::PolicyView;
    use shared::ids::{AckKey, Digest};

    const NOW: UnixMs = UnixMs(1_800_000_000_000);

    fn backup_of(age_ms: u64) -> LastBackup {
        LastBackup {
            made_at_ms: UnixMs(NOW.0 - age_ms),
            lacks_database: false,
            lacks_blobs: false,
        }
    }

    fn healthy() -> Observed {
        let node = |name: &str| StorageNodeView {
            name: name.to_owned(),
            ack_key: AckKey([0; 32]),
            url: None,
            blocks: Some(500),
            wiped: false,
            error: None,
        };
        let storage = StorageView {
            policy: PolicyView {
                version: 0,
                sha256: Digest::NONE,
                threshold: 2,
                leader_key: None,
                referee_key: None,
            },
            policy_zero_sha256: Digest::NONE,
            blocks: 500,
            nodes: ["s1", "s2", "s3"].map(node).into(),
            proposal: None,
        };
        let health = Health {
            disks: vec![DiskHealth {
                folder: "/data".to_owned(),
                free_bytes: 50,
                size_bytes: 100,
                reserve_bytes: 5,
            }],
            database_error: None,
            blob_store: Some("s3://b/".to_owned()),
            blob_store_error: None,
            unowned_blob_stores: Vec::new(),
            damaged_blobs: 0,
            lost: Vec::new(),
            ledger_stalled_seconds: None,
            restore_undeclared: false,
            jobs_behind_referee: 0,
            referee_error: None,
            missing_keys: Vec::new(),
            clock_ms: NOW,
            trusted_time_ms: NOW,
            clocks: Vec::new(),
            storage: Some(storage),
            public_url: None,
            certificate_end_ms: Some(NOW.plus(90 * DAY_MS)),
            records_backups: true,
            last_backup: Some(backup_of(DAY_MS)),
        };
        Observed {
            health,
            now: NOW,
            public: None,
            shown: Probe::Nothing,
        }
    }

    /// The faults that are found after `change`. Each has advice.
    fn faults(change: impl FnOnce(&mut Observed)) -> String {
        let mut observed = healthy();
        change(&mut observed);
        let findings = all(&observed).into_iter();
        let faults = findings.filter(|one| one.advice.is_some_and(|advice| !advice.is_empty()));
        let faults = faults.map(|one| format!("{} {:?}", one.check, one.verdict));
        faults.collect::<Vec<_>>().join(", ")
    }

    #[test]
    fn each_fault_is_found_by_its_check_alone() {
        assert_eq!(faults(|_| ()), "");
        assert_eq!(
            faults(|it| it.health.disks[0].free_bytes = 10),
            "disk Warning"
        );
        assert_eq!(
            faults(|it| it.health.disks[0].free_bytes = 5),
            "disk Failed"
        );
        assert_eq!(faults(|it| it.now = NOW.plus(60_000)), "clock Failed");
        let name = "s1".to_owned();
        let behind = NodeClock {
            name,
            ahead_ms: -60_000,
        };
        assert_eq!(faults(|it| it.health.clocks.push(behind)), "clock Failed");
        assert_eq!(
            faults(|it| it.health.trusted_time_ms = UnixMs(1)),
            "clock Warning"
        );
        assert_eq!(
            faults(|it| it.health.trusted_time_ms = UnixMs(NOW.0 - 180_000)),
            "",
            "after a stop for maintenance"
        );
        let away = || Some("away".to_owned());
        assert_eq!(
            faults(|it| it.health.database_error = away()),
            "store Failed"
        );
        assert_eq!(
            faults(|it| it.health.blob_store_error = away()),
            "store Failed"
        );
        assert_eq!(faults(|it| it.health.damaged_blobs = 1), "store Warning");
        assert_eq!(
            faults(|it| it.health.jobs_behind_referee = 1),
            "referee Warning"
        );
        assert_eq!(
            faults(|it| it.health.ledger_stalled_seconds = Some(30)),
            "ledger Failed"
        );
        for url in ["http://192.168.1.5", "https://hands.example.org"] {
            let without = |it: &mut Observed| {
                (it.public, it.health.certificate_end_ms) = (url.parse().ok(), None);
            };
            assert_eq!(faults(without), "certificate Warning");
        }
        let soon = Probe::Certificate(NOW.plus(DAY_MS));
        assert_eq!(faults(|it| it.shown = soon), "certificate Warning");
        let past = Some(UnixMs(1));
        assert_eq!(
            faults(|it| it.health.certificate_end_ms = past),
            "certificate Failed"
        );
    }

    #[test]
    fn a_backup_has_its_age_and_a_missing_or_old_one_is_a_warning() {
        let mut health = healthy().health;
        health.last_backup = Some(LastBackup {
            lacks_database: true,
            ..backup_of(5 * 3_600_000)
        });
        let (verdict, found, _) = backup(&health);
        assert_eq!(verdict, Severity::Ok);
        assert!(found.starts_with("the last one is 5 hours old"), "{found}");
        assert!(found.ends_with("save the database separately"), "{found}");
        for last in [None, Some(backup_of(2 * DAY_MS + 1))] {
            assert_eq!(faults(|it| it.health.last_backup = last), "backup Warning");
        }
    }

    #[test]
    fn the_quorum_fails_only_when_too_few_storage_nodes_work() {
        let with = |change: fn(&mut [StorageNodeView])| {
            faults(|it| change(&mut it.health.storage.as_mut().unwrap().nodes))
        };
        assert_eq!(with(|nodes| nodes[0].blocks = None), "quorum Warning");
        assert_eq!(with(|nodes| nodes[0].blocks = Some(9)), "quorum Warning");
        assert_eq!(
            with(|nodes| (nodes[0].blocks, nodes[1].wiped) = (None, true)),
            "quorum Failed, quorum Warning, quorum Warning"
        );
    }
}
