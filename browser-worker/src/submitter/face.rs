//! Faces of jobs: signs and checks what a submitter shows of a job to everybody.

use super::api::Api;
use shared::api::public::SetFace;
use shared::crypto::codec::Canonical as _;
use shared::ids::{ChainId, JobId, SubmitterKey, UnixMs};
use shared::job::{Face, Shown};
use shared::page::submit::{FaceDraft, Fault, Trouble, TroubleCode};
use submitter::upload::SubmitError;

/// Makes the face of a job from its title and what is drafted, without the spaces around the texts.
pub(super) fn make(
    job_id: JobId,
    time_ms: UnixMs,
    title: &str,
    draft: &FaceDraft,
) -> Result<Face, Trouble> {
    let face = Face {
        job_id,
        time_ms,
        shown: draft.shown,
        title: title.trim().to_owned(),
        by: draft.by.trim().to_owned(),
        purpose: draft.purpose.trim().to_owned(),
    };
    if face.shown != Shown::Nothing && face.title.is_empty() {
        let detail = "a job that everybody may see needs a title";
        return Err(Trouble::new(TroubleCode::NoArg, detail));
    }
    let checked = face.check();
    checked.map_err(|error| Trouble::new(TroubleCode::Job, error.to_string()))?;
    Ok(face)
}

/// Signs the face of a job with the submitter's key.
pub(super) async fn sign(
    api: &Api,
    job_id: JobId,
    title: &str,
    draft: &FaceDraft,
) -> Result<SetFace, Trouble> {
    let face = make(job_id, api.now(), title, draft)?;
    let signed = api.sign(face.encode(api.chain())).await?;
    let face = signed.ok_or(SubmitError::NoKey)?;
    Ok(SetFace { face })
}

/// Reads the face of one of these jobs, which their submitter must have signed.
pub(super) fn read(
    chain: ChainId,
    submitter: SubmitterKey,
    jobs: &[JobId],
    signed: &[u8],
) -> Result<Face, Fault> {
    let face = Face::decode_signed(chain, submitter, signed);
    let face = face.map_err(|error| Fault::new("face", error))?;
    if jobs.contains(&face.job_id) {
        return Ok(face);
    }
    let words = format!("it is that of job {}", face.job_id);
    Err(Fault::new("face", words))
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::crypto::SecretKey;

    const CHAIN: ChainId = ChainId([9; 32]);
    const JOB: JobId = JobId([1; 32]);

    fn made(title: &str, shown: Shown, by: &str) -> Result<Face, Trouble> {
        let draft = FaceDraft {
            purpose: " For our class\n".into(),
            by: by.into(),
            shown,
        };
        make(JOB, UnixMs(5), title, &draft)
    }

    #[test]
    fn only_a_job_that_shows_something_needs_a_title() {
        let face = made(" Words ", Shown::Progress, " Ana ").unwrap();
        let texts = [&*face.title, &*face.by, &*face.purpose];
        assert_eq!(texts, ["Words", "Ana", "For our class"]);
        made(" ", Shown::Nothing, "").unwrap();
        let missing = made(" ", Shown::Result, "").unwrap_err();
        assert!(missing.is_missing());
        let refused = made("Words", Shown::Result, &"a".repeat(300)).unwrap_err();
        assert_eq!(refused.code, TroubleCode::Job);
    }

    #[test]
    fn a_face_of_another_job_or_submitter_is_a_fault() {
        let submitter = SecretKey::from_seed(&[1; 32]);
        let face = made("Words", Shown::Result, "Ana").unwrap();
        let signed = face.sign(CHAIN, &submitter).unwrap();
        let key = submitter.submitter_key();
        assert_eq!(read(CHAIN, key, &[JOB], &signed), Ok(face));
        let others = [JobId([2; 32])];
        assert_eq!(read(CHAIN, key, &others, &signed).unwrap_err().rule, "face");
        let stranger = SecretKey::from_seed(&[2; 32]).submitter_key();
        assert_eq!(
            read(CHAIN, stranger, &[JOB], &signed).unwrap_err().rule,
            "face"
        );
    }
}
