//! The whole way in memory: files, reports, both aggregators and the total.

mod options;
mod repairs;

use crate::aggregator::{Aggregate, Aggregator, Rejection, Secrets, ShareError, Verified};
use crate::encryption::HpkeSecret;
use crate::vdaf::{HELPER, LEADER};
use crate::{
    FunctionRun, Measurement, OutgoingReport, Plan, PrivateSum, Step, TotalError, check_new_study,
    read_form,
};
use shared::api::sums::TotalShares;
use shared::ids::Digest;
use shared::ledger::fixture::sums::{question, signed_study, study};
use shared::ledger::fixture::{ack_key, chain, node, submitter};
use shared::sum::form::{Asked, Column, Form, Function, Histogram, Range, Statistics, Values};
use shared::sum::{
    Admission, Epsilon, Figure, FileNote, OpenQuestion, Question, Signed, Study, Total, rounded,
};

fn numbers(name: &str, min: f64, max: f64, decimals: u8, optional: bool) -> Column {
    Column {
        name: name.to_owned(),
        values: Values::Numbers(Range { min, max, decimals }),
        optional,
    }
}

fn form() -> Form {
    let ward = Column {
        name: "ward".to_owned(),
        values: Values::Choices(vec!["a".to_owned(), "b".to_owned()]),
        optional: false,
    };
    Form {
        max_rows: 10,
        columns: vec![
            ward,
            numbers("change", -20.0, 50.5, 1, false),
            numbers("age", 0.0, 100.0, 0, true),
        ],
        functions: vec![Function {
            name: "squares".to_owned(),
            script: "const mapRow = (row) => ({ n: 1 });".to_owned(),
            numbers: vec!["n".to_owned(), "xx".to_owned()],
            range: Range {
                min: -10.0,
                max: 1000.0,
                decimals: 2,
            },
        }],
        ..Form::default()
    }
}

fn study_of(form: &Form) -> Study {
    let functions = form.functions.iter().map(Function::program);
    Study {
        programs: functions.chain([Statistics::program()]).collect(),
        form: form.encode(),
        ..study()
    }
}

/// Epsilon is 1.
fn with_noise(form: &Form) -> Study {
    Study {
        epsilon: Epsilon(1000),
        budget: Epsilon(1000),
        ..study_of(form)
    }
}

fn sums(columns: &[&str]) -> Statistics {
    Statistics {
        sums: columns.iter().map(|name| (*name).to_owned()).collect(),
        ..Statistics::default()
    }
}

fn collector() -> HpkeSecret {
    HpkeSecret::derive(&[3; 32])
}

struct World {
    sum: PrivateSum,
    aggregators: [Aggregator; 2],
    aggregates: [Aggregate; 2],
}

impl World {
    fn new(study: &Study, asked: Asked) -> Self {
        let (program, args) = Plan::new(study, asked).unwrap().program_and_args();
        let asked = Question {
            program,
            args,
            collector_hpke_key: collector().public(),
            ..question(study, 1)
        };
        let asked = Signed::sign(asked, chain(), &submitter());
        let helper = Secrets {
            hpke_seed: [2; 32],
            verify_key: [4; 32],
        };
        let (opening, verify_key) = helper
            .open(
                chain(),
                asked.id(),
                HpkeSecret::derive(&[1; 32]).public(),
                &ack_key(3),
            )
            .unwrap();
        let leader = Secrets::of_leader([1; 32], &opening, &verify_key).unwrap();
        let sum = PrivateSum::new(
            chain(),
            signed_study(study),
            OpenQuestion::new(asked, opening).unwrap(),
        )
        .unwrap();
        Self {
            aggregators: [leader, helper].map(|secrets| Aggregator::new(sum.clone(), &secrets)),
            aggregates: [sum.empty_aggregate(), sum.empty_aggregate()],
            sum,
        }
    }

    fn of_change() -> Self {
        Self::new(&study_of(&form()), Asked::Statistics(sums(&["change"])))
    }

    fn measure(&self, file: &str) -> Measurement {
        match self.sum.plan.read(file.into()).unwrap() {
            Step::Measured(measurement) => measurement,
            Step::Run(_) => panic!("a function"),
        }
    }

    fn report(&self, contributor: u8, measurement: &Measurement) -> OutgoingReport {
        self.sum
            .report(
                measurement,
                node(contributor).submitter_key(),
                [contributor; 16],
            )
            .unwrap()
    }

    fn admission(&self, contributor: u8) -> Vec<u8> {
        let admission = Admission {
            study_id: self.sum.study.id(),
            contributor_key: node(contributor).submitter_key(),
            owner_key: submitter().submitter_key(),
        };
        Signed::sign(admission, chain(), &submitter())
            .bytes()
            .to_vec()
    }

