//! Tests of workbooks. They are written as XML, because libraries write neither the 1904 date
//! system nor faults.

use super::{damaged, has_hidden_cells, read_sheet};
use std::io::{Cursor, Write as _};
use submitter_core::input::{
    CellDoubt, DoubtfulRows, HiddenCells, SheetOptions, SheetProblem, SheetReport,
};
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

const PACKAGE: &str = r#"<Relationships><Relationship Id="w" Type="x/relationships/officeDocument" Target="xl/workbook.xml"/></Relationships>"#;
const PARTS: &str = r#"<Relationships>
    <Relationship Id="a" Type="x/worksheet" Target="empty.xml"/>
    <Relationship Id="b" Type="x/worksheet" Target="data.xml"/></Relationships>"#;
/// The styles 1 to 3 are a date, a time of day and a duration.
const STYLES: &str = r#"<styleSheet><cellXfs><xf numFmtId="0"/><xf numFmtId="14"/><xf numFmtId="21"/><xf numFmtId="46"/></cellXfs></styleSheet>"#;
const TEXTS: &str = "<sst><si><t>Köln</t></si></sst>";

/// A workbook with the hidden, empty sheet `Old`, and the sheet `Data`. `after` follows its rows.
fn workbook(is_1904: bool, rows: &str, after: &str) -> Vec<u8> {
    with_styles(STYLES, is_1904, rows, after)
}

fn with_styles(styles: &str, is_1904: bool, rows: &str, after: &str) -> Vec<u8> {
    let sheets = format!(
        r#"<workbook><workbookPr date1904="{is_1904}"/><sheets><sheet name="Old" state="hidden" r:id="a"/><sheet name="Data" r:id="b"/></sheets></workbook>"#
    );
    let data = format!("<worksheet><sheetData>{rows}</sheetData>{after}</worksheet>");
    pack(&[
        ("_rels/.rels", PACKAGE),
        ("xl/_rels/workbook.xml.rels", PARTS),
        ("xl/workbook.xml", sheets.as_str()),
        ("xl/styles.xml", styles),
        ("xl/sharedStrings.xml", TEXTS),
        ("xl/empty.xml", "<worksheet><sheetData/></worksheet>"),
        ("xl/data.xml", data.as_str()),
    ])
}

fn pack(parts: &[(&str, &str)]) -> Vec<u8> {
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    for &(name, text) in parts {
        let options = SimpleFileOptions::default();
        archive.start_file(name, options).unwrap();
        archive.write_all(text.as_bytes()).unwrap();
    }
    archive.finish().unwrap().into_inner()
}

fn read(file: &[u8], wanted: Option<&str>) -> (Result<String, SheetProblem>, SheetReport) {
    let mut report = SheetReport::default();
    let options = SheetOptions {
        sheet: wanted.map(str::to_owned),
        ..SheetOptions::default()
    };
    let csv = read_sheet(file, &options, &mut report);
    (csv.map(|csv| String::from_utf8(csv).unwrap()), report)
}

#[test]
fn cells_keep_their_rows_and_values() {
    let rows = r#"<row r="2"><c r="B2" t="s"><v>0</v></c><c r="D2" t="str"><v>a,"b"</v></c></row>
        <row r="4"><c r="C4"><v>1234.5599999999999</v></c><c r="Z4" s="1"/></row>
        <row r="5"><c r="B5" t="inlineStr"><is><t>007</t></is></c><c t="b"><v>1</v></c>
        <c><f>1/B1</f><v>1E-300</v></c></row>"#;
    let (csv, report) = read(&workbook(false, rows, ""), None);
    let expected = ",,\nKöln,,\"a,\"\"b\"\"\"\n,,\n,1234.56,\n007,true,1e-300\n";
    assert_eq!(csv.unwrap(), expected);
    assert_eq!(report.sheet, "Data");
    assert_eq!(report.doubts, []);
}

