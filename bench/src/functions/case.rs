//! Runs of programs, with the highest limits.

use super::Language;
use ::tests::guest_case::Case;
use shared::job::{BASE_MEMORY_PAGES, MAX_FUEL};
use std::path::Path;
use std::{fs, iter};

/// A program without arguments and input.
pub(super) fn program(path: &Path) -> Case {
    let name = path.display().to_string();
    let module = fs::read(path).unwrap_or_else(|error| panic!("{name}: {error}"));
    let mut program = Case::new(name, &module);
    program.fuel = MAX_FUEL;
    program.memory_pages = BASE_MEMORY_PAGES;
    program
}

pub(super) fn with_args(program: &Case, args: &[&str]) -> Case {
    let words = iter::once("program").chain(args.iter().copied());
    Case {
        argv: words.map(|arg| arg.as_bytes().to_vec()).collect(),
        ..program.clone()
    }
}

/// The script of a language, without input. `module` is the program that runs the language.
pub(super) fn script(language: &Language, module: &Path) -> Case {
    Case {
        common: Some(language.script.into()),
        ..with_args(&program(module), &["map", "code="])
    }
}
