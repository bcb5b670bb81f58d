//! Public list of jobs: newest first, with a search, and nothing that is not shown.

use platform::clock::Clock;
use shared::api::Page;
use shared::api::jobs::JobState;
use shared::api::problem::ProblemCode;
use shared::api::public::{JobProgress, PublicJob, SetListing};
use shared::ids::{JobId, UnixMs};
use shared::job::{Listing, Shown};
use tests::server::TestServer;
use tests::user::{JobBuilder, TestUser};

/// Shows the progress of a job under this title.
async fn show(user: &TestUser, id: JobId, title: &str) {
    let listing = user.listing(id, Shown::Progress).listing;
    let listing = Listing::decode_signed(user.chain(), user.key(), &listing).unwrap();
    let title = title.to_owned();
    let listing = Listing { title, ..listing }.sign(user.chain(), user.secret());
    let request = SetListing {
        listing: listing.unwrap(),
        project: None,
    };
    user.post(&format!("jobs/{id}/face"), &request)
        .await
        .ok::<JobProgress>();
}

async fn titles(server: &TestServer, query: &str) -> Vec<String> {
    let page: Page<PublicJob> = server
        .anyone()
        .get(&format!("jobs/public{query}"))
        .await
        .ok();
    let titles = page.items.into_iter().map(|job| job.title);
    titles.collect()
}

on_both_databases! {
    async fn shown_jobs_are_found_by_text_state_and_number(server) {
        let (user, program) = server.publisher().await;
        let mut ids = Vec::new();
        for title in ["100 % Äpfel", "private", "pears", "taken back"] {
            let id = user.submit(&JobBuilder::range(&program, 0, 9, 1)).await.job_id;
            if title != "private" {
                show(&user, id, title).await;
            }
            ids.push(id);
        }
        user.show(ids[3], Shown::Nothing).await;
        server.until_stored().await;

        assert_eq!(titles(&server, "").await, ["pears", "100 % Äpfel"]);
        for (search, found) in [
            ("?search=%C3%A4PFEL", vec!["100 % Äpfel"]),
            ("?search=0%20%25", vec!["100 % Äpfel"]),
            ("?search=_", vec![]),
            ("?search=nothing@1", vec!["pears", "100 % Äpfel"]),
            ("?search=a%20tester&state=complete", vec![]),
            ("?state=running,uploading&page_size=1", vec!["pears"]),
            ("?failed=true", vec![]),
            ("?failed=false&search=pears", vec!["pears"]),
        ] {
            assert_eq!(titles(&server, search).await, found, "{search}");
        }
        let first: Page<PublicJob> = server.anyone().get("jobs/public?page_size=1").await.ok();
        let next = format!("?page_size=1&page_token={}", first.next_page_token);
        assert_eq!(titles(&server, &next).await, ["100 % Äpfel"]);
        let number = first.items[0].number.unwrap();
        assert_eq!(first.items[0].state, JobState::Running);
        assert_eq!(titles(&server, &format!("?number={number}")).await, ["pears"]);
        assert!(titles(&server, "?number=999999").await.is_empty());
    }
}

#[tokio::test]
async fn a_search_has_a_length() {
    let server = TestServer::start().await;
    let path = format!("jobs/public?search={}", "a".repeat(201));
    let answer = server.anyone().get(&path).await;
    assert_eq!(answer.code(), ProblemCode::InvalidRequest);
}

#[tokio::test]
async fn the_list_is_made_once_a_second() {
    let clock = Clock::manual(UnixMs(1_800_000_000_000));
    let server = TestServer::builder().clock(clock).start().await;
    let (user, program) = server.publisher().await;
    let id = user
        .submit(&JobBuilder::range(&program, 0, 9, 1))
        .await
        .job_id;
    assert!(titles(&server, "").await.is_empty());
    user.show(id, Shown::Progress).await;
    assert!(titles(&server, "").await.is_empty());
    server.clock.advance(1_000);
    assert_eq!(titles(&server, "").await, ["shown"]);
}
