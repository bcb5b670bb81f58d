//! The allowed origins of a project: who sets them, how long they last, and what they may read.

use super::projects::{change, create, join, start};
use coordinator::store::PermissionKind;
use reqwest::Method;
use serde_json::{Value, json};
use shared::api::embedding::{MAX_ORIGINS, ProjectCard};
use shared::api::projects::{Project, ProjectView};
use shared::api::routes;
use shared::api::tokens::Scope;
use shared::ids::{Digest, JobId};
use shared::job::Shown;
use shared::source::Reach;
use tests::asked::Answer;
use tests::decided::Voters;
use tests::programs;
use tests::server::{TestServer, TestServerBuilder};
use tests::user::{JobBuilder, TestUser, VersionBuilder};

const OWLS: &str = "https://owls.example.org";
const BATS: &str = "https://bats.example.org";

async fn allow(admin: &TestUser, name: &str, origin: &str, allowed: bool) -> Answer {
    let body = json!({"origin": origin, "allowed": allowed});
    let path = format!("admin/projects/{name}/origins");
    admin.post(&path, &body).await
}

async fn hide(admin: &TestUser, path: &str, hidden: bool) {
    let ask = admin.ask(Method::PUT, &format!("admin/{path}/hidden"));
    let answer = ask.json(&json!({"hidden": hidden})).send().await;
    assert_eq!(answer.status, 200);
}

/// Whether a browser would let a script of this origin read the answer.
async fn may_read(user: &TestUser, origin: &str, path: &str) -> bool {
    let ask = user.ask(Method::GET, path).header("origin", origin);
    let headers = ask.send().await.headers;
    assert!(!headers.contains_key("access-control-allow-credentials"));

    let allowed = headers.get("access-control-allow-origin");
    assert!(allowed.is_none_or(|allowed| allowed == origin), "{path}");
    allowed.is_some()
}

async fn keep_origins(builder: TestServerBuilder) {
    let server = start(builder).await;
    let [ann, bob] = [(); 2].map(|()| server.submitter());
    let admin = server.token(&[Scope::Admin]).await;
    let origins = async || {
        let view: ProjectView = ann.get("projects/owls").await.ok();
        view.project.origins
    };
    create(&ann, "owls").await;

    for (name, origin, allowed, status) in [
        ("bats", OWLS, true, 404),
        ("owls", "https://a.example; script-src *", true, 400),
        ("owls", OWLS, false, 404),
        ("owls", "HTTPS://owls.example.org:443/", true, 200),
        ("owls", OWLS, true, 200),
        ("owls", BATS, true, 200),
    ] {
        let answer = allow(&admin, name, origin, allowed).await;
        assert_eq!(answer.status, status, "{name} {origin}");
    }
    assert_eq!(origins().await, [BATS, OWLS]);
    let left: Project = allow(&admin, "owls", BATS, false).await.ok();
    assert_eq!(left.origins, [OWLS]);
    let audit: Value = admin.get("admin/audit").await.ok();
    assert_eq!(audit["items"][0]["action"], "project.origin");
    assert_eq!(
        audit["items"][0]["detail"],
        format!("owls {BATS} allowed=false")
    );

    // A restored backup lists it, because it may have been removed since.
    let mut listed = server.store.permissions(server.clock.now()).await.unwrap();
    listed.retain(|one| one.kind == PermissionKind::ProjectOrigin);
    assert_eq!(listed[0].name, format!("owls {OWLS}"));

    change(&ann, "owls", json!({"handover": {"offer": bob.key()}})).await;
    let accepted = change(&bob, "owls", json!({"handover": {"accept": {}}})).await;
    assert_eq!((accepted, origins().await), (204, vec![OWLS.to_owned()]));

    for number in 2..=MAX_ORIGINS + 1 {
        let answer = allow(&admin, "owls", &format!("{OWLS}:{number}"), true).await;
        assert_eq!(answer.status, if number > MAX_ORIGINS { 422 } else { 200 });
    }

    change(&bob, "owls", json!({"delete": {}})).await;
    create(&bob, "owls").await;
    assert!(origins().await.is_empty());
}

#[tokio::test]
async fn origins_outlast_a_handover_but_not_a_deletion() {
    Box::pin(keep_origins(TestServer::builder())).await;
}

/// Two projects that allow an origin each.
struct World {
    server: TestServer,
    owner: TestUser,
    admin: TestUser,
    /// A job of `owls` that shows its result, which is a picture.
    job: JobId,
    /// The hash of its large output.
    output: Digest,
}

impl World {
    async fn new() -> Self {
        let server = start(TestServer::builder()).await;
        let owner = server.submitter();
        let admin = server.token(&[Scope::Admin]).await;
        for (name, origin) in [("owls", OWLS), ("bats", BATS)] {
            create(&owner, name).await;
            assert_eq!(allow(&admin, name, origin, true).await.status, 200);
        }

        let program = programs::nothing("nothing", "1.0.0");
        owner.publish(&program).await;
        let notes = r#"{"picture": {"width": "width", "height": "title"}}"#;
        owner.note(&program, notes).await;
        let built = JobBuilder::range(&program, 0, 8, 4).args(&["width=8", "title=8"]);
        let job = owner.submit(&built).await.job_id;
        assert_eq!(join(&owner, job, Shown::Result, "owls").await, 200);

        let output = vec![7; 70_000];
        let voters = Voters::of(&server, built.sign(&owner)).await;
        voters.accept(0, b"0 4\n", &output, None).await;
        server.until_stored().await;
        Self {
            server,
            owner,
            admin,
            job,
            output: Digest::of(&output),
        }
    }

