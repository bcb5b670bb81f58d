//! One report through `prio` alone, from and to the bytes that the parties would send.

use super::MAX_ROWS;
use anyhow::{Result, bail};
use nix::time::ClockId;
use prio::codec::{Encode as _, ParameterizedDecode as _};
use prio::vdaf::prio3::{Prio3, Prio3InputShare, optimal_chunk_length};
use prio::vdaf::{Aggregator as _, Client as _, VerifyTransition};
use serde::Serialize;
use std::time::Duration;

/// The size of a report, and the CPU time of each party.
#[derive(Debug, Clone, Copy, Serialize)]
pub(super) struct Bare {
    pub(super) kilobytes: f64,
    pub(super) contributor_ms: f64,
    pub(super) leader_ms: f64,
    pub(super) helper_ms: f64,
}

/// Adds the CPU time of `work` to `ms`.
fn timed<T>(ms: &mut f64, work: impl FnOnce() -> Result<T>) -> Result<T> {
    let now = || ClockId::CLOCK_THREAD_CPUTIME_ID.now().map(Duration::from);
    let began = now()?;
    let done = work()?;
    *ms += now()?.saturating_sub(began).as_secs_f64() * 1e3;
    Ok(done)
}

impl Bare {
    pub(super) fn measure(numbers: usize) -> Result<Self> {
        let prio = Prio3::new_l1_bound_sum(
            2,
            MAX_ROWS.into(),
            numbers,
            optimal_chunk_length((numbers + 1) * 8),
        )?;
        let (context, nonce) = ([1; 32], [2; 16]);
        let (mut contributor_ms, mut leader_ms, mut helper_ms) = (0.0, 0.0, 0.0);
        let (public, shares) = timed(&mut contributor_ms, || {
            let (public, shares) = prio.shard(&context, &vec![0; numbers], &nonce)?;
            let shares = shares.iter().map(Prio3InputShare::get_encoded);
            Ok((public, shares.collect::<Result<Vec<_>, _>>()?))
        })?;
        let [of_leader, of_helper] = shares.as_slice() else {
            bail!("there are two aggregators");
        };
        let begin = |id, share: &[u8]| {
            let share = Prio3InputShare::get_decoded_with_param(&(&prio, id), share)?;
            Ok(prio.verify_init(&[3; 32], &context, id, &(), &nonce, &public, &share)?)
        };
        let leader = timed(&mut leader_ms, || begin(0, of_leader))?;
        let helper = timed(&mut helper_ms, || begin(1, of_helper))?;
        let message = timed(&mut helper_ms, || {
            Ok(prio.verifier_shares_to_message(&context, &(), [leader.1, helper.1])?)
        })?;
        for (ms, state) in [(&mut leader_ms, leader.0), (&mut helper_ms, helper.0)] {
            timed(ms, || {
                match prio.verify_next(&context, state, message.clone())? {
                    VerifyTransition::Finish(share) => Ok(prio.aggregate(&(), [share])?),
                    VerifyTransition::Continue(..) => bail!("Prio3 has one round"),
                }
            })?;
        }
        let kilobytes = f64::from(u32::try_from(of_leader.len() + of_helper.len())?) / 1e3;
        Ok(Self {
            kilobytes,
            contributor_ms,
            leader_ms,
            helper_ms,
        })
    }

    pub(super) fn median(all: &[Self]) -> Self {
        let of = |figure: fn(&Self) -> f64| {
            let mut values: Vec<f64> = all.iter().map(figure).collect();
            values.sort_by(f64::total_cmp);
            values.get(values.len() / 2).copied().unwrap_or_default()
        };
        Self {
            kilobytes: of(|one| one.kilobytes),
            contributor_ms: of(|one| one.contributor_ms),
            leader_ms: of(|one| one.leader_ms),
            helper_ms: of(|one| one.helper_ms),
        }
    }
}
