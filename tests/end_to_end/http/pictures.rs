//! Small pictures of jobs: who sees them, and how they grow.

use platform::clock::Clock;
use reqwest::Method;
use shared::api::problem::ProblemCode;
use shared::ids::UnixMs;
use shared::job::Shown;
use std::ops::Range;
use tests::decided::Voters;
use tests::programs;
use tests::server::TestServer;
use tests::user::JobBuilder;

/// Rows of a picture that is 1,920 pixels wide, as a task writes them: all of one colour.
fn rows(rows: Range<u32>, grey: u8) -> Vec<u8> {
    let rows = rows.flat_map(|row| [&row.to_le_bytes()[..], &[grey; 3 * 1_920]].concat());
    rows.collect()
}

#[tokio::test]
async fn a_large_picture_grows_in_a_small_size_for_those_who_may_see_it() {
    let clock = Clock::manual(UnixMs(1_800_000_000_000));
    let server = TestServer::builder().clock(clock).start().await;
    let (ann, anyone) = (server.submitter(), server.anyone());
    let mut program = programs::nothing("nothing", "1.0.0");
    let manifest = String::from_utf8(program.manifest).unwrap();
    program.manifest = manifest.replace("\"max\":9,", "\"max\":1920,").into();
    ann.publish(&program).await;
    // The height of the picture is the arg "title".
    let notes = r#"{"picture": {"width": "width", "height": "title"}}"#;
    ann.note(&program, notes).await;
    let job = JobBuilder::range(&program, 0, 1_080, 135).args(&["width=1920", "title=1080"]);
    let id = ann.submit(&job).await.job_id;
    let path = format!("jobs/{id}/picture");
    ann.show(id, Shown::Progress).await;
    assert_eq!(anyone.get(&path).await.code(), ProblemCode::Unauthenticated);
    ann.show(id, Shown::Picture).await;
    let empty = anyone.get(&path).await;
    assert_eq!(
        (empty.status, empty.header("content-type")),
        (200, "image/jpeg")
    );

    let voters = Voters::of(&server, job.sign(&ann)).await;
    voters.accept(0, b"0 135\n", &rows(0..135, 250), None).await;
    let same = anyone.get(&path).await;
    assert_eq!(same.body, empty.body, "it is made once a second");
    server.clock.advance(1_000);
    let grown = anyone.get(&path).await;
    assert_ne!(grown.body, empty.body);
    assert!(grown.body.len() < 100_000, "{} bytes", grown.body.len());

    let again = anyone.ask(Method::GET, &path);
    let again = again.header("if-none-match", grown.header("etag"));
    let again = again.send().await;
    assert_eq!((again.status, again.body.len()), (304, 0));
    assert_eq!(ann.get(&path).await.body, grown.body);

    let thumbnail = anyone.get(&format!("{path}?thumbnail=true")).await;
    assert!(thumbnail.status == 200 && thumbnail.body.len() < grown.body.len());
    assert_ne!(thumbnail.header("etag"), grown.header("etag"));
}

#[tokio::test]
async fn a_job_that_draws_nothing_has_no_picture() {
    let server = TestServer::start().await;
    let (ann, program) = server.publisher().await;
    let id = ann.submit(&JobBuilder::range(&program, 0, 9, 1)).await;
    let path = format!("jobs/{}/picture", id.job_id);
    assert_eq!(ann.get(&path).await.code(), ProblemCode::NotFound);
}
