//! Vectors of the structures of private sums, and of a log with their entries.

use super::*;
use crate::crypto::Strict;
use crate::ids::{HpkeKey, UnixMs};
use crate::ledger::facts::Facts;
use crate::ledger::rules;
use crate::sum::form::Statistics;
use crate::sum::{
    Admission, Epsilon, HasSigner, Helper, OpenQuestion, Opening, Question, Report, Signed, Study,
    Total,
};

const OWNER: u8 = 104;
const HELPER: u8 = 123;

/// Checks that the vector is this structure with this key's signature, and that no other bytes are.
fn signed<T: Canonical + HasSigner + Debug>(name: &str, value: T, by: u8) -> Signed<T> {
    let signed = Signed::sign(value, chain(), &key(by));
    assert_eq!(signed.bytes(), vector(name), "{name}");
    assert_only_these_bytes(name, |bytes| Signed::<T>::decode(chain(), bytes));
    signed
}

fn study() -> Study {
    Study {
        name: "wards".to_owned(),
        owner_key: key(OWNER).submitter_key(),
        title: "Grüße".to_owned(),
        helper: Helper {
            name: "s3".to_owned(),
            url: "https://s3.example/".to_owned(),
            key: key(HELPER).ack_key(),
        },
        is_open: true,
        min_contributors: 3,
        interval_s: 60,
        epsilon: Epsilon(500),
        budget: Epsilon(2000),
        collectors: vec![submitter().submitter_key()],
        programs: vec![Statistics::program(), Digest::of(b"script")],
        form: b"{}".to_vec(),
    }
}

#[test]
fn the_structures_of_private_sums() {
    let study = signed("study", study(), OWNER);
    let question = Question {
        study_id: study.id(),
        nonce: [0x4a; 16],
        collector_key: submitter().submitter_key(),
        collector_hpke_key: HpkeKey([9; 32]),
        program: Statistics::program(),
        args: b"[]".to_vec(),
        purpose: "Beds".to_owned(),
        closes_ms: UnixMs(1_700_001_000_000),
    };
    let question = Signed::sign(question, chain(), &submitter());
    let opening = Opening {
        question_id: question.id(),
        leader_hpke_key: HpkeKey([7; 32]),
        helper_hpke_key: HpkeKey([8; 32]),
        helper_key: study.helper.key,
    };
    let open = OpenQuestion::new(question, Signed::sign(opening, chain(), &key(HELPER))).unwrap();
    assert_eq!(open.encode(), vector("question"));
    assert_only_these_bytes("question", |bytes| OpenQuestion::decode(chain(), bytes));

    let contributor_key = key(1).submitter_key();
    let admission = Admission {
        study_id: study.id(),
        contributor_key,
        owner_key: study.owner_key,
    };
    signed("admission", admission, OWNER);
    let report = Report {
        opening: open.opening.hash(),
        contributor_key,
        nonce: [0xa5; 16],
        public_share: b"public".to_vec(),
        leader_share_sha256: Digest::of(b"leader"),
        helper_share: b"helper".to_vec(),
    };
    let total = Total {
        question_id: open.id(),
        reports: 3,
        checksum: signed("report", report, 1).hash(),
        leader_share_sha256: Digest::of(b"leader"),
        helper_share_sha256: Digest::of(b"helper"),
        helper_key: study.helper.key,
    };
    signed("total", total, HELPER);
}

#[test]
fn the_log_with_a_private_sum_keeps_every_rule() {
    let mut facts = Facts::new(chain(), false);
    for (header, entries) in [
        ("header.0", vec![vector("policy.zero")]),
        (
            "header.of_sums",
            ["study", "question", "total"].map(vector).to_vec(),
        ),
    ] {
        let decoded = rules::decode(&facts, &entries).unwrap();
        rules::check_block(&mut facts, &vector(header), &entries, decoded, &Strict).unwrap();
    }
    assert!(
        facts
            .sums
            .questions
            .values()
            .any(|question| question.has_total)
    );
}
