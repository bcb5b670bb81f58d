//! Built-in programs.

use crate::files::{Programs, Rewritten};
pub use shared::program::built_in::{BuiltIn, MISSING};

/// All built-in programs, by name. None if the binary was built without them.
pub fn built_ins() -> Vec<BuiltIn> {
    let paths = Programs::iter();
    let mut programs: Vec<_> = paths
        .filter_map(|path| built_in(path.strip_suffix("/manifest.json")?))
        .collect();
    programs.sort_by(|left, right| left.name.cmp(&right.name));
    programs
}

/// The built-in program of that name.
pub fn built_in(name: &str) -> Option<BuiltIn> {
    Some(BuiltIn {
        name: name.to_owned(),
        module: Programs::get(&format!("{name}/program.wasm"))?.data,
        rewritten: Rewritten::get(&format!("{name}.wasm"))?.data,
        manifest: Programs::get(&format!("{name}/manifest.json"))?.data,
        notes: Programs::get(&format!("{name}/notes.json")).map(|notes| notes.data),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::api::status::ServerLimits;
    use shared::guest::rewrite::REWRITER;
    use shared::ids::Digest;
    use shared::program::local::LocalProgram;
    use shared::program::manifest::Manifest;
    use shared::program::notes::Notes;
    use std::collections::BTreeSet;

    fn programs() -> Vec<BuiltIn> {
        let programs = built_ins();
        assert!(!programs.is_empty(), "{MISSING}");
        programs
    }

    #[test]
    #[ignore = "needs the built-in programs: cargo xtask test"]
    fn every_built_in_program_runs_as_the_rewriter_makes_it_and_has_a_manifest_of_its_name() {
        for program in programs() {
            let name = program.name;
            let module = program.module.into_owned();
            let local = LocalProgram::new(module, Some(program.manifest.into_owned())).unwrap();
            assert_eq!(local.rewriter, REWRITER);
            let (embedded, made) = (&program.rewritten, &local.module);
            assert_eq!(Digest::of(embedded), Digest::of(made), "{name}");
            assert_eq!(local.manifest.name, name);
            if let Some(notes) = program.notes {
                Notes::parse(&notes).unwrap();
            }
        }
    }

    /// Otherwise Chinese pages mix two languages, and forms show names such as `gap-extend`.
    #[test]
    #[ignore = "needs the built-in programs: cargo xtask test"]
    fn every_built_in_program_is_described_in_chinese_and_each_of_its_args_has_a_label() {
        for program in programs() {
            let manifest = Manifest::parse(&program.manifest).unwrap();
            let notes = Notes::parse(&program.notes.unwrap()).unwrap();
            let chinese = &notes.translations["zh-CN"];
            assert!(chinese.summary.is_some(), "{}", program.name);
            let args: BTreeSet<_> = manifest.args.iter().map(|arg| &arg.name).collect();
            let described: BTreeSet<_> = chinese.args.keys().collect();
            assert_eq!(described, args, "{}", program.name);
            for (language, translation) in &notes.translations {
                let labelled: BTreeSet<_> = translation.labels.keys().collect();
                assert_eq!(labelled, args, "{} in {language}", program.name);
            }
        }
    }

    /// Otherwise users could not post one without knowing which limit to lower.
    #[test]
    #[ignore = "needs the built-in programs: cargo xtask test"]
    fn every_built_in_program_asks_for_no_more_than_a_coordinator_offers_by_default() {
        let offered = ServerLimits::default();
        for program in programs() {
            let limits = Manifest::parse(&program.manifest).unwrap().limits;
            assert!(
                limits.output_bytes <= offered.output_bytes,
                "{}",
                program.name
            );
            assert!(limits.wall_ms <= offered.wall_ms, "{}", program.name);
        }
    }

    #[test]
    fn a_name_that_is_no_built_in_program_is_not_found() {
        assert!(built_in("nothing").is_none());
        assert!(built_in("../programs/wordcount").is_none());
        assert!(built_in("").is_none());
    }
}
