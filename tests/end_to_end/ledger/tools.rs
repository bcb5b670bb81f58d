//! A real ledger, read by tools that do not know Manyhands: the crates signed_note and tlog_tiles,
//! and a verifier in Python.

use signed_note::{Note, StandardVerifier, VerifierList};
use std::cell::RefCell;
use std::collections::BTreeMap;
use tests::cluster::Cluster;
use tests::command_line::Ran;
use tests::verifier::{Refused, both_refuse, by_python};
use tlog_tiles::{
    Checkpoint, Error, Tile, TileHashReader, TileReader, check_record, check_tree, prove_record,
    prove_tree, record_hash, tree_hash,
};

const LEDGER: &str = "/api/v1/ledger";

/// Files of the log as the coordinator serves them. Each is requested once.
struct Served<'a> {
    cluster: &'a Cluster,
    files: RefCell<BTreeMap<String, Vec<u8>>>,
}

impl Served<'_> {
    fn read(&self, path: &str) -> Vec<u8> {
        let mut files = self.files.borrow_mut();
        let file = files.entry(path.to_owned()).or_insert_with(|| {
            let answer = self.cluster.get(&format!("{LEDGER}/{path}"));
            let (code, body) = answer.expect("the coordinator answers");
            assert_eq!(code, 200, "{path}");
            body
        });
        file.clone()
    }

    fn entries(&self, size: u64) -> Vec<Vec<u8>> {
        let mut entries = Vec::new();
        for tile in Tile::new_tiles(8, 0, size)
            .iter()
            .filter(|tile| tile.level() == 0)
        {
            let path = tile.path().replacen("tile/8/0/", "tile/entries/", 1);
            let bundle = self.read(&path);
            let mut rest = bundle.as_slice();
            while let Some((len, behind)) = rest.split_first_chunk() {
                let (entry, next) = behind.split_at(u16::from_be_bytes(*len).into());
                entries.push(entry.to_vec());
                rest = next;
            }
        }
        entries
    }
}

/// The crate writes the tile's height into its paths.
impl TileReader for Served<'_> {
    fn height(&self) -> u8 {
        8
    }

    fn read_tiles(&self, tiles: &[Tile]) -> Result<Vec<Vec<u8>>, Error> {
        let paths = tiles.iter().map(Tile::path);
        Ok(paths
            .map(|path| self.read(&path.replacen("tile/8/", "tile/", 1)))
            .collect())
    }

    fn save_tiles(&self, _: &[Tile], _: &[Vec<u8>]) {}
}

/// The number of entries that the verifier in Python says it has checked.
fn verified_entries(said: &Ran) -> u64 {
    let (before, _) = said.text().split_once(" entries").expect("it counts them");
    let number = before.rsplit(' ').next().unwrap_or_default();
    number.parse().expect("it is a number")
}

#[test]
fn a_real_ledger_is_read_and_verified_by_tools_that_know_nothing_of_us() {
    let cluster = Cluster::start_with_volunteers(&["ann", "bob", "eve"], 70_000);
    let job = cluster.count_words("lines:256", &[]);
    let _ = cluster.result(&job);
    let served = Served {
        cluster: &cluster,
        files: RefCell::default(),
    };

    let note = served.read("checkpoint");
    let note = Note::from_bytes(&note).expect("signed_note reads it");
    let policy = String::from_utf8(served.read("policy")).expect("a policy is text");
    let log = policy.lines().find_map(|line| line.strip_prefix("log "));
    let log = StandardVerifier::new(log.expect("the policy names the log")).expect("a vkey");
    let verified = note.verify(&VerifierList::new(vec![Box::new(log)]));
    let (signed, cosigned) = verified.expect("the log has signed it");
    assert_eq!(signed.len(), 1);
    assert!(cosigned.len() >= 2, "a quorum has cosigned it");

    let checkpoint = Checkpoint::from_bytes(note.text()).expect("tlog_tiles reads it");
    let (size, root) = (checkpoint.size(), *checkpoint.hash());
    assert!(size > 256, "more than one tile: {size}");
    let tiles = TileHashReader::new(size, root, &served);
    let entries = served.entries(size);
    assert_eq!(entries.len() as u64, size);
    for (index, entry) in (0..).zip(&entries) {
        let proof = prove_record(size, index, &tiles).expect("the tiles have it");
        check_record(&proof, size, root, index, record_hash(entry)).expect("the entry is in");
    }
    for old in [1, 2, 255, 256, 257, size - 1] {
        let proof = prove_tree(size, old, &tiles).expect("the tiles have it");
        let before = tree_hash(old, &tiles).expect("the tiles have it");
        check_tree(&proof, size, root, old, before).expect("the log has only grown");
    }

    let url = format!("{}{LEDGER}", cluster.url());
    // The ledger may still grow.
    assert!(verified_entries(&by_python(&[url]).ended(0)) >= size);
    let _ = cluster.run(&["ledger", "export", "out"]).ended(0);
    let folder = cluster.user.home().join("out");
    let exported = std::fs::read(folder.join("checkpoint")).expect("it was exported");
    let exported = Note::from_bytes(&exported).expect("signed_note reads it");
    let exported = Checkpoint::from_bytes(exported.text()).expect("tlog_tiles reads it");
    assert_eq!(
        verified_entries(&by_python(&[&folder]).ended(0)),
        exported.size()
    );
    // Which rule breaks depends on the field that is changed.
    let signature = cluster.certs()[0].agree[0].signature.0;
    for (what, rules) in [
        ("checkpoint", &["certificate", "checkpoint"][..]),
        ("tile/entries/000", &["body_root", "canonical", "signature"]),
    ] {
        let file = folder.join(what);
        let good = std::fs::read(&file).expect("it was exported");
        let mut bad = good.clone();
        let vote = good
            .windows(signature.len())
            .position(|bytes| bytes == signature);
        *bad.get_mut(vote.unwrap_or(good.len() / 2))
            .expect("it is not empty") ^= 1;
        std::fs::write(&file, bad).expect("it can be changed");
        let path = folder.clone();
        both_refuse(&cluster.user, None, &[Refused { path, rules, what }]);
        std::fs::write(&file, good).expect("it can be changed");
    }
}
