//! Each version of the rewriter gives the same modules as when it was released, byte for byte,
//! because publishers have signed them.

use super::data::unpack;
use coordinator::store::{Store, StoreTarget};
use shared::guest::rewrite::rewrite_by;
use shared::ids::Digest;

/// Larger than every released module.
const MAX_BYTES: u64 = 1 << 24;

#[tokio::test]
async fn released_programs_are_rewritten_to_the_bytes_that_their_publishers_signed() {
    assert_rewritten_alike("format-1", 1, 8).await;
    assert_rewritten_alike("format-2", 2, 11).await;
}

async fn assert_rewritten_alike(format: &str, rewriter: u16, count: usize) {
    let (_user, home) = unpack(format);
    let target = StoreTarget::Sqlite(home.join("coordinator/manyhands.sqlite"));
    let store = Store::open(&target).await.expect("the released database");
    let programs = store.programs_page(None, 100).await.expect("its programs");
    assert_eq!(programs.items.len(), count);
    for program in programs.items {
        let prog = program.prog;
        assert_eq!(prog.rewriter, rewriter, "{}", prog.name);
        let original = store.blob_bytes(prog.original_sha256, MAX_BYTES).await;
        let original = original.unwrap().expect("the module as it was uploaded");
        let rewritten = rewrite_by(rewriter, &original).expect("it is a program");
        let found = Digest::of(&rewritten.module);
        assert_eq!(found, prog.module_sha256, "{}", prog.name);
    }
}

/// Functions that use features which no released program has. `MANY` stands for 130 types.
const MODULES: [(&str, &str); 6] = [
    (
        "tables and bulk memory",
        r#"(table 4 funcref) (elem $e func $f $f) (data $d "words")
        (func $f (param i32) (result i32)
            (memory.init $d (i32.const 0) (i32.const 0) (local.get 0))
            (memory.copy (i32.const 9) (i32.const 0) (local.get 0))
            (memory.fill (i32.const 9) (i32.const 0) (local.get 0))
            (table.init $e (i32.const 0) (i32.const 0) (i32.const 2))
            (table.copy (i32.const 2) (i32.const 0) (i32.const 1))
            (table.fill (i32.const 3) (ref.func $f) (i32.const 1))
            (loop (memory.fill (i32.const 0) (i32.const 1) (local.get 0)))
            (call_indirect (param i32) (result i32) (i32.const 1) (i32.const 2)))"#,
    ),
    (
        "vectors",
        r"(func (param v128) (result v128) (local v128 f32)
            (local.set 1 (f32x4.mul (local.get 0) (local.get 0)))
            (v128.store (i32.const 0) (f64x2.sqrt (local.get 1)))
            (v128.store8_lane offset=70000 3 (i32.const 0) (local.get 1))
            (v128.store16_lane offset=70000 3 (i32.const 0) (local.get 1))
            (f32x4.pmin (f32x4.splat (f32.div (local.get 2) (local.get 2))) (local.get 0)))",
    ),
    (
        "floats through locals",
        r"(func (param f64) (result i64) (local f64 f64 i32)
            (loop $more
                (local.set 1
                    (f64.add (local.get 0) (local.tee 2 (f64.neg (f64.sqrt (local.get 1))))))
                (br_if $more (local.tee 3 (i32.sub (local.get 3) (i32.const 1)))))
            (f64.store (i32.const 0) (f64.copysign (local.get 1) (local.get 2)))
            (i64.reinterpret_f64 (f64.promote_f32 (f32.demote_f64 (local.get 2)))))",
    ),
    (
        "ways out and dead code",
        r"(func $two (param i32) (result i32 f64)
            (block $out (result i32 f64)
                (loop $again
                    (br_if $again (local.get 0))
                    (br_table $out 2 $out (i32.const 1) (f64.const 2) (local.get 0)))
                (unreachable) (loop $dead (br $dead)))
            (return))
        (func (param i32)
            (if (local.get 0) (then (return)) (else (drop (drop (call $two (i32.const 1)))))))",
    ),
    (
        "calls and growth in loops",
        r"(func $deep (param i32)
            (loop $outer
                (loop $inner (br_if $inner (i32.load (i32.const 0))))
                (if (i32.eqz (call $yield)) (then (call $deep (i32.const 1)) (unreachable)))
                (br_if $outer (memory.grow (local.get 0)))))
        (func (drop (ref.func $yield)) (call $deep (i32.const 3)))",
    ),
    (
        "a large frame that calls nothing",
        r"(func (local MANY v128) (local.set 130 (v128.const i64x2 1 2)))
        (func (param i32) (result i32) (i32.add (local.get 0) (i32.const 1)))",
    ),
];

/// The snapshots were made with the released rewriters. Update them only to add a module.
#[test]
fn released_versions_make_the_same_bytes_of_whatever_a_module_has() {
    insta::assert_snapshot!("version_1", hashes(1));
    insta::assert_snapshot!("version_2", hashes(2));
}

fn hashes(version: u16) -> String {
    let lines = MODULES.map(|(name, functions)| {
        let functions = functions.replace("MANY", &"i64 ".repeat(130));
        let text = format!(
            r#"(module
            (import "wasi_snapshot_preview1" "sched_yield" (func $yield (result i32)))
            (memory (export "memory") 1)
            (func (export "_start"))
            (export "yield" (func $yield))
            {functions})"#
        );
        let module = wat::parse_str(text).unwrap_or_else(|error| panic!("{name}: {error}"));
        let module = rewrite_by(version, &module).unwrap_or_else(|error| panic!("{name}: {error}"));
        format!("{} {name}", Digest::of(&module.module))
    });
    lines.join("\n")
}
