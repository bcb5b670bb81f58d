//! Tests of the encoding of messages between a page and its submitter worker.

use super::*;
use crate::ledger::{BlockPage, CheckError, ListedBlock, PinnedLedger};
use crate::requests::data::{SourceAction, StandingJobAction};
use crate::requests::form::{Preparation, PrepareDraft};
use crate::requests::job::{FollowJob, GetRows, JobEvent, JobList, Link, SetListing};
use crate::requests::ledger::ExplainLoss;
use crate::submit::{
    Chart, Checked, ColumnKind, Draft, Fault, InputDraft, JobReader, JobUpdate, LimitsDraft,
    ListingDraft, OnLedger, OutputsDraft, Permission, ProgramChoice, ProgramLine, Repair,
    ResultState, RowsPage, RowsQuery, SplitFacts, StandingJobBounds, StandingJobDraft,
    TaskEstimate, TaskSizing,
};
use serde_json::json;
use shared::api::chain::{ChainInput, ChainSource, ChainView};
use shared::api::disputes::{Dispute, KeptOutput};
use shared::api::doubts::{Doubts, Obstacle};
use shared::api::jobs::EarlierResult;
use shared::api::jobs::{
    Activity, Computed, JobState, JobView, JobWarnings, Priority, ReuseView, SeatView, TaskCounts,
    TaskState, TaskView, WaitingReason,
};
use shared::api::ledger::BlockView;
use shared::api::public::{FailureGroup, Helper, JobProgress, PublicJob};
use shared::api::standing_jobs::{RunView, StandingJobProblem, StandingJobState, StandingJobView};
use shared::api::status::ServerLimits;
use shared::api::verdict::{Evidence, Verdict};
use shared::guest::exit_codes::SuccessCodes;
use shared::ids::{Digest, JobId, LeaderKey, NodeKey, StandingJobId, SubmitterKey, UnixMs};
use shared::job::{Listing, NotReused, Shown};
use shared::program::notes::{ChartNotes, PythonSet};
use shared::program::picture::PictureShape;
use shared::vote::outcome::Outcome;
use std::fmt::Debug;
use submitter_core::equal_runs::EqualRuns;
use submitter_core::failure_counts::FailureCounts;
use submitter_core::input::{InputNote, Remark, RemarkedFiles};
use submitter_core::time_estimate::SplitAdvice;

fn assert_read_back<T: Serialize + DeserializeOwned + PartialEq + Debug>(message: &T) {
    let bytes = to_bytes(message);
    assert_eq!(from_bytes::<T>(&bytes).as_ref(), Some(message));
    let longer = [&bytes[..], &[0]].concat();
    assert_eq!(from_bytes::<T>(&longer), None);
}

#[test]
fn what_a_page_asks_is_read_back() {
    let draft = Draft {
        program: ProgramChoice::Published("wordcount@1.0.0".into()),
        input: InputDraft::Source {
            source: "logs@7".into(),
        },
        args: vec![("width".into(), "7".into())],
        listing: listing_draft(),
        limits: LimitsDraft::default(),
        trust: 3,
        ..Draft::default()
    };
    let kept = PinnedLedger {
        policies: Vec::new(),
        certificate: "a checkpoint".into(),
        at_ms: UnixMs(1),
        newest: Some((7, Digest([1; 32]))),
        restored: 2,
    };
    assert_read_back(&PrepareDraft(draft));
    assert_read_back(&ExplainLoss { kept: Some(kept) });
    assert_read_back(&SourceAction::Allow {
        name: "logs".into(),
        reader: SubmitterKey([2; 32]),
        permission: Permission::Days(3),
    });
    assert_read_back(&StandingJobAction::Begin(Box::new(StandingJobDraft {
        job: JobId([1; 32]),
        reads: "logs".into(),
        bounds: StandingJobBounds {
            days: 30,
            runs: 1_000,
            most_tasks: None,
        },
        publishes: Some(OutputsDraft {
            name: "counts".into(),
            everybody: true,
            keep: Some(2),
            consent: crate::submit::Consent {
                uses_own_name: true,
                opens: shared::source::readership::Versions::between(1, 2),
            },
        }),
    })));
    assert_read_back(&SetListing {
        title: "Words".into(),
        listing: listing_draft(),
    });
    assert_read_back(&FollowJob {
        id: JobId([1; 32]),
        link: Some("mhl_0f".into()),
    });
    assert_read_back(&Link::Share { days: Some(7) });
    assert_read_back(&GetRows(RowsQuery {
        sort: Some((1, true)),
        search: "a".into(),
        first: 100,
        chart: Some(ChartNotes { label: 0, value: 1 }.into()),
    }));
}

