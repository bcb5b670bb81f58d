//! See `kernels::interpreter`.

fn main() {
    kernels::run(kernels::interpreter::checksum);
}