    fn paths_of_job(&self) -> [String; 5] {
        let job = self.job;
        let output = self.output;
        [
            format!("jobs/{job}"),
            format!("jobs/{job}/progress"),
            format!("jobs/{job}/picture"),
            format!("jobs/{job}/results"),
            format!("blobs/{output}?job={job}"),
        ]
    }

    fn paths(&self) -> Vec<String> {
        let of_project = [
            "projects/owls",
            "projects/owls/card",
            "jobs/public?project=owls",
        ];
        let of_project = of_project.into_iter().map(str::to_owned);
        of_project.chain(self.paths_of_job()).collect()
    }

    /// Which of the job's paths the site of `owls` can read now.
    async fn readable(&self) -> Vec<bool> {
        self.server.clock.advance(1_000);
        let mut found = Vec::new();
        for path in self.paths_of_job() {
            found.push(may_read(&self.server.anyone(), OWLS, &path).await);
        }
        found
    }
}

#[tokio::test]
async fn only_a_projects_own_origins_read_it_and_only_without_credentials() {
    let world = World::new().await;
    let readable = routes::all().filter(|route| route.is_cross_origin());
    assert_eq!(world.paths().len(), readable.count(), "one for each route");

    let anyone = world.server.anyone();
    let link = world.owner.share(world.job, true).await.link.unwrap();
    let linked = world.server.bearer(&link);
    for path in world.paths() {
        world.server.clock.advance(1_000);
        assert!(may_read(&anyone, OWLS, &path).await, "{path}");
        for origin in [
            BATS,
            "null",
            "http://owls.example.org",
            "https://owls.example.org:8443",
        ] {
            assert!(!may_read(&anyone, origin, &path).await, "{origin} {path}");
        }
        for user in [&world.owner, &world.admin, &linked] {
            assert!(!may_read(user, OWLS, &path).await, "{path}");
        }

        let plain = anyone.get(&path).await;
        assert!(plain.header("vary").starts_with("origin"), "{path}");
    }
}

#[tokio::test]
async fn naming_an_allowed_project_opens_nothing_else() {
    let world = World::new().await;
    let anyone = world.server.anyone();
    let job = world.job;
    let public = VersionBuilder::first("logs", &[b"a line"]);
    let public = public.with(|source| source.reach = Reach::Everybody);
    world.owner.publish_version(&public).await;
    let chunk = Digest::of(b"a line");

    for (origin, path) in [
        (OWLS, "status".to_owned()),
        (OWLS, "projects?project=owls".to_owned()),
        (OWLS, "jobs/public".to_owned()),
        (OWLS, format!("jobs/public?job={job}")),
        (OWLS, format!("blobs/{chunk}?source=logs&job={job}")),
        (BATS, "projects/owls?name=bats&project=bats".to_owned()),
        (BATS, format!("jobs/{job}/progress?project=bats")),
    ] {
        assert_eq!(anyone.get(&path).await.status, 200, "{path}");
        assert!(!may_read(&anyone, origin, &path).await, "{path}");
    }

    let preflight = anyone.ask(Method::OPTIONS, "projects/owls");
    let preflight = preflight.header("origin", OWLS).send().await;
    assert!(
        !preflight
            .headers
            .contains_key("access-control-allow-origin")
    );
}

#[tokio::test]
async fn an_origin_reads_a_job_only_as_far_as_it_is_public_in_the_project() {
    let world = World::new().await;
    let owner = &world.owner;
    let admin = &world.admin;
    let job = world.job;
    for path in ["projects/owls".to_owned(), format!("jobs/{job}")] {
        hide(admin, &path, true).await;
        assert_eq!(world.readable().await, [false; 5], "{path}");
        hide(admin, &path, false).await;
        assert_eq!(world.readable().await, [true; 5], "{path}");
    }

    owner.show(job, Shown::Progress).await;
    assert_eq!(world.readable().await, [false, true, false, false, false]);
    owner.show(job, Shown::Nothing).await;
    assert_eq!(world.readable().await, [false; 5]);
    for project in ["", "bats"] {
        assert_eq!(join(owner, job, Shown::Result, project).await, 200);
        assert_eq!(world.readable().await, [false; 5], "{project}");
    }

    hide(admin, "projects/owls", true).await;
    let anyone = world.server.anyone();
    assert!(!may_read(&anyone, OWLS, "jobs/public?project=owls").await);
}

#[tokio::test]
async fn only_pages_of_allowed_origins_may_show_a_picture() {
    let world = World::new().await;
    let anyone = world.server.anyone();
    let card: ProjectCard = anyone.get("projects/owls/card").await.ok();
    assert_eq!((card.tasks_done, card.task_count), (1, 2));
    let picture = card.picture.unwrap();

    for (page, policy) in [
        ("https://owls.example.org/", "cross-origin"),
        ("https://owls.example.org/blog?a=b", "cross-origin"),
        ("https://owls.example.org.bats.example/", "same-origin"),
        (
            "https://bats.example.org/https://owls.example.org",
            "same-origin",
        ),
        ("", "same-origin"),
    ] {
        let ask = anyone.ask_target(Method::GET, &picture);
        let answer = ask.header("referer", page).send().await;
        assert_eq!(answer.status, 200);
        assert_eq!(
            answer.header("cross-origin-resource-policy"),
            policy,
            "{page}"
        );
        assert_eq!(answer.header("vary"), "origin, referer");
    }
}

mod postgres {
    use super::*;

    #[tokio::test]
    async fn origins_outlast_a_handover_but_not_a_deletion() {
        Box::pin(keep_origins(TestServer::builder().on_postgres())).await;
    }
}