    fn verify(&self, contributor: u8, report: &OutgoingReport) -> Result<[Verified; 2], Rejection> {
        let [leader, helper] = &self.aggregators;
        let waiting = leader.receive(&body(contributor, report), self.admission(contributor))?;
        let (of_helper, message) = helper.verify(&waiting.for_helper)?;
        Ok([leader.finish(&waiting, &message)?, of_helper])
    }

    fn add(&mut self, contributor: u8, measurement: &Measurement) {
        let verified = self
            .verify(contributor, &self.report(contributor, measurement))
            .unwrap();
        for (at, verified) in verified.into_iter().enumerate() {
            self.aggregates[at] = self.aggregators[at]
                .add(&self.aggregates[at], &[verified])
                .unwrap();
        }
    }

    fn add_files(&mut self, files: [&str; 3]) {
        for (contributor, file) in (1..).zip(files) {
            self.add(contributor, &self.measure(file));
        }
    }

    fn share(&self, aggregator: u8) -> Result<Vec<u8>, ShareError> {
        self.aggregators[usize::from(aggregator)]
            .total_share(aggregator, &self.aggregates[usize::from(aggregator)])
    }

    fn close(&self) -> (Signed<Total>, TotalShares) {
        let shares = TotalShares {
            leader: self.share(LEADER).unwrap(),
            helper: self.share(HELPER).unwrap(),
        };
        let total = Total {
            question_id: self.sum.open.id(),
            reports: self.aggregates[1].reports,
            checksum: self.aggregates[1].checksum,
            leader_share_sha256: Digest::of(&shares.leader),
            helper_share_sha256: Digest::of(&shares.helper),
            helper_key: ack_key(3).ack_key(),
        };
        (Signed::sign(total, chain(), &ack_key(3)), shares)
    }

    fn total(&self) -> Vec<Figure> {
        let (total, shares) = self.close();
        self.sum.open_total(&collector(), &total, &shares).unwrap()
    }
}

fn body(contributor: u8, report: &OutgoingReport) -> Vec<u8> {
    report.body(Signed::sign(report.report.clone(), chain(), &node(contributor)).bytes())
}

fn lines(figures: &[Figure]) -> Vec<String> {
    let line = |figure: &Figure| {
        let Figure {
            group,
            statistic,
            column,
            bin,
            value,
            ..
        } = figure.clone();
        let words = [group, Some(format!("{statistic:?}")), Some(column), bin]
            .into_iter()
            .flatten();
        format!(
            "{} = {value}",
            words
                .filter(|word| !word.is_empty())
                .collect::<Vec<_>>()
                .join(" ")
        )
    };
    figures.iter().map(line).collect()
}

#[test]
fn counts_sums_means_and_histograms_by_group_are_those_of_the_joined_table() {
    let asked = Statistics {
        by: Some("Ward".to_owned()),
        histograms: vec![Histogram {
            column: "age".to_owned(),
            bins: Some(2),
        }],
        ..sums(&["change", "age"])
    };
    let mut world = World::new(&study_of(&form()), Asked::Statistics(asked));
    world.add_files([
        "ward,change,age\na,-20,49\na,-0.1,\n",
        "ward;age;change\na;50;3,3\n",
        "ward,change,age\na,50.5,100\n",
    ]);
    let expected = [
        "a Count = 4",
        "a Sum change = 33.7",
        "a Mean change = 8.425",
        "a Count age = 3",
        "a Sum age = 199",
        "a Mean age = 66.33",
        "a Histogram age [0, 50) = 1",
        "a Histogram age [50, 100] = 2",
        "a Histogram age = 1",
        "b Count = 0",
        "b Sum change = 0.0",
        "b Mean change = ",
    ];
    assert_eq!(lines(&world.total())[..12], expected);
}

#[test]
fn a_contributor_sees_each_number_that_would_leave() {
    let measurement = World::of_change().measure("change\n-7.5\n1\n");
    assert_eq!(
        lines(&measurement.figures),
        ["Count = 2", "Sum change = -6.5"]
    );
    assert_eq!(measurement.numbers.len(), measurement.figures.len());
}

#[test]
fn the_largest_honest_file_is_within_the_bound() {
    let asked = Statistics {
        histograms: vec![Histogram {
            column: "ward".to_owned(),
            bins: None,
        }],
        ..sums(&["change", "age"])
    };
    let mut world = World::new(&study_of(&form()), Asked::Statistics(asked));
    let file = format!("ward,change,age\n{}", "b,50.5,100\n".repeat(10));
    world.add_files([&file, &file, &file]);
    assert_eq!(lines(&world.total())[1], "Sum change = 1515.0");
}

