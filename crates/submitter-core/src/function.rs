//! What a job must know about the user's own function, and the args that follow from it.

mod entry_points;

use crate::input::ValueInput;
use entry_points::{gets_values, reads_rows};
use shared::ids::JobSeed;
use shared::job::split::SplitSpec;
use shared::program::function::{
    CODE_ARG, JOB_ARGS, RANGE_CHUNK, TABLE_SPLIT, VALUES_ARG, runs_functions,
};
use shared::program::is_python;
use shared::program::manifest::{DefaultSplit, Manifest};
use shared::program::python::source::without_strings;

/// Why a function cannot run as asked.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FunctionError {
    #[error(
        "the function reads rows, which need the split csv, and the data is cut as {0}: \
         submit or publish it with --split {TABLE_SPLIT}"
    )]
    NoTable(SplitSpec),
    #[error("{program} is too old for {feature}; {way_out}")]
    TooOld {
        program: String,
        feature: &'static str,
        way_out: &'static str,
    },
    #[error("the arg {0} follows from the seed and the split of the job: leave it out")]
    OwnArg(&'static str),
}

/// What a function is called with.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum FunctionInput {
    /// Lines or rows.
    #[default]
    Data,
    /// The numbers of a range.
    Range,
    /// The points of a sweep.
    Sweep,
}

/// What a job must know about its function. For other programs it changes nothing.
#[derive(Debug, Clone, Copy, Default)]
pub struct FunctionNeeds {
    reads_rows: bool,
    gets_values: bool,
    input: FunctionInput,
}

impl FunctionNeeds {
    pub fn of(manifest: &Manifest, args: &[Vec<u8>], common: Option<&[u8]>) -> Self {
        let script = common.or_else(|| args.first()?.get(CODE_ARG.len() + 1..));
        let script = script.filter(|_| runs_functions(manifest));
        let mut code = String::from_utf8_lossy(script.unwrap_or_default());
        if is_python(&manifest.name) {
            code = without_strings(&code).into();
        }
        let gets_values = gets_values(&code);
        Self {
            reads_rows: !gets_values && reads_rows(&code),
            gets_values,
            input: FunctionInput::Data,
        }
    }

    #[must_use]
    pub const fn with_input(self, input: FunctionInput) -> Self {
        Self { input, ..self }
    }

    /// Whether the function is `mapValue`, `mapBatch`, or one of these in Python.
    pub const fn gets_values(self) -> bool {
        self.gets_values
    }

    /// Whether the submitter must [survey](crate::input::InputSurvey) the input.
    pub fn needs_survey(self) -> bool {
        self.gets_values && self.input == FunctionInput::Data
    }

    /// The split if the user names none.
    pub fn default_split(self, manifest: &Manifest) -> DefaultSplit {
        if self.input == FunctionInput::Range && runs_functions(manifest) {
            return DefaultSplit::Range { chunk: RANGE_CHUNK };
        }
        if self.reads_rows && manifest.splits.takes(&TABLE_SPLIT) {
            return DefaultSplit::Data(TABLE_SPLIT);
        }
        manifest.splits.default.clone()
    }

    /// Fills in the [`JOB_ARGS`]. `args` are in the order of the manifest.
    pub fn complete_args(
        self,
        manifest: &Manifest,
        args: &mut [Vec<u8>],
        seed: JobSeed,
        split: Option<&SplitSpec>,
    ) -> Result<(), FunctionError> {
        if !runs_functions(manifest) {
            return Ok(());
        }
        let input = match self.input {
            FunctionInput::Data => None,
            FunctionInput::Range => Some("range".to_owned()),
            FunctionInput::Sweep => Some("sweep".to_owned()),
        };
        let is_table =
            self.input == FunctionInput::Sweep || matches!(split, Some(SplitSpec::Csv { .. }));
        let values = [
            ("a seed", (seed.0 != [0; 32]).then(|| seed.to_string())),
            (
                "tables",
                (is_table || self.reads_rows).then(|| true.to_string()),
            ),
            ("ranges and sweeps", input),
        ];
        for (name, (feature, value)) in JOB_ARGS.into_iter().zip(values) {
            set_arg(manifest, args, (name, value), feature)?;
        }
        match split {
            Some(split) if self.reads_rows && !is_table => {
                Err(FunctionError::NoTable(split.clone()))
            }
            _ => Ok(()),
        }
    }

