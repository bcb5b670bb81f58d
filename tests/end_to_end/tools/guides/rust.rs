//! The examples in Rust. `cargo xtask test` has already run their cargo commands.

use super::{Example, RUST, RUST_TOOL};

#[test]
fn the_rust_example_goes_from_nothing_to_a_job_that_three_volunteers_computed() {
    let mut example = Example::titled(RUST);
    let _cluster = example.starts_volunteers();
    example.does_what_is_shown();
}

#[test]
fn a_rust_tool_that_others_wrote_runs_as_it_is() {
    Example::titled(RUST_TOOL).does_what_is_shown();
}
