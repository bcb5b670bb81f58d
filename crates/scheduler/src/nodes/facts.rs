//! Facts of a node: what a policy program knows about it (TRUST.md section 3).

use super::node::Node;
use super::speed::Pace;
use crate::event::NodeInfo;
use shared::selection::{Engine, Facts};

impl Node {
    pub(super) fn facts(&self) -> Facts {
        Facts {
            proven: self.proven,
            streak: self.streak,
            engine: engine(self.engines),
            speed: self.pace.class(),
            memory_pages: self.memory_pages,
        }
    }
}

/// The facts of a node that joins, before its reputation is applied.
pub(super) fn first_facts(info: &NodeInfo) -> Facts {
    Facts {
        proven: false,
        streak: 0,
        engine: engine(info.engines),
        speed: Pace::default().class(),
        memory_pages: info.memory_pages,
    }
}

/// The bits are those of `hub/node_kinds.rs`.
const fn engine(bits: u8) -> Engine {
    match bits {
        0b1 => Engine::Wasmi,
        // A native node interprets a program only until it is compiled.
        0b10 | 0b11 => Engine::Wasmtime,
        0b100 => Engine::V8,
        0b1000 => Engine::SpiderMonkey,
        0b1_0000 => Engine::JavaScriptCore,
        _ => Engine::Unknown,
    }
}
