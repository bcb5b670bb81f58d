//! Writes the sections of a rewritten module.

use super::by_loop::{self, Planner};
use super::by_path::{self, Flow, SmallFunctions};
use super::code::{Context, Indices};
use super::files::Files;
use super::injected::{Globals, Injected, InjectedNames, mutable};
use super::reading::Shape;
use super::side::Work;
use super::{BY_PATH, Changes, RewriteError, WITH_FILES, WITH_HIGH_LIMITS, add_function};
use crate::module_check::{
    FEATURES, LOAD_MODULE, LOADER_SECTION, MANIFEST_SECTION, MAX_MODULE_PAGES, ModuleFacts,
    SMALL_MODULE_PAGES,
};
use crate::wasi::WasiFunction;
use std::collections::{BTreeMap, BTreeSet};
use wasm_encoder::reencode::Reencode as _;
use wasm_encoder::{
    BlockType, CodeSection, ConstExpr, CustomSection, DataCountSection, DataSection,
    ElementSection, EntityType, ExportSection, FunctionSection, GlobalSection, ImportSection,
    MemorySection, MemoryType, Module, TableSection, TypeSection, ValType,
};
use wasmparser::{
    CompositeInnerType, ExternalKind, FuncValidatorAllocations, FunctionBody, ImportSectionReader,
    Parser, Payload, TypeRef, ValidPayload, Validator,
};

#[derive(Debug, Clone, Default)]
struct Signature {
    params: Vec<ValType>,
    results: Vec<ValType>,
}

/// Sections of the module that is being written.
pub(super) struct Sections {
    types: TypeSection,
    imports: ImportSection,
    functions: FunctionSection,
    tables: TableSection,
    memories: MemorySection,
    globals: GlobalSection,
    exports: ExportSection,
    elements: ElementSection,
    data_count: Option<DataCountSection>,
    code: CodeSection,
    data: DataSection,
    manifest: Option<Vec<u8>>,
    signatures: Vec<Signature>,
    /// Type of each function, imported ones first.
    function_types: Vec<u32>,
    /// Indices of exported functions.
    exported: BTreeSet<u32>,
    /// Block types with several results, by these results. Only version 1 needs them.
    block_types: BTreeMap<Vec<ValType>, u32>,
    version: u16,
    indices: Indices,
    injected: Injected,
    files: Option<Files>,
    bodies: usize,
    pub(super) changes: Changes,
    /// Counted and limited only in a side module.
    pub(super) work: Option<Work>,
}

impl Sections {
    pub(super) fn new(facts: &ModuleFacts, version: u16) -> Self {
        let imported = u32::try_from(facts.imports.len()).unwrap_or(u32::MAX);
        let first_free = imported.saturating_add(facts.functions);
        let wrappers = first_free.saturating_add(Injected::FUNCTIONS);
        let files = Files::of(&facts.imports, wrappers.saturating_add(imported));
        Self {
            types: TypeSection::new(),
            imports: ImportSection::new(),
            functions: FunctionSection::new(),
            tables: TableSection::new(),
            memories: MemorySection::new(),
            globals: GlobalSection::new(),
            exports: ExportSection::new(),
            elements: ElementSection::new(),
            data_count: None,
            code: CodeSection::new(),
            data: DataSection::new(),
            manifest: None,
            signatures: Vec::new(),
            function_types: Vec::new(),
            exported: BTreeSet::new(),
            block_types: BTreeMap::new(),
            version,
            indices: Indices { imported, wrappers },
            injected: Injected::at(first_free),
            files: files.filter(|_| version >= WITH_FILES),
            bodies: 0,
            changes: Changes::default(),
            work: None,
        }
    }

    pub(super) fn read(mut self, module: &[u8]) -> Result<Self, RewriteError> {
        let mut validator = Validator::new_with_features(FEATURES);
        let mut allocations = FuncValidatorAllocations::default();
        let mut parser = Parser::new(0);
        parser.set_features(FEATURES);
        // With version 2, writing a function takes the plans of all others.
        let (mut bodies, mut plans) = (Vec::new(), Vec::new());
        for payload in parser.parse_all(module) {
            let payload = payload?;
            self.section(&payload)?;
            if let ValidPayload::Func(function, body) = validator.payload(&payload)? {
                let mut validator = function.into_validator(std::mem::take(&mut allocations));
                let signature = self.next_signature();
                let params = u32::try_from(signature.params.len()).unwrap_or(u32::MAX);
                if self.version >= BY_PATH {
                    let is_exported = self.exported.contains(&validator.index());
                    let mut flow = Flow::new(self.indices.imported, is_exported);
                    let shape =
                        Shape::read(&mut validator, &body, params, self.version, &mut flow)?;
                    plans.push(flow.finish(shape));
                    bodies.push((body, params));
                } else {
                    let mut planner = Planner::default();
                    let shape =
                        Shape::read(&mut validator, &body, params, self.version, &mut planner)?;
                    self.body_by_loop(module, &body, &signature, &planner.finish(shape))?;
                }
                allocations = validator.into_allocations();
                self.bodies += 1;
            }
        }
        self.bodies_by_path(module, &bodies, &plans)?;
        Ok(self)
    }

