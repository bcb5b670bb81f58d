//! Fields for the bounds of a standing job.

use crate::components::submit::input_value;
use crate::texts::use_texts;
use page_protocol::submit::StandingJobBounds;
use shared::job::MAX_TASKS;
use shared::standing_job::MAX_RUNS;
use yew::prelude::*;

/// What the user has typed.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Typed {
    days: String,
    runs: String,
    /// May be empty.
    most_tasks: String,
}

impl Default for Typed {
    fn default() -> Self {
        Self {
            days: "30".to_owned(),
            runs: "1000".to_owned(),
            most_tasks: String::new(),
        }
    }
}

impl Typed {
    fn days(&self) -> Option<u32> {
        number(&self.days, StandingJobBounds::MAX_DAYS)
    }

    fn runs(&self) -> Option<u32> {
        number(&self.runs, MAX_RUNS)
    }

    fn most_tasks(&self) -> Option<u32> {
        number(&self.most_tasks, MAX_TASKS)
    }

    fn is_most_tasks_allowed(&self) -> bool {
        self.most_tasks.trim().is_empty() || self.most_tasks().is_some()
    }

    fn bounds(&self) -> Option<StandingJobBounds> {
        let bounds = StandingJobBounds {
            days: self.days()?,
            runs: self.runs()?,
            most_tasks: self.most_tasks(),
        };
        self.is_most_tasks_allowed().then_some(bounds)
    }
}

/// A whole number from 1 to `most`.
fn number(typed: &str, most: u32) -> Option<u32> {
    let number = typed.trim().parse().ok();
    number.filter(|number| (1..=most).contains(number))
}

/// The bounds, and the fields for them. `None` if something typed is wrong.
#[hook]
pub(super) fn use_bounds() -> (Option<StandingJobBounds>, Html) {
    let texts = use_texts();
    let typed = use_state(Typed::default);
    let field = |id: &'static str,
                 [label, correction]: [String; 2],
                 value: &str,
                 is_right: bool,
                 set: fn(&mut Typed, String)| {
        let state = typed.clone();
        let oninput = Callback::from(move |event: InputEvent| {
            let mut edited = (*state).clone();
            set(&mut edited, input_value(&event));
            state.set(edited);
        });
        let note = format!("{id}-note");
        html! {
            <div class="field">
                <label for={id}>{ label }</label>
                <input {id} type="text" inputmode="numeric" value={value.to_owned()} {oninput} autocomplete="off"
                    aria-invalid={(!is_right).then_some("true")} aria-describedby={note.clone()} />
                <span id={note} class="note">{ correction }</span>
            </div>
        }
    };
    let days = texts.say_with(
        "standing-days-what",
        [("most", StandingJobBounds::MAX_DAYS.into())],
    );
    let runs = texts.say_with("standing-runs-what", [("most", MAX_RUNS.into())]);
    let fields = html! {
        <div class="fields">
            { field("standing-days", [texts.say("standing-days"), days],
                &typed.days, typed.days().is_some(), |typed, days| typed.days = days) }
            { field("standing-runs", [texts.say("standing-runs"), runs],
                &typed.runs, typed.runs().is_some(), |typed, runs| typed.runs = runs) }
            { field("standing-tasks", [texts.say("standing-tasks"), texts.say("standing-tasks-what")],
                &typed.most_tasks, typed.is_most_tasks_allowed(), |typed, tasks| typed.most_tasks = tasks) }
        </div>
    };
    (typed.bounds(), fields)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn typed(days: &str, runs: &str, most_tasks: &str) -> Option<StandingJobBounds> {
        let typed = Typed {
            days: days.to_owned(),
            runs: runs.to_owned(),
            most_tasks: most_tasks.to_owned(),
        };
        typed.bounds()
    }

    #[test]
    fn bounds_are_numbers_that_the_ledger_allows() {
        assert!(Typed::default().bounds().is_some());
        let bounds = StandingJobBounds {
            days: 7,
            runs: 10_000,
            most_tasks: Some(40),
        };
        assert_eq!(typed(" 7", "10000", "40 "), Some(bounds));
        for [days, runs, tasks] in [
            ["", "5", ""],
            ["0", "5", ""],
            ["365", "5", ""],
            ["7", "10001", ""],
            ["7", "5", "all"],
            ["7", "5", "0"],
        ] {
            assert_eq!(typed(days, runs, tasks), None, "{days} {runs} {tasks}");
        }
    }
}
