//! Tells a submitter that the readers of a result get the output of every task too.

use super::result::has_files;
use crate::console::Console;
use crate::coordinator_args::Session;
use crate::print::excerpt;
use shared::guest::files::TaskOutput;
use shared::ids::JobId;
use shared::text::plural::counted;

/// Number of lines that are shown.
const LINES: usize = 5;

/// Says what `readers` get of a job. `undo` is the command that ends it.
pub(super) async fn say_what_readers_get(session: &Session, job: JobId, readers: &str, undo: &str) {
    let say = |words: &str| session.console.say(words);
    say(&format!(
        "{readers} can read the output of every task too, which is needed to verify the result.\n\
         For a function, that is every line that map returns, and the function itself."
    ));
    let client = &session.client;
    let view = client.job(job).await.ok();
    if view.as_ref().is_some_and(|view| has_files(client, view)) {
        say(
            "They also get the names of its files and inputs. A link gives the content of --files too.",
        );
    }
    if let Some(output) = client.example_output(job).await {
        let stdout = TaskOutput::decode(&output).map_or(output.as_slice(), |output| output.stdout);
        say_first_lines(&session.console, "The outputs begin with:", stdout);
    }
    if let Some(view) = view.filter(|view| view.subsets.is_empty())
        && view.tasks.stored < view.task_count
    {
        say(&format!(
            "They see no whole result so far: the server has the results of {} of {}. What you compute with --compute-here stays on this machine.",
            view.tasks.stored,
            counted(view.task_count, "task")
        ));
    }
    say(&format!("To end this: {undo}"));
}

/// Prints the beginning of an output, if that is text.
pub(super) fn say_first_lines(console: &Console, heading: &str, output: &[u8]) {
    let text = str::from_utf8(output).unwrap_or_default();
    if !text.is_empty() && !text.contains('\0') {
        console.say(heading);
        for line in text.lines().take(LINES) {
            console.say(&format!("  {}", excerpt(&line.replace('\t', " "))));
        }
    }
}
