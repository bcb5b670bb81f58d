//! Data of format 5 is still read completely, and its open work goes on. Each archive has what those
//! of format 4 have, and more. Its README lists the contents.

use super::archive::{
    assert_writes, finishes_open_work, has_results, has_rights_as_given, has_sources, job_titled,
    read, run, serve,
};
use super::data::unpack;
use super::format_3::{
    finishes_private_sums, has_people, has_results_of_new_kinds, restores_backup,
    resumes_paused_job,
};
use super::format_4::{
    finishes_long_task, has_invitations, has_policies_and_priorities,
    has_rights_only_until_they_expire,
};
use serde_json::Value;
use std::sync::{Mutex, PoisonError};
use tests::cluster::{Cluster, get_with};
use tests::command_line::{CommandLine, words};

/// Held by each server of the archive with SQLite, because all of them call the same port for
/// their fourth storage node.
static FOURTH_NODE: Mutex<()> = Mutex::new(());

pub(super) fn get(cluster: &Cluster, path: &str) -> Value {
    let (status, body) = cluster.get(&format!("/api/v1/{path}")).unwrap();
    assert_eq!(status, 200, "{path}");
    serde_json::from_slice(&body).unwrap()
}

pub(super) fn recorded(cluster: &Cluster, file: &str) -> Value {
    serde_json::from_str(&read(cluster, file)).unwrap()
}

/// Checks that an answer has everything that the release has answered. It may have more fields.
#[track_caller]
pub(super) fn assert_contains(found: &Value, released: &Value) {
    match (found, released) {
        (Value::Object(found), Value::Object(released)) => {
            for (name, value) in released {
                assert_contains(found.get(name).expect(name), value);
            }
        }
        (Value::Array(found), Value::Array(released)) => {
            assert_eq!(found.len(), released.len(), "{found:?}");
            for (found, released) in found.iter().zip(released) {
                assert_contains(found, released);
            }
        }
        _ => assert_eq!(found, released),
    }
}

/// The word that follows `before` in the archive's README.
pub(super) fn in_readme(cluster: &Cluster, before: &str) -> String {
    let readme = read(cluster, "README.md");
    let (_, rest) = readme.split_once(before).expect(before);
    rest.split_whitespace().next().unwrap().to_owned()
}

pub(super) fn has_projects_and_devices(cluster: &Cluster) {
    let owls = recorded(cluster, "project-owls.json");
    assert_contains(&get(cluster, "projects/owls"), &owls);
    assert_eq!(get(cluster, "projects/empty")["open_jobs"], 0);
    for gone in ["hidden", "deleted"] {
        let _ = run(cluster, &format!("project show {gone}")).ended(3);
    }
    let taken = "project create deleted --title T --purpose P --data reader";
    let _ = run(cluster, taken).ended(5);
    let published = get(cluster, "jobs/public?project=owls&published=true");
    for title in ["a picture", "a published result"] {
        assert!(published.to_string().contains(title), "{published}");
    }

    let account = format!("accounts/{}", in_readme(cluster, "/api/v1/accounts/"));
    assert_contains(&get(cluster, &account), &recorded(cluster, "account.json"));
    assert!(get(cluster, "preload").to_string().contains("primes"));
}

pub(super) fn has_doubts(cluster: &Cluster) {
    let admin = read(cluster, "coordinator/admin.token");
    let admin = format!("Authorization: Bearer {}", admin.trim());
    let host = format!("Host: {}", cluster.address());
    for (job, released) in recorded(cluster, "doubts.json").as_object().unwrap() {
        let path = format!("/api/v1/jobs/{job}/doubts");
        let (status, body) = get_with(cluster.address(), &path, &[&host, &admin]).unwrap();
        assert_eq!(status, 200, "{path}");
        let found: Value = serde_json::from_slice(&body).unwrap();
        assert_contains(&found["items"], &released["items"]);
    }
    let results = |title| {
        format!(
            "job results {} --recompute 0",
            job_titled(cluster, title).job_id
        )
    };
    let wrong = format!("{} --output no", results("a known-wrong job"));
    let _ = run(cluster, &wrong).ended(7);
    let doubted = format!("{} --output written", results("a job in doubt"));
    let _ = run(cluster, &doubted).ended(7);
    let anyway = format!("{doubted} --accept-doubt");
    let doubted = run(cluster, &anyway).ended(0).json();
    assert_eq!(
        (&doubted["verified"], &doubted["in_doubt"]),
        (&false.into(), &4.into())
    );
    assert_eq!(read(cluster, "written"), read(cluster, "doubted.txt"));
    for offline in [
        "ledger verify --proof repaired.proof --policy policy.txt",
        "doctor replay events.log",
    ] {
        let _ = cluster.user.run(&words(offline)).ended(0);
    }
}

