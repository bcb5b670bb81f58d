//! What a job must know about the user's own function, and the args that follow from it.

use crate::input::ValueInput;
use shared::ids::JobSeed;
use shared::job::split::SplitSpec;
use shared::program::function::{
    JOB_ARGS, RANGE_CHUNK, TABLE_SPLIT, VALUES_ARG, is_outdated, runs_functions,
};
use shared::program::is_python;
use shared::program::manifest::{DefaultSplit, Manifest};
use std::str::FromStr;

/// Why a function cannot run as asked.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FunctionError {
    #[error(
        "the function reads rows, which need the split csv, and the data is cut as {0}: \
         submit or publish it with --split {TABLE_SPLIT}"
    )]
    NoTable(SplitSpec),
    #[error("{program} is too old for new jobs, because it can give wrong values; {way_out}")]
    TooOld {
        program: String,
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

/// The function of a script that the stage `map` calls.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum EntryPoint {
    #[default]
    Map,
    MapLines,
    MapRow,
    MapRows,
    MapValue,
    MapBatch,
}

impl FromStr for EntryPoint {
    type Err = String;

    /// Reads its name in JavaScript or in Python.
    fn from_str(name: &str) -> Result<Self, String> {
        match name {
            "map" => Ok(Self::Map),
            "mapLines" | "map_lines" => Ok(Self::MapLines),
            "mapRow" | "map_row" => Ok(Self::MapRow),
            "mapRows" | "map_rows" => Ok(Self::MapRows),
            "mapValue" | "map_value" => Ok(Self::MapValue),
            "mapBatch" | "map_batch" => Ok(Self::MapBatch),
            _ => Err(format!("{name:?} is not the name of a map function")),
        }
    }
}

impl EntryPoint {
    pub const fn gets_values(self) -> bool {
        matches!(self, Self::MapValue | Self::MapBatch)
    }

    /// Whether it is called once, with all the input of a task.
    pub const fn gets_whole_task(self) -> bool {
        matches!(self, Self::MapLines | Self::MapRows | Self::MapBatch)
    }

    const fn reads_rows(self) -> bool {
        matches!(self, Self::MapRow | Self::MapRows)
    }
}

/// What a job must know about its function. For other programs it changes nothing.
#[derive(Debug, Clone, Copy, Default)]
pub struct FunctionNeeds {
    pub entry_point: EntryPoint,
    pub input: FunctionInput,
}

impl FunctionNeeds {
    /// Whether the function is `mapValue`, `mapBatch`, or one of these in Python.
    pub const fn gets_values(self) -> bool {
        self.entry_point.gets_values()
    }

    /// Whether the submitter must [survey](crate::input::InputSurvey) the input.
    pub fn needs_survey(self) -> bool {
        self.gets_values() && self.input == FunctionInput::Data
    }

    /// The split if the user names none.
    pub fn default_split(self, manifest: &Manifest) -> DefaultSplit {
        if self.input == FunctionInput::Range && runs_functions(manifest) {
            return DefaultSplit::Range { chunk: RANGE_CHUNK };
        }
        if self.entry_point.reads_rows() && manifest.splits.takes(&TABLE_SPLIT) {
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
            (seed.0 != [0; 32]).then(|| seed.to_string()),
            (is_table || self.entry_point.reads_rows()).then(|| true.to_string()),
            input,
        ];
        for (name, value) in JOB_ARGS.into_iter().zip(values) {
            set_arg(manifest, args, name, value.as_deref())?;
        }

        match split {
            Some(split) if self.entry_point.reads_rows() && !is_table => {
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
            _ if !self.gets_values() => None,
            FunctionInput::Data => surveyed.map(|input| input.arg.clone()),
            FunctionInput::Range => Some("range".to_owned()),
            FunctionInput::Sweep => Some("sweep".to_owned()),
        };
        set_arg(manifest, args, VALUES_ARG, form.as_deref())
    }
}

/// Sets an arg that the user may not choose. Without a value it keeps its default.
fn set_arg(
    manifest: &Manifest,
    args: &mut [Vec<u8>],
    name: &'static str,
    value: Option<&str>,
) -> Result<(), FunctionError> {
    let mut known = manifest.args.iter().zip(args);
    let Some((spec, arg)) = known.find(|(spec, _)| spec.name == name) else {
        return Err(too_old(manifest));
    };

    let default = spec.default.as_deref().unwrap_or_default();
    let wanted = format!("{name}={}", value.unwrap_or(default)).into_bytes();
    if *arg != wanted && *arg != format!("{name}={default}").as_bytes() {
        return Err(FunctionError::OwnArg(name));
    }
    *arg = wanted;
    Ok(())
}

/// Fails if the program runs functions, and is [outdated](is_outdated).
pub fn check_version(manifest: &Manifest) -> Result<(), FunctionError> {
    if runs_functions(manifest) && is_outdated(&manifest.name, &manifest.version) {
        return Err(too_old(manifest));
    }
    Ok(())
}

fn too_old(manifest: &Manifest) -> FunctionError {
    FunctionError::TooOld {
        program: format!("{}@{}", manifest.name, manifest.version),
        way_out: if is_python(&manifest.name) {
            "its publisher gets the newest version with: manyhands program add-python"
        } else {
            "use its newest version, which servers have since manyhands 0.7.0"
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_released_versions_without_the_stage_entry_are_refused() {
        let python = include_bytes!("../../../programs/python/manifest.json").as_slice();
        let javascript = include_bytes!("../../../programs/javascript/manifest.json");
        for (manifest, released, later) in
            [(python, "2.3.0", "2.10.0"), (javascript, "1.5.0", "1.10.0")]
        {
            let mut manifest = Manifest::parse(manifest).unwrap();
            assert_eq!(check_version(&manifest), Ok(()));

            manifest.version = later.to_owned();
            assert_eq!(check_version(&manifest), Ok(()));

            manifest.version = released.to_owned();
            assert_eq!(check_version(&manifest), Err(too_old(&manifest)));
        }
    }
}
