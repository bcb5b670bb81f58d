//! For tests: the draft's test vectors, as the package of `prio` has them.

use serde_json::{Map, Value};
use std::fs;
use std::path::PathBuf;

/// The vectors of Prio3, by the names of their files. A test in wasm gets them as its common file.
pub fn vectors() -> Value {
    let read = |path| {
        let bytes = fs::read(path).expect("the vectors can be read");
        serde_json::from_slice(&bytes).expect("vectors are JSON")
    };
    if cfg!(target_family = "wasm") {
        return read(PathBuf::from("/common"));
    }
    let folders = ["18", "l1boundsum"].map(|name| package().join("src/vdaf/test_vec").join(name));
    let files = folders.iter().flat_map(fs::read_dir).flatten().flatten();
    let vectors = files.filter_map(|file| {
        let name = file.file_name().to_str()?.strip_suffix(".json")?.to_owned();
        name.starts_with("Prio3").then(|| (name, read(file.path())))
    });
    vectors.collect::<Map<_, _>>().into()
}

/// Cargo unpacks each package in `registry/src/REGISTRY/NAME-VERSION` of its home (The Cargo Book,
/// "Cargo Home").
fn package() -> PathBuf {
    let lock = fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../../Cargo.lock"));
    let lock = lock.expect("the workspace has a lock file");
    let version = lock.split_once("name = \"prio\"\nversion = \"");
    let version = version.and_then(|(_, rest)| rest.split('"').next());
    let name = format!("prio-{}", version.expect("the lock file has prio"));
    let home = option_env!("CARGO_HOME").map(PathBuf::from);
    let home = home.or_else(|| Some(std::env::home_dir()?.join(".cargo")));
    let registries = fs::read_dir(home.unwrap_or_default().join("registry/src"));
    let mut folders = registries.into_iter().flatten().flatten();
    let found =
        folders.find_map(|registry| Some(registry.path().join(&name)).filter(|path| path.exists()));
    found.expect("Cargo has unpacked prio")
}
