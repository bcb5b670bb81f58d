//! Interprets programs with wasmi.

mod instance;
mod thread_time;

pub(crate) use instance::InterpretedInstance;

use crate::side_modules::SideModules;
use instance::State;
use std::sync::Arc;
use std::time::Duration;
use wasmi::{CompilationMode, Config, CustomFuelCosts, Linker, Module};

/// Name that volunteers report.
pub(crate) const NAME: &str = "wasmi 2.0";

/// Maximum depth of calls: well above the 4,096 frames of the stack budget (GUEST.md section 3), so
/// that the budget ends a recursion first, and low enough for the host.
const MAX_CALL_DEPTH: usize = 8_192;
/// Maximum size of wasmi's value stack, in bytes.
const MAX_STACK_BYTES: usize = 8 << 20;
/// Stacks that each program keeps for later runs.
const CACHED_STACKS: usize = 2;

/// The functions of a longer module are translated when they are first called, bytes. A run calls
/// few of them, and translating all takes each process seconds.
const MAX_EAGER_BYTES: usize = 512 << 10;

/// Is told the computing time of a run, in parts while it goes on.
pub(crate) type TimeCounter = Arc<dyn Fn(Duration) + Send + Sync>;

/// A program that wasmi can run.
///
/// Each has its own wasmi engine, because an engine never frees the code of its modules.
#[derive(Clone)]
pub(crate) struct Program {
    engine: wasmi::Engine,
    linker: Arc<Linker<State>>,
    module: Module,
    pub(crate) side_modules: Arc<SideModules<Module>>,
    time_counter: Option<TimeCounter>,
}

impl Program {
    /// Validates a whole module, so that an unusable one fails here and not during a task.
    pub(crate) fn new(module: &[u8], time_counter: Option<TimeCounter>) -> Result<Self, String> {
        let mut config = config();
        if module.len() > MAX_EAGER_BYTES {
            config.compilation_mode(CompilationMode::LazyTranslation);
        }
        let engine = wasmi::Engine::new(&config);
        let module = Module::new(&engine, module).map_err(|error| error.to_string())?;

        let for_side = engine.clone();
        let side_modules = SideModules::new(move |side| Module::new(&for_side, side).ok());
        Ok(Self {
            side_modules: Arc::new(side_modules),
            linker: Arc::new(instance::linker(&engine)),
            engine,
            module,
            time_counter,
        })
    }
}

fn config() -> Config {
    let mut config = Config::default();
    config
        .wasm_mutable_global(true)
        .wasm_sign_extension(true)
        .wasm_saturating_float_to_int(true)
        .wasm_bulk_memory(true)
        .wasm_multi_value(true)
        .wasm_reference_types(true)
        .wasm_simd(true)
        .wasm_relaxed_simd(false)
        .wasm_tail_call(false)
        .wasm_extended_const(false)
        .wasm_multi_memory(false)
        .wasm_custom_page_sizes(false)
        .wasm_wide_arithmetic(false)
        .allow_start_fn(false)
        .ignore_custom_sections(true)
        .compilation_mode(CompilationMode::Eager)
        .set_max_recursion_depth(MAX_CALL_DEPTH)
        .set_max_stack_height(MAX_STACK_BYTES)
        .set_max_cached_stacks(CACHED_STACKS)
        // wasmi's fuel only interrupts a run for the watchdog. Programs count their own fuel.
        .consume_fuel(true)
        // Copying costs what it does by default (`DefaultFuelCosts` in wasmi_core). Translating is
        // free, so that it never interrupts a call.
        .fuel_cost(CustomFuelCosts {
            bytes_copied_per_fuel: 64,
            fuel_per_bytes_translated: 0,
            fuel_per_bytes_validated: 0,
        });
    config
}
