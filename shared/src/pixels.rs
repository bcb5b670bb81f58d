//! Pictures that pages draw on a canvas, made without a browser: the squares of a job's tasks, and
//! a picture that grows while its tiles arrive.

use crate::api::public::MAX_SQUARES;
use crate::program::picture::{Area, PictureShape};
use std::ops::Range;

/// Bytes of a pixel: red, green, blue and opacity.
const PIXEL: usize = 4;
/// Ground of all pictures, the same in light and dark pages.
const GROUND: [u8; PIXEL] = [6, 26, 36, 255];
const DONE: [u8; PIXEL] = [47, 156, 146, 255];
const OPEN: [u8; PIXEL] = [79, 112, 121, 255];
const FAILED: [u8; PIXEL] = [255, 157, 144, 255];
const RUNNING: [u8; PIXEL] = [250, 196, 92, 255];
/// Width and height of a square with the gap to the next one, pixels.
const SQUARE: usize = 8;
/// Longest side of a growing picture, pixels. More would not be seen, and cost memory.
const LONGEST: u32 = 1_200;

/// Pixels for a canvas.
#[derive(Debug, Clone)]
pub struct Pixels {
    pub width: u32,
    pub height: u32,
    /// Four bytes for each pixel, row by row.
    pub rgba: Vec<u8>,
    /// Follows from the pixels, so that pages compare this instead of them.
    pub version: u32,
}

impl PartialEq for Pixels {
    fn eq(&self, other: &Self) -> bool {
        let of = |pixels: &Self| (pixels.width, pixels.height, pixels.version);
        of(self) == of(other)
    }
}

impl Eq for Pixels {}

/// Checksum (FNV-1a) of `bytes`, continued from `start`.
fn checksum(start: u32, bytes: &[u8]) -> u32 {
    bytes.iter().fold(start, |sum, byte| {
        (sum ^ u32::from(*byte)).wrapping_mul(0x0100_0193)
    })
}

/// First value of [`checksum`].
const NO_BYTES: u32 = 0x811c_9dc5;

/// Draws the squares of a job's progress, 8 × 8 pixels each, in rows of `columns`. `squares` is as
/// in [`JobProgress`](crate::api::public::JobProgress). Shapes differ as well as colours: an open
/// square is a frame that fills from below or has a dot while its task runs, a done one is solid,
/// and a failed one is a cross.
pub fn squares(squares: &str, columns: u32) -> Pixels {
    let states = squares.as_bytes();
    let states = states.get(..MAX_SQUARES as usize).unwrap_or(states);
    let columns = (columns as usize).clamp(1, states.len().max(1));
    // A canvas must have a pixel.
    let rows = states.len().div_ceil(columns).max(1);
    let (width, height) = (columns * SQUARE, rows * SQUARE);
    let mut rgba = GROUND.repeat(width * height);
    for (y, line) in rgba.chunks_exact_mut(width * PIXEL).enumerate() {
        for (x, pixel) in line.as_chunks_mut::<PIXEL>().0.iter_mut().enumerate() {
            if let Some(state) = states.get(y / SQUARE * columns + x / SQUARE) {
                pixel.copy_from_slice(&pixel_of(*state, x % SQUARE, y % SQUARE));
            }
        }
    }
    // Both are small, because there are few squares.
    let side = |pixels: usize| u32::try_from(pixels).unwrap_or(u32::MAX);
    Pixels {
        width: side(width),
        height: side(height),
        rgba,
        version: checksum(NO_BYTES, states),
    }
}

/// Colour of a pixel of the square with this state. The last column and row are the gap.
fn pixel_of(state: u8, x: usize, y: usize) -> [u8; PIXEL] {
    const LAST: usize = SQUARE - 2;
    if x > LAST || y > LAST {
        return GROUND;
    }
    let is_frame = x == 0 || y == 0 || x == LAST || y == LAST;
    let is_cross = x.abs_diff(y) <= 1 || (x + y).abs_diff(LAST) <= 1;
    let is_dot = x.abs_diff(LAST / 2) <= 1 && y.abs_diff(LAST / 2) <= 1;
    match state {
        b'+' => DONE,
        b'x' if is_cross => FAILED,
        b'r' if is_dot => RUNNING,
        b'r' | b'0'..=b'9' if is_frame => OPEN,
        // Of the five rows inside the frame, one to four are filled: only a done square is solid.
        b'1'..=b'9' if LAST - y <= usize::from(state - b'0').div_ceil(2).min(4) => DONE,
        _ => GROUND,
    }
}

/// A picture of which some tiles have arrived.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GrowingPicture {
    shape: PictureShape,
    width: u32,
    height: u32,
    rgba: Vec<u8>,
    /// Sum of checksums, one for each row of each tile. It does not depend on the order in which
    /// they arrived.
    version: u32,
}

