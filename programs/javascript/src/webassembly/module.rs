//! A package's module: what its sections declare.

use super::convention::{PAGE_BYTES, State};
use crate::side_module::narrow;
use std::cell::RefCell;
use std::collections::BTreeSet;
use wasmparser::{
    ConstExpr, CustomSectionReader, Data, ElementItems, ElementKind, ElementSectionReader, Export,
    ExternalKind, FuncType, GlobalType, Import, MemoryType, Operator, Payload, Result, TableType,
    TypeRef,
};

thread_local! {
    /// One copy of each type, so that translated code compares types by their addresses.
    static TYPES: RefCell<BTreeSet<&'static FuncType>> = const { RefCell::new(BTreeSet::new()) };
}

/// Lists of functions, tables and globals begin with the imported ones.
#[derive(Default)]
pub(super) struct Module {
    pub(super) types: Vec<&'static FuncType>,
    pub(super) imports: Vec<Import<'static>>,
    pub(super) exports: Vec<Export<'static>>,
    /// The index of each function's type.
    pub(super) functions: Vec<u32>,
    pub(super) imported_functions: u32,
    /// The functions that exports, tables or references can reach. Others are only called directly.
    pub(super) escaping: BTreeSet<u32>,
    pub(super) tables: Vec<TableType>,
    pub(super) memory: Option<MemoryType>,
    /// With the first value, unless it is imported.
    pub(super) globals: Vec<(GlobalType, Option<ConstExpr<'static>>)>,
    pub(super) start: Option<u32>,
    pub(super) elements: Vec<ElementSegment>,
    pub(super) data: Vec<Data<'static>>,
    pub(super) custom_sections: Vec<CustomSectionReader<'static>>,
}

pub(super) struct ElementSegment {
    pub(super) kind: ElementKind<'static>,
    pub(super) items: Vec<Item>,
}

pub(super) enum Item {
    Function(u32),
    /// Boxed, because it is rare and much larger.
    Expression(Box<ConstExpr<'static>>),
}

impl Module {
    /// Takes note of a section that is valid.
    pub(super) fn read(&mut self, payload: Payload<'static>) -> Result<()> {
        match payload {
            Payload::TypeSection(types) => {
                for ty in types.into_iter_err_on_gc_types() {
                    self.types.push(intern(ty?));
                }
            }
            Payload::ImportSection(imports) => {
                for import in imports.into_imports() {
                    self.add_import(import?);
                }
            }
            Payload::FunctionSection(functions) => {
                for ty in functions {
                    self.functions.push(ty?);
                }
            }
            Payload::TableSection(tables) => {
                for table in tables {
                    self.tables.push(table?.ty);
                }
            }
            Payload::MemorySection(memories) => {
                for memory in memories {
                    self.memory = Some(memory?);
                }
            }
            Payload::GlobalSection(globals) => {
                for global in globals {
                    let global = global?;
                    self.note_reference(&global.init_expr)?;
                    self.globals.push((global.ty, Some(global.init_expr)));
                }
            }
            Payload::ExportSection(exports) => {
                for export in exports {
                    let export = export?;
                    if export.kind == ExternalKind::Func {
                        self.escaping.insert(export.index);
                    }
                    self.exports.push(export);
                }
            }
            Payload::StartSection { func, .. } => {
                self.escaping.insert(func);
                self.start = Some(func);
            }
            Payload::ElementSection(segments) => self.read_elements(segments)?,
            Payload::DataSection(segments) => {
                self.data = segments.into_iter().collect::<Result<_>>()?;
            }
            Payload::CustomSection(section) => self.custom_sections.push(section),
            _ => {}
        }
        Ok(())
    }

    fn add_import(&mut self, import: Import<'static>) {
        match import.ty {
            TypeRef::Func(ty) | TypeRef::FuncExact(ty) => {
                self.functions.push(ty);
                self.imported_functions += 1;
            }
            TypeRef::Table(table) => self.tables.push(table),
            TypeRef::Memory(memory) => self.memory = Some(memory),
            TypeRef::Global(global) => self.globals.push((global, None)),
            TypeRef::Tag(_) => unreachable!("validation refuses tags"),
        }
        self.imports.push(import);
    }

    fn read_elements(&mut self, segments: ElementSectionReader<'static>) -> Result<()> {
        for segment in segments {
            let segment = segment?;
            let mut items = Vec::new();
            match segment.items {
                ElementItems::Functions(functions) => {
                    for function in functions {
                        let function = function?;
                        self.escaping.insert(function);
                        items.push(Item::Function(function));
                    }
                }
                ElementItems::Expressions(_, expressions) => {
                    for expression in expressions {
                        let expression = expression?;
                        self.note_reference(&expression)?;
                        items.push(Item::Expression(Box::new(expression)));
                    }
                }
            }

            let kind = segment.kind;
            self.elements.push(ElementSegment { kind, items });
        }
        Ok(())
    }

    /// No constant instruction takes a reference, so `ref.func` can only be the whole expression.
    fn note_reference(&mut self, expression: &ConstExpr<'_>) -> Result<()> {
        if let Operator::RefFunc { function_index } = expression.get_operators_reader().read()? {
            self.escaping.insert(function_index);
        }
        Ok(())
    }

    pub(super) fn function_type(&self, function: u32) -> &'static FuncType {
        self.types[self.functions[function as usize] as usize]
    }

    /// The memory of every instance has at least so many bytes.
    pub(super) fn least_bytes(&self) -> u64 {
        let pages = self.memory.map_or(0, |memory| memory.initial);
        pages * u64::from(narrow(PAGE_BYTES))
    }

    /// The word of the state that has the address of this type.
    pub(super) const fn type_word(index: u32) -> usize {
        State::ADDRESSES + index as usize
    }

    pub(super) const fn table_word(&self, index: u32) -> usize {
        Self::type_word(index) + self.types.len()
    }

    pub(super) const fn global_word(&self, index: u32) -> usize {
        self.table_word(index) + self.tables.len()
    }
}

fn intern(ty: FuncType) -> &'static FuncType {
    TYPES.with_borrow_mut(|types| {
        let known = types.get(&ty).copied();
        let ty = known.unwrap_or_else(|| Box::leak(Box::new(ty)));
        types.insert(ty);
        ty
    })
}
