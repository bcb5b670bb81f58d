//! A job whose program loads code, from the command line to a browser volunteer and the job's page.

use crate::guests::side_modules::{LOADER, SUM, side_module};
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::command_line::words;

pub(crate) const JOB: &str =
    "--program loader.wasm --input sum.wasm --split files -- load-code=true";
pub(crate) const RESULT: [u8; 8] = 500_500_u64.to_le_bytes();

pub(crate) fn write_files(cluster: &Cluster) {
    let loader = wat::parse_str(LOADER).unwrap();
    cluster.user.file("loader.wasm", loader);
    cluster.user.file("sum.wasm", side_module(SUM));
}

#[test]
fn a_browser_and_a_native_volunteer_agree_on_a_job_that_loads_code() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann"]);
    let volunteer = Browser::start_volunteering(&cluster.url());
    write_files(&cluster);

    // Two volunteers decide a task only if they agree, on the fuel too.
    let job = cluster.submit(&words(JOB));
    assert_eq!(cluster.result(&job), RESULT);
    let view = cluster.job(&job);
    assert_eq!((view.votes, view.dissent), (2, 0));

    // The same browser goes on with a program that loads nothing.
    cluster.text_file(2_000);
    cluster.assert_wordcount(&cluster.count_words("lines:1KiB", &[]));
    volunteer.close();

    let reader = Browser::start();
    reader.open_job(&format!("{}/jobs/{job}", cluster.url()), &cluster.user);
    reader.until_text("main", "Recomputed 1 of 1 task and found no difference");
}
