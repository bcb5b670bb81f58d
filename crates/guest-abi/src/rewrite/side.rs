//! Meters a side module: code that a program loads while it runs (GUEST.md section 3, item 10).
//!
//! Its functions are rewritten like those of a program, and count with the program's counters,
//! which the metered module imports. The original cannot reach them, because it has no globals.
//!
//! Volunteers must agree on the fuel and on every refusal. So nothing here may change: other limits
//! or another metering need a new version of the rewriter.

mod work;

pub use work::MAX_RUN_WORK;
pub(super) use work::Work;

use super::injected::mutable;
use super::sections::Sections;
use super::{RewriteError, WITH_SIDE_MODULES};
use crate::module_check::{ModuleRefusal, check_side_module};
use wasm_encoder::{EntityType, ImportSection, MemoryType, RefType, TableType, ValType};

/// Module and names of a metered side module's imports, in their order.
pub const SHARED_MODULE: &str = "program";
pub(super) const SHARED_NAMES: [&str; 6] = ["memory", "table", "fuel", "stack", "cap", "flag"];

/// A side module as engines run it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SideModule {
    pub module: Vec<u8>,
    pub needs: SideNeeds,
}

/// What a side module needs from the run that loads it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SideNeeds {
    pub table_elements: u64,
    /// See [`MAX_RUN_WORK`].
    pub work: u64,
}

/// Checks and meters a side module. The same module always gives the same bytes. The error is for
/// the task's log.
pub fn meter_side_module(module: &[u8]) -> Result<SideModule, String> {
    meter(module).map_err(|error| error.to_string())
}

fn meter(module: &[u8]) -> Result<SideModule, RewriteError> {
    let facts = check_side_module(module)?;
    let mut work = Work::default();
    work.add_segment_items(facts.segment_items)?;

    let mut sections = Sections::new(&facts.module, WITH_SIDE_MODULES);
    sections.work = Some(work);
    let sections = sections.read(module)?;
    if sections.changes.grows > 0 {
        let why = "it uses memory.grow, which only the program may";
        return Err(ModuleRefusal::Side(why).into());
    }

    let needs = SideNeeds {
        table_elements: facts.table_elements,
        work: sections.work.as_ref().map_or(0, |work| work.0),
    };
    Ok(SideModule {
        module: sections.finish_side_module(&imports(facts.table_elements)),
        needs,
    })
}

/// The globals come in the order of [`super::injected::Globals`].
fn imports(table_elements: u64) -> ImportSection {
    let memory = MemoryType {
        minimum: 0,
        maximum: None,
        memory64: false,
        shared: false,
        page_size_log2: None,
    };
    let table = TableType {
        element_type: RefType::FUNCREF,
        table64: false,
        minimum: table_elements,
        maximum: None,
        shared: false,
    };
    let [wide, narrow] = [ValType::I64, ValType::I32].map(|ty| EntityType::Global(mutable(ty)));
    let types = [memory.into(), table.into(), wide, wide, narrow, narrow];

    let mut imports = ImportSection::new();
    for (name, ty) in SHARED_NAMES.into_iter().zip(types) {
        imports.import(SHARED_MODULE, name, ty);
    }
    imports
}
