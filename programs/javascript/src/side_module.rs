//! Writes and loads side modules (GUEST.md section 3, item 10), for the compiler and for
//! `WebAssembly`.

use std::borrow::Cow;
use std::cell::Cell;
use std::ops::Range;
use wasm_encoder::{
    CodeSection, ConstExpr, ElementSection, Elements, Function, FunctionSection, ImportSection,
    InstructionSink, MemArg, MemArgTarget, MemoryType, RefType, TableType, TypeSection, ValType,
};

/// The slots of the program's table that `build.rs` reserves. Slot 0 is that of NULL.
pub(crate) const COMPILER_SLOTS: Range<u32> = 1..2048;
pub(crate) const PACKAGE_SLOTS: Range<u32> = COMPILER_SLOTS.end..TABLE_BASE;
const TABLE_BASE: u32 = match u32::from_str_radix(env!("TABLE_BASE"), 10) {
    Ok(base) => base,
    Err(_) => panic!("build.rs gives a number"),
};

/// The host's answer once a run has loaded all that it may.
const ERRNO_EXHAUSTED: u32 = 22;

thread_local! {
    static LOADS: Cell<u32> = const { Cell::new(0) };
}

/// Why the host has not loaded a module.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Refusal {
    /// The run has too many modules, or too much code.
    Exhausted,
    /// The module itself passes a limit.
    Unacceptable,
}

#[derive(Debug, Default)]
pub(crate) struct Builder {
    /// Parameters and results.
    types: Vec<(Vec<ValType>, Vec<ValType>)>,
    functions: FunctionSection,
    elements: ElementSection,
    code: CodeSection,
    table_size: u32,
}

impl Builder {
    pub(crate) fn type_index(&mut self, parameters: &[ValType], results: &[ValType]) -> u32 {
        let mut known = self.types.iter();
        if let Some(index) = known.position(|ty| ty.0 == parameters && ty.1 == results) {
            return narrow(index);
        }

        self.types.push((parameters.to_vec(), results.to_vec()));
        narrow(self.types.len() - 1)
    }

    /// Calls the function in this slot of the program's table.
    pub(crate) fn call_slot(
        &mut self,
        sink: &mut InstructionSink<'_>,
        slot: u32,
        parameters: &[ValType],
        results: &[ValType],
    ) {
        let ty = self.type_index(parameters, results);
        sink.i32_const(slot.cast_signed()).call_indirect(0, ty);
    }

    /// The number of functions so far, and so the index of the next one.
    pub(crate) fn count(&self) -> u32 {
        self.code.len()
    }

    pub(crate) fn add(
        &mut self,
        parameters: &[ValType],
        results: &[ValType],
        locals: &[ValType],
        body: &[u8],
    ) {
        let ty = self.type_index(parameters, results);
        self.functions.function(ty);

        let mut function = Function::new_with_locals_types(locals.iter().copied());
        function.raw(body.iter().copied());
        self.code.function(&function);
    }

    /// Loading puts these functions into the table, from the slot `first` on.
    pub(crate) fn place(&mut self, functions: &[u32], first: u32) {
        let offset = ConstExpr::i32_const(first.cast_signed());
        let items = Elements::Functions(Cow::Borrowed(functions));
        self.elements.active(None, &offset, items);
        self.table_size = self.table_size.max(first + narrow(functions.len()));
    }

    /// Adds a segment for `table.init`, and returns its index.
    pub(crate) fn add_segment(&mut self, functions: &[u32]) -> u32 {
        let items = Elements::Functions(Cow::Borrowed(functions));
        self.elements.passive(items);
        self.elements.len() - 1
    }

    pub(crate) fn finish(self) -> Vec<u8> {
        let mut types = TypeSection::new();
        for (parameters, results) in self.types {
            types.ty().function(parameters, results);
        }

        let mut module = wasm_encoder::Module::new();
        module
            .section(&types)
            .section(&imports(self.table_size))
            .section(&self.functions)
            .section(&self.elements)
            .section(&self.code);
        module.finish()
    }
}

fn imports(table_size: u32) -> ImportSection {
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
        minimum: table_size.into(),
        maximum: None,
        shared: false,
    };

    let mut imports = ImportSection::new();
    imports
        .import("program", "memory", memory)
        .import("program", "table", table);
    imports
}

#[expect(unsafe_code, reason = "it calls the host")]
pub(crate) fn load(module: &[u8]) -> Result<(), Refusal> {
    #[link(wasm_import_module = "manyhands")]
    unsafe extern "C" {
        #[link_name = "load"]
        fn load_side_module(address: *const u8, length: usize) -> u32;
    }

    LOADS.set(LOADS.get() + 1);
    // SAFETY: The host only reads the bytes. The module fills table slots that nothing uses.
    match unsafe { load_side_module(module.as_ptr(), module.len()) } {
        0 => Ok(()),
        ERRNO_EXHAUSTED => Err(Refusal::Exhausted),
        _ => Err(Refusal::Unacceptable),
    }
}

/// How often this run has called [`load`].
pub(crate) fn loads() -> u32 {
    LOADS.get()
}

/// An access at this distance from an address.
pub(crate) fn at(offset: u32) -> MemArg {
    MemArg {
        offset: offset.into(),
        align: 0,
        target: MemArgTarget::Memory(0),
        ordering: None,
    }
}

/// The address of data, or the slot of a function.
pub(crate) fn address_of<T>(pointer: *const T) -> u32 {
    narrow(pointer.expose_provenance())
}

#[expect(clippy::cast_possible_truncation, reason = "sizes have 32 bits")]
pub(crate) const fn narrow(size: usize) -> u32 {
    size as u32
}
