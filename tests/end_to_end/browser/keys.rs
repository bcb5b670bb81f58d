//! A browser stores a volunteer's key as safely as it can.

use tests::between::{Deed, between};
use tests::browser::Browser;
use tests::cluster::Cluster;

/// A browser that does not know Ed25519, and one that keeps nothing either.
const WITHOUT_ED25519: &str = "const own = crypto.subtle.importKey.bind(crypto.subtle);
    crypto.subtle.importKey = (format, data, how, ...more) => how?.name === 'Ed25519' || how === 'Ed25519'
        ? Promise.reject(new DOMException('no', 'NotSupportedError')) : own(format, data, how, ...more);\n";
const WITHOUT_STORAGE: &str =
    "IDBFactory.prototype.open = () => { throw new DOMException('no', 'SecurityError'); };\n";

#[test]
fn where_the_browser_lacks_a_way_to_keep_keys_the_next_best_is_taken_and_told() {
    let cluster = Cluster::start(&[]);
    for (lacks, told, is_kept) in [
        ("", "stored in this browser, encrypted", true),
        (WITHOUT_ED25519, "stored in this browser, encrypted", true),
        (WITHOUT_STORAGE, "lost when you close or reload", false),
    ] {
        let url = between(&cluster, move |path| {
            if path.contains("/supervisor-") && !path.contains("wasm") && !path.contains("glue") {
                Deed::Preceded(lacks)
            } else {
                Deed::Honest
            }
        });
        let browser = Browser::start_volunteering(&url); // it signs: the coordinator lets it join
        let key = browser.node_key();
        browser.opens_all_details();
        browser.until_text("section[aria-labelledby=identity]", told);
        // Other workers than the one that computes have the key too.
        browser.fill("#node-name", "Ana");
        browser.click("#save-name");
        browser.until_text("#name-state", "Saved");
        assert_eq!(
            cluster.node_of_key(key).unwrap().name.as_deref(),
            Some("Ana")
        );

        browser.reload();
        browser.click("#start");
        browser.until_connected();
        assert_eq!(browser.node_key() == key, is_kept, "{told}");
    }
}