#[test]
fn a_liar_moves_a_sum_from_its_lowest_true_value_to_the_bound() {
    let form = Form {
        max_rows: 1,
        columns: vec![numbers("change", -50.0, 50.0, 0, false)],
        ..form()
    };
    let plan = Plan::new(&study_of(&form), Asked::Statistics(sums(&["change"]))).unwrap();
    assert_eq!(plan.estimate(3)[1].max_shift, Some(250.0));
}

#[test]
fn a_function_gets_a_row_of_empty_cells_too() {
    let form = Form {
        columns: vec![numbers("age", 0.0, 99.0, 0, true)],
        ..form()
    };
    let plan = Plan::new(&study_of(&form), Asked::Function("squares".to_owned())).unwrap();
    let Ok(Step::Run(run)) = plan.read("name,age\nAnn,\n".into()) else {
        panic!("no run")
    };
    assert_eq!(run.input, b"\"age\",\"(row)\"\n\"\",\"(row)\"\n");
}

#[test]
fn few_values_get_a_bin_each() {
    let form = Form {
        columns: vec![numbers("stars", 1.0, 5.0, 0, false)],
        ..form()
    };
    let asked = Statistics {
        histograms: vec![Histogram {
            column: "stars".to_owned(),
            bins: None,
        }],
        ..Statistics::default()
    };
    let figures = World::new(&study_of(&form), Asked::Statistics(asked))
        .measure("stars\n5\n4\n5\n")
        .figures;
    let bins: Vec<String> = figures
        .into_iter()
        .map(|figure| format!("{}:{}", figure.bin.unwrap(), figure.value))
        .collect();
    assert_eq!(bins, ["1:0", "2:0", "3:0", "4:1", "5:2"]);
}

#[test]
fn the_numbers_of_a_function_are_added_up_then_rounded_and_checked() {
    let mut world = World::new(&study_of(&form()), Asked::Function("squares".to_owned()));
    let plan = world.sum.plan.clone();
    let measure = |output: &str| {
        let Ok(Step::Run(run)) = plan.read("name;ward;change;age\nAnn;A;-1,5;\n".into()) else {
            panic!("no run")
        };
        assert_eq!(
            run.input,
            b"\"ward\",\"change\",\"age\"\n\"a\",\"-1.5\",\"\"\n"
        );
        plan.measure_output(run, output.as_bytes())
            .map_err(|problem| problem.to_string())
    };
    for contributor in 1..=3 {
        world.add(
            contributor,
            &measure("{\"n\":1,\"xx\":-0.004}\n{\"xx\":-4e-3}\n").unwrap(),
        );
    }
    assert_eq!(
        plan.reduce_input(&world.total()).unwrap(),
        b"{\"n\":3.00,\"xx\":-0.03}\n"
    );
    for (output, words) in [
        (
            "{\"n\":1001}",
            "\"n\" is 1001, and the rules allow -10 to 1000",
        ),
        (
            "{\"salary\":1}",
            "it returns \"salary\", which the rules do not name",
        ),
        ("{\"n\":null}", "\"n\" is not a number"),
        ("7", "it must return objects"),
    ] {
        assert!(measure(output).unwrap_err().contains(words), "{output}");
    }
}

#[test]
fn the_trial_of_a_function_checks_its_names_but_not_its_values() {
    let check = |output: &str| FunctionRun::check_example(&form().functions[0], output.as_bytes());
    assert_eq!(check("{\"n\":1e9,\"xx\":null}\n"), Ok(()));
    let refusal = check("{\"n\":1,\"by\":2}\n").unwrap_err().to_string();
    assert!(refusal.contains("it returns \"by\""), "{refusal}");
}

#[test]
fn a_table_without_rows_answers_with_zeros_and_a_note() {
    let mut world = World::of_change();
    let measurement = world.measure("change\n");
    assert_eq!(measurement.notes, [FileNote::EmptyTable]);
    world.add_files(["change\n", "Cases in May\nward;change", "change\n-4\n"]);
    assert_eq!(
        lines(&world.total()),
        ["Count = 1", "Sum change = -4.0", "Mean change = -4.000"]
    );
    let function = World::new(&study_of(&form()), Asked::Function("squares".to_owned()));
    let figures = function.measure("ward,change,age\n").figures;
    assert_eq!(lines(&figures), ["Sum n = 0.00", "Sum xx = 0.00"]);
}

