//! The draft's test vectors, as the package of `prio` has them, and the distribution of the noise.

use super::*;
use prio::field::Field64;
use prio::flp::types::SumVec;
use prio::vdaf::prio3::{Prio3Count, Prio3Histogram};
use serde_json::Value;

fn vector(name: &str) -> Value {
    static ALL: std::sync::LazyLock<Value> = std::sync::LazyLock::new(crate::fixture::vectors);
    ALL.get(name).unwrap().clone()
}

fn bytes(hex: &Value) -> Vec<u8> {
    let digits = hex.as_str().unwrap().as_bytes().chunks(2);
    digits
        .map(|pair| u8::from_str_radix(str::from_utf8(pair).unwrap(), 16).unwrap())
        .collect()
}

fn size(vector: &Value, name: &str) -> usize {
    vector[name].as_u64().unwrap().try_into().unwrap()
}

fn with_share<R>(
    vector: &Value,
    report: &Value,
    aggregator: u8,
    step: impl FnOnce(Share<'_>) -> R,
) -> R {
    step(Share {
        verify_key: &bytes(&vector["verify_key"]).try_into().unwrap(),
        context: &bytes(&vector["ctx"]),
        nonce: &bytes(&report["nonce"]).try_into().unwrap(),
        public_share: &bytes(&report["public_share"]),
        input_share: &bytes(&report["input_shares"][usize::from(aggregator)]),
    })
}

/// Takes the steps of our two aggregators, and compares each with the vector.
fn verify<T: Type>(prio: &Of<T>, vector: &Value, report: &Value) -> Result<[Vec<u8>; 2]> {
    let context = bytes(&vector["ctx"]);
    let begun = |aggregator| {
        with_share(vector, report, aggregator, |share| {
            begin(prio, aggregator, share)
        })
    };
    let (leader, helper) = (begun(LEADER)?, begun(HELPER)?);
    assert_eq!(
        leader.verifier_share,
        bytes(&report["verifier_shares"][0][0])
    );
    decide(prio, &context, &leader.verifier_share, &helper)?;
    let message = bytes(&report["verifier_messages"][0]);
    Ok([
        finish(prio, LEADER, &context, &leader.state, &message)?,
        finish(prio, HELPER, &context, &helper.state, &message)?,
    ])
}

#[test]
fn the_vectors_of_both_kinds_of_reports_give_their_shares_and_totals() {
    for name in ["Prio3SumVec_0", "Prio3L1BoundSum_0"] {
        let vector = vector(name);
        let bound = match vector["max_value"].as_u64() {
            Some(most) => Bound::Sum(most.into()),
            None => Bound::Each(vector["max_measurement"].as_u64().unwrap().into()),
        };
        let vdaf = Vdaf::with_chunks(
            bound,
            size(&vector, "length"),
            size(&vector, "chunk_length"),
        )
        .unwrap();
        let (context, reports) = (bytes(&vector["ctx"]), vector["reports"].as_array().unwrap());
        let mut sums = [vdaf.zero(), vdaf.zero()];
        for report in reports {
            let begun = [LEADER, HELPER]
                .map(|id| with_share(&vector, report, id, |share| vdaf.begin(id, share).unwrap()));
            let message = vdaf
                .decide(&context, &begun[0].verifier_share, &begun[1])
                .unwrap();
            assert_eq!(message, bytes(&report["verifier_messages"][0]));
            for id in [LEADER, HELPER] {
                let at = usize::from(id);
                assert_eq!(
                    begun[at].verifier_share,
                    bytes(&report["verifier_shares"][0][at])
                );
                let share = vdaf
                    .finish(id, &context, &begun[at].state, &message)
                    .unwrap();
                assert_eq!(share, bytes(&report["out_shares"][at]));
                sums[at] = vdaf.add(&sums[at], [share.as_slice()]).unwrap();
            }
        }
        assert_eq!(sums, [0, 1].map(|at| bytes(&vector["agg_shares"][at])));
        let total = vdaf
            .unshard([&sums[0], &sums[1]], reports.len().try_into().unwrap())
            .unwrap();
        assert_eq!(
            serde_json::to_value(total).unwrap(),
            vector["agg_result"],
            "{name}"
        );
    }
}

#[test]
fn the_vectors_with_several_proofs_give_their_shares() {
    let vector = vector("Prio3SumVecWithMultiproof_0");
    let most = vector["max_measurement"].as_u64().unwrap();
    let [len, chunk] = ["length", "chunk_length"].map(|name| size(&vector, name));
    // The file does not state its field, number of proofs or id. They are in
    // `test_vec_prio3_sum_vec_multiproof` of prio.
    let circuit = SumVec::<Field64, ParallelSum<_, Mul>>::new(most, len, chunk).unwrap();
    let prio = Of::new(2, 3, u32::MAX, circuit).unwrap();
    for report in vector["reports"].as_array().unwrap() {
        let shares = [0, 1].map(|at| bytes(&report["out_shares"][at]));
        assert_eq!(verify(&prio, &vector, report), Ok(shares));
    }
}

#[test]
fn the_good_vectors_of_counts_and_histograms_pass_and_the_bad_ones_are_refused() {
    let check = |name: &str| {
        let vector = vector(&format!("Prio3{name}"));
        let report = &vector["reports"][0];
        let shares = if name.starts_with("Count") {
            verify(&Prio3Count::new_count(2).unwrap(), &vector, report)
        } else {
            let prio = Prio3Histogram::new_histogram(
                2,
                size(&vector, "length"),
                size(&vector, "chunk_length"),
            );
            verify(&prio.unwrap(), &vector, report)
        };
        shares.map(|shares| assert_eq!(shares, [0, 1].map(|at| bytes(&report["out_shares"][at]))))
    };
    for name in ["Count_0", "Count_2", "Histogram_0", "Histogram_2"] {
        assert_eq!(check(name), Ok(()), "{name}");
    }
    for name in [
        "Count_bad_gadget_poly",
        "Count_bad_helper_seed",
        "Count_bad_meas_share",
        "Count_bad_wire_seed",
        "Histogram_bad_helper_jr_blind",
        "Histogram_bad_leader_jr_blind",
        "Histogram_bad_public_share",
        "Histogram_bad_verifier_message",
    ] {
        assert_eq!(check(name), Err(Invalid), "{name}");
    }
}

#[test]
fn each_aggregator_refuses_a_wrong_part_of_the_joint_randomness_at_its_first_step() {
    let vdaf = Vdaf::new(Bound::Each(3), 2).unwrap();
    let [public, shares @ ..] = vdaf.shard(b"", &[1, 2], &[0; 16]).unwrap();
    for (id, input_share) in [LEADER, HELPER].into_iter().zip(&shares) {
        let mut wrong = public.clone();
        wrong[usize::from(id) * SEED_BYTES] ^= 1;
        let begin = |public_share| {
            vdaf.begin(
                id,
                Share {
                    verify_key: &[1; 32],
                    context: b"",
                    nonce: &[0; 16],
                    public_share,
                    input_share,
                },
            )
        };
        assert!(begin(&public).is_ok());
        assert_eq!(begin(&wrong), Err(Invalid));
    }
}

#[test]
fn the_largest_reports_fit_into_a_request() {
    for (bound, len) in [
        (Bound::Each(255), MAX_NUMBERS),
        (Bound::Sum(u64::MAX.into()), MAX_BITS / 64 - 1),
    ] {
        let vdaf = Vdaf::new(bound, len).unwrap();
        let bytes =
            with_prio!(vdaf, prio => (bound.bits(len) + 3 * prio.verifier_len() + 1024) * 16);
        assert!(bytes + 1024 < MAX_REPORT_BYTES, "{bytes}");
        assert!(Vdaf::new(bound, len + 1).is_none());
    }
}

/// `prio` draws the noise itself, without a seed. Each margin is over six standard errors.
#[test]
fn ten_thousand_totals_of_zeros_have_the_stated_noise() {
    for (bound, len, epsilon, stated) in [
        (Bound::Sum(1), 10_000, 1000, 3.96),
        (Bound::Each(2), 1, 500, 11.99),
    ] {
        let (vdaf, epsilon) = (Vdaf::new(bound, len).unwrap(), Epsilon(epsilon));
        assert!(
            (vdaf.noise(epsilon) - stated).abs() < 0.01,
            "{}",
            vdaf.noise(epsilon)
        );
        let noisy = || vdaf.add_noise(&vdaf.zero(), epsilon, 3).unwrap();
        let totals = (0..10_000 / len).flat_map(|_| vdaf.unshard([&noisy(), &noisy()], 3).unwrap());
        let totals: Vec<f64> = totals
            .map(|total| crate::decimal::estimate(total) / stated)
            .collect();
        let moment = |power| totals.iter().map(|total| total.powi(power)).sum::<f64>() / 1e4;
        assert!(moment(1).abs() < 0.07, "mean {}", moment(1));
        assert!((moment(2) - 1.0).abs() < 0.13, "variance {}", moment(2));
        // The sum of two Laplace noises is within a third of its deviation more often than a normal one.
        let near = totals.iter().filter(|total| total.abs() < 0.38).count();
        assert!((3200..3950).contains(&near), "{near}");
    }
}
