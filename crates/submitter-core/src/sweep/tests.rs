//! Tests of sweeps: their points, files of parameters, and the table.

use super::*;
use crate::input::ReadOptions;
use shared::guest::files::TaskOutput;

fn sweep(axes: &[&str]) -> Result<Sweep, SweepError> {
    Sweep::new(
        axes.iter()
            .map(|axis| axis.parse())
            .collect::<Result<_, _>>()?,
    )
}

fn shown(sweep: &Sweep) -> String {
    let point = |point: Point| {
        let pairs = point
            .parameters
            .iter()
            .map(|(name, value)| format!("{name}={value}"));
        pairs.collect::<Vec<_>>().join(" ")
    };
    sweep.points().map(point).collect::<Vec<_>>().join("|")
}

#[test]
fn points_are_all_combinations_and_a_range_lacks_its_end() {
    let sweep = sweep(&["a=0.1, ../x", "b=-1..1,7"]).unwrap();
    let expected = "a=0.1 b=-1|a=0.1 b=0|a=0.1 b=7|a=../x b=-1|a=../x b=0|a=../x b=7";
    assert_eq!(shown(&sweep), expected);
}

#[test]
fn a_range_with_a_step_gives_the_same_sweep_as_its_typed_values() {
    for (range, typed) in [
        ("a=0.1..0.4:0.1", "a=0.1,0.2,0.3"),
        ("a=0.7..1.0:0.10,5", "a=0.7,0.8,0.9,5"),
        ("a=-0.5 .. 1.1 : 0.5", "a=-0.5,0,0.5,1"),
        ("a=0.5,7,08..10", "a=0.5,7,08,09"),
        ("a=0..250:100", "a=0,100,200"),
        ("a=1..0:-0.25", "a=1,0.75,0.5,0.25"),
        ("a=1e-3..2.5e-3:1e-3", "a=0.001,0.002"),
        ("a=1E-3..3E-3:1E-3", "a=0.001,0.002"),
        ("a=1..4:1", "a=1..4"),
        (
            "a=9007199254740993..9007199254740994:0.999999999999999999",
            "a=9007199254740993,9007199254740993.999999999999999999",
        ),
    ] {
        assert_eq!(sweep(&[range]).unwrap(), sweep(&[typed]).unwrap());
    }
}

#[test]
fn one_more_value_leaves_the_inputs_of_the_other_points() {
    let inputs = |axes: &[&str]| -> BTreeSet<_> {
        sweep(axes)
            .unwrap()
            .points()
            .map(Point::function_input)
            .collect()
    };
    let before = inputs(&["a=1,3", "b=x;y,z"]);
    assert_eq!(
        inputs(&["a=1,2,3", "b=x;y,z"]).difference(&before).count(),
        2
    );
    let input = sweep(&["a=1", "b=x;\"y"])
        .unwrap()
        .point(0)
        .function_input();
    assert_eq!(TaskLabel::split(&input).unwrap().1, b"a,b\n1,\"x;\"\"y\"\n");
}

#[test]
fn a_mistyped_or_huge_sweep_is_refused_with_the_cause() {
    for (axes, cause) in [
        (&["a"][..], "NAME=VALUES"),
        (&["=1"], "cannot name"),
        (&["a=1,,2"], "is empty"),
        (&["a=\"64,32\""], "use brackets"),
        (&["a=0.1..0.5"], "whole numbers"),
        (&["a=1..=5"], "whole numbers"),
        (&["a=5..5"], "is empty"),
        (&["a=0.2..0.5"], "START..END:STEP"),
        (&["a=0...5:0.1"], "START..END:STEP"),
        (&["a=0..1:1e-19"], "18 digits"),
        (&["a=0..1e99:1"], "18 digits"),
        (&["a=0..1:0.0"], "must not be 0"),
        (&["a=1..0:0.5"], "is empty"),
        (&["a=1..1:0.5"], "is empty"),
        (&["a=0..1e17:1e-18"], "fewer values"),
        (&["a=1", "a=2"], "twice"),
        (&["a=0..9000000000000"], "fewer values"),
        (&["a=0..1025", "b=0..1024"], "fewer values"),
    ] {
        let error = sweep(axes).unwrap_err().to_string();
        assert!(error.contains(cause), "{axes:?}: {error}");
    }
}

#[test]
fn a_tool_must_use_a_parameter_and_have_no_reduce_stage() {
    let manifest = include_bytes!("../../../../programs/grep/manifest.json");
    let mut manifest = Manifest::parse(manifest).unwrap();
    let sweep = sweep(&["a=1", "b=2"]).unwrap();
    assert_eq!(
        sweep.check(&manifest, &[], true),
        Err(SweepError::Reduces("grep".into()))
    );
    manifest.reduce = Reduce::None;
    let check = |arg: &str| sweep.check(&manifest, &[arg.into()], true);
    assert_eq!(check("-n{a}"), Ok(vec!["b".to_owned()]));
    assert_eq!(check("{c}"), Err(SweepError::Unused("a".into())));
}

