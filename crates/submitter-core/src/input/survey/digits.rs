//! Tells codes from numbers by their digits: postal codes, phone numbers and long identifiers.

/// A double keeps all integers of so many digits. Longer ones are usually identifiers.
const MAX_DIGITS: usize = 15;
/// Long integers beside one of at most so many digits are quantities.
const MAX_QUANTITY_DIGITS: usize = 9;
const MIN_PHONE_DIGITS: usize = 7;
/// With so many digits after a plus, even a round number is a phone number.
const USUAL_PHONE_DIGITS: usize = 10;
/// People pad numbers such as `05` to this width.
const MAX_PADDED_DIGITS: usize = 2;
/// Codes of different lengths have at least so many digits.
const MIN_CODE_DIGITS: usize = 4;

/// The fewest and the most digits that some cells have before their decimal mark.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Widths {
    least: usize,
    most: usize,
}

/// What the numbers of a column show.
#[derive(Debug, Clone, Default)]
pub(super) struct Digits {
    all: Option<Widths>,
    /// Of the numbers that begin with a needless zero.
    padded: Option<Widths>,
    has_negative: bool,
    has_phone_number: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum DigitsAre {
    Numbers,
    Codes,
    /// Such as `007` beside `12`.
    Either,
}

impl Digits {
    /// Adds a cell that reads as a number. Returns whether it begins with a needless zero.
    pub(super) fn add(&mut self, cell: &str) -> bool {
        let unsigned = cell.trim_start_matches(['+', '-', '−']);
        let whole = unsigned
            .split(['.', ',', 'e', 'E'])
            .next()
            .unwrap_or_default();
        let width = whole.bytes().filter(u8::is_ascii_digit).count();
        let is_padded = width > 1 && whole.starts_with('0');
        widen(&mut self.all, width);
        if is_padded {
            widen(&mut self.padded, width);
        }

        self.has_negative |= cell.starts_with(['-', '−']);
        self.has_phone_number |= cell.starts_with('+')
            && whole == unsigned
            && (width >= USUAL_PHONE_DIGITS || !cell.ends_with("00"));
        is_padded
    }

    /// Whether all numbers have the same number of digits.
    pub(super) fn have_one_width(&self) -> bool {
        self.all.is_some_and(|all| all.least == all.most)
    }

    pub(super) fn meaning(&self) -> DigitsAre {
        let Some(all) = self.all else {
            return DigitsAre::Numbers;
        };
        if self.has_phone_number && !self.has_negative && all.least >= MIN_PHONE_DIGITS {
            return DigitsAre::Codes;
        }
        match self.padded {
            None => DigitsAre::Numbers,
            Some(_) if self.has_negative => DigitsAre::Numbers,
            Some(_) if self.have_one_width() => DigitsAre::Codes,
            Some(padded) if padded.most <= MAX_PADDED_DIGITS => DigitsAre::Numbers,
            Some(padded) if all.least >= padded.least.min(MIN_CODE_DIGITS) => DigitsAre::Codes,
            Some(_) => DigitsAre::Either,
        }
    }

    /// Whether the column's integers are identifiers because of their length.
    pub(super) fn are_long(&self) -> bool {
        self.all
            .is_some_and(|all| all.most > MAX_DIGITS && all.least > MAX_QUANTITY_DIGITS)
    }
}

fn widen(widths: &mut Option<Widths>, width: usize) {
    let known = widths.get_or_insert(Widths {
        least: width,
        most: width,
    });
    known.least = known.least.min(width);
    known.most = known.most.max(width);
}
