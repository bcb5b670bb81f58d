//! How the draft follows the choice of a program, a function or an example, without losing what the
//! user has entered.

use super::Form;
use crate::submitter::function::{Example, FunctionLanguage, earlier};
use page_protocol::submit::{Draft, DraftNotice, InputDraft, ProgramChoice, ProgramFacts};
use std::rc::Rc;

impl Form {
    /// Whether the worker has loaded the draft's program, or has said why it cannot.
    pub(crate) fn knows_chosen_program(&self) -> bool {
        self.draft.program == ProgramChoice::None
            || self.program.is_some()
            || self.program_error.is_some()
    }

    /// Whether filling in the program's example would overwrite something that the user has typed.
    pub(crate) fn example_overwrites_entries(&self) -> bool {
        let Some(program) = &self.program else {
            return false;
        };

        let has_own_input = match self.draft.input_like(&program.example_input) {
            Some(input) if self.is_of_program(input) => false,
            Some(InputDraft::Text { text, .. }) => !text.is_empty() && !Example::has_input(text),
            Some(InputDraft::Range { end, .. }) => !end.is_empty(),
            _ => false,
        };
        let has_own_args = !self.draft.args.is_empty() && self.draft.args != program.example_args;
        has_own_input || has_own_args
    }

    pub(super) fn fill_in_example(&mut self) {
        let Some(program) = self.program.clone() else {
            return;
        };

        self.draft.replace_input(program.example_input.clone());
        self.draft.args.clone_from(&program.example_args);
        self.input_from = None;
        self.notice
            .take_if(|notice| *notice == DraftNotice::ExampleLeftOut);
        self.draft_changed();
    }

    /// Chooses a published program, with its example unless the draft has the user's own data.
    pub(super) fn try_program(&mut self, name: String) {
        let choice = ProgramChoice::Published(name.clone());
        if choice.runs_functions() {
            self.write_function(name);
        } else {
            self.choose_program(choice);
            self.awaits_example = true;
        }
    }

    pub(super) fn choose_program(&mut self, choice: ProgramChoice) {
        // What came from the old program would be wrong for the new one.
        if choice != self.draft.program {
            if self.is_of_program(&self.draft.input) {
                self.draft.discard_input();
            }
            if let Some(program) = &self.program
                && self.draft.args == program.example_args
            {
                self.draft.args.clear();
            }
            Example::remove_input(&mut self.draft);
        }

        self.replace_program(choice);
    }

    fn replace_program(&mut self, choice: ProgramChoice) {
        self.draft.switch_program(choice);
        self.program_choices += 1;
        self.program = None;
        self.program_error = None;
        self.awaits_example = false;
        self.notice
            .take_if(|notice| *notice == DraftNotice::ExampleLeftOut);
        self.draft_changed();
    }

    /// Chooses a program that runs functions. Begins with an example, unless the user has written a
    /// function in its language.
    pub(super) fn write_function(&mut self, name: String) {
        let before = FunctionLanguage::of(&self.draft);
        if self.draft.own_function().is_some() {
            // Only the language or the packages change, so the input stays.
            self.replace_program(ProgramChoice::Published(name));
        } else {
            self.choose_program(ProgramChoice::Published(name));
        }

        let language = FunctionLanguage::of(&self.draft);
        if language != before || self.draft.function.trim().is_empty() {
            let example = Example::of(&self.draft.function).unwrap_or(Example::Days);
            self.guessed_language = None;
            earlier::keep(&mut self.draft, before);
            let typed = earlier::take(&mut self.draft, language);
            self.draft.function = typed.unwrap_or_else(|| example.function(language).to_owned());
        }
        self.use_example_input();
    }

    /// A paste that leaves the code looking as before does not undo the user's choice of a language.
    pub(super) fn paste(&mut self, code: String) {
        let before = FunctionLanguage::of_code(&self.draft.function);
        let found = FunctionLanguage::of_code(&code).filter(|found| Some(*found) != before);
        let chosen = FunctionLanguage::of(&self.draft);
        self.edit(Draft {
            function: code,
            ..self.draft.clone()
        });

        if let Some(language) = found.filter(|found| *found != chosen) {
            self.set_language(language);
            self.guessed_language =
                (FunctionLanguage::of(&self.draft) == language).then_some(language);
        }
    }

