//! Reputation of a node: streak, quota, rests and bans (TRUST.md section 4).
//!
//! A plain value without clock or I/O, stored beside the node's record. It uses whole numbers only,
//! so that a replay on another machine gives the same result.

use super::trust::{self, Trust};
use crate::key_prefix;
use crate::nodes::MAX_WINDOW;
use serde::{Deserialize, Serialize};
use shared::ids::{DAY_MS, SubmitterKey, UnixMs};
use smallvec::SmallVec;

/// Streak from which a node is proven.
const PROVEN: u32 = 10;
/// Number of different sources that a proven node's streak needs.
const PROVEN_SOURCES: usize = 2;
/// Shortest time between the first accepted vote of a node and its being proven.
const KNOWN_MS: u64 = 10 * 60 * 1000;
/// Votes of one source that can add to the streak in a day.
const COUNTED_A_DAY: u8 = 3;
/// Sources counted in a day. Votes of further ones do not add to the streak that day.
const SOURCES_A_DAY: usize = 32;
/// Number of valid votes after which the quota doubles.
const DOUBLING: u8 = 10;
/// Recent assignments that tell how often a node is unable.
const LOOKED_BACK: u32 = 20;
/// Share of them, in percent, above which the quota is halved.
const TOO_OFTEN_UNABLE: u32 = 30;
/// Length of the first rest after a wrong vote. Each further one is twice as long.
const REST_MS: u64 = 10 * 60 * 1000;
/// Length of the first ban. Each further one is twice as long.
const BAN_MS: u64 = 30 * DAY_MS;
/// Number of doublings after which rests and bans get no longer. A rest then lasts a week.
const MAX_DOUBLINGS: u8 = 10;
/// One vote in the fixed point of the streak.
const ONE: u64 = 1 << 20;
/// What a day leaves of a streak, in the same fixed point: the 14th root of one half, for a
/// half-life of 14 days.
const LEFT_AFTER_A_DAY: u64 = 997_925;

/// Where a vote that adds to a streak comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Source<'a> {
    /// A task of this submitter.
    Submitter(&'a SubmitterKey),
    /// A seat that the lot chose, so that no submitter had a say.
    Canary,
}

impl Source<'_> {
    /// Eight bytes of the key are enough: after a collision two submitters only count as one.
    fn number(self) -> u64 {
        match self {
            Self::Submitter(key) => key_prefix(&key.0).max(1),
            Self::Canary => 0,
        }
    }
}

/// The stored reputation of one node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Reputation {
    /// In fixed point, as of `day`.
    streak: u64,
    /// Days since 1970.
    day: u32,
    /// Sources of the votes in the streak, no more than a proven node needs.
    sources: SmallVec<u64, PROVEN_SOURCES>,
    /// Number of votes that each source added on `day`.
    today: SmallVec<(u64, u8), 4>,
    /// When its first vote was accepted; 0 before that.
    known_since: UnixMs,
    valid_votes: u32,
    wrong_votes: u32,
    quota: u16,
    /// Valid votes since the last doubling of the quota or wrong vote.
    towards_doubling: u8,
    /// The last assignments, the newest in the lowest bit: 1 if the node was unable to run it.
    unable: u32,
    /// How many assignments `unable` covers.
    looked_back: u8,
    rests_until: UnixMs,
    /// How many rests it has had.
    rests: u8,
    #[serde(with = "trust")]
    trusted: Trust,
    /// 0 if it was never banned or an admin lifted the ban.
    banned_until: UnixMs,
    /// How many bans it got for lies.
    bans: u8,
}

impl Default for Reputation {
    fn default() -> Self {
        Self {
            streak: 0,
            day: 0,
            sources: SmallVec::new(),
            today: SmallVec::new(),
            known_since: UnixMs(0),
            valid_votes: 0,
            wrong_votes: 0,
            quota: 1,
            towards_doubling: 0,
            unable: 0,
            looked_back: 0,
            rests_until: UnixMs(0),
            rests: 0,
            trusted: Trust::None,
            banned_until: UnixMs(0),
            bans: 0,
        }
    }
}

