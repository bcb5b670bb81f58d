//! Lets SQL name the variants of enums, as in `kind = {EntryKind::Void}`.
//!
//! The compiler puts in the numbers. They cannot be parameters, because SQLite uses a partial index
//! only for the constants that its definition has ("Partial Indexes", section 3).

/// Like `concat!`, and replaces the `names` in braces. An unknown name does not compile.
#[macro_export]
macro_rules! sql_with_names {
    ($names:expr; $($part:expr),+) => {{
        use $crate::sql_names::Statement;
        const TEXT: &str = concat!($($part),+);
        const STATEMENT: &Statement<{ TEXT.len() }> = &Statement::resolve(TEXT, $names);
        const { STATEMENT.as_str() }
    }};
}

/// The [`Name`]s of variants, and of an optional constant that lists some of them.
#[macro_export]
macro_rules! sql_names {
    ($($enum:ident { $($variant:ident),+ $(; $list:ident)? })+) => {
        &[$(
            $($crate::sql_names::Name {
                text: concat!(stringify!($enum), "::", stringify!($variant)),
                numbers: 1 << $enum::$variant as u32,
            },)+
            $($crate::sql_names::Name {
                text: concat!(stringify!($enum), "::", stringify!($list)),
                numbers: {
                    let mut numbers = 0;
                    let mut rest = $enum::$list.as_slice();
                    while let [variant, others @ ..] = rest {
                        numbers |= 1 << *variant as u32;
                        rest = others;
                    }
                    numbers
                },
            },)?
        )+]
    };
}

/// A variant, or a list of variants.
#[derive(Debug)]
pub struct Name {
    pub text: &'static str,
    /// One bit for each number.
    pub numbers: u32,
}

/// SQL with numbers in place of names, which makes it no longer than it was.
#[derive(Debug)]
pub struct Statement<const CAPACITY: usize> {
    bytes: [u8; CAPACITY],
    len: usize,
}

#[expect(clippy::indexing_slicing, reason = "only the compiler runs this")]
impl<const CAPACITY: usize> Statement<CAPACITY> {
    pub const fn resolve(text: &str, names: &[Name]) -> Self {
        let mut statement = Self {
            bytes: [0; CAPACITY],
            len: 0,
        };

        let mut rest = text.as_bytes();
        while let [byte, others @ ..] = rest {
            rest = others;
            if *byte == b'{' {
                let name = name_at(rest, names);
                statement.push_numbers(name.numbers);
                rest = rest.split_at(name.text.len() + 1).1;
            } else {
                statement.push(*byte);
            }
        }
        statement
    }

    pub const fn as_str(&self) -> &str {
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
const fn name_at<'a>(text: &[u8], mut names: &'a [Name]) -> &'a Name {
    while let [name, others @ ..] = names {
        if let Some((start, [b'}', ..])) = text.split_at_checked(name.text.len())
            && start.eq_ignore_ascii_case(name.text.as_bytes())
        {
            return name;
        }
        names = others;
    }
    panic!("this SQL has a name that is not listed")
}
