//! Odds and costs of a trust level when a share of the volunteers lies (TRUST.md sections 1 and 2).

use crate::job::Policy;
use crate::vote::tally::majority;

/// A job with fewer tasks fills all its seats, unless they begin together.
pub const SMALL_JOB: u32 = 20;

/// Runs of each task of a job if all votes agree. A small job needs fewer if volunteers are
/// missing, or if an admin trusts them all.
pub const fn usual_runs(trust: u8, policy: &Policy, tasks: u32) -> u8 {
    if tasks < SMALL_JOB && !matches!(policy, Policy::Fast | Policy::Pool(_)) {
        trust
    } else {
        majority(trust)
    }
}

/// Chance that the vote alone, without a referee, accepts a wrong answer: that more than half of
/// the `trust` chosen volunteers lie. Assumes that all liars tell the same lie and that seats are
/// assigned at random.
pub fn wrong(trust: u8, liars: f64) -> f64 {
    (majority(trust)..=trust)
        .map(|lies| binomial(trust, lies, liars))
        .sum()
}

/// Average number of runs of a task when only as many seats are opened as can decide it.
pub fn runs(trust: u8, liars: f64) -> f64 {
    runs_from(trust, 0, 0, liars)
}

/// Runs that are still needed after this many true and false answers.
fn runs_from(trust: u8, truths: u8, lies: u8, liars: f64) -> f64 {
    let needed = majority(trust).saturating_sub(truths.max(lies));
    if needed == 0 {
        return 0.0;
    }
    let more = |new_lies: u8| {
        let truths = truths + needed - new_lies;
        binomial(needed, new_lies, liars) * runs_from(trust, truths, lies + new_lies, liars)
    };
    f64::from(needed) + (0..=needed).map(more).sum::<f64>()
}

/// Binomial chance that exactly `hits` of `count` events happen, each with the chance `share`.
fn binomial(count: u8, hits: u8, share: f64) -> f64 {
    ways(count, hits) * share.powi(i32::from(hits)) * (1.0 - share).powi(i32::from(count - hits))
}

/// Number of ways to choose `hits` of `count` things.
fn ways(count: u8, hits: u8) -> f64 {
    (0..hits)
        .map(|at| f64::from(count - at) / f64::from(at + 1))
        .product()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The tables of TRUST.md, with the precision they have there.
    #[test]
    fn the_formulas_give_the_tables_of_the_specification() {
        for (trust, liars, expected) in [
            (3, 0.01, "3.0e-4"),
            (3, 0.3, "2.2e-1"),
            (5, 0.05, "1.2e-3"),
            (5, 0.2, "5.8e-2"),
            (7, 0.01, "3.4e-7"),
            (7, 0.1, "2.7e-3"),
            (9, 0.05, "3.3e-5"),
        ] {
            assert_eq!(format!("{:.1e}", wrong(trust, liars)), expected);
        }
        for (trust, expected) in [
            (3, ["2.00", "2.10", "2.18", "2.32"]),
            (5, ["3.00", "3.16", "3.32", "3.63"]),
            (7, ["4.00", "4.21", "4.44", "4.93"]),
        ] {
            let found = [0.0, 0.05, 0.1, 0.2].map(|liars| format!("{:.2}", runs(trust, liars)));
            assert_eq!(found, expected);
        }
    }

    #[test]
    fn only_a_small_job_with_lots_runs_more_than_a_majority() {
        assert_eq!(usual_runs(3, &Policy::Balanced, 20), 2);
        assert_eq!(usual_runs(3, &Policy::Balanced, 19), 3);
        assert_eq!(usual_runs(5, &Policy::Fast, 19), 3);
    }

    #[test]
    fn in_words_it_is_one_task_in_so_many() {
        for (trust, expected) in [(3, "138"), (5, "863"), (7, "5166")] {
            assert_eq!(format!("{:.0}", 1.0 / wrong(trust, 0.05)), expected);
        }
        // Without liars no answer is wrong; with only liars every answer is.
        for (liars, expected) in [(0.0, "0"), (1.0, "1")] {
            assert_eq!(wrong(3, liars).to_string(), expected);
        }
    }
}
