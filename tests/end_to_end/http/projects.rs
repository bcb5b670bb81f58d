//! Projects: their texts, their jobs, and what is left when they are deleted or taken down.

use platform::clock::Clock;
use reqwest::Method;
use serde_json::{Value, json};
use shared::api::Page;
use shared::api::projects::ProjectView;
use shared::api::public::{JobProgress, SetListing};
use shared::api::tokens::Scope;
use shared::ids::{DAY_MS, JobId, NodeKey, TeamId, UnixMs};
use shared::job::Shown;
use shared::volunteer::team::{Membership, TeamChoice};
use tests::decided::Voters;
use tests::server::{TestServer, TestServerBuilder};
use tests::user::{JobBuilder, TestUser};

fn creation(title: &str, by: &str, purpose: &str) -> Value {
    json!({"create": {"title": title, "by": by, "purpose": purpose}})
}

pub(super) async fn change(user: &TestUser, name: &str, body: Value) -> u16 {
    user.post(&format!("projects/{name}"), &body).await.status
}

pub(super) async fn create(user: &TestUser, name: &str) {
    assert_eq!(
        change(user, name, creation("Owls", "", "Why\nnot")).await,
        204
    );
}

pub(super) async fn join(user: &TestUser, job: JobId, shown: Shown, name: &str) -> u16 {
    let request = SetListing {
        project: Some(name.to_owned()),
        ..user.listing(job, shown)
    };
    user.post(&format!("jobs/{job}/face"), &request)
        .await
        .status
}

/// Number of entries in a public list, once its cached copy has expired.
async fn count(server: &TestServer, path: &str) -> usize {
    server.clock.advance(1_000);
    server
        .anyone()
        .get(path)
        .await
        .ok::<Page<Value>>()
        .items
        .len()
}

async fn owls(server: &TestServer) -> ProjectView {
    server.clock.advance(1_000);
    server.anyone().get("projects/owls").await.ok()
}

pub(super) async fn start(builder: TestServerBuilder) -> TestServer {
    builder
        .clock(Clock::manual(UnixMs(1_800_000_000_000)))
        .start()
        .await
}

/// The first two volunteers have one result each.
async fn credits_teams(server: &TestServer, [ann, bob, _]: [NodeKey; 3]) {
    let store = &server.store;
    let teams = async || json!(owls(server).await.teams);
    let team =
        |members: &[&str]| json!([{"name": "7b", "members": members, "results": members.len()}]);
    for (node_key, name, is_public, expected) in [
        (ann, "Ann", false, json!([])),
        (bob, "", true, json!([])),
        (bob, "Bob", true, team(&["Bob"])),
        (ann, "Ann", true, team(&["Ann", "Bob"])),
    ] {
        let time_ms = server.clock.now();
        let joined = store.node_joined(node_key, "wasmi", "test/1", time_ms);
        joined.await.unwrap();
        store.node_name_set(node_key, name, time_ms).await.unwrap();
        let team = TeamChoice {
            id: TeamId([7; 16]),
            name: "7b".to_owned(),
            is_ranked: true,
            is_public,
        };
        let membership = Membership {
            node_key,
            time_ms,
            team,
        };
        store.team_join(&membership).await.unwrap();
        assert_eq!(teams().await, expected);
    }
    assert_eq!(store.team_ranking(TeamId([7; 16])).await.unwrap().len(), 2);
    store.node_name_hide(bob, true).await.unwrap();
    assert_eq!(teams().await, team(&["Ann"]));
}

