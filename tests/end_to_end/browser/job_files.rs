//! Jobs with files on a browser volunteer: its file system, and its cache of files.

use serde_json::json;
use std::fs;
use tests::browser::Browser;
use tests::cluster::Cluster;

/// Lists `data`, and writes a report with a checksum of each file and of its input.
const TOOL: &str = r#"
#include <dirent.h>
#include <stdio.h>
#include <unistd.h>

static unsigned checksum(const char *path) {
    static unsigned char buffer[100000];
    FILE *file = fopen(path, "rb");
    unsigned sum = 0;
    for (size_t count; (count = fread(buffer, 1, sizeof buffer, file));)
        for (size_t at = 0; at < count; at++) sum = sum * 31 + buffer[at];
    return sum;
}

int main(int argc, char **argv) {
    freopen("/tmp/report", "w", stdout);
    printf("%s %u\n", argv[1], checksum(argv[1]));
    DIR *folder = opendir("./data");
    chdir("data");
    for (struct dirent *entry; (entry = readdir(folder));)
        if (entry->d_type == DT_REG) printf("%s %u\n", entry->d_name, checksum(entry->d_name));
    return fclose(stdout) || rename("../tmp/report", "/out/report.txt");
}
"#;

/// Changes the cached chunk of five bytes, and leaves 1 MiB of a daily limit of 100 MiB.
const DAMAGE_AND_USE_UP: &str = "const done = arguments[0], now = new Date(), two = n => String(n).padStart(2, '0');
    localStorage.setItem('manyhands.data', `${now.getFullYear()}-${two(now.getMonth() + 1)}-${two(now.getDate())} ${99 << 20}`);
    localStorage.setItem('manyhands.data-mib', '100');
    indexedDB.open('manyhands-files').onsuccess = ({target}) => {
        const change = target.result.transaction('values', 'readwrite');
        let damaged = 0;
        change.objectStore('values').openCursor().onsuccess = ({target: {result: cursor}}) => {
            if (cursor?.value.size === 5) { cursor.update(new Blob(['wrong'])); damaged++; }
            cursor?.continue();
        };
        change.oncomplete = () => done(damaged);
    };";

fn checksum(bytes: &[u8]) -> u32 {
    bytes.iter().fold(0, |sum: u32, byte| {
        sum.wrapping_mul(31).wrapping_add((*byte).into())
    })
}

#[test]
fn a_c_program_has_the_same_files_in_a_browser_which_fetches_them_once() {
    let mut cluster = Cluster::start(&[]);
    // Each task needs two equal votes, so one is the browser's.
    cluster.add_interpreting_volunteers(&["ann"]);
    let browser = Browser::start_volunteering(&cluster.url());
    let home = cluster.user.home();
    let model: Vec<u8> = (0..251).cycle().take(1_500_000).collect();
    fs::create_dir(home.join("data")).expect("a new folder");
    cluster.user.file("data/model.bin", &model);
    cluster.user.file("data/Notes", "notes");
    cluster.user.compile_c("tool", TOOL);
    let listing = format!(
        "Notes {}\nmodel.bin {}\n",
        checksum(b"notes"),
        checksum(&model)
    );
    let computes = |name: &str| {
        cluster.user.file(name, name);
        let args = format!("--program tool.wasm --files data --split files --input {name} -- {{}}");
        let job = cluster.submit(&args.split(' ').collect::<Vec<_>>());
        let _ = cluster
            .run(&["job", "results", &job, "--wait", "--output-dir", "results"])
            .ended(0);
        let report = fs::read_to_string(home.join("results").join(name).join("report.txt"));
        let expected = format!("{name} {}\n{listing}", checksum(name.as_bytes()));
        assert_eq!(report.expect("the task's file"), expected);
        let view = cluster.job(&job);
        assert_eq!((view.dissent, view.votes), (0, 2));
    };
    computes("first");

    // The next session has too little data left for the model, but enough for the damaged chunk.
    browser.reload();
    assert_eq!(browser.script_async(DAMAGE_AND_USE_UP, &json!([])), 1);
    browser.volunteers(&cluster.url());
    computes("second");
    browser.until_reason("waiting.no_work");
}
