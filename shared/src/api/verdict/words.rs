//! A verdict in English. A test compares these sentences with those of the pages.

use super::{Evidence, InputState, InputStep, Level, Reason, Verdict};
use crate::api::behind::VersionName;
use crate::text::plural::counted_as;

/// What readers of storage nodes, exports and proofs cannot know.
pub const UNKNOWN_OFFLINE: &str = "Without the coordinator, it is unknown whether a signer has been caught cheating, or whether a result or its input has since turned out to be wrong.";

impl Verdict {
    /// The verdict in a few words, for lists and as the beginning of its message.
    pub const fn headline(&self) -> &'static str {
        headline(self.level, &self.evidence)
    }
}

impl InputStep {
    /// Whether the earlier job must be posted again before the [renewing
    /// command](Self::renewing_command) can publish its outputs.
    pub fn needs_new_job(&self, state: InputState) -> bool {
        let is_published_by_hand = self.version.is_some() && !self.is_standing;
        state == InputState::Corrected && self.has_reruns && is_published_by_hand
    }

    /// The command with which the owner of the earlier job renews the data of this step. It lacks
    /// the other options of a job. `None` if a standing job does that.
    pub fn renewing_command(&self, state: InputState) -> Option<String> {
        let job = self.job_id;
        match &self.version {
            None => Some(format!("manyhands job submit --input-from {job}")),
            Some(_) if state != InputState::Corrected => {
                Some(format!("manyhands job results {job} --wait"))
            }
            Some(_) if self.is_standing => None,
            Some(VersionName { name, .. }) if self.needs_new_job(state) => Some(format!(
                "manyhands source publish {name} --outputs-of NEW_JOB"
            )),
            Some(VersionName { name, .. }) => Some(format!(
                "manyhands source publish {name} --outputs-of {job}"
            )),
        }
    }
}

pub(super) fn message(level: Level, reason: Option<Reason>, evidence: &Evidence) -> String {
    let mut sentences = vec![format!("{}.", headline(level, evidence))];
    if let Some(reason) = reason {
        sentences.push(sentence(reason, evidence));
    }
    if evidence.replaced > 0 {
        let results = counted_as(evidence.replaced, "wrong result was", "wrong results were");
        sentences.push(format!("{results} replaced."));
    }
    if evidence.computed_here > 0 {
        let tasks = counted_as(evidence.computed_here, "task was", "tasks were");
        sentences.push(format!("{tasks} computed here, without a vote."));
    }
    if level == Level::Agreed {
        sentences.push(if evidence.computed_here > 0 {
            "Nothing else was recomputed here.".to_owned()
        } else {
            "Nothing was recomputed here.".to_owned()
        });
    }
    if evidence.is_offline {
        sentences.push(UNKNOWN_OFFLINE.to_owned());
    }
    sentences.join(" ")
}

const fn headline(level: Level, evidence: &Evidence) -> &'static str {
    match level {
        Level::Sampled if evidence.is_all_computed_here() => "Computed here",
        Level::Sampled => "Agreed by volunteers and sampled here",
        Level::Agreed => "Agreed by volunteers",
        Level::InDoubt => "In doubt",
        Level::Wrong => "Known to be wrong",
    }
}

fn sentence(reason: Reason, evidence: &Evidence) -> String {
    match reason {
        Reason::Differs => format!(
            "{} from what was computed here.",
            counted_as(evidence.differing, "result differs", "results differ")
        ),
        Reason::Miscompiled => {
            "A task gave another output here when its function was not compiled. That is a bug in Manyhands."
                .to_owned()
        }
        Reason::OnlyLiars => format!(
            "{} signed only by volunteers who were caught cheating or contradicted by the server's own run.",
            counted_as(evidence.only_liars, "result was", "results were")
        ),
        Reason::Disproved => format!(
            "{} from what the job's owner or the server has computed.",
            counted_as(evidence.disproved, "result differs", "results differ")
        ),
        Reason::Void => format!(
            "{} not been replaced yet.",
            counted_as(evidence.void, "wrong result has", "wrong results have")
        ),
        Reason::InputCorrected => {
            "It comes from a result that has since been corrected.".to_owned()
        }
        Reason::InputWrong => "It comes from an earlier result that is wrong.".to_owned(),
        Reason::Contested => format!(
            "{} contradicted or without a trusted majority.",
            counted_as(evidence.in_doubt, "result is", "results are")
        ),
        Reason::Searching => {
            "A volunteer was just caught cheating, and the server is looking for their votes."
                .to_owned()
        }
        Reason::Round => {
            "The results are being checked again, because several volunteers were caught cheating."
                .to_owned()
        }
        Reason::InputInDoubt => "It comes from an earlier result that may be wrong.".to_owned(),
        Reason::Other => "This version does not know the server's reason.".to_owned(),
    }
}
