//! `ledger verify --proof`: verifies a proof bundle or a .tlog-proof offline, with only the pinned
//! policy.

use super::place::{LedgerSourceArgs, expect_file};
use crate::failure::usage;
use crate::print::plain;
use crate::selection_policy::shown::{ShownPolicy, programs_of};
use anyhow::Result;
use serde_json::{Value, json};
use shared::api::verdict::UNKNOWN_OFFLINE;
use shared::crypto::merkle::leaf_hash;
use shared::ids::{ChainId, Digest};
use shared::job::verified_job::Decision;
use shared::ledger::bundle::{CountedTask, MAX_BUNDLE_BYTES, ProofBundle, VerifiedBundle};
use shared::ledger::entry::{Entry, MAX_ENTRY_BYTES};
use shared::ledger::log::checkpoint::Checkpoint;
use shared::ledger::log::policy_text::QuorumPolicy;
use shared::ledger::log::proof::TlogProof;
use shared::text::plural::counted;
use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;
use submitter::ledger::error::LedgerError;

const BUNDLE: &[u8] = b"manyhands/bundle@";

pub(super) fn verify(
    file: &Path,
    entry: Option<&Path>,
    pinned: Option<QuorumPolicy>,
    place: &LedgerSourceArgs,
) -> Result<()> {
    let bytes = expect_file(file, MAX_BUNDLE_BYTES as u64)?;
    if bytes.starts_with(BUNDLE) {
        let bundle = ProofBundle::parse(&bytes)
            .map_err(|error| LedgerError::broken("bundle_text", error))?;
        let checkpoint: Checkpoint = bundle
            .checkpoint_text()
            .parse()
            .map_err(LedgerError::from)?;
        let pinned = trusted(pinned, &checkpoint.origin, place)?;
        let verified = bundle
            .verify(&pinned, &BTreeMap::new())
            .map_err(LedgerError::from)?;
        return place
            .print()
            .show(&bundle_json(&verified), || bundle_text(&verified));
    }
    let proof =
        TlogProof::parse(&bytes).map_err(|error| LedgerError::broken("proof_text", error))?;
    let checkpoint: Checkpoint = proof.checkpoint.text().parse().map_err(LedgerError::from)?;
    let pinned = trusted(pinned, &checkpoint.origin, place)?;
    let entry = match (entry, &proof.extra) {
        (Some(path), _) => expect_file(path, MAX_ENTRY_BYTES as u64)?.to_vec(),
        (None, Some(extra)) => extra.clone(),
        (None, None) => {
            let words = "this proof does not contain its entry: give the entry with --entry FILE";
            return Err(usage(words));
        }
    };
    let certified = proof
        .verify(&pinned, leaf_hash(&entry))
        .map_err(|error| LedgerError::broken("inclusion", error))?;
    let decoded = Entry::decode(ChainId::of_origin(pinned.origin()), &entry)
        .map_err(|error| LedgerError::broken("canonical", error))?;
    let (index, size) = (proof.index, certified.checkpoint.size);
    let caveat = matches!(decoded, Entry::Cert(_)).then_some(UNKNOWN_OFFLINE);
    let json = json!({
        "verified": true,
        "origin": pinned.origin(),
        "caveat": caveat,
        "index": index,
        "kind": decoded.kind(),
        "size": size,
        "root": certified.checkpoint.root,
        "entry_sha256": Digest::of(&entry),
    });
    place.print().show(&json, || {
        let (kind, origin) = (decoded.kind(), plain(pinned.origin()));
        format!(
            "Entry {index} of {origin} is this {kind}. The ledger is certified with {}.{}",
            counted(size, "entry"),
            caveat.map_or_else(String::new, |words| format!("\n{words}"))
        )
    })
}

/// The policy that the user trusts: the given one, or the one pinned earlier.
fn trusted(
    given: Option<QuorumPolicy>,
    origin: &str,
    place: &LedgerSourceArgs,
) -> Result<QuorumPolicy> {
    if let Some(given) = given {
        return Ok(given);
    }
    let known = place.known()?.ledger(ChainId::of_origin(origin))?;
    let known = known.and_then(|known| QuorumPolicy::parse(known.first_policy()).ok());
    known.ok_or_else(|| {
        usage(format!(
            "you have not verified the ledger {} yet: give the policy that you trust with --policy FILE",
            plain(origin)
        ))
    })
}

/// The policy programs of the jobs in a bundle. It has their hashes, but not their names.
fn selection_policies(verified: &VerifiedBundle) -> Vec<ShownPolicy> {
    let signed = programs_of(verified.jobs.values().map(|job| job.signed.job()));
    let signed = signed.into_iter();
    signed.map(|one| ShownPolicy::new(one, None)).collect()
}

fn bundle_json(verified: &VerifiedBundle) -> Value {
    let tasks = verified.tasks.iter().map(|(task, counted)| {
        let outcome = match &counted.verdict {
            Decision::Accepted(cert) => json!(cert.outcome),
            Decision::Failed(_) => Value::Null,
        };
        json!({
            "task": task,
            "job_id": counted.job_id,
            "index": counted.index,
            "same": counted.reuse,
            "outcome": outcome,
            "failed": matches!(counted.verdict, Decision::Failed(_)),
            "signers": counted.signers(),
            "rules": counted.rules(),
        })
    });
    let voids = verified
        .voids
        .iter()
        .map(|void| json!({ "index": void.void_index, "cert_index": void.cert_index }));
    json!({
        "verified": true,
        "origin": verified.checkpoint.checkpoint.origin,
        "size": verified.checkpoint.checkpoint.size,
        "job_id": verified.job_id,
        "caveat": UNKNOWN_OFFLINE,
        "partial": verified.partial,
        "selection_policies": selection_policies(verified),
        "tasks": tasks.collect::<Vec<_>>(),
        "voids": voids.collect::<Vec<_>>(),
    })
}

fn bundle_text(verified: &VerifiedBundle) -> String {
    let checkpoint = &verified.checkpoint.checkpoint;
    let mut text = format!(
        "The proof bundle of job {} is valid: {} with {} contains it.\n",
        verified.job_id,
        plain(&checkpoint.origin),
        counted(checkpoint.size, "entry")
    );
    let is_failed = |task: &&CountedTask| matches!(task.verdict, Decision::Failed(_));
    let failed = verified.tasks.values().filter(is_failed).count();
    let decided = counted(verified.tasks.len(), "task");
    // Writing to a String does not fail.
    let _ = writeln!(text, "  {decided} with an outcome, {failed} of them failed");
    if verified.partial {
        text.push_str("  It is partial: other tasks have no outcome in it.\n");
    }
    for policy in selection_policies(verified) {
        let _ = writeln!(text, "  Selection policy: {}", policy.words("    "));
    }
    for void in &verified.voids {
        let (cert, index) = (void.cert_index, void.void_index);
        let _ = writeln!(
            text,
            "  The certificate {cert} is void since entry {index}."
        );
    }
    let _ = writeln!(text, "  {UNKNOWN_OFFLINE}");
    text
}
