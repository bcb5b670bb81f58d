//! Marks over the picture of a job: which parts wait, are in progress or have failed, and which ones
//! are this browser's. Each state has its own shape, so none depends on colour.

use crate::compute::use_compute;
use crate::texts::use_texts;
use page_protocol::volunteer::Snapshot;
use shared::ids::JobId;
use shared::program::picture::{Area, PictureShape};
use shared::volunteer::protocol::Settlement;
use yew::prelude::*;

/// Tasks above which they have no marks, because nobody could tell them apart.
const MOST_MARKS: usize = 1_000;
/// Half the size of the largest marks, as a part of the picture's longer side.
const RADIUS: f64 = 1.0 / 110.0;

#[derive(Properties, PartialEq)]
pub(crate) struct TilesProps {
    pub(crate) job: JobId,
    pub(crate) shape: PictureShape,
    /// The job's tasks, one character for each square, as in `JobProgress`.
    pub(crate) squares: AttrValue,
}

/// Lies over the picture. Assistive technology skips it: the numbers of tasks stand beside it.
#[component]
pub(crate) fn Tiles(
    TilesProps {
        job,
        shape,
        squares,
    }: &TilesProps,
) -> Html {
    let snapshot = use_compute().view.snapshot;
    let own = own_tasks(&snapshot, *job).into_iter();
    let own = own.flat_map(|task| shape.areas_of(task));
    let running = snapshot.running.iter().filter(|task| task.job_id == *job);
    let running = running.flat_map(|task| shape.areas_of(task.task));

    // The node's state changes far more often than the job's.
    let parts = use_memo((*shape, squares.clone()), |(shape, squares)| {
        let parts = parts(*shape, squares).into_iter();
        let parts = parts.map(|(state, area)| part(state, area, radius(*shape, area)));
        parts.collect::<Html>()
    });

    html! {
        <svg class="tiles" viewBox={format!("0 0 {} {}", shape.width, shape.height)} aria-hidden="true">
            <g>{ (*parts).clone() }</g>
            { for own.map(|area| corner(area, radius(*shape, area))) }
            <g class="tile-now">{ for running.map(outline) }</g>
        </svg>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct OwnPartsProps {
    pub(crate) job: JobId,
}

/// Explains the marks on the parts of this browser, if there are some.
#[component]
pub(crate) fn OwnParts(OwnPartsProps { job }: &OwnPartsProps) -> Html {
    let texts = use_texts();
    let snapshot = use_compute().view.snapshot;
    if own_tasks(&snapshot, *job).is_empty() {
        return Html::default();
    }
    html! { <p class="note swatch swatch-mine" id="own-parts">{ texts.say("home-own-parts") }</p> }
}

/// Tasks of a job that this browser computes or has computed lately.
fn own_tasks(snapshot: &Snapshot, job: JobId) -> Vec<u32> {
    let running = snapshot.running.iter();
    let running = running.map(|task| (task.job_id, task.task));
    let accepted = snapshot.receipts.iter();
    let accepted = accepted.filter(|vote| matches!(vote.verdict, Settlement::Accepted { .. }));
    let accepted = accepted.map(|vote| (vote.job_id, vote.task));
    let mut own = Vec::new();
    for (of, task) in running.chain(accepted) {
        if of == job && !own.contains(&task) {
            own.push(task);
        }
    }
    own
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum PartState {
    Waiting,
    Running,
    Failed,
    Done,
}

/// All parts in the order of their tasks. So each keeps its element, which fades when it is done.
fn parts(shape: PictureShape, squares: &str) -> Vec<(PartState, Area)> {
    if squares.len() > MOST_MARKS {
        return Vec::new();
    }

    // With so few tasks, each has a square.
    let areas = squares.bytes().zip(0..).flat_map(|(square, task)| {
        let state = match square {
            b'0' => PartState::Waiting,
            b'r' => PartState::Running,
            b'x' => PartState::Failed,
            _ => PartState::Done,
        };
        let areas = shape.areas_of(task).into_iter();
        areas.map(move |area| (state, area))
    });
    areas.collect()
}

/// Half the size of a mark that fits into the area.
fn radius(shape: PictureShape, area: Area) -> f64 {
    let largest = f64::from(shape.width.max(shape.height)) * RADIUS;
    (f64::from(area.width.min(area.height)) * 0.35).min(largest)
}

/// An outline that is empty, or has a dot or a cross in its middle, like the squares of `TaskGrid`.
fn part(state: PartState, area: Area, radius: f64) -> Html {
    let x = f64::from(area.x) + f64::from(area.width) / 2.0;
    let y = f64::from(area.y) + f64::from(area.height) / 2.0;
    let (class, mark) = match state {
        PartState::Waiting => ("tile tile-waiting", None),
        // A line without length is drawn as its round cap (SVG 2, "Zero-length path segments").
        PartState::Running => ("tile tile-running", Some(format!("M{x:.2} {y:.2}h0"))),
        PartState::Failed => {
            let (left, right, top, bottom) = (x - radius, x + radius, y - radius, y + radius);
            let falling = format!("M{left:.2} {top:.2}L{right:.2} {bottom:.2}");
            let rising = format!("M{left:.2} {bottom:.2}L{right:.2} {top:.2}");
            ("tile tile-failed", Some(falling + &rising))
        }
        PartState::Done => ("tile-done", None),
    };

    html! {
        <g {class}>
            { outline(area) }
            if let Some(mark) = mark {
                <path d={mark} />
            }
        </g>
    }
}

fn outline(area: Area) -> Html {
    let [x, y, width, height] = [area.x, area.y, area.width, area.height].map(|at| at.to_string());
    html! { <rect {x} {y} {width} {height} /> }
}

/// A triangle in the top left corner of a part. It hides less of the picture than a frame would.
fn corner(area: Area, radius: f64) -> Html {
    let side = 1.5 * radius;
    let path = format!("M{} {}h{side:.2}l-{side:.2} {side:.2}Z", area.x, area.y);
    html! { <path class="tile-mine" d={path} /> }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SHAPE: PictureShape = PictureShape {
        width: 60,
        height: 40,
        columns: 3,
        rows: 2,
        tiles_per_task: 1,
    };

    #[test]
    fn each_part_has_the_state_of_its_task_and_its_place_in_the_picture() {
        let found = parts(SHAPE, "+r0x");
        let area = |x, y| Area {
            x,
            y,
            width: 20,
            height: 20,
        };
        let expected = [
            (PartState::Done, area(0, 0)),
            (PartState::Running, area(20, 0)),
            (PartState::Waiting, area(40, 0)),
            (PartState::Failed, area(0, 20)),
        ];
        assert_eq!(found, expected);
    }

    #[test]
    fn a_picture_of_very_many_parts_has_no_marks() {
        let rows = PictureShape {
            height: 2_000,
            columns: 1,
            rows: 2_000,
            ..SHAPE
        };
        assert!(parts(rows, &"0".repeat(2_000)).is_empty());
        assert_eq!(parts(rows, &"0".repeat(1_000)).len(), 1_000);
    }
}
