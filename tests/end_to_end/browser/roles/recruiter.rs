//! A researcher who recruits the public for a project, and a visitor who helps it on a phone.

use super::super::home::public_picture;
use super::value;
use shared::text::qr;
use tests::browser::Browser;
use tests::cluster::Cluster;
use tests::command_line::words;

const TITLE: &str = "Count the <b>owls</b>";
const PURPOSE: &str =
    "We search a year of field notes for owls, to learn which forests need protection. ";

#[test]
fn a_recruiter_gets_a_page_whose_start_helps_that_project() {
    let mut cluster = Cluster::start(&[]);
    let url = cluster.url();
    cluster.text_file(1_000);
    let strangers_job = cluster.count_words("lines:2KiB", &[]);
    let owner = Browser::start_at(&url);
    let link = creates_a_project_with_a_job(&owner, &cluster);
    let preview = || String::from_utf8(cluster.get("/projects/owls").unwrap().1).unwrap();
    cluster.until("the link has a preview", |_| {
        preview().contains("Count the &lt;b&gt;owls").then_some(())
    });

    let visitor = Browser::start();
    visitor.open(&url);
    visitor.until_text("#projects", TITLE);
    checks_look(&visitor, "home-projects");
    visitor.set_width(375);
    visitor.press(TITLE);
    visitor.until_text("#project-progress", "0 of 1 part done");
    visitor.until_text("#updates", "<i>Ready</i>");
    let bottom =
        "return String(document.querySelector('#start').getBoundingClientRect().bottom + scrollY)";
    let bottom: f64 = visitor.string(bottom).parse().unwrap();
    assert!(bottom < 550.0, "Start ends at {bottom} pixels");
    assert!(visitor.workers().is_empty() && !visitor.has("#owner"));
    visitor.fill("#node-name", "Theo");
    visitor.click("#start");
    let waiting = "1 waiting for confirmation from another network";
    visitor.until_text("#project-progress", waiting);
    owner.until_text("#risk", "Volunteers now: 1.");
    cluster.add_volunteers(&["ann"]);
    visitor.until_text("#project-progress", "1 of 1 part done");
    visitor.until_text("#helpers", "Theo");
    visitor.until_text("#own-count", "verified parts for this project: 1");
    owner.until_has("#updates a[href='https://example.org/owls']");
    owner.until_text("#risk", "2, on 2 networks. If 50% cheat");

    // As if the last visit had been before the owner's update.
    visitor.before_every_page("if (location.search) localStorage['manyhands.last-visit'] = 1");
    visitor.open(&format!("{url}/?later"));
    visitor.until_text("#news", "has posted an update");
    visitor.click("#start");
    visitor.until_text("#chosen-project", &format!("only this project: {TITLE}"));
    visitor.until_phase("idle");
    checks_look(&visitor, "home-chosen-project");
    visitor.click("#chosen-project a");
    visitor.until_text("#results", "Spring notes");
    visitor.until_has("#chart li");
    checks_look(&visitor, "project");
    assert_eq!(cluster.decided(&strangers_job), 0);
    // The choice reaches the tab that computes.
    let _ = visitor.new_tab();
    visitor.open(&link);
    visitor.click("#help-others");
    let _ = cluster.voted_result(&strangers_job);
    visitor.open(&url);
    visitor.until_text("#chosen-project", "this project first");
    visitor.click("#leave-project");
    visitor.until_gone("#chosen-project");
    if tests::is_full() {
        switches_to_a_project_that_ends(&visitor, &mut cluster);
    }
    visitor.close();

    if tests::is_full() {
        checks_look(&owner, "project-owner");
        owner.assert_keyboard_reaches_every_control();
        hands_over_and_gets_back(&owner, &cluster);
        takes_down_and_deletes(&owner, &cluster, &link);
    } else {
        owner.assert_axe_is_content();
    }
}

pub(super) fn checks_look(browser: &Browser, name: &str) {
    if tests::is_full() {
        browser.set_width(1280);
        browser.assert_is_in_order_in_both_languages(name);
    }
}

/// The visitor computes in another tab.
fn switches_to_a_project_that_ends(visitor: &Browser, cluster: &mut Cluster) {
    let (url, picture) = (cluster.url(), public_picture(cluster));
    let run = |line: &str| drop(cluster.run(&words(line)).ended(0));
    run("project create bats --title Bats --purpose Science");
    for title in 0..6 {
        run(&format!(
            "job submit --program wordcount --input notes.txt --project bats --title {title}"
        ));
    }
    run(&format!(
        "job publish {picture} --show result --project bats"
    ));
    let _ = cluster.voted_result(&picture);
    cluster.until("the preview has the picture", |cluster| {
        let page = String::from_utf8(cluster.get("/projects/bats")?.1).ok()?;
        page.contains(&format!("{picture}/picture")).then_some(())
    });

    visitor.open(&format!("{url}/teams/{}?name=7b", "07".repeat(16)));
    for control in ["#join-team", "#ranked", "#team-public", "#start"] {
        visitor.click(control);
    }
    visitor.until_text("#ranking", "Theo");
    visitor.press("Projects");
    visitor.press("Bats");
    visitor.until_text("#teams", "7b");
    visitor.until_has(&format!("#latest-picture img[src*='{picture}']"));
    visitor.press("Show every job of this project");
    visitor.until_count("#project-jobs li", 6);
    visitor.press("Show older");
    visitor.until_count("#project-jobs li", 1);
    checks_look(visitor, "project-switch");
    visitor.press("Switch to this project");
    visitor.until_gone("#help-project");
    cluster.until("the server knows the choice", |cluster| {
        let shown = cluster.run(&words("project show bats")).ended(0).json();
        (shown["risk"]["chosen"] == 1).then_some(())
    });

    visitor.expect_on_console("404");
    let _ = cluster.run_as_admin(&words("project hide bats")).ended(0);
    visitor.open(&url);
    visitor.until_text("#news", "“bats” was deleted or taken down");
    checks_look(visitor, "home-project-gone");
    visitor.click("#leave-project");
    visitor.until_gone("#news a[href='/projects']");
}

