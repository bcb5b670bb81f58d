//! Numbers as tables write them: with a decimal point or comma, and with thousands separators.

use std::borrow::Cow;

/// Thousands separators besides the point and the comma: spaces of all widths, and apostrophes.
const SEPARATORS: [char; 6] = [' ', '\u{a0}', '\u{2009}', '\u{202f}', '\'', '’'];

/// A decimal mark. The other one can separate thousands.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Mark {
    Point,
    Comma,
}

impl Mark {
    /// Spreadsheets separate cells by semicolons where the comma is the decimal mark.
    #[must_use]
    pub const fn usual(separator: u8) -> Self {
        if separator == b';' {
            Self::Comma
        } else {
            Self::Point
        }
    }

    #[must_use]
    pub const fn sign(self) -> char {
        match self {
            Self::Point => '.',
            Self::Comma => ',',
        }
    }

    #[must_use]
    pub const fn other(self) -> Self {
        match self {
            Self::Point => Self::Comma,
            Self::Comma => Self::Point,
        }
    }

    /// A number as programs write it: `-1200.5` for `−1.200,5`. `None` if the text is no number
    /// with this mark.
    #[must_use]
    pub fn normalize(self, text: &str) -> Option<Cow<'_, str>> {
        if (self == Self::Point || !text.contains('.')) && is_plain(text) {
            return Some(text.into());
        }
        if let Some(usual) = with_leading_minus(text).or_else(|| with_narrow_digits(text)) {
            return Some(self.normalize(&usual)?.into_owned().into());
        }

        let (sign, text) = match text.strip_prefix(['-', '−']) {
            Some(rest) => ("-", rest),
            None => ("", text.strip_prefix('+').unwrap_or(text)),
        };
        // Most texts end here.
        if !text.starts_with(|char: char| char.is_ascii_digit() || char == self.sign()) {
            return None;
        }
        let (whole, rest) = text.split_at(text.find(self.sign()).unwrap_or(text.len()));
        let is_separator = |char: &char| *char == self.other().sign() || SEPARATORS.contains(char);
        let whole: &str = match whole.chars().find(is_separator) {
            Some(separator) => &ungrouped(whole, separator)?,
            None => whole,
        };
        let number = match rest.strip_prefix(self.sign()) {
            Some(decimals) => [sign, whole, ".", decimals].concat(),
            None => [sign, whole].concat(),
        };
        is_plain(&number).then(|| number.into())
    }
}

/// What a cell is, apart from its table.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reading {
    Text,
    /// Numbers between commas that cannot be one number, such as `8,4,2`.
    List,
    /// An IPv4 address such as `192.168.100.200`. It shows no decimal comma.
    Address,
    /// A number without a point or comma.
    Unmarked,
    /// A number that shows its decimal mark, such as `3,5` or `1,200.5`.
    One(Mark),
    /// A number with two readings, such as `1.200`.
    Two,
}

impl Reading {
    #[must_use]
    pub fn of(text: &str) -> Self {
        let reads = |mark: Mark| mark.normalize(text).is_some();
        let with_point = reads(Mark::Point);
        if !text.contains(['.', ',', '．']) {
            return if with_point {
                Self::Unmarked
            } else {
                Self::Text
            };
        }
        match (with_point, reads(Mark::Comma)) {
            (true, true) => Self::Two,
            (true, false) => Self::One(Mark::Point),
            (false, true) if is_address(text) => Self::Address,
            (false, true) => Self::One(Mark::Comma),
            _ if text.split(',').all(|item| is_plain(item.trim())) => Self::List,
            _ => Self::Text,
        }
    }

    #[must_use]
    pub const fn is_number(self) -> bool {
        matches!(self, Self::Unmarked | Self::One(_) | Self::Two)
    }
}

/// Whether a text is a number with signs around it, such as `(3.25)`, `3.25-`, `$12` or `5%`. Among
/// numbers, `12 EUR` counts too. Elsewhere a text with letters is more likely a name.
#[must_use]
pub fn is_amount(cell: &str, is_among_numbers: bool) -> bool {
    let is_sign = |char: char| match char {
        '0'..='9' => false,
        '(' | ')' | '-' | '−' | '%' | '$' | '€' | '£' | '¥' | '￥' | '₹' => true,
        _ => is_among_numbers || char.is_whitespace(),
    };
    let bare = cell.trim_matches(is_sign);
    bare.len() < cell.len() && !Reading::of(cell).is_number() && Reading::of(bare).is_number()
}

/// `-3.25` for `3.25-`, as accounting programs write it. `1990-` has no decimals, and is a period.
fn with_leading_minus(text: &str) -> Option<String> {
    let unsigned = text.strip_suffix('-')?;
    let ends_with_digit = unsigned.ends_with(|char: char| char.is_ascii_digit());
    let has_decimals = ends_with_digit && unsigned.contains(['.', ',']);
    has_decimals.then(|| format!("-{unsigned}"))
}

