//! Tables from their bytes to the values that a function gets: the right value, or a refusal.

use super::super::*;
use crate::values::ValueFormat;
use ::tables::{HeaderKey, Record, Schema, Value};
use shared::text::json;

const SKIP: ReadOptions = with_rows(DoubtfulRows::Skip);
const KEEP: ReadOptions = with_rows(DoubtfulRows::Keep);

const fn with_rows(choice: DoubtfulRows) -> ReadOptions {
    ReadOptions {
        header_row: None,
        doubtful_rows: Some(choice),
        keeps_bytes: false,
        unpacks_arrays: false,
        accepts_doubts: false,
    }
}

/// The chunks of a file, and their survey.
fn survey(split: &str, file: &[u8], options: ReadOptions) -> Result<(String, InputSurvey), String> {
    let split = split.parse().unwrap();
    let mut cutter = InputCutter::new(&split, 1 << 22)
        .unwrap()
        .with_options(options);
    let mut chunks = Vec::new();
    cutter.open("t", file).unwrap();
    while cutter
        .read_on(|chunk| chunks.push(chunk))
        .map_err(|problem| problem.to_string())?
    {}

    let mut survey = InputSurvey::new(&split, "t");
    for (chunk, place) in chunks.iter().zip(cutter.take_places()) {
        survey.add(chunk, Some(&place));
    }
    Ok((
        String::from_utf8_lossy(&chunks.concat()).into_owned(),
        survey,
    ))
}

/// Each row as a JSON array. An ambiguous cell is `?`.
fn rows(file: &[u8], options: ReadOptions, choices: &[&str]) -> Result<Vec<Vec<String>>, String> {
    let (text, survey) = survey("csv:4MiB", file, options)?;
    let choices: Vec<_> = choices.iter().map(|text| text.parse().unwrap()).collect();
    let input = survey.decide(&choices).map_err(|error| error.to_string())?;
    let schema = Schema::parse(&input.arg, 99).unwrap();
    let (_, table) = HeaderKey::find(&[schema.header], &text).unwrap();

    let shown = |value: Value<'_>| match value {
        Value::Null => "null".to_owned(),
        Value::Text(text) => json::string(&text),
        Value::Integer(digits) => digits.parse::<i128>().unwrap().to_string(),
        Value::Number(number) => number.to_string(),
        Value::Boolean(value) => value.to_string(),
        Value::Json(text) => text.trim().to_owned(),
    };
    let row = |record: Record<'_>| {
        let cells = schema.types.iter().enumerate();
        let cell = |(at, own): (usize, &Option<ColumnType>)| match own {
            Some(own) => shown(own.read_in(&record, at).unwrap()),
            None => "?".to_owned(),
        };
        cells.map(cell).collect()
    };
    Ok(table.records().map(row).collect())
}

/// The values of the last column, or the refusal.
fn last_column(file: &str, options: ReadOptions, choices: &[&str]) -> String {
    match rows(file.as_bytes(), options, choices) {
        Ok(rows) => {
            let cells: Vec<_> = rows.into_iter().filter_map(|mut row| row.pop()).collect();
            cells.join(" ")
        }
        Err(refusal) => refusal,
    }
}

/// The values of a column with these cells, beside one with names.
fn column(cells: &str, choices: &[&str]) -> String {
    let rows: Vec<_> = cells.split('|').map(|cell| format!("x,{cell}\n")).collect();
    let file = format!("place,day\n{}", rows.concat());
    last_column(&file, ReadOptions::default(), choices)
}

