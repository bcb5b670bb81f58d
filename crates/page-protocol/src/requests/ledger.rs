//! Requests about the ledger. The worker reads and checks it. Only pages can read localStorage, so
//! the page stores what this browser has pinned, and sends it along as `kept`. That is `None` before
//! the first visit.

use crate::call::{Attachment, Never, request};
use crate::ledger::{
    Block, BlockPage, CheckError, Contributor, Coverage, EarlierHead, EntryStep, Head, Loss,
    PinnedLedger, VerificationProgress, VerifiedRange,
};
use crate::submit::{BundleCheck, HeadCheck};
use serde::{Deserialize, Serialize};
use shared::api::ledger::EntryView;

/// The answer to a request that depends on what is pinned.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pinning<T> {
    /// What the page should pin from now on. `None` leaves it as it is.
    pub kept: Option<PinnedLedger>,
    pub found: Result<T, CheckError>,
}

/// Reads and checks the newest head.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReadHead {
    pub kept: Option<PinnedLedger>,
}
request!(ReadHead -> Pinning<Head>);

/// Checks that the head of a proof continues the pinned ledger. Finds the texts of the policies,
/// from the pinned one on.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CompareHead {
    pub kept: Option<PinnedLedger>,
    /// The checkpoint with its signatures.
    pub certificate: String,
}
request!(CompareHead -> Pinning<Vec<String>>);

/// Checks the steps that lead from an entry to a head. Finds the steps that hold, and what is wrong
/// with the next one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckEntry {
    pub kept: Option<PinnedLedger>,
    pub view: EntryView,
    /// The head of the last visit.
    pub before: Option<EarlierHead>,
}
request!(CheckEntry -> Pinning<(Vec<EntryStep>, Option<CheckError>)>);

/// Finds the operator's notice, if it explains why the ledger does not continue the pinned head.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExplainLoss {
    pub kept: Option<PinnedLedger>,
}
request!(ExplainLoss -> Pinning<Option<Loss>>);

/// Accepts the loss that a restored ledger declares.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AcceptLoss {
    pub kept: Option<PinnedLedger>,
    /// Name of the notice (LEDGER.md section 8).
    pub name: String,
}
request!(AcceptLoss -> Pinning<Head>);

/// Lists blocks, newest first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReadBlocks {
    /// Must cover the blocks.
    pub head: Head,
    /// Only blocks below this height.
    pub before: Option<u64>,
    pub limit: u32,
}
request!(ReadBlocks -> Result<BlockPage, CheckError>);

/// Reads one block with its entries.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReadBlock {
    /// Must cover the block.
    pub head: Head,
    pub height: u64,
}
request!(ReadBlock -> Result<Block, CheckError>);

/// Asks how far this browser has verified the ledger with this head, if at all.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct GetVerifiedRange(pub Head);
request!(GetVerifiedRange -> Result<Option<VerifiedRange>, CheckError>);

/// Verifies the whole ledger up to the pinned head, from where the last verification ended. It goes
/// on while the user visits other pages, and reports to [`WatchVerification`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct VerifyLedger {
    pub kept: PinnedLedger,
    /// Counts the votes of this volunteer, in these entries. That keeps no progress.
    pub count: Option<(Contributor, Coverage)>,
}
request!(VerifyLedger -> ());

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct WatchVerification;
request!(WatchVerification -> Never, progress: VerificationProgress);

/// Stops the verification. Its progress is kept.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct StopVerifying;
request!(StopVerifying -> ());

/// Checks a proof bundle without the server.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckBundle {
    /// The bundle, and perhaps a policy file.
    pub files: Vec<Attachment>,
    /// Texts of the policies, from the pinned one on.
    pub policies: Vec<String>,
}
request!(CheckBundle -> BundleCheck);

/// Reports the heads that the worker meets while it verifies results. The page compares each with
/// what it has pinned, and sends a [`ReportHead`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct WatchHeads;
request!(WatchHeads -> Never, progress: HeadQuestion);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HeadQuestion {
    pub number: u32,
    /// The checkpoint with its signatures. `None` stands for the server's newest one.
    pub certificate: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReportHead {
    /// That of the [`HeadQuestion`].
    pub number: u32,
    pub check: HeadCheck,
}
request!(ReportHead -> ());
