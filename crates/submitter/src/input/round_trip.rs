//! Result files read back as input: random values through each format, the cutter and the survey.

use super::Beginning;
use super::workbook::read_sheet;
use crate::spreadsheet::workbook;
use proptest::prelude::*;
use proptest::sample::select;
use shared::text::json;
use submitter_core::input::{InputCutter, InputSurvey, ReadOptions, SheetOptions, SheetReport};
use submitter_core::rows::Layout;
use submitter_core::values::ValueFormat;
use tables::{HeaderKey, Record, Schema, Value};

#[rustfmt::skip]
const NAMES: [&str; 21] = [
    "a", "b", "rain", "day", "first name", "rain (mm)", "ID", "雨", "value", "x, y", "", " a", "=x",
    "#id", "Station:", "a\r\nb", "a;b", "(", "total", "'=x", "  ",
];
#[rustfmt::skip]
const TEXTS: [&str; 59] = [
    "base64:AAEC", "base64:", "  ",
    "Ulm", "a", "rain", "a, b", "a;b", "a\tb", "a|b", "\"", "\"a\"", "\"a\" ", "a\nb", "a,b\nc,d",
    "a\tb\nc\td", "a\r\nb", "\r", "", " ", " a, b ", "3,5", "1,200", "8,4,2", "1.200", "007", "12",
    "-3", "1e3", "640 480", "$12", "5%", "true", "NA", "NaN", "null", "-", "inf", "=1+1", "'=1",
    "-3 dB", "'", "[1,2]", "[1,2] ", "'{} ", "Total", "Total 5", "Total, all", "# note", "```",
    "Note: x", "(2 rows)", "31/01/2024", "2024-01-31", "_x000D_", "１２", "\u{feff}", "\u{a0}a", "a\0",
];
#[rustfmt::skip]
const NUMBERS: [&str; 18] = [
    "0", "7", "-12", "2024", "45717", "1.234", "3.5", "-0.0", "1e-7", "5e-324", "1e+21", "NaN",
    "Infinity", "-Infinity", "1234567890123456", "1152921504606846976", "1152921504606847000",
    "0.30000000000000004",
];
#[rustfmt::skip]
const OTHERS: [&str; 10] = [
    "true", "false", "[]", "[1,2]", r#"{"a":[NaN,"x \"y\""]}"#, "{}", r#""a\ud83d""#,
    r#""base64\u003aAAEC""#, r#""base64\u003a""#, r#"["base64\u003a/w==","base64:/w=="]"#,
];

/// The rows of a result. Each cell is a JSON value.
#[derive(Debug, Clone)]
struct Table {
    names: Vec<&'static str>,
    rows: Vec<Vec<String>>,
}

/// Most columns have a few values of one kind, because a single odd cell makes the table typed.
fn column(height: usize) -> impl Strategy<Value = Vec<String>> {
    let text = || {
        let any = "(?s).{0,4}".prop_map(|text| json::string(&text));
        prop_oneof![8 => select(&TEXTS).prop_map(json::string), 1 => any]
    };
    let number = || select(&NUMBERS).prop_map(str::to_owned);
    let other = select(&OTHERS).prop_map(str::to_owned);
    let values = prop_oneof![
        4 => prop::collection::vec(text(), 1..3),
        3 => prop::collection::vec(number(), 1..3),
        1 => prop::collection::vec(prop_oneof![text(), number(), other], 1..3),
    ];
    values.prop_flat_map(move |values| {
        let cell = prop_oneof![4 => select(values), 1 => Just("null".to_owned())];
        prop::collection::vec(cell, height)
    })
}

fn table() -> impl Strategy<Value = Table> {
    let names = prop_oneof![
        3 => prop::sample::subsequence(&NAMES[..8], 1..4),
        1 => prop::sample::subsequence(&NAMES[..], 1..4),
    ];
    (names.prop_shuffle(), 1..5_usize).prop_flat_map(|(names, height)| {
        prop::collection::vec(column(height), names.len()).prop_map(move |columns| {
            let row = |at: usize| columns.iter().map(|cells| cells[at].clone()).collect();
            Table {
                names: names.clone(),
                rows: (0..height).map(row).collect(),
            }
        })
    })
}

impl Table {
    fn exact(&self) -> String {
        let object = |row: &Vec<String>| {
            let field = |(name, cell): (&&str, &String)| format!("{}:{cell}", json::string(name));
            let fields: Vec<_> = self.names.iter().zip(row).map(field).collect();
            format!("{{{}}}\n", fields.join(","))
        };
        self.rows.iter().map(object).collect()
    }
}

/// Lists of any length. Most have words or numbers, in which the sign of their file can be.
fn lists() -> impl Strategy<Value = Vec<Vec<String>>> {
    let odd = column(8).prop_flat_map(select).boxed();
    let word = "[a-c]{1,2}".prop_map(|text| json::string(&text));
    let number = (0..200_u8).prop_map(|number| number.to_string());
    let cells = [
        odd.clone(),
        prop_oneof![3 => word, 1 => odd.clone()].boxed(),
        prop_oneof![3 => number, 1 => odd].boxed(),
    ];
    let lengths = select(&[(0, 5), (1, 2), (2, 3), (9, 10)]);
    let heights = prop_oneof![30 => 1..7_usize, 1 => Just(110)];
    (select(cells.to_vec()), lengths, heights).prop_flat_map(|(cell, (least, end), height)| {
        prop::collection::vec(prop::collection::vec(cell, least..end), height)
    })
}

