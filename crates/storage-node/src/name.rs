//! Name of a storage node that runs on its own. Policies and cosignatures contain it, so it is
//! recorded beside the keys.

use super::keys::{ACK_KEY, DATABASE};
use anyhow::Result;
use platform::data_dir::DataDir;
use platform::entropy::random_bytes;
use shared::ids::to_hex;

const NAME: &str = "keys/name";
/// Name of a node that has data, but neither a recorded nor a given name. The first release had
/// this default and recorded nothing.
const UNRECORDED: &str = "s1";

/// Returns the `given` name or else the recorded one. A new node without either gets a name that no
/// other node has. The result is recorded.
pub(super) fn resolve(data: &DataDir, given: Option<String>) -> Result<String> {
    let recorded = data.text(NAME)?;
    // A node whose keys are missing is not new: its operator may still bring them back.
    let has_data = [ACK_KEY, DATABASE]
        .iter()
        .any(|file| data.join(file).exists());
    let name = match (given, &recorded) {
        (Some(given), _) => given,
        (None, Some(recorded)) => recorded.clone(),
        (None, None) if has_data => UNRECORDED.to_owned(),
        (None, None) => format!("s-{}", to_hex(&random_bytes::<4>())),
    };
    if recorded.as_ref() != Some(&name) {
        if let Some(recorded) = recorded {
            tracing::warn!(
                %recorded,
                %name,
                "the storage node had another name; under a new one it does not count in policies that list it"
            );
        }
        data.replace(NAME, &format!("{name}\n"))?;
    }
    Ok(name)
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::crypto::key_file::KeyRole;

    fn data<const N: usize>() -> (tempfile::TempDir, [DataDir; N]) {
        let scratch = tempfile::tempdir().unwrap();
        let open = |n: usize| DataDir::open(&scratch.path().join(n.to_string())).unwrap();
        let nodes = std::array::from_fn(open);
        (scratch, nodes)
    }

    #[test]
    fn new_nodes_have_different_names_and_keep_them() {
        let (_scratch, nodes) = data::<2>();
        let names = || nodes.each_ref().map(|node| resolve(node, None).unwrap());
        let first = names();
        assert_ne!(first[0], first[1]);
        assert_eq!(names(), first);
    }

    #[test]
    fn a_node_that_the_first_release_started_without_a_name_keeps_its_default() {
        let (_scratch, [complete, without_keys]) = data();
        complete.key(ACK_KEY, KeyRole::Ack).unwrap();
        std::fs::write(without_keys.join(DATABASE), "").unwrap();
        for node in [complete, without_keys] {
            assert_eq!(resolve(&node, None).unwrap(), "s1");
        }
    }

    #[test]
    fn a_given_name_counts_and_need_not_be_given_again() {
        let (_scratch, [node]) = data();
        for name in ["s7", "s8"] {
            assert_eq!(resolve(&node, Some(name.to_owned())).unwrap(), name);
            assert_eq!(resolve(&node, None).unwrap(), name);
        }
    }
}
