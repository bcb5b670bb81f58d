//! Reads and validates one module.

use crate::{Problem, Result};
use std::collections::{BTreeMap, BTreeSet};
use wasmparser::{
    ConstExpr, DataKind, Dylink0Subsection, ElementItems, ElementKind, ExternalKind, FuncType,
    FunctionBody, Global, Import, KnownCustom, MemInfo, Parser, Payload, RefType, SymbolFlags,
    TypeRef, Validator, WasmFeatures,
};

/// What volunteers run, and what the linker translates into that.
pub(crate) const FEATURES: WasmFeatures = WasmFeatures::WASM2
    .union(WasmFeatures::EXCEPTIONS)
    .union(WasmFeatures::LEGACY_EXCEPTIONS)
    .union(WasmFeatures::EXTENDED_CONST)
    .union(WasmFeatures::RELAXED_SIMD)
    .union(WasmFeatures::THREADS);

/// Prefix of the function with which Python initialises an extension module.
pub(crate) const INIT_PREFIX: &str = "PyInit_";

#[derive(Default)]
pub(crate) struct Input<'a> {
    pub(crate) path: &'a str,
    pub(crate) types: Vec<FuncType>,
    pub(crate) imports: Vec<Import<'a>>,
    /// The types of the functions and tags that it defines.
    pub(crate) functions: Vec<u32>,
    pub(crate) tags: Vec<u32>,
    pub(crate) bodies: Vec<FunctionBody<'a>>,
    pub(crate) globals: Vec<Global<'a>>,
    /// For each table, whether it holds JavaScript values instead of functions.
    pub(crate) tables: Vec<bool>,
    /// Indices among its own definitions. An import that is exported again is left out.
    pub(crate) exports: BTreeMap<&'a str, (ExternalKind, u32)>,
    /// Offsets and contents of the active segments.
    pub(crate) elements: Vec<(ConstExpr<'a>, Vec<u32>)>,
    pub(crate) data: Vec<(ConstExpr<'a>, &'a [u8])>,
    pub(crate) start: Option<u32>,
    /// From its section `dylink.0`: the space, the libraries and the optional symbols it needs.
    pub(crate) space: Option<MemInfo>,
    pub(crate) needed: Vec<&'a str>,
    pub(crate) weak: BTreeSet<&'a str>,
}

impl<'a> Input<'a> {
    pub(crate) fn read(path: &'a str, bytes: &'a [u8]) -> Result<Self> {
        Validator::new_with_features(FEATURES).validate_all(bytes)?;
        let mut input = Self {
            path,
            ..Self::default()
        };
        for payload in Parser::new(0).parse_all(bytes) {
            input.add(payload?)?;
        }
        if input.tables.iter().filter(|is_of_js| !**is_of_js).count() > 1 {
            return Err(Problem::Unsupported("several tables of functions"));
        }
        Ok(input)
    }

    fn add(&mut self, payload: Payload<'a>) -> Result<()> {
        match payload {
            Payload::TypeSection(reader) => self.types = all(reader.into_iter_err_on_gc_types())?,
            Payload::ImportSection(reader) => {
                self.imports = all(reader.into_imports())?;
                for import in &self.imports {
                    if let TypeRef::Table(table) = import.ty {
                        self.tables.push(table.element_type == RefType::EXTERNREF);
                    }
                }
            }
            Payload::FunctionSection(reader) => self.functions = all(reader)?,
            Payload::TableSection(reader) => {
                let types = all(reader)?.into_iter().map(|table| table.ty.element_type);
                self.tables.extend(types.map(|ty| ty == RefType::EXTERNREF));
            }
            Payload::TagSection(reader) => {
                self.tags = all(reader)?.iter().map(|tag| tag.func_type_idx).collect();
            }
            Payload::GlobalSection(reader) => self.globals = all(reader)?,
            Payload::ExportSection(reader) => self.add_exports(&all(reader)?),
            Payload::StartSection { func, .. } => self.start = Some(func),
            Payload::ElementSection(reader) => {
                for element in all(reader)? {
                    let (ElementKind::Active { offset_expr, .. }, ElementItems::Functions(items)) =
                        (element.kind, element.items)
                    else {
                        return Err(Problem::Unsupported("an unusual segment of elements"));
                    };
                    self.elements.push((offset_expr, all(items)?));
                }
            }
            Payload::DataSection(reader) => {
                for segment in all(reader)? {
                    let DataKind::Active { offset_expr, .. } = segment.kind else {
                        return Err(Problem::Unsupported(
                            "passive data, as builds for threads do",
                        ));
                    };
                    self.data.push((offset_expr, segment.data));
                }
            }
            Payload::CodeSectionEntry(body) => self.bodies.push(body),
            Payload::CustomSection(reader) => {
                if let KnownCustom::Dylink0(parts) = reader.as_known() {
                    all(parts)?
                        .into_iter()
                        .for_each(|part| self.add_dylink(part));
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn add_exports(&mut self, exports: &[wasmparser::Export<'a>]) {
        for kind in [ExternalKind::Func, ExternalKind::Global, ExternalKind::Tag] {
            let imported = self.imports.iter().filter(|import| {
                matches!(
                    (import.ty, kind),
                    (TypeRef::Func(_), ExternalKind::Func)
                        | (TypeRef::Global(_), ExternalKind::Global)
                        | (TypeRef::Tag(_), ExternalKind::Tag)
                )
            });
            let imported = u32::try_from(imported.count()).unwrap_or(u32::MAX);
            for export in exports.iter().filter(|export| export.kind == kind) {
                if let Some(index) = export.index.checked_sub(imported) {
                    self.exports.insert(export.name, (kind, index));
                }
            }
        }
    }

    fn add_dylink(&mut self, part: Dylink0Subsection<'a>) {
        match part {
            Dylink0Subsection::MemInfo(space) => self.space = Some(space),
            Dylink0Subsection::Needed(names) => self.needed = names,
            Dylink0Subsection::ImportInfo(imports) => {
                let weak = imports
                    .iter()
                    .filter(|import| import.flags.contains(SymbolFlags::BINDING_WEAK));
                self.weak.extend(weak.map(|import| import.field));
            }
            _ => {}
        }
    }

    /// The index of an exported definition.
    pub(crate) fn export(&self, name: &str, kind: ExternalKind) -> Option<u32> {
        let (found, index) = self.exports.get(name)?;
        (*found == kind).then_some(*index)
    }

    /// Whether its addresses are relative to a base that the linker chooses.
    pub(crate) fn is_relocatable(&self) -> bool {
        self.imports.iter().any(|one| one.name == "__memory_base")
    }

    pub(crate) fn is_extension(&self) -> bool {
        let first = self.exports.range(INIT_PREFIX..).next();
        first.is_some_and(|(name, _)| name.starts_with(INIT_PREFIX))
    }

    pub(crate) fn file_name(&self) -> &'a str {
        self.path.rsplit('/').next().unwrap_or(self.path)
    }
}

pub(crate) fn all<T>(items: impl IntoIterator<Item = wasmparser::Result<T>>) -> Result<Vec<T>> {
    Ok(items.into_iter().collect::<Result<_, _>>()?)
}
