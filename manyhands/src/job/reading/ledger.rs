//! The ledger of a command's server, under the policy that the user has pinned.

use crate::coordinator_args::Session;
use submitter::job_proof::PinnedLog;
use submitter::ledger::error::LedgerError;
use submitter::ledger::pinning::{Pinned, PinnedSource, pinned};
use submitter::ledger::source::LogSource;
use submitter::reader::Ledger;
use tokio::sync::OnceCell;

#[derive(Debug)]
pub(super) struct SessionLedger<'a> {
    session: &'a Session,
    opened: OnceCell<(LogSource, Pinned)>,
}

impl<'a> SessionLedger<'a> {
    pub(super) fn new(session: &'a Session) -> Self {
        let opened = OnceCell::new();
        Self { session, opened }
    }
}

impl Ledger for SessionLedger<'_> {
    async fn open(&self) -> Result<impl PinnedLog, LedgerError> {
        let Session { client, known, .. } = self.session;
        let opening = self.opened.get_or_try_init(|| async {
            let source = LogSource::of_client(client)?;
            let pinned = Box::pin(pinned(&source, known, client.chain())).await?;
            Ok::<_, LedgerError>((source, pinned))
        });
        let (source, pinned) = opening.await?;
        Ok(PinnedSource {
            source,
            pinned,
            known,
        })
    }
}
