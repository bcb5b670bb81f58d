//! Verifier worker: verifies signatures by the rule of LEDGER.md section 1. They are most of the
//! work of verifying a ledger, so there is one worker for each core.

use crate::helper_worker;
use js_sys::Uint8Array;
use shared::crypto::{Signatures as _, Signed, Strict, signature_name};
use shared::ids::Signature;

/// Handles batches one after another. Each answer has the names of the good signatures.
pub fn start() {
    helper_worker::serve(|batch| Uint8Array::from(good_names(&batch).as_slice()).into());
}

/// Encodes signatures to verify: each as key, signature, length of the message in four bytes, and
/// message.
pub fn batch(signed: &[Signed]) -> Vec<u8> {
    let mut batch = Vec::new();
    for one in signed {
        let length = u32::try_from(one.message.len()).unwrap_or(u32::MAX);
        batch.extend_from_slice(&one.key);
        batch.extend_from_slice(&one.signature.0);
        batch.extend_from_slice(&length.to_be_bytes());
        batch.extend_from_slice(&one.message);
    }
    batch
}

/// Names of the good signatures in a batch, one after another.
fn good_names(mut batch: &[u8]) -> Vec<u8> {
    let mut names = Vec::new();
    while let Some((one, rest)) = first(batch) {
        batch = rest;
        if Strict.verify(&one.key, &one.message, &one.signature) {
            names.extend_from_slice(&signature_name(&one.key, &one.message, &one.signature).0);
        }
    }
    names
}

/// Decodes the first signature of a batch. Returns it with the rest.
fn first(batch: &[u8]) -> Option<(Signed, &[u8])> {
    let (key, rest) = batch.split_first_chunk()?;
    let (signature, rest) = rest.split_first_chunk()?;
    let (length, rest) = rest.split_first_chunk()?;
    let length = usize::try_from(u32::from_be_bytes(*length)).ok()?;
    let (message, rest) = rest.split_at_checked(length)?;
    let first = Signed {
        key: *key,
        message: message.to_vec(),
        signature: Signature(*signature),
    };
    Some((first, rest))
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::crypto::SecretKey;

    #[test]
    fn only_good_signatures_have_their_names_in_the_answer() {
        let signed = |number: u8| {
            let key = SecretKey::from_seed(&[number; 32]);
            let message = vec![number; usize::from(number) * 9];
            Signed {
                key: key.public_bytes(),
                signature: key.sign(&message),
                message,
            }
        };
        let mut all: Vec<Signed> = (0..5).map(signed).collect();
        all[1].message[3] ^= 1;
        all[3].signature.0[40] ^= 1;
        let names = good_names(&batch(&all));
        let name = |one: &Signed| signature_name(&one.key, &one.message, &one.signature);
        let good: Vec<u8> = [0, 2, 4].iter().flat_map(|at| name(&all[*at]).0).collect();
        assert_eq!(names, good);
        assert!(good_names(&batch(&all)[..70]).is_empty(), "half an order");
    }
}
