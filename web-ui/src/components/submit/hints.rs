//! The pages' texts for the hints of programs. They name the form's controls.

use crate::texts::Texts;
use submitter_core::hint::Hint;

/// A message, with its hints in the reader's language.
pub(crate) fn with_hints(texts: &Texts, mut message: &str) -> String {
    let mut shown = String::new();
    while let Some((before, hint, after)) = Hint::split(message) {
        shown += before;
        shown += &match hint {
            Hint::AddPackage => texts.say("editor-hint-package"),
            Hint::AddFiles => texts.say("editor-hint-files"),
            Hint::UseSweep => texts.say("editor-hint-sweep"),
            Hint::MoveReduce => texts.say("editor-hint-reduce"),
            Hint::BundlePackages => texts.say("editor-hint-bundle"),
            Hint::ChooseType => texts.say("editor-hint-type"),
        };
        message = after;
    }
    shown + message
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
    fn hints_are_translated_in_order_and_other_text_stays() {
        let (first, second) = (Hint::UseSweep.words(), Hint::BundlePackages.words());
        let message = format!("é --x; {first}\n{second}!");
        let shown = with_hints(&Texts::whole(Language::Chinese), &message);
        assert_eq!(
            shown,
            "é --x; 选择“参数扫描”并输入 n=START..END\n只有命令行才能打包软件包!"
        );
    }

    #[test]
    fn every_hint_of_the_programs_that_names_a_flag_has_a_code() {
        let texts = Texts::whole(Language::English);
        let programs = Path::new(env!("CARGO_MANIFEST_DIR")).join("../programs");
        let folders = ["python", "javascript/src"].map(|folder| programs.join(folder));
        let mut found = 0;
        for entry in folders.iter().flat_map(|folder| folder.read_dir().unwrap()) {
            let path = entry.unwrap().path();
            let ending = path.extension().and_then(std::ffi::OsStr::to_str);
            if !matches!(ending, Some("py" | "js" | "rs")) {
                continue;
            }
            let source = std::fs::read_to_string(&path).unwrap();
            for line in source.lines().filter(|line| has_flag(line)) {
                let shown = with_hints(&texts, line);
                assert!(!has_flag(&shown), "{}: {line}", path.display());
                found += 1;
            }
        }
        assert!(found > 0);
    }
}
