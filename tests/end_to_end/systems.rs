//! Packages and services as users install them, builds for other systems, and the CI script.

mod ci_script;
mod client_only;
mod demo;
mod emulated;
mod installed;
mod service;
mod tutorial;
mod wheel;
