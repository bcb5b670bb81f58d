//! Spreadsheets as results and as input, and input in older encodings.

use tests::command_line::CommandLine;
use tests::spreadsheet;

#[test]
fn a_spreadsheet_has_numbers_as_numbers_and_all_else_as_text() {
    let user = CommandLine::default();
    user.file("words.txt", "=1+1\n007\n+49 Vertrieb\n@home\n");
    user.file(
        "length.js",
        "const map = line => ({ word: line, half: line.length / 2 })",
    );
    let run = [
        "program",
        "run",
        "--function",
        "length.js",
        "--input",
        "words.txt",
    ];
    let _ = user
        .run(&[&run[..], &["--format", "xlsx", "--output", "out.xlsx"]].concat())
        .ended(0);
    let file = user.read("out.xlsx");
    assert_eq!(
        spreadsheet::rows(&file),
        [
            "'word'|'half'",
            "'=1+1'|2",
            "'007'|1.5",
            "'+49 Vertrieb'|6",
            "'@home'|2.5"
        ]
    );
}

/// Runs a function with these flags, and returns its file `name` and what it has said.
fn written(user: &CommandLine, script: &str, flags: &str, name: &str) -> (Vec<u8>, String) {
    user.file("own.js", script);
    let line = format!("program run --function own.js {flags} --output {name}");
    let ran = user.run(&line.split(' ').collect::<Vec<_>>()).ended(0);
    let file = user.read(name);
    (file, ran.stderr)
}

#[test]
fn a_sheet_of_a_workbook_is_an_input_or_the_points_of_a_sweep() {
    let user = CommandLine::default();
    let sales = ["'Id'|'Day'|'Amount'", "'10115'|2025-03-01|1.234"];
    let sheets = [("Notes", &["'Read me'"][..]), ("Sales", &sales[..])];
    user.file("book.xlsx", spreadsheet::workbook(&sheets));
    let script = "const mapRow = row => `${row.Day} ${number(row.Amount)}`";
    let (file, said) = written(&user, script, "--input book.xlsx --sheet Sales", "r.txt");
    assert_eq!(file, b"2025-03-01 1.234\n");
    assert!(said.contains("sheet \"Sales\" read as CSV"), "{said}");
    let script = "const mapRow = row => typeof row.Id";
    let (file, _) = written(&user, script, "--sweep book.xlsx --sheet Sales", "r.csv");
    assert_eq!(
        file,
        b"Id,Day,Amount,result\n10115,2025-03-01,1.234,string\n"
    );
    for (flags, cause) in [
        (
            "--input book.xlsx --sheet Costs",
            "choose \"Notes\", \"Sales\"",
        ),
        ("--input r.csv --sheet Sales", "--sheet needs an .xlsx file"),
        ("--sweep r.csv --sheet Sales", "--sheet needs an .xlsx file"),
    ] {
        let line = format!("program run --function own.js {flags}");
        let ran = user.run(&line.split(' ').collect::<Vec<_>>()).ended(2);
        assert!(ran.stderr.contains(cause), "{}", ran.stderr);
    }
}

#[test]
fn a_name_that_ends_in_xlsx_gets_a_workbook_of_the_values() {
    let user = CommandLine::default();
    let script = r"const mapRow = ({ n }) =>
        ({ power: 2 ** n, id: 10n ** 18n + BigInt(n - 1), note: 'a\nb\\n', zip: '10115', odd: n == 1 })";
    let (file, _) = written(&user, script, "--sweep n=1,60", "r.XLSX");
    assert_eq!(
        spreadsheet::rows(&file),
        [
            "'n'|'power'|'id'|'note'|'zip'|'odd'",
            "1|2|'1000000000000000000'|'a\nb\\n'|'10115'|true",
            "60|1152921504606847000|'1000000000000000059'|'a\nb\\n'|'10115'|false",
        ]
    );
    let (file, _) = written(&user, "row => 1", "--sweep n=1 --format exact", "r.xlsx");
    assert_eq!(file, b"n\tresult\n1\t1\n");
    let zip = r"n => 'PK\x03\x04'";
    let (file, _) = written(&user, zip, "--range 0..1", "own.xlsx");
    assert_eq!(file, b"PK\x03\x04\n");
}

