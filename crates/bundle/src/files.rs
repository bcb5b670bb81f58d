//! The embedded files: `Programs`, `Rewritten` and `Web`. The build script writes these structs,
//! because it chooses the folders.

include!(concat!(env!("OUT_DIR"), "/files.rs"));
