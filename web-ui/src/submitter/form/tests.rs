//! Tests of the submit page's state.

use super::*;

const JAVASCRIPT: &str = "javascript@1.0.0";
const PYTHON: &str = "python@1.0.0";

/// A new form after these changes.
fn form(changes: impl IntoIterator<Item = Change>) -> Rc<Form> {
    let new = Rc::new(Form::new());
    changes.into_iter().fold(new, Reducible::reduce)
}

fn write(program: &str) -> Change {
    Change::Function(program.to_owned())
}

/// The user types a function, without changing anything else.
fn typed(form: &Form, function: &str) -> Change {
    let mut draft = form.draft.clone();
    function.clone_into(&mut draft.function);
    Change::Draft(Box::new(draft))
}

fn input_text(form: &Form) -> &str {
    match &form.draft.input {
        InputDraft::Text { text, .. } => text,
        _ => "",
    }
}

#[test]
fn an_example_can_run_at_once_and_its_data_goes_with_it() {
    let example = form([write(JAVASCRIPT)]);
    assert_eq!(Example::of(&example.draft.function), Some(Example::Days));
    assert_eq!(input_text(&example), Example::Days.input());
    let example = example.reduce(Change::Example(Some(Example::Dice)));
    assert_eq!(input_text(&example), Example::Dice.input());
    let other = example.reduce(Change::Program(ProgramChoice::None));
    assert_eq!(other.draft.input, InputDraft::default());
}

#[test]
fn a_conversion_that_ends_after_other_files_were_chosen_does_not_rename_those() {
    let named = |name: &str| {
        let name = name.to_owned();
        vec![FileFacts { name, bytes: 1 }]
    };
    let choose = |name| Change::Files {
        files: named(name),
        folder: None,
    };
    let converted = || {
        let (encoding, files) = ("gbk".to_owned(), named("old.txt"));
        Change::Converted { encoding, files }
    };
    let done = form([choose("old.txt"), Change::Convert, converted()]);
    assert_eq!(done.draft.encoding, "gbk");
    let replaced = form([
        choose("old.txt"),
        Change::Convert,
        choose("new.txt"),
        converted(),
    ]);
    assert_eq!(replaced.files, named("new.txt"));
    assert_eq!(replaced.draft.encoding, "");
}

#[test]
fn an_example_does_not_replace_a_workbook_that_is_being_read() {
    let reading = Change::Files {
        files: Vec::new(),
        folder: None,
    };
    let chosen = form([reading, write(PYTHON)]);
    assert_eq!(chosen.draft.input, InputDraft::default());
}

#[test]
fn examples_follow_the_kind_of_input_and_other_packages_keep_it() {
    let to_sweep = |form: Rc<Form>| {
        let mut draft = form.draft.clone();
        draft.input = InputDraft::Parameters;
        form.reduce(Change::Draft(Box::new(draft)))
    };
    let sweep = to_sweep(form([write(PYTHON)]));
    assert_eq!(Example::of(&sweep.draft.function), Some(Example::Queue));
    assert_eq!(sweep.draft.sweep, Example::Queue.input());
    let offered = Example::offered(&sweep.draft);
    assert_eq!(offered, [Example::Queue, Example::Epidemic]);
    let other = sweep.reduce(Change::Program(ProgramChoice::None));
    assert!(!other.draft.has_sweep());

    let new = form([write(PYTHON)]);
    let change = typed(&new, "import numpy");
    let own = new.reduce(change).reduce(write("python-numpy@2.0.0"));
    assert_eq!(input_text(&own), Example::Days.input());
    let own = to_sweep(own);
    assert_eq!(own.draft.function, "import numpy");
    assert!(!own.draft.has_sweep());
}

#[test]
fn an_example_does_not_replace_the_data_of_the_user() {
    let files = Change::Files {
        files: vec![FileFacts::default()],
        folder: None,
    };
    let form = form([files, write(PYTHON)]);
    assert_eq!(form.draft.input, InputDraft::default());
    assert_eq!(form.files.len(), 1);
}

#[test]
fn functions_that_the_user_typed_come_back_after_examples_and_other_languages() {
    let new = form([write(JAVASCRIPT)]);
    let own = "line => line.length";
    let change = typed(&new, own);
    let python = new.reduce(change).reduce(write(PYTHON));
    assert_eq!(
        python.draft.function,
        Example::Days.function(FunctionLanguage::Python)
    );
    let change = typed(&python, "lambda line: line");
    let back = python.reduce(change).reduce(write(JAVASCRIPT));
    assert_eq!(back.draft.function, own);
    let example = back.reduce(Change::Example(Some(Example::Dice)));
    assert_ne!(example.draft.function, own);
    let back = example.reduce(Change::Example(None));
    assert_eq!(back.draft.function, own);
    let python = back.reduce(write(PYTHON));
    assert_eq!(python.draft.function, "lambda line: line");
}

