//! The verdict on a result, and the evidence for it (TRUST.md, "The verdict").
//!
//! [`Verdict::of`] is the only place that judges the evidence. The coordinator calls it with what
//! it knows, and a reader calls it again with what it has checked itself. The reader's `Accept`
//! then decides whether its user gets a result with that verdict.

#[cfg(test)]
mod tests;
mod words;

pub use words::UNKNOWN_OFFLINE;

use super::behind::VersionName;
use super::doubts::{Doubts, Obstacle};
use crate::ids::JobId;
use serde::{Deserialize, Serialize};

/// Header of answers that contain results. Its value is a [`Level`].
pub const VERDICT_HEADER: &str = "manyhands-verdict";

/// Whether a result can be relied on. While a job runs, this is about its results so far.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Verdict {
    /// The verdict in one word.
    pub level: Level,
    /// The gravest reason against the result. Absent if there is none.
    pub reason: Option<Reason>,
    /// What the job's owner can do about that reason.
    pub remedy: Option<Remedy>,
    /// The verdict and its reason in English.
    pub message: String,
    /// What the verdict rests on.
    pub evidence: Evidence,
}

/// How far a result can be relied on, from best to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = VerdictLevel))]
#[serde(rename_all = "snake_case")]
pub enum Level {
    /// Nothing speaks against it, and the reader has recomputed some of it. A server never says so.
    Sampled,
    /// A majority of volunteers has signed each task, and nothing speaks against that.
    Agreed,
    /// It may be wrong. Readers deliver it with a warning.
    InDoubt,
    /// Readers refuse it, unless the user accepts doubt. So they do at a level that they do not know.
    #[serde(other)]
    Wrong,
}

/// Why a result is wrong or in doubt, gravest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = VerdictReason))]
#[serde(rename_all = "snake_case")]
pub enum Reason {
    /// The reader has computed another outcome.
    Differs,
    /// The reader has interpreted a task of a compiled function, and got another output.
    Miscompiled,
    /// Only volunteers whose votes do not count have signed a result.
    OnlyLiars,
    /// The job's owner or the referee has computed another outcome.
    Disproved,
    /// A result was declared void, and is not replaced yet.
    Void,
    /// An input was corrected after it had been used.
    InputCorrected,
    /// An input is known to be wrong.
    InputWrong,
    /// Results are contradicted, or lack a majority of votes that count.
    Contested,
    /// The server is looking for the votes of a volunteer who was just caught.
    Searching,
    /// All results are being checked again.
    Round,
    /// An input is in doubt.
    InputInDoubt,
    /// A reason that this version does not know.
    #[serde(other)]
    Other,
}

/// The next step towards a result that can be relied on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = VerdictRemedy))]
#[serde(rename_all = "snake_case")]
pub enum Remedy {
    /// Wait for the server's repair.
    Wait,
    /// Have volunteers run the affected tasks again.
    Rerun,
    /// Post the job again, because its tasks can no longer run.
    PostAgain,
    /// Get a sound input, and compute the result from that.
    RenewInput,
    /// A remedy that this version does not know.
    #[serde(other)]
    Other,
}

/// What is known about the result of a job and its reruns. The numbers count tasks.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = VerdictEvidence))]
#[serde(default)]
pub struct Evidence {
    /// Tasks that have a result.
    pub results: u32,
    /// Results that are in doubt for any reason, including those of the next three fields.
    pub in_doubt: u32,
    /// Results that only caught or refuted volunteers have signed.
    pub only_liars: u32,
    /// Results for which the job's owner or the referee has computed another outcome.
    pub disproved: u32,
    /// Those of them whose outcome the referee had declared void before.
    pub repeated: u32,
    /// Results for which the reader has computed another outcome.
    pub differing: u32,
    /// Whether the reader got another output for a task when it did not compile the function.
    pub is_miscompiled: bool,
    /// Tasks whose result was declared void, and that have no new one yet.
    pub void: u32,
    /// Tasks whose wrong result was replaced.
    pub replaced: u32,
    /// What the server does to find further wrong results.
    pub check: Option<Check>,
    /// Why results in doubt are not being repaired.
    pub obstacle: Option<Obstacle>,
    /// The worst of the results that this one was computed from. Absent if there are none.
    pub input: Option<InputEvidence>,
    /// Tasks of the random sample that the reader has recomputed.
    pub recomputed: u32,
    /// Tasks whose output the reader has computed itself. Nobody has voted on that output.
    pub computed_here: u32,
    /// Whether the reader leaves out tasks that have no output.
    pub is_partial: bool,
    /// Whether the reader could not ask a coordinator that reports doubts.
    pub is_offline: bool,
}

