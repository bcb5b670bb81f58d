//! Selection policies that are programs: choosing or writing one in the form, and what readers of
//! the result see of it.

use shared::ledger::entry::statement::Statement;
use shared::ledger::feature;
use shared::program::is_ad_hoc_name;
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::command_line::words;

const SPLIT: &str = "lines:4KiB";
const OWN: &str = "input[name=policy][value='./policy.js']";
/// Its comment must be shown as text.
const NATIVE: &str = "function weight(v) { return v.kind === 'native' ? 1 : 0; } // <b>ours</b>";
const BROWSERS: &str = "function weight(v) { return v.kind === 'browser' ? 1 : 0; }";

/// A coordinator that takes policy programs, with two native volunteers.
fn cluster() -> Cluster {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob"], 6_000);
    cluster.until("the storage nodes know policy programs", |cluster| {
        let features = cluster.status()?.ledger_features;
        let is_known = features.iter().any(|name| name == feature::POLICIES);
        is_known.then_some(())
    });
    cluster
}

fn drafts(browser: &Browser, cluster: &Cluster) {
    let input = cluster.user.home().join("input.txt");
    browser.drafts_word_count(&cluster.url(), &input, SPLIT);
}

/// Indexes of the entries of the ledger that are `wanted`.
fn indexes(cluster: &Cluster, wanted: impl Fn(&Statement) -> bool) -> Vec<u64> {
    let chain = cluster.status().expect("the server runs").chain_id;
    let found = cluster.entries().filter(|view| {
        let statement = Statement::read(chain, &view.entry);
        statement.as_ref().is_some_and(&wanted)
    });
    found.map(|view| view.index).collect()
}

fn is_job(statement: &Statement) -> bool {
    matches!(statement, Statement::Job(..))
}

fn is_ad_hoc(statement: &Statement) -> bool {
    matches!(statement, Statement::Prog(prog) if is_ad_hoc_name(&prog.name))
}

#[test]
fn an_own_rule_is_checked_before_posting_and_shown_with_the_verified_result() {
    let cluster = cluster();
    let browser = Browser::start();
    drafts(&browser, &cluster);
    browser.click(OWN);
    browser.until_text("#policy-script-public", "becomes public");
    assert!(browser.value("#policy-script").contains("function weight"));

    browser.expect_on_console("Failed to load resource");
    let failing = "function weight() { throw new Error('no luck'); }";
    browser.fill("#policy-script", failing);
    browser.click("#understood");
    browser.click("#submit-job");
    browser.until_text("#post-policy", "no luck");

    browser.fill("#policy-script", NATIVE);
    browser.until_text("#submit-line", "--policy ./policy.js");
    browser.click("#check-policy");
    browser.until_text("#policy-verdict", "admits 2 of 2 connected volunteers");
    browser.assert_state_is_in_order("submit-own-policy");
    browser.click("#submit-job");
    let job = browser.posted_job();
    assert!(browser.result_of(&job) == cluster.local("wordcount", "input.txt"));
    browser.until_text(".selection-policy", "favour accomplices");
    browser.opens_until_text(".selection-script", NATIVE);
    browser.assert_state_is_in_order("job-policy");

    // Neither the example, nor the failing script, nor anything half typed was published.
    assert_eq!(indexes(&cluster, is_ad_hoc).len(), 1);
    let [index] = indexes(&cluster, is_job)[..] else {
        panic!("exactly one job was posted");
    };
    browser.open(&format!("{}/ledger/entries/{index}", cluster.url()));
    browser.opens_until_text(".selection-script", NATIVE);
}

#[test]
fn a_published_policy_is_chosen_in_the_form_and_shown_in_the_proof() {
    let cluster = cluster();
    let browser = Browser::start();
    drafts(&browser, &cluster);
    browser.click("input[name=policy][value='published:']");
    browser.until_text("#submit-lacks", "Choose a published policy");
    browser.click("input[name=published-policy][value^='careful@']");
    browser.until_text("#post-policy", "admits 2 of 2 connected volunteers");
    browser.until_text("#submit-line", "--policy careful@");
    browser.opens_until_text(".selection-script", "function weight");
    browser.until_text("#tried", "It works");
    browser.assert_is_in_order_in_both_languages("submit-published-policy");
    browser.assert_keyboard_reaches_every_control();
    let job = browser.agrees_and_submits();
    browser.until_has("#result-ready");
    browser.until_text(".selection-policy", "careful@");

    browser.opens_until_text("#on-ledger", "these storage nodes");
    browser.click("#save-proof");
    let short = job.get(..8).expect("an id is long");
    let proof = browser.downloaded(&format!("job-{short}.bundle"));
    browser.press("Ledger");
    browser.upload("#bundle-file", &proof);
    browser.until_text("#bundle-result .selection-policy", "careful@");
    browser.opens_until_text(".selection-script", "function weight");
    browser.assert_is_in_order_in_both_languages("proof-policy");
}

