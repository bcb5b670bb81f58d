//! Module validation: the whitelist and the limits for programs (GUEST.md section 2). Everything
//! that is not on the list is refused, so that a program means the same in every engine. A refusal
//! says what is wrong, at which offset, and what to do about it.

mod features;
mod functions;
mod imports;
mod refusal;
mod side;

#[cfg(test)]
mod tests;

pub(crate) use features::is_vector;
pub(crate) use imports::LOAD_MODULE;
pub use refusal::ModuleRefusal;
pub(crate) use side::check_side_module;

use crate::wasi::WasiFunction;
use functions::FunctionChecks;
use std::ops::Range;
use wasmparser::types::TypesRef;
use wasmparser::{
    Encoding, ExportSectionReader, ExternalKind, Parser, Payload, Validator, WasmFeatures,
};

/// Maximum size of a module as it is uploaded, bytes.
pub const MAX_MODULE_BYTES: usize = 128 << 20;
/// Maximum size of a rewritten module, bytes.
pub const MAX_REWRITTEN_BYTES: usize = 2 * MAX_MODULE_BYTES;
/// Maximum size of a module, uploaded or rewritten, for versions 1 and 2 of the rewriter and for the
/// volunteers of 0.1.0 and 0.2.0, bytes.
pub const SMALL_MODULE_BYTES: usize = 16 << 20;
/// Maximum number of functions, imported ones included.
pub const MAX_FUNCTIONS: u32 = 100_000;
/// Maximum number of locals in a function, without parameters.
pub const MAX_LOCALS: u64 = 5_000;
/// Maximum number of targets of a `br_table`.
pub const MAX_BR_TABLE_TARGETS: u32 = 65_520;
/// Maximum number of elements in all tables together.
pub const MAX_TABLE_ELEMENTS: u64 = 1_000_000;
/// Maximum memory of a program, pages: 2 GiB.
pub const MAX_MODULE_PAGES: u64 = 32_768;
/// The same for versions 1 and 2 of the rewriter: 1 GiB.
pub const SMALL_MODULE_PAGES: u64 = 16_384;
/// Name of the custom section that may hold the program manifest.
pub const MANIFEST_SECTION: &str = "manyhands";
/// Name of the empty custom section that marks a rewritten program which can load side modules. A
/// program cannot add the mark itself, because every version of the rewriter drops such a section.
pub(crate) const LOADER_SECTION: &str = "manyhands.load";

/// WebAssembly features that a rewritten program may use.
pub(crate) const FEATURES: WasmFeatures = WasmFeatures::MUTABLE_GLOBAL
    .union(WasmFeatures::SIGN_EXTENSION)
    .union(WasmFeatures::SATURATING_FLOAT_TO_INT)
    .union(WasmFeatures::BULK_MEMORY)
    .union(WasmFeatures::MULTI_VALUE)
    .union(WasmFeatures::REFERENCE_TYPES)
    .union(WasmFeatures::SIMD)
    .union(WasmFeatures::FLOATS);
/// Those that an upload may use: also the [`LOWERED`] ones.
pub(crate) const UPLOAD_FEATURES: WasmFeatures = FEATURES.union(LOWERED[0].0).union(LOWERED[1].0);
/// Features that the rewriter lowers, with their names. A shared memory is refused.
const LOWERED: [(WasmFeatures, &str); 2] = [
    (WasmFeatures::EXCEPTIONS, "exception-handling"),
    (WasmFeatures::THREADS, "atomics"),
];

/// What is known of an accepted module, for display and for running it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ModuleFacts {
    pub size_bytes: usize,
    /// Number of functions that it defines.
    pub functions: u32,
    /// Size of their code.
    pub code_bytes: u64,
    /// The WASI functions that it imports, in the order of its imports. `sock_send` stands for
    /// `manyhands.load` if it can load code.
    pub imports: Vec<WasiFunction>,
    /// Whether it can load side modules.
    pub can_load_code: bool,
    /// Names of the features that it uses beyond the first version of WebAssembly.
    pub features: Vec<&'static str>,
    /// Memory at the start.
    pub memory_pages: u64,
    /// The maximum that it declares itself, if any.
    pub memory_max_pages: Option<u64>,
    /// Number of elements in all tables at the start.
    pub table_elements: u64,
    /// Number of elements in its first table, if it has one.
    pub first_table_elements: Option<u64>,
    /// Names of its exports, in their order.
    pub exports: Vec<String>,
    /// Position of the program manifest in the module, if it has one.
    pub manifest: Option<Range<usize>>,
}

