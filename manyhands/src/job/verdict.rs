//! How commands show a verdict: with the state of the repair, and the commands of its remedy.

use super::reading::JobReader;
use crate::console::Console;
use crate::failure::BadResults;
use crate::print::plain;
use crate::source::chunk_numbers::groups;
use shared::api::doubts::Obstacle;
use shared::api::verdict::{InputState, InputStep, Reason, Remedy, Verdict};
use shared::ids::JobId;
use std::collections::BTreeSet;
use submitter::error::ClientError;
use submitter::reader::Appealed;
use terminal::event::Code;

/// Says why a command waits for a repair, but not again for each repaired result.
#[derive(Debug, Default)]
pub(super) struct VerdictLog {
    told: Option<(Option<Reason>, Option<Obstacle>)>,
}

impl VerdictLog {
    pub(super) fn show(&mut self, job: JobId, verdict: &Verdict, console: &Console) {
        let stage = Some((verdict.reason, verdict.evidence.obstacle));
        if !verdict.is_doubted() || stage == self.told {
            return;
        }
        self.told = stage;
        if verdict.evidence.obstacle.is_some() {
            let words = format!("{} {}", status(verdict), compute_here(job));
            console.report_on(job, Code::Standstill, &words);
        } else {
            console.report_on(job, Code::State, &status(verdict));
        }
    }
}

/// The verdict, and how far the repair is.
pub(crate) fn status(verdict: &Verdict) -> String {
    let message = plain(&verdict.message);
    match verdict.reason {
        Some(Reason::OnlyLiars | Reason::Disproved | Reason::Void | Reason::Contested) => {
            format!("{message} {}", repair(verdict.evidence.obstacle))
        }
        _ => message,
    }
}

/// The [`status`] of a job, and what its owner can do. `tasks` are the affected ones, if known.
pub(crate) fn advice(job: JobId, verdict: &Verdict, tasks: &BTreeSet<u32>) -> String {
    match verdict.remedy {
        Some(next) => format!("{} {}", status(verdict), remedy(job, next, verdict, tasks)),
        None => status(verdict),
    }
}

/// Adds the verdict to a job's state in a list, unless there is nothing to report.
pub(crate) fn marked(state: String, verdict: &Verdict) -> String {
    match verdict.evidence.replaced {
        _ if verdict.is_doubted() => format!("{state}, {}", verdict.headline().to_lowercase()),
        0 => state,
        replaced => format!("{state}, {replaced} replaced"),
    }
}

/// Prints the verdict on a result that the command delivers.
pub(crate) fn tell(reader: &JobReader, console: &Console) {
    tell_with(reader, "", console);
}

/// The same, with more `sentences` in its line.
pub(super) fn tell_with(reader: &JobReader, sentences: &str, console: &Console) {
    let (job, verdict) = (reader.collection().job().id(), reader.verdict());
    let words = advice(job, verdict, &reader.findings().in_doubt);
    if verdict.is_doubted() {
        // The remedy ends with a command, which must be easy to copy.
        if !sentences.is_empty() {
            console.status(sentences);
        }
        console.say(&format!("Warning: {words}"));
    } else {
        console.status(format!("{words} {sentences}").trim_end());
    }
}

/// The remedy for every standstill.
pub(super) fn compute_here(job: JobId) -> String {
    format!("To finish the job on this machine: manyhands job results {job} --compute-here")
}

/// Why the reader refuses its result, and what to do.
pub(super) fn refusal(reader: &JobReader) -> BadResults {
    let (job, verdict, findings) = (
        reader.collection().job().id(),
        reader.verdict(),
        reader.findings(),
    );
    let tasks = &findings.in_doubt;
    let mut lines = vec![format!("job {job}: {}", verdict.message)];
    if verdict.reason == Some(Reason::Miscompiled) {
        lines.push(remedy(job, Remedy::PostAgain, verdict, tasks));
        lines.push("To use the result anyway, add --accept-doubt.".to_owned());
        return BadResults::of(verdict, Vec::new(), lines.join("\n"));
    }

    let just_found = &findings.differing - &findings.recalled;
    if !just_found.is_empty() {
        lines.push(format!("Tasks that differ: {}", listed(&just_found)));
    }
    if !findings.recalled.is_empty() {
        lines.push(format!(
            "Tasks that differed when an earlier command ran them here: {}",
            listed(&findings.recalled)
        ));
    }
    if !tasks.is_empty() {
        lines.push(format!(
            "Affected tasks, which depend on the same volunteers or are in doubt: {}",
            listed(tasks)
        ));
    }
    let next = verdict.remedy.unwrap_or(Remedy::Wait);
    let may_appeal = reader.options().may_appeal;
    let is_unreported = !findings.differing.is_empty() && !findings.may_change;
    lines.push(match reader.appealed() {
        _ if reader.jobs().is_none() => "The referee cannot be asked offline.".to_owned(),
        _ if next == Remedy::RenewInput => remedy(job, next, verdict, tasks),
        Some(appealed @ Err(_)) => format!("{} {}", referee(appealed), rerun(job, tasks)),
        Some(appealed) => format!(
            "{} {}",
            referee(appealed),
            remedy(job, next, verdict, tasks)
        ),
        None if is_unreported && !may_appeal => {
            "Only the job's owner can ask the referee to decide. Tell them which tasks differ."
                .to_owned()
        }
        None if verdict.evidence.is_offline => {
            "Only the coordinator can have the result repaired. Read the job there.".to_owned()
        }
        None => {
            let repair = repair(verdict.evidence.obstacle);
            format!("{repair} {}", remedy(job, next, verdict, tasks))
        }
    });
    let has_inputs = !matches!(
        verdict.evidence.obstacle,
        Some(Obstacle::InputsDeleted | Obstacle::GrantRevoked)
    );
    if next != Remedy::RenewInput && has_inputs && reader.jobs().is_some() {
        lines.push(if may_appeal {
            compute_here(job)
        } else {
            "To finish the job on this machine, add --compute-here.".to_owned()
        });
    }
    lines.push(if next == Remedy::RenewInput || !verdict.is_wrong() {
        "To use the result anyway, add --accept-doubt.".to_owned()
    } else {
        "To use the result anyway, add --accept-doubt --recompute 0.".to_owned()
    });
    BadResults::of(verdict, tasks.iter().copied().collect(), lines.join("\n"))
}

