//! Files as people save them give the right cells, or a message with line and column.

use super::*;
use shared::sum::form::Range;

fn columns() -> [Column; 2] {
    let range = Range {
        min: -50.0,
        max: 5000.0,
        decimals: 1,
    };
    let choices = Values::Choices(vec!["Köln".to_owned(), "New York".to_owned()]);
    [
        Column {
            name: "city".to_owned(),
            values: choices,
            optional: false,
        },
        Column {
            name: "rain".to_owned(),
            values: Values::Numbers(range),
            optional: true,
        },
    ]
}

fn read(file: &[u8]) -> Result<Table, FileProblem> {
    read_of(file, &columns(), None)
}

fn read_of(file: &[u8], asked: &[Column], mark: Option<char>) -> Result<Table, FileProblem> {
    let values = Values::Choices(vec!["partial".to_owned(), "Subtotal".to_owned()]);
    let kind = Column {
        name: "kind".to_owned(),
        values,
        optional: true,
    };
    let form = Form {
        max_rows: 4,
        columns: [columns().as_slice(), &[kind]].concat(),
        ..Form::default()
    };
    Table::read(submitter_core::table_text::read(file)?, asked, &form, mark)
}

#[test]
fn one_table_is_read_in_all_its_forms() {
    let plain = "city,rain\nKöln,-3.5\nNew York,1200\nKöln,\n";
    let utf16 = [0xfeff]
        .into_iter()
        .chain(plain.replace(',', "\t").encode_utf16().collect::<Vec<_>>());
    for file in [
        plain.as_bytes(),
        plain.trim_end().as_bytes(),
        plain.replace('\n', "\r").as_bytes(),
        plain.replace('ö', "o\u{308}").as_bytes(),
        "ｃｉｔｙ;ＲＡＩＮ\nKöln;－３．５\nＮｅｗ\u{3000}York;１２００\nKöln;\n".as_bytes(),
        &utf16.flat_map(u16::to_le_bytes).collect::<Vec<_>>(),
        "\u{feff}sep=;\r\nRain ;CITY;;\r\n−3,5;köln;;\r\n;;;\r\n1.200;New\u{a0}York;;\r\n;Köln\r\n".as_bytes(),
        "Rain, by city\n\nnote,city,rain\n\"two\nlines\", \"Köln\" , -3.50\n5\" pipe,New York,\"1,200\"\n,Köln\n".as_bytes(),
        b"city,rain,note\nK\xc3\xb6ln,-35e-1,caf\xe9\nNew York,1 200,\nK\xc3\xb6ln,,\n",
    ] {
        let table = read(file).unwrap();
        let cells = [Some(0), Some(-35), Some(1), Some(12_000), Some(0), None];
        assert_eq!(table.cells, cells, "{}", String::from_utf8_lossy(file));
        assert_eq!(table.notes, []);
    }
}

#[test]
fn a_header_that_is_one_cell_short_gets_a_note() {
    let table = read_of(b"rain\twind\n7\t3\t1\n6\t4\t0\n", &columns()[1..], None).unwrap();
    assert_eq!(table.cells, [Some(30), Some(40)]);
    assert_eq!(table.notes, [FileNote::RowNames]);
}

#[test]
fn a_single_column_may_have_decimal_commas_and_empty_cells() {
    let table = read_of(b"rain\n3,5\n\"\"\n\n", &columns()[1..], None).unwrap();
    assert_eq!(table.cells, [Some(35), None]);
}

#[test]
fn words_for_a_missing_value_are_empty_cells_of_an_optional_column() {
    let table = read("city,rain\nKöln,NA\nKöln,#N/A\nKöln,null\nKöln,1\n".as_bytes()).unwrap();
    let rain: Vec<Cell> = table.rows().map(|row| row[1]).collect();
    assert_eq!(rain, [None, None, None, Some(10)]);
    let note = "column \"rain\": cells like \"NA\" count as empty, first in line 2";
    assert_eq!(
        table
            .notes
            .iter()
            .map(ToString::to_string)
            .collect::<Vec<_>>(),
        [note]
    );
    assert!(matches!(
        read(b"city,rain\nNA,1\n"),
        Err(FileProblem::NoChoice { .. })
    ));
    let region = Column {
        name: "region".to_owned(),
        values: Values::Choices(vec!["EU".to_owned(), "NA".to_owned()]),
        optional: true,
    };
    let table = read_of(b"region\nNA\nN/A\n", &[region], None).unwrap();
    assert_eq!(table.cells, [Some(1), None]);
}

#[test]
fn a_column_that_is_not_asked_for_can_show_the_decimal_mark() {
    let table = read("city;wind;rain\nKöln;3,5;1.200\n".as_bytes()).unwrap();
    assert_eq!((table.cells[1], table.notes), (Some(12_000), Vec::new()));
}