fn listing_draft() -> ListingDraft {
    ListingDraft {
        purpose: "For our class\nof 2026".into(),
        project: "owls".into(),
        by: "Ana".into(),
        shown: Shown::Progress,
    }
}

/// A job as a server of the first release reports it.
fn job() -> JobView {
    let id = "11".repeat(32);
    let tasks = json!({
        "waiting": 3, "running": 0, "voted": 0, "accepted": 0, "stored": 0, "failed": 0,
    });
    let limits = json!({
        "fuel": 1_000, "memory_pages": 16, "output_bytes": 1_024, "wall_ms": 120_000,
    });
    let view = json!({
        "job_id": id, "submitter_key": id, "title": "Words", "program": "wordcount@1.0.0",
        "state": "running", "waiting": {"code": "too_few_volunteers", "eligible": 1, "needed": 2},
        "tasks": tasks, "task_count": 3, "trust": 3, "policy": "balanced", "limits": limits,
        "votes": 0, "dissent": 0, "created_at_ms": 1, "deadline_ms": 2, "outputs_expired": false,
        "seconds_left": [1, 2], "job": "AAEC", "subsets": [id],
    });
    serde_json::from_value(view).unwrap()
}

#[test]
fn a_job_is_read_back_with_the_reason_for_which_it_waits() {
    let job = job();
    let reason = WaitingReason::TooFewVolunteers {
        eligible: 1,
        needed: 2,
        lacking: None,
        timed_out: false,
        policy: None,
        has_lone_votes: false,
    };
    assert_eq!(job.waiting, Some(reason));
    assert_read_back(&JobList {
        jobs: vec![job],
        is_truncated: true,
    });
}

#[test]
fn the_progress_of_a_job_is_read_back_with_its_listing_and_its_failures() {
    let job = PublicJob {
        doubts: None,
        waiting: None,
        job_id: JobId([1; 32]),
        number: Some(7),
        title: "Words".into(),
        by: "Ana".into(),
        purpose: "For class 5b.\nThank you!".into(),
        program: "wordcount@1.2.0".into(),
        shown: Shown::Progress,
        state: JobState::Running,
        tasks: TaskCounts::default(),
        task_count: 2,
        helpers: 3,
        seconds_left: Some([1, 2]),
        created_at_ms: UnixMs(4),
        ended_at_ms: None,
        picture: Some(PictureShape {
            width: 3,
            height: 2,
            columns: 3,
            rows: 1,
            tiles_per_task: 2,
        }),
        verdict: None,
    };
    let helper = Helper {
        name: "Bob".into(),
        results: 2,
    };
    let mut progress = JobProgress {
        project: None,
        job,
        reason: None,
        waiting: Some(WaitingReason::BUSY),
        reruns: 0,
        activity: Some(Activity::basic(
            Some(WaitingReason::FEW_PROVEN),
            Some([1, 2]),
        )),
        took_ms: None,
        deadline_ms: None,
        squares: "x0".into(),
        tasks_per_square: 1,
        helpers: vec![helper],
        listing: Some(vec![1; 3]),
        has_private_files: false,
    };
    assert_read_back(&progress);
    (progress.waiting, progress.listing) = (None, None);
    assert_read_back(&progress);
    assert_read_back(&FailureGroup {
        outcome: Some(Outcome::exit(3, b"", 9)),
        reason: "ended with exit code 3".into(),
        tasks: 1,
        first: 0,
        words: "no such file".into(),
    });
}

#[test]
fn a_disputed_task_is_read_back_with_its_outputs() {
    let outcome = Outcome::exit(3, b"partial", 9);
    let seat = SeatView {
        seat: 1,
        attempt: 2,
        node_key: NodeKey([3; 32]),
        voted: true,
        outcome: Some(outcome),
        agrees: Some(false),
        is_test: false,
        engine: "wasmi".into(),
        ran_ms: None,
    };
    let dispute = Dispute {
        decided_at_ms: UnixMs(4),
        accepted: None,
        referee: Some(outcome),
        void: true,
        votes: vec![seat.clone()],
        outputs: vec![KeptOutput {
            sha256: Digest::of(b"partial"),
            bytes: b"partial".to_vec(),
        }],
    };
    let view = TaskView {
        task: 5,
        state: TaskState::Failed,
        attempt: 2,
        chosen: 3,
        outcome: None,
        relaxed: 0,
        seats: vec![seat],
        running_since_ms: Some(UnixMs(3)),
        failure: Some("no majority".into()),
        disputes: vec![dispute],
    };
    assert_read_back(&view);
}

