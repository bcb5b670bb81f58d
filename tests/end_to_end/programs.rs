//! The built-in programs, run on this machine and compared with known results.

mod align;
mod csv_stats;
mod examples;
mod fractal;
mod grep;
pub(crate) mod javascript;
pub(crate) mod job;
mod kmers;
mod mandelbrot;
mod montecarlo;
mod nqueens;
mod primes;
pub(crate) mod wordcount;
