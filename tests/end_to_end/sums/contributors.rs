//! What contributors are told, refuse and may read, and what the owner sees of them.

use super::{Party, SCORES, assert_fails, create, sum, values, with_helper, with_silent_helper};
use tests::spreadsheet;

#[test]
fn a_question_with_many_bins_needs_the_permission_of_each_contributor() {
    let (cluster, _nodes) = with_helper(&[]);
    let rules = format!("epsilon = 1000\nbudget = 1000\n{SCORES}");
    let [ann] = create(&cluster, "scores", &rules);
    let asked = sum(&cluster, "ask scores --histogram score:4000").ended(0);
    let warning = "has 201 bins of \"score\". Contributors' machines refuse more than 100";
    assert!(asked.stderr.contains(warning), "{}", asked.stderr);

    let table = "score\n7\n";
    assert_fails(ann.run(table, &["--yes"]), 2, "add --max-bins 201");
    let standing = ann.user.start(&ann.args(&["--standing"]), "standing.log");
    ann.until_told(&cluster, "add --max-bins 201");
    drop(standing);

    let told = ann
        .run(table, &["--yes", "--max-bins", "201"])
        .ended(0)
        .stderr;
    for part in [
        "in up to 4000 bins",
        "shares: 201",
        "not shown: 200",
        "NOISE",
    ] {
        assert!(told.contains(part), "{told}");
    }
    let lines: Vec<&str> = told.lines().rev().collect();
    assert!(
        lines.len() < 25 && lines[1].contains("almost no noise"),
        "{told}"
    );
}

#[test]
fn the_owner_sees_whom_to_remind_and_those_who_have_answered_read_a_shared_total() {
    let (cluster, _nodes) = with_helper(&[]);
    let rules = format!("share_total = true\nmax_bins = 20\n{SCORES}");
    let [ann, bob] = create(&cluster, "scores", &rules);
    let links = sum(&cluster, "invite scores --label North --label South#2")
        .ended(0)
        .json();
    let [north, south] =
        [0, 1].map(|at| Party::new(&cluster, "scores", links[at]["link"].as_str()));
    assert_fails(
        sum(&cluster, "ask scores --histogram score:50"),
        2,
        "the rules allow 20",
    );
    let _ = sum(&cluster, "ask scores --sum score").ended(0);

    // Without --url, the commands go to the address in the link.
    let with_link = |party: &Party, words: &str| {
        let words = format!("sum {words} --invitation link.txt --json");
        party.user.run(&words.split(' ').collect::<Vec<_>>())
    };
    north.user.file("data.csv", "score\n");
    let sent = with_link(&north, "contribute scores --input data.csv --yes").ended(0);
    for part in [
        "Note: the table has no rows",
        "the coordinator can read them too",
    ] {
        assert!(sent.stderr.contains(part), "{}", sent.stderr);
    }
    ann.contributes("score\n5\n");
    let sheets = [
        ("Old", &["'score'", "9"][..]),
        ("New", &["'score'", "-2"][..]),
    ];
    bob.user.file("book.xlsx", spreadsheet::workbook(&sheets));
    let from_book = "contribute scores --input book.xlsx --sheet New --yes";
    let with_comma = with_link(&bob, &format!("{from_book} --decimal-mark comma"));
    assert_fails(with_comma, 2, "leave out --decimal-mark comma");
    let _ = with_link(&bob, from_book).ended(0);
    let from_text = south.run("score\n1\n", &["--sheet", "New", "--yes"]);
    assert_fails(from_text, 2, "--sheet needs an .xlsx file");
    let listed = sum(&cluster, "contributors scores").ended(0).json();
    let silent = listed
        .as_array()
        .unwrap()
        .iter()
        .filter(|one| one["answered"] != true);
    assert_eq!(
        silent.map(|one| &one["label"]).collect::<Vec<_>>(),
        ["South#2"]
    );

    let _ = sum(&cluster, "close scores").ended(0);
    for total in [
        sum(&cluster, "total scores"),
        with_link(&north, "total scores"),
    ] {
        assert_eq!(values(&total.ended(0).json()), ["2", "3", "1.50"]);
    }
    assert_fails(with_link(&south, "total scores"), 4, "whose reports count");
}

#[test]
fn waiting_reports_are_shown_and_closing_without_a_total_discards_them() {
    let (cluster, _nodes) = with_silent_helper();
    let parties: [_; 2] = create(&cluster, "scores", &SCORES.replace("= 3", "= 2"));
    let _ = sum(&cluster, "ask scores --count").ended(0);
    let _sending = parties
        .each_ref()
        .map(|party| party.starts_sending("score\n1\n"));
    cluster.until("both reports wait", |cluster| {
        let shown = sum(cluster, "show scores").ended(0).json();
        (shown["questions"][0]["waiting"] == 2).then_some(())
    });
    assert_fails(sum(&cluster, "close scores"), 5, "it has 0 (and 2 waiting)");
    let closed = sum(&cluster, "close scores --without-total")
        .ended(0)
        .json();
    assert_eq!(
        (&closed["state"], &closed["waiting"]),
        (&"too_few".into(), &0.into())
    );
}
