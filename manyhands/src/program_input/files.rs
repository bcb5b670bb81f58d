//! `--files`, `--keep-files` and `--sweep`, which like `--output-dir` make a job with files.

use super::{InputArgs, ToolArgs};
use crate::console::Console;
use crate::failure::{unreadable, usage};
use crate::output_dir::check_spares_input;
use crate::own_function::OwnFunction;
use crate::own_function::python::PythonNeeds;
use crate::print::size;
use anyhow::Result;
use bytes::Bytes;
use platform::files::STANDARD_OUTPUT;
use platform::paths::without_drive;
use shared::guest::files::JobFiles;
use shared::job::ArgvMode;
use shared::job::split::SplitSpec;
use shared::job::task_path::task_path;
use shared::program::function::runs_functions;
use shared::program::manifest::Manifest;
use shared::program::wheel::native_package;
use shared::source::split::has_workbook_name;
use std::fs::File;
use std::io::Cursor;
use std::path::{Component, Path, PathBuf};
use submitter::input::Labels;
use submitter::input_files::{InputEncoding, InputFiles, KnownChunks, LocalFiles, WorkbookFile};
use submitter_core::input::{ColumnReport, LegacyEncoding};
use submitter_core::placeholders::foreign_placeholder;
use submitter_core::sweep::{Axis, Sweep, SweepError};
use terminal::progress::byte_bar;

/// Above this many bytes, the user hears that each point of a sweep has a copy of the input.
const MANY_COPIED_BYTES: u64 = 256 << 20;

/// The files and points of a job with files, before they are hashed.
#[derive(Debug)]
pub(crate) struct FilesPlan {
    local: LocalFiles,
    sweep: Option<Sweep>,
    output_dir: Option<PathBuf>,
}

impl InputArgs {
    /// Finds the files and reads the sweep, which needs neither program nor coordinator. `None` if
    /// this is no job with files.
    pub(crate) fn plan_files(
        &self,
        output: Option<&Path>,
        proof: Option<&Path>,
        output_dir: Option<&Path>,
        function: Option<&OwnFunction>,
        tool: &ToolArgs,
        console: &Console,
    ) -> Result<Option<FilesPlan>> {
        let imported = function.and_then(OwnFunction::files);
        let keeps_files = self.keep_files || output_dir.is_some() || self.braces_mean_input(tool);
        if !self.has_files_or_sweep() && !keeps_files && imported.is_none() {
            return Ok(None);
        }
        let sweep = if self.sweep.is_empty() {
            None
        } else {
            let axes = self.sweep.iter().map(|text| read_axis(text, self, console));
            let axes = axes.collect::<Result<_>>()?;
            let sweep = Sweep::new(axes).map_err(|error| refused(&error))?;
            if self.sweeps_file() {
                let checked = sweep.check_choices(&self.column_type);
                checked.map_err(|error| refused(&error))?;
            }
            Some(sweep)
        };
        // The shell may have redirected stdout to a file.
        let results = [output, proof, output_dir, Some(Path::new(STANDARD_OUTPUT))];
        let results: Vec<_> = results.into_iter().flatten().collect();
        let screening = self.screening.screening()?;
        let mut local = LocalFiles::find(&self.files, &results, &screening)?;
        for (name, path) in imported.unwrap_or_default() {
            if !screening.excludes(path) {
                local.add_file(name.clone(), path.clone())?;
            }
        }
        let python = function.and_then(|function| function.python.as_ref());
        for (name, bytes) in python.map_or_default(PythonNeeds::client_files) {
            local.add_bytes(name.clone(), bytes.clone());
        }
        if python.is_some()
            && let Some(package) = local.names().find_map(native_package)
        {
            return Err(usage(format!(
                "--files: tasks cannot load the native code in the wheel of {package}; use --with {package}"
            )));
        }
        for path in self.files.iter().map(|path| screening.as_given(path)) {
            if path.is_absolute() || path.components().any(|part| part == Component::ParentDir) {
                let given = path.display();
                let seen = task_path(&without_drive(&path.to_string_lossy()));
                console.say(&format!("Tasks see {given} as ./{seen}"));
            }
        }
        for note in local.notes() {
            console.say(&note);
        }
        Ok(Some(FilesPlan {
            local,
            sweep,
            output_dir: output_dir.map(Path::to_owned),
        }))
    }

    /// Whether `{}` in a tool's arguments makes a job with files. Braces alone do not, because they
    /// may be the tool's own syntax, as in jq.
    fn braces_mean_input(&self, tool: &ToolArgs) -> bool {
        let has = |text: &str| tool.plain.iter().any(|arg| arg.contains(text));
        has("{}") && (has("out/") || self.split == Some(SplitSpec::Files))
    }

    /// Warns of braces in a tool's arguments that are not replaced.
    pub(super) fn warn_about_braces(
        &self,
        manifest: &Manifest,
        args: &[Vec<u8>],
        console: &Console,
    ) {
        if manifest.argv_mode != ArgvMode::Plain {
            return;
        }
        let args = String::from_utf8_lossy(&args.join(&0)).into_owned();
        if let Some(placeholder) = foreign_placeholder(&args, !self.sweep.is_empty()) {
            console.say(&format!(
                "Warning: unlike in GNU parallel, the tool gets {placeholder} unchanged. Use {{}} \
                 for the whole path of the input, as in out/{{}}.txt"
            ));
        }
    }
}

