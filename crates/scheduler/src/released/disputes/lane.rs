//! Lanes of the dispute queue: waiting cases, and recent certificates that may still become cases.

use super::queue::{Case, Certificate};
use crate::key_prefix;
use shared::ids::{JobId, NodeKey};
use std::collections::{HashSet, VecDeque};

/// Certificates of one node that are reviewed together.
const SUSPECT: usize = 32;

#[derive(Debug, Default)]
pub(super) struct Lane {
    /// Cases whose task waits for the answer.
    pub(super) urgent: VecDeque<Case>,
    /// Cases about committed certificates.
    pub(super) reviews: VecDeque<Case>,
    /// Nodes whose dissent is in `reviews`, or is being reviewed.
    pub(super) accused: HashSet<NodeKey>,
    /// The last certificates, oldest first. `None` if one is under review or its job has ended.
    recent: VecDeque<Option<Certificate>>,
    /// Number of the first certificate in `recent`.
    first_recent: u64,
    /// Certificate number and agreeing voter, by the first eight bytes of the node key.
    voters: VecDeque<(u64, u64)>,
}

impl Lane {
    /// Removes the first case that may start. Urgent ones come first.
    pub(super) fn take_next(&mut self, may_start: impl Fn(&Case) -> bool) -> Option<Case> {
        if let Some(at) = self.urgent.iter().position(&may_start) {
            return self.urgent.remove(at);
        }
        let at = self.reviews.iter().position(may_start)?;
        self.reviews.remove(at)
    }

    /// Remembers a certificate, and forgets all but the last `most`.
    pub(super) fn keep(&mut self, certificate: Certificate, most: usize) {
        let number = self.first_recent + self.recent.len() as u64;
        let votes = certificate.votes.iter();
        let agreeing = votes.filter(|vote| vote.counted.outcome == certificate.outcome);
        let agreeing = agreeing.map(|vote| (number, key_prefix(&vote.counted.holder.key.0)));
        self.voters.extend(agreeing);
        self.recent.push_back(Some(certificate));
        while self.recent.len() > most {
            self.recent.pop_front();
            self.first_recent += 1;
        }
        while self
            .voters
            .front()
            .is_some_and(|(number, _)| *number < self.first_recent)
        {
            self.voters.pop_front();
        }
    }

    /// Removes the newest certificates that the node agreed with, if they are suspect.
    pub(super) fn take_won_by(
        &mut self,
        key: &NodeKey,
        is_suspect: impl Fn(&Certificate) -> bool,
    ) -> Vec<Certificate> {
        let prefix = key_prefix(&key.0);
        let numbers = self.voters.iter().rev();
        let numbers = numbers.filter(|(_, voter)| *voter == prefix).take(SUSPECT);
        let mut suspects = Vec::new();
        for (number, _) in numbers {
            if let Ok(at) = usize::try_from(number - self.first_recent)
                && let Some(recent) = self.recent.get_mut(at)
            {
                suspects.extend(recent.take_if(|certificate| is_suspect(certificate)));
            }
        }
        suspects
    }

    /// Drops everything about a job. Returns its reviews.
    pub(super) fn drop_job(&mut self, job: JobId) -> VecDeque<Case> {
        self.urgent.retain(|case| case.job != job);
        for certificate in &mut self.recent {
            certificate.take_if(|certificate| certificate.job == job);
        }
        let reviews = std::mem::take(&mut self.reviews).into_iter();
        let (dropped, left): (VecDeque<Case>, VecDeque<Case>) =
            reviews.partition(|case| case.job == job);
        self.reviews = left;
        dropped
    }
}