#[test]
fn a_reader_sees_the_policy_of_a_public_result_and_that_an_admin_has_withdrawn_it() {
    let cluster = cluster();
    let public = [
        "--policy", "careful", "--title", "Words", "--show", "result",
    ];
    let job = cluster.count_words(SPLIT, &public);
    let result = cluster.result(&job);

    let admin = Browser::start_at(&format!("{}/admin", cluster.url()));
    let token = cluster.coordinator.directory().join("admin.token");
    admin.upload("#token-file", &token);
    admin.click("#admin-programs");
    admin.until_text("#programs", "wordcount@");
    admin.click("#kind-policies");
    admin.until_text("#programs", "careful@");
    admin.assert_is_in_order_in_both_languages("admin-policies");
    admin.click("#programs [data-key^='careful@'] .withdraw");
    admin.fill("#admin-field-0", "too strict");
    admin.click("#admin-yes");
    admin.until_gone("#programs [data-key^='careful@'] .withdraw");
    admin.close();

    let reader = Browser::start();
    reader.expect_on_console("Failed to load resource");
    reader.open(&format!("{}/jobs/{job}", cluster.url()));
    assert!(reader.result_of(&job) == result, "the same result");
    reader.until_text(".selection-policy", "careful@");
    reader.until_text(".selection-policy", "withdrawn: too strict");
    reader.opens_until_text(".selection-script", "function weight");
    let policy = cluster.job(&job).policy;
    let (_, manifest_sha256) = policy.rsplit_once(':').expect("two hashes");
    reader.until_text(".selection-policy", manifest_sha256);
    reader.assert_is_in_order_in_both_languages("job-published-policy");
}

#[test]
fn a_reader_of_published_outputs_sees_the_policy_of_their_job() {
    let cluster = cluster();
    let publish = format!("source publish book --input input.txt --split {SPLIT}");
    let _ = cluster.run(&words(&publish)).ended(0);
    let job = "--program wordcount --source book --publish counts --everybody --policy careful";
    let standing = cluster.submit_standing(&words(job));
    cluster.until("its outputs are published", |cluster| {
        cluster
            .standing_job(&standing)?
            .newest_runs
            .first()?
            .published
    });
    let reader = Browser::start_at(&format!("{}/data/counts", cluster.url()));
    reader.until_text("#combined .selection-policy", "careful@");
}

#[test]
fn a_copy_keeps_its_script_and_is_posted_with_too_few_volunteers_only_after_a_warning() {
    let cluster = cluster();
    let script = cluster.user.file("browsers.js", BROWSERS);
    let script = script.to_str().expect("our own path");
    let primes = ["--program", "primes", "--range", "0..1000"];
    let job = cluster.submit(&[&primes[..], &["--policy", script]].concat());
    let browser = Browser::start();
    browser.open_job(&format!("{}/jobs/{job}", cluster.url()), &cluster.user);
    browser.until_text("#waiting", "excludes 2 connected volunteers");
    browser.click("#duplicate");
    browser.until_has(&format!("{OWN}:checked"));
    browser.reload();
    browser.until_has(&format!("{OWN}:checked"));
    assert_eq!(browser.value("#policy-script"), BROWSERS);

    browser.click("#understood");
    browser.click("#submit-job");
    browser.until_text("#post-policy", "admits 0 of 2 connected volunteers");
    browser.until_text("#post-policy", "too few");
    browser.assert_is_in_order_in_both_languages("submit-policy-too-few");
    assert_eq!(browser.path(), "/jobs/new");
    browser.click("#submit-job");
    let copy = browser.posted_job();
    assert_eq!(cluster.job(&copy).policy, cluster.job(&job).policy);
}
