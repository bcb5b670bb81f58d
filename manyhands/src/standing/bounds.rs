//! Bounds that the submitter of a standing job signs: its end, its runs and their size.

use crate::failure::usage;
use crate::print::time;
use anyhow::Result;
use clap::Args;
use shared::api::status::Status;
use shared::ids::{DAY_MS, UnixMs};
use shared::job::MAX_TASKS;
use shared::source::Source;
use shared::standing_job::{MAX_LASTS_MS, MAX_RUNS, StandingJob};
use std::str::FromStr;
use submitter::standing_jobs::Bounds;
use submitter_core::job_request::duration_ms;
use time::{Date, Month};

const DEFAULT_UNTIL: Until = Until::After(30 * DAY_MS);
const DEFAULT_RUNS: u32 = 1000;

#[derive(Debug, Clone, Default, Args)]
pub(crate) struct BoundArgs {
    /// Start no more runs after this time, at most a year ahead: a date such as 2027-06-30 (UTC),
    /// or a duration such as 90d [default: 30d]
    #[arg(long, value_name = "TIME")]
    until: Option<Until>,
    /// Maximum number of runs [default: 1000, or unchanged when renewing]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=i64::from(MAX_RUNS)))]
    runs: Option<u32>,
    /// Maximum number of tasks per run; a version with more chunks is not run [default: twice the
    /// current number of chunks, or unchanged when renewing]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=i64::from(MAX_TASKS)))]
    most_tasks: Option<u32>,
}

impl BoundArgs {
    pub(crate) const fn are_given(&self) -> bool {
        self.until.is_some() || self.runs.is_some() || self.most_tasks.is_some()
    }

    /// The bounds for a standing job that begins with the `newest` version. `before` is the one
    /// that is renewed.
    pub(crate) fn resolve(
        &self,
        status: &Status,
        newest: &Source,
        before: Option<&StandingJob>,
    ) -> Result<Bounds> {
        let tasks_before = before.map(|before| before.job.task_count);
        Ok(Bounds {
            runs: self.runs(before.map(|before| before.runs)),
            until_ms: self.until(status.server_time_ms)?,
            most_tasks: self.most_tasks(newest.chunk_count, status.limits.tasks, tasks_before)?,
        })
    }

    /// The time from which no run begins. `now` is the coordinator's time.
    fn until(&self, now: UnixMs) -> Result<UnixMs> {
        let until = match self.until.unwrap_or(DEFAULT_UNTIL) {
            Until::Day(day) => day,
            Until::After(ms) => now.plus(ms),
        };
        if until > now && until <= now.plus(MAX_LASTS_MS) {
            return Ok(until);
        }
        let (until, now) = (time(until), time(now));
        Err(usage(format!(
            "--until is {until}, and must be later than now, {now} UTC, and at most 365 days ahead"
        )))
    }

    /// `before` is the number in the standing job that is renewed.
    fn runs(&self, before: Option<u32>) -> u32 {
        self.runs.or(before).unwrap_or(DEFAULT_RUNS)
    }

    /// `present` is the number of chunks of the newest version, `most` that of tasks in any job,
    /// and `before` the number in the standing job that is renewed.
    fn most_tasks(&self, present: u32, most: u32, before: Option<u32>) -> Result<u32> {
        let is_enough = |tasks: &u32| *tasks >= present;
        match self.most_tasks {
            Some(tasks) if !is_enough(&tasks) => Err(usage(format!(
                "--most-tasks is {tasks}, and the newest version has {present} chunks already"
            ))),
            Some(tasks) => Ok(tasks),
            None => {
                let twice = present.saturating_mul(2).min(most);
                Ok(before.filter(is_enough).unwrap_or(twice))
            }
        }
    }
}

/// End of a standing job.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Until {
    /// The beginning of a day, UTC.
    Day(UnixMs),
    /// So many ms after it is signed.
    After(u64),
}

impl FromStr for Until {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        if let Some(day) = beginning_of(text) {
            return Ok(Self::Day(day));
        }
        let after = duration_ms(text).map(Self::After);
        after.map_err(|_| "give a date such as 2027-06-30, or a time from now such as 6h or 90d")
    }
}

/// The beginning of a day such as 2027-06-30, in UTC.
fn beginning_of(text: &str) -> Option<UnixMs> {
    let (year, rest) = text.split_once('-')?;
    let (month, day) = rest.split_once('-')?;
    let month = Month::try_from(month.parse::<u8>().ok()?).ok()?;
    let date = Date::from_calendar_date(year.parse().ok()?, month, day.parse().ok()?).ok()?;
    let beginning = UnixMs(u64::try_from(date.midnight().as_utc().unix_timestamp()).ok()? * 1000);
    // Refuse other spellings, such as 2027-6-30.
    (time(beginning) == format!("{text} 00:00")).then_some(beginning)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_end_is_a_day_or_a_time_from_now() {
        let day = |days: u64| Ok(Until::Day(UnixMs(days * DAY_MS)));
        assert_eq!("1970-01-01".parse(), day(0));
        assert_eq!("2000-02-29".parse(), day(11_016));
        assert_eq!("2027-06-30".parse(), day(20_999));
        assert_eq!("6h".parse(), Ok(Until::After(21_600_000)));
        for bad in [
            "",
            "2027",
            "2027-6-30",
            "2027-02-29",
            "2027-13-01",
            "2027-01-00",
            "2027-06-30T10:00",
            "1969-12-31",
            "10000-01-01",
            "soon",
        ] {
            assert!(bad.parse::<Until>().is_err(), "{bad}");
        }
    }

    #[test]
    fn a_standing_job_ends_within_a_year() {
        let now = UnixMs(100 * DAY_MS);
        let until = |text: &str| {
            let until = Some(text.parse().unwrap());
            let bounds = BoundArgs {
                until,
                ..BoundArgs::default()
            };
            bounds.until(now).ok()
        };
        assert_eq!(
            BoundArgs::default().until(now).unwrap(),
            now.plus(30 * DAY_MS)
        );
        assert_eq!(until("365d"), Some(now.plus(365 * DAY_MS)));
        assert_eq!(until("1970-05-01"), Some(UnixMs(120 * DAY_MS)));
        assert_eq!(until("366d"), None);
        assert_eq!(until("1970-04-11"), None, "that is now");
    }

    #[test]
    fn runs_may_grow_to_twice_the_present_size_unless_other_bounds_were_signed() {
        let default = BoundArgs::default();
        assert_eq!((default.runs(None), default.runs(Some(5))), (1000, 5));
        let most = |present, before| default.most_tasks(present, 100, before).unwrap();
        assert_eq!(most(7, None), 14);
        assert_eq!(most(70, None), 100);
        assert_eq!(most(7, Some(9)), 9);
        assert_eq!(most(10, Some(9)), 20, "it was blocked");
        let given = BoundArgs {
            most_tasks: Some(8),
            ..default
        };
        assert_eq!(given.most_tasks(8, 100, Some(9)).unwrap(), 8);
        given.most_tasks(9, 100, None).unwrap_err();
    }
}
