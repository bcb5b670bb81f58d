//! Python and its packages: what the function runs with, and who can add what the server lacks.

use crate::components::command::Command;
use crate::components::submit::PartProps;
use crate::submitter::form::Change;
use crate::submitter::function::{ADD_PYTHON, MissingPackages, Packages};
use crate::texts::{Texts, use_texts};
use shared::program::PYTHON;
use shared::program::notes::PythonSet;
use yew::prelude::*;

/// Gives the function the program that its imports select, and reports on its packages.
#[component]
pub(super) fn PythonPackages(props: &PartProps) -> Html {
    let texts = use_texts();
    let form = &props.form;
    let programs = form.programs.as_deref();
    let packages = programs.and_then(|programs| Packages::of(&form.draft, programs));
    let better = packages.as_ref().and_then(Packages::better_program);
    {
        let dispatcher = form.dispatcher();
        let wanted = (better.map(str::to_owned), form.version);
        use_effect_with(wanted, move |(program, _)| {
            if let Some(program) = program {
                dispatcher.dispatch(Change::Function(program.clone()));
            }
        });
    }
    let Some(packages) = packages else {
        let lacks_python = programs.is_some() && form.newest(PYTHON).is_none();
        return html! {
            if lacks_python {
                <details id="no-python">
                    <summary>{ texts.say("editor-no-python") }</summary>
                    <div class="stack">
                        <p>{ texts.say("editor-add-python") }</p>
                        <Command id="add-python" line={ADD_PYTHON.to_owned()} />
                        { check_again(&texts, props) }
                    </div>
                </details>
            }
        };
    };
    let findings = form.trial.report().map(|report| &report.findings);
    let missing = packages.missing(findings.and_then(|found| found.missing_module.as_deref()));
    html! {
        <div id="python-packages" class="tight">
            <p class="note" role="status">{ contents(&texts, packages.chosen_set()) }</p>
            if let Some(missing) = missing {
                { missing_notice(&texts, props, missing) }
            }
        </div>
    }
}

fn contents(texts: &Texts, set: Option<&PythonSet>) -> String {
    let Some(set) = set else {
        return texts.say("editor-packages-by-import");
    };
    let packages = set.packages.iter();
    let packages = packages.map(|(name, version)| format!("{name} {version}"));
    let packages = packages.collect::<Vec<_>>().join(", ");
    texts.say_with(
        "editor-packages",
        [
            ("version", set.version.as_str().into()),
            ("packages", packages.into()),
        ],
    )
}

fn missing_notice(texts: &Texts, props: &PartProps, missing: MissingPackages) -> Html {
    let MissingPackages { names, command } = missing;
    let names = names.join(", ");
    let lacks = texts.say_with("editor-missing", [("packages", names.into())]);
    html! {
        <div class="notice stack">
            <p role="status"><strong>{ lacks }</strong></p>
            <p>{ texts.say("editor-add-packages") }</p>
            <Command id="add-packages" line={command} />
            { check_again(texts, props) }
            <p>{ texts.say("editor-add-wheel") }</p>
        </div>
    }
}

/// A button that loads the server's programs again.
fn check_again(texts: &Texts, props: &PartProps) -> Html {
    let form = props.form.dispatcher();
    let onclick = Callback::from(move |_| form.dispatch(Change::ReloadPrograms));
    html! { <button type="button" id="check-programs" {onclick}>{ texts.say("editor-check-again") }</button> }
}
