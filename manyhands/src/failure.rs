//! Errors of the command line: message, and exit code of DESIGN.md section 7.

use super::job::verdict::listed;
use super::print::plain_lines;
use clap::error::{ContextKind, ContextValue, ErrorKind};
use serde_json::{Map, Value, json};
use shared::api::problem::{Problem, ProblemCode};
use shared::api::verdict::{Reason, Verdict};
use shared::job::verified_job::VerifyError;
use std::process::ExitCode;
use submitter::collection::CollectError;
use submitter::error::ClientError;
use submitter::input_files::InputError;
use submitter::ledger::error::LedgerError;
use submitter::program_of::ProgramError;
use submitter::publication::PublishError;
use submitter::reader::{Unconfirmed, UnconfirmedCause};
use submitter::reduction::ReduceError;
use submitter::submission::SubmitError;
use submitter_core::input::InputProblem;
use terminal::failure::CliError;
pub(super) use terminal::failure::{Exit, in_words, unreadable, usage, with_exit};
use terminal::remedy::remedies_in;

/// How errors are printed. `--json` asks for JSON.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    Text,
    Json,
}

/// Prints the error of a command to stderr and returns the exit code.
pub(super) fn tell(error: &anyhow::Error, form: Form) -> ExitCode {
    let exit = exit_of(error);
    let words = words_of(error);
    match form {
        Form::Json => eprintln!("{}", json!({ "error": to_json(error, &words) })),
        Form::Text if exit == Exit::VerificationFailed => eprintln!("VERIFICATION FAILED: {words}"),
        Form::Text => eprintln!("error: {words}"),
    }
    ExitCode::from(exit as u8)
}

/// The message of an error. Parts of it may come from coordinators and guests.
pub(super) fn words_of(error: &anyhow::Error) -> String {
    plain_lines(&in_words(error))
}

/// An error for programs, with `words` as its message.
pub(super) fn to_json(error: &anyhow::Error, words: &str) -> Value {
    let exit = exit_of(error);
    let mut described = Map::new();
    let mut add = |name: &str, value| described.insert(name.to_owned(), value);
    add("kind", json!(exit.kind()));
    add("exit_code", json!(exit as u8));
    add("message", json!(words));
    add("problem", json!(problem_of(error)));

    if let Some(bad) = error.downcast_ref::<BadResults>() {
        add("cause", json!(bad.cause));
        add("tasks", json!(bad.tasks));
        add("verdict", json!(bad.verdict));
    }
    let remedies = remedies_in(words);
    if !remedies.is_empty() {
        add("remedies", json!(remedies));
    }
    described.into()
}

const NO_BLOCK: &str = "no_block";

/// Results that have valid certificates, but must not be used.
#[derive(Debug, thiserror::Error)]
#[error("{message}")]
pub(super) struct BadResults {
    /// `difference`, `caught_liars`, `revoked`, `input`, `doubt`, `ledger_differs` or `no_block`.
    pub(super) cause: &'static str,
    /// All affected tasks, in ascending order.
    pub(super) tasks: Vec<u32>,
    pub(super) verdict: Option<Box<Verdict>>,
    pub(super) message: String,
}

impl BadResults {
    pub(super) fn of(verdict: &Verdict, tasks: Vec<u32>, message: String) -> Self {
        Self {
            cause: match verdict.reason {
                _ if !verdict.is_wrong() => "doubt",
                Some(Reason::OnlyLiars) => "caught_liars",
                Some(Reason::Void) => "revoked",
                Some(Reason::InputCorrected | Reason::InputWrong) => "input",
                _ => "difference",
            },
            tasks,
            verdict: Some(Box::new(verdict.clone())),
            message,
        }
    }

    pub(super) fn of_unconfirmed(Unconfirmed { tasks, cause }: Unconfirmed) -> Self {
        let listed = listed(&tasks.iter().copied().collect());
        Self {
            cause: match cause {
                UnconfirmedCause::Differs => "ledger_differs",
                UnconfirmedCause::NoBlock => NO_BLOCK,
            },
            tasks,
            verdict: None,
            message: format!(
                "{cause}.\nAffected tasks: {listed}\nDiscard them, and read the results again with --wait"
            ),
        }
    }