async fn collect_jobs(builder: TestServerBuilder) {
    let server = start(builder).await;
    let ((owner, program), other) = (server.publisher().await, server.submitter());
    create(&owner, "owls").await;
    create(&other, "bats").await;
    owner.upload(b"in").await;
    let job = JobBuilder::chunks(&program, &[b"in", b"in", b"in"]);
    let id = owner.submit(&job).await.job_id;
    for (shown, name, status) in [
        (Shown::Progress, "bats", 403),
        (Shown::Progress, "none", 404),
        (Shown::Nothing, "owls", 400),
        (Shown::Progress, "owls", 200),
    ] {
        assert_eq!(join(&owner, id, shown, name).await, status, "{name}");
    }
    let writer = server.token(&[Scope::JobsWrite]).await;
    let copied = SetListing {
        project: Some(String::new()),
        ..owner.listing(id, Shown::Progress)
    };
    let answer = writer.post(&format!("jobs/{id}/face"), &copied).await;
    assert_eq!(answer.status, 400, "only a new signature moves a job");

    let voters = Voters::of(&server, job.sign(&owner)).await;
    voters.accept(0, b"in", b"out", None).await;
    server.until_stored().await;
    let view = owls(&server).await;
    assert_eq!(
        (view.open_jobs, view.tasks_done, view.task_count),
        (1, 1, 3)
    );
    assert_eq!(view.helper_count, 2);
    credits_teams(&server, voters.keys()).await;
    assert_eq!(count(&server, "projects?working=true").await, 1);
    assert_eq!(count(&server, "jobs/public?project=bats").await, 0);
    let published = "jobs/public?project=owls&published=true";
    assert_eq!(count(&server, published).await, 0);
    let progress = owner.show(id, Shown::Result).await;
    assert_eq!(progress.project.as_deref(), Some("owls"));

    voters.fail(1, b"in").await;
    let rerun = owner.submit(&job.again(&owner, &[1])).await.job_id;
    server.until_stored().await;
    let view = owls(&server).await;
    let numbers = (view.tasks_done, view.tasks_failed, view.task_count);
    assert_eq!((view.open_jobs, numbers), (2, (1, 1, 3)));
    assert_eq!(count(&server, published).await, 0, "it is incomplete");
    for (user, listed) in [(&owner, 2), (&other, 0)] {
        let page: Page<Value> = user.get("jobs?project=owls").await.ok();
        assert_eq!(page.items.len(), listed);
    }
    let admin = server.token(&[Scope::Admin]).await;
    for (hidden, listed, status) in [(true, 0, 404), (false, 1, 200)] {
        let ask = admin.ask(Method::PUT, "admin/projects/owls/hidden");
        ask.json(&json!({"hidden": hidden}))
            .send()
            .await
            .ok::<Value>();
        assert_eq!(owner.get("projects/owls").await.status, status);
        assert_eq!(count(&server, "jobs/public?project=owls").await, listed);
        assert_eq!(count(&server, "projects").await, listed + 1);
        assert_eq!(count(&server, "projects?working=true").await, listed);
        let running = server.store.running_public_jobs().await.unwrap();
        assert_eq!([id, rerun].map(|job| running[&job].is_none()), [hidden; 2]);
    }

    owner.show(id, Shown::Nothing).await;
    assert_eq!(owls(&server).await.task_count, 0);
    assert_eq!(join(&owner, id, Shown::Result, "owls").await, 200);
    assert_eq!(
        change(&owner, "owls", json!({"add_update": "News"})).await,
        204
    );
    assert_eq!(change(&owner, "owls", json!({"delete": {}})).await, 204);
    assert_eq!(owner.get("projects/owls").await.status, 404);
    assert_eq!(change(&other, "owls", creation("a", "", "b")).await, 409);
    create(&owner, "owls").await;
    assert!(owls(&server).await.updates.is_empty());
    let progress: JobProgress = other.get(&format!("jobs/{id}/progress")).await.ok();
    assert_eq!(progress.project, None);
}

#[tokio::test]
async fn a_project_collects_only_the_public_jobs_that_its_owner_chose() {
    Box::pin(collect_jobs(TestServer::builder())).await;
}

async fn hand_over(builder: TestServerBuilder) {
    let server = start(builder).await;
    let [ann, bob, eve] = [(); 3].map(|()| server.submitter());
    let admin = server.token(&[Scope::Admin]).await;
    create(&ann, "owls").await;
    let [accept, withdraw, undo] = ["accept", "withdraw", "undo"].map(|step| json!({step: {}}));
    let offer = |to: &TestUser| json!({"offer": to.key()});
    for (user, step, status, owner) in [
        (Some(&bob), &accept, 403, &ann),
        (Some(&bob), &offer(&bob), 403, &ann),
        (Some(&ann), &offer(&ann), 400, &ann),
        (Some(&ann), &offer(&eve), 204, &ann),
        (Some(&ann), &withdraw, 204, &ann),
        (Some(&eve), &accept, 403, &ann),
        (None, &undo, 400, &ann),
        (Some(&ann), &offer(&bob), 204, &ann),
        (Some(&eve), &accept, 403, &ann),
        (None, &accept, 400, &ann),
        (Some(&bob), &accept, 204, &bob),
        (Some(&ann), &offer(&eve), 403, &bob),
        (Some(&bob), &undo, 403, &bob),
        (None, &undo, 200, &ann),
        (None, &offer(&eve), 200, &ann),
        (Some(&ann), &withdraw, 403, &ann),
        (Some(&eve), &accept, 204, &eve),
    ] {
        let answered = match user {
            Some(user) => change(user, "owls", json!({"handover": step})).await,
            None => {
                admin
                    .post("admin/projects/owls/handover", step)
                    .await
                    .status
            }
        };
        let found = owls(&server).await.project.owner_key;
        assert_eq!((answered, found), (status, owner.key()), "{step}");
    }
    let offered = json!({"handover": offer(&bob)});
    assert_eq!(change(&eve, "owls", offered).await, 204);
    server.store.key_mark_stolen(eve.key()).await.unwrap();
    assert_eq!(owls(&server).await.project.offered_to, None);
}