/// A search for wrong results that is under way.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = VerdictCheck))]
#[serde(rename_all = "snake_case")]
pub enum Check {
    /// For the votes of a volunteer who was just caught.
    Search,
    /// All tasks get another vote, because several volunteers were caught in the job.
    Round,
    /// A check that this version does not know.
    #[serde(other)]
    Unknown,
}

/// What is known about the earlier results in a job's input, through any number of steps.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct InputEvidence {
    /// The state of the worst of them.
    #[serde(deserialize_with = "crate::api::unknown::input_state")]
    pub state: InputState,
    /// Where that one was used. Absent if it is sound, or if the caller may not know.
    pub step: Option<InputStep>,
}

/// The state of an earlier result, from best to worst.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum InputState {
    /// Nothing speaks against it.
    #[default]
    Sound,
    /// It is in doubt, or only the word of another owner speaks against it.
    InDoubt,
    /// It is known to be wrong.
    Wrong,
    /// Its job has other outputs by now.
    Corrected,
}

/// The step of a chain at which an earlier result was used.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct InputStep {
    /// The job that computed the earlier result.
    pub job_id: JobId,
    /// The version in which its outputs were published. Absent if a job read its result directly.
    pub version: Option<VersionName>,
    /// Whether a standing job publishes the corrected outputs by itself.
    pub is_standing: bool,
    /// Whether tasks of the earlier job were run again. A version cannot have the outputs of reruns.
    pub has_reruns: bool,
    /// The job that read it. Absent if that is the job of the verdict, or if there is none.
    pub read_by: Option<JobId>,
}

impl Verdict {
    pub fn of(evidence: Evidence) -> Self {
        let reason = gravest_reason(&evidence);
        let level = match reason {
            Some(Reason::Void) if evidence.is_partial => Level::InDoubt,
            Some(reason) => reason.level(),
            None if evidence.recomputed > 0 || evidence.is_all_computed_here() => Level::Sampled,
            None => Level::Agreed,
        };

        Self {
            level,
            reason,
            remedy: reason.map(|reason| remedy(reason, evidence.obstacle)),
            message: words::message(level, reason, &evidence),
            evidence,
        }
    }

    /// The verdict in an answer. Storage nodes give none.
    pub fn reported(verdict: Option<&Self>, doubts: Option<Doubts>) -> Self {
        match verdict {
            Some(verdict) => verdict.clone(),
            None => Self::of(Evidence::of_doubts(doubts)),
        }
    }

    /// Whether anything speaks against the result.
    pub const fn is_doubted(&self) -> bool {
        self.reason.is_some()
    }

    pub const fn is_wrong(&self) -> bool {
        matches!(self.level, Level::Wrong)
    }

    /// Whether a value of the result may be wrong, or is known to be. Readers refuse such a result.
    /// A partial result has no such value if its only fault are the void results that it leaves out.
    pub fn may_be_wrong(&self) -> bool {
        let lacks_only_void = self.reason == Some(Reason::Void)
            && self.evidence.check.is_none()
            && self.evidence.input_state() == InputState::Sound;
        self.is_wrong() || (self.is_doubted() && !lacks_only_void)
    }

    /// The verdict for callers who may not learn which jobs the input comes from.
    #[must_use]
    pub fn without_step(mut self) -> Self {
        if let Some(input) = &mut self.evidence.input {
            input.step = None;
        }
        self
    }
}

impl Level {
    /// The name in JSON.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Sampled => "sampled",
            Self::Agreed => "agreed",
            Self::InDoubt => "in_doubt",
            Self::Wrong => "wrong",
        }
    }
}

impl Reason {
    const fn level(self) -> Level {
        match self {
            Self::Differs
            | Self::Miscompiled
            | Self::OnlyLiars
            | Self::Disproved
            | Self::Void
            | Self::InputCorrected
            | Self::InputWrong => Level::Wrong,
            Self::Contested | Self::Searching | Self::Round | Self::InputInDoubt | Self::Other => {
                Level::InDoubt
            }
        }
    }
}

