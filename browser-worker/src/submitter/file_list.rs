//! Lists the output files of a job for its page. They come from strangers, so only raster pictures
//! and plain text get a preview.

mod header;

use super::chunks;
use super::pieces::joined;
use super::zip::OutputFiles;
use imagesize::ImageType;
use page_protocol::call::Attachment;
use page_protocol::submit::{FILES_PER_PAGE, FilePreview, FilesPage, ListedFile, PageError};
use shared::text::plain::{plain, plain_lines};

/// How much of a file is read, bytes. The size of a JPEG comes after its metadata.
const HEAD_BYTES: u64 = 256 << 10;
/// Length of the preview of a text, characters.
const TEXT_CHARS: usize = 2_000;
/// A few bytes can describe a picture that takes gigabytes to show. A picture of any length may
/// have so many pixels.
const FREE_PIXELS: u64 = 4_000_000;
/// A larger picture may have so many pixels for each of its bytes.
const PIXELS_PER_BYTE: u64 = 100;
/// Maximum number of pixels of a picture that is shown.
const MAX_PIXELS: u64 = 50_000_000;

/// The files from the one with the number `first` on, and a blob for each.
pub(super) async fn list(
    all: &OutputFiles,
    first: usize,
) -> Result<(FilesPage, Vec<Attachment>), PageError> {
    let mut files = Vec::new();
    let mut blobs = Vec::new();
    let has_others = all.files.iter().any(|file| !is_stdout(&file.path));
    let listed = all
        .files
        .iter()
        .filter(|file| !has_others || !is_stdout(&file.path));
    let count = listed.clone().count();
    for file in listed.skip(first).take(FILES_PER_PAGE) {
        let blob = joined(all.joining, &file.pieces)?;
        let size_bytes = chunks::len(&blob);
        let head = chunks::slice(&blob, 0, HEAD_BYTES).await?;
        files.push(ListedFile {
            path: plain(&file.path),
            input: plain(&file.input),
            size_bytes,
            preview: preview(&head, size_bytes),
        });
        blobs.push(Attachment(blob));
    }
    Ok((
        FilesPage {
            first,
            count,
            files,
        },
        blobs,
    ))
}

/// Whether `lay_out` names a task's standard output so, beside the files that it has written.
fn is_stdout(path: &str) -> bool {
    path.ends_with(".stdout.txt") || path.rsplit(['/', '.']).next() == Some("stdout")
}

/// The preview of a file that begins with `head`. Text comes first, because the mark of a BMP is
/// only the letters `BM`.
fn preview(head: &[u8], size_bytes: u64) -> FilePreview {
    let found = text(head, size_bytes).or_else(|| picture(head, size_bytes));
    found.unwrap_or(FilePreview::Nothing)
}

fn text(head: &[u8], size_bytes: u64) -> Option<FilePreview> {
    let is_cut = size_bytes > head.len() as u64;
    let text = match str::from_utf8(head) {
        Ok(text) => text,
        // The head ends within a character.
        Err(error) if is_cut && error.error_len().is_none() => {
            str::from_utf8(head.get(..error.valid_up_to())?).ok()?
        }
        Err(_) => return None,
    };
    if text.is_empty() || text.contains('\0') {
        return None;
    }
    let text = text.trim_start_matches('\u{feff}');
    let mut chars = text.chars().filter(|found| *found != '\r');
    let mut shown: String = chars.by_ref().take(TEXT_CHARS).collect();
    shown.extend(chars.next().map(|_| '…'));
    Some(FilePreview::Text(plain_lines(&shown)))
}

