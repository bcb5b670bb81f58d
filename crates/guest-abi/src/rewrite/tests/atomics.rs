//! Where lowered atomic instructions trap. An end-to-end test compares their results with those in a
//! browser.

use super::*;

#[test]
fn waiting_traps_and_so_does_an_address_that_is_outside_or_not_aligned() {
    for (body, expected) in [
        ("(i32.atomic.load offset=3 (i32.const 1))", Some(0)),
        ("(i32.atomic.load offset=2 (i32.const 4))", None),
        ("(i32.atomic.load offset=4 (i32.const -4))", None),
        (
            "(i32.atomic.rmw16.add_u (i32.const 2) (i32.const 1))",
            Some(0),
        ),
        ("(i32.atomic.rmw16.add_u (i32.const 1) (i32.const 1))", None),
        (
            "(memory.atomic.notify (i32.const 4) (i32.const 1))",
            Some(0),
        ),
        ("(memory.atomic.notify (i32.const 2) (i32.const 1))", None),
        (
            "(memory.atomic.notify (i32.const 65536) (i32.const 1))",
            None,
        ),
        (
            "(memory.atomic.wait32 (i32.const 0) (i32.const 1) (i64.const 0))",
            None,
        ),
        ("(atomic.fence) (try_table) (i32.const 7)", Some(7)),
    ] {
        let original = module(&format!(r#"(func (export "f") (result i32) {body})"#));
        let results = Run::rewritten(&original).call("f", &[]);
        assert_eq!(results.and_then(|all| all[0].i32()), expected, "{body}");
        let error = rewrite_by(2, &original).unwrap_err().to_string();
        assert!(error.starts_with("it uses atomics"), "{body}: {error}");
    }
}
