//! Finds the options that a message recommends, so that a client can spell them its own way.

use serde::Serialize;

/// The options for which clients have names of their own, and whether each takes a value.
const OPTIONS: [(&str, bool); 7] = [
    ("accept-doubt", false),
    ("compute-here", false),
    ("exclude", true),
    ("hidden-cells", true),
    ("include-secret", true),
    ("limit", true),
    ("recompute", true),
];

/// The commands that messages recommend. Each is followed by the ID of a job, and then by options.
const COMMANDS: [&str; 2] = ["manyhands job results ", "manyhands job submit --rerun "];
const ADD: &str = "add ";

/// docs/reference/pool.md describes the fields.
#[derive(Debug, PartialEq, Eq, Serialize)]
pub struct Remedy {
    form: Form,
    text: String,
    options: Vec<RemedyOption>,
}

/// How a message presents the options.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
enum Form {
    /// As a whole command.
    Command,
    /// As an instruction to add them to the command that has just run.
    Add,
    /// As a part of a sentence.
    Mention,
}

#[derive(Debug, PartialEq, Eq, Serialize)]
struct RemedyOption {
    name: &'static str,
    value: Option<String>,
}

/// The remedies in `message`, in their order.
pub fn remedies_in(message: &str) -> Vec<Remedy> {
    let mut remedies = Vec::new();
    let mut rest = message;
    while let Some(at) = rest.find("--") {
        let (before, start) = rest.split_at(at);
        let (options, after) = read_options(start);
        if options.is_empty() {
            rest = start.trim_start_matches('-');
            continue;
        }

        let place = message.len() - rest.len() + before.len();
        let (form, lead) = lead_of(message.split_at(place).0);
        let spelled = start.split_at(start.len() - after.len()).0;
        remedies.push(Remedy {
            form,
            text: format!("{lead}{spelled}"),
            options,
        });
        rest = after;
    }
    remedies
}

/// The end of `before` that belongs to the options behind it.
fn lead_of(before: &str) -> (Form, &str) {
    if before.ends_with(ADD) {
        return (Form::Add, ADD);
    }

    let before_id = before
        .trim_end_matches(' ')
        .trim_end_matches(|one: char| one.is_ascii_hexdigit());
    let command = COMMANDS.iter().find_map(|one| before_id.strip_suffix(one));
    match command {
        Some(earlier) => (Form::Command, before.split_at(earlier.len()).1),
        None => (Form::Mention, ""),
    }
}

/// The options with which `text` begins, and what follows them.
fn read_options(text: &str) -> (Vec<RemedyOption>, &str) {
    let mut options = Vec::new();
    let mut rest = text;
    while let Some((option, after)) = read_option(rest.strip_prefix(' ').unwrap_or(rest)) {
        options.push(option);
        rest = after;
    }
    (options, rest)
}

fn read_option(text: &str) -> Option<(RemedyOption, &str)> {
    let text = text.strip_prefix("--")?;
    let is_in_name = |one: char| one.is_ascii_lowercase() || one == '-';
    let (name, rest) = split_while(text, is_in_name);
    let (name, has_value) = OPTIONS.into_iter().find(|(known, _)| *known == name)?;
    if !has_value {
        // With a colon, the message is about an option that the user has given.
        let option = RemedyOption { name, value: None };
        return (!rest.starts_with(':')).then_some((option, rest));
    }

    let (value, rest) = read_word(rest.strip_prefix(' ')?)?;
    let is_valid = match name {
        "limit" => value.contains('='),
        "recompute" => value == "all" || value.parse::<u32>().is_ok(),
        "hidden-cells" => value == "include" || value == "exclude",
        // A path may end with a full stop, so it ends its line.
        _ => rest.is_empty() || rest.starts_with('\n'),
    };
    if !is_valid {
        return None;
    }
    let value = Some(value);
    Some((RemedyOption { name, value }, rest))
}

/// Reads a word that `shared::text::shell::quoted` has written. In the middle of a line, a full stop
/// or a comma at its end belongs to the sentence.
fn read_word(text: &str) -> Option<(String, &str)> {
    let Some(mut rest) = text.strip_prefix('\'') else {
        let (word, _) = split_while(text, |one| !one.is_whitespace() && !"()".contains(one));
        let is_path = word.contains('/');
        let word = if is_path {
            word
        } else {
            word.trim_end_matches(['.', ','])
        };
        return (!word.is_empty()).then(|| (word.to_owned(), text.split_at(word.len()).1));
    };

    let mut word = String::new();
    loop {
        let (part, after) = rest.split_once('\'')?;
        word.push_str(part);
        let Some(more) = after.strip_prefix(r"\''") else {
            return Some((word, after));
        };
        word.push('\'');
        rest = more;
    }
}

fn split_while(text: &str, is_taken: impl Fn(char) -> bool) -> (&str, &str) {
    text.split_at(text.find(|one| !is_taken(one)).unwrap_or(text.len()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};
    use shared::text::shell::quoted;

    fn found(message: &str) -> Value {
        json!(remedies_in(message))
    }

    #[test]
    fn options_are_found_with_the_words_that_present_them() {
        assert_eq!(
            found("To use it anyway, add --accept-doubt --recompute 0."),
            json!([{
                "form": "add",
                "text": "add --accept-doubt --recompute 0",
                "options": [{ "name": "accept-doubt", "value": null }, { "name": "recompute", "value": "0" }],
            }])
        );
        assert_eq!(
            found(
                "again: manyhands job submit --rerun 0f --limit wall=3h\nor with --recompute all"
            ),
            json!([
                {
                    "form": "command",
                    "text": "manyhands job submit --rerun 0f --limit wall=3h",
                    "options": [{ "name": "limit", "value": "wall=3h" }],
                },
                {
                    "form": "mention",
                    "text": "--recompute all",
                    "options": [{ "name": "recompute", "value": "all" }],
                },
            ])
        );
    }

    #[test]
    fn a_path_is_read_as_a_shell_would() {
        for path in ["data/.env", "it's ä --limit a=b", "two\nlines"] {
            let message = format!("add --exclude {}\nor not", quoted(path));
            assert_eq!(found(&message)[0]["options"][0]["value"], path);
            assert_eq!(found(&message).as_array().unwrap().len(), 1);
        }
    }

    #[test]
    fn an_option_that_is_only_named_is_no_remedy() {
        for message in [
            "--limit is too high",
            "--compute-here: this machine cannot",
            "--exclude covers a, which is given",
            "--recompute and --wait",
            "add --exclude 'unfinished",
            "--- ---",
        ] {
            assert_eq!(found(message), json!([]), "{message}");
        }
    }
}
