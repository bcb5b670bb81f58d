//! Entry point of the sandbox worker, which runs guests.

mod wasi_exports;

fn main() {
    browser_worker::sandbox::start(None);
}
