//! From the bytes of a module to loaded code. Code cannot be unloaded, so the run keeps each module.

use super::module::Module;
use super::translate::{self, Slots};
use super::{boundary, features};
use crate::side_module::{self, Builder, PACKAGE_SLOTS, Refusal, narrow};
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use wasmparser::{FuncValidatorAllocations, Parser, Payload, ValidPayload, Validator};

/// Each side module puts its installer here. That puts the other functions into free slots, so the
/// side module is the same whatever the task has loaded before.
const INSTALLER_SLOT: u32 = PACKAGE_SLOTS.start;

const TOO_LARGE: &str = "the WebAssembly module is too large for volunteers to compile: \
    use a smaller build of the package";
const TOO_MANY: &str = "the WebAssembly modules of this task are too many or too large together: \
    use fewer modules, or smaller builds";

thread_local! {
    static COMPILED: RefCell<BTreeMap<&'static [u8], Result<&'static Compiled, String>>> =
        const { RefCell::new(BTreeMap::new()) };
    static NEXT_SLOT: Cell<u32> = const { Cell::new(INSTALLER_SLOT + 1) };
}

pub(super) struct Compiled {
    pub(super) module: Module,
    pub(super) slots: Slots,
}

/// Whether the script has compiled a module in this run.
pub(crate) fn has_compiled() -> bool {
    COMPILED.with_borrow(|all| !all.is_empty())
}

pub(super) fn is_valid(bytes: &[u8]) -> bool {
    let mut validator = Validator::new_with_features(features::SUPPORTED);
    validator.validate_all(bytes).is_ok()
}

/// The error is the message of a `CompileError`.
pub(super) fn compile(bytes: &[u8]) -> Result<&'static Compiled, String> {
    COMPILED.with_borrow_mut(|all| {
        if let Some(known) = all.get(bytes) {
            return known.clone();
        }

        let bytes = &*bytes.to_vec().leak();
        let compiled = translate_and_load(bytes).map(|compiled| &*Box::leak(Box::new(compiled)));
        all.insert(bytes, compiled.clone());
        compiled
    })
}

fn translate_and_load(bytes: &'static [u8]) -> Result<Compiled, String> {
    let (module, mut builder) =
        translate_functions(bytes).map_err(|error| features::explain(&error))?;

    // Nothing can call such a module, which typically only tests for a feature.
    if module.escaping.is_empty() {
        let slots = Slots::default();
        return Ok(Compiled { module, slots });
    }

    let first = NEXT_SLOT.get();
    let slots = translate::add_entries(&module, &mut builder, INSTALLER_SLOT, first);
    let end = first + narrow(slots.count());
    if end > PACKAGE_SLOTS.end {
        let is_first = first == INSTALLER_SLOT + 1;
        let message = if is_first { TOO_LARGE } else { TOO_MANY };
        return Err(message.to_owned());
    }

    side_module::load(&builder.finish()).map_err(|refusal| match refusal {
        Refusal::Exhausted => TOO_MANY,
        Refusal::Unacceptable => TOO_LARGE,
    })?;
    boundary::install(INSTALLER_SLOT, first);
    NEXT_SLOT.set(end);
    Ok(Compiled { module, slots })
}

/// Each function of the module keeps its index in the side module.
fn translate_functions(bytes: &'static [u8]) -> wasmparser::Result<(Module, Builder)> {
    let mut module = Module::default();
    let mut builder = Builder::default();
    let mut allocations = FuncValidatorAllocations::default();
    let mut validator = Validator::new_with_features(features::SUPPORTED);
    let mut parser = Parser::new(0);
    parser.set_features(features::SUPPORTED);

    for payload in parser.parse_all(bytes) {
        let payload = payload?;
        if let ValidPayload::Func(function, body) = validator.payload(&payload)? {
            let mut validator = function.into_validator(allocations);
            translate::add_function(&module, &mut builder, &mut validator, &body)?;
            allocations = validator.into_allocations();
            continue;
        }

        let has_imports = matches!(payload, Payload::ImportSection(_));
        module.read(payload)?;
        if has_imports {
            translate::add_imports(&module, &mut builder);
        }
    }
    Ok((module, builder))
}