#[test]
fn a_column_has_the_values_that_its_author_means_or_is_ambiguous() {
    for (cells, expected) in [
        ("12|9|05", "12 9 5"),
        ("+1200000|-500000|+300000", "1200000 -500000 300000"),
        ("+1200000|+3000000", "1200000 3000000"),
        ("01067|10115", r#""01067" "10115""#),
        ("030123456|08912345", r#""030123456" "08912345""#),
        ("+4930123|+4989456", r#""+4930123" "+4989456""#),
        ("007|12", "? ?"),
        ("12|trace|trace|30|trace", "? ? ? ? ?"),
        ("Jaws|1917|Up", r#""Jaws" "1917" "Up""#),
        ("$12|(3.25)|5", "? ? ?"),
        ("12|NA|18|", "12 null 18 null"),
        ("1.5|-nan", "1.5 null"),
        ("NA|NA", "? ?"),
        ("-|-", "? ?"),
        ("NULL|", "null null"),
        ("1E2|2E10|12E12", "? ? ?"),
        ("640 480|800 600", "? ?"),
        ("1.100.200|2.101.300", "? ?"),
        ("\"6,718\"|776", "6718 776"),
        ("\"6,718\"|\"1,234,567\"", "6718 1234567"),
        ("\"6,718\"|\"2,500\"", "? ?"),
        ("\"6,718\"|1776|5", "? ? ?"),
        ("\"1.10\"|\"1.1\"", r#""1.10" "1.1""#),
        ("\"1.10\"|2", "? ?"),
        ("45717|45730", "? ?"),
        ("31/01/2024|01/02/2024", r#""31/01/2024" "01/02/2024""#),
    ] {
        assert_eq!(column(cells, &[]), expected, "{cells}");
    }
}

#[test]
fn the_rest_of_a_table_says_what_commas_and_quotes_mean() {
    for (file, expected) in [
        ("a,b\n\"6,718\",\"2,500\"\n776,\"3,000\"\n", "2500 3000"),
        ("a,b\n\"12,5\",1.200\n\"3,25\",85\n", "1200 85"),
        ("n,ver\n1,\"1.10\"\n2,\"1.1\"\n", r#""1.10" "1.1""#),
        ("\"a\",\"b\"\n\"1\",\"1.10\"\n\"2\",NULL\n", "1.1 null"),
        ("a,b\n\"Ulm\",\"3\"\n", "3"),
        ("a,b\n\"1\",\"3\"\n", "?"),
        ("\"n\",\"ok\"\n1,\"false\"\n", "false"),
    ] {
        assert_eq!(
            last_column(file, ReadOptions::default(), &[]),
            expected,
            "{file}"
        );
    }
}

#[test]
fn the_type_date_gives_iso_text_in_the_order_that_the_column_shows() {
    for cells in [
        "31/01/2024|01/02/2024",
        "1/31/2024|2/1/2024",
        "31.01.2024|1.2.2024",
        "2024/01/31|2024-02-01",
        "31 Jan 2024|\"February 1, 2024\"",
        "45322|20240201",
    ] {
        assert_eq!(
            column(cells, &["day=date"]),
            r#""2024-01-31" "2024-02-01""#,
            "{cells}"
        );
    }

    assert_eq!(
        column("1/31/2024 2:30 PM|2024-02-01T09:00:00.5Z|NA", &["day=date"]),
        r#""2024-01-31T14:30:00" "2024-02-01T09:00:00.5Z" null"#
    );
    assert!(column("01/02/2024", &["day=date"]).contains("day-first or month-first"));
    assert_eq!(column("01/02/2024", &["day=day-first"]), "\"2024-02-01\"");

    for cells in [
        "31/01/2024|02/30/2024",
        "2024-01-31|2023-02-29",
        "2024-01-31|1/31/24",
    ] {
        assert!(
            column(cells, &["day=date"]).ends_with("in line 3 of t"),
            "{cells}"
        );
    }
}

#[test]
fn a_doubtful_row_is_refused_until_the_user_keeps_or_skips_it() {
    for (rows, said, kept) in [
        (
            "Ulm,3\nRome,4\nTotal,7",
            "line 4 (\"Total,7\") may be a total",
            "3 4 7",
        ),
        (
            "Ulm,3\nRome,4\nNorth Total:,7",
            "line 4 (\"North Total:,7\") may be a total",
            "3 4 7",
        ),
        (
            "Ulm,3\nRome,4\n(2 rows)",
            "line 4 (\"(2 rows)\") may be a comment",
            "3 4 null",
        ),
        (
            "Ulm,3\nRome,4\n* estimated,",
            "line 4 (\"* estimated,\") may be a comment",
            "3 4 null",
        ),
        (
            "Ulm,3\n#Bern,9\nRome,4",
            "line 3 (\"#Bern,9\") may be a comment",
            "3 9 4",
        ),
        (
            ",mm\nUlm,3\nRome,4",
            "line 2 (\",mm\") may contain units",
            "? ? ?",
        ),
        (
            "Ulm,3\n\"big,1\nx,2\nend\",5\nRome,4",
            "line 3 (\"\"big,1\") has a quote",
            "3 5 4",
        ),
        (
            "Ulm,3\nBern,1,5\nRome,4",
            "line 3 (\"Bern,1,5\") has more cells",
            "3 1 4",
        ),
    ] {
        let file = format!("place,rain\n{rows}\n");
        let refusal = last_column(&file, ReadOptions::default(), &[]);
        assert!(
            refusal.starts_with(said) && refusal.contains("--doubtful-rows"),
            "{refusal}"
        );
        assert_eq!(last_column(&file, SKIP, &[]), "3 4", "{file}");
        assert_eq!(last_column(&file, KEEP, &[]), kept, "{file}");
    }
}

#[test]
fn comments_are_left_out_and_rows_that_only_resemble_others_are_data() {
    for (file, expected) in [
        ("place,rain\nUlm,3\nRome,4\n# end of export\n", "3 4"),
        (
            "```csv\nplace,rain\nUlm,3\nplace,rain\nRome,4\n```\n",
            "3 4",
        ),
        (
            "film,by,n\nTotal Recall,Verhoeven,3\n#1 Crush,Garbage,4\n",
            "3 4",
        ),
        ("place,kind,rain\nUlm,a,3\nRome,b\n", "3 null"),
        (
            "place,rain\nUlm,-\nRome,3\nBern,4\nKiel,\n",
            "null 3 4 null",
        ),
        (
            "place,rain\nUlm,3\n\"Note: rain, hail\",\nand snow are in this one figure,\n",
            "3",
        ),
        ("place,2024\nUlm,3\n", "3"),
        ("id,400,410\n1,3,4\n", "4"),
        (",0,1\n0,3,4\n", "4"),
        ("place,note\nUlm,a\0b\n", "\"a\\u0000b\""),
    ] {
        assert_eq!(
            last_column(file, ReadOptions::default(), &[]),
            expected,
            "{file}"
        );
    }
}

#[test]
fn a_doubtful_header_is_refused_until_the_user_names_its_row() {
    let with_header = |file, row| {
        let options = ReadOptions {
            header_row: row,
            ..ReadOptions::default()
        };
        last_column(file, options, &[])
    };
    let headless = "Ulm,3\nRome,4\nOslo,5\n";
    assert!(with_header(headless, None).starts_with("line 1 (\"Ulm,3\") looks like data"));
    assert_eq!(with_header(headless, Some(0)), "3 4 5");
    assert_eq!(with_header(headless, Some(1)), "4 5");
    assert!(with_header("Ulm,3\nTotal,3\n", Some(0)).starts_with("line 2 "));
    assert!(with_header(",Sales,\nplace,kind,n\nUlm,a,b\n", None).contains("may be a title"));
    assert!(with_header("place|rain\nUlm|3\n", None).contains("--header-row N"));

    for spaced in ["1.5 20 7\n2.5 30 8\n", "Ulm  3\nRome 4\nOslo NA\n"] {
        assert!(with_header(spaced, None).contains("looks like data"));
    }
    assert_eq!(with_header("Rain 2024\nUlm 3\n", None), "\"Ulm 3\"");
    assert_eq!(with_header("Track 1\nIntro\n", None), "\"Intro\"");
}

#[test]
fn a_row_is_found_in_any_piece_of_a_file_and_the_other_rows_keep_their_lines() {
    let rows = "\"Ulm\nDonau\",1\nRome,2\n".repeat(PIECE_BYTES / 10);
    let file = format!("Rain\nplace,rain\n{rows}Total,9\n{rows}");
    let line = 3 + rows.lines().count();
    let refusal = survey("csv:4MiB", file.as_bytes(), ReadOptions::default()).unwrap_err();
    assert!(refusal.starts_with(&format!("line {line} ")), "{refusal}");
    let (text, _) = survey("csv:4MiB", file.as_bytes(), SKIP).unwrap();
    assert!(
        text == format!("place,rain\n{rows}\n{rows}"),
        "the text differs"
    );
}

#[test]
fn our_own_tables_read_back_with_the_same_values() {
    let names = [
        "word", "zip", "ver", "empty", "nul", "na", "t", "neg", "own", "big", "sp", "nl",
    ];
    let values = [
        r#""total"|"10115"|"1.10"|""|null|"NA"|"true"|"-3 dB"|"'=1"|18446744073709551616|" a "|"a\nb""#,
        r##""#c"|"20095"|"1.1"|null|null|"NA"|"false"|"+x"|"-"|5|"b"|"c""##,
        "null|null|null|null|null|null|null|null|null|null|null|null",
    ]
    .map(|row| row.split('|').collect::<Vec<_>>());
    let object = |row: &Vec<&str>| {
        let fields = names.iter().zip(row);
        let fields: Vec<_> = fields
            .map(|(name, value)| format!("\"{name}\":{value}"))
            .collect();
        format!("{{{}}}\n", fields.join(","))
    };
    let exact: String = values.iter().map(object).collect();

    for format in [ValueFormat::Csv, ValueFormat::Tsv] {
        let file = format.convert(exact.as_bytes()).unwrap();
        assert_eq!(rows(&file, ReadOptions::default(), &[]).unwrap(), values);
    }
}

#[test]
fn a_blank_string_among_dates_stays_in_a_typed_table() {
    let file = "day,\"\"\n\" \",\n31/01/2024,\n";
    let found = last_column(file, ReadOptions::default(), &[]);
    assert_eq!(found, r#"" " "31/01/2024""#);
}

#[test]
fn a_typed_table_that_somebody_has_edited_is_read_like_any_other() {
    let read = |file| last_column(file, ReadOptions::default(), &[]);
    assert_eq!(read("a,\"b\"\nx,NaN\ny,\"[1] \"\n,\n"), "NaN [1] null");
    assert_eq!(read("a,\"b\"\nx,9\ny,NA\nz,05\n"), "9 null 5");
    assert!(read("a,\"b\"\nx,1\nTotal,1\n").contains("may be a total"));

    let chosen = last_column("a,\"b\"\nx,\"[1] \"\n", ReadOptions::default(), &["text"]);
    assert_eq!(chosen, "\"[1]\"");
}

#[test]
fn a_file_that_is_not_utf8_is_refused_and_its_unchanged_bytes_make_a_column_ambiguous() {
    let file = b"place,rain\nM\xfcnchen,3\nM\xf6nchen,4\n";
    let refusal = rows(file, ReadOptions::default(), &[]).unwrap_err();
    assert!(refusal.contains("--encoding windows-1252"), "{refusal}");
    let unchanged = ReadOptions {
        keeps_bytes: true,
        ..ReadOptions::default()
    };
    assert_eq!(
        rows(file, unchanged, &[]).unwrap(),
        [["?", "3"], ["?", "4"]]
    );
}

#[test]
fn the_items_of_a_json_array_become_lines() {
    let unpacking = ReadOptions {
        unpacks_arrays: true,
        ..ReadOptions::default()
    };
    let lines = |file: &str| survey("lines:1MiB", file.as_bytes(), unpacking).unwrap();
    let array = "[\n  {\"a\": [1, 2], \"b\": \"x, ]\\\" y\"},\n  3\n]\n";
    assert_eq!(lines(array).0, "{\"a\":[1,2],\"b\":\"x, ]\\\" y\"}\n3\n");
    assert_eq!(lines("[\n  NaN,\n  -Infinity\n]\n").0, "NaN\n-Infinity\n");
    assert_eq!(lines("[{\"a\":1}]\n").0, "[{\"a\":1}]\n");
    assert!(lines("[\n{\"a\":1},\n").1.decide(&[]).is_err());
}
