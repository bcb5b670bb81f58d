//! Leaves room in the module's table for the functions of side modules (`src/side_module.rs`).

fn main() {
    // The program's own functions begin at this index (`wasm-ld --help`).
    let table_base = 20_480;
    println!("cargo::rustc-link-arg-bins=--table-base={table_base}");
    println!("cargo::rustc-env=TABLE_BASE={table_base}");
}
