//! Dates as tables write them, and their form in ISO 8601. `programs/python/harness_dates.py`
//! repeats these rules.

const MONTHS: [&str; 12] = [
    "january",
    "february",
    "march",
    "april",
    "may",
    "june",
    "july",
    "august",
    "september",
    "october",
    "november",
    "december",
];
/// The serial number of 1 January 1901 in a spreadsheet with the usual 1900 date system.
const SERIAL_OF_1901: u32 = 367;

/// How a date such as `01/02/2024` is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum DateOrder {
    /// Such a date is not read. With dots, the day comes first.
    Unknown,
    DayFirst,
    MonthFirst,
}

/// `2024-01-31`, or `2024-01-31T14:30:00` if the cell has a time. A year needs all four digits.
pub(crate) fn iso_date(cell: &str, order: DateOrder) -> Option<String> {
    let Some((before, _)) = cell.split_once(':') else {
        return date(cell, order);
    };
    let day = before.trim_end_matches(|char: char| char.is_ascii_digit());
    let time = time(cell.strip_prefix(day)?)?;
    let day = date(day.strip_suffix([' ', 'T'])?, order)?;
    Some(format!("{day}T{time}"))
}

fn date(text: &str, order: DateOrder) -> Option<String> {
    let parts = text.split(['-', '/', '.', ',', ' ']);
    let parts: Vec<&str> = parts.filter(|part| !part.is_empty()).take(4).collect();
    let (year, month, day) = match *parts.as_slice() {
        [_] if text.len() == 5 => from_serial(digits(text)?)?,
        [_] if text.len() == 8 => {
            let number = digits(text)?;
            (number / 10_000, number / 100 % 100, number % 100)
        }
        [year, month, day] if year.len() == 4 && digits(year).is_some() => {
            (digits(year)?, digits(month)?, digits(day)?)
        }
        [first, second, year] if year.len() == 4 => {
            let (month, day) = match (named_month(first), named_month(second), order) {
                (Some(month), _, _) => (month, second),
                (_, Some(month), _) => (month, first),
                (_, _, DateOrder::MonthFirst) => (digits(first)?, second),
                (_, _, DateOrder::Unknown) if !text.contains('.') => return None,
                _ => (digits(second)?, first),
            };
            (digits(year)?, month, digits(day)?)
        }
        _ => return None,
    };

    let exists = (1..=12).contains(&month) && (1..=days_in_month(year, month)).contains(&day);
    exists.then(|| format!("{year:04}-{month:02}-{day:02}"))
}

/// Reads `9:30`, `2:30:15 PM` or `14:30:15.25+01:00`. Decimals and a time zone stay as they are.
fn time(text: &str) -> Option<String> {
    let end = text.find(|char: char| !char.is_ascii_digit() && char != ':');
    let (clock, rest) = text.split_at(end.unwrap_or(text.len()));
    let parts: Option<Vec<u32>> = clock.split(':').map(digits).collect();
    let (hour, minute, second) = match *parts?.as_slice() {
        [hour, minute] => (hour, minute, 0),
        [hour, minute, second] => (hour, minute, second),
        _ => return None,
    };

    let is_zone_or_decimals = rest.chars().all(|char| "0123456789.:+-Z".contains(char));
    let (hour, rest) = match rest.trim().to_ascii_uppercase().as_str() {
        "AM" if hour <= 12 => (hour % 12, ""),
        "PM" if hour <= 12 => (hour % 12 + 12, ""),
        _ if is_zone_or_decimals => (hour, rest),
        _ => return None,
    };
    let exists = hour < 24 && minute < 60 && second < 60;
    exists.then(|| format!("{hour:02}:{minute:02}:{second:02}{rest}"))
}

fn digits(text: &str) -> Option<u32> {
    if text.starts_with('+') {
        return None;
    }
    text.parse().ok()
}

/// Reads an English name, or at least its first three letters.
fn named_month(text: &str) -> Option<u32> {
    let is_meant = |name: &str| {
        let start = name.get(..text.len().max(3));
        start.is_some_and(|start| start.eq_ignore_ascii_case(text))
    };
    let (number, _) = (1..).zip(MONTHS).find(|(_, name)| is_meant(name))?;
    Some(number)
}

fn from_serial(serial: u32) -> Option<(u32, u32, u32)> {
    let mut days = serial.checked_sub(SERIAL_OF_1901)?;
    let mut year = 1901;
    while days >= 365 + u32::from(is_leap(year)) {
        days -= 365 + u32::from(is_leap(year));
        year += 1;
    }
    let mut month = 1;
    while days >= days_in_month(year, month) {
        days -= days_in_month(year, month);
        month += 1;
    }
    Some((year, month, days + 1))
}

fn days_in_month(year: u32, month: u32) -> u32 {
    match month {
        2 => 28 + u32::from(is_leap(year)),
        4 | 6 | 9 | 11 => 30,
        _ => 31,
    }
}

const fn is_leap(year: u32) -> bool {
    year.is_multiple_of(4) && (!year.is_multiple_of(100) || year.is_multiple_of(400))
}