impl Evidence {
    /// Adds the evidence on a correction whose outputs complete this result. Both have the same
    /// input.
    pub fn add_correction(&mut self, correction: &Self) {
        let repairs = [&*self, correction].into_iter();
        let repairs = repairs.filter(|evidence| evidence.needs_repair());
        self.obstacle = Obstacle::of_repairs(repairs.map(|evidence| evidence.obstacle));

        for (own, other) in [
            (&mut self.results, correction.results),
            (&mut self.in_doubt, correction.in_doubt),
            (&mut self.only_liars, correction.only_liars),
            (&mut self.disproved, correction.disproved),
            (&mut self.repeated, correction.repeated),
            (&mut self.differing, correction.differing),
            (&mut self.void, correction.void),
            (&mut self.replaced, correction.replaced),
            (&mut self.recomputed, correction.recomputed),
        ] {
            *own = own.saturating_add(other);
        }

        self.is_miscompiled |= correction.is_miscompiled;
        self.check = self.check.or(correction.check);
    }

    const fn needs_repair(&self) -> bool {
        self.in_doubt > 0 || self.void > 0 || self.check.is_some() || self.obstacle.is_some()
    }

    /// The evidence in the summary of one job's doubts.
    pub fn of_doubts(doubts: Option<Doubts>) -> Self {
        let doubts = doubts.unwrap_or_default();
        let check = if doubts.counting {
            Some(Check::Search)
        } else {
            doubts.round.then_some(Check::Round)
        };
        Self {
            in_doubt: doubts.results,
            only_liars: doubts.only_liars,
            disproved: doubts.disproved,
            repeated: doubts.repeated,
            check,
            obstacle: doubts.obstacle,
            ..Self::default()
        }
    }

    /// The evidence for the jobs of other owners. To them, the owner's word only casts doubt.
    #[must_use]
    pub fn for_other_owners(self) -> Self {
        Self {
            disproved: self.disproved.min(self.repeated),
            ..self
        }
    }

    pub const fn is_all_computed_here(&self) -> bool {
        self.computed_here > 0 && self.computed_here == self.results
    }

    pub fn input_state(&self) -> InputState {
        let input = self.input.as_ref();
        input.map_or(InputState::Sound, |input| input.state)
    }
}

impl InputState {
    /// The state of an input that has this verdict, and that has not been corrected.
    pub const fn of(level: Level) -> Self {
        match level {
            Level::Sampled | Level::Agreed => Self::Sound,
            Level::InDoubt => Self::InDoubt,
            Level::Wrong => Self::Wrong,
        }
    }
}

fn gravest_reason(evidence: &Evidence) -> Option<Reason> {
    let input = evidence.input_state();
    let has_void = evidence.void > 0;
    let reasons = [
        (Reason::Differs, evidence.differing > 0),
        (Reason::Miscompiled, evidence.is_miscompiled),
        (Reason::OnlyLiars, evidence.only_liars > 0),
        (Reason::Disproved, evidence.disproved > 0),
        (Reason::Void, has_void && !evidence.is_partial),
        (Reason::InputCorrected, input == InputState::Corrected),
        (Reason::InputWrong, input == InputState::Wrong),
        (Reason::Contested, evidence.in_doubt > 0),
        // A partial result leaves the void ones out.
        (Reason::Void, has_void),
        (Reason::Searching, evidence.check == Some(Check::Search)),
        (Reason::Round, evidence.check == Some(Check::Round)),
        (Reason::InputInDoubt, input == InputState::InDoubt),
        (Reason::Other, evidence.check == Some(Check::Unknown)),
    ];

    let gravest = reasons.into_iter().find(|(_, applies)| *applies);
    gravest.map(|(reason, _)| reason)
}

fn remedy(reason: Reason, obstacle: Option<Obstacle>) -> Remedy {
    if let Reason::InputCorrected | Reason::InputWrong | Reason::InputInDoubt = reason {
        return Remedy::RenewInput;
    }
    if reason == Reason::Miscompiled {
        return Remedy::PostAgain;
    }
    match obstacle.filter(|obstacle| !obstacle.is_temporary()) {
        None => Remedy::Wait,
        Some(Obstacle::InputsDeleted | Obstacle::GrantRevoked | Obstacle::ProgramWithdrawn) => {
            Remedy::PostAgain
        }
        Some(_) => Remedy::Rerun,
    }
}
