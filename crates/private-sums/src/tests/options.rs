//! The rules that an owner may add, and the limit on bins that contributors keep without them.

use super::repairs::repaired;
use super::{World, form, lines, numbers, study_of, sums, with_noise};
use crate::{Plan, read_form};
use shared::ledger::fixture::sums as fixture;
use shared::sum::form::{Asked, Bins, Column, Form, Histogram, Options, Statistics, Values};
use shared::sum::{FileProblem, Question, rounded};

fn histograms(column: &str, bins: &[Option<u32>]) -> Asked {
    let histograms = bins.iter().map(|bins| Histogram {
        column: column.to_owned(),
        bins: *bins,
    });
    Asked::Statistics(Statistics {
        histograms: histograms.collect(),
        ..Statistics::default()
    })
}

fn count_by(column: &str) -> Asked {
    Asked::Statistics(Statistics {
        by: Some(column.to_owned()),
        count: true,
        ..Statistics::default()
    })
}

/// Hours of sleep and a temperature, in one row.
fn survey(exactly_one_row: bool) -> Form {
    Form {
        max_rows: 1,
        columns: vec![
            numbers("sleep", 0.0, 24.0, 1, false),
            numbers("cold", -30.0, 7.0, 0, false),
            numbers("age", 0.0, 100.0, 0, true),
        ],
        options: Options {
            exactly_one_row,
            ..Options::default()
        },
        ..form()
    }
}

#[test]
fn a_form_without_options_has_the_bytes_that_version_0_3_signs() {
    assert_eq!(
        String::from_utf8(fixture::form().encode()).unwrap(),
        r#"{"max_rows":1,"columns":[{"name":"score","values":{"numbers":{"min":0.0,"max":100.0,"decimals":0}},"optional":false}],"functions":[]}"#
    );
    assert_eq!(read_form(&study_of(&survey(true))), Ok(survey(true)));
}

#[test]
fn all_bins_and_groups_of_a_column_count_towards_the_limit() {
    let town = Column {
        name: "town".to_owned(),
        values: Values::Choices((0..101).map(|number| format!("t{number}")).collect()),
        optional: false,
    };
    let study = study_of(&Form {
        columns: vec![numbers("pay", 0.0, 6000.0, 0, true), town],
        ..form()
    });
    for (asked, count) in [
        (histograms("pay", &[Some(100)]), None),
        (histograms("pay", &[Some(120)]), Some(120)),
        (histograms("pay", &[Some(60), Some(50)]), Some(110)),
        (histograms("town", &[None]), Some(101)),
        (count_by("town"), Some(101)),
    ] {
        let plan = Plan::new(&study, asked).unwrap();
        let bins = plan.bins_above(Bins::DEFAULT_LIMIT);
        assert_eq!(bins.map(|bins| bins.count), count, "{:?}", plan.asked());
    }
}

#[test]
fn the_rules_can_limit_bins_and_groups() {
    let study = |max_bins, group_by: &[&str]| {
        let options = Options {
            max_bins: Some(max_bins),
            group_by: Some(group_by.iter().map(|name| (*name).to_owned()).collect()),
            ..Options::default()
        };
        study_of(&Form { options, ..form() })
    };
    let refusal = |study, asked| Plan::new(&study, asked).unwrap_err().to_string();
    let default = Plan::new(&study(5, &[]), histograms("age", &[None])).unwrap();
    assert_eq!(default.bins_above(0).unwrap().count, 5);
    assert_eq!(
        refusal(study(5, &[]), histograms("age", &[Some(4), Some(2)])),
        "the question has 6 bins of \"age\", and the rules allow 5"
    );
    assert!(Plan::new(&study(1, &["Ward"]), count_by("ward")).is_ok());
    assert!(refusal(study(5, &[]), count_by("ward")).contains("do not allow groups"));
    assert!(refusal(study(5, &["age"]), count_by("ward")).contains("not a column of choices"));
    assert!(refusal(study(0, &[]), count_by("ward")).contains("1 or more"));
}

#[test]
fn with_exactly_one_row_the_reports_are_the_count() {
    let asked = Asked::Statistics(sums(&["sleep", "cold"]));
    let mut world = World::new(&study_of(&survey(true)), asked);
    world.add_files([
        "sleep,cold\n24,7\n",
        "sleep,cold\n0,-30\n",
        "sleep,cold\n7.1,-2\n",
    ]);
    assert_eq!(
        lines(&world.total()),
        [
            "Count = 3",
            "Sum sleep = 31.1",
            "Mean sleep = 10.367",
            "Sum cold = -25",
            "Mean cold = -8.33"
        ]
    );
    let plan = &world.sum.plan;
    assert_eq!(
        plan.read("sleep,cold\n".into()).unwrap_err(),
        FileProblem::RowMissing
    );
    assert_eq!(
        lines(&repaired(plan, b"sleep,cold\nlong,1\n").figures),
        ["Count = 1", "Sum sleep = 12.0", "Sum cold = -12"]
    );
    let two_rows = Form {
        max_rows: 2,
        ..survey(true)
    };
    assert!(read_form(&study_of(&two_rows)).is_err());
}

#[test]
fn with_exactly_one_row_a_mean_has_a_quarter_of_the_noise() {
    let noise = |exactly_one_row, columns: &[&str]| {
        let study = with_noise(&survey(exactly_one_row));
        let plan = Plan::new(&study, Asked::Statistics(sums(columns))).unwrap();
        let figures = plan.estimate(30);
        figures
            .iter()
            .map(|figure| rounded(figure.noise))
            .collect::<Vec<_>>()
    };
    assert_eq!(noise(false, &["sleep"]), ["8", "192", "7.16"]);
    // Two noises of the scale span / epsilon have the standard deviation 2 × span / epsilon.
    assert_eq!(noise(true, &["sleep"]), ["0", "48", "1.6"]);
    // Two columns share epsilon.
    assert_eq!(
        noise(true, &["sleep", "cold"]),
        ["0", "96", "3.2", "148", "4.93"]
    );
    // The count of an optional column is not public.
    assert_eq!(noise(true, &["age"]), noise(false, &["age"]));
}

/// The margin is over six standard errors.
#[test]
fn with_exactly_one_row_the_aggregators_add_the_stated_noise() {
    let mut world = World::new(
        &with_noise(&survey(true)),
        Asked::Statistics(sums(&["sleep"])),
    );
    world.add_files(["sleep\n7\n"; 3]);
    let errors = (0..1500).map(|_| ((world.total()[1].number() - 21.0) / 48.0).powi(2));
    let variance = errors.sum::<f64>() / 1500.0;
    assert!((0.7..1.3).contains(&variance), "{variance}");
}

#[test]
fn a_collector_cannot_keep_a_total_that_the_rules_share() {
    let mut form = fixture::form();
    form.options.share_total = true;
    let study = study_of(&form);
    let private = fixture::question(&study, 1);
    let refusal = Plan::of_question(&study, &private).unwrap_err().to_string();
    assert!(refusal.contains("share each total"), "{refusal}");
    let plan = Plan::new(&study, Asked::Statistics(sums(&["score"]))).unwrap();
    let secret = plan.shared_secret(private.study_id, private.nonce).unwrap();
    let shared = Question {
        collector_hpke_key: secret.public(),
        ..private
    };
    assert!(Plan::of_question(&study, &shared).is_ok());
}
