//! Who sees what of a job: with the submitter's key, another key, a token, its link, or nothing.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use futures_util::stream::{self, StreamExt as _};
use platform::entropy::random_bytes;
use reqwest::Method;
use shared::api::Page;
use shared::api::jobs::JobView;
use shared::api::problem::ProblemCode;
use shared::api::public::{
    Hide, InputReaders, JobLink, JobProgress, PublicJob, ShareInputs, ShareJob, SharedInputs,
};
use shared::api::tokens::Scope;
use shared::ids::{Digest, JobId, RequestNonce};
use shared::job::leaf::encode_list;
use shared::job::{Listing, Shown};
use tests::decided::Voters;
use tests::programs::Program;
use tests::server::TestServer;
use tests::user::{JobBuilder, TestUser, leaf_of};

const INPUTS: [&[u8]; 2] = [b"the first secret of ann", b"the second secret of ann"];
const FUNCTION: &[u8] = b"a function of ann";
/// An output that is read as a blob.
static LARGE: [u8; 100_000] = [7; 100_000];

/// A job over two inputs with a common file. Its first task is done.
async fn post(server: &TestServer, user: &TestUser, program: &Program) -> JobId {
    for bytes in [INPUTS[0], INPUTS[1], FUNCTION] {
        user.upload(bytes).await;
    }
    let job = JobBuilder::chunks(program, &INPUTS);
    let job = job.with(|job| job.common_sha256 = Digest::of(FUNCTION));
    let id = user.submit(&job).await.job_id;
    let voters = Voters::of(server, job.sign(user)).await;
    voters.accept(0, INPUTS[0], &LARGE, None).await;
    id
}

/// A client with the link of a job.
async fn with_link(server: &TestServer, user: &TestUser, id: JobId) -> TestUser {
    let link = user.share(id, true).await.link.expect("it is shared");
    server.bearer(&link)
}

/// Whether the server lets this client read a route of a job. It has no ledger to prove anything
/// with, and says so.
async fn reads(client: &TestUser, path: &str) -> bool {
    let answer = client.get(path).await;
    if answer.status == 200 {
        return true;
    }
    let problem = answer.problem();
    match problem.code {
        ProblemCode::Unauthenticated => false,
        ProblemCode::NotFound => problem.detail.contains("under a certified checkpoint"),
        _ => panic!("{path}: {problem:?}"),
    }
}

/// Whether a client sees the progress of a job, its result with everything that verifies it, and
/// its common file.
async fn sees(client: &TestUser, id: JobId) -> [bool; 3] {
    let leaves = Digest::of(&encode_list(&INPUTS.map(leaf_of)));
    let mut of_result = Vec::new();
    for path in [
        format!("jobs/{id}"),
        format!("jobs/{id}/results"),
        format!("jobs/{id}/proof"),
        format!("blobs/{leaves}?job={id}"),
        format!("blobs/{}?job={id}", Digest::of(&LARGE)),
    ] {
        of_result.push(reads(client, &path).await);
    }
    let result = of_result[0];
    assert!(of_result.iter().all(|one| *one == result), "{of_result:?}");
    let common = format!("blobs/{}?job={id}", Digest::of(FUNCTION));
    [
        reads(client, &format!("jobs/{id}/progress")).await,
        result,
        reads(client, &common).await,
    ]
}

