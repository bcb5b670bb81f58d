//! Publishes files as the next version of a source.

use super::api::Api;
use super::chunks::{self, name, sort_by_name};
use super::files::{CutFiles, Progress, read_chunks};
use super::split_cache::{FilesOrText, SplitCache};
use page_protocol::requests::data::Published;
use page_protocol::submit::{Cause, Consent, ErrorCode, PageError, VersionDraft};
use shared::api::status::ServerLimits;
use shared::job::split::SplitSpec;
use shared::program::function::TABLE_SPLIT;
use shared::source::next_version::{Changes, Earlier, next_version};
use shared::source::readership::NextReaders;
use shared::source::split::{has_table_name, next_split, parse_split};
use shared::source::{Reach, Source, empty_chunk};
use submitter::sources::SourceUpload;
use submitter::upload::SubmitError;
use submitter_core::input::{ReadOptions, begins_with_header};
use web_sys::Blob;

/// Cuts the files, uploads the chunks that the server is missing, and waits until the version is on
/// the ledger. `on_progress` gets the bytes uploaded and the total.
pub(super) async fn publish(
    api: &Api,
    draft: &VersionDraft,
    mut files: Vec<Blob>,
    split_cache: &SplitCache,
    on_progress: impl Fn(u64, u64),
) -> Result<Published, PageError> {
    let key = api.submitter_key().ok_or(SubmitError::NoKey)?;
    let earlier = api.own_source(&draft.name).await?;
    let earlier = earlier.as_ref().map(|(_, earlier)| earlier);
    let options = chunks::read_options(&draft.header_row, draft.doubtful_rows, &draft.encoding)?;
    if !draft.encoding.is_empty() && !options.keeps_bytes {
        let converted = files
            .iter()
            .map(|file| chunks::to_utf8(file, &draft.encoding));
        files = converted.collect::<Result<_, _>>()?;
    }

    let is_open = draft.split.trim().is_empty() && earlier.and_then(Earlier::split).is_none();
    let split = if is_open && are_tables(&files, api.status().limits.chunk_bytes) {
        TABLE_SPLIT.with_steady_cuts()
    } else {
        split_of(&draft.split, earlier)?
    };
    if options.header_row.is_some() && !matches!(split, SplitSpec::Csv { .. }) {
        return Err(chunks::no_header_row());
    }
    let next = next_version(&draft.name, key, earlier, changes(draft), &split);
    // A text that is too long is refused before the files are read.
    next.check().map_err(SubmitError::Source)?;
    let readers = NextReaders {
        reach: Some(next.reach),
        keep: Some(next.keep),
        ..NextReaders::default()
    };
    check_consent(api, &draft.name, &readers, draft.consent).await?;

    sort_by_name(&mut files);
    let limits = api.status().limits;
    let limits = ServerLimits {
        tasks: limits.source_chunks,
        ..limits
    };
    let cutting = split_cache.cut(
        FilesOrText::Files(files),
        split,
        options,
        None,
        &limits,
        |_, _| true,
    );
    let (files, leaves) = match cutting.await {
        Ok((CutFiles { files, leaves }, _, _)) => (Some(files), leaves),
        // Unlike a job, a version may be empty.
        Err(error) if error.cause == Some(Cause::NoData) => (None, [empty_chunk()].into()),
        Err(error) => return Err(error),
    };
    let next = next.with_chunks(&leaves);
    if let Some(Earlier { newest, .. }) = earlier
        && next.repeats(newest)
    {
        return Ok(Published {
            name: next.name,
            version: newest.version,
            is_new: false,
            lost_original: None,
        });
    }
    let upload = SourceUpload::sign(api, &next, leaves.to_vec()).await?;
    let published = upload.publish(api).await?;
    let progress = Progress::new(next.bytes, on_progress);
    let read = || {
        progress.begin();
        read_chunks(files.as_ref(), limits.chunk_bytes)
    };
    let on_uploaded = |len| progress.add(len);
    upload.upload(api, published, read, on_uploaded).await?;
    progress.end();
    api.until_published(upload.id(), Some(&upload)).await?;
    Ok(newly_published(next, earlier))
}

