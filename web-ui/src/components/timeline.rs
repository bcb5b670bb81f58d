//! Bar chart of counts for equal periods, such as hours. The current period is last.

use crate::texts::use_texts;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct TimelineProps {
    pub(crate) counts: Vec<u32>,
    /// What is counted.
    pub(crate) title: AttrValue,
    /// When the first of these times began, in words.
    pub(crate) from: AttrValue,
}

/// Shows nothing while all counts are 0.
#[component]
pub(crate) fn Timeline(props: &TimelineProps) -> Html {
    let texts = use_texts();
    let counts = &props.counts;
    let highest = counts.iter().copied().max().unwrap_or_default();
    if highest == 0 {
        return Html::default();
    }
    let all = counts.iter().copied().fold(0, u32::saturating_add);
    let label = texts.say_with(
        "common-timeline",
        [
            ("title", props.title.as_str().into()),
            ("count", all.into()),
            ("highest", highest.into()),
        ],
    );
    // A bar is 8 units wide, with a gap of 2.
    let view_box = format!("0 0 {} {highest}", 10 * counts.len());
    let bar = |(at, count): (usize, &u32)| {
        let (x, y) = (10 * at + 1, highest - count);
        html! { <rect x={x.to_string()} y={y.to_string()} width="8" height={count.to_string()} /> }
    };
    html! {
        <figure>
            <figcaption class="note">{ &props.title }</figcaption>
            <svg class="timeline" viewBox={view_box} preserveAspectRatio="none" role="img" aria-label={label}>
                { counts.iter().enumerate().map(bar).collect::<Html>() }
            </svg>
            <p class="ends note" aria-hidden="true">
                <span>{ &props.from }</span>
                <span>{ texts.say("common-now") }</span>
            </p>
        </figure>
    }
}
