//! The fields of the entries of private sums.

use super::{Pair, digest, number};
use crate::texts::Texts;
use shared::ids::Digest;
use shared::sum::{OpenQuestion, Signed, Study, Total};
use yew::prelude::*;

fn json(bytes: &[u8]) -> Html {
    html! { <code>{ String::from_utf8_lossy(bytes).into_owned() }</code> }
}

pub(super) fn of_study(texts: &Texts, study: &Signed<Study>) -> Vec<Pair> {
    let programs = study
        .programs
        .iter()
        .map(|program| html! { <><code>{ program.to_string() }</code>{ " " }</> });
    vec![
        (texts.say("entry-name"), study.name.clone().into()),
        digest(texts.say("entry-study"), study.hash()),
        digest(texts.say("study-owner"), Digest(study.owner_key.0)),
        (texts.say("study-helper"), study.helper.name.clone().into()),
        number(texts.say("study-least"), texts, study.min_contributors),
        number(texts.say("study-epsilon"), texts, study.epsilon.number()),
        number(texts.say("study-budget"), texts, study.budget.number()),
        (texts.say("study-programs"), programs.collect()),
        (texts.say("study-columns"), json(&study.form)),
    ]
}

pub(super) fn of_question(
    texts: &Texts,
    OpenQuestion { question, .. }: &OpenQuestion,
) -> Vec<Pair> {
    vec![
        digest(texts.say("entry-question"), question.hash()),
        digest(texts.say("entry-study"), Digest(question.study_id.0)),
        digest(
            texts.say("study-who-asks"),
            Digest(question.collector_key.0),
        ),
        digest(texts.say("entry-prog"), question.program),
        (texts.say("study-asks-for"), json(&question.args)),
        (
            texts.say("study-purpose"),
            shared::text::plain::plain_lines(&question.purpose).into(),
        ),
        (
            texts.say("study-closes"),
            texts.time(question.closes_ms).into(),
        ),
    ]
}

pub(super) fn of_total(texts: &Texts, total: &Total) -> Vec<Pair> {
    vec![
        digest(texts.say("entry-question"), Digest(total.question_id.0)),
        number(texts.say("study-reports"), texts, total.reports),
        digest(texts.say("study-leader-share"), total.leader_share_sha256),
        digest(texts.say("study-helper-share"), total.helper_share_sha256),
    ]
}