/// The error for an output that no program can have made.
pub(super) fn malformed(
    job: JobId,
    task: u32,
    error: &ClientError,
    appealed: &Appealed,
) -> BadResults {
    let next = match appealed {
        Ok(obstacle) if obstacle.is_none_or(Obstacle::is_temporary) => wait(job),
        _ => rerun(job, &BTreeSet::from([task])),
    };
    BadResults {
        cause: "difference",
        tasks: vec![task],
        verdict: None,
        message: format!("{error}.\n{} {next}", referee(appealed)),
    }
}

/// What to do about an input that is in doubt or wrong. `what` was computed from it.
pub(crate) fn renewal(verdict: &Verdict, what: &str) -> String {
    let input = verdict.evidence.input.as_ref();
    let Some((state, step)) = input.and_then(|input| Some((input.state, input.step.as_ref()?)))
    else {
        return format!("The owner of the earlier job must renew its result, and then {what}.");
    };
    let InputStep {
        job_id,
        version,
        read_by,
        ..
    } = step;
    let then = match read_by {
        Some(reader) => {
            format!("post job {reader} again, then the steps after it, and then {what}")
        }
        None => what.to_owned(),
    };
    let text = match (version, step.renewing_command(state)) {
        (None, Some(command)) => {
            format!(
                "That is the result of job {job_id}. To renew it, {then}, with the same options: {command}"
            )
        }
        (Some(version), Some(command)) if step.needs_new_job(state) => {
            format!(
                "That is {version}. Its owner can post job {job_id} again, and renew it with `{command}`. Then {then}."
            )
        }
        (Some(version), Some(command)) if state == InputState::Corrected => {
            format!("That is {version}. Its owner can renew it with `{command}`. Then {then}.")
        }
        (Some(version), Some(command)) => {
            format!(
                "That is {version}. Its owner can wait for its repair with `{command}`. If it changes, {then}."
            )
        }
        (_, None) => {
            format!("A standing job publishes the corrected outputs of job {job_id}. Then {then}.")
        }
    };
    plain(&text)
}

/// Ascending numbers as `--tasks` takes them.
pub(crate) fn listed(tasks: &BTreeSet<u32>) -> String {
    groups(&tasks.iter().copied().collect::<Vec<_>>()).join(",")
}

fn repair(obstacle: Option<Obstacle>) -> String {
    match obstacle {
        None => "A repair is under way.".to_owned(),
        Some(why) if why.is_temporary() => {
            format!("The repair is delayed, because {}.", why.words())
        }
        Some(why) => format!("No repair is possible, because {}.", why.words()),
    }
}

fn referee(appealed: &Appealed) -> String {
    match appealed {
        Ok(Some(why)) if !why.is_temporary() => {
            format!("The referee cannot decide, because {}.", why.words())
        }
        Ok(_) => "The referee was asked to decide.".to_owned(),
        Err(error) => format!("The referee could not be asked ({error})."),
    }
}

fn remedy(job: JobId, remedy: Remedy, verdict: &Verdict, tasks: &BTreeSet<u32>) -> String {
    match remedy {
        Remedy::Wait => wait(job),
        Remedy::Rerun if !tasks.is_empty() => rerun(job, tasks),
        Remedy::Rerun | Remedy::Other => compute_here(job),
        Remedy::PostAgain if verdict.evidence.is_miscompiled => {
            "Post the job again, with --no-compile.".to_owned()
        }
        Remedy::PostAgain => "Post the job again, with --fresh.".to_owned(),
        Remedy::RenewInput => renewal(verdict, "post this job again"),
    }
}

fn wait(job: JobId) -> String {
    format!("To wait for the repair: manyhands job results {job} --wait")
}

fn rerun(job: JobId, tasks: &BTreeSet<u32>) -> String {
    format!(
        "To run the tasks again: manyhands job submit --rerun {job} --tasks {}",
        listed(tasks)
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::api::verdict::{Check, Evidence, InputEvidence};

    #[test]
    fn lists_mark_doubt_and_repairs() {
        let mark = |evidence| marked("done".into(), &Verdict::of(evidence));
        let round = Evidence {
            check: Some(Check::Round),
            ..Evidence::default()
        };
        let repaired = Evidence {
            replaced: 4,
            ..Evidence::default()
        };
        assert_eq!(
            [Evidence::default(), round, repaired].map(mark),
            ["done", "done, in doubt", "done, 4 replaced"]
        );
    }

    #[test]
    fn the_renewal_of_a_chain_begins_with_the_job_that_read_the_corrected_result() {
        let [first, second, third] = [1, 2, 3].map(|byte| JobId([byte; 32]));
        let verdict = Verdict::of(Evidence {
            input: Some(InputEvidence {
                state: InputState::Corrected,
                step: Some(InputStep {
                    job_id: first,
                    version: None,
                    is_standing: false,
                    has_reruns: false,
                    read_by: Some(second),
                }),
            }),
            ..Evidence::default()
        });
        let said = advice(third, &verdict, &BTreeSet::new());
        assert!(said.contains(&format!("post job {second} again")), "{said}");
        assert!(said.ends_with(&format!("--input-from {first}")), "{said}");
    }
}
