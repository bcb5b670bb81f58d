//! The web part: the pages and the browser's workers, built to wasm, bound by wasm-bindgen, named
//! by their contents, compressed, and put where the coordinator embeds them.

mod assets;
mod first_load;
mod imports;
mod parts;
mod starters;

pub(crate) use assets::hex;

use crate::cargo::{self, Metadata};
use crate::{json, programs};
use anyhow::{Context as _, Result, bail, ensure};
use assets::Assets;
use parts::SplitModule;
use starters::Names;
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use wasm_bindgen_cli_support::{Bindgen, Output};

/// What the pages and workers are built for.
pub(crate) const TARGET: &str = "wasm32-unknown-unknown";
/// The crate of the workers; each of its programs becomes one.
const WORKERS: &str = "browser-worker";
/// The workers that run guests. The others start them, so they get their names first. The server
/// gives files that begin with `sandbox-` a policy of their own.
const SANDBOXES: [&str; 2] = ["sandbox", "sandbox-loading"];
/// Budget for [`first_load::kilobytes`] in a release.
const MAX_HOME_KB: f64 = 300.0;
/// Budget for [`first_load::largest_page`] in a release.
const MAX_PAGE_KB: f64 = 700.0;

/// How much work goes into small modules.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Size {
    /// For releases: as small as it gets.
    Small,
    /// For tests: built in a third of the time.
    Quick,
    /// For the demo: optimised only where it computes, like the demo's binary. With it, the browser
    /// tests would lose more time than the build saves.
    Unoptimised,
}

impl Size {
    const fn profile(self) -> &'static str {
        match self {
            Self::Small => "wasm",
            Self::Quick => "wasm-quick",
            Self::Unoptimised => "dev",
        }
    }

    /// The folder in which cargo leaves the modules of [`Self::profile`].
    const fn folder(self) -> &'static str {
        match self {
            Self::Small | Self::Quick => self.profile(),
            Self::Unoptimised => "debug",
        }
    }

    /// Compression level of brotli. The highest one takes a minute.
    const fn quality(self) -> i32 {
        match self {
            Self::Small => 11,
            Self::Quick => 5,
            Self::Unoptimised => 2,
        }
    }
}

/// The languages whose texts are no part of the pages' module.
const FETCHED_LANGUAGES: [&str; 1] = ["zh-CN"];
/// The workers that only other workers start.
const HELPERS: [&str; 3] = ["checker", "spreadsheet", "verifier"];

/// Fails if the pages of a release are too large. Those of a quick build are larger.
pub(crate) fn check_size(folder: &Path) -> Result<()> {
    let home = first_load::kilobytes(folder)?;
    ensure!(
        home <= MAX_HOME_KB,
        "a browser downloads {home:.0} kB before it shows the home page, more than \
         {MAX_HOME_KB:.0} kB: move code into a part in web-ui/src/parts.rs"
    );
    let (kilobytes, part) = first_load::largest_page(folder)?;
    ensure!(
        kilobytes <= MAX_PAGE_KB,
        "a browser downloads {kilobytes:.0} kB before it shows a page of the part `{part}`, more \
         than {MAX_PAGE_KB:.0} kB: divide the part in web-ui/src/parts.rs, or leave work to a worker"
    );
    Ok(())
}

/// Builds the web part into `folder`. Files that have not changed are not touched, so that the
/// crate `bundle` is not compiled needlessly.
pub(crate) fn build(size: Size, folder: &Path) -> Result<()> {
    let metadata = Metadata::of_workspace()?;
    let workers = workers(&metadata)?;
    compile(size.profile(), !workers.is_empty())?;
    let built = metadata.target_directory()?.join(TARGET);
    let built = built.join(size.folder());

    let mut assets = Assets::new(size.quality());
    let mut names = Names::default();
    let (sandboxes, workers): (Vec<_>, Vec<_>) = workers
        .into_iter()
        .partition(|worker| SANDBOXES.contains(&worker.as_str()));
    for sandbox in &sandboxes {
        let bound = Bound::of(&built.join(format!("{sandbox}.wasm")))?;
        let module = assets.add(sandbox, "wasm", bound.module);
        let glue = assets.add(&format!("{sandbox}-glue"), "js", bound.glue.into_bytes());
        let script = assets.add(sandbox, "js", starters::sandbox(&glue));
        names.add(sandbox, &script, &module);
    }
    let (helpers, others): (Vec<_>, Vec<_>) = workers
        .iter()
        .partition(|worker| HELPERS.contains(&worker.as_str()));
    for group in [helpers, others] {
        let to_workers = names.clone();
        for worker in group {
            let bound = Bound::of(&built.join(format!("{worker}.wasm")))?;
            let module = assets.add(worker, "wasm", bound.module);
            let glue = assets.add(&format!("{worker}-glue"), "js", bound.glue.into_bytes());
            let script = starters::of_url(&glue, &module, &to_workers);
            let script = assets.add(worker, "js", script);
            names.add(worker, &script, &module);
        }
    }
    for language in FETCHED_LANGUAGES {
        let texts = joined(&cargo::workspace().join("web-ui/locales").join(language))?;
        names.add_file(language, &assets.add(language, "ftl", texts));
    }
    pages(&mut assets, &built.join("web_ui.wasm"), names)?;
    assets.write(folder)
}