#[test]
fn a_full_width_comma_or_a_superscript_is_no_part_of_a_number() {
    for cell in ["4，5", "1，200", "10²"] {
        let table = read(format!("city,rain,days\nKöln,{cell}\n").as_bytes());
        assert!(
            matches!(table, Err(FileProblem::NotNumber { line: 2, .. })),
            "{cell}"
        );
    }
}

#[test]
fn a_stated_decimal_mark_decides() {
    let read = |cell: &str, mark| {
        read_of(
            format!("city;rain\nKöln;{cell}\n").as_bytes(),
            &columns(),
            Some(mark),
        )
    };
    for (mark, tenths) in [('.', 12), (',', 12_000)] {
        let table = read("1.200", mark).unwrap();
        assert_eq!((table.cells[1], table.notes), (Some(tenths), Vec::new()));
    }
    assert!(matches!(
        read("2,5", '.'),
        Err(FileProblem::NotNumber { .. })
    ));
}

#[test]
fn a_row_that_may_sum_up_others_is_told() {
    for (rows, line) in [
        ("a,5\nb,6\n,11\n", Some(4)),
        ("a,5\nNorth Total,5\nb,1\n", Some(3)),
        ("a,5\nAverage,5\n", Some(3)),
        ("a,5\nb,0\nc,5\n", None),
        ("subtotal,5\n", None),
    ] {
        let table = read_of(
            format!("kind,rain\n{rows}").as_bytes(),
            &columns()[1..],
            None,
        )
        .unwrap();
        assert_eq!(
            table.notes,
            Vec::from_iter(line.map(|line| FileNote::MaybeTotal { line })),
            "{rows}"
        );
    }
}

#[test]
fn rounding_and_a_guessed_decimal_mark_are_told() {
    let notes = |file: &str| {
        read(file.as_bytes())
            .unwrap()
            .notes
            .iter()
            .map(ToString::to_string)
            .collect::<Vec<_>>()
    };
    assert_eq!(
        notes("city,rain\nKöln,1\nKöln,2.25\n"),
        ["column \"rain\": numbers were rounded to 1 decimals, first in line 3"]
    );
    assert_eq!(
        notes("city;rain\nKöln;1.200\n"),
        ["line 2, column \"rain\": \"1.200\" was read as 1200"]
    );
    for (file, guesses) in [
        ("city;rain\nKöln;1.200\nKöln;3.5\n", 1),
        ("city,rain\nKöln,1.200\nKöln,\"2,5\"\n", 1),
        ("city,rain\nKöln,\"1,200\"\n", 1),
        ("city,rain\nKöln,1.200\n", 0),
        ("city;rain\nKöln;１．２００\n", 1),
        ("city,rain\nKöln,\"1,200\"\nKöln,３．５\n", 0),
    ] {
        assert_eq!(notes(file).len(), guesses, "{file}");
    }
}

#[test]
fn a_wrong_file_gets_a_message_with_line_and_column() {
    let message = |file: &[u8]| read(file).unwrap_err().to_string();
    for (file, words) in [
        ("", "it has no rows"),
        (
            "town,rain\nKöln,1\n",
            "line 1: the header has no column \"city\"; it has town, rain",
        ),
        (
            "city,rain,Rain\nKöln,1,2\n",
            "line 1: the header has the column \"rain\" twice",
        ),
        (
            "\n\ncity,rain\r\n\r\nKöln,12 mm\r\n",
            "line 5, column \"rain\": \"12 mm\" is not a number",
        ),
        (
            "city,rain,note\nKöln,1,\"a\nb\"\nKöln,5000.1\n",
            "line 4, column \"rain\": \"5000.1\" is not between -50 and 5000",
        ),
        (
            "city,rain\nRome,1\n",
            "line 2, column \"city\": \"Rome\" is none of Köln, New York",
        ),
        (
            "city,rain\n,1\n",
            "line 2, column \"city\": the cell is empty",
        ),
        ("city,rain\nKöln,3,5\n", "line 2: it has more cells"),
        (
            "city,rain,note\nKöln,3,5,\nKöln,1,\n",
            "line 2: it has more cells",
        ),
        (
            "city,rain,note\nKöln,1,\"open\nKöln,2,x\n",
            "line 2: a quotation mark is never closed",
        ),
        (
            "city,rain\nKöln,1\nTotal:,1\n",
            "line 3: it looks like a total",
        ),
        (
            "city;rain\nKöln;1,5\nKöln;1.5\nKöln;1.200\n",
            "line 4, column \"rain\": \"1.200\" has two readings",
        ),
        (
            "city,rain\nKöln\nKöln\nKöln\nKöln\nKöln\n",
            "line 6: the rules allow at most 4 rows",
        ),
        ("PK\x03\x04", "it is a ZIP archive or an office document"),
    ] {
        assert!(
            message(file.as_bytes()).starts_with(words),
            "{}",
            message(file.as_bytes())
        );
    }
    assert!(message(b"city,rain\nK\xf6ln,1\n").starts_with("line 2: the text is not UTF-8"));
}
