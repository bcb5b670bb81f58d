//! Prio3 (draft-irtf-cfrg-vdaf-18) for two aggregators, over the draft's own encodings.

use prio::codec::{Encode, ParameterizedDecode as _};
use prio::dp::distributions::PureDpDiscreteLaplace;
use prio::dp::{DifferentialPrivacyStrategy as _, PureDpBudget, Rational};
use prio::field::{Field128, FieldElementWithInteger as _};
use prio::flp::Type;
use prio::flp::gadgets::{Mul, ParallelSum};
use prio::flp::types::L1BoundSum;
use prio::vdaf::prio3::{
    Prio3, Prio3InputShare, Prio3PublicShare, Prio3SumVec, Prio3VerifierMessage,
    Prio3VerifierShare, Prio3VerifyState, optimal_chunk_length,
};
use prio::vdaf::xof::XofTurboShake128;
use prio::vdaf::{
    Aggregatable as _, AggregateShare, Aggregator as _, AggregatorWithNoise as _, Client as _,
    Collector as _, VerifyTransition,
};
use shared::sum::Epsilon;

pub const LEADER: u8 = 0;
pub const HELPER: u8 = 1;
/// Most numbers of a report.
pub const MAX_NUMBERS: usize = 16_384;
/// Most bits of all numbers of a report. Each takes 16 bytes. docs/benchmarks.md has the times.
pub const MAX_BITS: usize = 131_072;
/// Largest report, bytes: its bits, the proof, and what is signed.
pub const MAX_REPORT_BYTES: usize = MAX_BITS * 16 + (64 << 10);
/// A million such numbers and the largest noise stay below half the field's modulus.
const MAX_BOUND: u128 = 1 << 90;
const SEED_BYTES: usize = 32;

type Of<T> = Prio3<T, XofTurboShake128, SEED_BYTES>;

/// What the proof of a report shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Bound {
    /// Each number is at most this: Prio3SumVec.
    Each(u128),
    /// The sum of the numbers is at most this: Prio3L1BoundSum.
    Sum(u128),
}

/// A report does not verify, or bytes are not what Prio3 expects.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("its shares or its proof are not valid")]
pub struct Invalid;

type Result<T> = std::result::Result<T, Invalid>;

#[derive(Debug, Clone)]
pub struct Vdaf {
    bound: Bound,
    len: usize,
    kind: Kind,
}

#[derive(Debug, Clone)]
enum Kind {
    Each(Prio3SumVec),
    Sum(Of<L1BoundSum<Field128, ParallelSum<Field128, Mul>>>),
}

macro_rules! with_prio {
    ($vdaf:expr, $prio:ident => $body:expr) => {
        match &$vdaf.kind {
            Kind::Each($prio) => $body,
            Kind::Sum($prio) => $body,
        }
    };
}

/// What one aggregator has of a report.
#[derive(Debug, Clone, Copy)]
pub struct Share<'a> {
    pub verify_key: &'a [u8; 32],
    pub context: &'a [u8],
    pub nonce: &'a [u8; 16],
    pub public_share: &'a [u8],
    pub input_share: &'a [u8],
}

/// An aggregator's first step of verification.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Begun {
    /// Secret: it has the aggregator's share of the numbers.
    pub state: Vec<u8>,
    /// For the other aggregator.
    pub verifier_share: Vec<u8>,
}

impl Bound {
    const fn value(self) -> u128 {
        let (Self::Each(value) | Self::Sum(value)) = self;
        value
    }

    /// Number of bits in a report of `len` numbers.
    pub const fn bits(self, len: usize) -> usize {
        let each = self.value().bit_width() as usize;
        match self {
            Self::Each(_) => each.saturating_mul(len),
            Self::Sum(_) => each.saturating_mul(len.saturating_add(1)),
        }
    }
}

impl Vdaf {
    /// `None` beyond the limits.
    pub fn new(bound: Bound, len: usize) -> Option<Self> {
        let fits = len <= MAX_NUMBERS && bound.value() <= MAX_BOUND && bound.bits(len) <= MAX_BITS;
        fits.then(|| Self::with_chunks(bound, len, optimal_chunk_length(bound.bits(len))))?
    }

