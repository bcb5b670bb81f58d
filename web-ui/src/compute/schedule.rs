//! When and how much to compute: hours of the day, and traffic per day.

use std::fmt;
use std::str::FromStr;

const MINUTES_PER_DAY: u16 = 24 * 60;

/// Hours of the day at which the node computes, in local time. They may span midnight.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Hours {
    /// First minute of the day.
    pub(crate) from: u16,
    /// The minute after the last one.
    pub(crate) to: u16,
}

impl Hours {
    /// Hours to start with when the user switches them on.
    pub(crate) const NIGHT: Self = Self {
        from: 22 * 60,
        to: 7 * 60,
    };

    /// Whether a minute of the day is included. Two equal ends mean the whole day.
    pub(crate) const fn contains(self, minute: u16) -> bool {
        if self.from < self.to {
            self.from <= minute && minute < self.to
        } else {
            minute >= self.from || minute < self.to
        }
    }
}

/// `22:00-07:00`
impl fmt::Display for Hours {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", format_minute(self.from), format_minute(self.to))
    }
}

impl FromStr for Hours {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let (from, to) = text.split_once('-').ok_or(())?;
        let from = parse_minute(from).ok_or(())?;
        let to = parse_minute(to).ok_or(())?;
        Ok(Self { from, to })
    }
}

/// Time of day as `07:00`, the format of time fields.
pub(crate) fn format_minute(minute: u16) -> String {
    format!("{:02}:{:02}", minute / 60, minute % 60)
}

/// Minute of the day from `07:00`.
pub(crate) fn parse_minute(text: &str) -> Option<u16> {
    let (hours, minutes) = text.split_once(':')?;
    let (hours, minutes): (u16, u16) = (hours.parse().ok()?, minutes.parse().ok()?);
    (minutes < 60)
        .then(|| hours.checked_mul(60)?.checked_add(minutes))
        .flatten()
        .filter(|minute| *minute < MINUTES_PER_DAY)
}

/// Data sent and received on a day, over all sessions.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct DailyTraffic {
    /// Date such as `2026-11-02`.
    day: String,
    bytes: u64,
    /// Latest total of the current session, bytes.
    session_total: u64,
}

impl DailyTraffic {
    /// Parses the saved form: the date, a space, the bytes.
    pub(crate) fn parse(text: &str) -> Self {
        let (day, bytes) = text.split_once(' ').unwrap_or_default();
        Self {
            day: day.to_owned(),
            bytes: bytes.parse().unwrap_or_default(),
            session_total: 0,
        }
    }

    /// The form that [`Self::parse`] reads.
    pub(crate) fn to_text(&self) -> String {
        format!("{} {}", self.day, self.bytes)
    }

    /// Starts a new session, which counts from 0.
    pub(crate) const fn start_session(&mut self) {
        self.session_total = 0;
    }

    /// Takes the session's total of now. Returns whether the day's bytes have changed.
    pub(crate) fn update(&mut self, day: &str, session_bytes: u64) -> bool {
        let is_new_day = self.day != day;
        if is_new_day {
            day.clone_into(&mut self.day);
            self.bytes = 0;
        }
        let more = session_bytes.saturating_sub(self.session_total);
        self.session_total = session_bytes;
        self.bytes = self.bytes.saturating_add(more);
        is_new_day || more > 0
    }

    /// Starts again at 0 if the day is new.
    pub(crate) fn start_day(&mut self, day: &str) {
        self.update(day, self.session_total);
    }

    /// The session's total at which the day reaches this many MiB.
    pub(crate) fn session_limit(&self, mib: u32) -> u64 {
        self.session_total + (u64::from(mib) << 20).saturating_sub(self.bytes)
    }

    /// Whether the day has reached this many MiB.
    pub(crate) fn has_reached(&self, mib: u32) -> bool {
        self.bytes >= u64::from(mib) << 20
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hours_go_over_midnight_and_may_be_the_whole_day() {
        let at = |text: &str| parse_minute(text).unwrap();
        let night: Hours = "22:00-07:00".parse().unwrap();
        assert_eq!(night, Hours::NIGHT);
        for (time, is_in) in [
            ("21:59", false),
            ("22:00", true),
            ("06:59", true),
            ("07:00", false),
        ] {
            assert_eq!(night.contains(at(time)), is_in, "{time}");
        }
        let office: Hours = "09:30-17:00".parse().unwrap();
        assert!(
            office.contains(at("09:30"))
                && !office.contains(at("17:00"))
                && !office.contains(at("00:00"))
        );
        let always: Hours = "08:00-08:00".parse().unwrap();
        assert!(always.contains(at("08:00")) && always.contains(at("07:59")));
        assert_eq!(night.to_string(), "22:00-07:00");
    }

    #[test]
    fn what_is_no_time_of_the_day_is_refused() {
        for text in [
            "",
            "8",
            "24:00-07:00",
            "08:60-09:00",
            "-",
            "99999:0-1:0",
            "08:00",
        ] {
            assert_eq!(text.parse::<Hours>(), Err(()), "{text}");
        }
    }

    #[test]
    fn the_data_of_a_day_add_up_over_sessions_and_begin_again_with_the_next_day() {
        let mut traffic = DailyTraffic::parse("2026-11-02 1048000");
        assert!(!traffic.has_reached(1));
        assert!(traffic.update("2026-11-02", 500));
        assert!(!traffic.update("2026-11-02", 500), "nothing more was sent");
        assert!(traffic.update("2026-11-02", 576));
        assert!(traffic.has_reached(1));
        traffic.start_session();
        assert!(traffic.update("2026-11-02", 24));
        assert_eq!(traffic.to_text(), "2026-11-02 1048600");
        assert!(traffic.update("2026-11-03", 24), "a new day");
        assert_eq!(traffic.to_text(), "2026-11-03 0");
        assert_eq!(DailyTraffic::parse("x").to_text(), " 0");
    }
}
