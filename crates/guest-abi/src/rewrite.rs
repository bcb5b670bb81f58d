//! Rewriter: makes a program deterministic and metered, so that every engine gives the same output
//! and uses the same fuel (GUEST.md section 3). The program's own code keeps its indices. It cannot
//! reach what is added, because it was validated before.

mod by_loop;
mod by_path;
mod canonical;
mod code;
mod files;
mod floats;
mod injected;
mod lowering;
mod optimiser;
mod reading;
mod runnable;
mod sections;
mod side;
mod vectors;

#[cfg(test)]
#[cfg(not(target_family = "wasm"))]
mod tests;

pub use injected::{
    FLAG_GROW_REFUSED, FLAG_HOST_REFUSED, FLAG_NOTHING, FLAG_OUT_OF_FUEL, InjectedNames,
};
pub use optimiser::{OPTIMISER, optimise};
pub use runnable::{RunnableModule, RunnableModuleError, SharedExports};
pub use side::{MAX_RUN_WORK, SHARED_MODULE, SideModule, SideNeeds, meter_side_module};

use crate::module_check::{
    Bounds, FEATURES, Loading, MAX_REWRITTEN_BYTES, ModuleFacts, ModuleRefusal, SMALL_MODULE_BYTES,
    check, check_rewritten, check_upload,
};
use crate::wasi::WasiFunction;
use sections::Sections;
use wasm_encoder::{CodeSection, Function, reencode};
use wasmparser::Validator;

/// Newest version of the rewriter and its cost table. Each Prog entry names the version it was made
/// with. What a version makes of a module never changes, because publishers have signed it.
pub const REWRITER: u16 = 4;
/// Engines refuse larger functions (`limits.rs` of wasmparser).
const MAX_FUNCTION_BYTES: usize = 7_654_321;
/// Oldest version of the rewriter.
pub const FIRST_REWRITER: u16 = 1;
/// First version that adds [`files`] to programs.
const WITH_FILES: u16 = 2;
/// First version that charges [`by_path`] instead of [`by_loop`].
const BY_PATH: u16 = 2;
/// First version that follows [`vectors`] through locals.
const FOLLOWS_VECTORS: u16 = 3;
/// First version whose programs can run in jobs with files: see [`RunnableModule::files_switch`].
pub const WITH_FILE_SYSTEM: u16 = 3;
/// First version that takes modules of more than 16 MiB or that need lowering, and allows more than
/// 1 GiB of memory.
pub const WITH_HIGH_LIMITS: u16 = 3;
/// First version whose programs can load [`side`] modules. Of all others it makes what version 3
/// makes.
const WITH_SIDE_MODULES: u16 = 4;

/// Whether programs made by this version answer `function` themselves, because the host does not
/// support it.
pub fn is_answered_by_program(version: u16, function: WasiFunction) -> bool {
    let answered = [WasiFunction::FdReaddir, WasiFunction::FdRenumber];
    version >= WITH_FILES && answered.contains(&function)
}

/// A program as volunteers run it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RewrittenModule {
    pub module: Vec<u8>,
    /// About the original module.
    pub facts: ModuleFacts,
    pub changes: Changes,
}

/// Statistics of a rewritten program, for display.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Changes {
    /// Loops that are charged fuel at each iteration.
    pub loops: u64,
    /// Functions that are charged to the stack budget.
    pub frames: u64,
    /// `memory.grow` instructions. They obey the job's memory limit.
    pub grows: u64,
    /// Places where NaNs are made canonical.
    pub canonical: u64,
    /// Size of the removed custom sections, such as names and debug information.
    pub dropped_bytes: u64,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RewriteError {
    #[error(transparent)]
    Refused(#[from] ModuleRefusal),
    #[error(
        "made deterministic and metered the module has {found} bytes, at most {limit} are allowed"
    )]
    TooLarge { found: usize, limit: usize },
    #[error("made deterministic and metered, {0}")]
    Outgrown(ModuleRefusal),
    #[error(
        "made deterministic and metered a function has {found} bytes, at most {MAX_FUNCTION_BYTES} are allowed"
    )]
    FunctionTooLarge { found: usize },
    #[error(
        "it has {what} (at offset {offset:#x}): an exception may carry nothing or one i32, as in C, C++ and Rust, \
         and only blocks, locals and globals may hold an exnref"
    )]
    NotLowered { what: &'static str, offset: u64 },
    #[error(
        "there is no version {0} of the rewriter here: {FIRST_REWRITER} to {REWRITER} are known"
    )]
    UnknownVersion(u16),
    #[error("it would take too long to compile: {0}")]
    TooMuchWork(&'static str),
    /// The original or the rewritten module is not valid.
    #[error("the module cannot be rewritten: {0}")]
    Invalid(String),
}

impl From<wasmparser::Error> for RewriteError {
    fn from(error: wasmparser::Error) -> Self {
        Self::Invalid(error.to_string())
    }
}

impl From<reencode::Error> for RewriteError {
    fn from(error: reencode::Error) -> Self {
        Self::Invalid(error.to_string())
    }
}

/// Checks a module and rewrites it with the newest version. The same module always gives the same
/// bytes.
pub fn rewrite(module: &[u8]) -> Result<RewrittenModule, RewriteError> {
    rewrite_by(REWRITER, module)
}

/// Checks a module and rewrites it with this version of the rewriter.
pub fn rewrite_by(version: u16, module: &[u8]) -> Result<RewrittenModule, RewriteError> {
    if !(FIRST_REWRITER..=REWRITER).contains(&version) {
        return Err(RewriteError::UnknownVersion(version));
    }
    let (facts, limit) = if version >= WITH_SIDE_MODULES {
        (
            check_upload(module, Loading::Imported)?,
            MAX_REWRITTEN_BYTES,
        )
    } else if version >= WITH_HIGH_LIMITS {
        (check_upload(module, Loading::Refused)?, MAX_REWRITTEN_BYTES)
    } else {
        (check(module, Bounds::SMALL_UPLOAD)?, SMALL_MODULE_BYTES)
    };
    let names = InjectedNames::unused(&facts, version >= WITH_FILE_SYSTEM);
    let sections = if facts.needs_lowering() {
        let lowered = ModuleFacts {
            functions: facts.functions + lowering::FUNCTIONS,
            ..facts.clone()
        };
        Sections::new(&lowered, version).read(&lowering::lower(module)?)?
    } else {
        Sections::new(&facts, version).read(module)?
    };
    let changes = sections.changes;
    let rewritten = sections.finish(&facts, &names);
    let found = rewritten.len();
    if found > limit {
        return Err(RewriteError::TooLarge { found, limit });
    }
    if version >= WITH_HIGH_LIMITS {
        check_rewritten(&rewritten).map_err(RewriteError::Outgrown)?;
    } else {
        Validator::new_with_features(FEATURES).validate_all(&rewritten)?;
    }
    Ok(RewrittenModule {
        module: rewritten,
        facts,
        changes,
    })
}

/// Adds a function, unless it or the code so far is too large. Code can grow thirtyfold, so this
/// cannot wait until the module is complete.
fn add_function(code: &mut CodeSection, function: &Function) -> Result<(), RewriteError> {
    let found = function.byte_len();
    if found > MAX_FUNCTION_BYTES {
        return Err(RewriteError::FunctionTooLarge { found });
    }
    let (found, limit) = (code.byte_len() + found, MAX_REWRITTEN_BYTES);
    if found > limit {
        return Err(RewriteError::TooLarge { found, limit });
    }
    code.function(function);
    Ok(())
}
