//! Files of earlier versions, and directories that commands and a volunteer share.

use super::*;

const URL: &str = "http://127.0.0.1:25001";
const ORIGIN: &str = "manyhands.local/5b5e561adde3ef1a";
/// `ledgers.json` as a volunteer of the first release wrote it.
const RELEASED: &str = "{\n  \"http://127.0.0.1:25001\": \"manyhands.local/5b5e561adde3ef1a\"\n}\n";

fn joined(file: &LedgersFile, server: &str) -> Option<String> {
    file.joined(server).unwrap()
}

#[test]
fn ledgers_that_a_volunteer_of_the_first_release_has_joined_are_still_known() {
    let scratch = tempfile::tempdir().unwrap();
    let file = LedgersFile::new(scratch.path().join("data"));
    let old = file.data.join(OLD_JOINED);
    private_file::replace(&old, RELEASED.as_bytes()).unwrap();
    assert_eq!(joined(&file, URL).as_deref(), Some(ORIGIN));
    // Until another ledger is joined, the first release finds its file as it was.
    assert_eq!(std::fs::read_to_string(&old).unwrap(), RELEASED);

    file.set_joined("http://a", "one".to_owned()).unwrap();
    assert!(!old.exists());
    assert_eq!(joined(&file, URL).as_deref(), Some(ORIGIN));
    assert_eq!(joined(&file, "http://a").as_deref(), Some("one"));
    assert_eq!(joined(&file, "http://b"), None);

    // The first release has run in this directory again.
    private_file::replace(&old, br#"{"http://a": "two"}"#).unwrap();
    assert_eq!(joined(&file, "http://a").as_deref(), Some("two"));
    file.set_joined("http://b", "three".to_owned()).unwrap();
    let all = [URL, "http://a", "http://b"].map(|server| joined(&file, server).unwrap());
    assert_eq!(all, [ORIGIN, "two", "three"]);
}

#[test]
fn a_ledger_that_the_volunteer_joins_is_not_accepted_for_commands() {
    let scratch = tempfile::tempdir().unwrap();
    let file = LedgersFile::new(scratch.path().join("data"));
    let [one, two] = ["one", "two"].map(|origin| ServerLedger {
        origin: origin.to_owned(),
        chain_id: ChainId::of_origin(origin),
    });
    file.accept(URL, &one, false).unwrap();
    file.set_joined(URL, two.origin.clone()).unwrap();
    match file.accept(URL, &two, false) {
        Err(AcceptError::OtherLedger(known)) => assert_eq!(known, one),
        other => panic!("{other:?}"),
    }
    file.accept(URL, &two, true).unwrap();
    file.accept(URL, &two, false).unwrap();
    assert_eq!(joined(&file, URL), Some(two.origin));
}

#[test]
fn a_damaged_file_of_the_first_release_is_named() {
    let scratch = tempfile::tempdir().unwrap();
    let file = LedgersFile::new(scratch.path().join("data"));
    let old = file.data.join(OLD_JOINED);
    private_file::replace(&old, b"{").unwrap();
    assert_eq!(file.joined(URL).unwrap_err().path, old);
    assert_eq!(
        file.set_joined(URL, "one".to_owned()).unwrap_err().path,
        old
    );
    // Commands do not need it.
    file.read().unwrap();
}