/// `12.5` for `１２．５`, as East Asian keyboards type it. Codes such as `０１０` stay text.
fn with_narrow_digits(text: &str) -> Option<String> {
    const WIDE: std::ops::RangeInclusive<char> = '－'..='９';
    /// How far the full-width forms are from ASCII (Unicode, chart U+FF00).
    const OFFSET: u32 = 0xfee0;
    const MAX_DIGITS: usize = 15;

    text.chars().next().filter(|first| WIDE.contains(first))?;
    let narrow = |char: char| match char {
        wide if WIDE.contains(&wide) => char::from_u32(u32::from(wide) - OFFSET),
        other => Some(other),
    };
    let text: String = text.chars().map(narrow).collect::<Option<_>>()?;

    let digits = text.bytes().take_while(u8::is_ascii_digit).count();
    let is_code = digits > MAX_DIGITS || (digits > 1 && text.starts_with('0'));
    (!is_code).then_some(text)
}

/// Whether a text is a number such as `-12.5` or `3e-4`.
fn is_plain(text: &str) -> bool {
    fn unsigned(text: &[u8]) -> &[u8] {
        match text {
            [b'+' | b'-', rest @ ..] => rest,
            _ => text,
        }
    }
    fn digits(text: &[u8]) -> (usize, &[u8]) {
        let count = text.iter().take_while(|byte| byte.is_ascii_digit()).count();
        (count, text.get(count..).unwrap_or_default())
    }
    let (whole, rest) = digits(unsigned(text.as_bytes()));
    let (decimals, rest) = rest.strip_prefix(b".").map_or((0, rest), digits);
    let ends_well = match rest {
        [b'e' | b'E', exponent @ ..] => matches!(digits(unsigned(exponent)), (1.., [])),
        rest => rest.is_empty(),
    };
    whole + decimals > 0 && ends_well
}

fn is_address(text: &str) -> bool {
    text.split('.').count() == 4 && text.split('.').all(|part| part.parse::<u8>().is_ok())
}

/// The digits of `1,200,300`, or of `12,00,300` as India writes it. `None` for other groups.
fn ungrouped(whole: &str, separator: char) -> Option<String> {
    let (first, rest) = whole.split_once(separator)?;
    let mut lengths = rest.rsplit(separator).map(str::len);
    if first.starts_with('0') || lengths.next() != Some(3) {
        return None;
    }
    let fits = |len| (1..=len).contains(&first.len()) && lengths.clone().all(|group| group == len);
    let digits = whole.replace(separator, "");
    let is_grouped = fits(3) || (separator == ',' && fits(2));
    (is_grouped && digits.bytes().all(|byte| byte.is_ascii_digit())).then_some(digits)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_whole_groups_of_digits_are_thousands() {
        let read = |text| Mark::Point.normalize(text);
        for text in [
            "1,200,300",
            "1 200 300",
            "1\u{202f}200\u{202f}300",
            "+1'200'300",
            "12,00,300",
        ] {
            assert_eq!(read(text).as_deref(), Some("1200300"), "{text}");
        }
        assert_eq!(read("−1.5").as_deref(), Some("-1.5"));
        assert_eq!(read("-1,200.5").as_deref(), Some("-1200.5"));
        assert_eq!(read("1,200.5-").as_deref(), Some("-1200.5"));
        assert_eq!(read("－１２．５").as_deref(), Some("-12.5"));
        for text in [
            "1990-",
            "12.-",
            "-1.5-",
            "1.5--",
            "０１０",
            "1,20",
            "0,200",
            ",200",
            "1234,567",
            "1,200 300",
            "1 2e3",
            "−-1",
            "1.200,5",
        ] {
            assert_eq!(read(text), None, "{text}");
        }
    }

    #[test]
    fn a_cell_shows_its_decimal_mark_or_has_two_readings() {
        for (texts, reading) in [
            ("7|-3e4|1 200", Reading::Unmarked),
            ("3.5|.5|0.200|1,200.5|1,200,300", Reading::One(Mark::Point)),
            ("3,5|1,5E+3|1.200,5|1.200.300", Reading::One(Mark::Comma)),
            ("1.200|-256,128", Reading::Two),
            ("8,4,2|64, 32|0.5,0.25", Reading::List),
            ("192.168.100.200", Reading::Address),
            ("|.|-|1e|e5|NaN|inf|0x10|1.2.3|a,b|1,,2", Reading::Text),
        ] {
            for text in texts.split('|') {
                assert_eq!(Reading::of(text), reading, "{text}");
            }
        }
    }
}
