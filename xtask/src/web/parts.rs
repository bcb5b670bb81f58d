//! Splits the pages' module. What only some pages need becomes parts, which `web-ui/src/parts.rs`
//! names and `web-ui/static/loader.js` fetches.

use super::assets::Assets;
use super::{read, starters};
use anyhow::{Context as _, Result, anyhow, ensure};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use walrus::{ModuleConfig, RawCustomSection, passes};
use wasm_split_cli_support::{Options, transform};

/// Name of the loader in the module's imports. Its file is named by its contents, which have the
/// names of all parts.
const LOADER: &str = "./loader.js";

/// A smaller chunk gets no file of its own, bytes. The split makes a chunk for each set of parts
/// that share code, and most chunks are tiny. As files they would need dozens of requests, and
/// brotli would gain little.
const OWN_FILE_FROM: usize = 64_000;
/// Name of the custom sections that hold small chunks. Each has the chunk's number in four bytes,
/// most significant first, and then its module.
const CHUNK_SECTION: &str = "chunk";

/// A module that was split.
pub(super) struct SplitModule {
    /// The part that all pages need, for wasm-bindgen.
    pub(super) first: PathBuf,
    /// Name of the script that fetches the others.
    pub(super) loader: String,
}

impl SplitModule {
    /// Splits a module, and adds the parts and their loader to the assets.
    pub(super) fn of(wasm: &Path, assets: &mut Assets) -> Result<Self> {
        let whole = read(wasm)?;
        let folder = wasm.with_extension("parts");
        let first = folder.join("first.wasm");
        let mut options = Options::new(&whole);
        options.output_dir = &folder;
        options.main_out_path = &first;
        options.link_name = LOADER;
        let split = transform(options);
        let split = split.map_err(|error| anyhow!("cannot split {}: {error:#}", wasm.display()))?;

        // Both by the names that the split has given.
        let (mut own_modules, mut chunks) = (BTreeMap::new(), BTreeMap::new());
        for (number, path) in (0_u32..).zip(&split.split_modules) {
            let name = path.file_stem().and_then(|stem| stem.to_str());
            let name = name.context("parts have plain names")?;
            if let Some(part) = name.strip_prefix("split_") {
                own_modules.insert(part, read(path)?);
            } else {
                chunks.insert(name, Chunk::new(number, &read(path)?, assets)?);
            }
        }
        let mut parts = BTreeMap::new();
        for (part, needed) in &split.prefetch_map {
            let (mut files, mut sections) = (Vec::new(), Vec::new());
            for name in needed.iter().filter(|name| !name.starts_with("split_")) {
                match chunks.get(name.as_str()).context("a part lacks a chunk")? {
                    Chunk::File(file) => files.push(file.clone()),
                    Chunk::Section(section) => sections.push(section.clone()),
                }
            }
            let own = own_modules.get(part.as_str());
            let own = own.with_context(|| format!("the part {part} has no code of its own"))?;
            let own = compact(own, sections)?;
            files.push(assets.add(&format!("web-ui-{part}"), "wasm", own));
            parts.insert(part.as_str(), files);
        }
        let script = read(&crate::cargo::workspace().join("web-ui/static/loader.js"))?;
        let loader = assets.add("web-ui-loader", "js", starters::loader(script, &parts));
        Ok(Self { first, loader })
    }

    /// The script of wasm-bindgen with the real name of the loader.
    pub(super) fn with_loader(&self, glue: &str) -> Result<Vec<u8>> {
        let import = format!("from \"{LOADER}\"");
        ensure!(
            glue.contains(&import),
            "wasm-bindgen no longer writes {import}"
        );
        let named = format!("from \"./{}\"", self.loader);
        Ok(glue.replace(&import, &named).into_bytes())
    }
}

/// Code that several parts need, and where browsers find it.
enum Chunk {
    /// Name of its asset.
    File(String),
    /// The file of each of these parts has a copy.
    Section(RawCustomSection),
}

impl Chunk {
    fn new(number: u32, wasm: &[u8], assets: &mut Assets) -> Result<Self> {
        let module = compact(wasm, Vec::new())?;
        if module.len() >= OWN_FILE_FROM {
            return Ok(Self::File(assets.add("web-ui-shared", "wasm", module)));
        }
        Ok(Self::Section(RawCustomSection {
            name: CHUNK_SECTION.to_owned(),
            data: [number.to_be_bytes().as_slice(), &module].concat(),
        }))
    }
}

/// The same module with more sections, without names, and with numbers as short as they can be. The
/// linker gives five bytes to each number that the split may change.
fn compact(wasm: &[u8], sections: Vec<RawCustomSection>) -> Result<Vec<u8>> {
    let mut module = ModuleConfig::new()
        .generate_name_section(false)
        .generate_producers_section(false)
        .parse(wasm)
        .context("a part is no module")?;
    passes::gc::run(&mut module);
    for section in sections {
        module.customs.add(section);
    }
    Ok(module.emit_wasm())
}