    fn section(&mut self, payload: &Payload<'_>) -> Result<(), RewriteError> {
        let indices = &mut self.indices;
        match payload {
            Payload::TypeSection(reader) => {
                for group in reader.clone() {
                    for ty in group?.types() {
                        if let CompositeInnerType::Func(ty) = &ty.composite_type.inner {
                            let types = |types: &[wasmparser::ValType]| {
                                let mut out = Vec::with_capacity(types.len());
                                for ty in types {
                                    out.push(Indices::default().val_type(*ty)?);
                                }
                                Ok::<_, RewriteError>(out)
                            };
                            self.signatures.push(Signature {
                                params: types(ty.params())?,
                                results: types(ty.results())?,
                            });
                        }
                    }
                }
                for signature in &self.signatures {
                    let types = self.types.ty();
                    types.function(signature.params.clone(), signature.results.clone());
                    if let Some(work) = &mut self.work {
                        work.add_type(signature.params.len() + signature.results.len())?;
                    }
                }
            }
            Payload::ImportSection(reader) => self.read_imports(reader)?,
            Payload::FunctionSection(reader) => {
                for ty in reader.clone() {
                    let ty = ty?;
                    self.functions.function(ty);
                    self.function_types.push(ty);
                }
                self.declare_additions();
            }
            Payload::TableSection(reader) => {
                indices.parse_table_section(&mut self.tables, reader.clone())?;
            }
            Payload::GlobalSection(reader) => {
                indices.parse_global_section(&mut self.globals, reader.clone())?;
            }
            Payload::ExportSection(reader) => {
                for export in reader.clone() {
                    let export = export?;
                    if export.kind == ExternalKind::Func {
                        self.exported.insert(export.index);
                    }
                }
                indices.parse_export_section(&mut self.exports, reader.clone())?;
            }
            Payload::ElementSection(reader) => {
                indices.parse_element_section(&mut self.elements, reader.clone())?;
            }
            Payload::DataCountSection { count, .. } => {
                self.data_count = Some(DataCountSection { count: *count });
            }
            Payload::DataSection(reader) => {
                indices.parse_data_section(&mut self.data, reader.clone())?;
            }
            Payload::CustomSection(section) if section.name() == MANIFEST_SECTION => {
                self.manifest = Some(section.data().to_vec());
            }
            Payload::CustomSection(section) => {
                self.changes.dropped_bytes += section.data().len() as u64;
            }
            _ => {}
        }
        Ok(())
    }

    /// Leaves out the memory and the table of a side module, whose imports are written anew.
    fn read_imports(&mut self, reader: &ImportSectionReader<'_>) -> Result<(), RewriteError> {
        for import in reader.clone().into_imports() {
            let import = import?;
            let TypeRef::Func(ty) = import.ty else {
                continue;
            };
            self.function_types.push(ty);

            if import.module == LOAD_MODULE {
                let host = WasiFunction::SockSend;
                let host_type = EntityType::Function(self.types.len());
                let params = host.params().iter().map(|_| ValType::I32);
                self.types.ty().function(params, [ValType::I32]);
                self.imports
                    .import(WasiFunction::MODULE, host.name(), host_type);
            } else {
                let ty = EntityType::Function(ty);
                self.imports.import(import.module, import.name, ty);
            }
        }
        Ok(())
    }

    /// Adds the new types and functions. All types of the program are known here.
    fn declare_additions(&mut self) {
        let own = self.function_types.iter().skip(self.imports.len() as usize);
        for ty in own {
            let results = signature(&self.signatures, *ty).results;
            let is_new = results.len() > 1 && !self.block_types.contains_key(&results);
            if is_new && self.version < BY_PATH {
                self.block_types.insert(results.clone(), self.types.len());
                self.types.ty().function([], results);
            }
        }
        self.injected.add_types(&mut self.types);
        self.injected.add_functions(&mut self.functions);
        for ty in self.function_types.iter().take(self.imports.len() as usize) {
            self.functions.function(*ty);
        }
        if let Some(files) = &mut self.files {
            files.add_types(&mut self.types);
            files.add_functions(&mut self.functions, self.injected.grow_type);
        }
    }

    /// Signature of the function whose body comes next.
    fn next_signature(&self) -> Signature {
        let at = self.bodies + self.imports.len() as usize;
        let ty = self.function_types.get(at).copied().unwrap_or_default();
        signature(&self.signatures, ty)
    }

    fn context<'a>(&'a self, module: &'a [u8], params: u32) -> Context<'a> {
        Context {
            module,
            indices: self.indices,
            injected: &self.injected,
            globals: Globals::after(self.globals.len()),
            params,
        }
    }

