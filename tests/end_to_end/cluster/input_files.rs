//! `job submit` with files as people save them: changes are reported before the job is posted, and
//! unusable files are refused as by `program run`.

use tests::cluster::Cluster;

#[test]
fn a_job_of_converted_files_says_so_and_has_the_result_of_plain_text() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    std::fs::create_dir(cluster.user.home().join("notes")).unwrap();
    let wide = "\u{feff}red green\r\n".encode_utf16();
    let wide: Vec<u8> = wide.flat_map(u16::to_be_bytes).collect();
    cluster.user.file("notes/one.txt", wide);
    cluster.user.file("notes/two.txt", "green blue\n");
    cluster.user.file("notes/Thumbs.db", "thumbs\n");
    let submit = ["job", "submit", "--program", "wordcount", "--input"];
    let posted = cluster.run(&[&submit[..], &["notes"]].concat()).ended(0);
    let note = "Input: UTF-16 converted to UTF-8: notes/one.txt; CR LF line endings converted to LF: notes/one.txt; system files left out: notes/Thumbs.db";
    let (said, told) = (posted.stderr.find(note), posted.stderr.find("Job "));
    assert!(said.is_some() && said < told, "{}", posted.stderr);
    let job = posted.json()["job_id"].as_str().unwrap().to_owned();
    assert_eq!(cluster.result(&job), b"blue\t1\ngreen\t2\nred\t1\n");
}

#[test]
fn a_job_over_a_legacy_encoding_works_on_its_bytes_only_on_request() {
    let mut cluster = Cluster::start(&[]);
    cluster.add_volunteers(&["ann", "bob"]);
    cluster.user.file("old.txt", b"tea\ncaf\xe9 noir\n");
    let submit = ["job", "submit", "--program", "grep", "--arg", "pattern=caf"];
    let run = |more: &[&str]| cluster.run(&[&submit[..], &["--input", "old.txt"], more].concat());
    let refused = run(&[]).ended(2);
    assert!(
        refused.stderr.contains("old.txt: line 2 is not UTF-8"),
        "{}",
        refused.stderr
    );
    let posted = run(&["--encoding", "unchanged"]).ended(0);
    let job = posted.json()["job_id"].as_str().unwrap().to_owned();
    assert_eq!(cluster.result(&job), b"caf\xe9 noir\n");
}

#[test]
fn what_cannot_be_split_is_refused_before_anything_is_posted() {
    let cluster = Cluster::start(&[]);
    cluster.user.file("long", vec![b'x'; (16 << 20) + 1]);
    cluster.user.file("book.pdf", "%PDF-1.7\n");
    let submit = ["job", "submit", "--program", "wordcount", "--input"];
    for (input, words) in [
        ("long", "break it into shorter lines first"),
        ("book.pdf", "book.pdf: it is a PDF document"),
        ("-", "the input is empty"),
    ] {
        let refused = cluster.run(&[&submit[..], &[input]].concat()).ended(2);
        assert!(refused.stderr.contains(words), "{}", refused.stderr);
    }
    let listed = cluster.run(&["job", "list"]).ended(0);
    assert!(!listed.text().contains("job_id"), "{}", listed.text());
}
