//! Secrets with a marker in each, and a search for the markers on the disks of a cluster.

use crate::cluster::Cluster;
use crate::files::files_with;
use rust_xlsxwriter::Workbook;
use std::collections::BTreeSet;
use std::fs;

/// A text that nothing else has. It is doubled, because a page of a database may end within it.
pub fn marker(name: &str) -> String {
    format!("marker0{name}0end").repeat(2)
}

/// Those of the `names` whose markers are in the data directory of the server (`coordinator`) or of
/// a volunteer. Both compress only what they transmit.
pub fn found_on_disk<'a>(cluster: &Cluster, machine: &str, names: &[&'a str]) -> BTreeSet<&'a str> {
    let folder = cluster.user.home().join(machine);
    assert!(folder.is_dir(), "{machine} has no data directory");
    let is_there = |name: &&str| !files_with(&folder, &format!("marker0{name}0end")).is_empty();
    names.iter().copied().filter(is_there).collect()
}

/// Makes the folder `proj`, with secrets and with files that only look like some. Returns the names
/// of its markers. That of the ordinary files is `plain`.
pub fn plant_project(cluster: &Cluster) -> [&'static str; 5] {
    let pem = |label: &str, name: &str| {
        let body = marker(name).repeat(3);
        format!("-----BEGIN {label}-----\n{body}\n-----END {label}-----\n")
    };
    let files = [
        (".env", format!("DB_PASSWORD={}\n", marker("env"))),
        ("deploy/site", pem("PRIVATE KEY", "key")),
        ("deploy/.npmrc", format!("_authToken={}\n", marker("npm"))),
        (
            ".git/config",
            format!("url = https://ann:{}@host/a\n", marker("git")),
        ),
        (".env.example", "DB_PASSWORD=hunter2\n".to_owned()),
        ("site.pem", pem("CERTIFICATE", "plain")),
        ("answers.key", "1 A\n2 C\n".to_owned()),
    ];
    for folder in ["proj/deploy", "proj/.git"] {
        fs::create_dir_all(cluster.user.home().join(folder)).expect("a new folder");
    }
    for (name, text) in files {
        cluster.user.file(&format!("proj/{name}"), text);
    }
    ["env", "git", "key", "npm", "plain"]
}

/// A workbook with the column `n`. Its visible rows add up to 3, and all rows to 103. It has the
/// markers `shown`, `column`, `row` and `sheet`, and all but the first are hidden.
pub fn workbook_with_hidden_cells() -> Vec<u8> {
    let mut book = Workbook::new();
    let sheet = book.add_worksheet();
    let header = ["note", "salary", "n"];
    sheet.write_row(0, 0, header).expect("a row");
    for (row, note, n) in [(1, "shown", 1), (2, "row", 100), (3, "shown", 2)] {
        let texts = [marker(note), marker("column")];
        sheet.write_row(row, 0, texts).expect("a row");
        sheet.write(row, 2, n).expect("a cell");
    }
    sheet.set_column_hidden(1).expect("a column");
    sheet.set_row_hidden(2).expect("a row");

    let old = book.add_worksheet().set_hidden(true);
    old.write(0, 0, marker("sheet")).expect("a cell");
    book.save_to_buffer().expect("a workbook")
}
