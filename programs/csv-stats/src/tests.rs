//! Tables as people save them, exact numbers, and the same result for every split.

use super::*;
use decimal::Decimal;
use proptest::prelude::*;

/// The lines for the columns of a table, without the header.
fn described(table: &str) -> Vec<String> {
    let output = map(&Args::default(), table.as_bytes()).unwrap();
    let output = String::from_utf8(output).unwrap();
    let mut lines = output.lines().map(str::to_owned);
    assert_eq!(lines.next().as_deref(), Some(column::HEADER));
    lines.collect()
}

#[test]
fn numbers_texts_and_empty_cells_are_told_apart() {
    let table = "item,price,sold\nbread,2.50,3\n\"milk, \"\"fresh\"\"\",1.20\nsalt,n/a, -1 \n";
    let expected = [
        "item\t0\t3\t0\t\t\t\t",
        "price\t2\t1\t0\t1.2\t2.5\t3.7\t1.85",
        "sold\t2\t0\t1\t-1\t3\t2\t1",
    ];
    assert_eq!(described(table), expected);
}

#[test]
fn a_table_from_a_spreadsheet_is_read_with_its_semicolons_and_decimal_commas() {
    let table = "\u{feff}Größe;Preis;\r\n1,5;1.000,50;\r\n\"\";2;\r\n;;\r\n\r\n2.5;3;";
    let expected = [
        "Größe\t2\t0\t1\t1.5\t2.5\t4\t2",
        "Preis\t3\t0\t0\t2\t1000.5\t1005.5\t335.166666666666666666",
        "column 3\t0\t0\t3\t\t\t\t",
    ];
    assert_eq!(described(table), expected);
    assert_eq!(
        described("a\tb\n1,5\t2"),
        ["a\t1\t0\t0\t1.5\t1.5\t1.5\t1.5", "b\t1\t0\t0\t2\t2\t2\t2"]
    );
    assert_eq!(described("a\n1,5\n\n"), ["a\t1\t0\t0\t1.5\t1.5\t1.5\t1.5"]);
}

/// The sum of the last column. If it is empty, a warning must say why.
fn last_sum(table: &str, mark: Option<Mark>) -> String {
    let mut has_warned = false;
    let output = describe(table.as_bytes(), mark, |_| has_warned = true).unwrap();
    let output = String::from_utf8(output).unwrap();
    let sum = output.rsplit('\t').nth(1).unwrap().to_owned();
    assert!(has_warned || !sum.is_empty(), "{table}");
    sum
}

#[test]
fn thousands_are_told_from_decimals_and_a_guess_leaves_the_sum_empty() {
    for (table, sum) in [
        ("a;b\n3,5;1.200\n0,25;85\n1;4.300", "5585"),
        ("a;b\n3.5;1.200\n1;4.300", "5.5"),
        ("a;b\n3,5;1.200\n1;0.300", "1.5"),
        ("a;b\nx;1,200", "1.2"),
        ("a,b\nx,\"6,718\"\ny,776", "7494"),
        ("a,b\nx,\"3,5\"\ny,2", "5.5"),
        ("a\tb\n192.168.100.200\t1.200", "1.2"),
        ("a;b\nx;1.200", ""),
        ("a;b;c\n1,5;1.5;1,200", ""),
        ("a,b\n\"3,5\",1.200", ""),
        ("a\tb\nx\t1,200", ""),
        ("a\tb\n7,8\t1.200", ""),
    ] {
        assert_eq!(last_sum(table, None), sum, "{table}");
    }
    assert_eq!(last_sum("a;b\nx;1.200", Some(Mark::Comma)), "1200");
    assert_eq!(last_sum("a;b\nx;1.200", Some(Mark::Point)), "1.2");
}

#[test]
fn lists_are_not_added_up() {
    for (table, sum) in [
        ("a\tb\n0.5\t64,32\n1\t256,128\n1\t8,4,2\n1\t7", ""),
        ("a;b\n1;64,32\n1;256,128,128\n1;7", ""),
        ("a\tb\n0.5\t64,32", ""),
        ("a,b\nx,640 480\ny,800 600", ""),
        ("a;b\n1.2;3,5", "3.5"),
    ] {
        assert_eq!(last_sum(table, None), sum, "{table}");
    }
}

#[test]
fn every_column_has_a_name_of_its_own_in_one_line() {
    let names: Vec<_> = described("a,a,a (2),\"x\r\n\ty\",\n1,2,3,4,5\n")
        .iter()
        .map(|line| line.split('\t').next().unwrap().to_owned())
        .collect();
    assert_eq!(names, ["a", "a (2)", "a (2) (2)", "x y", "column 5"]);
}

#[test]
fn whatever_the_chunks_and_groups_the_result_is_the_same() {
    let args = Args::default();
    let records: Vec<_> = (-20..50)
        .map(|n| format!("{n},{}.{:02},\"line\n{n}\"\n", n % 7, n * n % 100))
        .collect();
    let table = |records: &[String]| format!("n,decimal,text\n{}", records.concat());
    let whole = map(&args, table(&records).as_bytes()).unwrap();
    for chunk in [1, 7, 30] {
        let outputs: Vec<_> = records
            .chunks(chunk)
            .map(|records| map(&args, table(records).as_bytes()).unwrap())
            .collect();
        let groups: Vec<_> = outputs
            .chunks(4)
            .map(|group| reduce(&args, &group.concat()).unwrap())
            .collect();
        assert_eq!(reduce(&args, &groups.concat()).unwrap(), whole, "{chunk}");
    }
}

