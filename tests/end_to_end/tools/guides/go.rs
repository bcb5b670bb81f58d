//! The example in Go.

use super::{Example, GO_TOOL};

#[test]
fn a_go_tool_that_others_wrote_runs_as_it_is() {
    Example::titled(GO_TOOL).does_what_is_shown();
}
