use super::*;
use shared::job::split::Splitter;

fn survey(split: &str, files: &[&str]) -> InputSurvey {
    let split = split.parse().unwrap();
    let mut survey = InputSurvey::new(&split, "data");
    let mut splitter = Splitter::new(&split, 1 << 20).unwrap();
    let mut add = |chunk: Vec<u8>| survey.add(&chunk, None);
    for file in files {
        splitter.push(file.as_bytes(), &mut add).unwrap();
        splitter.end_file(&mut add).unwrap();
    }
    survey
}

fn decide(survey: &InputSurvey, choices: &[&str]) -> Result<ValueInput, TypeError> {
    let choices: Vec<_> = choices.iter().map(|text| text.parse().unwrap()).collect();
    survey.decide(&choices)
}

/// The letters of the columns' types, for each header.
fn types(input: &ValueInput) -> Vec<&str> {
    let schemas = input.arg.split(' ');
    schemas
        .map(|schema| schema.rsplit(':').next().unwrap())
        .collect()
}

#[test]
fn all_cells_of_a_column_decide_its_type_whatever_the_split() {
    for (separator, cells, expected) in [
        (",", "1|-2|NA||1 200", "i"),
        (",", "1|2.5|nan|-inf|1e3", "n"),
        (",", "1.200|1.500", "n"),
        (",", "\"1,200.5\"|\"1,200\"", "n"),
        (",", "\"3,5\"|2", "c"),
        (";", "1,250|2,125", "c"),
        (";", "1.200|3,5|-", "c"),
        (";", "1.200|3.5", "n"),
        (",", "true|FALSE|NA", "b"),
        (",", "10115|01067", "t"),
        (",", "1234567890123|1234567890123456", "t"),
        (",", "1|1234567890123456", "i"),
        (",", "31/01/2024|01/02/2024", "f"),
        (",", "31.01.2024", "f"),
        (",", "1/31/2024", "t"),
        (",", "0.5|1234567890123456", "n"),
        (",", "Ulm|NA|Rome|7", "t"),
        (",", "yes|no", "t"),
        (",", "2025-03-01|2025-03-02", "t"),
        (",", "NULL|", "n"),
        (",", "+4930123|+4989456", "t"),
        (",", "123 456 789 012 345 678", "t"),
        (",", "true|false|maybe", "a"),
        (";", "1.200|1.500", "a"),
        (",", "\"1,200\"|7", "n"),
        (";", "3.5|2,5", "a"),
        (",", "1|2|trace", "a"),
        (",", "$12|$1200.5", "a"),
        (",", "1e999|2", "a"),
    ] {
        let row = |cell| format!("x{separator}{cell}\n");
        let rows: Vec<_> = cells.split('|').map(row).collect();
        let table = format!("key{separator}value\n{}", rows.concat());
        let whole = decide(&survey("csv:1MiB", &[&table]), &[]).unwrap();
        let expected = if expected == "t" {
            "2t".to_owned()
        } else {
            format!("t{expected}")
        };
        assert_eq!(types(&whole), [expected], "{table}");
        assert_eq!(decide(&survey("csv:count=1", &[&table]), &[]), Ok(whole));
    }
}

#[test]
fn a_column_has_one_type_in_all_files_and_each_file_keeps_its_decimal_mark() {
    let files = ["n,x,id\n1,2.5,7\n", "x;n;id\n3,5;1,5;a\n", "x\tn\n4\tNA\n"];
    let input = decide(&survey("csv:1MiB", &files), &[]).unwrap();
    assert_eq!(types(&input), ["cna", "2ca", "nc"]);
}

#[test]
fn a_chosen_type_is_used_or_refused_with_the_cell_that_does_not_fit() {
    let table = survey(
        "csv:count=1",
        &["zip;kg;ok\n01067;1.200;y\n10115;2.500;n\n"],
    );
    let chosen = decide(&table, &["zip=integer", "kg=decimal-comma", "boolean"]).unwrap();
    assert_eq!(types(&chosen), ["icb"]);
    let refusal = |choice| decide(&table, &[choice]).unwrap_err().to_string();
    assert!(refusal("kg=integer").ends_with("because of \"1.200\" in line 2 of data"));
    assert!(refusal("Kg=text").ends_with("no column \"Kg\"; it has: zip, kg, ok"));
    assert!(decide(&table, &["kg=text", "kg=number"]).is_err());
}

