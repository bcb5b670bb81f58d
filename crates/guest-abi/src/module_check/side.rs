//! Checks a side module: functions that a program loads while it runs (GUEST.md section 3, item 10).
//! It has no state of its own, and shares only the program's memory and table.

use super::functions::FunctionChecks;
use super::{Bounds, FEATURES, ModuleFacts, ModuleRefusal};
use wasmparser::{
    ElementItems, ElementKind, ElementSectionReader, ImportSectionReader, Operator, Parser,
    Payload, TypeRef, ValidPayload, Validator,
};

/// What is known of an accepted side module.
#[derive(Debug, Default)]
pub(crate) struct SideFacts {
    /// Only the number of functions is set.
    pub(crate) module: ModuleFacts,
    /// The size that it declares for the imported table.
    pub(crate) table_elements: u64,
    /// Number of its element segments and their items together.
    pub(crate) segment_items: u64,
}

pub(crate) fn check_side_module(bytes: &[u8]) -> Result<SideFacts, ModuleRefusal> {
    let mut parser = Parser::new(0);
    parser.set_features(FEATURES);
    let mut validator = Validator::new_with_features(FEATURES);
    let mut functions = FunctionChecks::new(Bounds::SMALL_UPLOAD);
    let mut facts = SideFacts::default();
    let mut has_imports = false;

    for payload in parser.parse_all(bytes) {
        let payload = payload?;
        if let ValidPayload::Func(function, body) = validator.payload(&payload)? {
            functions.check(function, &body)?;
        }

        match payload {
            Payload::TypeSection(reader) => functions.note_types(&reader)?,
            Payload::ImportSection(reader) => {
                facts.table_elements = imported_table(reader)?;
                has_imports = true;
            }
            Payload::FunctionSection(reader) => facts.module.functions = reader.count(),
            Payload::ElementSection(reader) => {
                facts.segment_items = check_segments(reader, facts.table_elements)?;
            }
            Payload::CodeSectionStart {
                unchecked_range: range,
                ..
            } => functions.check_width(range.end.saturating_sub(range.start), range.start)?,
            Payload::Version { .. }
            | Payload::CodeSectionEntry(_)
            | Payload::CustomSection(_)
            | Payload::End(_) => {}
            _ => return Err(ModuleRefusal::Side(OTHER_SECTION)),
        }
    }

    if !has_imports {
        return Err(ModuleRefusal::Side(OTHER_IMPORTS));
    }
    if facts.module.functions == 0 {
        return Err(ModuleRefusal::Side("it has no function"));
    }
    Ok(facts)
}

const OTHER_SECTION: &str = "it may have only types, imports, functions and element segments";
const OTHER_IMPORTS: &str = "it must import a memory and a table, and nothing else";

/// The declared size of the table.
fn imported_table(reader: ImportSectionReader<'_>) -> Result<u64, ModuleRefusal> {
    let imports = reader.into_imports().map(|import| Ok(import?.ty));
    let types: Vec<TypeRef> = imports.collect::<wasmparser::Result<_>>()?;
    match types.as_slice() {
        [TypeRef::Memory(_), TypeRef::Table(table)]
        | [TypeRef::Table(table), TypeRef::Memory(_)] => Ok(table.initial),
        _ => Err(ModuleRefusal::Side(OTHER_IMPORTS)),
    }
}

/// Fails unless every active segment fits, so that linking cannot trap. Returns the number of
/// segments and items.
fn check_segments(
    reader: ElementSectionReader<'_>,
    table_elements: u64,
) -> Result<u64, ModuleRefusal> {
    let mut all_items = 0;
    for segment in reader {
        let segment = segment?;
        let items = u64::from(match segment.items {
            ElementItems::Functions(items) => items.count(),
            ElementItems::Expressions(_, items) => items.count(),
        });
        all_items += 1 + items;

        let ElementKind::Active { offset_expr, .. } = segment.kind else {
            continue;
        };
        // Without globals, a constant is the only valid offset.
        let fits = match offset_expr.get_operators_reader().read()? {
            Operator::I32Const { value } => {
                u64::from(value.cast_unsigned()) + items <= table_elements
            }
            _ => false,
        };
        if !fits {
            let why = "an element segment passes the size that it declares for the table";
            return Err(ModuleRefusal::Side(why));
        }
    }
    Ok(all_items)
}
