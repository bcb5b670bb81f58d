//! The tasks of a job as squares.

use super::canvas::Canvas;
use crate::texts::use_texts;
use shared::pixels;
use yew::prelude::*;

/// With fewer squares, the grid does not take the whole width.
const FEW: usize = 100;
/// With fewer still, it is small.
const FEWEST: usize = 10;

#[derive(Properties, PartialEq)]
pub(crate) struct TaskGridProps {
    /// One character for each square, as in `JobProgress`.
    pub(crate) squares: AttrValue,
    pub(crate) tasks_per_square: u32,
    /// What the squares show, in words.
    pub(crate) label: AttrValue,
}

#[component]
pub(crate) fn TaskGrid(props: &TaskGridProps) -> Html {
    let texts = use_texts();
    let count = props.squares.len();
    let pixels = use_memo(props.squares.clone(), |squares| {
        pixels::squares(squares, columns(squares.len()))
    });
    let tasks = props.tasks_per_square;
    let size = match count {
        0..FEWEST => Some("fewest"),
        FEWEST..FEW => Some("few"),
        FEW.. => None,
    };
    html! {
        <>
            <Canvas class={classes!("task-grid", size)} {pixels} label={props.label.clone()} />
            if tasks > 1 {
                <p class="note">{ texts.say_with("common-square-tasks", [("tasks", tasks.into())]) }</p>
            }
        </>
    }
}

/// Columns of a grid that is about three wide and two high. Up to three squares are one row.
fn columns(squares: usize) -> u32 {
    let columns = (squares * 3 / 2).isqrt().max(squares.clamp(1, 3));
    u32::try_from(columns).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::columns;

    #[test]
    fn a_grid_is_wider_than_high() {
        for (squares, expected) in [
            (0, 1),
            (1, 1),
            (2, 2),
            (3, 3),
            (6, 3),
            (96, 12),
            (10_000, 122),
        ] {
            assert_eq!(columns(squares), expected, "{squares}");
        }
    }
}