impl FilesPlan {
    /// Size of the files together.
    pub(crate) fn bytes(&self) -> u64 {
        self.local.bytes()
    }

    /// Adds files that are made for the job, such as those of packages.
    pub(crate) fn add(&mut self, files: Vec<(String, Bytes)>) {
        for (name, bytes) in files {
            self.local.add_bytes(name, bytes);
        }
    }

    /// Spares [`hash`](Self::hash) these chunks.
    pub(crate) fn know(&mut self, chunks: &KnownChunks) {
        self.local.know(chunks);
    }

    /// Keeps the files of `--output-dir` out of the input.
    pub(super) fn leave_out_results(&self, input: &mut InputFiles) {
        if let Some(folder) = &self.output_dir {
            input.leave_out_results(folder);
        }
    }

    /// Gives each task the name of its input and its parameters.
    pub(super) fn label(
        &mut self,
        input: &mut InputFiles,
        manifest: &Manifest,
        args: &[Vec<u8>],
        console: &Console,
    ) -> Result<()> {
        let labels = Labels::new(self.sweep.take(), runs_functions(manifest));
        if let Some(sweep) = labels.sweep() {
            let unused = sweep.check(manifest, args, input.has_data());
            for name in unused.map_err(|error| refused(&error))? {
                console.say(&format!(
                    "Warning: the parameter {name} only labels the rows. To give it to the program, write {{{name}}} in its arguments."
                ));
            }
            for note in labels.notes() {
                console.say(&note.text);
            }
            if labels.is_for_function() {
                for warning in ColumnReport::warnings(&sweep.reports().cloned().collect::<Vec<_>>())
                {
                    console.say(&warning);
                }
            }
            let repeats = u64::from(sweep.point_count() - 1);
            let copied = input.total_bytes().saturating_mul(repeats);
            if copied > MANY_COPIED_BYTES {
                console.say(&format!(
                    "Warning: each point has its own copy of the input, which adds {}. Files of --files are sent only once.",
                    size(copied)
                ));
            }
        }
        input.label(&self.local, labels)?;
        if let Some(folder) = &self.output_dir {
            for (name, path) in input.task_names() {
                check_spares_input(folder, name, path)?;
            }
        }
        Ok(())
    }

    /// Hashes the files, with the job's `common` file among them. Blocks.
    pub(super) fn hash(
        &mut self,
        common: Option<Bytes>,
        has_labels: bool,
        console: &Console,
    ) -> Result<JobFiles> {
        if let Some(common) = common {
            self.local.add_common(common)?;
        }
        let bar = byte_bar(console, "hashing", self.bytes());
        let hashed = self.local.hash(has_labels, |bytes| bar.inc(bytes));
        bar.finish_and_clear();
        Ok(hashed?)
    }
}

/// Whether a value of `--sweep` is the name of a file.
pub(super) fn names_file(text: &str) -> bool {
    let path = Path::new(text);
    // `--output-dir .` makes files with names such as `seed=7`.
    let is_table =
        path.extension().is_some_and(|ending| ending == "csv") || has_workbook_name(text);
    (is_table && path.is_file()) || !text.contains('=')
}

/// Reads `NAME=VALUES`, or the table in the file of this name.
fn read_axis(text: &str, args: &InputArgs, console: &Console) -> Result<Axis> {
    let path = Path::new(text);
    let decoders = args.encoding.and_then(InputEncoding::decoders);
    let options = args.table.options();
    let axis = if let Some(workbook) = WorkbookFile::at(path) {
        let workbook = workbook.screened(&args.screening.screening()?);
        let workbook = workbook.with_sheet(args.sheet.as_deref());
        let workbook = workbook.with_doubtful_rows(options.doubtful_rows);
        let csv = workbook.read()?;
        console.say(&workbook.notes().join("\n"));
        Axis::from_csv(text, Cursor::new(csv), decoders, options, &args.column_type)
    } else if names_file(text) {
        let file =
            File::open(path).map_err(|error| unreadable(path, &error).context(SweepError::Form))?;
        Axis::from_csv(text, file, decoders, options, &args.column_type)
    } else {
        text.parse()
    };
    axis.map_err(|error| refused(&error))
}

fn refused(error: &SweepError) -> anyhow::Error {
    if let SweepError::NotUtf8 { guess, .. } = error {
        let name = guess.map_or("NAME", LegacyEncoding::label);
        return usage(format!("--sweep: {error}, or add --encoding {name}"));
    }
    usage(format!("--sweep: {error}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn braces_mean_the_input_beside_out_or_with_whole_files() {
        for (line, split, expected) in [
            ("{} out/{}.png", None, true),
            ("{}", Some(SplitSpec::Files), true),
            (".a // {}", None, false),
            ("{a} out/all", Some(SplitSpec::Files), false),
        ] {
            let input = InputArgs {
                split,
                ..InputArgs::standard_input()
            };
            let tool = ToolArgs {
                named: Vec::new(),
                no_compile: false,
                plain: line.split(' ').map(str::to_owned).collect(),
            };
            assert_eq!(input.braces_mean_input(&tool), expected, "{line}");
        }
    }
}
