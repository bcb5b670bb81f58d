//! Marks over the picture of a job: which parts are being computed, wait or failed, and which ones
//! this browser has computed.

use crate::compute::use_compute;
use crate::texts::use_texts;
use page_protocol::volunteer::Snapshot;
use shared::ids::JobId;
use shared::program::picture::{Area, PictureShape};
use shared::volunteer::protocol::Settlement;
use yew::prelude::*;

/// Tasks above which they have no marks, because nobody could tell them apart.
const MOST_MARKS: usize = 1_000;
/// Radius of the largest marks, as a part of the picture's longer side.
const RADIUS: f64 = 1.0 / 80.0;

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
    let own = own_tasks(&snapshot, *job);
    let own = own.into_iter().flat_map(|task| shape.areas_of(task));
    let radius = f64::from(shape.width.max(shape.height)) * RADIUS;
    let marked = marked(*shape, squares);
    html! {
        <svg class="tiles" viewBox={format!("0 0 {} {}", shape.width, shape.height)} aria-hidden="true">
            { for marked.into_iter().map(|(mark, area)| draw(mark, area, radius)) }
            { for own.map(|area| outline("tile-mine", area)) }
        </svg>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct OwnPartsProps {
    pub(crate) job: JobId,
}

/// Explains the frames around the parts of this browser, if there are some.
#[component]
pub(crate) fn OwnParts(OwnPartsProps { job }: &OwnPartsProps) -> Html {
    let texts = use_texts();
    let snapshot = use_compute().view.snapshot;
    if own_tasks(&snapshot, *job).is_empty() {
        return Html::default();
    }
    html! { <p class="note" id="own-parts">{ texts.say("home-own-parts") }</p> }
}

/// Tasks of a job that this browser computes or has computed lately.
pub(crate) fn own_tasks(snapshot: &Snapshot, job: JobId) -> Vec<u32> {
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

/// State of a part that is not drawn yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Mark {
    Waiting,
    Running,
    Failed,
}

/// The parts with a mark.
fn marked(shape: PictureShape, squares: &str) -> Vec<(Mark, Area)> {
    if squares.len() > MOST_MARKS {
        return Vec::new();
    }
    // With so few tasks, each has a square.
    let tasks = squares.bytes().zip(0..).filter_map(|(state, task)| {
        let mark = match state {
            b'r' => Mark::Running,
            b'x' => Mark::Failed,
            b'0' => Mark::Waiting,
            _ => return None,
        };
        Some((mark, task))
    });
    let areas = tasks.flat_map(|(mark, task)| {
        let areas = shape.areas_of(task).into_iter();
        areas.map(move |area| (mark, area))
    });
    areas.collect()
}

fn outline(class: &'static str, area: Area) -> Html {
    let [x, y, width, height] = [area.x, area.y, area.width, area.height].map(|at| at.to_string());
    html! { <rect {class} {x} {y} {width} {height} /> }
}

/// The outline of a part with a ring, a wedge or a cross in its middle. The legend beside the
/// picture has the same shapes.
fn draw(mark: Mark, area: Area, most: f64) -> Html {
    let radius = (f64::from(area.width.min(area.height)) * 0.35).min(most);
    let x = f64::from(area.x) + f64::from(area.width) / 2.0;
    let y = f64::from(area.y) + f64::from(area.height) / 2.0;
    let (left, right, top, bottom) = (x - radius, x + radius, y - radius, y + radius);
    let (class, path) = match mark {
        Mark::Waiting => {
            let half = format!("a{radius:.2} {radius:.2} 0 1 0");
            let path = format!(
                "M{left:.2} {y:.2}{half} {0:.2} 0{half} -{0:.2} 0",
                2.0 * radius
            );
            ("tile-waiting", path)
        }
        Mark::Running => {
            let path = format!("M{left:.2} {top:.2}V{bottom:.2}L{right:.2} {y:.2}Z");
            ("tile-running", path)
        }
        Mark::Failed => {
            let falling = format!("M{left:.2} {top:.2}L{right:.2} {bottom:.2}");
            let rising = format!("M{left:.2} {bottom:.2}L{right:.2} {top:.2}");
            ("tile-failed", falling + &rising)
        }
    };
    html! {
        <>
            { outline("tile", area) }
            <path {class} d={path} />
        </>
    }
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
    fn parts_that_are_not_drawn_have_a_mark_where_they_will_be() {
        let marks = marked(SHAPE, "+r0x++");
        let area = |x, y| Area {
            x,
            y,
            width: 20,
            height: 20,
        };
        let expected = [
            (Mark::Running, area(20, 0)),
            (Mark::Waiting, area(40, 0)),
            (Mark::Failed, area(0, 20)),
        ];
        assert_eq!(marks, expected);
    }

    #[test]
    fn a_picture_of_very_many_parts_has_no_marks() {
        let rows = PictureShape {
            height: 2_000,
            columns: 1,
            rows: 2_000,
            ..SHAPE
        };
        assert!(marked(rows, &"0".repeat(2_000)).is_empty());
        assert_eq!(marked(rows, &"0".repeat(1_000)).len(), 1_000);
    }
}
