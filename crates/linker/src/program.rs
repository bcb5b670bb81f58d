//! The program while it is linked: its modules, and the indices that it has given out.

use crate::generated::Generated;
use crate::input::Input;
use crate::layout::{Layout, MAX_SLOTS, Place, offset_in};
use crate::{LinkError, MAIN, Problem, RUNTIME, Result, at, blame, count, symbols};
use std::collections::{BTreeMap, HashMap};
use std::hash::Hash;
use wasm_encoder::{FuncType, ValType};
use wasmparser::ExternalKind;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Function {
    /// A function of WASI.
    Host {
        name: u32,
        ty: u32,
    },
    /// `index` counts the definitions of the module.
    Defined {
        module: usize,
        index: u32,
    },
    Generated {
        kind: Generated,
        ty: u32,
    },
}

#[derive(Debug, Clone, Copy)]
pub(crate) enum Global {
    Constant(u32),
    /// Its index in the program. All are of the type i32.
    Variable(u32),
}

/// An input, with the meaning of its indices in the program.
pub(crate) struct Module<'a> {
    pub(crate) input: &'a Input<'a>,
    pub(crate) place: Place,
    pub(crate) types: Vec<u32>,
    pub(crate) functions: Vec<Function>,
    pub(crate) globals: Vec<Global>,
    pub(crate) tags: Vec<u32>,
    /// Index in the program of the first tag that it defines.
    pub(crate) first_tag: u32,
}

/// Numbers values in the order of their first use.
pub(crate) struct Numbering<T> {
    pub(crate) items: Vec<T>,
    numbers: HashMap<T, u32>,
}

impl<T: Clone + Eq + Hash> Numbering<T> {
    fn new() -> Self {
        Self {
            items: Vec::new(),
            numbers: HashMap::new(),
        }
    }

    pub(crate) fn number(&mut self, item: T) -> u32 {
        *self.numbers.entry(item).or_insert_with_key(|item| {
            self.items.push(item.clone());
            count(&self.items) - 1
        })
    }
}

pub(crate) struct Program<'a> {
    pub(crate) modules: Vec<Module<'a>>,
    pub(crate) layout: Layout,
    pub(crate) types: Numbering<FuncType>,
    /// Names of imports. A [`Function`] holds only the number, because each call hashes it.
    pub(crate) names: Numbering<&'a str>,
    /// The functions that are used so far. Those of the host come first.
    pub(crate) functions: Numbering<Function>,
    /// The one table. `None` is a slot that its module has not filled.
    pub(crate) slots: Vec<Option<Function>>,
    /// A function has one address, so that pointers to it are equal.
    addresses: HashMap<Function, u32>,
    /// Initial values of the variables.
    pub(crate) variables: Vec<u32>,
    /// Tag 0 is for `link_throw`. The payload of each is one i32.
    pub(crate) tag_count: u32,
    /// Globals that belong to no module.
    pub(crate) own_symbols: BTreeMap<&'a str, Global>,
    /// Paths and names.
    pub(crate) missing: Numbering<(&'a str, &'a str)>,
}