#[test]
fn noise_does_not_push_a_mean_out_of_its_range_and_a_lie_without_noise_shows() {
    let mean = |study: &Study, sum_above_min| {
        let plan = Plan::new(study, Asked::Statistics(sums(&["change"]))).unwrap();
        plan.total(&[705 * 1000, sum_above_min], 100)[2]
            .value
            .clone()
    };
    let (exact, noisy) = (study_of(&form()), with_noise(&form()));
    assert_eq!(mean(&noisy, -50_000), "-20.000");
    assert_eq!(mean(&noisy, 900_000), "50.500");
    assert_eq!(mean(&noisy, 250_000), "5.000");
    assert_eq!(mean(&exact, 900_000), "70.000");
}

#[test]
fn a_contributor_sees_the_noise_of_the_total() {
    let world = World::new(&with_noise(&form()), Asked::Statistics(sums(&["change"])));
    let figures = world.measure("change\n1\n").figures;
    assert_eq!(lines(&figures), ["Count = 1", "Sum change = 1.0"]);
    assert_eq!(rounded(figures[0].noise), "80");
}

#[test]
fn a_new_study_that_is_open_to_anybody_needs_real_noise() {
    let study = |is_open, thousandths| Study {
        is_open,
        epsilon: Epsilon(thousandths),
        budget: Epsilon(thousandths),
        ..study_of(&form())
    };
    assert!(check_new_study(&study(true, 10_000)).is_ok());
    assert!(check_new_study(&study(false, 10_001)).is_ok());
    let weak = study(true, 10_001);
    let refusal = check_new_study(&weak).unwrap_err().to_string();
    assert!(refusal.contains("epsilon is at most 10"), "{refusal}");
    // One that is on the ledger stays usable.
    assert!(weak.check().is_ok() && read_form(&weak).is_ok());
}

#[test]
fn a_report_out_of_bounds_is_refused_by_the_contributor_and_by_the_aggregators() {
    let world = World::of_change();
    let (honest, key) = (world.measure("change\n1\n"), node(1).submitter_key());
    let too_large = Measurement {
        numbers: vec![0, 705 * 10 * 2 + 1],
        ..honest.clone()
    };
    assert!(world.sum.report(&too_large, key, [0; 16]).is_err());
    let forged = world.sum.forged_report(&honest, key, [0; 16]).unwrap();
    // The leader alone cannot tell.
    assert!(
        world.aggregators[0]
            .receive(&body(1, &forged), world.admission(1))
            .is_ok()
    );
    assert_eq!(world.verify(1, &forged).unwrap_err(), Rejection::Invalid);
}

#[test]
fn each_aggregator_checks_the_admission_and_the_signature() {
    let world = World::of_change();
    let [leader, helper] = &world.aggregators;
    let report = world.report(1, &world.measure("change\n1\n"));
    let own = Admission {
        study_id: world.sum.study.id(),
        contributor_key: node(1).submitter_key(),
        owner_key: node(1).submitter_key(),
    };
    let mut sent = leader
        .receive(&body(1, &report), world.admission(1))
        .unwrap()
        .for_helper;
    for admission in [
        Vec::new(),
        world.admission(2),
        Signed::sign(own, chain(), &node(1)).bytes().to_vec(),
    ] {
        assert_eq!(
            leader
                .receive(&body(1, &report), admission.clone())
                .unwrap_err(),
            Rejection::NotAdmitted
        );
        sent.admission = admission;
        assert_eq!(helper.verify(&sent).unwrap_err(), Rejection::NotAdmitted);
    }
    assert_eq!(
        leader
            .receive(&body(2, &report), world.admission(1))
            .unwrap_err(),
        Rejection::Malformed
    );
}

#[test]
fn a_copy_of_a_report_counts_neither_for_another_key_nor_for_another_question() {
    let world = World::of_change();
    let mut report = world.report(1, &world.measure("change\n1\n"));
    let other = World::new(&study_of(&form()), Asked::Statistics(sums(&["Change"])));
    assert_eq!(other.verify(1, &report).unwrap_err(), Rejection::Malformed);
    report.report.contributor_key = node(2).submitter_key();
    assert_eq!(world.verify(2, &report).unwrap_err(), Rejection::Invalid);
}

#[test]
fn neither_aggregator_gives_a_share_of_too_few_reports() {
    let mut world = World::of_change();
    for contributor in 1..=2 {
        world.add(contributor, &world.measure("change\n1\n"));
    }
    for aggregator in [LEADER, HELPER] {
        assert_eq!(
            world.share(aggregator),
            Err(ShareError::TooFew {
                reports: 2,
                least: 3
            })
        );
    }
}