#[test]
fn a_file_gives_the_same_points_however_it_was_saved() {
    for text in [
        "rate,kind\n0.5,\"a,b\"\n2,c",
        "\u{feff}rate, kind\r\n0.5, \"a,b\"\r\n\r\n2, c\r\n,\r\n",
        "My runs;;\n;;\nrate;kind;\n0,5;a,b;\n2;c;\n",
        "rate\tkind\r0,5\ta,b\r2\tc\r",
        ",rate,kind\n0,0.5,\"a,b\"\n1,2,c\n",
        "\"rate\",\"kind\"\n\"1\",0.5,\"a,b\"\n\"2\",2,\"c\"\n",
        "# made on 3 May, 2026\nrate,kind\n0.5,\"a,b\"\n2,c",
    ] {
        let axis = read_file(text.as_bytes(), &[]).unwrap();
        let points = shown(&Sweep::new(vec![axis]).unwrap());
        assert_eq!(points, "rate=0.5 kind=a,b|rate=2 kind=c", "{text}");
    }
}

#[test]
fn a_doubtful_file_is_refused_with_the_cause() {
    for (text, cause) in [
        (&b"a,b\n"[..], "a row for each point"),
        (b"1,2\n3,4\n", "looks like data"),
        (b"a,b\n1,2\n0,5,2\n", "line 3 (\"0,5,2\") has more cells"),
        (b"a,b\n1,\"2\n", "never closed"),
        (
            b"a,b\nx,1\nTotal,1\n",
            "p.csv: line 3 (\"Total,1\") may be a total",
        ),
        (b"a\nK\xf6ln\n", "not UTF-8"),
    ] {
        let error = read_file(text, &[]).unwrap_err().to_string();
        assert!(error.contains(cause), "{error}");
    }
}

#[test]
fn brackets_keep_their_commas() {
    for (axis, points) in [
        ("a=[64,32], f(1,[2,3]),7", "a=[64,32]|a=f(1,[2,3])|a=7"),
        ("a=[,b", "a=[|a=b"),
        ("a=3,5,none", "a=3|a=5|a=none"),
    ] {
        assert_eq!(shown(&sweep(&[axis]).unwrap()), points);
    }
}

fn read_file(text: &[u8], choices: &[&str]) -> Result<Axis, SweepError> {
    let choices: Vec<_> = choices.iter().map(|text| text.parse().unwrap()).collect();
    Axis::from_csv("p.csv", text, None, ReadOptions::default(), &choices)
}

/// The rows that a function gets, with `|` between points and `/` before their marks.
fn function_rows(text: &str, choices: &[&str]) -> String {
    let sweep = Sweep::new(vec![read_file(text.as_bytes(), choices).unwrap()]).unwrap();
    let row = |point: Point| {
        let input = point.function_input();
        let data = str::from_utf8(TaskLabel::split(&input).unwrap().1).unwrap();
        data.lines().skip(1).collect::<Vec<_>>().join("/")
    };
    sweep.points().map(row).collect::<Vec<_>>().join("|")
}

#[test]
fn the_whole_file_decides_what_commas_and_quotes_mean() {
    // In the rows that functions get, quotes keep a text.
    for (text, rows) in [
        ("a\tb\n64,32\t0.5\n8,4,2\t1\n", "\"64,32\",0.5|\"8,4,2\",1"),
        ("a\r\n\"64,32\"\r\n\"256,128\"", "\"64,32\"|\"256,128\""),
        ("\"a\"\n0,5\n", "0.5"),
        ("a;b\n\"0,5\";1\n1.200,5;2\n", "0.5,1|1200.5,2"),
        (
            "a,b\n\"1234.50\",1\n\"12E3\",2\n",
            "\"1234.50\",1|\"12E3\",2",
        ),
        ("a;b\n\"1.200\";0,5\n", "\"1.200\",0.5"),
        ("a\n\"1234.50\"\n", "\"1234.50\""),
        ("a,b\n\"0.5\",\"1\"\n", "0.5,1"),
        ("a,b\n#fff,no\n#000,en\n", "#fff,no|#000,en"),
        ("a,b\n05,01067\n9,10115\n", "5,\"01067\"|9,\"10115\""),
        ("a;b\n1 200;0,5\n950;none\n", "1200,0.5|950,none"),
    ] {
        assert_eq!(function_rows(text, &[]), rows, "{text}");
    }
}