impl<'a> Program<'a> {
    /// Places the modules and resolves their imports.
    pub(crate) fn new(inputs: &'a [Input<'a>]) -> Result<Self, LinkError> {
        let main = at(inputs, MAIN).map_err(blame(""))?;
        let (layout, place) = Layout::new(main).map_err(blame(main.path))?;
        let mut program = Self {
            modules: Vec::new(),
            layout,
            types: Numbering::new(),
            names: Numbering::new(),
            functions: Numbering::new(),
            slots: Vec::new(),
            addresses: HashMap::new(),
            variables: Vec::new(),
            tag_count: 1,
            own_symbols: BTreeMap::new(),
            missing: Numbering::new(),
        };
        program.add(main, place).map_err(blame(main.path))?;
        for input in inputs.iter().skip(RUNTIME) {
            let place = program.layout.add(input).map_err(blame(input.path))?;
            program.add(input, place).map_err(blame(input.path))?;
        }
        program.slots = vec![None; program.layout.table_end as usize];
        program.add_own_symbols().map_err(blame(main.path))?;
        for (number, input) in inputs.iter().enumerate() {
            symbols::resolve_functions(&mut program, number).map_err(blame(input.path))?;
            program.fill_slots(number).map_err(blame(input.path))?;
        }
        // Addresses of functions are known only when all modules have filled their slots.
        for (number, input) in inputs.iter().enumerate() {
            symbols::resolve_globals(&mut program, number).map_err(blame(input.path))?;
        }
        Ok(program)
    }

    fn add(&mut self, input: &'a Input<'a>, place: Place) -> Result<()> {
        let mut types = Vec::new();
        for ty in &input.types {
            let convert = |types: &[wasmparser::ValType]| -> Result<Vec<ValType>> {
                types.iter().copied().map(value_type).collect()
            };
            let ty = FuncType::new(convert(ty.params())?, convert(ty.results())?);
            types.push(self.types.number(ty));
        }
        self.modules.push(Module {
            input,
            place,
            types,
            functions: Vec::new(),
            globals: Vec::new(),
            tags: Vec::new(),
            first_tag: self.tag_count,
        });
        self.tag_count += count(&input.tags);
        Ok(())
    }

    fn add_own_symbols(&mut self) -> Result<()> {
        if let Some(stack) = self.layout.stack.clone() {
            let pointer = self.variable(stack.end);
            self.own_symbols.extend([
                ("__stack_pointer", pointer),
                ("__stack_low", Global::Constant(stack.start)),
                ("__stack_high", Global::Constant(stack.end)),
                ("__heap_base", Global::Constant(stack.end)),
            ]);
        }
        let info = self.layout.reserve(0, crate::layout::ALIGNMENT)?.start;
        self.own_symbols.insert("link_info", Global::Constant(info));
        Ok(())
    }

    fn fill_slots(&mut self, number: usize) -> Result<()> {
        let module = at(&self.modules, number)?;
        let bases = symbols::bases(module);
        for (offset, functions) in &module.input.elements {
            let start = offset_in(&module.place.table, (offset, count(functions)), &bases)?;
            let slots = (start..).zip(self.slots.iter_mut().skip(start as usize));
            for ((address, slot), index) in slots.zip(functions) {
                let function = *at(&module.functions, *index)?;
                *slot = Some(function);
                self.addresses.entry(function).or_insert(address);
            }
        }
        Ok(())
    }

    pub(crate) fn variable(&mut self, value: u32) -> Global {
        self.variables.push(value);
        Global::Variable(count(&self.variables) - 1)
    }

    pub(crate) fn address_of(&mut self, function: Function) -> Result<u32> {
        let address = *self.addresses.entry(function).or_insert_with(|| {
            self.slots.push(Some(function));
            count(&self.slots) - 1
        });
        if address >= MAX_SLOTS {
            return Err(Problem::TooLarge);
        }
        Ok(address)
    }

    pub(crate) fn type_of(&self, function: Function) -> Result<u32> {
        match function {
            Function::Host { ty, .. } | Function::Generated { ty, .. } => Ok(ty),
            Function::Defined { module, index } => {
                let module = at(&self.modules, module)?;
                at(&module.types, *at(&module.input.functions, index)?).copied()
            }
        }
    }

    pub(crate) fn signature(&self, function: Function) -> Result<&FuncType> {
        at(&self.types.items, self.type_of(function)?)
    }

    pub(crate) fn exported(&self, module: usize, name: &str) -> Option<Function> {
        let input = self.modules.get(module)?.input;
        let index = input.export(name, ExternalKind::Func)?;
        Some(Function::Defined { module, index })
    }

    /// An exported function that the linker itself calls, with this number of i32 and no result.
    pub(crate) fn procedure(
        &self,
        module: usize,
        name: &str,
        parameters: usize,
    ) -> Result<Option<Function>> {
        let Some(function) = self.exported(module, name) else {
            return Ok(None);
        };
        if *self.signature(function)? != FuncType::new(vec![ValType::I32; parameters], []) {
            return Err(Problem::Needs(format!("{name} with its usual type")));
        }
        Ok(Some(function))
    }

    /// Without side modules nothing would catch an exception, so throwing one is a trap. The
    /// program is then faster, and older servers accept it.
    pub(crate) fn has_exceptions(&self) -> bool {
        self.modules.len() > RUNTIME + 1
    }
}

/// There is no JavaScript, so a reference to one of its values becomes an i32 that is always 0.
pub(crate) fn value_type(ty: wasmparser::ValType) -> Result<ValType> {
    match ty {
        wasmparser::ValType::EXTERNREF | wasmparser::ValType::I32 => Ok(ValType::I32),
        wasmparser::ValType::I64 => Ok(ValType::I64),
        wasmparser::ValType::F32 => Ok(ValType::F32),
        wasmparser::ValType::F64 => Ok(ValType::F64),
        wasmparser::ValType::V128 => Ok(ValType::V128),
        wasmparser::ValType::Ref(_) => Err(Problem::Unsupported("a reference as a value")),
    }
}