    fn with_chunks(bound: Bound, len: usize, chunk_length: usize) -> Option<Self> {
        let kind = match bound {
            Bound::Each(most) => Kind::Each(Prio3::new_sum_vec(2, most, len, chunk_length).ok()?),
            Bound::Sum(most) => {
                Kind::Sum(Prio3::new_l1_bound_sum(2, most, len, chunk_length).ok()?)
            }
        };
        Some(Self { bound, len, kind })
    }

    /// Splits numbers. Returns the public share, the leader's and the helper's.
    pub fn shard(
        &self,
        context: &[u8],
        numbers: &[u128],
        nonce: &[u8; 16],
    ) -> Result<[Vec<u8>; 3]> {
        let sharded = with_prio!(self, prio => prio.shard(context, &numbers.to_vec(), nonce));
        let (public, shares) = sharded.map_err(invalid)?;
        let [leader, helper] = shares.as_slice() else {
            return Err(Invalid);
        };
        Ok([encoded(&public)?, encoded(leader)?, encoded(helper)?])
    }

    /// Like [`shard`](Self::shard), as a liar would: with 2^40 added to the first bit of the leader's
    /// share. The public share fits that, so only the proof can show it.
    pub(crate) fn shard_out_of_bounds(
        &self,
        context: &[u8],
        numbers: &[u128],
        nonce: &[u8; 16],
    ) -> Result<[Vec<u8>; 3]> {
        let [mut public, mut leader, helper] = self.shard(context, numbers, nonce)?;
        let first = leader.first_chunk_mut::<16>().ok_or(Invalid)?;
        *first = u128::from(Field128::from(u128::from_le_bytes(*first)) + Field128::from(1 << 40))
            .to_le_bytes();
        let share = Share {
            verify_key: &[0; 32],
            context,
            nonce,
            public_share: &public,
            input_share: &leader,
        };
        let begun = with_prio!(self, prio => begin_unchecked(prio, LEADER, share))?;
        let part = begun
            .verifier_share
            .last_chunk::<SEED_BYTES>()
            .ok_or(Invalid)?;
        *public.first_chunk_mut().ok_or(Invalid)? = *part;
        Ok([public, leader, helper])
    }

    pub fn begin(&self, aggregator: u8, share: Share<'_>) -> Result<Begun> {
        with_prio!(self, prio => begin(prio, aggregator, share))
    }

    /// The helper decides about a report. Returns the message with which both finish.
    pub fn decide(&self, context: &[u8], leader_share: &[u8], helper: &Begun) -> Result<Vec<u8>> {
        with_prio!(self, prio => decide(prio, context, leader_share, helper))
    }

    /// Returns an aggregator's share of the numbers of a valid report.
    pub fn finish(
        &self,
        aggregator: u8,
        context: &[u8],
        state: &[u8],
        message: &[u8],
    ) -> Result<Vec<u8>> {
        with_prio!(self, prio => finish(prio, aggregator, context, state, message))
    }

    /// A share of the sum of no reports.
    pub fn zero(&self) -> Vec<u8> {
        vec![0; self.len * 16]
    }

    /// Adds up one aggregator's shares.
    pub fn add<'a>(
        &self,
        sum: &[u8],
        shares: impl IntoIterator<Item = &'a [u8]>,
    ) -> Result<Vec<u8>> {
        let mut sum = self.read(sum)?;
        for share in shares {
            sum.merge(&self.read(share)?).map_err(invalid)?;
        }
        encoded(&sum)
    }

    /// Adds discrete Laplace noise that gives epsilon-differential privacy by itself.
    pub fn add_noise(&self, sum: &[u8], epsilon: Epsilon, reports: u32) -> Result<Vec<u8>> {
        let mut sum = self.read(sum)?;
        if !epsilon.is_none() {
            let epsilon = Rational::from_unsigned(epsilon.0, 1000).map_err(invalid)?;
            let strategy =
                PureDpDiscreteLaplace::from_budget(PureDpBudget::new(epsilon).map_err(invalid)?);
            with_prio!(self, prio => prio.add_noise_to_agg_share(&strategy, &(), &mut sum, reports as usize)).map_err(invalid)?;
        }
        encoded(&sum)
    }

    /// Standard deviation of the noise of both aggregators in each number of a total.
    #[expect(clippy::cast_precision_loss, reason = "it is an estimate for people")]
    pub fn noise(&self, epsilon: Epsilon) -> f64 {
        if epsilon.is_none() {
            return 0.0;
        }
        // The sensitivities are those of prio, in `flp/types/dp.rs`.
        let sensitivity = match self.bound {
            Bound::Each(most) => ((most + 1).next_power_of_two() - 1) as f64 * self.len as f64,
            Bound::Sum(most) => 2.0 * most as f64,
        };
        // One discrete Laplace noise of scale t has the variance 1 / (2 sinh²(1 / 2t)).
        1.0 / (epsilon.number() / sensitivity / 2.0).sinh()
    }

    /// Joins the two shares of a total. Noise can make its numbers negative.
    pub fn unshard(&self, shares: [&[u8]; 2], reports: u32) -> Result<Vec<i128>> {
        let [leader, helper] = shares;
        let shares = [self.read(leader)?, self.read(helper)?];
        let total = with_prio!(self, prio => prio.unshard(&(), shares, reports as usize));
        let modulus = Field128::modulus();
        let signed = |number: u128| {
            if number > modulus / 2 {
                number.wrapping_sub(modulus)
            } else {
                number
            }
        };
        Ok(total
            .map_err(invalid)?
            .into_iter()
            .map(|number| signed(number).cast_signed())
            .collect())
    }

    fn read(&self, share: &[u8]) -> Result<AggregateShare<Field128>> {
        with_prio!(self, prio => AggregateShare::get_decoded_with_param(&(prio, &()), share))
            .map_err(invalid)
    }
}