    fn body_by_loop(
        &mut self,
        module: &[u8],
        body: &FunctionBody<'_>,
        signature: &Signature,
        plan: &by_loop::Plan,
    ) -> Result<(), RewriteError> {
        let changes = &mut self.changes;
        changes.loops += plan.loops.len() as u64;
        changes.frames += u64::from(plan.words.is_some());
        changes.grows += plan.grows;
        changes.canonical += plan.canonical.len() as u64;
        let block = match signature.results.as_slice() {
            [] => BlockType::Empty,
            [one] => BlockType::Result(*one),
            several => {
                let ty = self.block_types.get(several).copied();
                BlockType::FunctionType(ty.unwrap_or_default())
            }
        };
        let params = u32::try_from(signature.params.len()).unwrap_or(u32::MAX);
        let context = self.context(module, params);
        let function = by_loop::function(&context, block, body, plan)?;
        add_function(&mut self.code, &function)
    }

    /// Writes all functions. Each body comes with its number of parameters.
    fn bodies_by_path(
        &mut self,
        module: &[u8],
        bodies: &[(FunctionBody<'_>, u32)],
        plans: &[by_path::Plan],
    ) -> Result<(), RewriteError> {
        let small = SmallFunctions::find(self.indices.imported, plans);
        for (index, ((body, params), plan)) in bodies.iter().zip(plans).enumerate() {
            let changes = &mut self.changes;
            changes.loops += plan.loops() as u64;
            changes.frames += u64::from(!small.has_own(index));
            changes.grows += plan.grows;
            changes.canonical += plan.shape.lanes().len() as u64;
            let context = self.context(module, *params);
            let function = by_path::function(&context, body, plan, &small, index)?;
            if let Some(work) = &mut self.work {
                work.add_function(&function.clone().into_raw_body(), plan.shape.words)?;
            }
            add_function(&mut self.code, &function)?;
        }
        Ok(())
    }

    pub(super) fn finish(mut self, facts: &ModuleFacts, names: &InjectedNames) -> Vec<u8> {
        let pages = facts.memory_pages;
        let most = if self.version >= WITH_HIGH_LIMITS {
            MAX_MODULE_PAGES
        } else {
            SMALL_MODULE_PAGES
        };
        let max = facts.memory_max_pages.unwrap_or(most).min(most).max(pages);
        self.memories.memory(MemoryType {
            minimum: pages,
            maximum: Some(max),
            memory64: false,
            shared: false,
            page_size_log2: None,
        });
        let globals = self.globals.len();
        self.injected.add_code(&mut self.code, globals, max);
        let has_switch = names.files_switch.is_some();
        let imports = (0..self.imports.len()).zip(&self.function_types);
        for ((import, ty), function) in imports.zip(&facts.imports) {
            if facts.is_load(*function) {
                self.code
                    .function(&self.injected.load_wrapper(import, globals));
                continue;
            }
            let params = signature(&self.signatures, *ty).params.len();
            let files = self.files.as_ref().map(|files| (files, *function));
            let wrapper = self
                .injected
                .wrapper(import, params, globals, files, has_switch);
            self.code.function(&wrapper);
        }
        Injected::add_globals(&mut self.globals);
        if let Some(files) = &self.files {
            files.add_code(&mut self.code, Globals::after(globals).slots);
        }
        if self.files.is_some() || has_switch {
            Files::add_global(&mut self.globals);
        }
        if has_switch {
            let off = ConstExpr::i32_const(0);
            self.globals.global(mutable(ValType::I32), &off);
        }
        names.add_exports(&mut self.exports, globals);

        let mut module = Module::new();
        module.section(&self.types);
        if !self.imports.is_empty() {
            module.section(&self.imports);
        }
        module.section(&self.functions);
        if !self.tables.is_empty() {
            module.section(&self.tables);
        }
        module.section(&self.memories);
        module.section(&self.globals);
        module.section(&self.exports);
        if !self.elements.is_empty() {
            module.section(&self.elements);
        }
        if let Some(count) = self.data_count {
            module.section(&count);
        }
        module.section(&self.code);
        if !self.data.is_empty() {
            module.section(&self.data);
        }
        if let Some(manifest) = &self.manifest {
            module.section(&CustomSection {
                name: MANIFEST_SECTION.into(),
                data: manifest.into(),
            });
        }
        if facts.can_load_code {
            module.section(&CustomSection {
                name: LOADER_SECTION.into(),
                data: Vec::new().into(),
            });
        }
        module.finish()
    }

    /// Finishes a side module. `imports` has the program's counters as the only globals.
    pub(super) fn finish_side_module(mut self, imports: &ImportSection) -> Vec<u8> {
        // Nothing calls the function that grows the memory.
        self.injected.add_code(&mut self.code, 0, 0);

        let mut module = Module::new();
        module.section(&self.types);
        module.section(imports);
        module.section(&self.functions);
        if !self.elements.is_empty() {
            module.section(&self.elements);
        }
        module.section(&self.code);
        module.finish()
    }
}

fn signature(signatures: &[Signature], ty: u32) -> Signature {
    let at = usize::try_from(ty).ok();
    let found = at.and_then(|at| signatures.get(at));
    found.cloned().unwrap_or_default()
}
