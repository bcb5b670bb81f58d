//! Notes about the input: what was changed or left out, and warnings.

use crate::components::ledger::joined;
use crate::texts::{Language, Texts};
use submitter_core::input::{InputNote, PASTED_TEXT, Remark, RemarkedFiles, SHARED_FILE};

/// A warning stands out from the notes about harmless changes.
pub(super) fn note_class(note: &InputNote) -> &'static str {
    if note.remarks.iter().any(|(remark, _)| remark.is_change()) {
        "note input-note"
    } else {
        "notice input-note"
    }
}

pub(super) fn note_words(texts: &Texts, note: &InputNote) -> String {
    let remarks = note.remarks.iter();
    let words: Vec<String> = remarks
        .map(|(remark, files)| remark_words(texts, *remark, files))
        .collect();
    let words = words.join(match texts.language() {
        Language::English => "; ",
        Language::Chinese => "；",
    });
    if note.remarks.iter().any(|(remark, _)| remark.is_change()) {
        texts.say_with("submit-input-changes", [("changes", words.into())])
    } else {
        texts.say_with("submit-input-warning", [("warning", words.into())])
    }
}

fn remark_words(texts: &Texts, remark: Remark, about: &RemarkedFiles) -> String {
    let files = file_names(texts, about);
    let line = about.line.unwrap_or(1).to_string();
    match remark {
        Remark::Unpacked(packing) => texts.say_with(
            "submit-input-unpacked",
            [
                ("packing", packing.to_string().into()),
                ("files", files.into()),
            ],
        ),
        Remark::Decoded(encoding) => texts.say_with(
            "submit-input-decoded",
            [
                ("encoding", encoding.to_string().into()),
                ("files", files.into()),
            ],
        ),
        Remark::MarkRemoved => texts.say_with("submit-input-mark", [("files", files.into())]),
        Remark::CrLfReplaced => texts.say_with("submit-input-crlf", [("files", files.into())]),
        Remark::CrReplaced => texts.say_with("submit-input-cr", [("files", files.into())]),
        Remark::RowsAboveHeader => texts.say_with("submit-input-rows", [("files", files.into())]),
        Remark::RowNames => texts.say_with("submit-input-row-names", [("files", files.into())]),
        Remark::RowsWithoutData => {
            texts.say_with("sheet-no-data-left-out", [("files", files.into())])
        }
        Remark::RowsSkipped(count) => texts.say_with(
            "sheet-rows-left-out",
            [("count", count.into()), ("files", files.into())],
        ),
        Remark::ListsRead => texts.say_with("sheet-lists-read", [("files", files.into())]),
        Remark::ListsNamed => texts.say_with("sheet-lists-named", [("files", files.into())]),
        Remark::ArrayUnpacked => texts.say_with("sheet-array-unpacked", [("files", files.into())]),
        Remark::JsonArray => texts.say_with("sheet-json-array", [("files", files.into())]),
        Remark::CommentsLeftOut => {
            texts.say_with("submit-input-comments", [("files", files.into())])
        }
        Remark::SystemFile => texts.say_with("submit-input-system", [("files", files.into())]),
        Remark::EmptyFile => texts.say_with("submit-input-empty", [("files", files.into())]),
        Remark::NoFile => texts.say_with("submit-input-links", [("files", files.into())]),
        Remark::StaysPacked(packing) => texts.say_with(
            "submit-input-stays-packed",
            [
                ("packing", packing.to_string().into()),
                ("files", files.into()),
            ],
        ),
        Remark::StaysEncoded(encoding) => texts.say_with(
            "submit-input-stays-encoded",
            [
                ("encoding", encoding.to_string().into()),
                ("files", files.into()),
            ],
        ),
        Remark::KeepsMark => texts.say_with("submit-input-keeps-mark", [("files", files.into())]),
        Remark::HasNul => texts.say_with("submit-input-nul", [("files", files.into())]),
        Remark::Converted => texts.say_with("submit-input-converted", [("files", files.into())]),
        Remark::NotConverted => {
            texts.say_with("submit-input-not-converted", [("files", files.into())])
        }
        Remark::OddResidues => texts.say_with(
            "submit-input-residues",
            [("files", files.into()), ("line", line.into())],
        ),
    }
}

/// Names of the first files, and how many there are more.
fn file_names(texts: &Texts, about: &RemarkedFiles) -> String {
    let names = about.names.iter().map(|name| match name.as_str() {
        PASTED_TEXT => texts.say("submit-input-pasted"),
        SHARED_FILE => texts.say("submit-input-shared"),
        name => name.to_owned(),
    });
    let names = joined(texts, &names.collect::<Vec<_>>());
    if about.more == 0 {
        return names;
    }
    let more = texts.say_with("submit-files-more", [("count", about.more.into())]);
    format!("{names} {more}")
}

#[cfg(test)]
mod tests {
    use super::note_words;
    use crate::texts::{Language, Texts};
    use submitter_core::input::{Encoding, InputNotes, PASTED_TEXT, Packing, Remark, SHARED_FILE};

    const REMARKS: [Remark; 22] = [
        Remark::Unpacked(Packing::Gzip),
        Remark::Decoded(Encoding::Utf16Le),
        Remark::MarkRemoved,
        Remark::CrLfReplaced,
        Remark::CrReplaced,
        Remark::RowsAboveHeader,
        Remark::CommentsLeftOut,
        Remark::SystemFile,
        Remark::NoFile,
        Remark::EmptyFile,
        Remark::StaysPacked(Packing::Zstd),
        Remark::StaysEncoded(Encoding::Utf32Be),
        Remark::KeepsMark,
        Remark::HasNul,
        Remark::OddResidues,
        Remark::RowNames,
        Remark::RowsWithoutData,
        Remark::RowsSkipped(2),
        Remark::ArrayUnpacked,
        Remark::JsonArray,
        Remark::ListsRead,
        Remark::ListsNamed,
    ];

    #[test]
    fn each_note_has_the_words_of_the_command_line_and_chinese_ones() {
        let mut notes = InputNotes::default();
        for remark in REMARKS {
            for name in [PASTED_TEXT, SHARED_FILE, "c", "d"] {
                notes.add_at(remark, name, Some(1234));
            }
        }
        let notes = notes.list();
        assert_eq!(notes.len(), 7, "all changes are one note");
        let [english, chinese] = Language::ALL.map(Texts::whole);
        for note in &notes {
            assert_eq!(note_words(&english, note), note.text);
            let words = note_words(&chinese, note);
            let kind = if note.text.starts_with("Input") {
                "输入："
            } else {
                "警告："
            };
            assert!(words.starts_with(kind), "{words}");
            assert!(words.contains("粘贴的文本、共用文件、c 以及"), "{words}");
        }
    }
}
