//! Listings of jobs: signs and checks what a submitter shows of a job to everybody.

use super::api::Api;
use page_protocol::submit::{ErrorCode, Fault, ListingDraft, PageError};
use shared::api::public::SetListing;
use shared::crypto::codec::Canonical as _;
use shared::ids::{ChainId, JobId, SubmitterKey, UnixMs};
use shared::job::{Listing, Shown};
use submitter::upload::SubmitError;

/// Makes the listing of a job from its title and what is drafted, without the spaces around the
/// texts.
pub(super) fn make(
    job_id: JobId,
    time_ms: UnixMs,
    title: &str,
    draft: &ListingDraft,
) -> Result<Listing, PageError> {
    let listing = Listing {
        job_id,
        time_ms,
        shown: draft.shown,
        title: title.trim().to_owned(),
        by: draft.by.trim().to_owned(),
        purpose: draft.purpose.trim().to_owned(),
    };
    if listing.shown != Shown::Nothing && listing.title.is_empty() {
        let detail = "a job that everybody may see needs a title";
        return Err(PageError::new(ErrorCode::NoArg, detail));
    }
    let checked = listing.check();
    checked.map_err(|error| PageError::new(ErrorCode::Job, error.to_string()))?;
    Ok(listing)
}

/// Signs the listing of a job with the submitter's key.
pub(super) async fn sign(
    api: &Api,
    job_id: JobId,
    title: &str,
    draft: &ListingDraft,
) -> Result<SetListing, PageError> {
    let listing = make(job_id, api.now(), title, draft)?;
    let signed = api.sign(listing.encode(api.chain())).await?;
    let listing = signed.ok_or(SubmitError::NoKey)?;
    let project = Some(draft.project.clone());
    Ok(SetListing { listing, project })
}

/// Reads the listing of one of these jobs, which their submitter must have signed.
pub(super) fn read(
    chain: ChainId,
    submitter: SubmitterKey,
    jobs: &[JobId],
    signed: &[u8],
) -> Result<Listing, Fault> {
    let listing = Listing::decode_signed(chain, submitter, signed);
    let listing = listing.map_err(|error| Fault::new("face", error))?;
    if jobs.contains(&listing.job_id) {
        return Ok(listing);
    }
    let words = format!("it is that of job {}", listing.job_id);
    Err(Fault::new("face", words))
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::crypto::SecretKey;

    const CHAIN: ChainId = ChainId([9; 32]);
    const JOB: JobId = JobId([1; 32]);

    fn made(title: &str, shown: Shown, by: &str) -> Result<Listing, PageError> {
        let draft = ListingDraft {
            purpose: " For our class\n".into(),
            by: by.into(),
            project: String::new(),
            shown,
        };
        make(JOB, UnixMs(5), title, &draft)
    }

    #[test]
    fn only_a_job_that_shows_something_needs_a_title() {
        let listing = made(" Words ", Shown::Progress, " Ana ").unwrap();
        let texts = [&*listing.title, &*listing.by, &*listing.purpose];
        assert_eq!(texts, ["Words", "Ana", "For our class"]);
        made(" ", Shown::Nothing, "").unwrap();
        let missing = made(" ", Shown::Result, "").unwrap_err();
        assert!(missing.is_missing());
        let refused = made("Words", Shown::Result, &"a".repeat(300)).unwrap_err();
        assert_eq!(refused.code, ErrorCode::Job);
    }

    #[test]
    fn a_listing_of_another_job_or_submitter_is_a_fault() {
        let submitter = SecretKey::from_seed(&[1; 32]);
        let listing = made("Words", Shown::Result, "Ana").unwrap();
        let signed = listing.sign(CHAIN, &submitter).unwrap();
        let key = submitter.submitter_key();
        assert_eq!(read(CHAIN, key, &[JOB], &signed), Ok(listing));
        let others = [JobId([2; 32])];
        assert_eq!(read(CHAIN, key, &others, &signed).unwrap_err().rule, "face");
        let stranger = SecretKey::from_seed(&[2; 32]).submitter_key();
        assert_eq!(
            read(CHAIN, stranger, &[JOB], &signed).unwrap_err().rule,
            "face"
        );
    }
}