#[test]
fn the_tasks_of_a_draft_are_read_back_with_notes_and_advice() {
    let note = InputNote {
        text: "2 doubtful rows left out: a.txt".into(),
        remarks: vec![(
            Remark::RowsSkipped(2),
            RemarkedFiles {
                names: vec!["a.txt".into()],
                more: 0,
                line: Some(3),
            },
        )],
    };
    let advice = SplitAdvice {
        task_ms: 5,
        larger: true,
        split: "lines:1MiB".into(),
    };
    let split = SplitFacts {
        task_count: 1,
        total_bytes: u64::MAX,
        limits: shared::job::Limits::default(),
        loads_code: true,
        not_compiled: Some(crate::submit::NotCompiled::OutputDiffers),
        longest_bytes: 7,
        first: Vec::new(),
        first_rows: None,
        split: "lines:64KiB".into(),
        source: None,
        notes: vec![note],
        values: Some(submitter_core::input::ValueReport::Text(None)),
        pace: TaskEstimate {
            task_ms: Some([4, 6]),
            advice: Some(advice),
            sizing: Some(TaskSizing::UNKNOWN),
        },
    };
    assert_read_back(&Preparation::Ready(Box::new(split)));
}

#[test]
fn answers_about_the_ledger_are_read_back() {
    let view = BlockView {
        height: 1,
        epoch: 1,
        first_index: 2,
        count: 3,
        size: 6,
        header_hash: Digest([1; 32]),
        prev_header_hash: Digest([2; 32]),
        time_ms: UnixMs(3),
        leader_key: LeaderKey([4; 32]),
        policy_sha256: Digest([5; 32]),
        header: vec![6; 7],
    };
    let checked = [
        None,
        Some(Ok(())),
        Some(Err(Fault::new("root", "it differs"))),
    ];
    let blocks = checked.map(|checked| ListedBlock {
        view: view.clone(),
        checked,
    });
    let block_page = BlockPage {
        blocks: blocks.into(),
        next: Some(1),
    };
    let broken = CheckError::Broken(Fault::new("fork", "it was rewritten"));
    for found in [Ok(block_page), Err(broken)] {
        assert_read_back(&found);
    }
}

const PICTURE: PictureShape = PictureShape {
    width: 96,
    height: 64,
    columns: 1,
    rows: 64,
    tiles_per_task: 16,
};

#[test]
fn the_open_job_is_read_back_with_its_listing_and_its_failures() {
    let ListingDraft {
        purpose, by, shown, ..
    } = listing_draft();
    let group = FailureGroup {
        outcome: Some(Outcome::exit(2, b"", 9)),
        reason: "ended with exit code 2".into(),
        tasks: 3,
        first: 0,
        words: "no such column".into(),
    };
    let reuse = ReuseView {
        taken: 2,
        computed: vec![Computed {
            because: NotReused::Audited,
            tasks: 1,
        }],
    };
    let update = JobUpdate {
        view: JobView {
            reuse: Some(reuse),
            doubts: Some(Doubts::default()),
            standing: Some(StandingJobId([2; 32])),
            ..job()
        },
        reader: JobReader::Link,
        may_read_inputs: true,
        policy_programs: [].into(),
        function: Some("function map() {}".into()),
        output_files: 2,
        has_written_files: true,
        program_titles: [("en".into(), "Count words".into())].into(),
        equal_runs: Some(EqualRuns::Parameter("run".into())),
        listing: Some(Listing {
            job_id: JobId([0x11; 32]),
            time_ms: UnixMs(3),
            shown,
            title: "Words".into(),
            by,
            purpose,
        }),
        source: None,
        at_ms: UnixMs(4),
        stale: None,
        media_type: "text/tab-separated-values".into(),
        columns: [("en".into(), vec!["word".into()])].into(),
        has_header: true,
        chart: Some(ChartNotes { label: 1, value: 0 }),
        picture: Some(PICTURE),
        success: SuccessCodes::default(),
        checked: Checked::default(),
        ledger: OnLedger::default(),
        verdict: Verdict::of(Evidence {
            differing: 1,
            obstacle: Some(Obstacle::RefereeOff),
            ..Evidence::default()
        }),
        repair: Repair {
            differing: vec![3],
            ..Repair::default()
        },
        as_input: Some(EarlierResult::new(
            JobId([2; 32]),
            Digest::NONE,
            [].into_iter(),
        )),
        recomputed: None,
        computing_error: None,
        result: ResultState::Waiting,
        lacking: FailureCounts::default(),
        offered: ServerLimits::default(),
        subsets: Vec::new(),
        corrections: Vec::new(),
        warnings: JobWarnings::default(),
        failures: vec![group],
        first_output: b"Ulm".to_vec(),
    };
    assert_read_back(&JobEvent::Update {
        update: Box::new(update),
        result: None,
    });
}

