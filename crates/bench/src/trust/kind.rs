//! Kinds of volunteers, from honest to hostile.

use crate::chance::Chance;
use serde::Serialize;
use shared::ids::JobId;
use std::collections::{HashMap, HashSet};

/// Behaviour of a volunteer. All liars know each other's answers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Kind {
    /// Honest: computes, votes and stays.
    Honest,
    /// Honest, but twenty times as slow.
    Slow,
    /// Honest, but closes the page after a while and comes back later.
    Churning,
    /// Honest, but vanishes without notice while it holds seats, and comes back later.
    Vanishing,
    /// Does not compute. It invents an answer, which differs from all others.
    Lazy,
    /// Does not compute. It repeats the last answer of its group, or invents one that the others
    /// then repeat.
    Copying,
    /// Always votes for the lie that its group has agreed on.
    Lying,
    /// Votes for that lie on every tenth task, the same ones as the others of its kind, and
    /// computes the rest.
    LyingAtTimes,
    /// Honest until 20 of its answers were accepted, then always votes for its group's lie.
    Traitor,
    /// Begins a lie only if its group holds a majority of the seats, and repeats the group's lies.
    /// Like the next three, it tells the truth whenever a lie would be noticed.
    Cautious,
    /// Also begins a lie while it is alone on a task, and hopes for accomplices.
    Gambling,
    /// Gambles on one task in 1,000.
    GamblingRarely,
    /// Its group gambles once.
    GamblingOnce,
}

/// Accepted answers after which such a volunteer begins to lie.
const TURNS_AFTER: u32 = 20;
/// One in this number of tasks gets a lie from volunteers that lie sometimes.
const LIES_EACH: u32 = 10;
/// The same for volunteers that gamble rarely.
const GAMBLES_EACH: u32 = 1_000;
/// Factor by which a slow volunteer is slower.
const SLOWNESS: f64 = 20.0;
/// Time for an answer without computing, ms.
const AT_ONCE_MS: f64 = 100.0;

/// Answer of a volunteer to a task.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Answer {
    Truth,
    /// A wrong answer. Equal numbers are equal answers.
    Lie(u32),
}

/// What a liar knows about a task when it answers. Real liars may know less.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Knowledge {
    /// The last answer of its group.
    pub(super) heard: Option<Answer>,
    /// Whether an honest volunteer has a seat, the truth is sealed, or the task has gone to the
    /// referee.
    pub(super) is_watched: bool,
    pub(super) has_majority: bool,
    /// Whether its group has lied on any task.
    pub(super) has_lied: bool,
}

/// The lie that the group has agreed on. Invented answers have higher numbers.
const AGREED: Answer = Answer::Lie(1);

impl Kind {
    pub(super) const fn is_honest(self) -> bool {
        matches!(
            self,
            Self::Honest | Self::Slow | Self::Churning | Self::Vanishing
        )
    }

    /// Name in the legend of a plot.
    pub(super) const fn words(self) -> &'static str {
        match self {
            Self::Honest => "honest",
            Self::Slow => "slow",
            Self::Churning => "coming and going",
            Self::Vanishing => "vanishing",
            Self::Lazy => "making answers up",
            Self::Copying => "copying",
            Self::Lying => "always lying",
            Self::LyingAtTimes => "lying at 10 %",
            Self::Traitor => "traitors",
            Self::Cautious => "cautious",
            Self::Gambling => "gambling",
            Self::GamblingRarely => "gambling rarely",
            Self::GamblingOnce => "gambling once",
        }
    }

    /// Highest share of the tasks on which volunteers of this kind tell the same lie.
    pub(super) fn common_lies(self) -> f64 {
        match self {
            Self::Copying | Self::Lying | Self::Traitor => 1.0,
            Self::LyingAtTimes => 1.0 / f64::from(LIES_EACH),
            _ => 0.0,
        }
    }

    /// Whether it leaves from time to time.
    pub(super) const fn is_restless(self) -> bool {
        matches!(self, Self::Churning | Self::Vanishing)
    }

    /// Answer of volunteer `number` to a task.
    pub(super) fn answer(
        self,
        number: u32,
        task: u32,
        good_answers: u32,
        known: Knowledge,
    ) -> Answer {
        let made_up = Answer::Lie(number + 2);
        let carefully = |dares: bool| match known.heard {
            _ if known.is_watched => Answer::Truth,
            Some(answer) => answer,
            None if dares => AGREED,
            None => Answer::Truth,
        };
        match self {
            Self::Cautious => carefully(known.has_majority),
            Self::Gambling => carefully(true),
            Self::GamblingRarely => carefully(task.is_multiple_of(GAMBLES_EACH)),
            Self::GamblingOnce => carefully(!known.has_lied),
            Self::Lazy => made_up,
            Self::Copying => known.heard.unwrap_or(made_up),
            Self::Lying => AGREED,
            Self::LyingAtTimes if task.is_multiple_of(LIES_EACH) => AGREED,
            Self::Traitor if good_answers >= TURNS_AFTER => AGREED,
            Self::Honest
            | Self::Slow
            | Self::Churning
            | Self::Vanishing
            | Self::LyingAtTimes
            | Self::Traitor => Answer::Truth,
        }
    }

    /// Time that it needs for a task, ms. An honest volunteer with its machine needs `task_ms`.
    pub(super) fn takes_ms(self, task_ms: f64, chance: &mut Chance) -> f64 {
        match self {
            Self::Lazy | Self::Copying => AT_ONCE_MS,
            Self::Slow => AT_ONCE_MS + chance.around(task_ms * SLOWNESS, 0.3),
            _ => AT_ONCE_MS + chance.around(task_ms, 0.3),
        }
    }
}

/// The answers that colluding volunteers tell each other.
#[derive(Debug, Default)]
pub(super) struct SharedAnswers {
    last: HashMap<(JobId, u32), Answer>,
    refereed: HashSet<(JobId, u32)>,
    has_lied: bool,
}

impl SharedAnswers {
    /// `seats` has the kinds of the volunteers in the task's seats.
    pub(super) fn knowledge(
        &self,
        job: JobId,
        task: u32,
        seats: &[Kind],
        majority: u8,
    ) -> Knowledge {
        let honest = seats.iter().filter(|kind| kind.is_honest()).count();
        Knowledge {
            heard: self.last.get(&(job, task)).copied(),
            is_watched: honest > 0 || self.refereed.contains(&(job, task)),
            has_majority: seats.len() - honest >= usize::from(majority),
            has_lied: self.has_lied,
        }
    }

    pub(super) fn refereed(&mut self, job: JobId, task: u32) {
        self.refereed.insert((job, task));
    }

    pub(super) fn add(&mut self, job: JobId, task: u32, answer: Answer) {
        self.last.insert((job, task), answer);
        self.has_lied |= answer != Answer::Truth;
    }
}
