//! Trust in sentences: what a trust level costs and prevents. The submit page prints the same.

use indicatif::HumanCount;
use shared::vote::tally::majority;
use shared::vote::trust_odds::{self, SMALL_JOB};

/// Share of volunteers that are assumed to cheat, in percent.
const CHEATS_PERCENT: u8 = 5;

/// States the usual number of runs of each task, and the chance of a wrong result.
pub(super) fn odds(trust: u8) -> String {
    let liars = f64::from(CHEATS_PERCENT) / 100.0;
    let runs = majority(trust);
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "a cast of any float saturates"
    )]
    let tasks = HumanCount((1.0 / trust_odds::wrong(trust, liars)).round() as u64);
    format!(
        "Price: about {runs} runs of each task, or up to {trust} in a job under {SMALL_JOB} tasks. \
         If {CHEATS_PERCENT} out of 100 volunteers cheated together, about 1 task in {tasks} would be wrong."
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_says_what_the_specification_has_in_its_tables() {
        for (trust, runs, tasks) in [(3, 2, "138"), (5, 3, "863"), (7, 4, "5,166")] {
            let said = odds(trust);
            let has = |words: String| said.contains(&words);
            let is_said = has(format!("about {runs} runs")) && has(format!("1 task in {tasks} "));
            assert!(is_said, "{said}");
        }
    }
}
