//! Listing of a job: what its submitter shows of it to everybody.

use super::SignedError;
use super::signed::{read_signed, sign_structure};
use crate::api::jobs::MAX_TITLE_CHARS;
use crate::crypto::codec::{Canonical, DecodeError, Reader, put_var8, put_var16};
use crate::crypto::{PublicKey as _, SecretKey};
use crate::ids::{ChainId, JobId, SubmitterKey, UnixMs};
use crate::text::plain::hidden_in;
use serde::{Deserialize, Serialize};

/// Longest name of a submitter, characters.
pub const MAX_BY_CHARS: usize = 60;
/// Longest purpose, characters.
pub const MAX_PURPOSE_CHARS: usize = 600;

/// What everybody may see of a job.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
pub enum Shown {
    /// Nothing: the job is in no public list.
    #[default]
    Nothing = 0,
    /// How far it is.
    Progress = 1,
    /// How far it is, and the picture that its outputs are parts of.
    Picture = 2,
    /// How far it is, and its result.
    Result = 3,
}

impl Shown {
    /// Parses the number used in LEDGER.md.
    pub const fn from_number(number: u8) -> Option<Self> {
        Some(match number {
            0 => Self::Nothing,
            1 => Self::Progress,
            2 => Self::Picture,
            3 => Self::Result,
            _ => return None,
        })
    }

    /// What a submitter signs who chose this for a job. People who see how far a picture is watch
    /// it grow, so its progress is shown with the outputs. `draws`: whether the job draws a
    /// picture.
    #[must_use]
    pub const fn of_job(self, draws: bool) -> Self {
        match self {
            Self::Progress | Self::Picture if draws => Self::Picture,
            Self::Progress | Self::Picture => Self::Progress,
            Self::Nothing | Self::Result => self,
        }
    }

    /// The number used in LEDGER.md.
    pub const fn number(self) -> u8 {
        self as u8
    }
}

/// What a submitter shows of a job to everybody (LEDGER.md section 2, Listing). The latest one
/// counts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listing {
    pub job_id: JobId,
    /// When it was signed.
    pub time_ms: UnixMs,
    pub shown: Shown,
    /// Plain text of at most 200 characters.
    pub title: String,
    /// Who posted the job, in their own words: plain text of at most 60 characters.
    pub by: String,
    /// What the job is for: plain text and line feeds, at most 600 characters.
    pub purpose: String,
}

impl Canonical for Listing {
    const LABEL: &'static [u8; 16] = b"manyhands/face/1";

    fn encode_fields(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.job_id.0);
        out.extend_from_slice(&self.time_ms.0.to_be_bytes());
        out.push(self.shown.number());
        put_var16(out, self.title.as_bytes());
        put_var8(out, self.by.as_bytes());
        put_var16(out, self.purpose.as_bytes());
    }

    fn decode_fields(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let listing = Self {
            job_id: JobId(reader.array("job_id")?),
            time_ms: reader.time("time_ms")?,
            shown: {
                let number = reader.u8("shown")?;
                Shown::from_number(number)
                    .ok_or_else(|| DecodeError::value("shown", number, "must be 0 to 3"))?
            },
            title: reader.text16("title")?,
            by: reader.text8("by")?,
            purpose: reader.text16("purpose")?,
        };
        listing.check()?;
        Ok(listing)
    }
}

impl Listing {
    /// Checks the texts. Decoding does this too. Code that encodes a listing must call it, because
    /// longer texts cannot be encoded.
    pub fn check(&self) -> Result<(), DecodeError> {
        let rule = "at most 200 characters are allowed";
        check_text("title", &self.title, MAX_TITLE_CHARS, rule)?;
        let rule = "at most 60 characters are allowed";
        check_text("by", &self.by, MAX_BY_CHARS, rule)?;
        let rule = "at most 600 characters are allowed";
        let purpose = self.purpose.replace('\n', " ");
        check_text("purpose", &purpose, MAX_PURPOSE_CHARS, rule)?;
        if self.shown != Shown::Nothing && self.title.trim().is_empty() {
            let rule = "a job that is shown to everybody needs a title";
            return Err(DecodeError::value("title", "blank", rule));
        }
        Ok(())
    }

    /// Checks the listing and returns its bytes and the signature.
    pub fn sign(&self, chain: ChainId, key: &SecretKey) -> Result<Vec<u8>, DecodeError> {
        self.check()?;
        Ok(sign_structure(self, chain, key))
    }