#[test]
fn a_parameter_that_the_function_gets_as_text_is_text_in_a_workbook() {
    let user = CommandLine::default();
    user.file("p.csv", "id,n\n\"1234.50\",1.50\n\"10115\",2\nnone,3\n");
    let script = "const mapRow = row => ({ ...row, type: typeof row.id })";
    let (file, _) = written(&user, script, "--sweep p.csv", "r.xlsx");
    assert_eq!(
        spreadsheet::rows(&file),
        [
            "'id'|'n'|'type'",
            "'1234.50'|1.5|'string'",
            "'10115'|2|'string'",
            "'none'|3|'string'"
        ]
    );
    let (file, _) = written(&user, script, "--sweep p.csv", "r.csv");
    let expected = "id,n,type\n1234.50,1.50,string\n10115,2,string\nnone,3,string\n";
    assert_eq!(file, expected.as_bytes());
    let run = "program run --function own.js --sweep p.csv --output-dir res";
    let _ = user.run(&run.split(' ').collect::<Vec<_>>()).ended(0);
    assert!(user.home().join("res/id=10115,n=2").exists());

    user.file("echo.wasm", tests::programs::echo());
    let run = "program run echo.wasm --sweep p.csv --output tool.xlsx -- {id}";
    let _ = user.run(&run.split(' ').collect::<Vec<_>>()).ended(0);
    let file = user.read("tool.xlsx");
    let rows = spreadsheet::rows(&file);
    assert!(rows[1].starts_with("'1234.50'|1.5"), "{rows:?}");
}

#[test]
fn one_postcode_keeps_its_column_text_and_one_long_id_only_itself() {
    let script = r"n => ['10115\t2', '01067\t1234567890123456']";
    let (file, _) = written(&CommandLine::default(), script, "--range 0..1", "r.xlsx");
    assert_eq!(
        spreadsheet::rows(&file),
        ["'10115'|2", "'01067'|'1234567890123456'"]
    );
}

#[test]
fn a_sheet_that_is_too_large_for_memory_is_complete() {
    let script = r"n => `${n}\t=a${'\t1'.repeat(999)}`";
    let (file, _) = written(&CommandLine::default(), script, "--range 0..501", "r.xlsx");
    let row = |n| format!("{n}|'=a'{}", "|1".repeat(999));
    assert!(spreadsheet::rows(&file).into_iter().eq((0..501).map(row)));
}

#[test]
fn rows_get_commas_on_request_and_a_csv_file_without_them_has_a_warning() {
    let user = CommandLine::default();
    let objects = "n => ({ n, note: '=a,b' })";
    let (file, said) = written(&user, objects, "--range 0..1", "r.csv");
    assert_eq!(file, b"{\"n\":0,\"note\":\"=a,b\"}\n");
    assert!(said.contains("add --format csv"), "{said}");
    for (script, flags, expected) in [
        (
            objects,
            "--range 0..1 --format csv",
            "n,note\n0,\"'=a,b\"\n",
        ),
        ("n => `${n},a`", "--range 0..1", "0,a\n"),
    ] {
        let (file, said) = written(&user, script, flags, "r.csv");
        assert_eq!(file, expected.as_bytes());
        assert!(!said.contains("Warning"), "{said}");
    }
}

#[test]
fn a_function_that_no_coordinator_would_take_is_not_read() {
    let user = CommandLine::default();
    let file = std::fs::File::create(user.home().join("big.js")).unwrap();
    file.set_len((64 << 20) + 1).unwrap();
    let ran = user.run(&["program", "run", "--function", "big.js", "--range", "0..1"]);
    let said = ran.ended(2).stderr;
    assert!(said.contains("larger than the allowed 64"), "{said}");
}

#[test]
fn an_older_encoding_is_converted_only_on_request() {
    let user = CommandLine::default();
    user.file("old.txt", b"caf\xe9 noir\n");
    user.file("chinese.txt", b"\xd6\xda\xca\xd6\n");
    user.file("new.txt", "plain\n".repeat(50_000) + "caf\u{e9}\n");
    let grep = |more: &[&str]| {
        user.run(
            &[
                &[
                    "program",
                    "run",
                    "grep",
                    "--arg",
                    "pattern=caf|众",
                    "--input",
                ],
                more,
            ]
            .concat(),
        )
    };
    let _ = user
        .run(&[
            "program",
            "run",
            "primes",
            "--range",
            "0..9",
            "--encoding",
            "gbk",
        ])
        .ended(2);
    let refused = grep(&["old.txt"]).ended(2);
    assert!(
        refused.stderr.contains("--encoding windows-1252"),
        "{}",
        refused.stderr
    );
    for (file, encoding, text) in [
        ("old.txt", "windows-1252", "café noir"),
        ("chinese.txt", "gbk", "众手"),
        ("new.txt", "windows-1252", "café"),
    ] {
        let converted = grep(&[file, "--encoding", encoding]).ended(0);
        assert!(converted.text().contains(text), "{}", converted.text());
    }
    assert!(
        grep(&["old.txt", "--encoding", "klingon"])
            .ended(2)
            .stderr
            .contains("klingon")
    );
}

