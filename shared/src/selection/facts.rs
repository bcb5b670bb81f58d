//! The coarse facts that a policy sees of a volunteer, and the numbering of their combinations.

use std::fmt;

/// Number of combinations of facts.
pub const CLASSES: usize = 2 * RECORDS.len() * ENGINES.len() * SPEEDS.len() * MEMORY_MIB.len();

/// A streak is rounded down to one of these.
const RECORDS: [u32; 4] = [0, 1, 10, 100];
/// Memory is rounded down to one of these.
const MEMORY_MIB: [u32; 5] = [0, 256, 512, 1024, 2048];
const PAGES_PER_MIB: u32 = 16;
/// In the order of their declaration, as are [`SPEEDS`].
const ENGINES: [Engine; 6] = [
    Engine::Wasmi,
    Engine::Wasmtime,
    Engine::V8,
    Engine::SpiderMonkey,
    Engine::JavaScriptCore,
    Engine::Unknown,
];
const SPEEDS: [Speed; 4] = [Speed::Unknown, Speed::Slow, Speed::Usual, Speed::Fast];

/// What is known about a volunteer, before it is rounded to a [`Class`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Facts {
    pub proven: bool,
    /// Accepted votes in a row.
    pub streak: u32,
    pub engine: Engine,
    pub speed: Speed,
    /// Memory that a task may use, in pages of 64 KiB.
    pub memory_pages: u32,
}

/// The engine that a volunteer reports.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Engine {
    Wasmi,
    /// Also a volunteer that has both wasmtime and wasmi.
    Wasmtime,
    V8,
    SpiderMonkey,
    JavaScriptCore,
    Unknown,
}

/// How fast a volunteer is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Speed {
    Unknown,
    Slow,
    Usual,
    Fast,
}

/// Index of a combination of facts, below [`CLASSES`]. It is displayed as the JSON object that a
/// policy reads.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Class(u16);

impl Facts {
    pub fn class(self) -> Class {
        let memory_mib = self.memory_pages / PAGES_PER_MIB;
        let mut index = usize::from(self.proven);
        index = index * RECORDS.len() + step_of(self.streak, &RECORDS);
        index = index * ENGINES.len() + self.engine as usize;
        index = index * SPEEDS.len() + self.speed as usize;
        index = index * MEMORY_MIB.len() + step_of(memory_mib, &MEMORY_MIB);
        Class(u16::try_from(index).expect("there are 960 classes"))
    }
}

/// Index of the highest step that `value` reaches. The first step is 0.
fn step_of(value: u32, steps: &[u32]) -> usize {
    steps.iter().skip(1).filter(|step| value >= **step).count()
}

impl Class {
    /// All classes, in the order of their indexes.
    pub fn all() -> impl Iterator<Item = Self> {
        (0..=u16::MAX).take(CLASSES).map(Self)
    }

    pub fn index(self) -> usize {
        usize::from(self.0)
    }

    /// The lowest facts of this class.
    pub fn facts(self) -> Facts {
        let mut rest = self.index();
        let memory_mib = take_digit(&mut rest, &MEMORY_MIB);
        let speed = take_digit(&mut rest, &SPEEDS);
        let engine = take_digit(&mut rest, &ENGINES);
        let streak = take_digit(&mut rest, &RECORDS);
        Facts {
            proven: rest == 1,
            streak,
            engine,
            speed,
            memory_pages: memory_mib * PAGES_PER_MIB,
        }
    }
}

/// Removes the last digit, to the base `values.len()`, from `number` and returns its value.
fn take_digit<T: Copy>(number: &mut usize, values: &[T]) -> T {
    let value = values.get(*number % values.len());
    *number /= values.len();
    *value.expect("a remainder is below its divisor")
}

impl fmt::Display for Class {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let facts = self.facts();
        let (kind, engine) = match facts.engine {
            Engine::Wasmi => ("native", "wasmi"),
            Engine::Wasmtime => ("native", "wasmtime"),
            Engine::V8 => ("browser", "v8"),
            Engine::SpiderMonkey => ("browser", "spidermonkey"),
            Engine::JavaScriptCore => ("browser", "javascriptcore"),
            Engine::Unknown => ("unknown", "unknown"),
        };
        let speed = match facts.speed {
            Speed::Unknown => "unknown",
            Speed::Slow => "slow",
            Speed::Usual => "usual",
            Speed::Fast => "fast",
        };
        let (proven, record) = (facts.proven, facts.streak);
        let memory_mib = facts.memory_pages / PAGES_PER_MIB;
        write!(
            f,
            r#"{{"proven":{proven},"record":{record},"kind":"{kind}","engine":"{engine}","speed":"{speed}","memory_mib":{memory_mib}}}"#
        )
    }
}

/// Standard input of a policy: one line for each class.
pub fn input() -> Vec<u8> {
    let lines = Class::all().flat_map(|class| format!("{class}\n").into_bytes());
    lines.collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    fn seen(streak: u32, memory_pages: u32) -> String {
        let facts = Facts {
            proven: true,
            streak,
            engine: Engine::V8,
            speed: Speed::Usual,
            memory_pages,
        };
        facts.class().to_string()
    }

    #[test]
    fn every_class_has_its_own_facts_and_its_own_line() {
        for (index, class) in Class::all().enumerate() {
            assert_eq!((class.index(), class.facts().class()), (index, class));
        }
        let input = String::from_utf8(input()).unwrap();
        assert_eq!(input.lines().count(), CLASSES);
        assert_eq!(input.lines().collect::<BTreeSet<_>>().len(), 960);
        for line in input.lines() {
            serde_json::from_str::<serde_json::Value>(line).unwrap();
        }
    }

    #[test]
    fn a_policy_sees_record_and_memory_rounded_down() {
        assert_eq!(
            seen(99, 32_767),
            r#"{"proven":true,"record":10,"kind":"browser","engine":"v8","speed":"usual","memory_mib":1024}"#
        );
        for (streak, record) in [(0, 0), (1, 1), (9, 1), (10, 10), (u32::MAX, 100)] {
            let field = format!("\"record\":{record},");
            assert!(seen(streak, 0).contains(&field), "{streak}");
        }
        for (pages, mib) in [(4095, 0), (4096, 256), (8192, 512), (u32::MAX, 2048)] {
            assert!(seen(0, pages).ends_with(&format!(":{mib}}}")), "{pages}");
        }
    }
}
