//! Parts of the home page.

pub(crate) mod cards;
mod figure;
pub(crate) mod hero;
pub(crate) mod how;
mod now;
pub(crate) mod numbers;
pub(crate) mod projects;
mod thanks;