#[test]
fn editing_an_example_loses_none_of_the_earlier_functions() {
    let mut form = form([write(JAVASCRIPT)]);
    for own in ["first", "second"] {
        let change = typed(&form, own);
        form = form
            .reduce(change)
            .reduce(Change::Example(Some(Example::Dice)));
    }
    for own in ["second", "first", "second"] {
        form = form.reduce(Change::Example(None));
        assert_eq!(form.draft.function, own);
    }
}

#[test]
fn without_a_program_no_answer_of_the_worker_says_that_the_job_can_be_posted() {
    let prepared = |form: &Form| {
        let split = Box::new(SplitFacts {
            task_count: 1,
            total_bytes: 1,
            limits: shared::job::Limits::default(),
            loads_code: false,
            not_compiled: None,
            longest_bytes: 1,
            first: Vec::new(),
            first_rows: None,
            split: "lines:1MiB".to_owned(),
            source: None,
            notes: Vec::new(),
            values: None,
            pace: page_protocol::submit::TaskEstimate::default(),
        });
        Change::Preparation(form.version, Preparation::Ready(split))
    };
    let chosen = form([write(JAVASCRIPT)]);
    let change = prepared(&chosen);
    let chosen = chosen.reduce(change);
    assert!(chosen.split.is_some());
    let none = chosen.reduce(Change::Program(ProgramChoice::None));
    let change = prepared(&none);
    assert!(none.reduce(change).split.is_none());
}

#[test]
fn braces_in_a_command_line_turn_files_on_until_the_user_turns_them_off() {
    let edit = |form: Rc<Form>, change: fn(&mut Draft)| {
        let mut draft = form.draft.clone();
        change(&mut draft);
        form.reduce(Change::Draft(Box::new(draft)))
    };
    let plain = edit(form([]), |draft| draft.command.line.push_str("-v {"));
    assert!(!plain.draft.has_files());
    let with_braces = edit(plain, |draft| draft.command.line.push('}'));
    assert!(with_braces.draft.has_files());
    let other = Rc::clone(&with_braces).reduce(Change::Program(ProgramChoice::None));
    assert!(!other.draft.has_files() && other.draft.command.line.is_empty());
    let literal = edit(with_braces, |draft| draft.output_files = false);
    let literal = edit(literal, |draft| draft.command.line.push_str(" -w"));
    assert!(!literal.draft.has_files());
}

#[test]
fn no_text_of_the_form_names_a_flag_of_the_command_line() {
    let english = include_str!("../../../locales/en/submit.ftl");
    let chinese = include_str!("../../../locales/zh-CN/submit.ftl");
    let mut lines = english.lines().chain(chinese.lines());
    assert_eq!(lines.find(|line| line.contains("--")), None);
}

#[test]
fn the_newest_version_of_a_program_is_offered() {
    let line = |name: &str| ProgramLine {
        name: name.to_owned(),
        summary: String::new(),
        titles: std::collections::BTreeMap::new(),
        python: None,
    };
    let names = ["grep@2.0.0", "wordcount@1.10.0", "wordcount@1.9.1"];
    let form = form([Change::ProgramsListed(Ok(names.map(line).into()))]);
    let newest = |name| form.newest(name).map(|line| &*line.name);
    assert_eq!(newest("wordcount"), Some("wordcount@1.10.0"));
    assert_eq!(newest("word"), None);
}

#[test]
fn data_that_could_not_be_read_is_tried_again_with_another_key() {
    let told = |form: &Rc<Form>, change| Rc::clone(form).reduce(change);
    let mut draft = form([write(JAVASCRIPT)]).draft.clone();
    draft.input = InputDraft::Source {
        source: "logs".to_owned(),
    };
    let chosen = form([write(JAVASCRIPT), Change::Draft(Box::new(draft))]);
    let same = told(&chosen, Change::Key);
    assert_eq!(same.version, chosen.version, "nothing is wrong");
    let refusal = Change::Preparation(
        chosen.version,
        Preparation::Refused(PageError::new(ErrorCode::Refused, "")),
    );
    let refused = told(&chosen, refusal);
    assert!(refused.error.is_some());
    let again = told(&refused, Change::Key);
    assert_ne!(again.version, refused.version);
    assert!(again.error.is_none());
}

#[test]
fn an_awaited_result_replaces_the_input_and_stays_until_files_are_there() {
    let job = Some(JobId([7; 32]));
    let files = || Change::Files {
        files: vec![FileFacts {
            name: "counts.tsv".to_owned(),
            bytes: 9,
        }],
        folder: None,
    };
    let waiting = form([files(), Change::InputFrom(job), write(JAVASCRIPT)]);
    assert!(matches!(waiting.draft.input, InputDraft::Files { .. }));
    assert_eq!((waiting.files.len(), waiting.input_from), (0, job));
    assert_eq!(waiting.reduce(files()).input_from, None);
    let after_example = form([write(JAVASCRIPT), Change::InputFrom(job)]);
    assert!(matches!(
        after_example.draft.input,
        InputDraft::Files { .. }
    ));
}

