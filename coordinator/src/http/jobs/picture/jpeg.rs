//! Small JPEG files. As PNG, most pictures would be ten times as large.

use jpeg_encoder::{ColorType, Encoder, EncodingError};
use shared::pixels::Pixels;

/// Longest side of a file, pixels.
const LONGEST: u32 = 800;
/// Quality from 1 to 100. A file has some 50 kB.
const QUALITY: u8 = 85;
/// Longest side of a thumbnail, pixels.
const THUMBNAIL_LONGEST: u32 = 400;
/// Largest thumbnail, bytes. With it, the card of a project must stay below 50 kB.
const THUMBNAIL_BYTES: usize = 20_000;
const THUMBNAIL_QUALITY: u8 = 70;
/// Bytes of a pixel.
const PIXEL: usize = 4;

/// The picture as a file, halved until it is small.
pub(super) fn encode(pixels: Pixels) -> Result<Vec<u8>, EncodingError> {
    file(&shrunk(pixels, LONGEST), QUALITY)
}

/// The picture as a file of at most [`THUMBNAIL_BYTES`], even if it is noise.
pub(super) fn thumbnail(pixels: Pixels) -> Result<Vec<u8>, EncodingError> {
    let mut pixels = shrunk(pixels, THUMBNAIL_LONGEST);
    loop {
        let file = file(&pixels, THUMBNAIL_QUALITY)?;
        if file.len() <= THUMBNAIL_BYTES {
            return Ok(file);
        }
        pixels = halved(&pixels);
    }
}

fn shrunk(mut pixels: Pixels, longest: u32) -> Pixels {
    while pixels.width.max(pixels.height) > longest {
        pixels = halved(&pixels);
    }
    pixels
}

fn file(pixels: &Pixels, quality: u8) -> Result<Vec<u8>, EncodingError> {
    let side = |pixels: u32| u16::try_from(pixels).unwrap_or(u16::MAX);
    let (width, height) = (side(pixels.width), side(pixels.height));
    let mut file = Vec::new();
    Encoder::new(&mut file, quality).encode(&pixels.rgba, width, height, ColorType::Rgba)?;
    Ok(file)
}

/// The picture at half its size. Each pixel is the mean of four, or of fewer at an odd edge.
fn halved(pixels: &Pixels) -> Pixels {
    let line_bytes = (pixels.width as usize * PIXEL).max(PIXEL);
    let mut rgba = Vec::with_capacity(pixels.rgba.len() / 4);
    for lines in pixels.rgba.chunks(2 * line_bytes) {
        let (upper, lower) = lines.split_at(line_bytes.min(lines.len()));
        let mut lower = lower.chunks(2 * PIXEL);
        for upper in upper.chunks(2 * PIXEL) {
            let lower = lower.next().unwrap_or_default();
            for channel in 0..PIXEL {
                let places = [channel, channel + PIXEL];
                let four = [upper, lower].map(|part| places.map(|at| part.get(at).copied()));
                rgba.push(mean(four.into_iter().flatten().flatten()));
            }
        }
    }
    Pixels {
        width: pixels.width.div_ceil(2),
        height: pixels.height.div_ceil(2),
        rgba,
        version: pixels.version,
    }
}

fn mean(values: impl Iterator<Item = u8>) -> u8 {
    let (sum, count) = values.fold((0_u32, 0_u32), |(sum, count), value| {
        (sum + u32::from(value), count + 1)
    });
    u8::try_from(sum / count.max(1)).unwrap_or(u8::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pixels(width: u32, height: u32, grey: impl Fn(u32, u32) -> u8) -> Pixels {
        let places = (0..height).flat_map(|y| (0..width).map(move |x| (x, y)));
        let rgba = places.flat_map(|(x, y)| [grey(x, y), grey(x, y), grey(x, y), 255]);
        Pixels {
            width,
            height,
            rgba: rgba.collect(),
            version: 0,
        }
    }

    #[test]
    fn half_a_picture_has_the_mean_of_its_pixels_up_to_an_odd_edge() {
        let half = halved(&pixels(3, 3, |x, y| u8::try_from(10 * x + 40 * y).unwrap()));
        assert_eq!((half.width, half.height), (2, 2));
        let grey = half.rgba.chunks(PIXEL).map(|pixel| pixel[0]);
        assert_eq!(grey.collect::<Vec<_>>(), [25, 40, 85, 100]);
        assert!(half.rgba.chunks(PIXEL).all(|pixel| pixel[3] == 255));
    }

    #[test]
    fn a_thumbnail_of_noise_keeps_to_its_limit() {
        let noise = || {
            pixels(400, 400, |x, y| {
                shared::ids::Digest::of(&(400 * y + x).to_le_bytes()).0[0]
            })
        };
        assert!(file(&noise(), THUMBNAIL_QUALITY).unwrap().len() > THUMBNAIL_BYTES);
        assert!(thumbnail(noise()).unwrap().len() <= THUMBNAIL_BYTES);
    }

    #[test]
    fn a_large_picture_becomes_a_small_file() {
        // Width and height of a baseline JPEG are in its frame header, which begins with FF C0.
        let size = |file: &[u8]| {
            let at = file.windows(2).position(|two| two == [0xff, 0xc0]).unwrap();
            let number = |at: usize| u16::from_be_bytes([file[at], file[at + 1]]);
            (number(at + 7), number(at + 5))
        };
        for (width, height, small) in [
            (96, 64, (96, 64)),
            (800, 450, (800, 450)),
            (1_200, 675, (600, 338)),
            (1_200, 1, (600, 1)),
        ] {
            let file = encode(pixels(width, height, |x, _| u8::try_from(x % 256).unwrap()));
            let file = file.unwrap();
            assert!(file.starts_with(&[0xff, 0xd8]) && file.len() < 100_000);
            assert_eq!(size(&file), small);
        }
    }
}
