//! Finds the sources of zlib in the crate libz-sys. The binary carries them, so that
//! `program build` needs nothing beside the compiler. The crate itself is never compiled.

use std::error::Error;
use std::path::PathBuf;
use std::process::{Command, Stdio};

fn main() -> Result<(), Box<dyn Error>> {
    // Cargo downloads the crate if necessary, and checks it against Cargo.lock.
    let asked = Command::new(std::env::var_os("CARGO").ok_or("cargo does not name itself")?)
        .args(["metadata", "--format-version=1", "--locked"])
        .args(["--features=zlib-sources", "--filter-platform"])
        .arg(std::env::var_os("TARGET").ok_or("cargo names no target")?)
        .stderr(Stdio::inherit())
        .output()?;
    let metadata = String::from_utf8(asked.stdout)?;
    // A parser for JSON would have to be compiled a second time for this one field.
    let fields = metadata.split(r#""manifest_path":""#).skip(1);
    let manifests = fields.filter_map(|rest| Some(rest.split_once('"')?.0));
    let mut folders =
        manifests.map(|path| PathBuf::from(path.replace(r"\\", r"\")).with_file_name("src/zlib"));
    let folder = folders.find(|folder| folder.join("gzread.c").is_file());
    let folder = folder.ok_or("cargo metadata does not name the crate libz-sys")?;
    println!("cargo::rustc-env=ZLIB_SOURCES={}", folder.display());
    println!("cargo::rerun-if-changed={}", folder.display());
    println!("cargo::rerun-if-changed=../../Cargo.lock");
    Ok(())
}
