//! Every way in which a result leaves, against every state in which it can be.
//!
//! `ways` has the table of commands and routes. Each test here brings about one state, and
//! [`Scene::assert_verdicts`] tries the whole table on it. `cluster::bad_days` has more states.

mod inputs;
pub(crate) mod scene;
pub(crate) mod ways;

use super::reading_doubts::{catch, finished};
use super::recompute::{JOB, LIARS, LINES, assert_refused, run};
use scene::{Scene, elsewhere, replace_liars};
use shared::api::verdict::{Level, Reason};
use tests::cluster::Cluster;
use ways::{Expected, WAYS};

pub(crate) const LIE: &str = "--misbehave wrong-output";

/// Later stages run `stage.wasm`. Their input may be any bytes, and `echo.wasm` never ends for some.
pub(crate) fn start(serve_args: &str, volunteer_args: &str) -> Cluster {
    let cluster = super::recompute::start(serve_args, volunteer_args);
    cluster.user.file("stage.wasm", tests::programs::echo());
    cluster
}

#[test]
fn an_honest_result_is_agreed() {
    let scene = Scene::new(start("", ""));
    scene.assert_verdicts(Expected::AGREED, Expected::AGREED);
}

#[test]
fn a_lie_that_nobody_has_seen_is_agreed_and_says_that_nothing_was_recomputed() {
    let scene = Scene::new(start("", LIE));
    scene.assert_verdicts(Expected::AGREED, Expected::AGREED);
}

#[test]
fn a_result_without_a_trusted_majority_is_in_doubt() {
    let scene = Scene::new(start("", LIE));
    catch(&scene.cluster, "eve");
    let expected = Expected::because(Level::InDoubt, Reason::Contested).being_repaired();
    scene.assert_verdicts(expected, expected);
}

#[test]
fn a_result_of_caught_volunteers_is_wrong() {
    let scene = Scene::new(start("", LIE));
    for name in LIARS {
        catch(&scene.cluster, name);
    }
    let expected = Expected::because(Level::Wrong, Reason::OnlyLiars).being_repaired();
    scene.assert_verdicts(expected, expected);
}

#[test]
fn a_result_that_the_referee_has_refuted_is_wrong() {
    let mut scene = Scene::new(start("", LIE));
    for name in LIARS {
        scene.cluster.kill_volunteer(name);
    }
    scene.refute();
    let expected = Expected::because(Level::Wrong, Reason::OnlyLiars).being_repaired();
    scene.assert_verdicts(expected, expected);
}

#[test]
fn a_result_that_its_owner_has_disproved_stays_wrong_without_a_referee_and_after_a_restart() {
    let mut scene = Scene::new(start("--referee off", LIE));
    let appeal = elsewhere("job results {job} --recompute 1");
    let _ = scene.run(&appeal).ended(7);
    scene.cluster.restart_server();
    let expected = Expected::because(Level::Wrong, Reason::Disproved);
    scene.assert_verdicts(expected, expected);

    // The same volunteers have signed the other three, but the owner's word does them no harm.
    let evidence = scene.cluster.job(&scene.job).verdict().evidence;
    assert_eq!((evidence.disproved, evidence.in_doubt), (1, 4));
    scene.cluster.assert_unpunished(&LIARS);
}

#[test]
fn a_repaired_result_is_agreed_but_what_was_published_of_it_is_wrong() {
    let mut scene = Scene::new(start("", LIE));
    replace_liars(&mut scene.cluster);
    scene.repair(&scene.job);
    let repaired = Expected {
        words: "4 wrong results were replaced.",
        ..Expected::AGREED
    };
    let corrected = Expected::because(Level::Wrong, Reason::InputCorrected);
    scene.assert_verdicts(repaired, corrected);
}

#[test]
fn a_result_is_wrong_once_its_input_is_corrected_two_steps_earlier() {
    let mut cluster = start("", LIE);
    let first = finished(&cluster);
    replace_liars(&mut cluster);
    let second = inputs::next_stage(&cluster, &first);
    let third = inputs::next_stage(&cluster, &second);
    let scene = Scene::of(cluster, third);
    scene.repair(&first);
    let expected = Expected::because(Level::Wrong, Reason::InputCorrected);
    scene.assert_verdicts(expected, expected);

    let said = scene.run("job results {job}").ended(7).stderr;
    for advice in [
        format!("post job {second} again"),
        format!("manyhands job submit --input-from {first}"),
    ] {
        assert!(said.contains(&advice), "{said}");
    }
}

/// The table above recomputes nothing, because a difference would change the state.
#[test]
fn every_reader_samples_by_itself_and_finds_a_lie() {
    let readers = || WAYS.iter().filter(|way| way.can_sample());
    let honest = Scene::new(start("", ""));
    for way in readers() {
        let ran = honest.run(way.line).ended(0);
        let words = "Agreed by volunteers and sampled here.";
        assert!(ran.stderr.contains(words), "{}: {ran:?}", way.line);
    }
    drop(honest);

    let mut scene = Scene::new(start("--referee off", LIE));
    for (number, way) in readers().enumerate() {
        // Other inputs, so that this job reuses no result that is known to be wrong.
        let lines = LINES.replace('\n', &format!("{number}\n"));
        scene.cluster.user.file("lines.txt", lines);
        let job = finished(&scene.cluster);
        scene = Scene::of(scene.cluster, job);
        let line = format!("{} --accept-doubt", way.line);
        assert_refused(scene.run(&line), "difference", &[0, 1, 2, 3]);
        scene.assert_nothing_left(way);
        // Asking again does not help.
        let _ = scene.run(&format!("{} --recompute 0", way.line)).ended(7);
    }
}

#[test]
fn an_export_remembers_what_was_known_against_it() {
    let scene = Scene::new(start("--referee off", LIE));
    let _ = scene.run("job results {job}").ended(7);
    let _ = scene
        .run("job export {job} --output saved --accept-doubt --recompute 0")
        .ended(0);
    let read = "job results --from saved";
    assert_refused(scene.run(read), "difference", &[0, 1, 2, 3]);
    let accepted = scene.run(&format!("{read} --accept-doubt")).ended(0);
    assert_eq!(accepted.json()["verdict"]["level"], "wrong");
}

#[test]
fn a_proof_is_kept_when_the_appeals_of_the_hour_are_used_up() {
    let cluster = start("", LIE);
    let lines: Vec<String> = (0..40).map(|number| format!("{number}\n")).collect();
    cluster.user.file("lines.txt", lines.concat());
    let job = cluster.submit(&tests::command_line::words(JOB));
    cluster.until("the job ends", |cluster| cluster.job(&job).ended_at_ms);
    let all: Vec<u32> = (0..40).collect();
    let first = run(&cluster, &format!("job results {job} --recompute all"));
    assert_refused(first, "difference", &all);
    for _ in 0..3 {
        let _ = run(&cluster, &format!("job results {job} --recompute 0")).ended(7);
    }
    cluster.until("the server knows of every lie", |cluster| {
        let evidence = cluster.job(&job).verdict().evidence;
        (evidence.disproved + evidence.void == 40).then_some(())
    });
}
