//! A verdict in the language of the page, and the remedy for an input that is in doubt.

use crate::components::command::Command;
use crate::components::headline::{replaced_sentence, verdict_headline};
use crate::components::short::short_id;
use crate::route::Route;
use crate::shell::link::PageLink;
use crate::texts::Texts;
use shared::api::verdict::{Evidence, InputEvidence, Level, Reason, Verdict};
use yew::prelude::*;

/// As [`Verdict::message`]: the headline and its explanation.
pub(crate) fn message(texts: &Texts, verdict: &Verdict) -> String {
    let mut all = vec![headline_sentence(texts, verdict)];
    all.extend(sentences(texts, verdict));
    all.join(" ")
}

pub(crate) fn headline_sentence(texts: &Texts, verdict: &Verdict) -> String {
    let headline = verdict_headline(texts, verdict);
    texts.say_with("job-verdict", [("headline", headline.into())])
}

/// What follows the headline. It may be empty.
pub(crate) fn explanation(texts: &Texts, verdict: &Verdict) -> String {
    sentences(texts, verdict).join(" ")
}

fn sentences(texts: &Texts, verdict: &Verdict) -> Vec<String> {
    let evidence = &verdict.evidence;
    let mut sentences = Vec::new();
    if let Some(reason) = verdict.reason {
        sentences.push(reason_sentence(texts, reason, evidence));
    }
    if evidence.replaced > 0 {
        sentences.push(replaced_sentence(texts, verdict));
    }
    if evidence.computed_here > 0 {
        let count = evidence.computed_here;
        sentences.push(texts.say_with("job-verdict-computed", [("count", count.into())]));
    }
    if verdict.level == Level::Agreed {
        sentences.push(if evidence.computed_here > 0 {
            texts.say("job-verdict-no-further-sample")
        } else {
            texts.say("job-verdict-no-sample")
        });
    }
    if evidence.is_offline {
        sentences.push(texts.say("job-verdict-offline"));
    }
    sentences
}

fn reason_sentence(texts: &Texts, reason: Reason, evidence: &Evidence) -> String {
    let Evidence {
        differing,
        only_liars,
        disproved,
        void,
        in_doubt,
        ..
    } = *evidence;
    match reason {
        Reason::Differs => texts.say_with("job-verdict-differs", [("count", differing.into())]),
        Reason::Miscompiled => texts.say("job-verdict-miscompiled"),
        Reason::OnlyLiars => texts.say_with("job-verdict-liars", [("count", only_liars.into())]),
        Reason::Disproved => texts.say_with("job-verdict-disproved", [("count", disproved.into())]),
        Reason::Void => texts.say_with("job-verdict-void", [("count", void.into())]),
        Reason::InputCorrected => texts.say("job-verdict-input-corrected"),
        Reason::InputWrong => texts.say("job-verdict-input-wrong"),
        Reason::Contested => texts.say_with("job-verdict-contested", [("count", in_doubt.into())]),
        Reason::Searching => texts.say("job-verdict-searching"),
        Reason::Round => texts.say("job-verdict-round"),
        Reason::InputInDoubt => texts.say("job-verdict-input-in-doubt"),
        Reason::Other => texts.say("job-verdict-other"),
    }
}

/// Which earlier result is the cause, and how to renew it.
pub(crate) fn renewal(texts: &Texts, input: &InputEvidence) -> Html {
    let Some(step) = &input.step else {
        return html! { <p id="renewal">{ texts.say("job-renewal-unknown") }</p> };
    };
    let (earlier, name) = match &step.version {
        Some(version) => {
            let name = version.name.clone();
            (Route::Source { name }, version.to_string())
        }
        None => (Route::Job { id: step.job_id }, short_id(step.job_id)),
    };
    let first_to_post = if step.needs_new_job(input.state) {
        Some(step.job_id)
    } else {
        step.read_by
    };
    html! {
        <div class="tight" id="renewal">
            <p>{ texts.say("job-renewal-cause") }{ " " }<PageLink to={earlier}>{ name }</PageLink></p>
            if let Some(id) = first_to_post {
                <p>{ texts.say("job-renewal-first") }{ " " }<PageLink to={Route::Job { id }}>{ short_id(id) }</PageLink></p>
            }
            if let Some(line) = step.renewing_command(input.state) {
                <p>{ texts.say("job-renewal-command") }</p>
                <Command id="renewal-line" {line} />
            } else {
                <p>{ texts.say("job-renewal-standing") }</p>
            }
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::texts::Language;
    use shared::api::verdict::{Check, InputState};

    fn input(state: InputState) -> InputEvidence {
        InputEvidence { state, step: None }
    }

    #[test]
    fn pages_use_the_words_of_the_command_line() {
        let texts = Texts::whole(Language::English);
        let changes: [fn(&mut Evidence, u32); 17] = [
            |_, _| {},
            |evidence, count| evidence.recomputed = count,
            |evidence, count| evidence.computed_here = count,
            |evidence, _| evidence.computed_here = evidence.results,
            |evidence, count| evidence.replaced = count,
            |evidence, count| evidence.differing = count,
            |evidence, _| evidence.is_miscompiled = true,
            |evidence, count| evidence.only_liars = count,
            |evidence, count| evidence.disproved = count,
            |evidence, count| evidence.void = count,
            |evidence, count| evidence.in_doubt = count,
            |evidence, _| evidence.check = Some(Check::Search),
            |evidence, _| evidence.check = Some(Check::Round),
            |evidence, _| evidence.input = Some(input(InputState::InDoubt)),
            |evidence, _| evidence.input = Some(input(InputState::Wrong)),
            |evidence, _| evidence.input = Some(input(InputState::Corrected)),
            |evidence, _| evidence.is_offline = true,
        ];
        for first in changes {
            for second in changes {
                let mut evidence = Evidence {
                    results: 9,
                    ..Evidence::default()
                };
                first(&mut evidence, 1);
                second(&mut evidence, 2);
                let verdict = Verdict::of(evidence);
                // Pages have typographic apostrophes.
                let shown = message(&texts, &verdict).replace('’', "'");
                assert_eq!(shown, verdict.message);
            }
        }
    }
}