    /// Reads a listing for ledger `chain` that `key`, the job's submitter, must have signed.
    pub fn decode_signed(
        chain: ChainId,
        key: SubmitterKey,
        bytes: &[u8],
    ) -> Result<Self, SignedError> {
        let (listing, body, signature) = read_signed::<Self>(chain, bytes)?;
        if !key.verifies(body, &signature) {
            return Err(SignedError::BadSignature);
        }
        Ok(listing)
    }
}

/// Refuses a text with more than `most` characters or with a hidden one.
fn check_text(
    field: &'static str,
    text: &str,
    most: usize,
    rule: &'static str,
) -> Result<(), DecodeError> {
    let count = text.chars().count();
    if count > most {
        let found = format!("{count} characters long");
        return Err(DecodeError::value(field, found, rule));
    }
    hidden_in(text).map_or(Ok(()), |hidden| {
        let found = format!("text with {hidden}");
        let rule = "characters that cannot be seen are not allowed";
        Err(DecodeError::value(field, found, rule))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::job::tests::{CHAIN, key};

    fn listing() -> Listing {
        Listing {
            job_id: JobId([7; 32]),
            time_ms: UnixMs(5),
            shown: Shown::Progress,
            title: "Words of a novel".into(),
            by: "Ana".into(),
            purpose: "For class 5b.\nThank you!".into(),
        }
    }

    #[test]
    fn a_listing_of_the_submitter_counts_and_one_of_anybody_else_does_not() {
        let signed = listing().sign(CHAIN, &key()).unwrap();
        let read =
            |chain, key: &SecretKey| Listing::decode_signed(chain, key.submitter_key(), &signed);
        assert_eq!(read(CHAIN, &key()), Ok(listing()));
        let stranger = SecretKey::from_seed(&[2; 32]);
        assert_eq!(read(CHAIN, &stranger), Err(SignedError::BadSignature));
        let elsewhere = read(ChainId([1; 32]), &key());
        assert_eq!(elsewhere, Err(SignedError::Chain { found: CHAIN }));
    }

    #[test]
    fn texts_are_plain_and_have_a_length_and_only_a_purpose_has_lines() {
        let long = |count: usize| "ä".repeat(count);
        let longest = Listing {
            title: long(MAX_TITLE_CHARS),
            by: "\u{10400}".repeat(MAX_BY_CHARS),
            purpose: long(MAX_PURPOSE_CHARS),
            ..listing()
        };
        let signed = longest.sign(CHAIN, &key()).unwrap();
        let read = Listing::decode_signed(CHAIN, key().submitter_key(), &signed);
        assert_eq!(read, Ok(longest));
        let with = |title: &str, by: &str, purpose: &str| Listing {
            title: title.into(),
            by: by.into(),
            purpose: purpose.into(),
            ..listing()
        };
        let bad = [
            ("title", with(&long(201), "", "")),
            ("title", with("a\nb", "", "")),
            ("title", with(" ", "", "")),
            ("by", with("a", &long(61), "")),
            ("by", with("a", "a\u{202e}b", "")),
            ("purpose", with("a", "", &long(601))),
            ("purpose", with("a", "", "a\n\u{1b}")),
        ];
        for (field, listing) in bad {
            let error = listing.sign(CHAIN, &key()).unwrap_err().to_string();
            assert!(error.starts_with(&format!("{field} is ")), "{error}");
        }
    }

    #[test]
    fn a_job_that_is_not_shown_needs_no_title() {
        let hidden = Listing {
            shown: Shown::Nothing,
            title: String::new(),
            ..listing()
        };
        hidden.check().unwrap();
    }

    #[test]
    fn an_unknown_number_for_what_is_shown_is_refused() {
        let mut bytes = listing().encode(CHAIN);
        let shown_at = 16 + 32 + 32 + 8;
        assert_eq!(bytes[shown_at], 1);
        bytes[shown_at] = 4;
        let error = Listing::decode(&bytes).unwrap_err();
        assert_eq!(error.to_string(), "shown is 4: must be 0 to 3");
    }

    #[test]
    fn each_number_is_what_it_was_made_of() {
        for number in 0..4 {
            assert_eq!(Shown::from_number(number).unwrap().number(), number);
        }
        assert_eq!(Shown::from_number(4), None);
    }

    #[test]
    fn the_outputs_are_shown_with_the_progress_only_if_they_are_a_picture() {
        for (chosen, of_picture, of_others) in [
            (Shown::Nothing, Shown::Nothing, Shown::Nothing),
            (Shown::Progress, Shown::Picture, Shown::Progress),
            (Shown::Picture, Shown::Picture, Shown::Progress),
            (Shown::Result, Shown::Result, Shown::Result),
        ] {
            assert_eq!(chosen.of_job(true), of_picture);
            assert_eq!(chosen.of_job(false), of_others);
        }
    }
}
