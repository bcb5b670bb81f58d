//! Prints the figures as tables: original programs beside rewritten ones.

use super::{EngineFigures, Figures, KernelFigures, Size, overhead_percent};
use crate::table::{Row, row, write_rows};
use std::fmt::{Display, Formatter, Result};

/// The engines, in the order in which they are shown.
const ENGINES: [&str; 5] = ["wasmi", "wasmtime", "chromium", "firefox", "webkit"];
/// The kernel that only calls itself. Browsers inline its original, so it is shown separately.
const CALLS: &str = "fib";
/// The kernel with vectors of floats, whose NaNs are made canonical.
const VECTORS: &str = "float-simd";

impl Display for Figures {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        for engine in ENGINES {
            if let Some(figures) = self.engines.get(engine) {
                write_engine(f, engine, figures)?;
            }
        }
        writeln!(f, "bytes, original and rewritten")?;
        writeln!(
            f,
            "  {:<14}{:>34}{:>34}",
            "", "without custom sections", "code"
        )?;
        for (name, size) in &self.sizes {
            let Size {
                module_bytes,
                code_bytes,
            } = size;
            let [module, code] = [module_bytes, code_bytes].map(|bytes| {
                let bytes = bytes.map(|bytes| f64::from(u32::try_from(bytes).unwrap_or(u32::MAX)));
                format!("{} {}", both(bytes, 0), more(bytes))
            });
            writeln!(f, "  {name:<22}{module:>34}{code:>34}")?;
        }
        Ok(())
    }
}

fn write_engine(f: &mut Formatter<'_>, name: &str, figures: &EngineFigures) -> Result {
    writeln!(f, "{name}: original and rewritten, ms")?;
    writeln!(
        f,
        "  {:<14}{:>26}{:>12}{:>26}{:>26}",
        "", "run", "more", "compile", "instantiate"
    )?;
    for (kernel, KernelFigures { run_ms, loading }) in &figures.kernels {
        writeln!(
            f,
            "  {kernel:<14}{:>26}{:>12}{:>26}{:>26}",
            both(*run_ms, 1),
            more(*run_ms),
            both(loading.compile_ms, 3),
            both(loading.instantiate_ms, 3),
        )?;
    }
    write_rows(f, &summary(name, figures))
}

/// What rewriting costs in an engine.
fn summary(engine: &str, figures: &EngineFigures) -> Vec<Row> {
    let all = row("geometric mean of all", figures.overhead_percent, "%");
    let (calls, others): (Vec<_>, Vec<_>) =
        figures.kernels.iter().partition(|(name, _)| *name == CALLS);
    let mean = |kernels: &[(&String, &KernelFigures)]| {
        overhead_percent(kernels.iter().map(|(_, kernel)| *kernel))
    };
    let worst = others.chunks(1).map(mean).fold(f64::MIN, f64::max);
    let without = row("geometric mean without fib", mean(&others), "%");
    let vectors = overhead_percent(figures.kernels.get(VECTORS).into_iter());
    let vectors = row(VECTORS, vectors, "%");
    match engine {
        "wasmtime" => vec![all, without, vectors],
        "chromium" => vec![
            all,
            without,
            row("worst kernel without fib", worst, "%"),
            row(CALLS, mean(&calls), "%"),
            vectors,
        ],
        _ => vec![all, without],
    }
}

fn both([original, rewritten]: [f64; 2], digits: usize) -> String {
    format!("{original:.digits$} {rewritten:.digits$}")
}

/// Difference of the second to the first, percent.
fn more([original, rewritten]: [f64; 2]) -> String {
    format!("{:+.1} %", (rewritten / original - 1.0) * 100.0)
}

#[cfg(test)]
mod tests {
    use super::{both, more};

    #[test]
    fn a_pair_stands_with_how_much_more_the_second_is() {
        let pair = [100.0, 112.5];
        assert_eq!(
            (both(pair, 1), more(pair)),
            ("100.0 112.5".to_owned(), "+12.5 %".to_owned())
        );
    }
}