/// The files of a folder, in the order of their names. Leaves out hidden files, which editors and
/// file managers make.
fn files(folder: &Path) -> Result<Vec<PathBuf>> {
    let cannot = || format!("cannot read {}", folder.display());
    let mut files = Vec::new();
    for entry in std::fs::read_dir(folder).with_context(cannot)? {
        let entry = entry.with_context(cannot)?;
        if !entry.file_name().as_encoded_bytes().starts_with(b".") {
            files.push(entry.path());
        }
    }
    files.sort();
    Ok(files)
}

fn read(path: &Path) -> Result<Vec<u8>> {
    std::fs::read(path).with_context(|| format!("cannot read {}", path.display()))
}

/// All files of a folder in one, in the order of their names.
fn joined(folder: &Path) -> Result<Vec<u8>> {
    let mut all = Vec::new();
    for file in files(folder)? {
        all.extend(read(&file)?);
        all.push(b'\n');
    }
    Ok(all)
}

/// Removes the comments of a style sheet, which are a sixth of its compressed size. None of our
/// strings or URLs contains `/*`.
fn without_comments(mut style: &str) -> String {
    let mut kept = String::new();
    while let Some((before, rest)) = style.split_once("/*")
        && let Some((_, after)) = rest.split_once("*/")
    {
        kept.push_str(before);
        style = after;
    }
    kept + style
}

/// Adds the pictures of a folder. The pages know `NAME.svg` as `art-NAME`.
fn add_art(assets: &mut Assets, names: &mut Names, folder: &Path) -> Result<()> {
    for file in files(folder)? {
        let part = |part: Option<&OsStr>| part.and_then(OsStr::to_str).map(str::to_owned);
        let (stem, ending) = (part(file.file_stem()), part(file.extension()));
        let (Some(stem), Some(ending)) = (stem, ending) else {
            bail!("{} has no name such as art.svg", file.display());
        };
        let name = format!("art-{stem}");
        names.add_file(&name, &assets.add(&name, &ending, read(&file)?));
    }
    Ok(())
}

/// Adds the pages with their module. They know the names of all workers and pictures.
fn pages(assets: &mut Assets, wasm: &Path, mut names: Names) -> Result<()> {
    let folder = cargo::workspace().join("web-ui/static");
    add_art(assets, &mut names, &folder.join("art"))?;
    let read = |name: &str| read(&folder.join(name));
    let icon = assets.add("icon", "svg", read("icon.svg")?);
    // `crates/bundle/src/web/preview.rs` finds it by its name.
    assets.add("preview", "jpg", read("preview.jpg")?);
    let style = add_style(assets, "style", joined(&folder.join("style"))?)?;
    let early = assets.add("early", "js", read("early.js")?);
    let split = SplitModule::of(wasm, assets)?;
    let bound = Bound::of_first_part(&split.first)?;
    let module = assets.add("web-ui", "wasm", bound.module);
    let glue = assets.add("web-ui-glue", "js", split.with_loader(&bound.glue)?);
    let start = starters::of_first_part(&glue, &split.loader, &module, &names);
    let start = assets.add("web-ui", "js", start);

    // The card loads the pages' module only after Start, and shares only their basic style.
    let card_style = [read("style/10-base.css")?, read("card/style.css")?].concat();
    let card_style = add_style(assets, "card", card_style)?;
    let card_script = assets.add("card", "js", joined(&folder.join("card/script"))?);

    let places = [
        ("{{icon}}", icon),
        ("{{style}}", style),
        ("{{early}}", early),
        ("{{module}}", module),
        ("{{glue}}", glue),
        ("{{loader}}", split.loader),
        ("{{start}}", start),
        ("{{card-style}}", card_style),
        ("{{card-script}}", card_script),
    ];
    for (page, source) in [
        ("index.html", "index.html"),
        ("card.html", "card/page.html"),
    ] {
        let mut text = String::from_utf8(read(source)?).context("pages are UTF-8")?;
        for (place, name) in &places {
            text = text.replace(place, name);
        }
        assets.add_page(page, text.into_bytes());
    }
    Ok(())
}

fn add_style(assets: &mut Assets, stem: &str, style: Vec<u8>) -> Result<String> {
    let style = String::from_utf8(style).context("the style is UTF-8")?;
    Ok(assets.add(stem, "css", without_comments(&style).into_bytes()))
}

