//! Prints the figures as a table: each way to run the jobs beside the program in Rust.

use super::{Figures, Job, Way};
use std::fmt::{Display, Formatter, Result};

impl Display for Figures {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let Some(rust) = self.ways.first() else {
            return Ok(());
        };
        for (interpreter, version) in &self.versions {
            writeln!(f, "{interpreter} {version}")?;
        }
        for (job, ms) in Job::ALL.into_iter().zip(&rust.unit_ms) {
            let (name, unit) = (job.name(), job.unit());
            writeln!(f, "{name}: {unit} take Rust {ms:.1} ms natively")?;
        }
        writeln!(
            f,
            "times as long as Rust natively, and s to start a task and to compile the interpreter"
        )?;
        write!(f, "  {:<38}", "")?;
        for name in Job::ALL.map(Job::name) {
            write!(f, "{name:>10}")?;
        }
        writeln!(f, "{:>10}{:>10}", "start", "compile")?;
        for way in &self.ways {
            write_way(f, way, rust)?;
        }
        Ok(())
    }
}

fn write_way(f: &mut Formatter<'_>, way: &Way, rust: &Way) -> Result {
    let name = format!("{} {}", way.language, way.place);
    write!(f, "  {name:<38}")?;
    for (ms, of_rust) in way.unit_ms.iter().zip(&rust.unit_ms) {
        write!(f, "{:>10.1}", ms / of_rust)?;
    }
    for ms in [way.start_ms, way.compile_ms].into_iter().flatten() {
        write!(f, "{:>10.2}", ms / 1_000.0)?;
    }
    writeln!(f)
}

#[cfg(test)]
mod tests {
    use super::{Figures, Way};

    #[test]
    fn each_way_is_compared_with_the_first() {
        let rust = Way::new("Rust", "natively", [2.0, 10.0, 30.0].into_iter());
        let python = Way {
            start_ms: Some(450.0),
            ..Way::new("Python", "natively", [5.0, 10.0, 6_000.0].into_iter())
        };
        let figures = Figures {
            versions: [("node", "v20".to_owned())].into(),
            ways: vec![rust, python],
        };
        let shown = figures.to_string();
        let last: Vec<&str> = shown.lines().last().unwrap().split_whitespace().collect();
        assert_eq!(last, ["Python", "natively", "2.5", "1.0", "200.0", "0.45"]);
    }
}
