//! What the user has entered in a draft for another kind of input, program or function. It comes
//! back when they choose that again, and is no part of the job.

use super::{Draft, InputDraft, ProgramChoice, ToolCommand};
use serde::{Deserialize, Serialize};
use std::mem::{discriminant, take};
use submitter_core::input::DoubtfulRows;

/// In each list, the latest entry comes last.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnusedEntries {
    /// At most one of each kind, and none of the kind that the draft has.
    inputs: Vec<UnusedInput>,
    /// At most one for each program.
    args: Vec<UnusedArgs>,
    pub javascript: Vec<String>,
    pub python: Vec<String>,
}

/// An input with the settings that apply only to it. They are named as in [`Draft`].
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct UnusedInput {
    input: InputDraft,
    header_row: String,
    doubtful_rows: Option<DoubtfulRows>,
    column_types: Vec<String>,
    sweep: String,
    sweep_file: Option<String>,
    sweep_sheet: String,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct UnusedArgs {
    program: ProgramChoice,
    args: Vec<(String, String)>,
    command: ToolCommand,
}

impl Draft {
    /// Changes to the kind of `empty`, with what the user has entered for that kind before.
    pub fn switch_input(&mut self, empty: InputDraft) {
        if is_same_kind(&self.input, &empty) {
            return;
        }

        let mut earlier = self.take_input();
        let is_sweep = empty == InputDraft::Parameters;
        let unused = self.take_unused(|input| is_same_kind(input, &empty));
        let mut next = unused.unwrap_or_else(|| UnusedInput {
            input: empty,
            ..UnusedInput::default()
        });
        // The copy of a job can have both data and parameters, which only this kind shows.
        if is_sweep && (!earlier.sweep.is_empty() || earlier.sweep_file.is_some()) {
            next.sweep = take(&mut earlier.sweep);
            next.sweep_file = earlier.sweep_file.take();
            next.sweep_sheet = take(&mut earlier.sweep_sheet);
        }

        self.unused.inputs.push(earlier);
        self.use_input(next);
    }

    /// Overwrites the input of the same kind, and keeps that of another kind.
    pub fn replace_input(&mut self, input: InputDraft) {
        self.switch_input(input.clone());
        self.use_input(UnusedInput {
            input,
            ..UnusedInput::default()
        });
    }

    /// Changes to the files, text or published data that the draft had last.
    pub fn switch_to_data(&mut self) {
        let earlier = self.take_input();
        self.unused.inputs.push(earlier);
        self.discard_input();
    }

    /// Like [`Self::switch_to_data`], but the present input is not kept.
    pub fn discard_input(&mut self) {
        let is_data = |input: &InputDraft| {
            !matches!(input, InputDraft::Range { .. } | InputDraft::Parameters)
        };
        let next = self.take_unused(is_data).unwrap_or_default();
        self.use_input(next);
    }

    /// What the draft has for the kind of `other`, whether or not that kind is chosen.
    pub fn input_like(&self, other: &InputDraft) -> Option<&InputDraft> {
        let unused = self.unused.inputs.iter().map(|unused| &unused.input);
        let mut all = unused.chain([&self.input]);
        all.find(|input| is_same_kind(input, other))
    }

    /// Changes to another program, with the args that the user has entered for it before. Those of
    /// an upload are not kept, because the next file of that name may take others.
    pub fn switch_program(&mut self, program: ProgramChoice) {
        let command = self.tool_command();
        // The files that `{}` has turned on go with the command line.
        self.output_files &= !command.has_braces();
        self.command = ToolCommand::default();
        self.plain_args.clear();

        let earlier = UnusedArgs {
            program: std::mem::replace(&mut self.program, program),
            args: take(&mut self.args),
            command,
        };
        let is_empty = earlier.args.is_empty() && earlier.command.line.is_empty();
        if !is_empty && matches!(earlier.program, ProgramChoice::Published(_)) {
            self.unused.args.push(earlier);
        }

        let is_wanted = |unused: &mut UnusedArgs| unused.program == self.program;
        if let Some(next) = self.unused.args.extract_if(.., is_wanted).next() {
            self.output_files |= next.command.has_braces();
            self.args = next.args;
            self.command = next.command;
        }
    }

    fn take_input(&mut self) -> UnusedInput {
        UnusedInput {
            input: take(&mut self.input),
            header_row: take(&mut self.header_row),
            doubtful_rows: self.doubtful_rows.take(),
            column_types: take(&mut self.column_types),
            sweep: take(&mut self.sweep),
            sweep_file: self.sweep_file.take(),
            sweep_sheet: take(&mut self.sweep_sheet),
        }
    }

    fn take_unused(&mut self, is_wanted: impl Fn(&InputDraft) -> bool) -> Option<UnusedInput> {
        let inputs = &mut self.unused.inputs;
        let at = inputs.iter().rposition(|unused| is_wanted(&unused.input))?;
        Some(inputs.remove(at))
    }

    fn use_input(&mut self, next: UnusedInput) {
        self.input = next.input;
        self.header_row = next.header_row;
        self.doubtful_rows = next.doubtful_rows;
        self.column_types = next.column_types;
        self.sweep = next.sweep;
        self.sweep_file = next.sweep_file;
        self.sweep_sheet = next.sweep_sheet;
    }
}

fn is_same_kind(one: &InputDraft, other: &InputDraft) -> bool {
    discriminant(one) == discriminant(other)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn table() -> Draft {
        Draft {
            input: InputDraft::Text {
                text: "Rain\nkg\n1.200\n".into(),
                split: "csv:1KiB".into(),
            },
            header_row: "2".into(),
            column_types: vec!["kg=number".into()],
            ..Draft::default()
        }
    }

    fn used(draft: &Draft) -> Draft {
        Draft {
            unused: UnusedEntries::default(),
            ..draft.clone()
        }
    }

    #[test]
    fn each_kind_of_input_comes_back_with_its_own_settings() {
        let mut draft = table();
        draft.switch_input(InputDraft::Parameters);
        draft.sweep.push_str("n=1..4");
        let sweep = used(&draft);

        draft.switch_input(InputDraft::default());
        assert_eq!(used(&draft), Draft::default());
        draft.switch_input(InputDraft::empty_text());
        assert_eq!(used(&draft), table());
        draft.switch_input(InputDraft::Parameters);
        assert_eq!(used(&draft), sweep);
        draft.switch_to_data();
        assert_eq!(used(&draft), table());
    }

    #[test]
    fn args_come_back_with_their_program_and_reach_no_other() {
        let program = |name: &str| ProgramChoice::Published(name.into());
        let mut draft = Draft::default();
        draft.switch_program(program("grep@1.0.0"));
        draft.args.push(("pattern".into(), "owl".into()));
        let grep = used(&draft);

        draft.switch_program(program("wordcount@1.0.0"));
        assert_eq!(draft.args, []);
        for _ in 0..2 {
            draft.switch_program(program("grep@1.0.0"));
            assert_eq!(draft, grep);
        }
    }
}
