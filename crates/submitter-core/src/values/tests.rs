use super::ValueFormat::{self, Bytes, Csv, Json, JsonLines, Text, Tsv};

fn written(format: ValueFormat, exact: &str) -> String {
    String::from_utf8(format.convert(exact.as_bytes()).unwrap()).unwrap()
}

#[test]
fn objects_are_rows_whose_numbers_stay_numbers_and_whose_text_stays_text() {
    let exact = r#"{"n":-3.5,"id":"007","big":5n}
{"id":"=1+1","ok":false,"n":NaN,"list":[1,{"a":Infinity}]}
{"id":"-3,5","n":null,"ok":""}
"#;
    let expected = r#"n,id,big,ok,"list"
-3.5,"007",5,,
NaN,'=1+1,,false,"[1,{""a"":Infinity}] "
,"-3,5",,"",
"#;
    assert_eq!(written(Csv, exact), expected);
    assert!(written(Tsv, exact).starts_with("n\tid\tbig\tok\t\"list\"\n-3.5\t\"007\"\t5\t\t\n"));
    assert_eq!(written(JsonLines, exact), exact.replace("5n", "5"));
    let changes = |format: ValueFormat| {
        format
            .write(|| Ok(exact.as_bytes()), &mut Vec::new())
            .unwrap()
    };
    assert_eq!(
        (changes(Csv).marked_formulas, changes(Json).non_finite),
        (1, 1)
    );
}

#[test]
fn other_values_have_a_form_in_each_format() {
    for (exact, format, expected) in [
        ("\"a 5n\\nb\"\n7n\nnull\n", Text, "a 5n\nb\n7\nnull\n"),
        ("[\"a\",1]\n[\"b\",2,3]\n", Csv, "\"a\",1\nb, 2,3\n"),
        (
            "[\"a\",\"b\"]\n[]\n[\"c\",\"d\",1]\n",
            Tsv,
            "\"a\"\tb\n\"\"\nc\t\"d\"\t1\n",
        ),
        ("[1]\n[null]\n[]\n", Csv, "1,\"  \"\n,\n\"\"\n"),
        ("{}\n{}\n", Csv, "value\n\"\"\n\"\"\n"),
        ("1\nnull\n", Csv, "value\n1\n\"\"\n"),
        (
            "{\"value\":1}\n[2]\n",
            Csv,
            "\"value\",value (2)\n1,\n,\"[2] \"\n",
        ),
        ("\"007\"\n\"a, b\"\n", Csv, "value\n\"007\"\n\"a, b\"\n"),
        ("1\nNaN\nnull\n", Csv, "value,\"\"\n1,\nNaN,\n,\n"),
        ("{\"a\":\"x, y\",\"b\":1.5}\n", Csv, "a,b\n\"x, y\",1.5\n"),
        ("", Csv, ""),
        ("", Json, "[]\n"),
        ("55\n", Json, "[\n  55\n]\n"),
        ("55", Json, "55\n"),
        ("55", JsonLines, "55\n"),
    ] {
        assert_eq!(written(format, exact), expected);
    }
}

#[test]
fn a_table_of_almost_only_empty_cells_is_refused() {
    let lines: Vec<_> = (0..5_000).map(|key| format!("{{\"{key}\":1}}\n")).collect();
    let refusal = Csv.convert(lines.concat().as_bytes()).unwrap_err();
    assert!(refusal.to_string().contains("too few keys"), "{refusal}");
}

#[test]
fn bytes_have_a_form_in_each_format_that_no_string_has() {
    let bytes = "\"base64\\u003aYWI=\"\n";
    let both = format!("{bytes}\"base64:YWI=\"\n");
    assert_eq!(written(JsonLines, &both), both);
    assert_eq!(written(Text, &both), format!("{bytes}base64:YWI=\n"));
    assert_eq!(
        written(Csv, &both),
        "value,\"\"\nbase64:YWI=,\n\"base64:YWI=\",\n"
    );
    assert_eq!(written(Bytes, &bytes.repeat(2)), "abab");
    assert!(Bytes.convert(both.as_bytes()).is_err());
}
