//! NaNs that are made have the same bits everywhere, and all others keep theirs.

use super::*;

#[test]
fn a_nan_of_an_operator_has_the_canonical_bits_where_somebody_can_see_them() {
    let odd32 = Val::F32(wasmi::F32::from_bits(0xffa0_0001));
    let odd64 = Val::F64(wasmi::F64::from_bits(0xfff4_0000_0000_0001));
    for (ty, odd, bits, width) in [
        ("f32", &odd32, "2143289344", "i32"),
        ("f64", &odd64, "9221120237041090560", "i64"),
    ] {
        let seen = |expression: &str| {
            let text = format!(
                r#"(func (export "f") (param {ty}) (result {width}) ({width}.reinterpret_{ty} {expression}))"#
            );
            let [_, after] = both(&text, std::slice::from_ref(odd));
            after.expect("no trap").concat()
        };
        let x = "(local.get 0)";
        for operator in ["add", "sub", "mul", "div", "min", "max"] {
            let canonical = seen(&format!("({ty}.{operator} {x} {x})"));
            assert!(canonical.contains(bits), "{ty}.{operator}: {canonical}");
        }
        for operator in ["sqrt", "ceil", "floor", "trunc", "nearest"] {
            let canonical = seen(&format!("({ty}.{operator} {x})"));
            assert!(canonical.contains(bits), "{ty}.{operator}: {canonical}");
        }
        let through_chain = seen(&format!("({ty}.add ({ty}.mul {x} {x}) ({ty}.const 1))"));
        assert!(through_chain.contains(bits), "{through_chain}");
        // Values that were passed in keep their bits.
        let given = seen(x);
        assert!(!given.contains(bits), "{given}");
    }
}

#[test]
fn a_nan_in_a_local_is_canonical_where_somebody_can_see_it_and_what_was_given_keeps_its_bits() {
    let odd = Val::F64(wasmi::F64::from_bits(0xfff4_0000_0000_0001));
    let made = "(f64.add (local.get 0) (local.get 1))";
    let seen = |local| format!("(i64.reinterpret_f64 (local.get {local}))");
    let (one, other) = (seen(1), seen(2));
    for (body, is_canonical) in [
        // Only results are written to the local, and it is read after the loop.
        (
            format!(
                "(loop $more (local.set 1 {made})
                (br_if $more (i32.lt_u (local.tee 3 (i32.add (local.get 3) (i32.const 1))) (i32.const 3)))) {one}"
            ),
            true,
        ),
        (
            format!("(local.set 1 {made}) (local.set 2 (local.get 1)) {other}"),
            true,
        ),
        (
            format!("(local.set 2 (local.tee 1 {made})) (local.set 1 (local.get 0)) {other}"),
            true,
        ),
        // Written once with a result and once with a parameter.
        (
            format!("(local.set 1 {made}) (local.set 1 (local.get 0)) {one}"),
            false,
        ),
        (
            format!("(local.set 1 {made}) (local.set 2 (local.get 1)) (local.set 1 (local.get 0)) (local.set 2 (local.get 1)) {other}"),
            false,
        ),
    ] {
        let text = format!(
            r#"(func (export "f") (param f64) (result i64) (local f64 f64 i32) {body})"#
        );
        let [_, after] = both(&text, std::slice::from_ref(&odd));
        let after = after.expect("no trap").concat();
        assert_eq!(after.contains("9221120237041090560"), is_canonical, "{body}: {after}");
    }
}

#[test]
fn a_nan_that_was_made_is_canonical_in_memory_and_other_values_are_stored_as_they_are() {
    for (ty, int) in [("f32", "i32"), ("f64", "i64")] {
        let nans = ["nan:0x400001", "-nan:0x400001", "nan:0x1", "-nan"];
        for value in nans.into_iter().chain(["-0", "1.5", "inf", "-inf"]) {
            let value = format!("({ty}.const {value})");
            let body = format!(
                "({ty}.store offset=8 (i32.const 4) ({ty}.add {value} (local.get 0)))
                ({ty}.store (i32.const 0) {value})
                ({int}.load offset=8 (i32.const 4)) ({int}.load (i32.const 0))"
            );
            let text = format!(r#"(func (export "f") (result {int} {int}) (local {ty}) {body})"#);
            let [before, after] = both(&text, &[]).map(|results| results.expect("no trap"));
            assert_eq!(before[1], after[1], "{value}");
            if value.contains("nan") {
                let nan = if ty == "f32" {
                    "2143289344"
                } else {
                    "9221120237041090560"
                };
                assert!(after[0].contains(nan), "{value}: {after:?}");
            } else {
                assert_eq!(before[0], after[0], "{value}");
            }
        }
    }
}
