//! Sends random values through map, reduce, a second stage and each output format. Every function
//! compares what it gets with the same values in its own source code. Python's `json` and `csv`
//! read the formats back.

use super::{python, run, with_args};
use crate::programs::javascript;
use crate::programs::job::Job;
use proptest::prelude::*;
use proptest::strategy::ValueTree as _;
use proptest::test_runner::TestRunner;
use std::collections::BTreeMap;
use std::fmt::Write as _;
use submitter::spreadsheet::workbook;
use submitter_core::rows::Layout;
use submitter_core::values::ValueFormat;
use tests::spreadsheet;

const COUNT: usize = 150;
const MAX_EXACT: i64 = (1 << 53) - 1;

/// The stages in JavaScript. `ALL` are the values.
const IN_JAVASCRIPT: &str = "
const same = (a, b) => typeof a !== 'object' || a === null ? Object.is(a, b)
  : typeof b === 'object' && Array.isArray(a) === Array.isArray(b)
    && a instanceof Uint8Array === b instanceof Uint8Array
    && Object.keys(a).length === Object.keys(b).length
    && Object.keys(a).every((key) => same(a[key], b[key]));
const checked = (row) => { if (!same(ALL[row.n], row.v)) throw `value ${row.n} differs`; return row; };
const mapValue = (given) => typeof given === 'number' ? { n: given, v: ALL[given] } : checked(given);
const reduceValues = (rows) => rows.map(checked);";

/// `repr` tells 1 from 1.0 and from True, and -0.0 from 0.0.
const IN_PYTHON: &str = "
def exact(v):
    if isinstance(v, dict): return {key: exact(item) for key, item in v.items()}
    return [exact(item) for item in v] if isinstance(v, list) else repr(v)
def checked(row):
    assert exact(row['v']) == exact(ALL[row['n']]), row
    return row
";
const PYTHON_STAGES: &str = "
def map_value(given): return {'n': given, 'v': ALL[given]} if isinstance(given, int) else checked(given)
def reduce_values(rows): return [checked(row) for row in rows]";

/// Gets the name of a format and a file as hex digits, and returns the number of its rows.
const FORMAT_READER: &str = r#"
import base64, csv, io, json
def restored(given, v):
    if isinstance(v, bytes): return base64.b64decode(given.removeprefix("base64:"), validate=True)
    if isinstance(v, dict): return {key: restored(item, v[key]) for key, item in given.items()}
    return [restored(*pair) for pair in zip(given, v, strict=True)] if isinstance(v, list) else given
def of_cell(n, cell):
    if isinstance(ALL[n], bytes):
        return cell
    if isinstance(ALL[n], str):
        return cell[1:] if cell[:1] == "'" and cell[1:] == ALL[n] and set("=+-@") & set(cell) else cell
    return json.loads(cell or "null")
def map(line):
    name, digits = line.split()
    text = bytes.fromhex(digits).decode()
    if name == "Json":
        rows = json.loads(text)
    elif name == "JsonLines":
        rows = [json.loads(row) for row in text.split("\n")[:-1]]
    else:
        table = csv.DictReader(io.StringIO(text, newline=""), delimiter="," if name == "Csv" else "\t")
        rows = [{"n": int(row["n"]), "v": of_cell(int(row["n"]), row["v"])} for row in table]
    return len([checked(row | {"v": restored(row["v"], ALL[row["n"]])}) for row in rows])"#;

#[derive(Debug, Clone)]
enum Value {
    Null,
    Boolean(bool),
    Integer(i64),
    /// Beyond the exact integers of a double.
    Large(i128),
    /// No whole number that `Integer` has: JavaScript cannot tell these apart.
    Float(f64),
    Text(String),
    Bytes(Vec<u8>),
    List(Vec<Self>),
    Object(BTreeMap<String, Self>),
}

fn text() -> impl Strategy<Value = String> {
    let traps = [
        "",
        "007",
        "5n",
        "NaN",
        "true",
        "=1+1",
        "-3,5",
        "__proto__",
        "base64:AAEC",
        "\"base64\\u003aAAEC\"",
        " a\r\n\"b\"\t\\",
    ];
    prop_oneof![
        prop::sample::select(traps.to_vec()).prop_map(str::to_owned),
        "(?s).{0,6}"
    ]
}