/// A migration has taken this from the audit log.
fn knows_who_has_created_its_tokens(cluster: &Cluster) {
    let tokens = cluster.run_as_admin(&words("token list")).ended(0).json();
    let [admin, reader] = tokens.as_array().unwrap().as_slice() else {
        panic!("{tokens}");
    };
    assert!(admin["created_by"].is_null() && admin["revoked_at_ms"].is_null());
    assert_eq!(reader["created_by"], admin["id"]);
}

/// Needs lab-pc-2, which confirms the lone votes and checks the results in doubt.
pub(super) fn settles_open_votes(cluster: &Cluster) {
    let open = job_titled(cluster, "an open job").job_id;
    assert_writes(cluster, &format!("job results {open} --wait"), "open.json");
    let key = cluster.node("volunteer-2").unwrap().node_key;
    let add = format!("node pool add {key} lab4");
    let _ = cluster.run_as_admin(&words(&add)).ended(0);
    let doubted = job_titled(cluster, "a job in doubt").job_id;
    let results = format!("job results {doubted} --wait --recompute 0 --output written");
    cluster.until("the job in doubt is verified", |cluster| {
        (run(cluster, &results).ended(0).json()["verified"] == true).then_some(())
    });
}

pub(super) fn repeats_a_rerun(cluster: &Cluster) {
    let submit = "job submit --function inputs/hungry.js --range 0..4 --chunk 1 --no-trial --wait";
    let more = ["--title", "an automatic rerun", "--output", "written"];
    let again = cluster.run(&[&words(submit)[..], &more].concat()).ended(0);
    assert_eq!(
        read(cluster, "written"),
        read(cluster, "rerun.txt"),
        "{again:?}"
    );
}

/// The release has written the note into the audit log too.
fn erases_a_released_note(cluster: &Cluster) {
    let key = in_readme(cluster, "until 2027-01-04: ");
    let audit = || cluster.run_as_admin(&["audit"]).ended(0).text().to_owned();
    assert!(audit().contains(&format!("{key} days=1 former-guest")));
    let _ = cluster.run_as_admin(&["key", "delete", &key, "--yes"]);
    assert!(audit().contains(&format!("{key} days=1\"")));
    assert!(!audit().contains("former-guest"));
}

fn opens_whole(user: CommandLine, more: &[&str]) {
    let _aggregator = user.start(&["storage", "--config", "manyhands.toml"], "aggregator.log");
    let mut cluster = serve(user, more);
    has_people(&cluster);
    has_projects_and_devices(&cluster);
    has_doubts(&cluster);
    knows_who_has_created_its_tokens(&cluster);
    finishes_long_task(&mut cluster);
    settles_open_votes(&cluster);
    has_results(&cluster, 35);
    has_results_of_new_kinds(&cluster);
    has_policies_and_priorities(&cluster);
    has_rights_as_given(&cluster, 3);
    has_rights_only_until_they_expire(&cluster);
    has_invitations(&cluster);
    has_sources(&cluster);
    finishes_private_sums(&cluster);
    cluster.add_interpreting_volunteers(&["volunteer", "bob"]);
    finishes_open_work(&cluster);
    resumes_paused_job(&cluster);
    repeats_a_rerun(&cluster);
    erases_a_released_note(&cluster);
    let _ = run(&cluster, "ledger verify").ended(0);
}

#[test]
fn format_5_on_sqlite_opens_whole_and_goes_on() {
    let _port = FOURTH_NODE.lock().unwrap_or_else(PoisonError::into_inner);
    opens_whole(unpack("format-5").0, &[]);
}

#[test]
fn a_backup_of_format_5_is_restored_and_served() {
    let _port = FOURTH_NODE.lock().unwrap_or_else(PoisonError::into_inner);
    restores_backup("format-5");
}

mod postgres {
    use super::*;

    #[test]
    fn format_5_on_postgresql_opens_whole_and_goes_on() {
        let (user, home) = unpack("format-5-postgresql");
        let database = tests::postgres::restored(&home.join("manyhands.sql"));
        opens_whole(user, &["--database", &database]);
    }
}
