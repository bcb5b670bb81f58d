//! Metering of version 1. A loop pays at each iteration for all its instructions outside inner
//! loops, and a function pays at its entry for those outside loops (GUEST.md section 3, items 3
//! and 4).

mod emit;
mod plan;

pub(super) use emit::function;
pub(super) use plan::{Plan, Planner};