#[tokio::test]
async fn everybody_sees_what_the_submitter_shows_and_others_need_a_key_a_token_or_the_link() {
    let server = TestServer::start().await;
    let (ann, program) = server.publisher().await;
    let id = post(&server, &ann, &program).await;
    let other = post(&server, &ann, &program).await;
    let old_link = with_link(&server, &ann, id).await;
    assert_eq!(ann.share(id, false).await.link, None);
    let insiders = [
        ann.clone(),
        server.token(&[Scope::JobsRead]).await,
        with_link(&server, &ann, id).await,
    ];
    let outsiders = [
        server.anyone(),
        server.submitter(),
        with_link(&server, &ann, other).await,
        old_link,
    ];
    for (shown, expected) in [
        (Shown::Nothing, [false, false, false]),
        (Shown::Progress, [true, false, false]),
        (Shown::Picture, [true, true, false]),
        (Shown::Result, [true, true, true]),
        (Shown::Nothing, [false, false, false]),
    ] {
        ann.show(id, shown).await;
        for client in &insiders {
            assert_eq!(sees(client, id).await, [true; 3], "{shown:?} {client:?}");
        }
        for client in &outsiders {
            assert_eq!(sees(client, id).await, expected, "{shown:?} {client:?}");
        }
    }
    let refused = server.token(&[Scope::JobsWrite]).await;
    let answer = refused.get(&format!("jobs/{id}/progress")).await;
    assert_eq!(answer.code(), ProblemCode::MissingScope);
}

#[tokio::test]
async fn tasks_logs_and_the_link_stay_the_submitters() {
    let server = TestServer::start().await;
    let (ann, program) = server.publisher().await;
    let id = post(&server, &ann, &program).await;
    ann.show(id, Shown::Result).await;
    let (anyone, eve) = (server.anyone(), server.submitter());
    let friend = with_link(&server, &ann, id).await;
    for below in [
        "tasks",
        "tasks/0",
        "tasks/0/log",
        "warnings",
        "failures",
        "events",
        "link",
    ] {
        let path = format!("jobs/{id}/{below}");
        let code = async |client: &TestUser| client.get(&path).await.code();
        assert_eq!(code(&anyone).await, ProblemCode::Unauthenticated, "{below}");
        assert_eq!(code(&eve).await, ProblemCode::NotFound, "{below}");
        assert_eq!(code(&friend).await, ProblemCode::BadToken, "{below}");
    }
    let path = format!("jobs/{id}/link");
    let reader = server.token(&[Scope::JobsRead]).await;
    assert_eq!(reader.get(&path).await.code(), ProblemCode::MissingScope);
    let admin = server.token(&[Scope::Admin]).await;
    let link: JobLink = admin.get(&path).await.ok();
    assert!(link.link.is_some());
    let poster = server.token(&[Scope::JobsWrite]).await;
    let refused = poster
        .post(
            &path,
            &ShareJob {
                shared: true,
                expires_in_days: None,
            },
        )
        .await;
    assert_eq!(refused.code(), ProblemCode::MissingScope);
}

/// Each route that is described, for this job, its first task and this blob.
fn routes(id: JobId, blob: Digest) -> Vec<(Method, String)> {
    let document = serde_json::to_value(coordinator::http::document()).unwrap();
    let mut routes = Vec::new();
    for (path, item) in document["paths"].as_object().unwrap() {
        let target = path
            .replace("{id}", &id.to_string())
            .replace("{task}", "0")
            .replace("{sha256}", &blob.to_string())
            .replace("{program}", &format!("{blob}.wasm"))
            .replace("{source}", &blob.to_string())
            .replace("{key}", &blob.to_string())
            .replace("{name}", "nothing")
            .replace("{height}", "0")
            .replace("{index}", "0")
            .replace("{path}", "0/000");
        for method in item.as_object().unwrap().keys() {
            let method: Method = method.to_uppercase().parse().unwrap();
            for query in ["", &format!("?job={id}"), &format!("?hash={blob}")] {
                routes.push((method.clone(), format!("{target}{query}")));
            }
        }
    }
    routes
}