impl ModuleFacts {
    /// Whether `import` stands for `manyhands.load`.
    pub fn is_load(&self, import: WasiFunction) -> bool {
        self.can_load_code && import == WasiFunction::SockSend
    }

    /// Names of the functions that it imports, for display.
    pub fn import_names(&self) -> Vec<String> {
        let name = |import: &WasiFunction| {
            if self.is_load(*import) {
                format!("{LOAD_MODULE}.{}", imports::LOAD)
            } else {
                import.name().to_owned()
            }
        };
        self.imports.iter().map(name).collect()
    }

    pub(crate) fn needs_lowering(&self) -> bool {
        LOWERED.iter().any(|(_, name)| self.features.contains(name))
    }
}

/// Whether the volunteers of 0.1.0 and 0.2.0 accept a rewritten module of this size. The size
/// decides it, because the rewriter makes no small module that breaks another of their limits.
pub const fn runs_on_every_release(rewritten_bytes: u64) -> bool {
    rewritten_bytes <= SMALL_MODULE_BYTES as u64
}

/// Checks an uploaded module.
pub fn check_module(bytes: &[u8]) -> Result<ModuleFacts, ModuleRefusal> {
    check_upload(bytes, Loading::Imported)
}

/// Checks an upload to version 3 of the rewriter or a later one.
pub(crate) fn check_upload(bytes: &[u8], loading: Loading) -> Result<ModuleFacts, ModuleRefusal> {
    let mut bounds = Bounds::upload(bytes.len(), loading);
    let mut lowered = Vec::new();
    // A feature is allowed once the validator has missed it. That finds every use, also in a type.
    loop {
        match check(bytes, bounds) {
            Err(ModuleRefusal::NeedsLowering { feature, name, .. })
                if !bounds.features.contains(feature) =>
            {
                bounds.features |= feature;
                lowered.push(name);
            }
            checked => {
                let mut facts = checked?;
                facts.features.append(&mut lowered);
                facts.features.sort_unstable();
                return Ok(facts);
            }
        }
    }
}

/// Checks a module that should come from the rewriter.
pub(crate) fn check_rewritten(bytes: &[u8]) -> Result<ModuleFacts, ModuleRefusal> {
    check(bytes, Bounds::rewritten(bytes.len()))
}

pub(crate) fn check(bytes: &[u8], bounds: Bounds) -> Result<ModuleFacts, ModuleRefusal> {
    if bytes.len() > bounds.bytes {
        return Err(ModuleRefusal::limit(
            "the module's bytes",
            bytes.len() as u64,
            bounds.bytes as u64,
            0,
        ));
    }
    if !bytes.starts_with(b"\0asm") {
        return Err(ModuleRefusal::NotWasm);
    }
    Check::new(bytes, bounds).run(bytes)
}

/// State of a check while it reads the sections of a module.
struct Check {
    bounds: Bounds,
    validator: Validator,
    functions: FunctionChecks,
    imports: Vec<imports::Import>,
    exports: Exports,
    facts: ModuleFacts,
}

impl Check {
    fn new(bytes: &[u8], bounds: Bounds) -> Self {
        Self {
            bounds,
            validator: Validator::new_with_features(bounds.features),
            functions: FunctionChecks::new(bounds),
            imports: Vec::new(),
            exports: Exports::default(),
            facts: ModuleFacts {
                size_bytes: bytes.len(),
                ..ModuleFacts::default()
            },
        }
    }

