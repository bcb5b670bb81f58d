//! Readers of a published result get that of the newest data and the present function, or a warning.

mod random;

use shared::api::sources::SourceView;
use shared::source::Reach;
use tests::cluster::Cluster;
use tests::command_line::Ran;

const SUM: &str = "const reduce = lines => lines.reduce((sum, line) => sum + Number(line), 0);";
const MAX: &str = "const reduce = lines => Math.max(0, ...lines);";

fn start() -> Cluster {
    // Blocks need not wait for more entries.
    let mut cluster = Cluster::start(&["--block-timeout", "20"]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    cluster.until_results_are_shared();
    cluster
}

/// Runs a command that prints for people.
fn run(cluster: &Cluster, line: &str) -> Ran {
    let line = format!("{line} --url {}", cluster.url());
    let args: Vec<&str> = line.split(' ').collect();
    cluster.user.run(&args).ended(0)
}

/// Publishes the next version of `data`.
fn publish(cluster: &Cluster, text: &str) {
    cluster.user.file("data.txt", text);
    let _ = run(
        cluster,
        "source publish data --input data.txt --split lines:12",
    );
}

fn submit_function(cluster: &Cluster, code: &str, options: &str) -> Ran {
    cluster.user.file("function.js", code);
    let job = "job submit --function function.js --engine wasmi --standing";
    run(cluster, &format!("{job} {options}"))
}

pub(super) fn until_current(cluster: &Cluster, name: &str) -> SourceView {
    cluster.until(&format!("{name} is up to date"), |cluster| {
        let (_, body) = cluster.get(&format!("/api/v1/sources/{name}"))?;
        let view: SourceView = serde_json::from_slice(&body).ok()?;
        view.behind.as_ref()?.is_empty().then_some(view)
    })
}

/// The result, once it is up to date.
fn current(cluster: &Cluster, name: &str) -> String {
    until_current(cluster, name);
    let ran = run(cluster, &format!("source result {name} --engine wasmi"));
    assert!(!ran.stderr.contains("behind"), "{ran:?}");
    ran.text().to_owned()
}

#[test]
fn a_new_reduce_function_gives_its_own_result_and_takes_over() {
    let cluster = start();
    publish(&cluster, "2\n4\n9\n");
    let submit = |reduce: &str| {
        let code = format!("const map = line => line; {reduce}");
        submit_function(&cluster, &code, "--source data --publish answer")
    };
    let old = submit(SUM);
    assert_eq!(current(&cluster, "answer"), "15\n");
    let new = submit(MAX);
    let advice = format!("standing cancel {}", old.text().trim());
    assert!(new.stderr.contains(&advice), "{new:?}");
    assert_eq!(current(&cluster, "answer"), "9\n");
}

#[test]
fn nothing_is_a_result_and_a_blocked_step_is_named_through_the_chain() {
    let cluster = start();
    publish(&cluster, "pump ALARM\n");
    let grep = "job submit --standing --program grep --arg pattern=ALARM";
    let first = run(&cluster, &format!("{grep} --source data --publish alarms"));
    assert_eq!(current(&cluster, "alarms"), "pump ALARM\n");
    let count = format!("{grep} --arg count=true --source alarms --publish total");
    let _ = run(&cluster, &count);
    assert_eq!(current(&cluster, "total"), "1\n");

    publish(&cluster, &"fan ALARM\n".repeat(7));
    cluster.until("the first step is blocked", |cluster| {
        cluster.standing_job(first.text().trim())?.problem
    });
    let mark = "behind data@2, through alarms@1";
    for command in [
        "source result total",
        "source show total",
        "source show total --tree",
        "source follow total --into total --once",
        "job submit --program wordcount --source total",
    ] {
        let ran = run(&cluster, command);
        let said = format!("{}{}", ran.text(), ran.stderr);
        assert!(
            said.contains(mark) && said.contains("has 7 chunks"),
            "{said}"
        );
    }
    let told = cluster.run(&["source", "result", "total"]).ended(0).json();
    assert_eq!(told["behind"][0]["newest"]["version"], 2);
    assert_eq!(told["behind"][0]["order"]["state"], "blocked");
    let _ = run(&cluster, "source result total --output total.xlsx");
    let workbook = cluster.user.read("total.xlsx");
    let printed = run(&cluster, "source result total");
    assert_eq!(tests::spreadsheet::rows(&workbook), [printed.text().trim()]);

    for text in ["pump fine\n", ""] {
        publish(&cluster, text);
        assert_eq!(current(&cluster, "alarms"), "");
        assert_eq!(current(&cluster, "total"), "0\n");
    }
    let _ = run(&cluster, "source follow data --into copy --once");
    let copy = std::fs::read(cluster.user.home().join("copy/4/data"));
    assert_eq!(copy.unwrap(), b"");
    let _ = run(&cluster, "source check data --input copy/4/data");
    let _ = run(&cluster, "ledger verify");
}

#[test]
fn a_renewed_standing_job_leaves_a_source_closed_and_its_versions_kept() {
    let cluster = start();
    publish(&cluster, "one two\n");
    let job = "job submit --standing --program wordcount --source data";
    let posted = run(
        &cluster,
        &format!("{job} --publish words --everybody --keep 1"),
    );
    let id = posted.text().trim();
    let own_key = until_current(&cluster, "words").owner_key;
    let close = format!("source publish words --input data.txt --keep all --readers {own_key}");
    assert!(run(&cluster, &close).stderr.contains(id));
    publish(&cluster, "three\n");
    cluster.until("it stops", |cluster| cluster.standing_job(id)?.problem);
    let _ = run(&cluster, &format!("standing renew {id}"));
    let words = until_current(&cluster, "words");
    assert_eq!((words.first_kept, words.newest), (1, 3));
    assert_eq!(words.version.reach, Reach::Readers);
}

#[test]
fn a_job_over_lines_does_not_run_over_data_that_is_now_cut_as_a_table() {
    let cluster = start();
    publish(&cluster, "name\nann\n");
    let _ = submit_function(&cluster, "line => line", "--source data --publish lines");
    let _ = run(
        &cluster,
        "job submit --standing --program wordcount --source data --publish words",
    );
    let jobs = ["lines", "words"].map(|name| until_current(&cluster, name).written_by);
    let _ = run(
        &cluster,
        "source publish data --input data.txt --split csv:1MiB",
    );
    for id in jobs.map(|id| id.unwrap().to_string()) {
        let problem = cluster.until("it stops", |cluster| cluster.standing_job(&id)?.problem);
        assert!(problem.to_string().contains("is cut as csv"), "{problem}");
    }
    let words = jobs[1].unwrap().to_string();
    let refused = cluster.run(&["standing", "renew", &words]).ended(2).stderr;
    assert!(refused.contains("csv:"), "{refused}");
}