#[test]
fn standing_jobs_are_read_back_with_their_runs_and_problems() {
    let run = RunView {
        job_id: JobId([1; 32]),
        version: 7,
        state: JobState::Complete,
        task_count: 9,
        taken: 8,
        failed: 0,
        created_at_ms: UnixMs(1),
        ended_at_ms: Some(UnixMs(2)),
        published: Some(3),
    };
    let standing = StandingJobView {
        standing_id: StandingJobId([2; 32]),
        submitter_key: SubmitterKey([3; 32]),
        program: "wordcount@1.0.0".into(),
        reads: "logs".into(),
        publishes: Some("counts".into()),
        state: StandingJobState::Blocked,
        problem: Some(StandingJobProblem::TooManyTasks {
            found: 30,
            most: 20,
        }),
        end: None,
        runs: 1,
        most_runs: 9,
        until_ms: UnixMs(4),
        created_at_ms: UnixMs(1),
        priority: Priority::Normal,
        newest_runs: vec![run],
        standing: vec![1; 3],
        refuses_wrong_input: false,
    };
    let source = ChainSource {
        name: "logs".into(),
        owner_key: SubmitterKey([3; 32]),
        version: 8,
        chunk_count: 30,
        new_chunks: 1,
        published_at_ms: UnixMs(3),
        made_by: None,
        made_from: Some(ChainInput {
            name: "raw".into(),
            version: 2,
            newest_version: 3,
        }),
        behind: None,
    };
    let chain = ChainView {
        sources: vec![source],
        standing_jobs: vec![standing.clone()],
        cut: false,
    };
    assert_read_back(&standing);
    assert_read_back(&chain);
}

#[test]
fn progress_is_read_back_with_helpers_and_with_or_without_a_listing() {
    let job = PublicJob {
        doubts: None,
        waiting: None,
        job_id: JobId([1; 32]),
        number: Some(7),
        title: "Words".into(),
        by: String::new(),
        purpose: String::new(),
        program: "wordcount@1.0.0".into(),
        shown: Shown::Result,
        state: JobState::Running,
        tasks: TaskCounts::default(),
        task_count: 3,
        helpers: 1,
        seconds_left: Some([1, 2]),
        created_at_ms: UnixMs(1),
        ended_at_ms: None,
        picture: Some(PICTURE),
        verdict: None,
    };
    for listing in [None, Some(vec![1, 2, 3])] {
        let progress = JobProgress {
            project: None,
            job: job.clone(),
            reason: None,
            waiting: Some(WaitingReason::BUSY),
            reruns: 1,
            activity: None,
            took_ms: Some(9),
            deadline_ms: Some(UnixMs(9)),
            squares: "+5x".into(),
            tasks_per_square: 1,
            helpers: vec![Helper {
                name: "Ana".into(),
                results: 2,
            }],
            listing,
            has_private_files: false,
        };
        assert_read_back(&JobEvent::Progress(Box::new(progress)));
    }
}

#[test]
fn rows_and_programs_are_read_back() {
    let page = RowsPage {
        query: RowsQuery::default(),
        header: vec!["word".into()],
        kinds: vec![ColumnKind::Texts],
        rows: vec![vec!["a".into()]],
        found: 1,
        total: 2,
        chart: Some(Chart {
            choice: ChartNotes { label: 0, value: 1 }.into(),
            xs: vec!["a".into()],
            positions: vec![0.5],
            series: vec![("b".into(), vec![Some(0.5), None])],
            is_cut: true,
            is_mean: false,
            is_thinned: false,
        }),
    };
    assert_read_back(&page);
    let titles = ("Count words".into(), "Counts words.".into());
    assert_read_back(&ProgramLine {
        name: "wordcount@1.0.0".into(),
        summary: "Counts words.".into(),
        titles: [("en".into(), titles)].into(),
        python: Some(PythonSet {
            version: "3.14.2".to_owned(),
            packages: [("numpy".to_owned(), "2.5.5".to_owned())].into(),
            modules: ["numpy".to_owned()].into(),
            native: ["numpy".to_owned()].into(),
        }),
    });
}
