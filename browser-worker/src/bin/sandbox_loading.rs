//! Entry point of the sandbox worker for programs that can load side modules. It contains the
//! rewriter, which browsers need not download for other programs.

mod wasi_exports;

fn main() {
    browser_worker::sandbox::start(Some(shared::guest::rewrite::meter_side_module));
}
