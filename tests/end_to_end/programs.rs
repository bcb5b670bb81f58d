//! The built-in programs, run on this machine and compared with known results.

mod align;
mod build;
mod build_systems;
mod csv_stats;
mod examples;
mod fractal;
mod functions;
mod grep;
mod javascript;
mod job;
mod kmers;
mod mandelbrot;
mod montecarlo;
mod nqueens;
mod primes;
mod python;
mod wordcount;
