//! Draws the picture of a draft in a small size, so that nobody posts one that shows nothing.

use super::api::Api;
use super::guest::Runner;
use super::pieces::Piece;
use super::prepare::Prepared;
use super::stop::Stop;
use page_protocol::submit::{ErrorCode, PageError};
use shared::guest::argv::Stage;
use shared::job::leaf::range_line;
use web_sys::Blob;

/// Longer side of the preview, pixels.
const SIDE: u64 = 192;

/// Runs the program for a picture of one tile, and reduces that. `None` if its notes do not say
/// how a picture is asked for.
pub(super) async fn draw(
    api: &Api,
    prepared: &Prepared,
    stop: &Stop,
) -> Result<Option<Blob>, PageError> {
    let (program, request) = (&prepared.program, &prepared.request);
    let Some(args) = small_args(prepared) else {
        return Ok(None);
    };
    let runner = Runner {
        args,
        ..prepared.runner(api).await?
    };
    let input = range_line(0, 1);
    let tile = runner
        .run_within(
            Stage::Map,
            (request.seed, 0),
            input.as_bytes(),
            &request.limits,
            stop,
        )
        .await?;
    let picture = runner.reduce(vec![tile.output], stop).await?;
    if !program.success_codes().accept(&picture.outcome) {
        return Err(PageError::new(
            ErrorCode::Guest,
            tile.stderr + &picture.stderr,
        ));
    }
    Piece::of_array(&picture.output)?.to_blob().map(Some)
}

fn small_args(prepared: &Prepared) -> Option<Vec<Vec<u8>>> {
    let (manifest, notes) = (
        &prepared.program.manifest,
        prepared.program.picture_notes()?,
    );
    let mut named = prepared.draft.args.clone();
    let side = |name: &String| {
        let given = named
            .iter()
            .find(|(given, _)| given == name)
            .map(|(_, value)| value.clone());
        let default = || {
            manifest
                .args
                .iter()
                .find(|arg| arg.name == *name)?
                .default
                .clone()
        };
        given.or_else(default)?.trim().parse::<u64>().ok()
    };
    let (width, height) = (side(&notes.width)?, side(&notes.height)?);
    let scaled = |side: u64| (side.saturating_mul(SIDE) / width.max(height).max(SIDE)).max(1);
    let tiles = notes
        .columns
        .iter()
        .chain(&notes.rows)
        .map(|name| (name, 1));
    for (name, value) in tiles.chain([
        (&notes.width, scaled(width)),
        (&notes.height, scaled(height)),
    ]) {
        named.retain(|(given, _)| given != name);
        named.push((name.clone(), value.to_string()));
    }
    manifest.args_from_named(&named).ok()
}
