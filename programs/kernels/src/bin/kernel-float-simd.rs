//! See `kernels::float_simd`.

fn main() {
    kernels::run(kernels::float_simd::checksum);
}
