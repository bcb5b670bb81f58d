//! `job submit --input-from`. `tools/guides.rs` runs the example of its guide.

use std::fs;
use tests::cluster::Cluster;
use tests::command_line::words;

fn count(cluster: &Cluster, text: &str) -> String {
    cluster.user.file("input.txt", text);
    cluster.count_words("lines:1KiB", &["--no-trial"])
}

fn read(cluster: &Cluster, file: &str) -> String {
    fs::read_to_string(cluster.user.home().join(file)).unwrap_or_default()
}

fn until_waiting(cluster: &Cluster, log: &str) {
    cluster.until("the command waits for the earlier job", |cluster| {
        let is_waiting = read(cluster, log).contains("waiting for volunteers");
        is_waiting.then_some(())
    });
}

#[track_caller]
fn assert_no_file_is_left(cluster: &Cluster) {
    let left = fs::read_dir(cluster.user.data().join("spool")).expect("a folder");
    assert_eq!(left.count(), 0);
}

#[test]
fn a_job_waits_for_earlier_jobs_and_reads_their_results_in_the_given_order() {
    let mut cluster = Cluster::start(&[]);
    let (one, two) = (count(&cluster, "a b a\n"), count(&cluster, "c\n"));
    let line = format!(
        "job submit --program grep --arg pattern=[ac] --input-from {two} --input-from {one:.12} \
         --wait --output found --url {}",
        cluster.url()
    );
    let interrupted = cluster.user.start(&words(&line), "interrupted.log");
    until_waiting(&cluster, "interrupted.log");
    interrupted.interrupt(130);
    let said = read(&cluster, "interrupted.log");
    assert!(said.contains("Nothing was submitted."), "{said}");
    assert_no_file_is_left(&cluster);

    let submitting = cluster.user.start(&words(&line), "submit.log");
    until_waiting(&cluster, "submit.log");
    cluster.add_volunteers(&["ann", "bob"]);
    let _ = submitting.until_done();
    assert_eq!(read(&cluster, "found"), "c\t1\na\t2\n");
    assert_no_file_is_left(&cluster);
}

#[test]
fn a_table_keeps_its_header_rows_and_values_and_a_reader_of_lines_gets_its_lines() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_interpreting_volunteers(&["ann", "bob"]);
    let user = &cluster.user;
    user.file("row.js", "const mapRow = (row) => row;");
    user.file("line.js", "const map = (line) => line;");
    user.file(
        "note.js",
        r#"const mapRow = () => ({ note: ' "a" or\r\nb' });"#,
    );
    let first = |options: &str| cluster.submit(&words(&format!("--no-trial --function {options}")));
    let printing = |text: &str| {
        user.file("lines.txt", text);
        first("line.js --input lines.txt")
    };
    let second = |job: &str, options: &str| {
        let line =
            format!("job submit --no-trial --input-from {job} {options} --wait --output next");
        let said = cluster.run(&words(&line)).ended(0).stderr;
        (read(&cluster, "next"), said)
    };

    let sweep = first("note.js --sweep flag=-O2");
    let (rows, _) = second(&sweep, "--function row.js");
    assert_eq!(rows.trim_end(), r#"{"flag":"-O2","note":" \"a\" or\r\nb"}"#);
    let (lines, _) = second(&sweep, "--function line.js");
    assert_eq!(lines.as_bytes(), cluster.result(&sweep));

    let objects = printing("{\"n\":1}\n{\"n\":null}\n{\"n\":3}\n");
    let (rows, said) = second(&objects, "--function row.js --split csv:count=1");
    assert_eq!(rows, "{\"n\":\"1\"}\n{\"n\":\"\"}\n{\"n\":\"3\"}\n");
    assert!(said.contains("3 rows. Its columns: n"), "{said}");

    let counts = count(&cluster, "a b total total\n");
    user.file("counts.csv", "word,count\nc,2\na,1\nb,1\n");
    let (stats, _) = second(&counts, "--program csv-stats");
    let expected = String::from_utf8(cluster.local("csv-stats", "counts.csv")).unwrap();
    assert_eq!(stats.lines().last(), expected.lines().last());

    let arrays = printing("[\"town\"]\n[\"Ulm\"]\n");
    let (rows, _) = second(&arrays, "--function row.js --header-row 1");
    assert_eq!(rows, "{\"town\":\"Ulm\"}\n");
    let line = format!("job submit --input-from {objects} --function row.js --header-row 2");
    let said = cluster.run(&words(&line)).ended(2).stderr;
    assert!(said.contains("have names already"), "{said}");

    let only_words = printing("town\tside\nUlm\tsouth\n");
    for earlier in [&arrays, &only_words] {
        let line = format!("job submit --input-from {earlier} --function row.js");
        let said = cluster.run(&words(&line)).ended(2).stderr;
        assert!(said.contains("add --header-row 0"), "{said}");
    }
    let (rows, _) = second(&only_words, "--function row.js --header-row 1");
    assert_eq!(rows, "{\"town\":\"Ulm\",\"side\":\"south\"}\n");
    let (rows, _) = second(&arrays, "--function row.js --header-row 0");
    assert_eq!(rows, "{\"column 1\":\"town\"}\n{\"column 1\":\"Ulm\"}\n");

    let rain = printing("town\train\nUlm\t3\nRom\t25\n");
    let (rows, said) = second(&rain, "--function row.js");
    assert!(rows.starts_with(r#"{"town":"Ulm","rain":"3"}"#), "{rows}");
    assert!(!said.contains("Warning"), "{said}");
    user.file("twice.js", "const mapRow = (row) => row.rain + row.rain;");
    let line = format!("job submit --input-from {rain} --function twice.js");
    let said = cluster.run(&words(&line)).ended(2).stderr;
    assert!(said.contains("Use mapValue"), "{said}");
}

#[test]
fn mistakes_are_reported_before_the_wait_and_a_job_without_a_result_is_no_input() {
    let cluster = Cluster::start(&[]);
    let (waiting, cancelled) = (count(&cluster, "a\n"), count(&cluster, "b\n"));
    let _ = cluster.run(&["job", "cancel", &cancelled]).ended(0);
    let unknown = format!("wordcount --input-from {}", "7".repeat(64));
    for (earlier, options, code, part) in [
        (&waiting, "wordcount --arg colour=red", 2, "colour"),
        (&waiting, "primes", 2, "computes a range"),
        (&waiting, "wordcount --chunk 5", 2, "cannot be used with"),
        (&waiting, "wordcount --standing", 2, "cannot be used with"),
        (&waiting, unknown.as_str(), 3, "--input-from 7777"),
        (&waiting, "wordcount --key other.key", 3, "--input-from"),
        (&cancelled, "wordcount", 1, "nothing was submitted"),
    ] {
        let line = format!("job submit --input-from {earlier} --program {options}");
        let said = cluster.run(&words(&line)).ended(code).stderr;
        assert!(said.contains(part), "{options}: {said}");
    }
    let listed = cluster.run(&["job", "list"]).ended(0).json();
    assert_eq!(listed.as_array().map(Vec::len), Some(2));
    assert_no_file_is_left(&cluster);
}