#[tokio::test]
async fn no_route_gives_an_input_to_others_than_the_submitter() {
    let server = TestServer::start().await;
    let (ann, program) = server.publisher().await;
    let id = post(&server, &ann, &program).await;
    ann.show(id, Shown::Result).await;
    let friend = with_link(&server, &ann, id).await;
    for input in INPUTS {
        let blob = Digest::of(input);
        let own = ann.get(&format!("blobs/{blob}?job={id}")).await;
        assert_eq!(own.body, input);
        let encoded = STANDARD.encode(input);
        let routes = routes(id, blob);
        assert!(routes.len() > 150, "{routes:?}");
        for (method, target) in routes {
            for client in [&server.anyone(), &server.submitter(), &friend] {
                let answer = client.ask_target(method.clone(), target.as_str());
                let body = answer.send().await.body;
                let has = |secret: &[u8]| body.windows(secret.len()).any(|part| part == secret);
                let found = has(input) || has(encoded.as_bytes());
                assert!(!found, "{method} {target} as {client:?}");
            }
        }
    }
}

#[tokio::test]
async fn only_the_latest_listing_by_the_submitter_of_this_job_counts() {
    let server = TestServer::start().await;
    let (ann, program) = server.publisher().await;
    let id = post(&server, &ann, &program).await;
    let eve = server.submitter();
    let path = format!("jobs/{id}/face");
    let signed_at = |later_ms: u64| {
        let listing = ann.listing(id, Shown::Result).listing;
        let listing = Listing::decode_signed(ann.chain(), ann.key(), &listing).unwrap();
        let time_ms = server.clock.now().plus(later_ms);
        let listing = Listing { time_ms, ..listing }.sign(ann.chain(), ann.secret());
        serde_json::json!({"face": STANDARD.encode(listing.unwrap())})
    };
    let older = signed_at(0);
    ann.post(&path, &signed_at(60_000))
        .await
        .ok::<JobProgress>();
    for (body, words) in [
        (older, "has a later listing already"),
        (signed_at(3_600_000), "signed in the future"),
        (
            serde_json::to_value(eve.listing(id, Shown::Nothing)).unwrap(),
            "signature does not verify",
        ),
        (
            serde_json::to_value(ann.listing(JobId([1; 32]), Shown::Nothing)).unwrap(),
            "names another job",
        ),
    ] {
        let problem = ann.post(&path, &body).await.problem();
        assert_eq!(problem.code, ProblemCode::InvalidRequest);
        assert_eq!(problem.errors[0].pointer, "/face");
        assert!(problem.detail.contains(words), "{}", problem.detail);
    }
    let foreign = eve.post(&path, &ann.listing(id, Shown::Nothing)).await;
    assert_eq!(foreign.code(), ProblemCode::NotFound);
    assert!(reads(&server.anyone(), &format!("jobs/{id}/results")).await);
}

#[tokio::test]
async fn new_notes_of_a_program_show_no_more_of_a_job_than_its_submitter_has_signed() {
    let server = TestServer::start().await;
    let (author, program) = server.publisher().await;
    let (ann, anyone) = (server.submitter(), server.anyone());
    let mut jobs = Vec::new();
    for shown in [Shown::Progress, Shown::Picture] {
        let job = JobBuilder::range(&program, 0, 30, 10).args(&["width=3", "title=30"]);
        let id = ann.submit(&job).await.job_id;
        assert_eq!(ann.show(id, shown).await.job.picture, None);
        jobs.push((id, shown));
    }
    // Now both jobs draw a picture. Its height is the arg "title".
    let notes = r#"{"picture": {"width": "width", "height": "title"}}"#;
    author.note(&program, notes).await;
    for (id, shown) in jobs {
        let is_picture = shown == Shown::Picture;
        let progress = ann.show(id, shown).await;
        assert_eq!(progress.job.picture.is_some(), is_picture);
        let results = format!("jobs/{id}/results");
        assert_eq!(reads(&anyone, &results).await, is_picture, "{shown:?}");
    }
}

#[tokio::test]
async fn a_class_that_opens_a_public_job_at_once_gets_all_answers() {
    let server = TestServer::start().await;
    let (ann, program) = server.publisher().await;
    let id = post(&server, &ann, &program).await;
    ann.show(id, Shown::Result).await;
    let anyone = server.anyone();
    let paths = ["", "/progress", "/results"].map(|below| format!("jobs/{id}{below}"));
    let answers = stream::iter(0..90).map(|at| anyone.get(&paths[at % 3]));
    let statuses = answers.buffer_unordered(30).map(|answer| answer.status);
    assert_eq!(statuses.collect::<Vec<_>>().await, [200; 90]);
}