#[test]
fn only_the_collector_opens_the_shares_that_the_total_names() {
    let mut world = World::of_change();
    world.add_files(["change\n1\n"; 3]);
    let ((total, shares), (_, later)) = (world.close(), world.close());
    assert_eq!(
        world
            .sum
            .open_total(&HpkeSecret::derive(&[1; 32]), &total, &shares),
        Err(TotalError::OtherKey)
    );
    assert_eq!(
        world.sum.open_total(&collector(), &total, &later),
        Err(TotalError::OtherShares)
    );
    let forged = Signed::sign(
        Total {
            helper_key: ack_key(1).ack_key(),
            ..*total
        },
        chain(),
        &ack_key(1),
    );
    assert_eq!(
        world.sum.open_total(&collector(), &forged, &shares),
        Err(TotalError::NotThisTotal)
    );
}

/// The margins are over six standard errors.
#[test]
fn each_aggregator_adds_noise_and_the_figures_state_its_size() {
    let study = Study {
        epsilon: Epsilon(100_000),
        budget: Epsilon(100_000),
        ..study_of(&form())
    };
    let mut world = World::new(&study, Asked::Statistics(sums(&["change"])));
    world.add_files(["change\n1\n"; 3]);
    let errors = (0..1500).map(|_| {
        let sum = &world.total()[1];
        ((sum.value.parse::<f64>().unwrap() - 3.0) / sum.noise).powi(2)
    });
    let variance = errors.sum::<f64>() / 1500.0;
    assert!((0.7..1.3).contains(&variance), "{variance}");
}

/// Each bit of a share must be as often 1 for the lowest value as for the highest. The margin is
/// seven standard errors.
#[test]
fn the_shares_of_two_different_inputs_look_alike() {
    const REPORTS: u32 = 200;
    let world = World::of_change();
    let ones = |file: &str| {
        let (measurement, mut ones) = (world.measure(file), vec![0_u32; 2 * 32 * 8]);
        for _ in 0..REPORTS {
            let verified = world.verify(1, &world.report(1, &measurement)).unwrap();
            let added = world
                .aggregators
                .iter()
                .zip(verified)
                .map(|(aggregator, verified)| {
                    aggregator.add(&world.sum.empty_aggregate(), &[verified])
                });
            let bits = added
                .flat_map(|aggregate| aggregate.unwrap().share)
                .flat_map(|byte| (0..8).map(move |bit| byte >> bit & 1));
            ones.iter_mut()
                .zip(bits)
                .for_each(|(count, bit)| *count += u32::from(bit));
        }
        ones
    };
    for ones in [ones("change\n-20\n"), ones("change\n50.5\n")] {
        assert!(
            ones.iter().all(|count| count.abs_diff(REPORTS / 2) < 50),
            "{ones:?}"
        );
    }
}

#[test]
fn wrong_rules_and_questions_are_refused_with_their_cause() {
    let with_column = |column| {
        read_form(&study_of(&Form {
            columns: vec![column],
            ..form()
        }))
        .unwrap_err()
        .to_string()
    };
    assert_eq!(
        with_column(numbers("x", 5.0, 5.0, 0, false)),
        "column \"x\": min must be below max"
    );
    assert!(with_column(numbers("x", 0.0, 0.5, 0, false)).contains("more than its 0 decimals"));
    assert!(with_column(numbers("x", 0.0, 1e14, 2, false)).contains("at most 15 digits"));
    assert!(with_column(numbers("x\u{202e}", 0.0, 1.0, 0, false)).contains("hidden characters"));
    let unnamed = Study {
        programs: vec![Statistics::program()],
        ..study_of(&form())
    };
    assert!(
        read_form(&unnamed)
            .unwrap_err()
            .to_string()
            .contains("hashes of the programs")
    );
    let refusal = |asked| {
        Plan::new(&study_of(&form()), Asked::Statistics(asked))
            .unwrap_err()
            .to_string()
    };
    assert_eq!(
        refusal(sums(&["pay"])),
        "the study has no column \"pay\"; it has ward, change, age"
    );
    assert!(refusal(sums(&["ward"])).contains("has choices"));
    assert!(refusal(Statistics::default()).starts_with("ask for"));
    let wide = Form {
        columns: vec![numbers("x", 0.0, 1e12, 0, false)],
        ..form()
    };
    let bins = Statistics {
        histograms: vec![Histogram {
            column: "x".to_owned(),
            bins: Some(u32::MAX),
        }],
        ..Statistics::default()
    };
    assert!(
        Plan::new(&study_of(&wide), Asked::Statistics(bins))
            .unwrap_err()
            .to_string()
            .contains("use fewer groups")
    );
}