/// The project goes to the key of the command line, which then offers it back.
fn hands_over_and_gets_back(owner: &Browser, cluster: &Cluster) {
    let run = |line: &str| cluster.run(&words(line)).ended(0).json();
    let first_owner = run("project show owls")["project"]["owner_key"].clone();
    owner.click("#hand-over summary");
    owner.fill(
        "#new-owner",
        &cluster.submitter().submitter_key().to_string(),
    );
    owner.click("#offer-project");
    owner.until_has("#offered-to");
    checks_look(owner, "project-offered");
    run("project accept owls");
    owner.until_gone("#owner");
    run(&format!(
        "project hand-over owls --to {}",
        first_owner.as_str().unwrap()
    ));
    owner.until_has("#accept-project");
    checks_look(owner, "project-offer");
    owner.click("#accept-project");
    owner.opens_until_text("#edit-project", "Remove this update");
}

fn takes_down_and_deletes(owner: &Browser, cluster: &Cluster, link: &str) {
    owner.press("Remove this update…");
    owner.press("Remove the update");
    owner.until_gone("#updates");
    owner.press("Admin");
    owner.upload(
        "#token-file",
        &cluster.coordinator.directory().join("admin.token"),
    );
    owner.click("#admin-projects");
    owner.click("#projects .take-down");
    owner.click("#admin-yes");
    owner.until_has("#projects .restore");
    checks_look(owner, "admin-projects");
    owner.expect_on_console("404");
    owner.open(link);
    owner.until_text("h1", "No such project");
    assert!(
        !owner
            .string("return document.head.innerHTML")
            .contains("Count the")
    );
    let _ = cluster
        .run_as_admin(&["project", "hide", "owls", "--undo"])
        .ended(0);
    owner.opens_until_text("#delete-project", "Delete the project");
    owner.press("Delete the project");
    owner.until_text("h1", "Projects");
    assert_eq!(cluster.get("/api/v1/projects/owls").unwrap().0, 404);
}

/// Returns the link of the project, whose page stays open.
fn creates_a_project_with_a_job(owner: &Browser, cluster: &Cluster) -> String {
    owner.press("Projects");
    owner.click("#new-project summary");
    owner.fill("#project-title", "Owls");
    owner.fill("#project-purpose", &PURPOSE.repeat(3));
    owner.fill("#project-by", "Forest Lab");
    owner.fill("#project-name", "owls");
    owner.until_text("#project-audience", "on the project’s page");
    owner.click("#save-project");
    owner.until_text("#risk", "Nobody takes this project");
    owner.press("Add a job");
    owner.until_has("#shown-progress:checked");
    owner.click("#program-wordcount");
    owner.until_text(".facts-card strong", "wordcount");
    owner.upload("#files", &cluster.user.file("notes.txt", "owl bat owl\n"));
    owner.fill("#job-title", "Spring notes");
    owner.click("#shown-result");
    assert_eq!(owner.value("#job-project"), "owls");
    let _ = owner.agrees_and_submits();
    owner.click("#open-share");
    for (option, links) in [("No project", 0), ("Owls", 1)] {
        owner.until_count("#of-project", 1 - links);
        owner.opens_until_text("#publish-face", "Save");
        owner.choose("#job-project", option);
        owner.click("#publish-face");
        owner.until_count("#of-project", links);
        owner.until_text("#face-state", "Saved");
    }
    owner.until_text(
        "#audience [data-who=everybody]",
        "listed in the project owls",
    );
    owner.click("#close-share");
    owner.click("#of-project a");

    owner.fill("#update", "<i>Ready</i>: https://example.org/owls.");
    owner.until_text("#update-audience", "Everybody");
    owner.click("#post-update");
    owner.until_text("#updates", "<i>Ready</i>");
    owner.click("#edit-project summary");
    owner.fill("#project-title", TITLE);
    owner.click("#save-project");
    owner.until_text("h1", TITLE);
    let link = value(owner, "#project-link");
    let code = owner.string("return document.querySelector('.qr path').getAttribute('d')");
    assert_eq!(code, qr::path(&link).unwrap().1);
    link
}