impl Reputation {
    /// Reputation of a node that an admin trusts.
    pub fn trusted() -> Self {
        let mut reputation = Self::default();
        reputation.set_trusted(true);
        reputation
    }

    /// Whether an admin trusts the node, or it has a streak with votes from more than one source. A
    /// banned node is never proven.
    pub fn is_proven(&self, now: UnixMs) -> bool {
        let has_earned_it = self.sources.len() >= PROVEN_SOURCES
            && now.since(self.known_since) >= KNOWN_MS
            && self.streak_at(now) >= u64::from(PROVEN) * ONE;
        !self.is_banned(now) && (self.is_trusted(now) || has_earned_it)
    }

    /// The streak in whole votes.
    pub fn streak(&self, now: UnixMs) -> u32 {
        u32::try_from(self.streak_at(now) / ONE).unwrap_or(u32::MAX)
    }

    /// How many more accepted votes make the node proven, and whether one of them must be for
    /// another submitter.
    pub fn missing(&self, now: UnixMs) -> (u32, bool) {
        if self.is_proven(now) {
            return (0, false);
        }
        let needs_another = self.sources.len() < PROVEN_SOURCES && !self.sources.is_empty();
        let streak = PROVEN.saturating_sub(self.streak(now));
        (streak.max(1), needs_another)
    }

    /// When the node's votes can make it proven at the earliest; `None` before its first accepted
    /// vote, or if an admin trusts it.
    pub fn proven_from(&self, now: UnixMs) -> Option<UnixMs> {
        let is_known = self.known_since != UnixMs(0) && !self.is_trusted(now);
        is_known.then(|| self.known_since.plus(KNOWN_MS))
    }

    /// When the node's first vote was accepted.
    pub(crate) fn known_since(&self) -> Option<UnixMs> {
        (self.known_since != UnixMs(0)).then_some(self.known_since)
    }

    /// How many tasks the node may hold, at most `window`; 0 while it rests or is banned.
    pub fn quota(&self, now: UnixMs, window: u16) -> u16 {
        if self.rests_until > now || self.is_banned(now) {
            return 0;
        }
        if self.is_trusted(now) {
            return window;
        }
        let unable = self.unable.count_ones();
        let is_unsteady = u32::from(self.looked_back) == LOOKED_BACK
            && unable * 100 > LOOKED_BACK * TOO_OFTEN_UNABLE;
        let quota = if is_unsteady {
            self.quota / 2
        } else {
            self.quota
        };
        quota.max(1).min(window)
    }

    /// End of the node's last rest after a wrong vote.
    pub const fn rests_until(&self) -> UnixMs {
        self.rests_until
    }

    pub fn is_banned(&self, now: UnixMs) -> bool {
        self.banned_until > now
    }

    /// End of the node's last ban; 0 if it had none or an admin lifted it.
    pub const fn banned_until(&self) -> UnixMs {
        self.banned_until
    }

    /// Whether an admin trusts the node.
    pub fn is_trusted(&self, now: UnixMs) -> bool {
        self.trusted == Trust::Permanent || self.trusted_until(now).is_some()
    }

    /// End of the temporary trust that the node has now.
    pub fn trusted_until(&self, now: UnixMs) -> Option<UnixMs> {
        match self.trusted {
            Trust::Until(end) if end > now => Some(end),
            _ => None,
        }
    }

    /// Number of valid and of wrong votes so far.
    pub const fn votes(&self) -> (u32, u32) {
        (self.valid_votes, self.wrong_votes)
    }

