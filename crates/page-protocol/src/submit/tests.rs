//! Tests of drafts and their command lines.

use super::*;
use shared::api::jobs::Priority;
use shared::job::{Limits, Shown};
use submitter_core::job_request::{self, LimitArg};

#[test]
fn a_function_is_part_of_the_job_only_with_the_program_that_runs_it() {
    let with = |program| Draft {
        program,
        function: "f".into(),
        ..Draft::default()
    };
    for (name, function) in [
        ("javascript", Some("f")),
        ("javascript@1.0.0", Some("f")),
        ("python@1.0.0", Some("f")),
        ("javascript-2@1.0.0", None),
        ("wordcount@1.0.0", None),
    ] {
        let draft = with(ProgramChoice::Published(name.into()));
        assert_eq!(draft.own_function(), function, "{name}");
    }
    assert_eq!(with(ProgramChoice::None).own_function(), None);
}

#[test]
fn a_draft_is_a_line_that_a_shell_reads_back() {
    let draft = Draft {
        program: ProgramChoice::Published("wordcount@1.0.0".into()),
        input: InputDraft::Files {
            split: "lines:64KiB".into(),
        },
        title: "it's mine; $(rm)".into(),
        trust: 5,
        policy: "pool:my lab".into(),
        priority: Priority::High,
        referee: true,
        fresh: true,
        limits: LimitsDraft {
            memory: "64MiB".into(),
            ..LimitsDraft::default()
        },
        ..Draft::default()
    };
    let line = command_line(
        &draft,
        "http://127.0.0.1:8080",
        &["my book.txt".into()],
        None,
    );
    assert_eq!(
        line.replace(" \\\n    ", " "),
        "manyhands job submit --url http://127.0.0.1:8080 --program wordcount@1.0.0 --input 'my book.txt' \
         --split lines:64KiB --trust 5 --policy 'pool:my lab' --priority high --referee --fresh --limit memory=64MiB --title 'it'\\''s mine; $(rm)' --wait --output result"
    );
}

#[test]
fn a_policy_program_stays_in_a_stored_draft_and_in_its_line() {
    let published = |name: &str| PolicySource::Published(name.into());
    let script = |text: &str| PolicySource::Script(text.into());
    for (source, words, is_complete) in [
        (published("careful@1.0.0"), "--policy careful@1.0.0 ", true),
        (published(""), "--policy '' ", false),
        (
            script("const weight = () => 1"),
            "--policy ./policy.js ",
            true,
        ),
        (script(" \n"), "--policy ./policy.js ", false),
    ] {
        let mut draft = Draft::default();
        draft.set_policy_source(source.clone());
        let stored: Draft = serde_json::from_str(&serde_json::to_string(&draft).unwrap()).unwrap();
        assert_eq!(stored.policy_source(), Some(source));
        let line = command_line(&stored, "http://127.0.0.1:8080", &[], None);
        assert!(line.contains(words), "{line}");
        let is_program = stored
            .chosen_policy()
            .map(|policy| policy.program().is_some());
        assert_eq!(is_program.ok(), is_complete.then_some(true), "{line}");
    }
}

#[test]
fn a_range_and_the_args_of_a_plain_tool_are_in_the_line() {
    let file = |name: &str| FileFacts {
        name: name.into(),
        bytes: 1,
    };
    let draft = Draft {
        program: ProgramChoice::Upload {
            module: file("tool.wasm"),
            manifest: Some(file("my tool.json")),
        },
        input: InputDraft::Range {
            start: "-5".into(),
            end: "10".into(),
            chunk: "2".into(),
        },
        plain_args: "-v\ntwo words".into(),
        trust: 3,
        ..Draft::default()
    };
    let line = command_line(&draft, "http://x", &[], Some("-query"));
    assert_eq!(
        line.replace(" \\\n    ", " "),
        "manyhands job submit --url http://x --program tool.wasm --manifest 'my tool.json' --range=-5..10 --chunk 2 --common ./-query \
         --trust 3 --wait --output result -- -v 'two words'"
    );
}