#[tokio::test]
async fn an_operator_hides_a_job_also_by_the_id_of_one_that_runs_its_tasks_again() {
    let server = TestServer::start().await;
    let (ann, program) = server.publisher().await;
    let job = JobBuilder::range(&program, 0, 30, 10);
    let id = ann.submit(&job).await.job_id;
    server.until_stored().await;
    let rerun = ann.submit(&job.again(&ann, &[1])).await.job_id;
    ann.show(id, Shown::Progress).await;
    let anyone = server.anyone();
    let paths = [id, rerun].map(|id| format!("jobs/{id}/progress"));
    for path in &paths {
        assert!(reads(&anyone, path).await);
    }
    let admin = server.token(&[Scope::Admin]).await;
    let ask = admin.ask(Method::PUT, &format!("admin/jobs/{rerun}/hidden"));
    let hidden: JobProgress = ask.json(&Hide { hidden: true }).send().await.ok();
    assert_eq!((hidden.job.job_id, hidden.listing), (rerun, None));
    for path in &paths {
        assert!(!reads(&anyone, path).await);
    }
}

#[tokio::test]
async fn a_rerun_keeps_its_own_title() {
    let server = TestServer::start().await;
    let (ann, program) = server.publisher().await;
    let job = JobBuilder::range(&program, 0, 30, 10);
    let id = ann.submit(&job).await.job_id;
    server.until_stored().await;
    let rerun = ann.submit(&job.again(&ann, &[1])).await.job_id;

    ann.show(id, Shown::Progress).await;
    for (job, title) in [(id, "shown"), (rerun, "a job of a test, again")] {
        let view: JobView = ann.get(&format!("jobs/{job}")).await.ok();
        assert_eq!(view.latest_title(), title);
    }
}

#[tokio::test]
async fn the_nonce_of_a_key_that_only_watches_is_not_remembered() {
    let server = TestServer::start().await;
    let (ann, program) = server.publisher().await;
    let id = post(&server, &ann, &program).await;
    ann.show(id, Shown::Result).await;
    let (eve, nonce) = (server.submitter(), RequestNonce(random_bytes()));
    let path = format!("jobs/{id}");
    let read = async |user: &TestUser| {
        let ask = user.ask(Method::GET, &path).with_nonce(nonce);
        ask.send().await
    };
    for _ in 0..2 {
        let view: JobView = read(&eve).await.ok();
        assert_eq!((view.job_id, view.title.as_str()), (id, "shown"));
    }
    assert_eq!(read(&ann).await.ok::<JobView>().title, "a job of a test");
    assert_eq!(read(&ann).await.code(), ProblemCode::ReplayedRequest);
}

