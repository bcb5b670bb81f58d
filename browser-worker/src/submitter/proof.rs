//! Verifies proof bundles that the user drops on the page.

use js_sys::Uint8Array;
use page_protocol::submit::{BundleCheck, BundleFacts, Fault};
use shared::ledger::bundle::{BundleFault, BundlePlace, ProofBundle};
use shared::ledger::log::policy_text::QuorumPolicy;
use std::collections::BTreeMap;
use wasm_bindgen_futures::JsFuture;
use web_sys::Blob;

/// A policy that says whose signatures count.
struct KnownPolicy {
    policy: QuorumPolicy,
    /// Whether it comes from a file that the user chose. Otherwise this browser has pinned it.
    is_from_file: bool,
}

/// Checks the files that the user dropped on the page: a bundle, and perhaps a policy file. A
/// bundle may start from the pinned policy or from any later one. The policy file counts only if
/// the bundle does not hold under the pinned ones.
pub(super) async fn check_files(files: &[Blob], pinned: &[String]) -> BundleCheck {
    let pinned = pinned
        .iter()
        .filter_map(|text| QuorumPolicy::parse(text).ok());
    let mut policies: Vec<_> = pinned
        .map(|policy| KnownPolicy {
            policy,
            is_from_file: false,
        })
        .collect();
    let mut bundle = None;
    for file in files {
        let Ok(buffer) = JsFuture::from(file.array_buffer()).await else {
            return BundleCheck::Unreadable;
        };
        let bytes = Uint8Array::new(&buffer).to_vec();
        let text = std::str::from_utf8(&bytes).ok();
        match text.and_then(|text| QuorumPolicy::parse(text).ok()) {
            Some(policy) => policies.push(KnownPolicy {
                policy,
                is_from_file: true,
            }),
            None => bundle = Some(bytes),
        }
    }
    bundle.map_or(BundleCheck::OnlyPolicy, |bytes| check(&bytes, &policies))
}

fn check(bytes: &[u8], policies: &[KnownPolicy]) -> BundleCheck {
    let bundle = match ProofBundle::parse(bytes) {
        Ok(bundle) => bundle,
        Err(error) => {
            return BundleCheck::Refused {
                step: 0,
                place: String::new(),
                fault: Fault::new("bundle_text", error),
            };
        }
    };
    let mut furthest: Option<BundleFault> = None;
    for known in policies {
        match bundle.verify(&known.policy, &BTreeMap::new()) {
            Ok(verified) => {
                return BundleCheck::Verified(Box::new(BundleFacts {
                    is_by_policy_file: known.is_from_file,
                    ..BundleFacts::from(&verified)
                }));
            }
            Err(fault) => {
                // Report the fault of the policy under which the bundle passes most steps. It was
                // made for that one.
                let is_further = furthest
                    .as_ref()
                    .is_none_or(|furthest| step_of(furthest) < step_of(&fault));
                furthest = if is_further { Some(fault) } else { furthest };
            }
        }
    }
    match furthest {
        Some(fault) => BundleCheck::Refused {
            step: step_of(&fault),
            place: fault.place.to_string(),
            fault: fault.rule.into(),
        },
        None => BundleCheck::NothingPinned,
    }
}

fn step_of(fault: &BundleFault) -> usize {
    let is_inclusion = fault.rule.name() == "inclusion";
    match fault.place {
        BundlePlace::Policy(_) | BundlePlace::Header => 1,
        BundlePlace::Record(_) if is_inclusion => 2,
        BundlePlace::Record(_)
        | BundlePlace::Leaves(_)
        | BundlePlace::Task(_)
        | BundlePlace::Whole => 3,
    }
}
