//! The three jobs and their inputs. A unit of input is repeated until a run takes long enough.

/// A small job. `functions.js` and `functions.py` have a function with its name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Job {
    /// Counts the words of a text.
    Words,
    /// Describes columns of numbers.
    Table,
    /// Finds primes.
    Primes,
}

impl Job {
    pub(super) const ALL: [Self; 3] = [Self::Words, Self::Table, Self::Primes];

    /// Name of its function.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Words => "words",
            Self::Table => "table",
            Self::Primes => "primes",
        }
    }

    /// What a unit of its input is.
    pub(super) const fn unit(self) -> &'static str {
        match self {
            Self::Words => "1,000 lines of text",
            Self::Table => "1,000 rows of five numbers",
            Self::Primes => "the primes below 2,000,000",
        }
    }

    /// File of the program in Rust that does the same.
    pub(super) const fn program(self) -> &'static str {
        match self {
            Self::Words => "wordcount.wasm",
            Self::Table => "csv-stats.wasm",
            Self::Primes => "kernel-sieve.wasm",
        }
    }

    /// Units that take a second or more: for scripts in WebAssembly, for python3, and for node and
    /// the programs in Rust.
    pub(super) const fn units(self) -> [u32; 3] {
        match self {
            Self::Words => [40, 150, 400],
            Self::Table => [60, 250, 800],
            Self::Primes => [1, 2, 40],
        }
    }

    /// Input with so many units.
    pub(super) fn input(self, units: u32) -> String {
        let repeat = |unit: &str| -> String { (0..units).map(|_| unit).collect() };
        match self {
            Self::Words => repeat(&text()),
            Self::Table => "a,b,c,d,e\n".to_owned() + &repeat(&rows()),
            Self::Primes => format!("{units}\n"),
        }
    }

    /// Argument of the program in Rust: its stage, or the units for a kernel.
    pub(super) fn argument(self, units: u32) -> String {
        match self {
            Self::Words | Self::Table => "map".to_owned(),
            Self::Primes => units.to_string(),
        }
    }
}

/// 1,000 lines of ten words.
fn text() -> String {
    let mut random = 1_u64;
    let mut words = ["a", "Word", "is", "counted", "here"].into_iter().cycle();
    let mut text = String::new();
    for _ in 0..1_000 {
        for word in words.by_ref().take(10) {
            random = random
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1);
            text.push_str(word);
            text.push_str(&(random >> 56).to_string());
            text.push(' ');
        }
        text.push('\n');
    }
    text
}

/// 1,000 rows. No mean of a column is a whole number, because Python would write it as `500.0`.
fn rows() -> String {
    let row = |row: u32| {
        let number = |column: u32| row * (7_919 + 2 * column) % 1_000 + 100 * column;
        let cells: Vec<String> = (0..5).map(|column| number(column).to_string()).collect();
        cells.join(",") + "\n"
    };
    (0..1_000).map(row).collect()
}

#[cfg(test)]
mod tests {
    use super::rows;

    #[test]
    fn no_column_has_a_whole_number_as_its_mean() {
        for column in 0..5 {
            let cells = rows();
            let cells = cells.lines().map(|row| row.split(',').nth(column).unwrap());
            let sum: u32 = cells.map(|cell| cell.parse::<u32>().unwrap()).sum();
            assert_ne!(sum % 1_000, 0, "{column}");
        }
    }
}
