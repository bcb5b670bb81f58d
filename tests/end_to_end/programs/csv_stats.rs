//! csv-stats: known sums, however the table is split.

use crate::programs::job::Job;

/// The numbers 1 to 1000, also as tenths and within text, as a spreadsheet saves them: with
/// semicolons, decimal commas and CR LF.
fn table() -> String {
    let rows = (1..=1000).map(|n| format!("{n};{},{};\"number\n{n}\"\r\n", n / 10, n % 10));
    let header = std::iter::once("n;tenths;text\r\n".to_owned());
    header.chain(rows).collect()
}

#[test]
fn the_sums_are_exact_however_the_table_is_split() {
    let job = Job::of("csv-stats", &[]);
    let expected = "column\tnumbers\ttexts\tempty\tminimum\tmaximum\tsum\tmean\n\
        n\t1000\t0\t0\t1\t1000\t500500\t500.5\n\
        tenths\t1000\t0\t0\t0.1\t100\t50050\t50.05\n\
        text\t0\t1000\t0\t\t\t\t\n";
    for (split, tasks) in [("csv:1MiB", 1), ("csv:4KiB", 6), ("csv:1", 1000)] {
        let (all, result) = job.run(table().as_bytes(), split);
        assert!(all >= tasks, "{split}: {all} tasks");
        assert_eq!(String::from_utf8(result.unwrap()).unwrap(), expected);
    }
}