/// Fails if the next version of the source `name` would do more than its owner has agreed to.
pub(super) async fn check_consent(
    api: &Api,
    name: &str,
    next: &NextReaders,
    consent: Consent,
) -> Result<(), PageError> {
    let present = api.readership(name).await?;
    if present.owner_key.is_some() && !consent.uses_own_name {
        let detail = format!("you have published other data as {name} in the meantime");
        return Err(PageError::new(ErrorCode::Refused, detail));
    }
    match present.opened_by(next) {
        Some(versions) if consent.opens != Some(versions) => {
            let detail = format!(
                "{name} has changed in the meantime: this would give its {versions} more readers"
            );
            Err(PageError::new(ErrorCode::Refused, detail))
        }
        _ => Ok(()),
    }
}

/// `earlier` is what was there before.
fn newly_published(version: Source, earlier: Option<&Earlier>) -> Published {
    let lost_original = earlier.and_then(Earlier::lost_original);
    Published {
        lost_original: lost_original.filter(|_| version.copy_of.is_none()),
        name: version.name,
        version: version.version,
        is_new: true,
    }
}

/// Whether all files are named like tables, and the first one has a header.
fn are_tables(files: &[Blob], chunk_limit: u64) -> bool {
    let first = || {
        let cutter = chunks::cutter(&TABLE_SPLIT, chunk_limit).ok()?;
        chunks::read(files, cutter.with_options(ReadOptions::UNCHECKED))
            .next()?
            .ok()
    };
    files.iter().all(|file| has_table_name(&name(file)))
        && first().is_some_and(|chunk| begins_with_header(&chunk.bytes))
}

/// How the files are cut: as typed, but so that an edit changes few chunks, or else as last time.
fn split_of(typed: &str, earlier: Option<&Earlier>) -> Result<SplitSpec, PageError> {
    let named = Some(typed.trim()).filter(|typed| !typed.is_empty());
    let named = named.map(parse_split).transpose();
    let named =
        named.map_err(|error| PageError::new(ErrorCode::Split, error).caused_by(Cause::Split))?;
    Ok(next_split(named, earlier.and_then(Earlier::split)))
}

/// What the form says about the version.
fn changes(draft: &VersionDraft) -> Changes {
    let reach = if draft.everybody {
        Reach::Everybody
    } else {
        Reach::Readers
    };
    let trimmed = |text: &str| text.trim().to_owned();
    Changes {
        reach: Some(reach),
        title: draft.title.as_deref().map(trimmed),
        about: draft.about.as_deref().map(trimmed),
        keep: draft.keep,
        ..Changes::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::ids::{SourceId, SubmitterKey};
    use shared::source::split::DEFAULT_SPLIT;

    #[test]
    fn the_owner_hears_when_a_version_is_no_longer_a_copy() {
        let (key, id) = (SubmitterKey([1; 32]), SourceId([2; 32]));
        let copy = Changes {
            copy_of: Some(id),
            ..Changes::default()
        };
        let first = next_version("logs", key, None, copy, &DEFAULT_SPLIT);
        // The owner may read the original, and then no longer.
        for (original, lost_original) in [(Some(id), None), (None, Some(id))] {
            let earlier = Earlier {
                newest: first.clone(),
                newest_id: SourceId([3; 32]),
                with_data: Some(first.clone()),
                original,
            };
            let changes = changes(&VersionDraft::default());
            let next = next_version("logs", key, Some(&earlier), changes, &DEFAULT_SPLIT);
            let expected = Published {
                name: "logs".to_owned(),
                version: 2,
                is_new: true,
                lost_original,
            };
            assert_eq!(newly_published(next, Some(&earlier)), expected);
        }
    }

    #[test]
    fn what_is_typed_is_read_without_the_spaces_around_it() {
        let draft = VersionDraft {
            title: Some(" Logs ".to_owned()),
            about: Some("\n".to_owned()),
            keep: Some(5),
            ..VersionDraft::default()
        };
        let Changes {
            title, about, keep, ..
        } = changes(&draft);
        assert_eq!(keep, Some(5));
        assert_eq!(
            (title.as_deref(), about.as_deref()),
            (Some("Logs"), Some(""))
        );
        let split = split_of(" csv:9 ", None).unwrap();
        assert_eq!(split.to_string(), "csv:9:steady");
        let refused = split_of("by hand", None).unwrap_err();
        assert_eq!(refused.code, ErrorCode::Split);
    }
}