impl GrowingPicture {
    /// A picture without any tile. If it is larger than 1,200 pixels, it shows only some of them.
    pub fn new(shape: PictureShape) -> Self {
        let longest = shape.width.max(shape.height).max(1);
        let shown = |side: u32| {
            let shown = u64::from(side) * u64::from(LONGEST) / u64::from(longest);
            u32::try_from(shown)
                .unwrap_or(LONGEST)
                .clamp(1, side.max(1))
        };
        let (width, height) = (shown(shape.width), shown(shape.height));
        Self {
            shape,
            width,
            height,
            rgba: GROUND.repeat(width as usize * height as usize),
            version: NO_BYTES,
        }
    }

    /// Adds the tiles of a task's output. Returns `false`, and adds nothing, if the output is not
    /// tiles of this picture.
    pub fn add(&mut self, output: &[u8]) -> bool {
        let Some(tiles) = self.shape.read(output) else {
            return false;
        };
        for (area, pixels) in tiles {
            self.draw(area, pixels);
        }
        true
    }

    /// Draws the pixels of a tile that are shown.
    fn draw(&mut self, area: Area, pixels: &[u8]) {
        let columns = shown_of(area.x, area.width, self.width, self.shape.width);
        let rows = shown_of(area.y, area.height, self.height, self.shape.height);
        let (line_bytes, row_bytes) = (self.width as usize * PIXEL, area.width as usize * 3);
        let shown = columns.start as usize * PIXEL..columns.end as usize * PIXEL;
        let lines = self.rgba.chunks_exact_mut(line_bytes);
        for (line, y) in lines.skip(rows.start as usize).zip(rows) {
            let row = first_of(y, self.height, self.shape.height).saturating_sub(area.y);
            let row = pixels.get(row as usize * row_bytes..).unwrap_or_default();
            let Some(line) = line.get_mut(shown.clone()) else {
                continue;
            };
            let place = y.wrapping_mul(self.width).wrapping_add(columns.start);
            let before = checksum(place, line);
            for (x, pixel) in columns.clone().zip(line.as_chunks_mut::<PIXEL>().0) {
                let from = first_of(x, self.width, self.shape.width).saturating_sub(area.x);
                let from = from as usize * 3;
                if let Some([red, green, blue]) = row.get(from..from + 3) {
                    *pixel = [*red, *green, *blue, 255];
                }
            }
            let change = checksum(place, line).wrapping_sub(before);
            self.version = self.version.wrapping_add(change);
        }
    }

    /// The picture as it is now.
    pub fn pixels(&self) -> Pixels {
        Pixels {
            width: self.width,
            height: self.height,
            rgba: self.rgba.clone(),
            version: self.version,
        }
    }
}

/// The pixel that stands at `shown` when `all` pixels are sampled to `most`.
fn first_of(shown: u32, most: u32, all: u32) -> u32 {
    let first = u64::from(shown) * u64::from(all) / u64::from(most.max(1));
    u32::try_from(first).unwrap_or(u32::MAX)
}

