//! What native programs need from their machine: a clock, randomness, private files, known ledgers,
//! local addresses, outgoing connections, child processes, and printing that survives a closed
//! pipe.

/// Like the standard library's, but it does not panic if stderr is closed:
/// `manyhands … 2>&1 | head -1`.
#[macro_export]
macro_rules! eprintln {
    ($($words:tt)*) => {{
        use std::io::Write as _;
        let _ = writeln!(std::io::stderr(), $($words)*);
    }};
}

/// The same for stdout.
#[macro_export]
macro_rules! println {
    ($($words:tt)*) => {{
        use std::io::Write as _;
        let _ = writeln!(std::io::stdout(), $($words)*);
    }};
}

pub mod battery;
pub mod clock;
pub mod copied;
pub mod data_dir;
pub mod entropy;
pub mod files;
pub mod instance;
pub mod known_ledgers;
pub mod links;
pub mod output_folder;
pub mod own_address;
pub mod own_program;
pub mod paths;
pub mod priority;
pub mod private_file;
pub mod processor_time;
pub mod python;
pub mod remote;
pub mod signals;
pub mod tools;
