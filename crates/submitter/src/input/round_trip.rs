//! Result files read back as input: random values through each format, the cutter and the survey.

use super::workbook::read_sheet;
use crate::spreadsheet::workbook;
use proptest::prelude::*;
use proptest::sample::select;
use shared::text::json;
use submitter_core::input::{InputCutter, InputSurvey, SheetOptions, SheetReport};
use submitter_core::rows::Layout;
use submitter_core::values::ValueFormat;
use tables::{HeaderKey, Record, Schema, Value};

#[rustfmt::skip]
const NAMES: [&str; 20] = [
    "a", "b", "rain", "day", "first name", "rain (mm)", "ID", "雨", "value", "x, y", "", " a", "=x",
    "#id", "Station:", "a\r\nb", "a;b", "(", "total", "'=x",
];
#[rustfmt::skip]
const TEXTS: [&str; 56] = [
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
const OTHERS: [&str; 7] = [
    "true", "false", "[]", "[1,2]", r#"{"a":[NaN,"x \"y\""]}"#, "{}", r#""a\ud83d""#,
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

    /// Each file as a reader of tables gets it.
    fn files(&self) -> [Vec<u8>; 3] {
        let exact = self.exact().into_bytes();
        let layout = Layout::FunctionValues { is_sweep: false };
        let book = workbook(exact.clone(), &layout).unwrap();
        [
            ValueFormat::Csv.convert(&exact).unwrap(),
            ValueFormat::Tsv.convert(&exact).unwrap(),
            read_sheet(&book, &SheetOptions::default(), &mut SheetReport::default()).unwrap(),
        ]
    }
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

    let (mut names, mut rows) = (Vec::new(), Vec::new());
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

        for file in table.files() {
            let found = read(&file);
            // A single column of strings such as `5%` may need its type named.
            if found.is_some() || table.names.len() > 1 {
                prop_assert_eq!(&found, &expected, "{:?}", String::from_utf8_lossy(&file));
            }
        }
    }
}