/// Each file of a result, as a reader of tables gets it.
fn files(exact: &str) -> [Vec<u8>; 3] {
    let layout = Layout::FunctionValues { is_sweep: false };
    let book = workbook(exact.into(), &layout).unwrap();
    [
        ValueFormat::Csv.convert(exact.as_bytes()).unwrap(),
        ValueFormat::Tsv.convert(exact.as_bytes()).unwrap(),
        read_sheet(&book, &SheetOptions::default(), &mut SheetReport::default()).unwrap(),
    ]
}

/// The lists that a function on values gets. `None` if it gets something else.
fn read_lists(file: &str) -> Option<Vec<Vec<String>>> {
    let Beginning::Lists = Beginning::of_text(file) else {
        return None;
    };
    let split = "lines:1MiB".parse().unwrap();
    let options = ReadOptions {
        unpacks_arrays: true,
        ..ReadOptions::default()
    };
    let mut cutter = InputCutter::new(&split, 1 << 20)
        .unwrap()
        .with_options(options);
    let mut lines = Vec::new();
    cutter.open("result.csv", file.as_bytes()).unwrap();
    while cutter.read_on(|chunk| lines = chunk).unwrap() {}

    let mut survey = InputSurvey::new(&split, "result.csv");
    survey.add(&lines, cutter.take_places().first());
    assert_eq!(survey.decide(&[]).unwrap().arg, "json");

    let text = String::from_utf8(lines).unwrap();
    let items = |line| json::array_items(line).into_iter().flatten();
    let lines = text.lines().filter(|line| !line.is_empty());
    Some(
        lines
            .map(|line| items(line).map(comparable).collect())
            .collect(),
    )
}

fn chunks(file: &[u8], split: &str) -> Option<Vec<Vec<u8>>> {
    let mut cutter = InputCutter::new(&split.parse().unwrap(), 1 << 20).unwrap();
    let mut chunks = Vec::new();
    cutter.open("result", file).ok()?;
    while cutter.read_on(|chunk| chunks.push(chunk)).ok()? {}
    Some(chunks)
}

/// The names and the rows that tasks of one row each get. `None` if something is refused.
fn read(file: &[u8]) -> Option<(Vec<String>, Vec<Vec<String>>)> {
    let mut survey = InputSurvey::new(&"csv:1MiB".parse().unwrap(), "result");
    for chunk in chunks(file, "csv:1MiB")? {
        survey.add(&chunk, None);
    }
    let schema = Schema::parse(&survey.decide(&[]).ok()?.arg, 9)?;

    let mut names = Vec::new();
    let mut rows = Vec::new();
    for chunk in chunks(file, "csv:count=1")? {
        let text = String::from_utf8(chunk).unwrap();
        let (_, table) = HeaderKey::find(&[schema.header], &text).unwrap();
        for record in table.records() {
            table.check(&record).ok()?;
            rows.push(read_row(&schema, &record)?);
        }
        names = table.names;
    }
    Some((names, rows))
}

fn read_row(schema: &Schema, record: &Record<'_>) -> Option<Vec<String>> {
    let cell = |(at, own): (usize, &Option<tables::ColumnType>)| {
        Some(match (*own)?.read_in(record, at).unwrap() {
            Value::Null => "null".to_owned(),
            Value::Text(text) => json::string(&text),
            Value::Integer(text) | Value::Json(text) => comparable(text.trim()),
            Value::Number(number) => comparable(&format!("{number:?}")),
            Value::Boolean(value) => value.to_string(),
        })
    };
    schema.types.iter().enumerate().map(cell).collect()
}

/// Gives equal numbers the same form. Long integers stay exact.
fn comparable(value: &str) -> String {
    match value.parse::<f64>() {
        Ok(_) if value.len() > 15 && value.parse::<i128>().is_ok() => value.to_owned(),
        Ok(number) => format!("{number:?}"),
        Err(_) => value.to_owned(),
    }
}

proptest! {
    // Each step of shrinking writes a workbook.
    #![proptest_config(ProptestConfig { max_shrink_iters: 200, ..ProptestConfig::default() })]

    #[test]
    fn a_result_reads_back_with_the_same_values_from_csv_tsv_and_a_workbook(table in table()) {
        let row = |row: &Vec<String>| row.iter().map(|cell| comparable(cell)).collect();
        let names = table.names.iter().map(|name| (*name).to_owned());
        let expected = Some((names.collect(), table.rows.iter().map(row).collect()));

        for file in files(&table.exact()) {
            let found = read(&file);
            // A single column of strings such as `5%` may need its type named.
            if found.is_some() || table.names.len() > 1 {
                prop_assert_eq!(&found, &expected, "{:?}", String::from_utf8_lossy(&file));
            }
        }
    }

    #[test]
    fn a_result_of_lists_reads_back_as_the_same_lists(lists in lists()) {
        let line = |list: &Vec<String>| ["[", &list.join(","), "]\n"].concat();
        let exact: String = lists.iter().map(line).collect();
        let items = |list: &Vec<String>| list.iter().map(|item| comparable(item)).collect();
        let expected = Some(lists.iter().map(items).collect());

        for file in files(&exact) {
            let file = String::from_utf8(file).unwrap();
            prop_assert_eq!(&read_lists(&file), &expected, "{:?}", file);
        }
    }
}