fn value() -> impl Strategy<Value = Value> {
    let special = [
        f64::NAN,
        f64::INFINITY,
        f64::NEG_INFINITY,
        -0.0,
        5e-324,
        2e17,
        1e21,
    ];
    let floats = prop_oneof![
        prop::sample::select(special.to_vec()),
        prop::num::f64::NORMAL,
        -9.0..9.0
    ];
    let leaf = prop_oneof![
        Just(Value::Null),
        any::<bool>().prop_map(Value::Boolean),
        prop_oneof![-9_i64..9, -MAX_EXACT..=MAX_EXACT].prop_map(Value::Integer),
        prop_oneof![Just(i128::from(MAX_EXACT) + 1), i128::MIN..-(1 << 53)].prop_map(Value::Large),
        floats
            .prop_filter("whole", |number| number.fract() != 0.0
                || !(1.0..1e16).contains(&number.abs()))
            .prop_map(Value::Float),
        text().prop_map(Value::Text),
        prop::collection::vec(any::<u8>(), 0..6).prop_map(Value::Bytes),
    ];
    let nested = leaf.clone().prop_recursive(3, 12, 4, |item| {
        prop_oneof![
            prop::collection::vec(item.clone(), 0..4).prop_map(Value::List),
            prop::collection::btree_map(text(), item, 0..4).prop_map(Value::Object),
        ]
    });
    prop_oneof![leaf, nested]
}

impl Value {
    fn literal(&self, is_python: bool) -> String {
        let choose =
            |python: &str, javascript: &str| if is_python { python } else { javascript }.to_owned();
        let quoted = |text: &str| serde_json::Value::from(text).to_string();
        match self {
            Self::Null => choose("None", "null"),
            Self::Boolean(true) => choose("True", "true"),
            Self::Boolean(false) => choose("False", "false"),
            Self::Integer(number) => number.to_string(),
            Self::Large(number) => format!("{number}{}", choose("", "n")),
            Self::Float(number) => {
                let text = format!("{number:?}").replace("inf", "Infinity");
                format!("{}('{text}')", choose("float", "Number"))
            }
            Self::Text(text) => quoted(text),
            Self::Bytes(bytes) => format!("{}({bytes:?})", choose("bytes", "Uint8Array.from")),
            Self::List(items) => {
                let items: Vec<_> = items.iter().map(|item| item.literal(is_python)).collect();
                format!("[{}]", items.join(","))
            }
            Self::Object(fields) => {
                let pair = |(key, item): (&String, &Self)| {
                    format!("[{},{}]", quoted(key), item.literal(is_python))
                };
                let pairs: Vec<_> = fields.iter().map(pair).collect();
                format!(
                    "{}([{}])",
                    choose("dict", "Object.fromEntries"),
                    pairs.join(",")
                )
            }
        }
    }

    /// What [`spreadsheet::rows`] shows. `None` for values whose form the unit tests cover.
    fn in_workbook(&self) -> Option<String> {
        match self {
            Self::Null => Some(String::new()),
            Self::Boolean(value) => Some(value.to_string()),
            Self::Integer(number) if number.abs() < 1_000_000_000_000_000 => {
                Some(number.to_string())
            }
            Self::Float(number) if (1e-300..1e15).contains(&number.abs()) => {
                Some(number.to_string())
            }
            Self::Text(text) if !text.is_empty() && !text.contains(char::is_control) => {
                Some(format!("'{text}'"))
            }
            _ => None,
        }
    }
}

#[test]
fn random_values_stay_the_same_through_stages_and_formats_in_both_languages() {
    let values = prop::collection::vec(value(), COUNT).new_tree(&mut TestRunner::deterministic());
    let values = values.expect("values").current();
    let all = Value::List(values.clone());
    let in_javascript = format!("const ALL = {};{IN_JAVASCRIPT}", all.literal(false));
    let in_python = format!("ALL = {}{IN_PYTHON}", all.literal(true));
    let stages = |args: &[&str]| -> Vec<Job> {
        let mut jobs = javascript::jobs(&in_javascript);
        jobs.truncate(1);
        jobs.push(python::job(in_python.clone() + PYTHON_STAGES));
        jobs.into_iter().map(|job| with_args(job, args)).collect()
    };
    let reader = python::job(in_python.clone() + FORMAT_READER);

    let mut files = String::new();
    for first in stages(&["input=range", "values=range"]) {
        let (result, _) = run(&first, &["0 50\n", &format!("50 {COUNT}\n")]);
        for second in stages(&["values=json"]) {
            assert_eq!(run(&second, &[&result]).0.lines().count(), COUNT);
        }
        for format in [
            ValueFormat::Csv,
            ValueFormat::Tsv,
            ValueFormat::Json,
            ValueFormat::JsonLines,
        ] {
            write!(files, "{format:?} ").unwrap();
            for byte in format.convert(result.as_bytes()).expect("a file") {
                write!(files, "{byte:02x}").unwrap();
            }
            files.push('\n');
        }
        let layout = Layout::FunctionValues { is_sweep: false };
        let rows = spreadsheet::rows(&workbook(result.into_bytes(), &layout).expect("a workbook"));
        assert_eq!(rows.len(), 1 + COUNT);
        for ((n, value), row) in values.iter().enumerate().zip(&rows[1..]) {
            if let Some(cell) = value.in_workbook() {
                assert_eq!(*row, format!("{n}|{cell}"));
            }
        }
    }
    assert_eq!(run(&reader, &[&files]).0, format!("{COUNT}\n").repeat(8));
}
