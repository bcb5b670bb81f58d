//! Messages of the programs that run functions. Their hints name flags of the command line, so the
//! pages replace them with hints that name the controls of the form.

use crate::submitter::function::PACKAGE_HINT;
use crate::texts::Texts;

/// What a program wrote to stderr, with hints for the user of a page.
pub(crate) fn for_page(texts: &Texts, stderr: &str) -> String {
    let hints = [
        (PACKAGE_HINT, texts.say("editor-hint-package")),
        (
            "tasks read the files of --files, and write to out/ with --output-dir",
            texts.say("editor-hint-files"),
        ),
        ("use --sweep n=START..END", texts.say("editor-hint-sweep")),
        (
            "move reduce to a function that gets this table as its --input",
            texts.say("editor-hint-reduce"),
        ),
        (
            "the command line bundles packages with --function",
            texts.say("editor-hint-bundle"),
        ),
    ];
    let mut message = stderr.to_owned();
    for (hint, replacement) in hints {
        message = message.replace(hint, &replacement);
    }
    message
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::texts::Language;
    use std::path::Path;

    fn has_flag(line: &str) -> bool {
        let mut after_dashes = line.split(" --").skip(1);
        after_dashes.any(|rest| rest.bytes().take_while(u8::is_ascii_lowercase).count() > 2)
    }

    #[test]
    fn every_hint_of_the_programs_that_names_a_flag_is_replaced() {
        let texts = Texts::whole(Language::English);
        let programs = Path::new(env!("CARGO_MANIFEST_DIR")).join("../programs");
        let folders = ["python", "javascript/src"].map(|folder| programs.join(folder));
        let mut replaced = 0;
        for entry in folders.iter().flat_map(|folder| folder.read_dir().unwrap()) {
            let path = entry.unwrap().path();
            let ending = path.extension().and_then(std::ffi::OsStr::to_str);
            if !matches!(ending, Some("py" | "js" | "rs")) {
                continue;
            }
            let source = std::fs::read_to_string(&path).unwrap();
            for line in source.lines().filter(|line| has_flag(line)) {
                let shown = for_page(&texts, line);
                assert!(!has_flag(&shown), "{}: {line}", path.display());
                replaced += 1;
            }
        }
        assert!(replaced > 0);
    }
}
