//! A reader who asks for data, and then reads it.

use tests::browser::Browser;
use tests::cluster::Cluster;

#[test]
fn a_reader_who_is_let_in_sees_the_first_rows_and_downloads_all() {
    let cluster = Cluster::start(&[]);
    let rows: Vec<_> = (1..=500)
        .map(|day| format!("{day},<b>{}</b>\n", day * 7))
        .collect();
    let table = format!("day,dust\n{}", rows.concat());
    cluster.user.file("air.csv", &table);
    let publish = [
        "source", "publish", "air", "--input", "air.csv", "--split", "csv:1KiB",
    ];
    let _ = cluster.run(&publish).ended(0);
    let reader = Browser::start_at(&cluster.url());
    reader.press("Data");
    reader.click("main a[href='/data/air']");
    reader.until_text("#access h3", "Your key");
    reader.makes_key();
    reader.fill("#note", "for my thesis");
    reader.click("#ask");
    reader.until_text("#standing", "You asked on");
    assert!(!reader.has("#first-rows") && !reader.has("#download-source"));

    let key = reader.key_file();
    let key = cluster
        .user
        .run(&["key", "show", "--key", key.to_str().unwrap()])
        .ended(0)
        .text()
        .trim()
        .to_owned();
    let _ = cluster.run(&["source", "decline", "air", &key]).ended(0);
    reader.until_text("#declined", "was declined");
    let _ = cluster.run(&["source", "allow", "air", &key]).ended(0);
    reader.until_text("#first-rows thead", "dust");
    reader.until_text("#first-rows tbody", "<b>7</b>");
    assert!(reader.has("#first-rows[aria-label='Rows of the data']"));
    reader.assert_is_in_order_in_both_languages("source-read");
    reader.click("#download-source");
    assert!(
        std::fs::read_to_string(reader.downloaded("air-1.csv")).unwrap() == table,
        "it has one header"
    );
}
