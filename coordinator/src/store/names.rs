//! Lets SQL name the variants of enums, as in `kind = {EntryKind::Void}`.
//!
//! The compiler puts in the numbers. They cannot be parameters, because SQLite uses a partial index
//! only for the constants that its definition has ("Partial Indexes", section 3).

use super::numbers::NAMES;

/// Like `concat!`, and replaces the [`NAMES`] in braces. An unknown name does not compile.
macro_rules! named {
    ($($part:expr),+ $(,)?) => {{
        use $crate::store::names::Statement;
        const TEXT: &str = concat!($($part),+);
        const STATEMENT: &Statement<{ TEXT.len() }> = &Statement::resolve(TEXT);
        const { STATEMENT.as_str() }
    }};
}
pub(super) use named;

/// A variant, or a list of variants.
pub(super) struct Name {
    pub(super) text: &'static str,
    /// One bit for each number.
    pub(super) numbers: u32,
}

/// SQL with numbers in place of names, which makes it no longer than it was.
pub(super) struct Statement<const CAPACITY: usize> {
    bytes: [u8; CAPACITY],
    len: usize,
}

#[expect(clippy::indexing_slicing, reason = "only the compiler runs this")]
impl<const CAPACITY: usize> Statement<CAPACITY> {
    pub(super) const fn resolve(text: &str) -> Self {
        let mut statement = Self {
            bytes: [0; CAPACITY],
            len: 0,
        };

        let mut rest = text.as_bytes();
        while let [byte, others @ ..] = rest {
            rest = others;
            if *byte == b'{' {
                let name = name_at(rest);
                statement.push_numbers(name.numbers);
                rest = rest.split_at(name.text.len() + 1).1;
            } else {
                statement.push(*byte);
            }
        }
        statement
    }

    pub(super) const fn as_str(&self) -> &str {
        match str::from_utf8(self.bytes.split_at(self.len).0) {
            Ok(text) => text,
            Err(_) => panic!("only ASCII was replaced"),
        }
    }

    const fn push_numbers(&mut self, mut numbers: u32) {
        while numbers != 0 {
            let number = numbers.trailing_zeros() as usize;
            if number >= 10 {
                self.push(DIGITS[number / 10]);
            }
            self.push(DIGITS[number % 10]);

            numbers &= !(1 << number);
            if numbers != 0 {
                self.push(b',');
                self.push(b' ');
            }
        }
    }

    const fn push(&mut self, byte: u8) {
        self.bytes[self.len] = byte;
        self.len += 1;
    }
}

const DIGITS: &[u8; 10] = b"0123456789";

/// The name that `text` has up to its first closing brace.
const fn name_at(text: &[u8]) -> &'static Name {
    let mut names = NAMES;
    while let [name, others @ ..] = names {
        if let Some((start, [b'}', ..])) = text.split_at_checked(name.text.len())
            && start.eq_ignore_ascii_case(name.text.as_bytes())
        {
            return name;
        }
        names = others;
    }
    panic!("this SQL has a name that numbers.rs does not list")
}

#[cfg(test)]
mod tests {
    #[test]
    fn variants_and_lists_become_their_numbers() {
        let statement = named!(
            "kind IN ({EntryKind::Job}, {EntryKind::StandingJobDone})",
            " AND state IN ({ReviewState::IN_DOUBT})"
        );

        assert_eq!(statement, "kind IN (0, 14) AND state IN (1, 2, 3, 4, 5, 7)");
    }
}
