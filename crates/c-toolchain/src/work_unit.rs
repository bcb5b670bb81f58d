//! `--work-unit`: the file name under which a tool with fixed names gets each task's input.
//!
//! The linker adds `runtime/work_unit.c`, and records the name in a custom section. The section
//! reveals a program that a build has not linked again since the option changed.

use super::debug_info;
use anyhow::Result;
use shared::guest::crash::FunctionNames;
use shared::guest::custom_sections::{WORK_UNIT_SECTION, with_custom_section};
use terminal::failure::usage;

/// Passes the name through a tool's own build to the linker.
pub(crate) const VARIABLE: &str = "MANYHANDS_WORK_UNIT";
/// The limit of a task's file system.
const MAX_NAME_BYTES: usize = 255;
const ADVICE_FOR_BOINC: &str = "warning: this BOINC application was built without --work-unit. \
    If it opens fixed file names, it will not find its input, and its results will be lost.";

/// Checks the value of the option.
pub fn parse(name: &str) -> Result<String, &'static str> {
    let is_refused = |letter: char| matches!(letter, '/' | '\\') || letter.is_control();
    if matches!(name, "" | "." | "..") || name.contains(is_refused) || name.len() > MAX_NAME_BYTES {
        return Err("give the name of a file, without a folder, such as workunit.txt");
    }
    Ok(name.to_owned())
}

/// Checks that a module was linked for this work unit, or for none. May return a warning.
pub fn check(module: &[u8], wanted: Option<&str>) -> Result<Option<&'static str>> {
    let sections = debug_info::take_sections(module, WORK_UNIT_SECTION);
    let linked = sections.and_then(|(_, names)| names.first().copied());
    if linked != wanted.map(str::as_bytes) {
        let how = match linked {
            Some(name) => format!("with --work-unit {}", String::from_utf8_lossy(name)),
            None => "without --work-unit".to_owned(),
        };
        return Err(usage(format!(
            "an earlier build has linked the program {how}. Delete the program, so that the build \
             links it again"
        )));
    }
    let names = FunctionNames::read(module);
    let is_of_boinc = names.all().any(|name| name == "boinc_resolve_filename");
    Ok((is_of_boinc && wanted.is_none()).then_some(ADVICE_FOR_BOINC))
}

pub(crate) fn record(module: Vec<u8>, name: Option<&str>) -> Vec<u8> {
    match name {
        Some(name) => with_custom_section(module, WORK_UNIT_SECTION, name.as_bytes()),
        None => module,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_plain_file_name_is_accepted() {
        for name in ["in", "out", "work unit.txt", "众\"%s"] {
            assert_eq!(parse(name).as_deref(), Ok(name));
        }
        for name in ["", "..", "data/in", "a\\b", "a\n", &"a".repeat(256)] {
            assert!(parse(name).is_err(), "{name}");
        }
    }

    #[test]
    fn a_program_that_was_linked_with_another_option_is_refused() {
        let options = [None, Some("in"), Some("input")];
        for linked in options {
            let module = record(wat::parse_str("(module)").unwrap(), linked);
            for wanted in options {
                assert_eq!(check(&module, wanted).is_ok(), linked == wanted);
            }
        }
    }

    #[test]
    fn a_boinc_application_without_a_work_unit_gets_a_warning() {
        let module = wat::parse_str("(module (func $boinc_resolve_filename))").unwrap();
        assert_eq!(check(&module, None).unwrap(), Some(ADVICE_FOR_BOINC));
        let module = record(module, Some("in"));
        assert_eq!(check(&module, Some("in")).unwrap(), None);
    }
}
