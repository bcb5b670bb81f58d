//! The only way to the data of a version: a verdict on the outputs that it has, if it has any.

use super::Accept;
use crate::client::Client;
use crate::error::ClientError;
use crate::sources::VerifiedSource;
use crate::transport::Transport;
use shared::api::sources::SourceView;
use shared::api::verdict::{Check, Verdict};
use std::ops::Deref;
use std::time::Duration;
use submitter_core::page_error::{ErrorCode, PageError};

/// Time between two questions while the server searches for a liar's votes.
const SEARCH_PAUSE: Duration = Duration::from_millis(300);

/// A version against which nothing speaks, or whose reader accepts the doubt.
#[derive(Debug, Clone)]
pub struct AcceptedVersion {
    version: VerifiedSource,
    verdict: Option<Verdict>,
}

#[derive(Debug, thiserror::Error)]
pub enum VersionError {
    #[error(transparent)]
    Client(#[from] ClientError),
    #[error("{}", .0.message)]
    Wrong(Box<Verdict>),
}

impl From<VersionError> for PageError {
    fn from(error: VersionError) -> Self {
        match error {
            VersionError::Client(error) => error.into(),
            VersionError::Wrong(_) => Self::new(ErrorCode::WrongData, ""),
        }
    }
}

impl AcceptedVersion {
    /// `None` if a job may have computed the version's data, so that it needs a verdict.
    pub fn original(version: &VerifiedSource) -> Option<Self> {
        let is_original = version.source.made_by.is_none() && version.source.copy_of.is_none();
        is_original.then(|| Self {
            version: version.clone(),
            verdict: None,
        })
    }

    /// `None` if no job has computed its data.
    pub const fn verdict(&self) -> Option<&Verdict> {
        self.verdict.as_ref()
    }
}

impl Deref for AcceptedVersion {
    type Target = VerifiedSource;

    fn deref(&self) -> &VerifiedSource {
        &self.version
    }
}

impl<T: Transport> Client<T> {
    /// Gets the verdict on a version. `view` is the server's description of it, if the caller has
    /// just read that.
    pub async fn accept_version(
        &self,
        version: &VerifiedSource,
        view: Option<&SourceView>,
        accept: Accept,
    ) -> Result<AcceptedVersion, VersionError> {
        if let Some(original) = AcceptedVersion::original(version) {
            return Ok(original);
        }
        let label = version.source.label();
        let mut verdict = match view {
            Some(view) => view.verdict(),
            None => self.source(&label).await?.verdict(),
        };
        let is_searching = |verdict: &Verdict| verdict.evidence.check == Some(Check::Search);
        let mut has_told = false;
        while accept == Accept::Nothing && verdict.as_ref().is_some_and(is_searching) {
            if !std::mem::replace(&mut has_told, true) {
                let words = "Waiting while the server looks for the votes of a caught liar";
                self.transport().notice(words);
            }
            self.transport().wait(SEARCH_PAUSE).await;
            verdict = self.source(&label).await?.verdict();
        }
        match verdict {
            Some(verdict) if !accept.takes(&verdict) => Err(VersionError::Wrong(Box::new(verdict))),
            verdict => Ok(AcceptedVersion {
                version: version.clone(),
                verdict,
            }),
        }
    }
}
