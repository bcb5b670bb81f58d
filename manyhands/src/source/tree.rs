//! `source show --tree`: sources and the standing jobs between them, as indented lines.

use super::behind::mark;
use crate::print::{plain, time};
use shared::api::chain::{ChainItem, ChainRow, ChainSource, ChainView, MAX_CHAIN_SOURCES};
use shared::api::standing_jobs::StandingJobView;
use shared::ids::JobId;
use shared::text::plural::{counted, counted_as};

/// Digits that are shown of the id of a run. Commands accept the beginning of an id.
const RUN_DIGITS: usize = 8;

/// One line for each source and standing job, and one for the newest run of a standing job. What
/// comes from them follows two columns further in.
pub(super) fn chain_text(chain: &ChainView) -> String {
    let rows = chain.rows();
    let mut lines: Vec<String> = rows.iter().map(line).collect();
    if chain.cut {
        let words = format!("There are more than {MAX_CHAIN_SOURCES} sources: some are missing.");
        lines.push(words);
    }
    lines.join("\n")
}

fn line(row: &ChainRow<'_>) -> String {
    let words = match row.item {
        ChainItem::Source(source) => source_words(source),
        ChainItem::StandingJob(standing) => standing_words(standing),
    };
    let again = if row.is_repeated { "  (see above)" } else { "" };
    let indent = "  ".repeat(row.depth);
    let first = format!("{indent}{}{again}", plain(&words));
    if let ChainItem::StandingJob(standing) = row.item
        && let Some(run) = run_words(standing)
    {
        return format!("{first}\n{indent}   {}", plain(&run));
    }
    first
}

fn source_words(source: &ChainSource) -> String {
    let what = match source.chunk_count {
        0 => "taken down".to_owned(),
        chunks => format!("{}, {} new", counted(chunks, "chunk"), source.new_chunks),
    };
    let (name, version) = (&source.name, source.version);
    let at = time(source.published_at_ms);
    let cause = cause_words(source).unwrap_or_default();
    let behind = source.behind.as_ref();
    let behind = behind.map_or_else(String::new, |behind| format!(", {}", mark(name, behind)));
    format!("{name}@{version}  {at}  {what}{cause}{behind}")
}

/// The version and the run that made the newest version of a source.
fn cause_words(source: &ChainSource) -> Option<String> {
    let (run, input) = (short_id(source.made_by?), source.made_from.as_ref()?);
    let (name, version) = (&input.name, input.version);
    Some(format!("  from {name}@{version} by run {run}"))
}

/// The number of runs, and the newest one. `None` before the first run.
fn run_words(standing: &StandingJobView) -> Option<String> {
    let run = standing.newest_runs.first()?;
    let failed = match run.failed {
        0 => String::new(),
        tasks => format!(", {tasks} failed"),
    };
    Some(format!(
        "run {} of {}: {} over {}@{}  {}  {} of {} there already{failed}",
        standing.runs,
        standing.most_runs,
        short_id(run.job_id),
        standing.reads,
        run.version,
        run.state.as_str(),
        run.taken,
        counted_as(run.task_count, "result was", "results were"),
    ))
}

fn short_id(run: JobId) -> String {
    run.to_string().chars().take(RUN_DIGITS).collect()
}

fn standing_words(standing: &StandingJobView) -> String {
    let (id, program) = (standing.standing_id, &standing.program);
    format!("-> {program}  {}  {id}", standing.status())
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::api::jobs::Priority;
    use shared::api::standing_jobs::{StandingJobEnd, StandingJobProblem, StandingJobState};
    use shared::ids::{StandingJobId, SubmitterKey, UnixMs};

    fn source(name: &str, version: u64, chunk_count: u32) -> ChainSource {
        ChainSource {
            name: name.to_owned(),
            owner_key: SubmitterKey([1; 32]),
            version,
            chunk_count,
            new_chunks: 1,
            published_at_ms: UnixMs(0),
            made_by: None,
            made_from: None,
            behind: None,
        }
    }

    fn standing_job(reads: &str, publishes: Option<&str>) -> StandingJobView {
        StandingJobView {
            standing_id: StandingJobId([0x11; 32]),
            submitter_key: SubmitterKey([1; 32]),
            program: "count@1.0.0".to_owned(),
            reads: reads.to_owned(),
            publishes: publishes.map(str::to_owned),
            state: StandingJobState::Waiting,
            problem: None,
            end: None,
            runs: 1,
            most_runs: 9,
            until_ms: UnixMs(9),
            created_at_ms: UnixMs(1),
            priority: Priority::Normal,
            newest_runs: Vec::new(),
            standing: Vec::new(),
            refuses_wrong_input: false,
        }
    }

    #[test]
    fn each_step_of_a_chain_has_its_state_and_its_problem() {
        let blocked = StandingJobView {
            state: StandingJobState::Blocked,
            problem: Some(StandingJobProblem::ProgramWithdrawn),
            ..standing_job("counts", Some("totals"))
        };
        let ended = StandingJobView {
            state: StandingJobState::Ended,
            end: Some(StandingJobEnd::Until),
            ..standing_job("totals", None)
        };
        let chain = ChainView {
            sources: vec![
                source("counts", 3, 4),
                source("logs", 7, 5),
                source("totals", 2, 0),
            ],
            standing_jobs: vec![standing_job("logs", Some("counts")), blocked, ended],
            cut: false,
        };
        let id = "11".repeat(32);
        let expected = [
            "logs@7  1970-01-01 00:00  5 chunks, 1 new".to_owned(),
            format!("  -> count@1.0.0  waiting  {id}"),
            "    counts@3  1970-01-01 00:00  4 chunks, 1 new".to_owned(),
            format!(
                "      -> count@1.0.0  blocked: its version of the program was withdrawn  {id}"
            ),
            "        totals@2  1970-01-01 00:00  taken down".to_owned(),
            format!("          -> count@1.0.0  ended: its time is over  {id}"),
        ];
        assert_eq!(chain_text(&chain), expected.join("\n"));
    }

    #[test]
    fn a_circle_and_a_chain_that_was_cut_are_said() {
        let chain = ChainView {
            sources: vec![source("a", 1, 1)],
            standing_jobs: vec![standing_job("a", Some("a"))],
            cut: true,
        };
        let text = chain_text(&chain);
        let lines: Vec<&str> = text.lines().collect();
        assert!(lines[2].ends_with("1 new  (see above)"), "{text}");
        assert!(lines[3].contains("more than 100 sources"), "{text}");
    }
}
