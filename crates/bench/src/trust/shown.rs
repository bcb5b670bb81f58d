//! Prints the results as tables, beside the formulas.

use super::months::VERSIONS;
use super::{Damage, Defended, Ending, Figures, Hostile, Months, Odds, Visited};
use std::fmt::{Display, Formatter, Result};

/// Accepted difference between a count and its formula, in standard errors.
const MOST_ERRORS: f64 = 3.0;

impl Display for Figures {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write_table(
            f,
            "no defence but the vote; all liars tell the same lie\n\
            \x20 trust  liars     wrong   formula                          runs  formula",
            &self.odds,
        )?;
        write_table(
            f,
            "all defences, trust 3\n\
            \x20 deployment  attackers                 wrong  after 1,000   formula   runs   banned  honest banned",
            &self.defended,
        )?;
        write_table(
            f,
            "jobs of 2,000 tasks among volunteers who come, go, vanish and dawdle",
            &self.endings,
        )?;
        write_table(
            f,
            &format!(
                "wrong results among those that are used again for {VERSIONS} versions, trust 3\n\
                 \x20 attackers                  chunks   version 1   version {VERSIONS} without audits   with audits   audits"
            ),
            &self.months,
        )?;
        write_table(
            f,
            "an honest job beside the jobs of an attacker with one accomplice in five, trust 3\n\
            \x20 attack                  means                 wrong       of  accomplices proven  honest: paused  banned",
            &self.policies,
        )?;
        write_table(
            f,
            "liars who plan ahead, among volunteers who come and go, trust 3\n\
            \x20   tasks  liars                                     wrong  right jobs   runs  begun  referee  seconds  honest: paused  banned",
            &self.strategies,
        )?;
        write_table(
            f,
            "public jobs of 100 tasks, 40 visits that never overlap, a liar with new keys, trust 3\n\
             \x20 liar's visits  new networks    right    wrong  complete jobs  wrong in those",
            &self.visitors,
        )
    }
}

/// Prints nothing if this part was not measured.
fn write_table(f: &mut Formatter<'_>, head: &str, rows: &[impl Display]) -> Result {
    if !rows.is_empty() {
        writeln!(f, "{head}")?;
    }
    rows.iter().try_for_each(|row| writeln!(f, "  {row}"))
}

impl Display for Odds {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let verdict = if self.standard_errors <= MOST_ERRORS {
            "met"
        } else {
            "missed"
        };
        write!(
            f,
            "{:>5}{:>5.0} %{:>10}{:>10.1}   {:.1} of {MOST_ERRORS} errors: {verdict:<7}{:>6.2}{:>9.2}",
            self.trust,
            self.liars * 100.0,
            self.wrong,
            self.wrong_expected * f64::from(self.tasks),
            self.standard_errors,
            self.runs,
            self.runs_expected,
        )
    }
}

impl Display for Defended {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let banned = self.banned.last().map_or(0.0, |(_, share)| *share);
        write!(
            f,
            "{:<12}{:>3.0} % {:<18}{:>7}{:>13}{:>10.0}{:>7.2}{:>7.0} %{:>15}",
            self.attack.deployment.name(),
            self.attack.share * 100.0,
            self.attack.kind.words(),
            self.wrong,
            self.wrong_later,
            self.wrong_undefended * f64::from(self.tasks),
            self.runs,
            banned * 100.0,
            self.honest_banned,
        )
    }
}

impl Display for Ending {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(
            f,
            "second runs {:<5}  half ended within {:>6.0} s, nine of ten within {:>6.0} s; {:.2} runs for a task",
            on_or_off(self.tail),
            self.middle_s,
            self.late_s,
            self.runs,
        )
    }
}

impl Display for Months {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(
            f,
            "{:>3.0} % {:<18}{:>9}{:>12}{:>29}{:>14}{:>9}",
            self.share * 100.0,
            self.kind.words(),
            self.chunks,
            self.first,
            self.unchecked,
            self.checked,
            self.audits,
        )
    }
}

impl Display for Hostile {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(
            f,
            "{:<24}{:<18}{:>9}{:>9}{:>20}{:>16}{:>8}",
            self.scheme.words(),
            self.means.words(),
            self.wrong.iter().sum::<u32>(),
            self.decided,
            self.proven,
            self.paused,
            self.banned,
        )
    }
}

impl Display for Damage {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(
            f,
            "{:>7}{:>4.0} % {:<32}{:>10.2}{:>12}{:>7.2}{:>7.2}{:>9.0}{:>9.0}{:>16}{:>8}",
            self.tasks,
            self.share * 100.0,
            self.strategy,
            self.wrong,
            format!("{} of {}", self.right_jobs, self.jobs),
            self.runs,
            self.begun,
            self.refereed,
            self.seconds,
            self.honest_paused,
            self.honest_banned,
        )
    }
}

impl Display for Visited {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(
            f,
            "{:>11} %{:>14}{:>9}{:>9}{:>15}{:>16}",
            self.percent,
            on_or_off(self.changes_networks),
            self.right,
            self.wrong,
            format!("{} of {}", self.complete, self.jobs),
            self.wrong_in_complete
        )
    }
}

const fn on_or_off(is_on: bool) -> &'static str {
    if is_on { "on" } else { "off" }
}

#[cfg(test)]
mod tests {
    use super::Odds;

    #[test]
    fn a_count_stands_beside_the_formula_and_says_whether_they_agree() {
        let odds = |standard_errors| Odds {
            trust: 3,
            liars: 0.1,
            tasks: 1000,
            wrong: 30,
            wrong_expected: 0.028,
            standard_errors,
            runs: 2.18,
            runs_expected: 2.18,
        };
        let shown = odds(0.3).to_string();
        assert!(
            shown.contains("10 %        30      28.0   0.3 of 3 errors: met"),
            "{shown}"
        );
        assert!(odds(3.1).to_string().contains("missed"));
    }
}