#[test]
fn a_doubtful_column_stops_a_function_that_reads_it_until_it_has_a_type() {
    for (text, choice, chosen) in [
        ("a;b\nx;1.200\n", "b=decimal-comma", "x,1200"),
        ("a\tb\n0.5\t64,32\n", "b=text", "0.5,\"64,32\""),
        ("a,b\nx,$12\n", "b=text", "x,$12"),
        ("a,b\nx,\ny,2\n", "b=integer", "x,/,missing|y,2"),
    ] {
        assert!(function_rows(text, &[]).ends_with("/,ambiguous"), "{text}");
        assert_eq!(function_rows(text, &[choice]), chosen);
    }
    assert_eq!(
        function_rows("a,b\nx,31.01.2024\n", &["b=date"]),
        "x,2024-01-31"
    );
}

#[test]
fn a_tool_is_refused_only_if_it_gets_a_number_with_two_readings() {
    let manifest = include_bytes!("../../../../programs/grep/manifest.json");
    let mut manifest = Manifest::parse(manifest).unwrap();
    manifest.reduce = Reduce::None;
    let sweep = Sweep::new(vec![read_file(b"a;b\n$1;1.200\n", &[]).unwrap()]).unwrap();
    assert!(sweep.check(&manifest, &["{a}".into()], false).is_ok());
    let refusal = sweep.check(&manifest, &["{b}".into()], false).unwrap_err();
    assert!(
        refusal
            .to_string()
            .contains("\"1.200\" in line 2 of p.csv has two readings")
    );
    assert!(sweep.check_choices(&["c=text".parse().unwrap()]).is_err());
}

/// The table of outputs for n=0, n=1 and so on.
fn table_of(format: TableFormat, outputs: &[&str]) -> String {
    let mut table = SweepTable::default();
    for (n, stdout) in outputs.iter().enumerate() {
        table.push(&TaskOutput {
            label: TaskLabel {
                name: String::new(),
                parameters: vec![("n".into(), n.to_string())],
            },
            stdout: stdout.as_bytes(),
            files: Vec::new(),
        });
    }
    let mut text = Vec::new();
    table.write(format, &mut text).unwrap();
    String::from_utf8(text).unwrap()
}

#[test]
fn lines_are_rows_and_fields_are_columns() {
    let lines = table_of(TableFormat::Csv, &["a\nb\tc\n", ""]);
    assert_eq!(lines, "n,result,result 2\n0,a,\n0,b,c\n1,,\n");
    let objects = [
        r#"{"n":0,"z":123456789012345678901234567890,"a":[1,2]}"#,
        "{\n \"a\": NaN,\n \"z\": null, \"n\": \"x\"\n}\n",
    ];
    let expected = "n,n (2),z,a\n0,0,123456789012345678901234567890,\"[1,2]\"\n1,x,,NaN\n";
    assert_eq!(table_of(TableFormat::Csv, &objects), expected);
}

#[test]
fn a_field_is_left_out_only_if_it_always_repeats_its_parameter() {
    let table = |second: &str| table_of(TableFormat::Csv, &[r#"{"n":0,"a":5}"#, second]);
    assert_eq!(table(r#"{"n":1,"a":6}"#), "n,a\n0,5\n1,6\n");
    assert_eq!(table(r#"{"n":37,"a":6}"#), "n,n (2),a\n0,0,5\n1,37,6\n");
}

#[test]
fn no_answer_becomes_a_formula_another_cell_or_a_command_for_the_terminal() {
    let outputs = [r#"{"@a":"=1+1","b":-1.5,"c":"x\t=1\n\u001b","d":"\"=1\""}"#];
    let expected = "n\t'@a\tb\tc\td\n0\t'=1+1\t-1.5\tx\\t=1\\n\u{fffd}\t'\"=1\"\n";
    assert_eq!(table_of(TableFormat::Tsv, &outputs), expected);
}

#[test]
fn ever_new_keys_stop_adding_columns() {
    let lines: Vec<_> = (0..300).map(|key| format!("{{\"k{key}\":1}}")).collect();
    let text = table_of(TableFormat::Tsv, &[&lines.join("\n")]);
    assert!(text.lines().next().unwrap().ends_with("\tk254\tresult"));
    assert!(text.ends_with("\t{\"k299\":1}\n"));
}

#[test]
fn all_values_of_a_range_with_leading_zeros_are_texts() {
    for (range, values) in [
        ("a=001..004", "001,002,003"),
        ("a=08..100:45", "08,53,98"),
        ("a=-01..1", "-01,00"),
        ("a=08..10,12", "08,09,12"),
    ] {
        let axis: Axis = range.parse().unwrap();
        assert_eq!(axis.values.join(","), values);
        assert_eq!(axis.texts, ["a"]);
    }
}