#[test]
fn columns_of_different_files_are_joined_by_their_names() {
    let args = Args::default();
    let tables = ["a,b\n1,2\n", "c,a\n3,4\n"];
    let outputs = tables.map(|table| map(&args, table.as_bytes()).unwrap());
    let joined = String::from_utf8(reduce(&args, &outputs.concat()).unwrap()).unwrap();
    let lines: Vec<_> = joined.lines().skip(1).collect();
    let expected = [
        "a\t2\t0\t0\t1\t4\t5\t2.5",
        "b\t1\t0\t0\t2\t2\t2\t2",
        "c\t1\t0\t0\t3\t3\t3\t3",
    ];
    assert_eq!(lines, expected);
}

#[test]
fn numbers_are_read_as_people_and_programs_write_them() {
    let most = "18446744073709551615";
    for (text, shown) in [
        ("007", "7"),
        ("+3", "3"),
        ("-0", "0"),
        (".5", "0.5"),
        ("-5.", "-5"),
        ("-0.50", "-0.5"),
        ("1e3", "1000"),
        ("1.5E+1", "15"),
        ("-12.5e-3", "-0.0125"),
        ("3e-40", "0"),
        ("0.0000000000000000019", "0.000000000000000001"),
        (most, most),
    ] {
        let number = Decimal::parse(text.as_bytes()).unwrap();
        assert_eq!(number.to_string(), shown, "{text}");
    }
    for text in [
        "",
        ".",
        "-",
        "--1",
        "1.2.3",
        "1,5",
        "1 000",
        "e5",
        "1e",
        "1e20",
        "0x1F",
        "NaN",
        "2024-12-01",
        "18446744073709551616",
    ] {
        assert_eq!(Decimal::parse(text.as_bytes()), None, "{text}");
    }
}

#[test]
fn an_empty_input_has_no_columns_and_lines_that_no_map_wrote_are_refused() {
    let args = Args::default();
    assert_eq!(map(&args, b"").unwrap(), b"");
    let refused = |input: &[u8]| reduce(&args, input).unwrap_err().to_string();
    let message = "line 1 of the input of reduce describes no column";
    assert_eq!(refused(b"a\t1\t0\t0\t\t\t1\t\n"), message);
    assert_eq!(refused(b"a\n"), message);
    assert_eq!(refused(b"\xff"), "the input of reduce is not UTF-8");
}

/// A number of thousandths as text.
fn thousandths(number: i64) -> String {
    let sign = if number < 0 { "-" } else { "" };
    let number = number.unsigned_abs();
    format!("{sign}{}.{:03}", number / 1000, number % 1000)
}

proptest! {
    #[test]
    fn sums_and_order_are_those_of_whole_numbers(
        numbers in prop::collection::vec(-1_000_000_i64..1_000_000, 1..20),
    ) {
        let parse = |number: i64| Decimal::parse(thousandths(number).as_bytes()).unwrap();
        let parsed = numbers.iter().map(|number| parse(*number));
        let sum = parsed.fold(Decimal::default(), Decimal::plus);
        prop_assert_eq!(sum, parse(numbers.iter().sum()));
        prop_assert_eq!(Decimal::read(&sum.to_string()), Some(sum));
        let least = numbers.iter().map(|number| parse(*number)).min();
        prop_assert_eq!(least, numbers.iter().min().map(|number| parse(*number)));
    }

    #[test]
    fn no_table_makes_it_panic_and_reduce_keeps_what_map_wrote(
        table in prop::collection::vec(
            prop::sample::select(b"ab1,;\t\"\n\r.-e \xff".to_vec()),
            1..60,
        ),
    ) {
        let args = Args::default();
        if let Ok(output) = map(&args, &table) {
            prop_assert_eq!(reduce(&args, &output).unwrap(), output);
        }
    }
}

#[test]
fn a_number_that_cannot_be_read_leaves_the_figures_of_all_tasks_empty() {
    for cell in ["(3.25)", "3-", "$12", "5%", "12 EUR", "<5", "1e20", "inf"] {
        let table = format!("a,b\nx,1\ny,2\nz,{cell}\n");
        assert_eq!(last_sum(&table, None), "", "{cell}");
    }
    let plain = "a,b\nA1,-1\nB2,+.5\nC3,none\nD4,-\n";
    assert_eq!(last_sum(plain, None), "-0.5");

    let args = Args::default();
    let outputs = ["$12", "(3.25)", "5"]
        .map(|cell| map(&args, format!("amount\n{cell}").as_bytes()).unwrap());
    let joined = String::from_utf8(reduce(&args, &outputs.concat()).unwrap()).unwrap();
    assert_eq!(joined.lines().nth(1), Some("amount\t3\t0\t0\t\t\t\t"));
}