/// Where `count` pixels from `first` on stand when `all` pixels are sampled to `most`.
fn shown_of(first: u32, count: u32, most: u32, all: u32) -> Range<u32> {
    let shown = |pixel: u64| {
        let shown = (pixel * u64::from(most)).div_ceil(u64::from(all.max(1)));
        u32::try_from(shown).unwrap_or(most).min(most)
    };
    let first = u64::from(first);
    shown(first)..shown(first + u64::from(count))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The colours of the square at `column` in the first row.
    fn square(pixels: &Pixels, column: usize) -> Vec<&[u8]> {
        let width = pixels.width as usize;
        let lines = pixels.rgba.chunks(width * PIXEL).take(SQUARE);
        let part = column * SQUARE * PIXEL..(column + 1) * SQUARE * PIXEL;
        lines.map(|line| &line[part.clone()]).collect()
    }

    #[test]
    fn every_state_has_a_shape_of_its_own() {
        let drawn = squares("0159+xr", 7);
        assert_eq!((drawn.width, drawn.height), (56, 8));
        let all: Vec<_> = (0..7).map(|column| square(&drawn, column)).collect();
        for (at, one) in all.iter().enumerate() {
            assert!(!all[at + 1..].contains(one), "square {at}");
        }
    }

    #[test]
    fn squares_fill_rows_and_the_last_one_may_be_shorter() {
        let drawn = squares("+++++", 2);
        assert_eq!((drawn.width, drawn.height), (16, 24));
        assert_eq!(drawn.rgba.len(), 16 * 24 * PIXEL);
        assert_eq!(drawn.rgba.last_chunk(), Some(&GROUND));
        assert_eq!(squares("+", 50).width, 8);
        assert_eq!((squares("", 0).width, squares("", 0).height), (8, 8));
    }

    #[test]
    fn other_squares_are_another_version() {
        assert_eq!(squares("+0", 2), squares("+0", 2));
        assert_ne!(squares("+0", 2), squares("++", 2));
        assert_ne!(squares("+0", 2), squares("+0", 1));
    }

    /// A picture whose tiles are its rows.
    fn shape(width: u32, height: u32) -> PictureShape {
        PictureShape {
            width,
            height,
            columns: 1,
            rows: height,
            tiles_per_task: 1,
        }
    }

    /// A row whose pixels all have this brightness, as a task writes it.
    fn row(number: u32, width: usize, grey: u8) -> Vec<u8> {
        [&number.to_le_bytes()[..], &vec![grey; width * 3]].concat()
    }

    #[test]
    fn rows_are_drawn_where_they_belong_in_any_order() {
        let mut picture = GrowingPicture::new(shape(2, 3));
        let empty = picture.pixels();
        assert!(picture.add(&[row(2, 2, 9), row(0, 2, 7)].concat()));
        let drawn = picture.pixels();
        assert_ne!(drawn, empty);
        let lines: Vec<_> = drawn.rgba.chunks(2 * PIXEL).collect();
        assert_eq!(lines[0], [7, 7, 7, 255, 7, 7, 7, 255]);
        assert_eq!(lines[1], GROUND.repeat(2));
        assert_eq!(lines[2], [9, 9, 9, 255, 9, 9, 9, 255]);

        let mut other = GrowingPicture::new(shape(2, 3));
        assert!(other.add(&row(0, 2, 7)) && other.add(&row(2, 2, 9)));
        assert_eq!(other.pixels(), drawn);
        assert!(other.add(&row(2, 2, 8)));
        assert_ne!(other.pixels(), drawn);
    }

    #[test]
    fn tiles_are_drawn_where_they_belong_in_any_order() {
        let shape = PictureShape {
            columns: 2,
            rows: 2,
            ..shape(3, 2)
        };
        // One pixel and two pixels wide.
        let tiles = [row(0, 1, 1), row(1, 2, 2), row(2, 1, 3), row(3, 2, 4)];
        let mut picture = GrowingPicture::new(shape);
        assert!(picture.add(&tiles[2]) && picture.add(&tiles[1]));
        let greys = |picture: &GrowingPicture| -> Vec<u8> {
            picture.rgba.chunks(PIXEL).map(|pixel| pixel[0]).collect()
        };
        let ground = GROUND[0];
        assert_eq!(greys(&picture), [ground, 2, 2, 3, ground, ground]);
        assert!(picture.add(&[&tiles[0][..], &tiles[3]].concat()));
        assert_eq!(greys(&picture), [1, 2, 2, 3, 4, 4]);

        let mut other = GrowingPicture::new(shape);
        assert!(other.add(&tiles.concat()));
        assert_eq!(other.pixels(), picture.pixels());
        let swapped = [row(0, 1, 3), row(2, 1, 1)].concat();
        assert!(other.add(&swapped));
        assert_ne!(other.pixels(), picture.pixels());
    }

    #[test]
    fn what_is_not_tiles_of_the_picture_changes_nothing() {
        let mut picture = GrowingPicture::new(shape(2, 3));
        let empty = picture.clone();
        let beyond = [row(0, 2, 7), row(3, 2, 7)].concat();
        for output in [&beyond[..], &[], &[0; 9], &row(0, 3, 7)] {
            assert!(!picture.add(output), "{output:?}");
            assert_eq!(picture, empty);
        }
    }

    #[test]
    fn a_large_picture_is_sampled_over_its_whole_area() {
        let mut picture = GrowingPicture::new(shape(2_400, 8));
        for number in 0..8 {
            let grey = if number < 4 { 1 } else { 2 };
            assert!(picture.add(&row(number, 2_400, grey)));
        }
        let drawn = picture.pixels();
        assert_eq!((drawn.width, drawn.height), (1_200, 4));
        let (above, below) = drawn.rgba.split_at(drawn.rgba.len() / 2);
        let is_grey = |part: &[u8], grey: u8| {
            let mut pixels = part.chunks(PIXEL);
            pixels.all(|pixel| pixel == [grey, grey, grey, 255])
        };
        assert!(is_grey(above, 1) && is_grey(below, 2));
    }

    #[test]
    fn tiles_of_a_large_picture_leave_no_gap() {
        let shape = PictureShape {
            columns: 7,
            rows: 7,
            ..shape(1_999, 1_001)
        };
        let mut picture = GrowingPicture::new(shape);
        for number in 0..49 {
            let [area] = shape.areas_of(number)[..] else {
                panic!("a task has one tile");
            };
            let pixels = area.width as usize * area.height as usize;
            assert!(picture.add(&row(number, pixels, 200)));
        }
        assert!(picture.rgba.chunks(PIXEL).all(|pixel| pixel[0] == 200));
    }

    #[test]
    fn a_shape_without_pixels_does_no_harm() {
        let mut picture = GrowingPicture::new(shape(0, 0));
        assert!(!picture.add(&row(0, 0, 0)));
        assert_eq!(picture.pixels().rgba.len(), PIXEL);
        let huge = GrowingPicture::new(shape(u32::MAX, 1)).pixels();
        assert_eq!((huge.width, huge.height), (1_200, 1));
    }
}