    fn run(mut self, bytes: &[u8]) -> Result<ModuleFacts, ModuleRefusal> {
        let mut parser = Parser::new(0);
        parser.set_features(self.bounds.features);
        for payload in parser.parse_all(bytes) {
            if let Some(facts) = self.payload(&payload?)? {
                return Ok(facts);
            }
        }
        Err(ModuleRefusal::NotWasm)
    }

    /// Checks one part of the module. The last part returns the facts.
    fn payload(&mut self, payload: &Payload<'_>) -> Result<Option<ModuleFacts>, ModuleRefusal> {
        match payload {
            Payload::Version { encoding, .. } if *encoding != Encoding::Module => {
                return Err(ModuleRefusal::Component);
            }
            // Must come before the validator, which accepts start functions.
            Payload::StartSection { range, .. } => {
                return Err(ModuleRefusal::StartFunction {
                    offset: range.start,
                });
            }
            Payload::CustomSection(section) if section.name() == MANIFEST_SECTION => {
                let start = usize::try_from(section.data_offset()).unwrap_or(usize::MAX);
                let end = start.saturating_add(section.data().len());
                self.facts.manifest = Some(start..end);
            }
            Payload::CustomSection(section) if section.name() == LOADER_SECTION => {
                self.facts.can_load_code |= self.bounds.loading == Loading::Marked;
            }
            Payload::TypeSection(reader) => self.functions.note_types(reader)?,
            Payload::ImportSection(reader) => {
                self.imports = imports::read(reader, self.bounds.loading)?;
                self.facts.can_load_code |= self.imports.iter().any(|import| import.is_load);
                let count = self.imports.len() as u64;
                self.check_function_count(count, reader.range().start)?;
            }
            Payload::FunctionSection(reader) => {
                self.facts.functions = reader.count();
                let count = u64::from(reader.count()) + self.imports.len() as u64;
                self.check_function_count(count, reader.range().start)?;
            }
            Payload::TableSection(reader) => self.tables(reader)?,
            Payload::MemorySection(reader) => self.memories(reader)?,
            Payload::ExportSection(reader) => self.exports = Exports::read(reader)?,
            Payload::CodeSectionStart {
                unchecked_range: range,
                ..
            } => {
                self.facts.code_bytes = range.end.saturating_sub(range.start);
                self.functions
                    .check_width(self.facts.code_bytes, range.start)?;
            }
            _ => {}
        }
        match self.validator.payload(payload)? {
            wasmparser::ValidPayload::Func(function, body) => {
                self.functions.check(function, &body)?;
            }
            wasmparser::ValidPayload::End(types) => {
                self.facts.imports = imports::check_types(&self.imports, types.as_ref())?;
                self.exports.check(types.as_ref())?;
                if self.facts.can_load_code && self.facts.first_table_elements.is_none() {
                    return Err(ModuleRefusal::Loader("it has no table for their functions"));
                }
                self.facts.exports = std::mem::take(&mut self.exports.names);
                self.facts.features = self.functions.features.names();
                return Ok(Some(self.facts.clone()));
            }
            _ => {}
        }
        Ok(None)
    }

    fn tables(&mut self, reader: &wasmparser::TableSectionReader<'_>) -> Result<(), ModuleRefusal> {
        for table in reader.clone().into_iter_with_offsets() {
            let (offset, table) = table?;
            self.facts
                .first_table_elements
                .get_or_insert(table.ty.initial);
            self.facts.table_elements = self.facts.table_elements.saturating_add(table.ty.initial);
            if self.facts.table_elements > MAX_TABLE_ELEMENTS {
                return Err(ModuleRefusal::limit(
                    "the elements of its tables",
                    self.facts.table_elements,
                    MAX_TABLE_ELEMENTS,
                    offset,
                ));
            }
        }
        Ok(())
    }

