//! Bodies that carry a submitter's signature of their own, such as a job or a Grant.
//!
//! A token or another key can hand in such a body, so checking the request's credentials does not
//! shut out a stolen key. A handler therefore gets the content only from [`Verified::admit`].

use super::auth::check_not_stolen;
use super::{Api, ApiError};
use shared::ids::SubmitterKey;

/// A body whose signature has not been checked yet.
#[derive(Debug)]
pub(super) struct SignedBody<T>(T);

/// A body whose signer is known, with the value `V` that was decoded from it.
#[derive(Debug)]
pub(super) struct Verified<T, V> {
    body: T,
    value: V,
    signer: Option<SubmitterKey>,
}

impl<T> From<T> for SignedBody<T> {
    fn from(body: T) -> Self {
        Self(body)
    }
}

impl<T> SignedBody<T> {
    /// `check` verifies the signature, and returns the signer's key and the decoded value. The key
    /// is `None` only if an admin acts without the owner's signature.
    pub(super) fn verify<K: Into<Option<SubmitterKey>>, V>(
        self,
        check: impl FnOnce(&T) -> Result<(K, V), ApiError>,
    ) -> Result<Verified<T, V>, ApiError> {
        let (signer, value) = check(&self.0)?;
        Ok(Verified {
            body: self.0,
            value,
            signer: signer.into(),
        })
    }
}

impl<T, V> Verified<T, V> {
    /// Returns the body and its value, unless the signer's key was revoked as stolen.
    pub(super) async fn admit(self, api: &Api) -> Result<(T, V), ApiError> {
        if let Some(signer) = self.signer {
            check_not_stolen(api, signer).await?;
        }
        Ok((self.body, self.value))
    }
}
