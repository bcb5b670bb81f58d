//! Answers the submitter worker while it verifies results: which policies this browser has pinned,
//! and whether a head extends the pinned one.

use super::alarm::AlarmState;
use super::ask::{compare, read_head};
use super::pinned::policies;
use crate::submitter::Submitter;
use futures_util::StreamExt as _;
use page_protocol::ledger::{CheckError, NotFetched};
use page_protocol::requests::ledger::{HeadQuestion, ReportHead, WatchHeads};
use page_protocol::submit::{ErrorCode, Fault, HeadCheck, PageError};
use wasm_bindgen_futures::spawn_local;

/// Answers for as long as the worker runs.
pub(crate) fn answer_head_checks(submitter: &Submitter, alarm: AlarmState) {
    let mut questions = submitter.call(&WatchHeads);
    let submitter = submitter.clone();
    spawn_local(async move {
        while let Some(question) = questions.next().await {
            spawn_local(answer(submitter.clone(), question, alarm.clone()));
        }
    });
}

async fn answer(submitter: Submitter, question: HeadQuestion, alarm: AlarmState) {
    let HeadQuestion {
        number,
        certificate,
    } = question;
    let check = check_head(&submitter, certificate, &alarm).await;
    submitter.send(&ReportHead { number, check });
}

async fn check_head(
    submitter: &Submitter,
    certificate: Option<String>,
    alarm: &AlarmState,
) -> HeadCheck {
    let policies = match certificate {
        Some(certificate) => compare(submitter, certificate).await,
        None => read_head(submitter).await.map(|_| policies()),
    };
    let unknown = |code, detail: String| HeadCheck::Unknown(PageError::new(code, detail));
    match policies {
        Ok(policies) => HeadCheck::Good { policies },
        Err(CheckError::Broken(fault)) => HeadCheck::Broken(fault),
        Err(CheckError::Alarm(found)) => {
            let words = "the ledger does not go on from the head that this browser keeps";
            let fault = Fault::new(found.kind.name(), words);
            alarm.raise(*found);
            HeadCheck::Broken(fault)
        }
        Err(CheckError::OtherLedger { kept, found }) => {
            let detail = format!("until now it was {kept}, now it is {found}");
            unknown(ErrorCode::OtherLedger, detail)
        }
        Err(CheckError::NotFetched(NotFetched::Unreachable)) => {
            unknown(ErrorCode::Unavailable, String::new())
        }
        Err(CheckError::NotFetched(NotFetched::NotFound)) => {
            let detail = "the ledger has no signed head yet";
            unknown(ErrorCode::Busy, detail.to_owned())
        }
    }
}
