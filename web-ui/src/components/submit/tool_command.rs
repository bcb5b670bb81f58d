//! The command line of a plain tool: one field, and the arguments that the tool will get.

use super::{PartProps, input_value};
use crate::components::icon::{IconName, state_mark};
use crate::texts::{Texts, use_texts};
use page_protocol::submit::{Draft, ShellError, tool_name};
use shared::program::is_ad_hoc_name;
use submitter_core::placeholders::foreign_placeholder;
use yew::prelude::*;

#[component]
pub(super) fn CommandField(props: &PartProps) -> Html {
    let texts = use_texts();
    let form = &props.form;
    let program = form.program.as_ref();
    let tool = program.map_or("", |program| tool_name(&program.name));
    let oninput = {
        let tool = tool.to_owned();
        props.edit(move |draft, event: InputEvent| {
            // The typed line includes them.
            draft.plain_args.clear();
            draft.command.line = input_value(&event);
            if draft.command.tool.is_empty() {
                draft.command.tool.clone_from(&tool);
            }
        })
    };
    let command = form.draft.tool_command();
    // Only the browser that uploaded a tool knows what its file was called.
    let known = if command.tool.is_empty() {
        tool
    } else {
        command.tool.as_str()
    };
    let (what, placeholder) = if is_ad_hoc_name(known) {
        (texts.say("submit-command-unnamed"), "{} out/{}".to_owned())
    } else {
        (
            texts.say("submit-command-what"),
            format!("{known} {{}} out/{{}}"),
        )
    };
    let args = command.args();
    let is_wrong = args.is_err();
    let braces = if command.has_braces() && !form.draft.has_files() {
        texts.say_with("submit-command-no-files", [("braces", "{}".into())])
    } else {
        texts.say_with("submit-command-braces", [("braces", "{}".into())])
    };
    let reading = match args {
        Ok(args) => arguments(&texts, &form.draft, &args),
        Err(error) => state_mark(IconName::Failed, &refusal(&texts, error)),
    };
    html! {
        <div class="field">
            <label for="plain-args">{ texts.say("submit-command") }</label>
            <textarea id="plain-args" rows="2" value={command.line} {oninput} {placeholder}
                spellcheck="false" autocapitalize="off" aria-invalid={is_wrong.then_some("true")}
                aria-describedby="plain-args-reading plain-args-note" />
            <span id="plain-args-note" class="note">{ what }{ " " }{ braces }</span>
            <div id="plain-args-reading" class="tight" aria-live="polite">{ reading }</div>
        </div>
    }
}

/// Each argument in a box of its own, so that the user sees how the line was split.
fn arguments(texts: &Texts, draft: &Draft, args: &[String]) -> Html {
    if args.is_empty() {
        return Html::default();
    }
    let foreign = foreign_placeholder(&args.join(" "), draft.has_sweep());
    html! {
        <>
            <p class="note">{ texts.say("submit-command-args") }</p>
            <ol role="list" class="tool-args">
                { for args.iter().map(|arg| html! { <li><code>{ arg }</code></li> }) }
            </ol>
            if let Some(placeholder) = foreign {
                <p id="foreign-placeholder" class="notice">
                    { texts.say_with("submit-args-foreign", [("placeholder", placeholder.into()), ("braces", "{}".into())]) }
                </p>
            }
        </>
    }
}

/// Names the feature of a shell that is missing, and says what to do instead.
fn refusal(texts: &Texts, error: ShellError) -> String {
    match error {
        ShellError::OpenQuote(quote) => {
            let quote = quote.to_string();
            texts.say_with("submit-command-quote", [("quote", quote.into())])
        }
        ShellError::LastBackslash => texts.say("submit-command-backslash"),
        ShellError::Pipe => texts.say("submit-command-pipe"),
        ShellError::Redirection => texts.say("submit-command-redirection"),
        ShellError::SeveralCommands => texts.say("submit-command-several"),
        ShellError::Variable => texts.say("submit-command-variable"),
        ShellError::Substitution => texts.say("submit-command-substitution"),
        ShellError::Wildcard(sign) => {
            let sign = sign.to_string();
            texts.say_with(
                "submit-command-wildcard",
                [("sign", sign.into()), ("braces", "{}".into())],
            )
        }
        ShellError::BraceList => {
            texts.say_with("submit-command-list", [("example", "{a,b}".into())])
        }
        ShellError::Home => texts.say("submit-command-home"),
        ShellError::Comment => texts.say("submit-command-comment"),
    }
}