#[test]
fn dates_and_times_are_those_of_the_calendar_in_both_systems() {
    for (is_1904, style, serial, expected) in [
        (false, 1, "45717", "2025-03-01"),
        (true, 1, "44255", "2025-03-01"),
        (false, 1, "59", "1900-02-28"),
        (false, 1, "61", "1900-03-01"),
        (true, 1, "59", "1904-02-29"),
        (false, 1, "2958465", "9999-12-31"),
        (false, 1, "45717.604166666664", "2025-03-01T14:30:00"),
        (false, 1, "45717.999999999", "2025-03-02"),
        (true, 2, "0.60416666666666663", "14:30:00"),
        (false, 2, "0.500002893518519", "12:00:00.250"),
        (false, 3, "1.5", "36:00:00"),
        (true, 3, "-0.0625", "-01:30:00"),
        // As openpyxl reads them.
        (false, 1, "-1", "1899-12-29"),
        (false, 1, "-18260.75", "1849-12-31T06:00:00"),
        (true, 1, "-1", "1903-12-31"),
        // There are no such dates.
        (false, 1, "60", "60"),
        (false, 1, "-0.5", "-0.5"),
        (false, 1, "-700000", "-700000"),
        (true, 1, "2958465", "2958465"),
    ] {
        let row = format!(r#"<row><c s="{style}"><v>{serial}</v></c></row>"#);
        let (csv, report) = read(&workbook(is_1904, &row, ""), None);
        assert_eq!(csv.unwrap().trim_end(), expected);
        let is_as_shown = serial != expected && !expected.contains('.');
        assert_eq!(report.doubts.is_empty(), is_as_shown, "{serial}");
    }
}

#[test]
fn an_integer_that_may_be_rounded_causes_a_doubt() {
    for (written, expected) in [
        ("9007199254740991", "9007199254740991"),
        ("9007199254740993", "9007199254740992"),
        ("-10000000000000001", "-10000000000000000"),
        ("18446744073709552000", "18446744073709551616"),
    ] {
        let row = format!("<row><c><v>{written}</v></c></row>");
        let (csv, report) = read(&workbook(false, &row, ""), None);
        assert_eq!(csv.unwrap().trim_end(), expected);
        let doubt = (written != expected).then(|| (CellDoubt::Rounded, "A1".to_owned()));
        assert_eq!(report.doubts, Vec::from_iter(doubt));
    }
}

#[test]
fn a_formula_without_a_result_is_refused_and_errors_are_text() {
    let errors = r#"<c r="A1" t="str"><f>""</f><v></v></c><c r="B1" t="e"><v>#DIV/0!</v></c>"#;
    let read_row = |cells: &str| read(&workbook(false, &format!("<row>{cells}</row>"), ""), None).0;
    assert_eq!(read_row(errors).unwrap(), "#DIV/0!\n");
    let formula = r#"<c r="C1"><f>1+1</f><v/></c>"#;
    assert_eq!(
        read_row(formula),
        Err(SheetProblem::NotComputed("C1".into()))
    );
}

#[test]
fn a_merged_name_is_repeated_and_a_merged_number_counts_once_only_if_the_user_says_so() {
    let mut book = rust_xlsxwriter::Workbook::new();
    let sheet = book.add_worksheet();
    let plain = rust_xlsxwriter::Format::new();
    sheet.merge_range(0, 0, 1, 0, "Ulm", &plain).unwrap();
    sheet.merge_range(0, 2, 1, 2, "", &plain).unwrap();
    sheet.write(0, 2, 9).unwrap();
    sheet.merge_range(1, 3, 9, 3, "wet", &plain).unwrap();
    sheet.write_column(0, 1, [3, 4, 5]).unwrap();
    // This number has only its own row, because the next one is otherwise empty.
    sheet.merge_range(2, 2, 3, 2, "", &plain).unwrap();
    sheet.write(2, 2, 8).unwrap();
    let file = book.save_to_buffer().unwrap();
    let refusal = SheetProblem::MergedNumber("C2".into());
    assert_eq!(read(&file, None).0, Err(refusal));

    let options = SheetOptions {
        doubtful_rows: Some(DoubtfulRows::Keep),
        ..SheetOptions::default()
    };
    let csv = read_sheet(&file, &options, &mut SheetReport::default());
    assert_eq!(csv.unwrap(), b"Ulm,3,9,\nUlm,4,,wet\n,5,8,wet\n");

    let sheet = book.worksheet_from_index(0).unwrap();
    sheet.clear_cell(0, 2);
    assert!(read(&book.save_to_buffer().unwrap(), None).0.is_ok());
}

#[test]
fn text_cells_keep_their_quotes_if_they_are_codes_or_have_the_format_text() {
    let mut book = rust_xlsxwriter::Workbook::new();
    let sheet = book.add_worksheet();
    let columns = [
        ["1.10", "1.1"],
        ["2E3", "7"],
        ["10115", "20095"],
        ["12.50", "3.25"],
    ];
    sheet.write_column_matrix(0, 0, columns).unwrap();
    let as_text = rust_xlsxwriter::Format::new().set_num_format("@");
    sheet
        .write_column_with_format(0, 4, ["NA", "5"], &as_text)
        .unwrap();
    let expected = r#""1.10","2E3","10115",12.50,"NA"
"1.1","7","20095",3.25,"5"
"#;
    assert_eq!(
        read(&book.save_to_buffer().unwrap(), None).0.unwrap(),
        expected
    );
}

#[test]
fn a_first_sheet_of_notes_is_passed_over_unless_it_is_a_table() {
    for (name, columns, expected) in [
        ("Read me", 1, "Data"),
        ("Notes", 2, "Notes"),
        ("Words", 1, "Words"),
    ] {
        let mut book = rust_xlsxwriter::Workbook::new();
        let first = book.add_worksheet().set_name(name).unwrap();
        first.write_row(0, 0, vec!["text"; columns]).unwrap();
        let second = book.add_worksheet().set_name("Data").unwrap();
        second.write(0, 0, 1).unwrap();
        assert_eq!(
            read(&book.save_to_buffer().unwrap(), None).1.sheet,
            expected
        );
    }
}

#[test]
fn a_missing_or_empty_sheet_is_refused_with_the_other_sheets() {
    let file = workbook(false, "<row><c><v>1</v></c></row>", "");
    let (csv, report) = read(&file, Some("Old"));
    assert_eq!(csv, Err(SheetProblem::Empty("Old".into())));
    assert_eq!(report.choice(), r#"; --sheet can choose "Data""#);
    let (csv, report) = read(&file, Some("New"));
    assert_eq!(csv, Err(SheetProblem::NoSheet("New".into())));
    assert_eq!(report.sheets, ["Old", "Data"]);
}

#[test]
fn styles_that_repeat_a_long_text_many_times_are_refused() {
    for (quote, formats, is_read) in [('"', 10, true), ('"', 3_000, false), ('\'', 3_000, false)] {
        let (code, formats) = (
            "0".repeat(100_000),
            r#"<xf numFmtId="164"/>"#.repeat(formats),
        );
        let styles = format!(
            r#"<styleSheet><numFmts><numFmt numFmtId="164" formatCode={quote}{code}{quote}/></numFmts><cellXfs>{formats}</cellXfs></styleSheet>"#
        );
        let file = with_styles(&styles, false, "<row><c><v>1</v></c></row>", "");
        let expected = if is_read {
            Ok("1\n".to_owned())
        } else {
            Err(SheetProblem::Damaged("its styles are too large".into()))
        };
        assert_eq!(read(&file, None).0, expected);
    }
}

#[test]
fn sheets_that_repeat_a_long_path_many_times_are_refused() {
    let long = "a".repeat(60_000);
    for (folder, target, sheets, is_read) in [
        ("xl", long.as_str(), 10, true),
        ("xl", "data.xml", 10_000, true),
        ("xl", long.as_str(), 10_000, false),
        (long.as_str(), "data.xml", 10_000, false),
    ] {
        let package = PACKAGE.replace("xl/workbook.xml", &format!("{folder}/list"));
        let sheets = r#"<x:sheet name="Data" r:id="b"/>"#.repeat(sheets);
        let data = "<worksheet><sheetData><row><c><v>1</v></c></row></sheetData></worksheet>";
        let paths = [
            format!("{folder}/_rels/list.rels"),
            format!("{folder}\\LIST"),
            format!("{folder}/{target}"),
        ];
        let parts = PARTS.replace("data.xml", target);
        let list = format!("<workbook>{sheets}</workbook>");
        let file = pack(&[
            ("_rels/.rels", package.as_str()),
            (paths[0].as_str(), parts.as_str()),
            (paths[1].as_str(), list.as_str()),
            (paths[2].as_str(), data),
        ]);
        let expected = if is_read {
            Ok("1\n".to_owned())
        } else {
            Err(damaged("its list of sheets is too large"))
        };
        assert_eq!(read(&file, None).0, expected);
    }
}

#[test]
fn parts_that_share_their_bytes_are_refused() {
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    let options = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
    archive.start_file("a.rels", options).unwrap();
    archive.write_all(&[b' '; 1000]).unwrap();
    archive.shallow_copy_file("a.rels", "b.rels").unwrap();
    let file = archive.finish().unwrap().into_inner();
    assert_eq!(read(&file, None).0, Err(damaged("its parts overlap")));
}

#[test]
fn an_oversized_or_damaged_workbook_is_refused() {
    let problem = |file: &[u8]| read(file, None).0.unwrap_err();
    let padded = workbook(false, &" ".repeat(17 << 20), "");
    assert_eq!(problem(&padded), SheetProblem::TooLarge);
    let corners = r#"<row><c r="A1"><v>1</v></c></row><row><c r="XFD1048576"><v>1</v></c></row>"#;
    assert_eq!(
        problem(&workbook(false, corners, "")),
        SheetProblem::DistantCell("XFD1048576".into())
    );
    assert_eq!(problem(b"\xd0\xcf\x11\xe0rest"), SheetProblem::Locked);
    let backwards = r#"<row><c r="B1"><v>1</v></c><c r="A1"><v>1</v></c></row>"#;
    let file = workbook(false, backwards, "");
    assert!(problem(&file).to_string().contains("out of order"));
    assert!(matches!(problem(&file[..200]), SheetProblem::Damaged(_)));
}

#[test]
fn a_total_is_refused_until_the_user_keeps_or_skips_it() {
    let with_formulas = |formulas: &[&str]| {
        let cell = |formula: &&str| format!("<row><c>{formula}<v>1</v></c></row>");
        workbook(false, &formulas.iter().map(cell).collect::<String>(), "")
    };
    for formula in ["SUM(A$1:A2)", "A1+A2", "SUBTOTAL(109,Sales[amount])"] {
        let file = with_formulas(&["", "", &format!("<f>{formula}</f>")]);
        assert_eq!(read(&file, None).0, Err(SheetProblem::Total("A3".into())));
        for (choice, expected) in [
            (DoubtfulRows::Keep, "1\n1\n1\n"),
            (DoubtfulRows::Skip, "1\n1\n\n"),
        ] {
            let options = SheetOptions {
                doubtful_rows: Some(choice),
                ..SheetOptions::default()
            };
            let csv = read_sheet(&file, &options, &mut SheetReport::default());
            assert_eq!(csv.unwrap(), expected.as_bytes());
        }
    }

    let elsewhere = ["", "", "<f>SUM(Old!A1:A2)+SUM(AB1:AB2)+A2*A2</f>"];
    let running = ["", "", "<f>A1+A2</f>", "<f>A2+A3</f>"];
    for formulas in [&elsewhere[..], &running] {
        assert!(read(&with_formulas(formulas), None).0.is_ok());
    }
}

#[test]
fn hidden_digits_keep_their_values_and_cause_a_doubt() {
    for (value, has_doubt) in [
        ("1.2000000000000002", true),
        ("0.7999999999999999", true),
        ("0.3333333333333333", false),
    ] {
        let row = format!("<row><c><v>{value}</v></c></row>");
        let (csv, report) = read(&workbook(false, &row, ""), None);
        assert_eq!(csv.unwrap().trim(), value);
        assert_eq!(report.doubts.is_empty(), !has_doubt, "{value}");
    }
}

#[test]
fn a_formula_from_a_library_is_refused_and_shown_milliseconds_cause_no_doubt() {
    let mut book = rust_xlsxwriter::Workbook::new();
    let sheet = book.add_worksheet();
    let precise = rust_xlsxwriter::Format::new().set_num_format("mm:ss.000");
    sheet.write_with_format(0, 0, 0.000_01, &precise).unwrap();
    sheet.write_formula(0, 2, "=2*5").unwrap();
    let (csv, report) = read(&book.save_to_buffer().unwrap(), None);
    assert_eq!(csv, Err(SheetProblem::NotComputed("C1".into())));
    assert_eq!(report.doubts, []);
}

/// Three rows of the columns A to D. Each cell has its own address.
fn addresses(hide: impl FnOnce(&mut rust_xlsxwriter::Worksheet)) -> rust_xlsxwriter::Workbook {
    let mut book = rust_xlsxwriter::Workbook::new();
    let sheet = book.add_worksheet().set_name("R&D").unwrap();
    for row in 0..3 {
        let cells = ["A", "B", "C", "D"].map(|column| format!("{column}{}", row + 1));
        sheet.write_row(row, 0, cells).unwrap();
    }
    hide(sheet);
    book
}

fn read_hidden(file: &[u8], choice: HiddenCells) -> String {
    let options = SheetOptions {
        hidden_cells: Some(choice),
        ..SheetOptions::default()
    };
    let csv = read_sheet(file, &options, &mut SheetReport::default());
    String::from_utf8(csv.unwrap()).unwrap()
}

#[test]
fn hidden_cells_are_refused_until_the_user_includes_or_excludes_them() {
    let mut book = addresses(|sheet| {
        sheet.set_column_range_hidden(1, 2).unwrap();
        sheet.set_row_hidden(1).unwrap();
    });
    let file = book.save_to_buffer().unwrap();

    let refusal = read(&file, None).0.unwrap_err().to_string();
    assert!(refusal.contains("in columns B:C and row 2."), "{refusal}");
    assert!(has_hidden_cells(&file));
    let all = "A1,B1,C1,D1\nA2,B2,C2,D2\nA3,B3,C3,D3\n";
    assert_eq!(read_hidden(&file, HiddenCells::Include), all);
    assert_eq!(
        read_hidden(&file, HiddenCells::Exclude),
        "A1,D1\n,\nA3,D3\n"
    );
}

#[test]
fn a_row_is_hidden_by_a_filter_or_by_its_height_and_needs_no_number() {
    let mut book = addresses(|sheet| {
        let filter = rust_xlsxwriter::FilterCondition::new().add_list_filter("A3");
        sheet.autofilter(0, 0, 2, 3).unwrap();
        sheet.filter_column(0, &filter).unwrap();
    });
    let rows = r#"<row><c><v>1</v></c></row><row ht="0"><c><v>2</v></c></row>
        <row hidden="false"><c><v>3</v></c></row>"#;
    for file in [book.save_to_buffer().unwrap(), workbook(false, rows, "")] {
        let refusal = read(&file, None).0.unwrap_err().to_string();
        assert!(refusal.contains("in row 2."), "{refusal}");
    }
}

#[test]
fn hidden_rows_and_columns_without_content_do_not_count() {
    let mut book = addresses(|sheet| {
        sheet.set_column_range_hidden(4, 16_383).unwrap();
        sheet.set_row_hidden(7).unwrap();
    });
    book.add_worksheet().set_hidden(true);
    let file = book.save_to_buffer().unwrap();
    assert!(read(&file, None).0.is_ok());
    assert!(!has_hidden_cells(&file));
}

#[test]
fn a_hidden_sheet_counts_only_if_the_workbook_is_sent_whole() {
    let mut book = addresses(|_| {});
    let salaries = book.add_worksheet().set_very_hidden(true);
    salaries.write(0, 0, "salary").unwrap();
    let file = book.save_to_buffer().unwrap();
    assert!(!read(&file, None).0.unwrap().contains("salary"));
    assert!(has_hidden_cells(&file));
}
