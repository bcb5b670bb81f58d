//! Replays the event logs of versions up to 0.5.0, with the scheduler of that version as a
//! WebAssembly module. `cargo xtask frozen-scheduler` builds it, and its patch defines the exports.

use crate::failure::{Exit, with_exit};
use anyhow::{Context as _, Result};
use std::io::Read;
use wasmi::{Config, Engine, Instance, Memory, Module, Store, TypedFunc};

const MODULE: &[u8] = include_bytes!("scheduler-0.5.0.wasm");
/// Largest accepted frame, in bytes. A job of a million tasks needs 128 KiB.
const MAX_FRAME_BYTES: u32 = 16 << 20;
/// At least as deep as the module's own stack of 8 MiB allows.
const MAX_CALL_DEPTH: usize = 1 << 19;
const MAX_STACK_BYTES: usize = 256 << 20;

pub(super) struct FrozenReplay {
    store: Store<()>,
    instance: Instance,
    memory: Memory,
    reserve_frame: TypedFunc<u32, u32>,
    replay_frame: TypedFunc<(), u32>,
}

impl FrozenReplay {
    pub(super) fn new() -> Result<Self> {
        let mut config = Config::default();
        config
            .set_max_recursion_depth(MAX_CALL_DEPTH)
            .set_max_stack_height(MAX_STACK_BYTES);
        let engine = Engine::new(&config);
        let module = Module::new(&engine, MODULE)?;
        let mut store = Store::new(&engine, ());
        let instance = Instance::new(&mut store, &module, &[])?;
        let memory = instance.get_memory(&store, "memory");
        Ok(Self {
            memory: memory.context("the module exports no memory")?,
            reserve_frame: instance.get_typed_func(&store, "reserve_frame")?,
            replay_frame: instance.get_typed_func(&store, "replay_frame")?,
            instance,
            store,
        })
    }

    /// Replays the next frame of the file. Returns false at its end.
    pub(super) fn replay_next(&mut self, file: &mut impl Read) -> Result<bool> {
        let Some(frame) = next_frame(file)? else {
            return Ok(false);
        };
        let status = self.replay(&frame);
        let status = status.context("the scheduler of version 0.5.0 has crashed on this log")?;
        if status == 0 {
            return Ok(true);
        }
        let after = self.events()?;
        let words = if status == 1 {
            format!("what follows event {after} is no frame of a log")
        } else {
            format!(
                "the schedule differs from the recorded one, at event {after} or up to 1000 events before"
            )
        };
        Err(with_exit(Exit::VerificationFailed, words))
    }

    pub(super) fn events(&mut self) -> Result<u64> {
        self.count("events")
    }

    pub(super) fn effects(&mut self) -> Result<u64> {
        self.count("effects")
    }

    fn replay(&mut self, frame: &[u8]) -> Result<u32> {
        let length = frame.len().try_into()?;
        let address = self.reserve_frame.call(&mut self.store, length)?;
        self.memory
            .write(&mut self.store, address as usize, frame)?;
        Ok(self.replay_frame.call(&mut self.store, ())?)
    }

    fn count(&mut self, export: &str) -> Result<u64> {
        let count = self.instance.get_typed_func(&self.store, export)?;
        Ok(count.call(&mut self.store, ())?)
    }
}

/// Reads the next frame. `None` at the end, and for a last frame that is incomplete because the
/// coordinator was killed while writing it.
fn next_frame(file: &mut impl Read) -> Result<Option<Vec<u8>>> {
    let mut frame = Vec::new();
    file.by_ref().take(4).read_to_end(&mut frame)?;
    let Ok(len) = frame.as_slice().try_into().map(u32::from_be_bytes) else {
        return Ok(None);
    };
    if len > MAX_FRAME_BYTES {
        let words = format!(
            "a frame of {len} bytes is too large: this is not an event log, or it is damaged"
        );
        return Err(with_exit(Exit::VerificationFailed, words));
    }
    frame.clear();
    file.by_ref().take(len.into()).read_to_end(&mut frame)?;
    Ok((frame.len() as u64 == u64::from(len)).then_some(frame))
}
