//! Programs that compilers and build systems make, and the guides for their authors.

mod build;
mod build_systems;
mod debugging;
pub(crate) mod guides;
mod packages;
