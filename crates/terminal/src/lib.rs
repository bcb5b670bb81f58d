//! What the command line shares with the libraries that work for it: messages and progress bars on
//! stderr, errors that carry an exit code, and the files that the user names.

#[macro_use(eprintln)]
extern crate platform;

pub mod console;
pub mod event;
pub mod failure;
pub mod progress;
pub mod remedy;
pub mod small_file;