#[test]
fn a_header_row_is_forgotten_with_the_files_that_it_was_chosen_for() {
    let files = || Change::Files {
        files: vec![FileFacts {
            name: "rain.csv".to_owned(),
            bytes: 9,
        }],
        folder: None,
    };
    let mut empty = Form::new();
    "3".clone_into(&mut empty.draft.header_row);
    let first = Rc::new(empty).reduce(files());
    assert_eq!(first.draft.header_row, "3");
    assert_eq!(first.reduce(files()).draft.header_row, "");
}

#[test]
fn the_check_of_a_policy_counts_only_for_the_script_that_was_checked() {
    let script = |text: &str| PolicySource::Script(text.to_owned());
    let edit = |text: &str, title: &str| {
        let mut draft = Draft {
            title: title.to_owned(),
            ..Draft::default()
        };
        draft.set_policy_source(script(text));
        Change::Draft(Box::new(draft))
    };
    let checking = || Change::PolicyCheck(script("first"), PolicyCheck::Running);
    let titled = form([edit("first", ""), checking(), edit("first", "Words")]);
    assert_eq!(titled.policy_check(), Some(&PolicyCheck::Running));
    let rewritten = titled.reduce(edit("second", "Words"));
    assert_eq!(rewritten.policy_check(), None);
    assert_eq!(rewritten.reduce(checking()).policy_check(), None);
}

#[test]
fn a_function_waits_for_its_own_trial_and_after_a_failure_for_a_second_click() {
    let mut running = Rc::unwrap_or_clone(form([write(JAVASCRIPT)]));
    running.start_trial(true);
    let (number, mut titled) = (running.version, running.draft.clone());
    titled.title.push('x');
    let running = Rc::new(running).reduce(Change::Draft(Box::new(titled)));
    let held = running.reduce(Change::Submit);
    let ended = |form: &Rc<Form>, number, code| {
        let end = Trial::Broken(PageError::new(code, ""));
        Rc::clone(form).reduce(Change::TrialEnded(number, end))
    };
    assert_eq!(ended(&held, number - 1, ErrorCode::Browser), held);
    // Volunteers may run what this browser cannot.
    assert_eq!(ended(&held, number, ErrorCode::Browser).submissions, 1);
    let failed = ended(&held, number, ErrorCode::Guest);
    assert!(failed.trial.has_failed() && failed.submissions == 0);
    assert_eq!(failed.reduce(Change::Submit).submissions, 1);

    let edited = Rc::clone(&held).reduce(typed(&held, "line => 1"));
    assert!(edited.trial == Trial::Due && !edited.is_held);
    assert_eq!(ended(&edited, number, ErrorCode::Browser), edited);
}

fn with_languages(names: &[&str]) -> Rc<Form> {
    let line = |name: &&str| ProgramLine {
        name: (*name).to_owned(),
        summary: String::new(),
        titles: std::collections::BTreeMap::new(),
        python: None,
    };
    let listed = Change::ProgramsListed(Ok(names.iter().map(line).collect()));
    form([listed, write(names[0])])
}

#[test]
fn pasted_code_chooses_its_language_until_the_user_chooses_the_other() {
    let code = "const mapValue = (n) => n;";
    let pasted = with_languages(&[PYTHON, JAVASCRIPT]).reduce(Change::Pasted(code.into()));
    assert!(pasted.draft.has_javascript() && pasted.guessed_language.is_some());
    assert_eq!(pasted.draft.function, code);
    assert_eq!(input_text(&pasted), Example::Days.input());

    let chosen = pasted.reduce(Change::Language(FunctionLanguage::Python));
    let longer = format!("{code}\n{code}");
    let chosen = chosen.reduce(Change::Pasted(longer.clone()));
    assert!(chosen.draft.has_python() && chosen.guessed_language.is_none());
    assert_eq!(chosen.draft.function, longer);
}

#[test]
fn pasted_code_stays_if_the_server_lacks_its_language() {
    let code = "def map_value(n):\n    return n";
    let pasted = with_languages(&[JAVASCRIPT]).reduce(Change::Pasted(code.into()));
    assert!(pasted.draft.has_javascript() && pasted.guessed_language.is_none());
    assert_eq!(pasted.draft.function, code);
}

#[test]
fn the_example_of_a_function_does_not_overwrite_a_text_under_another_tab() {
    let mut draft = Form::new().draft;
    draft.replace_input(InputDraft::Text {
        text: "my words".into(),
        split: String::new(),
    });
    draft.switch_input(InputDraft::default());

    let form = form([Change::Draft(Box::new(draft)), write(JAVASCRIPT)]);
    assert_eq!(input_text(&form), "my words");
}
