//! Leaves room in the module's table for the functions that `src/jit.rs` compiles.

fn main() {
    // The program's own functions begin at this index (`wasm-ld --help`).
    let table_base = 2048;
    println!("cargo::rustc-link-arg-bins=--table-base={table_base}");
    println!("cargo::rustc-env=TABLE_BASE={table_base}");
}