#[test]
fn lines_are_values_or_strings_and_a_mixture_is_refused() {
    let arg =
        |text, choices| decide(&survey("lines:count=1", &[text]), choices).map(|input| input.arg);
    assert_eq!(arg("1\n\n[NaN,5n]\n\"a\"\n", &[]).unwrap(), "json");
    assert_eq!(arg("001\n007\n", &[]).unwrap(), "text");
    assert_eq!(arg("3\n4\nNA\n10\n", &[]).unwrap(), "integer");
    assert_eq!(arg("12\n9\n05\n.5\n", &[]).unwrap(), "number");
    assert_eq!(arg("3,5\n", &["decimal-comma"]).unwrap(), "decimal-comma");
    for doubtful in ["3\n4\ntrace\n", "3,5\n2,25\n", "1\n007\n"] {
        let refusal = arg(doubtful, &[]).unwrap_err().to_string();
        assert!(refusal.contains("add --column-type TYPE"), "{refusal}");
    }
    assert_eq!(arg("1\n2\n", &["text"]).unwrap(), "text");
    assert_eq!(arg("1\n2\n", &["n=text"]), Err(TypeError::NoTable));
    let broken = arg("{\"a\":1}\n\n{\"a\":\n", &[]).unwrap_err().to_string();
    assert!(broken.contains("in line 3 of data is not JSON"), "{broken}");
}

#[test]
fn a_table_in_lines_is_refused_and_strings_among_numbers_are_ambiguous() {
    let decided = |text, choices| decide(&survey("lines:1MiB", &[text]), choices);
    let table = "place,rain\nUlm,3.5\n";
    assert_eq!(
        decided(table, &[]),
        Err(TypeError::TableAsLines("data".to_owned()))
    );
    assert_eq!(decided(table, &["text"]).unwrap().arg, "text");
    let objects = r#"{"kg":1,"price":"9","zip":"01067","name":"Ann"}
{"kg":"n/a","price":"25","zip":"10115","name":"7"}"#;
    let letters = |text, choices| {
        let arg = decided(text, choices).unwrap().arg;
        let schemas = arg.split(' ').skip(1);
        schemas
            .filter_map(|schema| schema.chars().last())
            .collect::<String>()
    };
    assert_eq!(letters(objects, &[]), "a");
    assert_eq!(letters(objects, &["kg=number", "price=integer"]), "ni");
    assert_eq!(letters("{\"n\":3}\n{\"n\":\"4\"}\n", &[]), "a");
    let only_strings = "{\"n\":\"9\",\"id\":\"9\"}\n{\"n\":\"25\",\"id\":\"10\"}\n";
    assert_eq!(letters(only_strings, &[]), "a");
}

#[test]
fn a_doubtful_row_in_shared_data_is_found() {
    let shared = survey("csv:count=1", &["place,rain\nUlm,3\nTotal,3\n"]);
    let refusal = shared.check_rows().unwrap_err().to_string();
    assert!(
        refusal.starts_with("\"Total,3\" in line 3 of data may be a total"),
        "{refusal}"
    );
}

#[test]
fn a_table_is_known_by_its_name_or_else_by_its_header() {
    for (name, text, expected) in [
        ("a.CSV.gz", "rain\n1\n", true),
        ("a.jsonl", "a,b\n1,2\n", false),
        ("a.txt", "Rain in May\nplace;rain\nUlm;3,5\n", true),
        ("a.txt", "word,kind\nsalt,noun\n", true),
        ("csv", "Dear Ann, hello\nwe are here, at last\n", false),
        ("-", "2026-03-01,07,31.4\n2026-03-01,08,28.0\n", false),
        (
            "-",
            "{\"a\":\"x\",\"b\":\"y\"}\n{\"a\":\"z\",\"b\":\"y\"}\n",
            false,
        ),
        ("-", "1\n2\n", false),
    ] {
        assert_eq!(
            is_table(&[name.to_owned()], || text.into()),
            expected,
            "{text}"
        );
    }
}