fn picture(head: &[u8], size_bytes: u64) -> Option<FilePreview> {
    let media_type = match imagesize::image_type(head).ok()? {
        ImageType::Bmp => "image/bmp",
        ImageType::Gif if header::is_plain_gif(head) => "image/gif",
        ImageType::Jpeg if header::is_plain_jpeg(head) => "image/jpeg",
        ImageType::Png if header::is_plain_png(head) => "image/png",
        ImageType::Webp => "image/webp",
        _ => return None,
    };
    let size = imagesize::blob_size(head).ok()?;
    let pixels = (size.width as u64).saturating_mul(size.height as u64);
    let allowed = size_bytes.saturating_mul(PIXELS_PER_BYTE);
    (1..=allowed.clamp(FREE_PIXELS, MAX_PIXELS))
        .contains(&pixels)
        .then(|| FilePreview::Picture {
            media_type: media_type.to_owned(),
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The beginning of a square PNG.
    fn png(side: u32) -> Vec<u8> {
        let side = side.to_be_bytes();
        [&b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR"[..], &side[..], &side[..]].concat()
    }

    fn of_whole(file: &[u8]) -> FilePreview {
        preview(file, file.len() as u64)
    }

    #[test]
    fn standard_output_is_told_from_written_files() {
        for path in ["stdout", "in/a/stdout", "a.jpg.stdout", "a.jpg.stdout.txt"] {
            assert!(is_stdout(path), "{path}");
        }
        for path in ["stdout.txt", "stdout/a.png", "my-stdout"] {
            assert!(!is_stdout(path), "{path}");
        }
    }

    #[test]
    fn a_picture_is_shown_unless_its_pixels_are_out_of_proportion_to_its_bytes() {
        let shown = FilePreview::Picture {
            media_type: "image/png".into(),
        };
        assert_eq!(of_whole(&png(2_000)), shown);
        assert_eq!(of_whole(&png(5_000)), FilePreview::Nothing);
        assert_eq!(preview(&png(5_000), 1 << 20), shown);
        assert_eq!(preview(&png(u32::MAX), 1 << 40), FilePreview::Nothing);
    }

    #[test]
    fn a_picture_cannot_hide_its_size_behind_a_small_one() {
        let is_shown = |file: &[u8]| matches!(of_whole(file), FilePreview::Picture { .. });
        let mut other_chunk = png(1);
        other_chunk[12..16].copy_from_slice(b"CgBI");
        assert!(!is_shown(&other_chunk));

        // A screen of one pixel, two colours, an extension, and the corner of a frame.
        let gif = &b"GIF89a\x01\0\x01\0\x80\0\0\0\0\0\xff\xff\xff!\xf9\x04\0\0\0\0\0,\0\0\0\0"[..];
        assert!(is_shown(&[gif, &[1, 0, 1, 0, 0][..]].concat()));
        assert!(!is_shown(&[gif, &[0, 64, 0, 64, 0][..]].concat()));

        let frame = |side: u8| [0xff, 0xc0, 0, 11, 8, side, 1, side, 1, 1, 1, 0x11, 0];
        let comment = &b"\xff\xd8\xff\xfe\0\x04hi"[..];
        assert!(is_shown(&[comment, &frame(0)[..]].concat()));
        // After a fill byte, `imagesize` takes the first frame's marker for a length.
        let mut filled = [comment, &[0xff][..], &frame(64)[..]].concat();
        filled.resize(comment.len() + 2 + 0xc000, 0);
        filled.extend(frame(0));
        assert_eq!(imagesize::blob_size(&filled).unwrap().width, 1);
        assert!(!is_shown(&filled));
    }

    #[test]
    fn markup_is_only_text_and_other_bytes_have_no_preview() {
        for text in ["<svg onload='x()'/>", "BMW,Audi,Opel,Ford,Fiat,Seat\n"] {
            assert_eq!(of_whole(text.as_bytes()), FilePreview::Text(text.into()));
        }
        let hidden = of_whole("a\u{202e}b\r\n".as_bytes());
        assert_eq!(hidden, FilePreview::Text("a\u{fffd}b\n".into()));
        for bytes in [&b""[..], &b"a\0b"[..], &b"caf\xe9"[..]] {
            assert_eq!(of_whole(bytes), FilePreview::Nothing);
        }
    }

    #[test]
    fn a_long_text_is_cut_and_says_so() {
        let long = "众".repeat(TEXT_CHARS + 2);
        let head = &long.as_bytes()[..long.len() - 1];
        let expected = format!("{}…", "众".repeat(TEXT_CHARS));
        assert_eq!(preview(head, 1 << 20), FilePreview::Text(expected));
    }
}
