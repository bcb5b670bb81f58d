//! Data of format 6 is still read completely, and its open work goes on. Each archive has what those
//! of format 5 have, and more. Its README lists the contents.

use super::archive::{
    assert_writes, finishes_open_work, has_results, has_rights_as_given, has_sources, job_titled,
    open_link, read, run, serve,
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
use super::format_5::{
    assert_contains, get, has_doubts, has_projects_and_devices, in_readme, recorded,
    repeats_a_rerun, settles_open_votes,
};
use std::sync::{Mutex, PoisonError};
use tests::cluster::Cluster;
use tests::command_line::{CommandLine, words};

/// Held by each server of the archive with SQLite, because all of them call the same port for
/// their fourth storage node.
static FOURTH_NODE: Mutex<()> = Mutex::new(());

const AS_READER: &str = "--token-file jobs-read.token";

/// The id in the README's list of the jobs of other keys.
fn job_of_other_key(cluster: &Cluster, title: &str) -> String {
    let readme = read(cluster, "README.md");
    let line = readme.lines().find(|line| line.ends_with(title));
    line.expect(title).split_whitespace().next().unwrap().into()
}

fn results(cluster: &Cluster, title: &str) -> String {
    format!("job results {}", job_titled(cluster, title).job_id)
}

/// A job's result, in the format of this released file.
fn written_like(cluster: &Cluster, title: &str, file: &str) -> String {
    let line = format!("{} --output new-{file}", results(cluster, title));
    let _ = run(cluster, &line).ended(0);
    read(cluster, &format!("new-{file}"))
}

fn has_verdicts(cluster: &Cluster) {
    let listed = run(cluster, &format!("job list {AS_READER}"))
        .ended(0)
        .json();
    for (job, released) in recorded(cluster, "verdicts.json").as_object().unwrap() {
        let mut jobs = listed.as_array().unwrap().iter();
        let found = jobs.find(|found| found["job_id"] == **job).expect(job);
        for field in ["level", "reason"] {
            assert_eq!(found["verdict"][field], released[field], "{found}");
        }
    }

    let stage = results(cluster, "a stage over a corrected result");
    let _ = run(cluster, &format!("{stage} --output no")).ended(7);
    let accepted = format!("{stage} --accept-doubt");
    assert_writes(cluster, &accepted, "corrected-stage.txt");
    let disproved = results(cluster, "a disproved job");
    let unchecked = format!("{disproved} --recompute 0 --output no {AS_READER}");
    let _ = run(cluster, &unchecked).ended(7);
}

fn keeps_thieves_out(cluster: &Cluster) {
    let refused = run(cluster, "job list --data stolen").ended(4).stderr;
    assert!(refused.contains("stolen"), "{refused}");
    let _ = open_link(cluster, "link-stolen.txt").ended(3);
    let job = job_of_other_key(cluster, "  a job of a stolen key");
    let as_reader = format!("job results {job} {AS_READER}");
    assert_writes(cluster, &as_reader, "stolen.json");
    let _ = run(cluster, "job list --data recovered").ended(0);

    for (token, code) in [
        ("parent", 0),
        ("parent-child", 0),
        ("leaked", 4),
        ("leaked-child", 4),
    ] {
        let list = format!("job list --data nobody --token-file {token}.token");
        let _ = run(cluster, &list).ended(code);
    }
}

fn has_typed_values(cluster: &Cluster) {
    // Its lists make it a typed table, which marks one name and each list.
    let released = read(cluster, "values-1.csv");
    let typed = released
        .replacen("list", "\"list\"", 1)
        .replace("]\"", "] \"");
    assert_eq!(
        written_like(cluster, "typed columns", "values-1.csv"),
        typed
    );

    let json = written_like(cluster, "a value stage", "values-2.json");
    assert_eq!(json, read(cluster, "values-2.json"));
}

/// Follows the project into the released folder. Returns the number of batches in it.
fn follow_campaign(cluster: &Cluster, data: &str) -> usize {
    let follow = format!("project follow moths --into campaign --once {data}");
    let _ = run(cluster, &follow).ended(0);
    let entries = std::fs::read_dir(cluster.user.home().join("campaign")).unwrap();
    let batches = entries.filter(|entry| entry.as_ref().unwrap().file_name() != ".manyhands");
    batches.count()
}

fn has_campaign(cluster: &Cluster) {
    let moths = recorded(cluster, "project-moths.json");
    assert_contains(&get(cluster, "projects/moths"), &moths);
    let corrected = results(cluster, "a corrected batch") + " --with-corrections";
    assert_writes(cluster, &corrected, "batch-2.txt");
    assert_eq!(follow_campaign(cluster, ""), 3);
}

/// Needs two volunteers.
fn finishes_campaign(cluster: &Cluster) {
    let open = job_of_other_key(cluster, "  an open batch");
    let wait = format!("job results {open} --wait --data heir");
    assert_writes(cluster, &wait, "batch-4.txt");
    assert_eq!(follow_campaign(cluster, "--data heir"), 4);
}

fn completes_handovers(cluster: &Cluster) {
    let heir = in_readme(cluster, "so an admin can undo that: ");
    let heir = heir.trim_end_matches('.');
    for offered in ["empty", "bats"] {
        let accepted = run(cluster, &format!("project accept {offered} --data heir"));
        assert_eq!(accepted.ended(0).json()["owner_key"], heir);
    }
    let undone = cluster.run_as_admin(&words("project hand-over moths --undo"));
    let submitter = cluster.submitter().submitter_key().to_string();
    assert_eq!(undone.ended(0).json()["owner_key"], submitter);
}

fn has_confirmed_version(cluster: &Cluster) {
    assert_eq!(get(cluster, "sources/same")["newest"], 2);
    let kept = get(cluster, "sources/same-kept");
    assert_eq!(kept["newest"], 1);
    assert_eq!(kept["behind"], serde_json::json!([]), "{kept}");
}

/// Needs both lab PCs, which replace the results of the refuted volunteers.
fn repairs_wrong_results(cluster: &Cluster) {
    // This read repeats the appeal for which the owner had no quota left.
    let disproved = results(cluster, "a disproved job");
    let _ = run(cluster, &format!("{disproved} --output no")).ended(7);

    for (title, group, file) in [
        ("a refuted job", "lab5", "refuted.txt"),
        ("a disproved job", "lab6", "disproved.txt"),
    ] {
        for volunteer in ["volunteer", "volunteer-2"] {
            let key = cluster.node(volunteer).unwrap().node_key;
            let add = format!("node pool add {key} {group}");
            let _ = cluster.run_as_admin(&words(&add)).ended(0);
        }
        assert_writes(cluster, &(results(cluster, title) + " --wait"), file);
    }
}

fn refuses_new_jobs_of_the_released_program(cluster: &Cluster) {
    cluster.user.file("one.js", "(n) => n");
    let submit = "job submit --program javascript@1.5.0 --common one.js --range 0..1";
    let refused = run(cluster, submit).ended(2);
    assert!(refused.stderr.contains("is too old"), "{}", refused.stderr);
}

fn opens_whole(user: CommandLine, more: &[&str]) {
    let _aggregator = user.start(&["storage", "--config", "manyhands.toml"], "aggregator.log");
    let mut cluster = serve(user, more);
    has_people(&cluster);
    has_projects_and_devices(&cluster);
    has_verdicts(&cluster);
    has_doubts(&cluster);
    has_campaign(&cluster);
    has_confirmed_version(&cluster);
    keeps_thieves_out(&cluster);
    has_typed_values(&cluster);

    finishes_long_task(&mut cluster);
    settles_open_votes(&cluster);
    has_results(&cluster, 46);
    has_results_of_new_kinds(&cluster);
    has_policies_and_priorities(&cluster);
    has_rights_as_given(&cluster, 4);
    has_rights_only_until_they_expire(&cluster);
    has_invitations(&cluster);
    has_sources(&cluster);
    finishes_private_sums(&cluster);

    cluster.add_interpreting_volunteers(&["volunteer", "bob"]);
    finishes_open_work(&cluster);
    resumes_paused_job(&cluster);
    repeats_a_rerun(&cluster);
    finishes_campaign(&cluster);
    completes_handovers(&cluster);
    repairs_wrong_results(&cluster);
    refuses_new_jobs_of_the_released_program(&cluster);
    let _ = run(&cluster, "ledger verify").ended(0);
}

#[test]
fn format_6_on_sqlite_opens_whole_and_goes_on() {
    let _port = FOURTH_NODE.lock().unwrap_or_else(PoisonError::into_inner);
    opens_whole(unpack("format-6").0, &[]);
}

#[test]
fn a_backup_of_format_6_is_restored_and_served() {
    let _port = FOURTH_NODE.lock().unwrap_or_else(PoisonError::into_inner);
    restores_backup("format-6");
}

mod postgres {
    use super::*;

    #[test]
    fn format_6_on_postgresql_opens_whole_and_goes_on() {
        let (user, home) = unpack("format-6-postgresql");
        let database = tests::postgres::restored(&home.join("manyhands.sql"));
        opens_whole(user, &["--database", &database]);
    }
}
