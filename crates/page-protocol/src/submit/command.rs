//! Command line for a draft: the `manyhands job submit` command that posts the same job.

use super::ListingDraft;
use super::draft::{Draft, InputDraft, PUBLISHED_POLICY, ProgramChoice, TEXT_FILE};
use shared::job::Shown;
use shared::text::shell::quoted;

/// Builds the command. `files` are the names of the input files, and `common` is the name of the
/// common file.
pub fn command_line(draft: &Draft, url: &str, files: &[String], common: Option<&str>) -> String {
    let mut words = vec![format!("manyhands job submit --url {}", quoted(url))];
    match &draft.program {
        ProgramChoice::None => {}
        ProgramChoice::Published(name) => words.push(option("program", name)),
        ProgramChoice::Upload { module, manifest } => {
            words.push(option("program", &path(&module.name)));
            let manifest = manifest.as_ref();
            words.extend(manifest.map(|file| option("manifest", &path(&file.name))));
        }
    }
    match &draft.input {
        InputDraft::Files { split } => {
            words.extend(files.iter().map(|name| option("input", &path(name))));
            words.extend(given("encoding", &draft.encoding));
            words.extend(given("split", split));
        }
        InputDraft::Text { split, .. } => {
            words.push(option("input", TEXT_FILE));
            words.extend(given("split", split));
        }
        InputDraft::Range { start, end, chunk } => {
            let (start, end) = (start.trim(), end.trim());
            words.push(format!("--range={}", quoted(&format!("{start}..{end}"))));
            words.extend(given("chunk", chunk));
        }
        InputDraft::Source { source } => words.extend(given("source", source)),
        InputDraft::Parameters => {}
    }
    let has_sheet = matches!(draft.input, InputDraft::Files { .. }) && !draft.sheet.is_empty();
    let sheet = if has_sheet {
        &draft.sheet
    } else {
        &draft.sweep_sheet
    };
    words.extend((!sheet.is_empty()).then(|| option("sheet", sheet)));
    let hidden_cells = draft.hidden_cells.filter(|_| !sheet.is_empty());
    words.extend(hidden_cells.map(|choice| option("hidden-cells", choice.as_str())));
    words.extend(given("header-row", &draft.header_row));
    words.extend(
        draft
            .doubtful_rows
            .map(|choice| option("doubtful-rows", choice.as_str())),
    );
    words.extend(
        draft
            .column_types
            .iter()
            .map(|choice| option("column-type", choice)),
    );
    words.extend(draft.sweep.lines().filter_map(|axis| given("sweep", axis)));
    words.extend(
        draft
            .sweep_file
            .iter()
            .map(|name| option("sweep", &path(name))),
    );
    words.extend(
        draft
            .task_files
            .iter()
            .map(|file| option("files", &path(&file.name))),
    );
    words.extend(common.map(|name| option("common", &path(name))));
    let args = draft.args.iter();
    words.extend(args.map(|(name, value)| option("arg", &format!("{name}={value}"))));
    words.push(format!("--trust {}", draft.trust));
    words.extend(match draft.policy.strip_prefix(PUBLISHED_POLICY) {
        // Even without a name, so that the command never falls back to the default policy.
        Some(name) => Some(option("policy", name)),
        None => given("policy", &draft.policy),
    });
    let priority = draft.priority.unless_normal();
    words.extend(priority.map(|priority| option("priority", priority.as_str())));
    let hours = draft.deadline_hours;
    words.extend(hours.map(|hours| format!("--deadline {hours}h")));
    words.extend(draft.referee.then(|| "--referee".to_owned()));
    words.extend(draft.fresh.then(|| "--fresh".to_owned()));
    words.extend(draft.refuses_compiling().then(|| "--no-compile".to_owned()));
    let limits = draft.limits.named();
    words.extend(limits.map(|(name, value)| option("limit", &format!("{name}={value}"))));
    words.extend(given("seed", &draft.seed));
    words.extend(given("title", &draft.title));
    words.extend(listing_options(&draft.listing));
    words.extend(given("recompute", &draft.recompute));
    words.push("--wait --output result".to_owned());
    words.extend(draft.output_files.then(|| option("output-dir", "results")));
    // The form refuses a line that cannot be split, and says why.
    let plain = draft.tool_command().args().unwrap_or_default();
    let plain: Vec<_> = plain.iter().map(|arg| quoted(arg)).collect();
    if !plain.is_empty() {
        words.push(format!("-- {}", plain.join(" ")));
    }
    words.join(" \\\n    ")
}

/// What everybody may see of the job. A job that shows nothing needs no options.
fn listing_options(listing: &ListingDraft) -> impl Iterator<Item = String> {
    let shown = match listing.shown {
        Shown::Nothing => None,
        // `job submit` finds out by itself whether the program draws a picture.
        Shown::Progress | Shown::Picture => Some("progress"),
        Shown::Result => Some("result"),
    };
    let options = shown.map(|shown| {
        [
            Some(option("show", shown)),
            given("project", &listing.project),
            given("by", &listing.by),
            given("purpose", &listing.purpose),
        ]
    });
    options.into_iter().flatten().flatten()
}

fn option(name: &str, value: &str) -> String {
    format!("--{name} {}", quoted(value))
}

fn given(name: &str, value: &str) -> Option<String> {
    let value = value.trim();
    (!value.is_empty()).then(|| option(name, value))
}

/// Adds `./` to a file name that could be taken for an option or for the name of a program.
fn path(name: &str) -> String {
    if name.starts_with('-') || !name.contains('.') {
        format!("./{name}")
    } else {
        name.to_owned()
    }
}