    fn memories(
        &mut self,
        reader: &wasmparser::MemorySectionReader<'_>,
    ) -> Result<(), ModuleRefusal> {
        if reader.count() > 1 {
            return Err(ModuleRefusal::Memories {
                count: reader.count(),
                offset: reader.range().start,
            });
        }
        for memory in reader.clone() {
            let memory = memory?;
            if memory.shared {
                let offset = reader.range().start;
                return Err(ModuleRefusal::SharedMemory { offset });
            }
            self.facts.memory_pages = memory.initial;
            self.facts.memory_max_pages = memory.maximum;
        }
        Ok(())
    }

    fn check_function_count(&self, count: u64, offset: u64) -> Result<(), ModuleRefusal> {
        let limit = u64::from(self.bounds.functions);
        if count > limit {
            return Err(ModuleRefusal::limit("its functions", count, limit, offset));
        }
        Ok(())
    }
}

/// Every program must export `memory` and `_start: () -> ()`.
#[derive(Default)]
struct Exports {
    names: Vec<String>,
    memory: bool,
    /// Index of the function `_start`.
    start: Option<u32>,
}

impl Exports {
    fn read(reader: &ExportSectionReader<'_>) -> Result<Self, ModuleRefusal> {
        let mut exports = Self::default();
        for export in reader.clone() {
            let export = export?;
            match (export.name, export.kind) {
                ("memory", ExternalKind::Memory) => exports.memory = true,
                ("_start", ExternalKind::Func) => exports.start = Some(export.index),
                _ => {}
            }
            exports.names.push(export.name.to_owned());
        }
        Ok(exports)
    }

    /// Call this after validation, when the types are known.
    fn check(&self, types: TypesRef<'_>) -> Result<(), ModuleRefusal> {
        if !self.memory {
            return Err(ModuleRefusal::Export {
                what: "a memory named `memory`",
            });
        }
        let ty = self
            .start
            .and_then(|index| types.get(types.core_function_at(index)));
        let fits = ty.is_some_and(|ty| {
            let ty = ty.unwrap_func();
            ty.params().is_empty() && ty.results().is_empty()
        });
        if !fits {
            return Err(ModuleRefusal::Export {
                what: "a function `_start` without parameters and results",
            });
        }
        Ok(())
    }
}

/// How a module shows that it can load side modules.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Loading {
    /// It cannot: an upload to a version of the rewriter before 4.
    Refused,
    /// An upload imports `manyhands.load`.
    Imported,
    /// A rewritten module has the [`LOADER_SECTION`].
    Marked,
}

/// The limits that depend on the version of the rewriter, and on whether a module is rewritten.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Bounds {
    features: WasmFeatures,
    bytes: usize,
    functions: u32,
    locals: u64,
    /// See [`FunctionChecks::check_width`].
    work: u64,
    loading: Loading,
}

impl Bounds {
    /// For uploads to versions 1 and 2 of the rewriter.
    pub(crate) const SMALL_UPLOAD: Self = Self {
        features: FEATURES,
        bytes: SMALL_MODULE_BYTES,
        functions: 50_000,
        locals: MAX_LOCALS,
        work: 1 << 30,
        loading: Loading::Refused,
    };

    /// For an upload of this size to version 3 or a later one.
    fn upload(bytes: usize, loading: Loading) -> Self {
        Self {
            bytes: MAX_MODULE_BYTES,
            functions: MAX_FUNCTIONS,
            work: work(bytes, 64),
            loading,
            ..Self::SMALL_UPLOAD
        }
    }

    /// For a rewritten module of this size: it has a wrapper for each import, a few more functions
    /// and locals, and longer code. Up to [`SMALL_MODULE_BYTES`] these are the limits of the
    /// volunteers of 0.1.0 and 0.2.0, which [`runs_on_every_release`] relies on.
    fn rewritten(bytes: usize) -> Self {
        Self {
            features: FEATURES,
            bytes: MAX_REWRITTEN_BYTES,
            functions: 100_100,
            locals: 5_100,
            work: work(bytes, 256),
            loading: Loading::Marked,
        }
    }
}

/// Allows types of this width in a module of any size, and wider ones in small modules.
fn work(bytes: usize, width: u64) -> u64 {
    (bytes.max(SMALL_MODULE_BYTES) as u64).saturating_mul(width)
}