#[tokio::test]
async fn a_project_passes_only_to_the_key_that_has_the_offer() {
    Box::pin(hand_over(TestServer::builder())).await;
}

async fn keep_data(builder: TestServerBuilder) {
    let server = start(builder).await;
    let (owner, program) = server.publisher().await;
    let admin = server.token(&[Scope::Admin]).await;
    create(&owner, "owls").await;
    let mut jobs = Vec::new();
    for (start, shown) in (0..).zip([Shown::Progress, Shown::Result, Shown::Progress]) {
        let job = JobBuilder::range(&program, start, 9, 9);
        let id = owner.submit(&job).await.job_id;
        assert_eq!(join(&owner, id, shown, "owls").await, 200);
        jobs.push(id);
    }
    let stop = async |job: JobId| {
        server.until_stored().await;
        let stopped = admin.post(&format!("jobs/{job}/cancel"), &json!({})).await;
        assert_eq!(stopped.status, 200);
        server.until_stored().await;
    };
    let kept_after = async |days: u64| {
        server.clock.advance(days * DAY_MS);
        server.store.gc(server.clock.now(), 30).await.unwrap();
        let records = server.store.jobs_by_id(&jobs).await.unwrap();
        [0, 1, 2].map(|at| !records[&jobs[at]].blobs_deleted)
    };
    stop(jobs[0]).await;
    stop(jobs[1]).await;
    assert_eq!(kept_after(20).await, [true; 3]);
    assert_eq!(owls(&server).await.kept_until_ms, None);
    stop(jobs[2]).await;
    let date = server.clock.now().plus(30 * DAY_MS);
    assert_eq!(owls(&server).await.kept_until_ms, Some(date));
    assert_eq!(kept_after(29).await, [true; 3]);
    assert_eq!(kept_after(3).await, [false, true, false]);
    assert_eq!(kept_after(900).await, [false, true, false]);
    assert_eq!(change(&owner, "owls", json!({"delete": {}})).await, 204);
    assert_eq!(kept_after(29).await, [false, true, false]);
    assert_eq!(kept_after(3).await, [false; 3]);
}

#[tokio::test]
async fn data_is_kept_while_a_project_has_work_or_shows_it() {
    Box::pin(keep_data(TestServer::builder())).await;
}

#[tokio::test]
async fn texts_and_numbers_are_limited() {
    let server = start(TestServer::builder()).await;
    let owner = server.submitter();
    for name in ["Owls", "-a", "a--b", "a%00", &"a".repeat(41)] {
        assert_eq!(change(&owner, name, creation("a", "", "b")).await, 400);
        assert_eq!(owner.get(&format!("projects/{name}")).await.status, 404);
    }
    let text = |chars| "🦉".repeat(chars);
    for (body, status) in [
        (creation(&text(61), "", "b"), 400),
        (creation("a", &text(61), "b"), 400),
        (creation("a", "", &text(601)), 400),
        (creation("a\nb", "", "b"), 400),
        (creation("a", "", " \n"), 400),
        (creation(&text(60), &text(60), &text(600)), 204),
        (creation("a", "", "b"), 409),
        (json!({"add_update": "\u{1b}[2J"}), 400),
        (json!({"add_update": text(1001)}), 400),
        (json!({"add_update": text(1000)}), 204),
        (json!({"remove_update": 2}), 404),
    ] {
        assert_eq!(change(&owner, "owls", body.clone()).await, status, "{body}");
    }
    for number in 2..=51 {
        server.clock.advance(1_000);
        let status = if number > 50 { 422 } else { 204 };
        let update = json!({"add_update": "News"});
        assert_eq!(change(&owner, "owls", update).await, status);
        let name = number.to_string();
        assert_eq!(change(&owner, &name, creation("a", "", "b")).await, status);
    }
    assert_eq!(owls(&server).await.updates[0].number, 50);
}

mod postgres {
    use super::*;

    #[tokio::test]
    async fn a_project_collects_only_the_public_jobs_that_its_owner_chose() {
        Box::pin(collect_jobs(TestServer::builder().on_postgres())).await;
    }

    #[tokio::test]
    async fn a_project_passes_only_to_the_key_that_has_the_offer() {
        Box::pin(hand_over(TestServer::builder().on_postgres())).await;
    }

    #[tokio::test]
    async fn data_is_kept_while_a_project_has_work_or_shows_it() {
        Box::pin(keep_data(TestServer::builder().on_postgres())).await;
    }
}
