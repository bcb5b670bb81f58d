//! The examples of docs/private-sums.md, with its files.

use super::{create, sum, with_helper};
use std::fmt::Write as _;
use std::path::Path;
use tests::command_line::CommandLine;
use tests::files::{files_with, files_with_bytes};
use tests::verifier::by_python;

/// The block that follows these words of the guide.
fn block_after(words: &str) -> String {
    let guide = std::fs::read_to_string(tests::workspace().join("docs/private-sums.md")).unwrap();
    let block = guide
        .split_once(words)
        .unwrap()
        .1
        .split("```")
        .nth(1)
        .unwrap();
    block.split_once('\n').unwrap().1.to_owned()
}

/// Searches all files for the marked name, and for a sum of stays: as text, and with its count of
/// rows as the two numbers of a report (SUMS.md section 2).
fn assert_nowhere(folder: &Path, rows: u128, tenths: u128) {
    assert!(!files_with(folder, "Stays in our wards").is_empty());
    let numbers = [rows * 3650, tenths].map(u128::to_le_bytes).concat();
    let mut found = files_with(folder, &format!("{}.{}", tenths / 10, tenths % 10));
    // Five characters can be anywhere among random bytes, but not in a log.
    found.retain(|file| file.extension().is_some_and(|ending| ending == "log"));
    found.extend(files_with(folder, "MARKED-NAME"));
    found.extend(files_with_bytes(folder, &numbers));
    assert!(found.is_empty(), "{found:?}");
}

#[test]
fn three_clinics_get_their_total_and_no_server_has_their_data() {
    let (cluster, _nodes) = with_helper(&[]);
    let [first, second, third] = create(&cluster, "wards", &block_after("`wards.toml`:"));
    let _ = sum(&cluster, "ask wards --mean stay --by ward --purpose Beds").ended(0);

    let table = block_after("`patients.csv`:");
    let shown = first.run(&table, &["--dry-run"]).ended(0);
    for part in [
        "Who asks",
        "Beds",
        "Together they can see every report",
        "15.5",
    ] {
        assert!(shown.stderr.contains(part), "{}", shown.stderr);
    }
    assert_eq!(shown.text(), "Nothing was sent.\n");
    first.contributes(&table);
    second.contributes(
        "\u{feff}Patients in May;;\r\nName;Ward;Stay\r\nMARKED-NAME;Surgery;7,3\r\n;;\r\n",
    );
    third.contributes("stay\tward\n3.5\tchildren\n0\tchildren\n6\tchildren\n");

    let url = cluster.url();
    let total = cluster
        .user
        .run(&["sum", "total", "wards", "--wait", "--url", &url])
        .ended(0);
    assert_eq!(
        total.text().trim_end(),
        block_after("--output stays.csv").trim_end()
    );

    let _ = sum(&cluster, "total wards --output stays.csv").ended(0);
    let home = cluster.user.home();
    let saved = std::fs::read_to_string(home.join("stays.csv")).unwrap();
    assert!(saved.contains("surgery,sum,stay,,22.8,"), "{saved}");
    let _ = sum(&cluster, "total wards --output stays.xlsx").ended(0);
    let rows = tests::spreadsheet::rows(&std::fs::read(home.join("stays.xlsx")).unwrap());
    assert_eq!(rows[2], "'surgery'|'sum'|'stay'||22.8|0|730000");

    // The owner's home has the files and logs of both servers. They are searched while the
    // aggregators have one report, and when they have made the total.
    let kept = || [&cluster.user, &first.user].map(CommandLine::kept_ledger_size);
    let kept_before = kept();
    let _ = sum(&cluster, "ask wards --mean stay").ended(0);
    first.contributes("name,stay\nMARKED-NAME,287.3\n");
    assert_nowhere(home, 1, 2873);
    second.contributes("stay\n10\n");
    third.contributes("stay\n5.5\n");
    assert_eq!(
        super::values(&sum(&cluster, "total wards --wait").ended(0).json())[1],
        "302.8"
    );
    assert_nowhere(home, 1, 2873);
    assert_nowhere(home, 3, 3028);
    for (now, before) in kept().into_iter().zip(kept_before) {
        assert!(
            now > before,
            "asker and contributor save the newer checkpoint"
        );
    }

    let kinds: Vec<String> = cluster.entries().map(|entry| entry.kind).collect();
    for (kind, count) in [("Study", 1), ("Question", 2), ("Total", 2)] {
        assert_eq!(
            kinds.iter().filter(|found| *found == kind).count(),
            count,
            "{kind}"
        );
    }
    let _ = cluster.run(&["ledger", "verify"]).ended(0);
    let _ = cluster.run(&["ledger", "export", "exported"]).ended(0);
    let _ = by_python(&[home.join("exported").to_str().unwrap()]).ended(0);
}

/// Solves least squares for rows of `[1, area, age, price]` by Gauss-Jordan elimination.
fn least_squares(rows: &[[f64; 4]]) -> [f64; 3] {
    let product = |one: usize, other: usize| rows.iter().map(|row| row[one] * row[other]).sum();
    let mut equations: [[f64; 4]; 3] =
        std::array::from_fn(|one| std::array::from_fn(|other| product(one, other)));
    for at in 0..3 {
        let pivot = equations[at].map(|value| value / equations[at][at]);
        equations = equations
            .map(|row| std::array::from_fn(|column| row[column] - row[at] * pivot[column]));
        equations[at] = pivot;
    }
    equations.map(|row| row[3])
}

#[test]
fn the_regression_over_three_tables_is_that_of_the_joined_table_on_postgresql() {
    let (cluster, _nodes) = with_helper(&["--database", &tests::postgres::new_database()]);
    cluster
        .user
        .file("regression.js", block_after("`regression.js`:"));
    let parties: [_; 3] = create(&cluster, "prices", &block_after("`prices.toml`:"));
    super::assert_fails(
        sum(&cluster, "ask prices --count"),
        2,
        "only its own functions",
    );
    let _ = sum(&cluster, "ask prices --function regression").ended(0);

    let flat = |number: u32| {
        let (area, age) = (
            f64::from(200 + number * 7919 % 1500) / 10.0,
            f64::from(number * 31 % 90) - 5.0,
        );
        let price = 140.0 + 3.2 * area - 1.4 * age + f64::from(number * 104_729 % 4001) / 100.0;
        [1.0, area, age, (price * 100.0).round() / 100.0]
    };
    let joined: Vec<[f64; 4]> = (0..250).map(flat).collect();
    for (party, rows) in parties.iter().zip(joined.chunks(100)) {
        let mut table = "price,area,age\n".to_owned();
        for [_, area, age, price] in rows {
            writeln!(table, "{price},{area},{age}").unwrap();
        }
        party.contributes(&table);
    }
    let total = sum(&cluster, "total prices --wait").ended(0).json();
    let [base, area, age] = least_squares(&joined);
    assert!(area > 3.0 && age < -1.0);
    assert_eq!(
        total["result"],
        format!("base {base:.6}\narea {area:.6}\nage {age:.6}\n")
    );
}
