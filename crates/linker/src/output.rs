//! Writes the linked module.

use crate::generated::Generated;
use crate::layout::offset_in;
use crate::program::{Function, Program};
use crate::run_time_info::RunTimeInfo;
use crate::symbols::WASI;
use crate::{LinkError, RUNTIME, Result, at, blame, body, count};
use wasm_encoder::{
    CodeSection, ConstExpr, DataCountSection, DataSection, ElementSection, Elements, EntityType,
    ExportKind, ExportSection, FuncType, FunctionSection, GlobalSection, GlobalType, ImportSection,
    MemorySection, MemoryType, RefType, TableSection, TableType, TagKind, TagSection, TagType,
    TypeSection, ValType,
};

const PAGE_BYTES: u32 = 1 << 16;

pub(crate) fn write(program: &mut Program<'_>, resources: &[u8]) -> Result<Vec<u8>, LinkError> {
    let paths: Vec<&str> = program.modules.iter().map(|one| one.input.path).collect();
    let of_module = |number: usize| blame(paths.get(number).copied().unwrap_or_default());
    let of_program = blame("the program");
    let mut info = RunTimeInfo::new(program.layout.memory_end);
    let mut described = Vec::new();
    for number in (0..paths.len()).filter(|number| *number != RUNTIME) {
        described.push(info.describe(program, number).map_err(of_module(number))?);
    }
    info.add_tables(program, &described).map_err(&of_program)?;

    // These are the roots. Translating a function numbers those that it calls.
    let ty = program.types.number(FuncType::new([], []));
    let generated = |kind| Function::Generated { kind, ty };
    let start = program.functions.number(generated(Generated::Start));
    let empty = program.names.number("an empty slot of the table");
    let empty = generated(Generated::Missing(empty));
    let slots = program.slots.iter().skip(1);
    let slots = slots.map(|slot| program.functions.number(slot.unwrap_or(empty)));
    let slots: Vec<u32> = slots.collect();
    let mut sections = Sections::default();
    let mut next = 0;
    while let Some(function) = program.functions.items.get(next).copied() {
        next += 1;
        let ty = program.type_of(function).map_err(&of_program)?;
        let code = match function {
            Function::Host { name, .. } => {
                let name = at(&program.names.items, name).map_err(&of_program)?;
                sections
                    .imports
                    .import(WASI, name, EntityType::Function(ty));
                continue;
            }
            Function::Defined { module, index } => {
                body::translate(program, module, index).map_err(of_module(module))?
            }
            Function::Generated { kind, .. } => {
                kind.write(ty, program, &mut info).map_err(&of_program)?
            }
        };
        sections.functions.function(ty);
        sections.code.function(&code);
    }

    // `link_read` reads segment 0.
    sections.data.passive(resources.iter().copied());
    for number in 0..paths.len() {
        sections
            .add_data(program, number)
            .map_err(of_module(number))?;
    }
    let (address, info) = info.finish(program).map_err(of_program)?;
    sections.data.active(0, &constant(address), info);
    Ok(sections.finish(program, start, &slots))
}

fn constant(value: u32) -> ConstExpr {
    ConstExpr::i32_const(value.cast_signed())
}

#[derive(Default)]
struct Sections {
    imports: ImportSection,
    functions: FunctionSection,
    code: CodeSection,
    data: DataSection,
}

impl Sections {
    fn add_data(&mut self, program: &Program<'_>, number: usize) -> Result<()> {
        let module = at(&program.modules, number)?;
        for (offset, bytes) in &module.input.data {
            let segment = (offset, count(bytes));
            let start = offset_in(&module.place.memory, segment, &module.globals)?;
            // The memory starts as zeros, which side modules spell out for their variables.
            let end = bytes.iter().rposition(|byte| *byte != 0);
            let used = bytes.iter().take(end.map_or(0, |last| last + 1));
            self.data.active(0, &constant(start), used.copied());
        }
        Ok(())
    }

    /// `slots` are those of the table from 1 on.
    fn finish(self, program: &mut Program<'_>, start: u32, slots: &[u32]) -> Vec<u8> {
        let mut tags = TagSection::new();
        for _ in 0..program.tag_count * u32::from(program.has_exceptions()) {
            tags.tag(TagType {
                kind: TagKind::Exception,
                func_type_idx: program.types.number(FuncType::new([ValType::I32], [])),
            });
        }
        let mut types = TypeSection::new();
        for ty in &program.types.items {
            types.ty().func_type(ty);
        }
        let size = u64::from(count(slots)) + 1;
        let table = TableType {
            element_type: RefType::FUNCREF,
            table64: false,
            minimum: size,
            maximum: Some(size),
            shared: false,
        };
        let memory = MemoryType {
            minimum: program.layout.memory_end.div_ceil(PAGE_BYTES).into(),
            maximum: None,
            memory64: false,
            shared: false,
            page_size_log2: None,
        };
        let mut globals = GlobalSection::new();
        let variable = GlobalType {
            val_type: ValType::I32,
            mutable: true,
            shared: false,
        };
        for value in &program.variables {
            globals.global(variable, &constant(*value));
        }
        let mut exports = ExportSection::new();
        exports.export("memory", ExportKind::Memory, 0);
        exports.export("_start", ExportKind::Func, start);
        let mut elements = ElementSection::new();
        elements.active(None, &constant(1), Elements::Functions(slots.into()));

        let mut module = wasm_encoder::Module::new();
        module.section(&types).section(&self.imports);
        module.section(&self.functions);
        module.section(TableSection::new().table(table));
        module.section(MemorySection::new().memory(memory));
        if !tags.is_empty() {
            module.section(&tags);
        }
        module
            .section(&globals)
            .section(&exports)
            .section(&elements);
        let count = self.data.len();
        module.section(&DataCountSection { count });
        module.section(&self.code).section(&self.data);
        module.finish()
    }
}