/// The programs of the workers' crate; none while there is no such crate.
fn workers(metadata: &Metadata) -> Result<Vec<String>> {
    let Some(package) = metadata.package(WORKERS)? else {
        return Ok(Vec::new());
    };
    let mut names = Vec::new();
    for target in json::list(package, "/targets")? {
        if json::list(target, "/kind")?
            .iter()
            .any(|kind| kind == "bin")
        {
            names.push(json::text(target, "/name")?.to_owned());
        }
    }
    Ok(names)
}

/// Compiles everything in one call of cargo.
fn compile(profile: &str, with_workers: bool) -> Result<()> {
    let mut args = vec![
        "build",
        "--locked",
        "--target",
        TARGET,
        "--profile",
        profile,
    ];
    // No test uses the demo's pages, and these checks take a sixth of our own crates' build.
    args.push("--config=profile.dev.debug-assertions=false");
    args.push("--config=profile.dev.overflow-checks=false");
    args.extend(["--package", "web-ui"]);
    if with_workers {
        args.extend(["--package", WORKERS]);
    }

    // Panics name their source file, and every visitor can read these names in the modules.
    let mut build = cargo::command(&args);
    build.env(
        "CARGO_ENCODED_RUSTFLAGS",
        programs::flags(cargo::workspace())?,
    );
    cargo::finish(cargo::compiled_once(build))
}

/// A module and the script that wasm-bindgen makes for it.
struct Bound {
    module: Vec<u8>,
    glue: String,
}

impl Bound {
    fn of(wasm: &Path) -> Result<Self> {
        let mut output = Self::bind(wasm, Bindgen::new().input_path(wasm))?;
        Ok(Self {
            glue: output.js().to_owned(),
            module: output.wasm_mut().emit_wasm(),
        })
    }

    /// Also exports the table of functions, which the other parts fill.
    fn of_first_part(wasm: &Path) -> Result<Self> {
        let mut bindgen = Bindgen::new();
        let mut output = Self::bind(wasm, bindgen.input_path(wasm).keep_lld_exports(true))?;
        let glue = output.js().to_owned();
        Ok(Self {
            glue: imports::shorten(output.wasm_mut(), glue),
            module: output.wasm_mut().emit_wasm(),
        })
    }

    fn bind(wasm: &Path, bindgen: &mut Bindgen) -> Result<Output> {
        bindgen
            .web(true)?
            .typescript(false)
            .omit_default_module_path(true)
            // A quarter of what the pages would load; stacks then show numbers of functions.
            .remove_name_section(true)
            .remove_producers_section(true)
            .generate_output()
            .with_context(|| format!("cannot bind {}", wasm.display()))
    }
}

#[cfg(test)]
mod tests {
    use super::{Assets, check_size, files, read, starters, without_comments};
    use crate::cargo;
    use std::collections::BTreeMap;

    #[test]
    fn pictures_of_programs_cost_little() {
        let art = files(&cargo::workspace().join("web-ui/static/art")).unwrap();
        let bytes = art.iter().map(|file| read(file).unwrap().len());
        let total: usize = bytes.sum();
        assert!((1..60_000).contains(&total), "{total}");
    }

    #[test]
    fn the_size_of_a_page_includes_all_files_of_its_part_and_the_texts_of_a_language() {
        let check = |first_bytes: usize, job_bytes: usize| {
            let scratch = tempfile::tempdir().unwrap();
            let folder = scratch.path().join("size");
            let mut assets = Assets::new(0);
            let shared = "shared.wasm".to_owned();
            let parts = BTreeMap::from([
                ("job", vec![shared.clone(), "job.wasm".to_owned()]),
                ("status", vec![shared]),
            ]);
            let loader = assets.add("web-ui-loader", "js", starters::loader(Vec::new(), &parts));
            let page = format!(r#"<link href="/assets/{loader}"><link href="/assets/first.wasm">"#);
            assets.add_page("index.html", page.into_bytes());
            for (name, bytes) in [
                ("first.wasm", first_bytes),
                ("zh-CN.ftl", 20_000),
                ("shared.wasm", 100_000),
                ("job.wasm", job_bytes),
            ] {
                assets.add_page(&format!("assets/{name}"), vec![0; bytes]);
            }
            assets.write(&folder).unwrap();
            check_size(&folder)
        };
        check(280_000, 299_000).unwrap();
        let error = check(301_000, 0).unwrap_err().to_string();
        assert!(error.contains("the home page"), "{error}");
        let error = check(280_000, 301_000).unwrap_err().to_string();
        assert!(
            error.contains("701 kB") && error.contains("`job`"),
            "{error}"
        );
    }

    #[test]
    fn a_style_sheet_loses_its_comments_and_nothing_else() {
        let style = "/* One\n * and two */a { width: calc(2 * 1px / 3); } /* b {} */\n* {}";
        assert_eq!(
            without_comments(style),
            "a { width: calc(2 * 1px / 3); } \n* {}"
        );
    }
}
