//! fractal: the picture compared with points computed here, for every size of chunks.

use crate::programs::job::{Job, assert_refused};
use crate::programs::mandelbrot::stays;

const ARGS: [(&str, &str); 5] = [
    ("place", "whole"),
    ("width", "60"),
    ("height", "40"),
    ("tiles", "4"),
    ("iterations", "300"),
];

#[test]
fn the_picture_is_the_same_whatever_the_chunk() {
    let job = Job::of("fractal", &ARGS);
    let whole = job.run_range(0, 16, 16).unwrap();
    assert!(
        whole.starts_with(b"\x89PNG\r\n\x1a\n\0\0\0\x0dIHDR\0\0\0\x3c\0\0\0\x28\x08\x02"),
        "60 by 40, RGB"
    );
    for chunk in [1, 7, 15] {
        assert_eq!(job.run_range(0, 16, chunk).unwrap(), whole, "{chunk}");
    }
}

#[test]
fn map_writes_each_tiles_number_and_its_pixels_and_those_of_the_set_are_black() {
    let mut job = Job::of("fractal", &ARGS);
    job.local.reduce = shared::program::manifest::Reduce::None;
    let tiles = job.run_range(3, 16, 5).unwrap();
    // Each has 15 × 10 pixels.
    let tile_bytes = 4 + 15 * 10 * 3;
    for (tile, bytes) in (3_u32..16).zip(tiles.chunks(tile_bytes)) {
        let (number, pixels) = bytes.split_at(4);
        assert_eq!(number, tile.to_le_bytes());
        for (at, pixel) in (0_u32..).zip(pixels.chunks(3)) {
            let (column, row) = (tile % 4 * 15 + at % 15, tile / 4 * 10 + at / 15);
            let is_black = pixel == [0; 3];
            assert_eq!(
                is_black,
                all_stay(column, row),
                "row {row}, column {column}"
            );
        }
    }
    assert_eq!(tiles.len(), 13 * tile_bytes);
}

/// Whether all 25 points of a pixel stay near.
fn all_stay(column: u32, row: u32) -> bool {
    let step = 3.6 / 300.0;
    let mut points = (0..25).map(|point| {
        let (x, y) = (column * 5 + point % 5, row * 5 + point / 5);
        let c_x = -0.75 + (f64::from(x) - 149.5) * step;
        (c_x, (99.5 - f64::from(y)) * step)
    });
    points.all(stays)
}

#[test]
fn tiles_that_are_not_in_the_picture_are_refused() {
    let job = Job::of("fractal", &ARGS);
    let refused = job.run_range(11, 17, 6);
    assert_refused(
        refused,
        "the tiles 11..17 are not in the picture: it has 0..16",
    );
}