#[test]
fn the_header_row_is_suggested_and_then_honoured_or_refused() {
    let user = CommandLine::default();
    let rows = ["''|'Rain'", "'place'|'mm'|'days'", "'Ulm'|10|1"];
    user.file("b.xlsx", spreadsheet::workbook(&[("Rain", &rows[..])]));
    user.file("t.jsonl", "{\"mm\":1}\n{\"mm\":2}\n");
    let script = "const mapRow = row => row.mm";
    let (file, _) = written(&user, script, "--input b.xlsx --header-row 2", "r");
    assert_eq!(file, b"10\n");
    let (file, _) = written(&user, script, "--sweep b.xlsx --header-row 2", "r.csv");
    assert_eq!(file, b"place,mm,days,result\nUlm,10,1,10\n");
    for (flags, cause) in [
        ("csv-stats --input b.xlsx", "as --header-row N"),
        ("wordcount --input b.xlsx --header-row 2", "a split by csv"),
        ("csv-stats --input b.xlsx --header-row 9", "row 9 cannot"),
        (
            "--function own.js --sweep n=1 --header-row 2",
            "with a file",
        ),
        ("--function own.js --sweep t.jsonl", "JSON Lines"),
        ("--function own.js --input t.jsonl", "JSON Lines"),
    ] {
        let line = format!("program run {flags}");
        let ran = user.run(&line.split(' ').collect::<Vec<_>>()).ended(2);
        assert!(ran.stderr.contains(cause), "{}", ran.stderr);
    }
}

#[test]
fn dates_between_tabs_become_dates_and_unexpected_text_gets_a_warning() {
    let user = CommandLine::default();
    let dates = r"n => '2025-03-01\t2025-03-01T12:00:00\t2025-02-30\t2025-03-01T12:00:00Z'";
    let (file, _) = written(&user, dates, "--range 0..1", "r.xlsx");
    assert_eq!(
        spreadsheet::rows(&file),
        ["45717|45717.5|'2025-02-30'|'2025-03-01T12:00:00Z'"]
    );
    let strings = "n => ({ n, zip: '01067', day: '2025-03-01', amount: '3.5' })";
    for (script, name, warning) in [
        (strings, "r.xlsx", "are strings: \"day\", \"amount\"."),
        ("n => 'Ulm,3'", "r.xlsx", "use --output NAME.csv"),
        ("n => n", "r.ods", "ends in .xlsx"),
    ] {
        let (_, said) = written(&user, script, "--range 0..1", name);
        assert!(said.contains(warning), "{said}");
    }
}

#[test]
fn a_result_of_lists_reads_back_as_lists_or_as_a_table_without_a_header() {
    let user = CommandLine::default();
    let lists = r#"const mapValue = (n) => ["w" + "abc"[n], "x" + "abc"[n]]"#;
    let copy = "const mapValue = (value) => value";
    for name in ["l.csv", "l.xlsx"] {
        written(&user, lists, "--range 0..3", name);
        let (file, _) = written(&user, copy, &format!("--input {name}"), "r.jsonl");
        assert_eq!(file, b"[\"wa\",\"xa\"]\n[\"wb\",\"xb\"]\n[\"wc\",\"xc\"]\n");
    }

    let first = "const mapRow = (row) => row['column 1']";
    let (file, _) = written(&user, first, "--input l.csv", "r.txt");
    assert_eq!(file, b"wa\nwb\nwc\n");
}

#[test]
fn bytes_read_back_from_a_table_and_are_written_as_they_are_on_request() {
    let user = CommandLine::default();
    let rows = "const mapValue = (n) => ({ n, data: Uint8Array.of(n, 255) })";
    written(&user, rows, "--range 0..2", "b.csv");
    let data = "const mapValue = (row) => row.data";
    let (file, _) = written(&user, data, "--input b.csv --format bytes", "r.png");
    assert_eq!(file, [0, 255, 1, 255]);
}