    /// Records a vote that agrees with what was accepted. `window` is the most that the node can
    /// hold.
    pub fn accepted(&mut self, now: UnixMs, source: Source<'_>, window: u16) {
        self.record_assignment(false);
        if self.known_since == UnixMs(0) {
            self.known_since = now;
        }
        self.valid_votes = self.valid_votes.saturating_add(1);
        self.towards_doubling += 1;
        if self.towards_doubling >= DOUBLING {
            self.towards_doubling = 0;
            let most = window.clamp(1, MAX_WINDOW).max(self.quota);
            self.quota = self.quota.saturating_mul(2).min(most);
        }
        self.apply_decay(now);
        let number = source.number();
        let counted = self.today.iter().position(|(other, _)| *other == number);
        let counted = match counted {
            Some(at) => self.today.get_mut(at),
            None if self.today.len() < SOURCES_A_DAY => {
                self.today.push((number, 0));
                self.today.last_mut()
            }
            None => None,
        };
        if let Some((_, count)) = counted.filter(|(_, count)| *count < COUNTED_A_DAY) {
            *count += 1;
            self.streak = self.streak.saturating_add(ONE);
            if self.sources.len() < PROVEN_SOURCES && !self.sources.contains(&number) {
                self.sources.push(number);
            }
        }
    }

    /// Brings the next doubling of the quota nearer by this many votes. Otherwise a new machine
    /// would run long tasks on one core for days.
    pub(crate) fn ran_long(&mut self, votes: u8) {
        self.towards_doubling = self.towards_doubling.saturating_add(votes).min(DOUBLING);
    }

    /// Records a wrong vote. It ends the streak and begins a rest, each time twice as long.
    pub fn wrong(&mut self, now: UnixMs) {
        self.apply_decay(now);
        self.wrong_votes = self.wrong_votes.saturating_add(1);
        self.sources.clear();
        self.streak = 0;
        self.quota = 1;
        self.towards_doubling = 0;
        let rest = REST_MS << self.rests.min(MAX_DOUBLINGS);
        self.rests = self.rests.saturating_add(1);
        self.rests_until = self.rests_until.max(now.plus(rest));
    }

    /// Records that the node lacked time or memory for a task.
    pub fn unable(&mut self) {
        self.record_assignment(true);
        self.quota = self.quota.saturating_sub(1).max(1);
    }

    /// Bans the node for a proven lie: for 30 days, each time twice as long. Returns the end of the
    /// ban.
    pub fn lied(&mut self, now: UnixMs) -> UnixMs {
        let length = BAN_MS << self.bans.min(MAX_DOUBLINGS);
        self.bans = self.bans.saturating_add(1);
        self.banned_until = self.banned_until.max(now.plus(length));
        self.banned_until
    }

    pub const fn set_trusted(&mut self, trusted: bool) {
        self.trusted = if trusted {
            Trust::Permanent
        } else {
            Trust::None
        };
    }

    /// Trusts the node until this time, unless it is trusted permanently.
    pub fn trust_until(&mut self, end: UnixMs) {
        if self.trusted != Trust::Permanent {
            self.trusted = Trust::Until(end);
        }
    }

    /// Lifts the ban, and ends the rest that came with it.
    pub const fn unban(&mut self) {
        self.banned_until = UnixMs(0);
        self.rests_until = UnixMs(0);
    }

    /// Sets the end of a ban. The highest [`UnixMs`] makes it permanent.
    pub const fn ban_until(&mut self, until: UnixMs) {
        self.banned_until = until;
    }

    fn record_assignment(&mut self, was_unable: bool) {
        self.unable = (self.unable << 1 | u32::from(was_unable)) & ((1 << LOOKED_BACK) - 1);
        self.looked_back = (self.looked_back + 1).min(20);
    }

    fn streak_at(&self, now: UnixMs) -> u64 {
        let days = day(now).saturating_sub(self.day);
        let after_a_day = |streak: u64| streak * LEFT_AFTER_A_DAY / ONE;
        // After a year nothing is left of any streak.
        (0..days.min(366)).fold(self.streak, |streak, _| after_a_day(streak))
    }

    fn apply_decay(&mut self, now: UnixMs) {
        let today = day(now);
        if today > self.day {
            self.streak = self.streak_at(now);
            self.day = today;
            self.today.clear();
        }
    }
}

fn day(now: UnixMs) -> u32 {
    u32::try_from(now.0 / DAY_MS).unwrap_or(u32::MAX)
}
