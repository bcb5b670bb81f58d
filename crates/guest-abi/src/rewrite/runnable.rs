//! Checks rewritten modules before they run. Runners get them from the coordinator and do not trust
//! it.

use super::injected::InjectedNames;
use super::side::SHARED_NAMES;
use crate::module_check::{ModuleRefusal, check_rewritten};
use crate::wasi::allows_loading;
use std::collections::BTreeMap;

/// See [`RunnableModule::shared_exports`].
pub type SharedExports = BTreeMap<&'static str, String>;

/// What a runner must know of a rewritten module.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct RunnableModule {
    /// Memory at the start.
    pub initial_pages: u64,
    /// Names of the counters. These are the module's last three exports, whatever the program
    /// itself exports.
    pub names: InjectedNames,
    /// Number of elements in the table that side modules share. `None` unless it can load them.
    pub side_table: Option<u64>,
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
        let names = InjectedNames::find(&facts).ok_or(RunnableModuleError::NotRewritten)?;
        Ok(Self {
            initial_pages: facts.memory_pages,
            names,
            side_table: facts.first_table_elements.filter(|_| facts.can_load_code),
        })
    }

    /// Name of an exported i32 global, which hosts set to 1 before a run with files. The program
    /// then passes its calls about files to the host unchanged. Every program since version
    /// [`super::WITH_FILE_SYSTEM`] has it.
    pub fn files_switch(&self) -> Option<&str> {
        self.names.files_switch.as_deref()
    }

    /// Whether a run with these arguments may load side modules.
    pub fn loads_code(&self, argv: &[Vec<u8>]) -> bool {
        self.side_table.is_some() && allows_loading(argv)
    }

    /// The names of a metered side module's imports, each with that of the export to give it. Empty
    /// unless the program can load side modules.
    pub fn shared_exports(&self) -> SharedExports {
        let names = &self.names;
        let Some(shared) = &names.shared else {
            return SharedExports::new();
        };
        let exports = [
            "memory",
            &shared.table,
            &names.fuel,
            &shared.stack,
            &names.cap,
            &names.flag,
        ];
        SHARED_NAMES
            .into_iter()
            .zip(exports.map(str::to_owned))
            .collect()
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
