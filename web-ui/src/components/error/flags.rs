//! The server and the client word their errors for the command line. On a page, a flag may only be
//! part of a whole command for the operator.

/// Words of an error, and what a page says in their place.
const REWORDED: [(&str, &str); 11] = [
    ("cut fewer tasks with --split", "split into fewer tasks"),
    ("with such a --split", "with such a split"),
    ("publish it with --split", "publish it with the split"),
    (" (with --local for this machine only)", ""),
    (
        "If that coordinator was set up again, accept its new ledger with --accept-new-ledger. Otherwise",
        "Either that coordinator was set up again, or",
    ),
    ("with --public-url", "with `manyhands serve --public-url`"),
    ("as --public-url", "as `manyhands serve --public-url`"),
    (": --peer-url", ": `manyhands serve --peer-url`"),
    ("store over with --take-over-blobs", "store over"),
    ("runs without --aggregator", "does not serve as one"),
    (
        "with --trusted-proxy",
        "with `manyhands storage --trusted-proxy`",
    ),
];

pub(crate) fn without_flags(details: &str) -> String {
    let mut details = details.to_owned();
    for (words, replacement) in REWORDED {
        details = details.replace(words, replacement);
    }
    details
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::path::Path;

    #[test]
    fn the_errors_still_have_the_words_that_pages_replace() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
        let files = [
            "coordinator/src/background/sums/helpers.rs",
            "coordinator/src/http/follower/proxy.rs",
            "coordinator/src/http/origin.rs",
            "coordinator/src/http/quotas.rs",
            "crates/server/src/outage.rs",
            "shared/src/program/function.rs",
            "crates/storage-node/src/http.rs",
            "crates/submitter/src/error.rs",
            "crates/submitter/src/sources.rs",
        ];
        let sources = files.map(|file| std::fs::read_to_string(root.join(file)).unwrap());
        let sources = sources.concat();
        for (words, _) in REWORDED {
            assert!(sources.contains(words), "{words}");
        }
        assert_eq!(
            without_flags("cancel some, cut fewer tasks with --split, or ask"),
            "cancel some, split into fewer tasks, or ask"
        );
    }
}