on_both_databases! {
    async fn only_the_submitter_gets_the_title_of_a_listing_that_shows_nothing(server) {
        let (ann, program) = server.publisher().await;
        let id = post(&server, &ann, &program).await;
        let path = format!("jobs/{id}");
        assert_eq!(ann.get(&path).await.ok::<JobView>().listing_title, None);

        ann.show(id, Shown::Nothing).await;
        let listed: Page<JobView> = ann.get("jobs").await.ok();
        let titles = (listed.items[0].title.as_str(), listed.items[0].latest_title());
        assert_eq!(titles, ("a job of a test", "shown"));

        let friend = with_link(&server, &ann, id).await;
        let view: JobView = friend.get(&path).await.ok();
        assert_eq!(view.listing_title, None);
    }

    async fn a_job_has_one_link_until_it_is_taken_back_and_the_next_one_differs(server) {
        let (ann, program) = server.publisher().await;
        let id = post(&server, &ann, &program).await;
        let path = format!("jobs/{id}/link");
        let link = async || ann.get(&path).await.ok::<JobLink>().link;
        assert_eq!(link().await, None);
        let first = ann.share(id, true).await.link;
        assert_eq!(ann.share(id, true).await.link, first);
        assert_eq!(link().await, first);
        let digits = first.as_ref().and_then(|link| link.strip_prefix("mhl_"));
        assert!(digits.is_some_and(|digits| digits.len() == 32), "{first:?}");
        assert_eq!(ann.share(id, false).await.link, None);
        assert_eq!(link().await, None);
        let second = ann.share(id, true).await.link;
        assert!(second.is_some() && second != first);
        let eve = server.submitter();
        let foreign = eve.post(&path, &ShareJob { shared: true, expires_in_days: None }).await;
        assert_eq!(foreign.code(), ProblemCode::NotFound);
    }

    async fn inputs_have_a_link_of_their_own_and_are_public_only_with_the_result(server) {
        let (ann, program) = server.publisher().await;
        let id = post(&server, &ann, &program).await;
        let (job, path) = (format!("jobs/{id}"), format!("jobs/{id}/inputs"));
        let share = async |readers| ann.post(&path, &ShareInputs { readers, expires_in_days: None }).await;
        let is_told = async |user: &TestUser| user.get(&job).await.ok::<JobView>().inputs_shared;
        let earlier = ann.share(id, true).await.link.unwrap();
        let linked: SharedInputs = share(InputReaders::Link).await.ok();
        assert_eq!(share(InputReaders::Link).await.ok::<SharedInputs>(), linked);
        assert!(is_told(&server.bearer(&linked.link.unwrap())).await);
        assert!(!is_told(&server.bearer(&earlier)).await);

        let refused = share(InputReaders::Everybody).await;
        assert_eq!(refused.code(), ProblemCode::InvalidRequest);
        ann.show(id, Shown::Result).await;
        assert!(!is_told(&server.anyone()).await);
        let public: SharedInputs = share(InputReaders::Everybody).await.ok();
        assert_eq!((public.readers, public.link), (InputReaders::Everybody, None));
        assert!(is_told(&server.anyone()).await);
        let ended: SharedInputs = share(InputReaders::Nobody).await.ok();
        assert_eq!(ended, SharedInputs::default());
        assert!(!is_told(&server.anyone()).await);
    }

    async fn what_an_operator_hides_is_shown_to_nobody_also_after_a_change(server) {
        let (ann, program) = server.publisher().await;
        let id = post(&server, &ann, &program).await;
        let admin = server.token(&[Scope::Admin]).await;
        let hide = async |hidden| {
            let ask = admin.ask(Method::PUT, &format!("admin/jobs/{id}/hidden"));
            ask.json(&Hide { hidden }).send().await
        };
        assert_eq!(
            hide(true).await.code(),
            ProblemCode::NotFound,
            "no listing yet"
        );
        let shown = ann.show(id, Shown::Result).await;
        assert_eq!(
            (shown.job.title.as_str(), shown.job.shown),
            ("shown", Shown::Result)
        );
        let hidden: JobProgress = hide(true).await.ok();
        assert_eq!((hidden.listing, hidden.job.shown), (None, Shown::Nothing));
        assert_eq!(hidden.job.title, "a job of a test");
        ann.show(id, Shown::Result).await;
        let anyone = server.anyone();
        assert_eq!(sees(&anyone, id).await, [false; 3]);
        let listed: Page<PublicJob> = anyone.get("jobs/public").await.ok();
        assert!(listed.items.is_empty());
        hide(false).await.ok::<JobProgress>();
        assert_eq!(sees(&anyone, id).await, [true; 3]);
        let audit = server.store.audit_page(None, 10).await.unwrap().items;
        assert_eq!(audit[0].action, "job.hide");
        assert_eq!(audit[0].detail, format!("{id} hidden=false"));
    }
}
