//! Checks rewritten modules before they run. Runners get them from the coordinator and do not trust
//! it.

use super::injected::InjectedNames;
use crate::module_check::{ModuleRefusal, check_rewritten};

/// What a runner must know of a rewritten module.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct RunnableModule {
    /// Memory at the start.
    pub initial_pages: u64,
    /// Names of the counters. These are the module's last three exports, whatever the program
    /// itself exports.
    pub names: InjectedNames,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RunnableModuleError {
    #[error(transparent)]
    Refused(#[from] ModuleRefusal),
    #[error(
        "the module is not rewritten: its last exports are not the counters of a program; publish it again"
    )]
    NotRewritten,
}

impl RunnableModule {
    /// Checks a module and finds its counters. Their types are not checked here: setting a counter
    /// of the wrong type ends the run.
    pub fn read(module: &[u8]) -> Result<Self, RunnableModuleError> {
        let facts = check_rewritten(module)?;
        let names = InjectedNames::find(&facts.exports).ok_or(RunnableModuleError::NotRewritten)?;
        Ok(Self {
            initial_pages: facts.memory_pages,
            names,
        })
    }

    /// Name of an exported i32 global, which hosts set to 1 before a run with files. The program
    /// then passes its calls about files to the host unchanged. Every program since version
    /// [`super::WITH_FILE_SYSTEM`] has it.
    pub fn files_switch(&self) -> Option<&str> {
        self.names.files_switch.as_deref()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rewrite::rewrite;

    fn module(exports: &str) -> Vec<u8> {
        let text =
            format!(r#"(module (memory (export "memory") 3) (func (export "_start")) {exports})"#);
        wat::parse_str(text).expect("the test's own module is valid")
    }

    #[test]
    fn the_counters_are_found_whatever_the_program_exports() {
        let guess = r#"(global (export "manyhands_fuel") i64 (i64.const 1))
            (global (export "manyhands_fuel__") i64 (i64.const 1))
            (func (export "manyhands_flag"))"#;
        for (exports, fuel, flag) in [
            ("", "manyhands_fuel", "manyhands_flag"),
            (guess, "manyhands_fuel_", "manyhands_flag_"),
        ] {
            let rewritten = rewrite(&module(exports)).expect("it may be a program");
            let runnable = RunnableModule::read(&rewritten.module).expect("it can be run");
            assert_eq!(runnable.initial_pages, 3);
            assert_eq!(runnable.names.fuel, fuel);
            assert_eq!(runnable.names.cap, "manyhands_cap");
            assert_eq!(runnable.names.flag, flag);
            assert_eq!(runnable.files_switch(), Some("manyhands_files"));
        }
    }

    #[test]
    fn a_module_that_was_not_rewritten_is_not_run() {
        let error = RunnableModule::read(&module("")).unwrap_err();
        assert_eq!(error, RunnableModuleError::NotRewritten);
        let error = RunnableModule::read(b"hello").unwrap_err();
        assert!(matches!(error, RunnableModuleError::Refused(_)));
    }
}
