//! `job watch --run`: runs the user's command with the facts of a notice in its environment.

use super::notice::Notice;
use anyhow::{Result, ensure};
use serde_json::Value;
use std::io::stderr;
use std::process::Stdio;
use tokio::process::Command;

/// Runs `line` in the system's shell, and waits for its end. `url` is that of the coordinator.
pub(super) async fn run(line: &str, notice: &Notice, url: &str) -> Result<()> {
    let mut shell = Command::from(platform::tools::shell(line));
    shell
        .envs(variables(notice, cfg!(windows))?)
        .env("MANYHANDS_URL", url)
        .stdin(Stdio::null())
        // Scripts read the notices from stdout.
        .stdout(stderr());
    let status = shell.status().await?;
    ensure!(status.success(), "{status}");
    Ok(())
}

/// One variable for each field. Missing facts are empty, so that none is inherited.
fn variables(notice: &Notice, is_for_cmd: bool) -> Result<Vec<(String, String)>> {
    let fields = serde_json::to_value(notice)?;
    let variable = |(name, value): (&String, &Value)| {
        let text = match value {
            Value::Null => String::new(),
            Value::String(text) if is_for_cmd => without_cmd_syntax(text),
            Value::String(text) => text.clone(),
            number => number.to_string(),
        };
        (format!("MANYHANDS_{}", name.to_ascii_uppercase()), text)
    };
    Ok(fields
        .as_object()
        .into_iter()
        .flatten()
        .map(variable)
        .collect())
}

/// Unlike sh, cmd inserts `%NAME%` into the line before it looks for operators and quotes. A title
/// such as `a & calc` would start a program.
fn without_cmd_syntax(text: &str) -> String {
    let harmless = |character: char| match character {
        '(' => '[',
        ')' => ']',
        '"' => '\'',
        '&' | '|' | '<' | '>' | '^' | '%' | '!' => '_',
        other => other,
    };
    text.chars().map(harmless).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_title_is_unchanged_for_sh_and_has_no_operators_for_cmd() {
        let title = r#"众 "a" & (b) | c > %d% ^ !e! < $f"#;
        let notice = Notice {
            title: title.into(),
            task_count: Some(3),
            ..Notice::default()
        };
        let for_cmd = "众 'a' _ [b] _ c _ _d_ _ _e_ _ $f";
        for (is_for_cmd, expected) in [(false, title), (true, for_cmd)] {
            let found = variables(&notice, is_for_cmd).unwrap();
            for (name, value) in [
                ("MANYHANDS_TITLE", expected),
                ("MANYHANDS_TASK_COUNT", "3"),
                ("MANYHANDS_JOB_ID", ""),
            ] {
                assert!(found.contains(&(name.into(), value.into())), "{found:?}");
            }
        }
    }
}