    /// Keeps the code. Changes nothing if the server does not have the language.
    pub(super) fn set_language(&mut self, language: FunctionLanguage) {
        if let Some(program) = self.newest(language.program()) {
            self.replace_program(ProgramChoice::Published(program.name.clone()));
            self.guessed_language = None;
        }
    }

    pub(super) fn choose_example(&mut self, example: Option<Example>) {
        let language = FunctionLanguage::of(&self.draft);
        if let Some(example) = example {
            earlier::keep(&mut self.draft, language);
            example
                .function(language)
                .clone_into(&mut self.draft.function);
        } else {
            earlier::go_back(&mut self.draft, language);
        }

        self.guessed_language = None;
        self.use_example_input();
        self.draft_changed();
    }

    /// Lets an example run at once: it gets its own data, unless the user has chosen some.
    fn use_example_input(&mut self) {
        let has_files = self.has_files();
        Example::fit_to_input(&mut self.draft, has_files);
    }

    /// Whether an input is the program's example, or the whole range that its args define.
    fn is_of_program(&self, input: &InputDraft) -> bool {
        let Some(program) = &self.program else {
            return false;
        };

        let whole = program.whole_range_end(&self.draft.args);
        let is_whole = matches!(
            (input, whole),
            (InputDraft::Range { end, .. }, Some(whole)) if *end == whole.to_string()
        );
        is_whole || *input == program.example_input
    }

    /// Keeps a whole range whole when the args change.
    pub(super) fn fit_range(&self, draft: &mut Draft) {
        let (Some(program), InputDraft::Range { start, end, .. }) =
            (&self.program, &mut draft.input)
        else {
            return;
        };
        let before = program.whole_range_end(&self.draft.args);
        let now = program.whole_range_end(&draft.args);
        let was_whole = before.is_some_and(|before| *end == before.to_string());
        if before != now && (was_whole || end.is_empty()) {
            *end = now.map_or_default(|now| now.to_string());
            if start.is_empty() {
                "0".clone_into(start);
            }
        }
    }

    pub(super) fn set_program(&mut self, program: ProgramFacts) {
        let before = self.program.as_ref().map(|before| before.module_sha256);
        if before != Some(program.module_sha256) {
            self.fit_input(&program);
        }
        self.program = Some(Rc::new(program));
        self.program_error = None;

        if std::mem::take(&mut self.awaits_example) {
            let uses_files =
                self.has_files() && matches!(self.draft.input, InputDraft::Files { .. });
            if uses_files || self.example_overwrites_entries() {
                self.notice = Some(DraftNotice::ExampleLeftOut);
            } else {
                self.fill_in_example();
            }
        }
        self.draft_changed();
    }

    /// Changes to a kind of input that the program takes.
    fn fit_input(&mut self, program: &ProgramFacts) {
        let is_untouched = !self.has_files() && self.draft.input == InputDraft::default();
        let wants_range = (is_untouched && program.default_split.is_none())
            || matches!(&self.draft.input, InputDraft::Range { start, end, .. } if start.is_empty() && end.is_empty());
        if wants_range || !input_fits(&self.draft, program) {
            if program.takes_range() {
                self.draft.switch_input(InputDraft::empty_range());
                if let Some(end) = program.whole_range_end(&self.draft.args) {
                    self.draft.input = InputDraft::Range {
                        start: "0".to_owned(),
                        end: end.to_string(),
                        chunk: String::new(),
                    };
                }
            } else {
                self.draft.switch_to_data();
            }
        }

        if let InputDraft::Files { split } | InputDraft::Text { split, .. } = &mut self.draft.input
            && !program.splits.iter().any(|kind| split.starts_with(kind))
        {
            split.clear();
        }
    }
}

/// Whether the program gives an answer for each point of a sweep.
pub(crate) fn takes_sweep(draft: &Draft, program: &ProgramFacts) -> bool {
    draft.own_function().is_some() || program.reduce == "none"
}

fn input_fits(draft: &Draft, program: &ProgramFacts) -> bool {
    match draft.input {
        InputDraft::Parameters => takes_sweep(draft, program),
        InputDraft::Files { .. } | InputDraft::Text { .. } => program.takes_data(),
        InputDraft::Range { .. } => program.takes_range(),
        // The user has come for this data. Another program can be chosen.
        InputDraft::Source { .. } => true,
    }
}