    /// Evidence that is missing proves nothing against the results.
    fn exit(&self) -> Exit {
        if self.cause == NO_BLOCK {
            Exit::Unreachable
        } else {
            Exit::VerificationFailed
        }
    }
}

/// Exit code of the first cause that has one.
pub(super) fn exit_of(error: &anyhow::Error) -> Exit {
    error.chain().find_map(of_cause).unwrap_or(Exit::Failed)
}

/// The failed request that has caused the error, if any.
pub(super) fn request_error(error: &anyhow::Error) -> Option<&ClientError> {
    error.chain().find_map(client_error)
}

/// Whether a follower tries again after this error, because it is an outage. A server whose disk or
/// database fails answers with status 500.
pub(super) fn is_outage(error: &anyhow::Error) -> bool {
    request_error(error).is_some_and(|error| match error {
        ClientError::Refused(problem) if problem.code == ProblemCode::Internal => !problem.lost,
        error => error.is_temporary(),
    })
}

/// The coordinator's refusal, if that caused the error.
fn problem_of(error: &anyhow::Error) -> Option<&Problem> {
    error.chain().find_map(|cause| match client_error(cause)? {
        ClientError::Refused(problem) => Some(problem.as_ref()),
        _ => None,
    })
}

fn of_cause(cause: &(dyn std::error::Error + 'static)) -> Option<Exit> {
    if let Some(error) = cause.downcast_ref::<CliError>() {
        return Some(error.exit);
    }
    if let Some(error) = cause.downcast_ref::<InputError>() {
        return Some(of_input(error));
    }
    if let Some(error) = cause.downcast_ref::<SubmitError>() {
        return Some(of_submit(error));
    }
    if let Some(error) = cause.downcast_ref::<LedgerError>() {
        return Some(of_ledger(error));
    }
    if let Some(bad) = cause.downcast_ref::<BadResults>() {
        return Some(bad.exit());
    }
    if cause.is::<VerifyError>() {
        return Some(Exit::VerificationFailed);
    }
    match (client_error(cause), cause.downcast_ref()) {
        (Some(error), _) => Some(of_client(error)),
        (None, Some(CollectError::Verify(_))) => Some(Exit::VerificationFailed),
        (None, _) => None,
    }
}

/// The error of a request to a coordinator, from whichever operation made it.
fn client_error<'a>(cause: &'a (dyn std::error::Error + 'static)) -> Option<&'a ClientError> {
    cause
        .downcast_ref::<ClientError>()
        .or_else(|| match cause.downcast_ref()? {
            CollectError::Client(error) => Some(error),
            CollectError::Verify(_) => None,
        })
        .or_else(|| match cause.downcast_ref()? {
            PublishError::Client(error) => Some(error),
            _ => None,
        })
        .or_else(|| match cause.downcast_ref()? {
            ProgramError::Client(error) | ProgramError::Reduce(ReduceError::Client(error)) => {
                Some(error)
            }
            _ => None,
        })
        .or_else(|| match cause.downcast_ref()? {
            ReduceError::Client(error) => Some(error),
            _ => None,
        })
        .or_else(|| match cause.downcast_ref()? {
            SubmitError::Client(error) => Some(error),
            _ => None,
        })
        .or_else(|| match cause.downcast_ref()? {
            LedgerError::Client(error) => Some(error),
            _ => None,
        })
}

fn of_ledger(error: &LedgerError) -> Exit {
    match error {
        LedgerError::Client(error) => of_client(error),
        LedgerError::NoLedger { .. } | LedgerError::NotFound(_) => Exit::NotFound,
        LedgerError::Broken { .. }
        | LedgerError::Contradiction { .. }
        | LedgerError::Restored { .. } => Exit::VerificationFailed,
    }
}

fn of_submit(error: &SubmitError) -> Exit {
    match error {
        SubmitError::Input(error) => of_input(error),
        SubmitError::Client(error) => of_client(error),
        SubmitError::Job(_)
        | SubmitError::Again(_)
        | SubmitError::Source(_)
        | SubmitError::FileList(_) => Exit::Usage,
        SubmitError::NoKey => Exit::Auth,
        SubmitError::NameTaken { .. } => Exit::Conflict,
        SubmitError::VersionWaits | SubmitError::NoStandingJobs => Exit::Unreachable,
        SubmitError::CommonGone | SubmitError::FilesGone | SubmitError::TakenDown(_) => {
            Exit::NotFound
        }
        SubmitError::InputChanged(_)
        | SubmitError::FilesChanged
        | SubmitError::VersionRefused
        | SubmitError::StillMissing(_)
        | SubmitError::InputsGone { .. } => Exit::Failed,
    }
}

fn of_input(error: &InputError) -> Exit {
    match error {
        InputError::File { missing: true, .. } => Exit::NotFound,
        InputError::File { .. }
        | InputError::Stopped
        | InputError::Unfit {
            problem: InputProblem::Unreadable(_),
            ..
        } => Exit::Failed,
        InputError::Unfit { .. } | InputError::Refused(_) => Exit::Usage,
    }
}

pub(super) fn of_client(error: &ClientError) -> Exit {
    match error {
        ClientError::BadUrl(_) | ClientError::Rules(_) => Exit::Usage,
        ClientError::Unreachable { .. } | ClientError::Missing(_) => Exit::Unreachable,
        ClientError::OtherLedger(_)
        | ClientError::WrongBytes { .. }
        | ClientError::ForgedSum(_)
        | ClientError::BadOutput { .. } => Exit::VerificationFailed,
        ClientError::NoToken { .. }
        | ClientError::ProofUnknown { .. }
        | ClientError::PlainToken { .. } => Exit::Auth,
        ClientError::Refused(problem) if problem.lost => Exit::Lost,
        ClientError::Refused(problem) => match (problem.code, problem.status) {
            (ProblemCode::InputWrong, _) => Exit::VerificationFailed,
            (ProblemCode::UnknownProgram, _) | (_, 404 | 410) => Exit::NotFound,
            (_, 401 | 403) => Exit::Auth,
            (_, 409) => Exit::Conflict,
            (_, 503) | (ProblemCode::RateLimited, _) => Exit::Unreachable,
            _ => Exit::Failed,
        },
        ClientError::Tls(_)
        | ClientError::NotUnderstood { .. }
        | ClientError::OldCoordinator(_)
        | ClientError::TooLargeForProxy { .. }
        | ClientError::File { .. }
        | ClientError::Browser(_) => Exit::Failed,
    }
}

/// Prints the error, or the help or version that was asked for, and returns the exit code.
pub(super) fn tell_usage_error(
    mut error: clap::Error,
    command: &clap::Command,
    form: Form,
) -> ExitCode {
    if error.kind() == ErrorKind::InvalidSubcommand
        && let Some(ContextValue::String(word)) = error.get(ContextKind::InvalidSubcommand)
    {
        let in_groups = commands_called(command, word);
        // The word is a command of another group, so a similar word is not what the user meant.
        if !in_groups.is_empty() {
            let tip = ContextValue::Strings(in_groups);
            error.insert(ContextKind::SuggestedSubcommand, tip);
        }
    }
    if error.kind() == ErrorKind::UnknownArgument
        && let Some(ContextValue::String(word)) = error.get(ContextKind::InvalidArg)
        && std::path::Path::new(word).is_file()
    {
        let tip = "for several files, repeat the option, as in --input a.csv --input b.csv, or name their folder";
        error.insert(
            ContextKind::Suggested,
            ContextValue::StyledStrs(vec![tip.into()]),
        );
    }
    if form == Form::Json && error.use_stderr() {
        return tell(&usage(usage_words(&error)), form);
    }
    // A closed stdout or stderr is no error.
    let _ = error.print();
    ExitCode::from(u8::try_from(error.exit_code()).unwrap_or(1))
}

/// What is wrong with a command line, without the summary of its usage.
pub(super) fn usage_words(error: &clap::Error) -> String {
    let text = error.render().to_string();
    let words = text.split("\n\nUsage:").next().unwrap_or(&text);
    words.trim_start_matches("error: ").trim().to_owned()
}

/// Commands called `word` in any group, such as `job submit` for `submit`.
fn commands_called(command: &clap::Command, word: &str) -> Vec<String> {
    let groups = command.get_subcommands();
    let with_word = groups.filter(|group| group.find_subcommand(word).is_some());
    with_word
        .map(|group| format!("{} {word}", group.get_name()))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::api::problem::Problem;
    use shared::ids::JobId;
    use shared::program::local::LocalProgram;
    use submitter::error::MissingEvidence;

    fn refusal(code: ProblemCode) -> ClientError {
        ClientError::Refused(Box::new(Problem::new(code, "")))
    }

    #[test]
    fn what_the_coordinator_says_decides_the_exit_code() {
        for (code, exit) in [
            (ProblemCode::NotFound, Exit::NotFound),
            (ProblemCode::UnknownProgram, Exit::NotFound),
            (ProblemCode::VersionGone, Exit::NotFound),
            (ProblemCode::BadToken, Exit::Auth),
            (ProblemCode::NotApproved, Exit::Auth),
            (ProblemCode::JobEnded, Exit::Conflict),
            (ProblemCode::Busy, Exit::Unreachable),
            (ProblemCode::JobInvalid, Exit::Failed),
            (ProblemCode::Internal, Exit::Failed),
        ] {
            let error = anyhow::Error::new(refusal(code)).context("while asking");
            assert_eq!(exit_of(&error), exit, "{code:?}");
        }
    }

    #[test]
    fn what_the_coordinator_says_counts_wherever_it_was_asked() {
        let taken = || refusal(ProblemCode::NameTaken);
        for error in [
            anyhow::Error::new(PublishError::Client(taken())),
            anyhow::Error::new(SubmitError::Client(taken())),
            anyhow::Error::new(CollectError::Client(taken())),
            anyhow::Error::new(ProgramError::Client(taken())),
            anyhow::Error::new(ReduceError::Client(taken())),
        ] {
            assert_eq!(exit_of(&error), Exit::Conflict, "{error:?}");
        }
    }

    #[test]
    fn missing_evidence_is_an_outage_wherever_it_was_needed() {
        let missing = || ClientError::from(MissingEvidence::NotCovered { what: "it" });
        for error in [
            anyhow::Error::new(missing()),
            anyhow::Error::new(LedgerError::Client(missing())).context("while proving"),
            anyhow::Error::new(CollectError::Client(missing())),
            anyhow::Error::new(LedgerError::Client(refusal(ProblemCode::Busy))),
        ] {
            assert_eq!(exit_of(&error), Exit::Unreachable, "{error:?}");
            assert!(is_outage(&error), "{error:?}");
        }
        assert!(is_outage(&refusal(ProblemCode::Internal).into()));
        assert!(!is_outage(&refusal(ProblemCode::NotFound).into()));
        assert!(!is_outage(&LedgerError::broken("tiles", "no fit").into()));
    }

    #[test]
    fn a_cause_is_said_once() {
        let refused = LocalProgram::new(b"no module".to_vec(), None).unwrap_err();
        let once = refused.to_string();
        let error = anyhow::Error::new(refused).context("tool.wasm");
        assert_eq!(in_words(&error), format!("tool.wasm: {once}"));
        assert_eq!(once.matches("it must begin with").count(), 1);
    }

    #[test]
    fn a_broken_rule_is_a_failed_verification_however_deep_it_lies() {
        let broken = || VerifyError::JobId {
            asked: JobId([0; 32]),
            found: JobId([1; 32]),
        };
        let direct = anyhow::Error::new(broken());
        assert_eq!(exit_of(&direct), Exit::VerificationFailed);
        let deep = anyhow::Error::new(CollectError::Verify(broken())).context("while collecting");
        assert_eq!(exit_of(&deep), Exit::VerificationFailed);
        assert_eq!(exit_of(&anyhow::anyhow!("else")), Exit::Failed);
    }
}
