//! Majority vote on a task (TRUST.md sections 1 and 2).

use crate::vote::outcome::Outcome;

/// Result of the votes so far.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Tally {
    /// More than half of the chosen seats have this outcome.
    Accepted(Outcome),
    /// Undecided. This many more votes decide the task if they all join the largest group.
    Ask {
        /// At least 1.
        more: u8,
    },
    /// No outcome can reach a majority of the chosen seats.
    Impossible,
}

/// Votes needed to accept: more than half of `chosen`.
pub const fn majority(chosen: u8) -> u8 {
    chosen / 2 + 1
}

/// Accepts an outcome once more than half of the `chosen` seats have it. Seats without a vote count
/// too. `outcomes` holds at most one outcome per seat.
#[must_use]
pub fn tally(outcomes: &[Outcome], chosen: u8) -> Tally {
    let needed = usize::from(majority(chosen));
    let size_of = |outcome: &Outcome| outcomes.iter().filter(|other| *other == outcome).count();
    let largest = outcomes
        .iter()
        .map(|outcome| (size_of(outcome), outcome))
        .max();
    let size = match largest {
        Some((size, outcome)) if size >= needed => return Tally::Accepted(*outcome),
        Some((size, _)) => size,
        None => 0,
    };
    let open = usize::from(chosen).saturating_sub(outcomes.len());
    match u8::try_from(needed - size) {
        Ok(more) if usize::from(more) <= open => Tally::Ask { more },
        _ => Tally::Impossible,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn outcomes(kinds: &[u8]) -> Vec<Outcome> {
        kinds.iter().map(|kind| Outcome::ok(&[*kind], 0)).collect()
    }

    #[test]
    fn two_equal_votes_of_three_chosen_accept() {
        assert_eq!(
            tally(&outcomes(&[1, 1]), 3),
            Tally::Accepted(outcomes(&[1])[0])
        );
    }

    #[test]
    fn a_majority_of_what_came_back_is_not_a_majority_of_the_chosen() {
        assert_eq!(tally(&outcomes(&[1, 1]), 5), Tally::Ask { more: 1 });
        assert_eq!(tally(&outcomes(&[1]), 3), Tally::Ask { more: 1 });
    }

    #[test]
    fn no_votes_ask_for_a_majority() {
        assert_eq!(tally(&[], 3), Tally::Ask { more: 2 });
        assert_eq!(tally(&[], 15), Tally::Ask { more: 8 });
    }

    #[test]
    fn three_different_votes_of_three_leave_no_majority_possible() {
        assert_eq!(tally(&outcomes(&[1, 2, 3]), 3), Tally::Impossible);
        assert_eq!(tally(&outcomes(&[1, 1, 2, 2, 3]), 5), Tally::Impossible);
    }

    proptest! {
        /// TRUST.md section 2: asking for votes step by step gives the same verdict as asking all
        /// `chosen` seats at once.
        #[test]
        fn progressive_dispatch_gives_the_verdict_of_asking_all(
            kinds in proptest::collection::vec(0u8..4, 15),
            k in (1u8..8).prop_map(|half| half * 2 + 1),
        ) {
            let all = outcomes(&kinds[..usize::from(k)]);
            let full = tally(&all, k);
            let mut asked = 0;
            let step_by_step = loop {
                match tally(&all[..asked], k) {
                    Tally::Ask { more } => asked += usize::from(more),
                    decided => break decided,
                }
            };
            prop_assert_eq!(step_by_step, full);
        }
    }
}
