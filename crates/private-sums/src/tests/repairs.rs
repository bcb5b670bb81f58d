//! A machine that must answer makes a valid report from any data.

use super::{World, form, lines, sums, with_noise};
use crate::{Measurement, Plan, Step};
use shared::sum::form::{Asked, Form, Statistics};
use submitter_core::table_text;

fn by_ward(max_rows: u32) -> World {
    let asked = Statistics {
        by: Some("ward".to_owned()),
        ..sums(&["change"])
    };
    let form = Form { max_rows, ..form() };
    World::new(&with_noise(&form), Asked::Statistics(asked))
}

pub(super) fn repaired(plan: &Plan, file: &[u8]) -> Measurement {
    match plan
        .read_and_repair(table_text::read(file).unwrap(), None)
        .unwrap()
    {
        Step::Measured(measurement) => measurement,
        Step::Run(_) => panic!("a function"),
    }
}

#[test]
fn numbers_out_of_range_become_the_nearest_end() {
    let world = by_ward(10);
    let file = b"ward,change\na,400\na,1e300\nb,-20.1\nb,1\n";
    let measurement = repaired(&world.sum.plan, file);
    assert_eq!(
        lines(&measurement.figures),
        [
            "a Count = 2",
            "a Sum change = 101.0",
            "b Count = 2",
            "b Sum change = -19.0"
        ]
    );
    assert_eq!(
        measurement.repairs,
        [
            "numbers moved into their range: 3 (line 2, column \"change\": \"400\" is not between -20 and 50.5)"
        ]
    );
    assert!(world.verify(1, &world.report(1, &measurement)).is_ok());
}

#[test]
fn each_kind_of_bad_row_is_left_out_and_takes_no_place_of_a_good_one() {
    let plan = by_ward(2).sum.plan;
    for bad in [
        b"a,".as_slice(),
        b",1",
        b"c,1",
        b"a,many",
        b"a,3,5",
        b"a,3,",
        b"Total,3",
        b"\xf6,1",
    ] {
        let file = [b"ward,change\n", bad, b"\na,1\n", bad, b"\na,2\n"].concat();
        assert!(
            plan.read(table_text::read(file.as_slice()).unwrap())
                .is_err()
        );
        let Measurement {
            figures, repairs, ..
        } = repaired(&plan, &file);
        assert_eq!(lines(&figures)[..2], ["a Count = 2", "a Sum change = 3.0"]);
        let start = "rows left out for breaking the rules: 2 (line 2";
        assert!(
            matches!(&repairs[..], [one] if one.starts_with(start)),
            "{repairs:?}"
        );
    }
}

#[test]
fn rows_beyond_the_limit_are_left_out() {
    let world = by_ward(2);
    let measurement = repaired(&world.sum.plan, b"ward,change\na,50\na,50\na,7\nb,7\n");
    assert_eq!(
        lines(&measurement.figures)[..3],
        ["a Count = 2", "a Sum change = 100.0", "b Count = 0"]
    );
    assert_eq!(
        measurement.repairs,
        ["rows left out at the end, beyond max_rows: 2"]
    );
    assert!(world.verify(1, &world.report(1, &measurement)).is_ok());
}

#[test]
fn a_table_of_only_bad_rows_gives_a_report_of_no_rows() {
    let world = by_ward(2);
    let measurement = repaired(&world.sum.plan, b"ward,change\na,\"1\n");
    assert_eq!(measurement.numbers, [0; 4]);
    assert_eq!(measurement.repairs.len(), 2);
    assert!(world.verify(1, &world.report(1, &measurement)).is_ok());
}

#[test]
fn the_sums_of_a_function_are_moved_into_their_range() {
    let plan = Plan::new(&with_noise(&form()), Asked::Function("squares".to_owned())).unwrap();
    let Ok(Step::Run(run)) = plan.read_and_repair("ward,change,age\na,99,1\n".into(), None) else {
        panic!("no run")
    };
    assert!(run.input.ends_with(b"\"a\",\"50.5\",\"1\"\n"));
    let measurement = plan
        .measure_output(run, b"{\"n\":1001,\"xx\":-11}\n")
        .unwrap();
    assert_eq!(
        lines(&measurement.figures),
        ["Sum n = 1000.00", "Sum xx = -10.00"]
    );
    let nothing = plan.measure_nothing("it fails");
    assert_eq!(lines(&nothing.figures), ["Sum n = 0.00", "Sum xx = 0.00"]);
}