#[test]
fn shared_data_is_named_in_the_line() {
    let draft = Draft {
        program: ProgramChoice::Published("wordcount@1.0.0".into()),
        input: InputDraft::Source {
            source: " logs@7 ".into(),
        },
        trust: 3,
        ..Draft::default()
    };
    let line = command_line(&draft, "http://x", &["left.txt".into()], None);
    assert_eq!(
        line.replace(" \\\n    ", " "),
        "manyhands job submit --url http://x --program wordcount@1.0.0 --source logs@7 --trust 3 --wait --output result"
    );
}

#[test]
fn the_line_shows_to_others_what_the_draft_shows() {
    let with = |shown| Draft {
        trust: 3,
        title: "Words".into(),
        listing: ListingDraft {
            purpose: "It's for\nour class".into(),
            by: " Ana ".into(),
            project: String::new(),
            shown,
        },
        ..Draft::default()
    };
    let line = |shown| {
        let line = command_line(&with(shown), "http://x", &[], None);
        line.replace(" \\\n    ", " ")
    };
    assert_eq!(
        line(Shown::Progress),
        "manyhands job submit --url http://x --trust 3 --title Words --show progress --by Ana \
         --purpose 'It'\\''s for\nour class' --wait --output result"
    );
    assert_eq!(line(Shown::Picture), line(Shown::Progress));
    assert_eq!(
        line(Shown::Nothing),
        "manyhands job submit --url http://x --trust 3 --title Words --wait --output result"
    );
}

#[test]
fn limits_are_typed_as_they_are_read_back() {
    for (memory_pages, output_bytes) in [(1, 1), (16, 1024), (4096, 16 << 20), (5, 1_000_001)] {
        let limits = Limits {
            fuel: 2_000_000_000,
            memory_pages,
            output_bytes,
            wall_ms: 90_000,
        };
        let typed = LimitsDraft::of(&limits);
        let read = typed.named().map(|(name, value)| {
            let text = format!("{name}={value}");
            text.parse()
                .unwrap_or_else(|error| panic!("{text}: {error}"))
        });
        let read: Vec<LimitArg> = read.collect();
        assert_eq!(job_request::limits(Limits::default(), &read), limits);
    }
}

#[test]
fn a_draft_that_a_released_page_stored_keeps_its_listing() {
    let mut stored = serde_json::to_value(Draft::default()).unwrap();
    stored["face"]["by"] = "Ana".into();
    for later in ["sweep", "sweep_file", "task_files", "output_files"] {
        stored.as_object_mut().unwrap().remove(later).unwrap();
    }
    let draft: Draft = serde_json::from_value(stored).unwrap();
    assert_eq!(draft.listing.by, "Ana");
}

#[test]
fn the_fuel_of_a_rerun_follows_its_time_until_the_user_types_fuel() {
    let last = Limits {
        fuel: 1000,
        wall_ms: 120_000,
        ..Limits::default()
    };
    let raised = Limits {
        wall_ms: 600_000,
        ..last
    };
    let type_time = |draft: &mut LimitsDraft, wall: &str| {
        let before = draft.clone();
        draft.wall = wall.into();
        draft.follow_time(&before, last, raised);
    };
    let mut draft = LimitsDraft::for_rerun(last, raised);
    assert_eq!(draft.fuel, "5000");
    for (wall, fuel) in [("", "1000"), ("6", "1000"), ("6h", "180000")] {
        type_time(&mut draft, wall);
        assert_eq!(draft.fuel, fuel);
    }
    draft.fuel = "2e9".into();
    type_time(&mut draft, "1h");
    assert_eq!(draft.fuel, "2e9");
}

#[test]
fn the_copy_of_a_job_names_only_fuel_that_was_chosen() {
    let defaults = Limits::default();
    for (limit, fuel) in [(LimitArg::WallMs(600_000), ""), (LimitArg::Fuel(7), "7")] {
        let limits = job_request::limits(defaults, &[limit]);
        assert_eq!(LimitsDraft::for_copy(&limits, Some(defaults)).fuel, fuel);
    }
}

#[test]
fn only_the_command_for_javascript_switches_compiling_off() {
    for (program, has_option) in [
        ("javascript@1.6.0", true),
        ("python", false),
        ("grep", false),
    ] {
        let draft = Draft {
            program: ProgramChoice::Published(program.to_owned()),
            no_compile: true,
            ..Draft::default()
        };
        let line = command_line(&draft, "http://localhost", &[], None);
        assert_eq!(line.contains("--no-compile"), has_option, "{line}");
    }
}