fn begin<T: Type>(prio: &Of<T>, aggregator: u8, share: Share<'_>) -> Result<Begun> {
    let begun = begin_unchecked(prio, aggregator, share)?;
    // The public share states each aggregator's part of the joint randomness, and a verifier share
    // ends with the true one (`Encode for Prio3VerifierShare`). A wrong part of the helper could
    // fail only the leader's last step, when the helper has counted the report.
    let stated = share.public_share.chunks(SEED_BYTES).nth(aggregator.into());
    if !begun.verifier_share.ends_with(stated.unwrap_or_default()) {
        return Err(Invalid);
    }
    Ok(begun)
}

fn begin_unchecked<T: Type>(prio: &Of<T>, aggregator: u8, share: Share<'_>) -> Result<Begun> {
    let id = usize::from(aggregator);
    let public =
        Prio3PublicShare::get_decoded_with_param(prio, share.public_share).map_err(invalid)?;
    let input =
        Prio3InputShare::get_decoded_with_param(&(prio, id), share.input_share).map_err(invalid)?;
    let begun = prio.verify_init(
        share.verify_key,
        share.context,
        id,
        &(),
        share.nonce,
        &public,
        &input,
    );
    let (state, verifier_share) = begun.map_err(invalid)?;
    Ok(Begun {
        state: encoded(&state)?,
        verifier_share: encoded(&verifier_share)?,
    })
}

fn decide<T: Type>(
    prio: &Of<T>,
    context: &[u8],
    leader_share: &[u8],
    helper: &Begun,
) -> Result<Vec<u8>> {
    let state = read_state(prio, HELPER, &helper.state)?;
    let read = |share| Prio3VerifierShare::get_decoded_with_param(&state, share).map_err(invalid);
    let shares = [read(leader_share)?, read(&helper.verifier_share)?];
    encoded(
        &prio
            .verifier_shares_to_message(context, &(), shares)
            .map_err(invalid)?,
    )
}

fn finish<T: Type>(
    prio: &Of<T>,
    aggregator: u8,
    context: &[u8],
    state: &[u8],
    message: &[u8],
) -> Result<Vec<u8>> {
    let state = read_state(prio, aggregator, state)?;
    let message = Prio3VerifierMessage::get_decoded_with_param(&state, message).map_err(invalid)?;
    match prio.verify_next(context, state, message).map_err(invalid)? {
        VerifyTransition::Finish(share) => encoded(&share),
        VerifyTransition::Continue(..) => Err(Invalid),
    }
}

fn read_state<T: Type>(
    prio: &Of<T>,
    aggregator: u8,
    state: &[u8],
) -> Result<Prio3VerifyState<T::Field, SEED_BYTES>> {
    Prio3VerifyState::get_decoded_with_param(&(prio, aggregator.into()), state).map_err(invalid)
}

fn encoded(value: &impl Encode) -> Result<Vec<u8>> {
    value.get_encoded().map_err(invalid)
}

/// The reason is left out: it could tell something about a share.
fn invalid<E>(_: E) -> Invalid {
    Invalid
}

#[cfg(test)]
mod tests;
