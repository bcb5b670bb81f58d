//! What a submitter signs for each kind of job. Results are reused only while these bytes stay the
//! same, so a change of the snapshot must be deliberate.

use shared::job::read_job;
use std::fmt::Write as _;
use tests::cluster::Cluster;
use tests::command_line::words;

const JOBS: [&str; 13] = [
    "--program wordcount --input lines.txt --split lines:4 --trust 5 --referee",
    "--program mandelbrot --range 0..32 --chunk 8 --arg width=48 --arg height=32 --fresh",
    "--program csv-stats --input table.csv --limit wall=1h",
    "--program wordcount --input lines.txt --keep-files --common table.csv",
    "--program javascript --input table.csv --common rows.js",
    "--function lines.js --input table.csv --seed 7",
    "--function rows.js --input table.csv",
    "--function values.js --input lines.txt",
    "--function values.js --input table.csv --column-type kg=text",
    "--function values.js --input table.csv --files lines.txt",
    "--function values.js --range 1..9 --files lines.txt",
    "--function values.js --sweep n=1..4 --sweep kind=a,b",
    "--function values.js --source table",
];

#[test]
fn each_kind_of_job_keeps_its_signed_bytes() {
    let cluster = Cluster::start(&[]);
    let user = &cluster.user;
    user.file("lines.txt", "one\ntwo\nthree\n");
    user.file("table.csv", "item,kg\nsalt,1.5\ntea,2\n");
    user.file("lines.js", "line => line");
    user.file("rows.js", "const mapRow = (row) => row.item;");
    user.file("values.js", "const mapValue = (value) => value;");
    cluster.until_results_are_shared();
    let publish = "source publish table --input table.csv --split csv:1MiB";
    let _ = cluster.run(&words(publish)).ended(0);

    // The other fields depend on the key, on chance, or on the version of the program.
    let mut signed = String::new();
    for options in JOBS {
        let id = cluster.submit(&words(&format!("--no-trial {options}")));
        let job = read_job(&cluster.job(&id).job).unwrap();
        let args = String::from_utf8(job.args.join(&b' ')).unwrap();
        writeln!(
            signed,
            "{options}\n  args {args}\n  tasks {} {}\n  common {}, files {}\n  seed {}\n  \
             trust {}, {:?}, referee {}, {:?}, deadline {}\n  {:?}",
            job.task_count,
            job.input_root,
            job.common_sha256,
            job.files,
            job.seed,
            job.trust,
            job.policy,
            job.referee_allowed,
            job.reuse,
            job.deadline_ms.0,
            job.limits,
        )
        .unwrap();
    }
    insta::assert_snapshot!("jobs", signed);
}