    /// Fills in [`VALUES_ARG`]. `surveyed` is needed if [`needs_survey`](Self::needs_survey) says so.
    pub fn complete_values(
        self,
        manifest: &Manifest,
        args: &mut [Vec<u8>],
        surveyed: Option<&ValueInput>,
    ) -> Result<(), FunctionError> {
        if !runs_functions(manifest) {
            return Ok(());
        }
        let form = match self.input {
            _ if !self.gets_values => None,
            FunctionInput::Data => surveyed.map(|input| input.arg.clone()),
            FunctionInput::Range => Some("range".to_owned()),
            FunctionInput::Sweep => Some("sweep".to_owned()),
        };
        set_arg(manifest, args, (VALUES_ARG, form), "functions on values")
    }
}

/// Sets an arg that the user may not choose. Without a value it keeps its default.
fn set_arg(
    manifest: &Manifest,
    args: &mut [Vec<u8>],
    (name, value): (&'static str, Option<String>),
    feature: &'static str,
) -> Result<(), FunctionError> {
    let mut known = manifest.args.iter().zip(args);
    let Some((spec, arg)) = known.find(|(spec, _)| spec.name == name) else {
        return value.map_or(Ok(()), |_| Err(too_old(manifest, feature)));
    };
    let default = spec.default.as_deref().unwrap_or_default();
    let wanted = format!("{name}={}", value.as_deref().unwrap_or(default)).into_bytes();
    if *arg != wanted && *arg != format!("{name}={default}").as_bytes() {
        return Err(FunctionError::OwnArg(name));
    }
    *arg = wanted;
    Ok(())
}

fn too_old(manifest: &Manifest, feature: &'static str) -> FunctionError {
    FunctionError::TooOld {
        program: format!("{}@{}", manifest.name, manifest.version),
        feature,
        way_out: if is_python(&manifest.name) {
            "its publisher gets the newest version with: manyhands program add-python \
             (with --local for this machine only)"
        } else {
            "use a newer version of it"
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_script_reads_rows_unless_it_has_a_function_for_lines() {
        for (script, expected) in [
            ("const mapRow = row => row.a", true),
            (
                "function mapRows(rows) {\n const map = new Map(rows.map(f)) }",
                true,
            ),
            (
                "# def map(line):\ndef map_row(row): return map(int, row)",
                true,
            ),
            ("function mapRow(cells) {}\nfunction* map(line) {}", false),
            ("const mapRow = f, mapLines = lines => 1", false),
            ("function mapRow(cells) {}\nline => mapRow(line)", false),
            ("def map_row(cells): pass\nmap = len", false),
            ("const heatmapRow = 1", false),
        ] {
            assert_eq!(reads_rows(script), expected, "{script}");
        }
    }

    #[test]
    fn a_docstring_does_not_decide_whether_python_reads_rows() {
        let manifest = include_bytes!("../../../programs/python/manifest.json");
        let manifest = Manifest::parse(manifest).unwrap();
        let needs = |script: &str| FunctionNeeds::of(&manifest, &[], Some(script.as_bytes()));
        assert!(needs("'Draws it as map.'\ndef map_row(row): pass").reads_rows);
        assert!(!needs("'Unlike map_row.'\nfrom model import map").reads_rows);
    }

    #[test]
    fn the_first_version_keeps_its_args_and_refuses_what_it_would_ignore() {
        let manifest = include_bytes!("../../../programs/python/manifest.json");
        let mut manifest = Manifest::parse(manifest).unwrap();
        manifest.args.truncate(1);
        let complete = |script: &str, seed| {
            let mut args = [b"code=".to_vec()];
            let needs = FunctionNeeds::of(&manifest, &args, Some(script.as_bytes()));
            let done = needs.complete_args(&manifest, &mut args, JobSeed([seed; 32]), None);
            done.map(|()| args)
        };
        assert_eq!(complete("map = len", 0), Ok([b"code=".to_vec()]));
        assert_eq!(complete("map = len", 1), Err(too_old(&manifest, "a seed")));
        assert_eq!(
            complete("map_row = len", 0),
            Err(too_old(&manifest, "tables"))
        );
    }
}
