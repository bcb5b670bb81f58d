//! Rulings: what follows for a certificate and its voters from the referee's answer.
//!
//! The referee's word alone bans no node: the signed vote of another volunteer must agree (ADR 16).

use crate::disputes::Answer;
use crate::votes::SeatedVote;
use shared::ids::NodeKey;
use shared::vote::cert::Dissent;
use shared::vote::outcome::Outcome;

/// Votes that only the referee has refuted so far.
#[derive(Debug)]
pub(super) struct Refuted {
    pub(super) answer: Answer,
    pub(super) votes: Vec<SeatedVote>,
}

/// What follows for a committed certificate and its voters.
#[derive(Debug)]
pub(super) struct Ruling {
    /// Whether the referee contradicts the certificate.
    pub(super) is_void: bool,
    /// Whether a volunteer's vote agrees with the referee.
    pub(super) is_backed: bool,
    /// Votes against a void certificate, sorted by node key.
    pub(super) dissent: Vec<Dissent>,
    /// Voters that were right, and were penalised by a void certificate.
    pub(super) cleared: Vec<NodeKey>,
    /// Voters that were wrong, and were rewarded by a void certificate.
    pub(super) wrong: Vec<NodeKey>,
    /// Proven lies.
    pub(super) lies: Vec<SeatedVote>,
}

impl Ruling {
    /// Compares a certificate's outcome and votes with the referee's answer.
    pub(super) fn new((outcome, votes): (Outcome, &[SeatedVote]), answer: Answer) -> Self {
        let truth = answer.truth.outcome;
        let of = |is_meant: &dyn Fn(Outcome) -> bool| -> Vec<SeatedVote> {
            let votes = votes.iter().copied();
            votes
                .filter(|vote| is_meant(vote.counted.outcome))
                .collect()
        };
        let keys = |votes: Vec<SeatedVote>| -> Vec<NodeKey> {
            let votes = votes.iter();
            votes.map(|vote| vote.counted.holder.key).collect()
        };
        let right = of(&|voted| voted == truth);
        let mut ruling = Self {
            is_void: outcome != truth,
            is_backed: !right.is_empty(),
            dissent: Vec::new(),
            cleared: Vec::new(),
            wrong: Vec::new(),
            lies: Vec::new(),
        };
        if ruling.is_void {
            let dissent = of(&|voted| voted != outcome);
            ruling.dissent = dissent.iter().map(SeatedVote::dissent).collect();
            ruling.dissent.sort_unstable_by_key(|one| one.vote.node_key);
            ruling.cleared = keys(right);
        }
        if ruling.is_backed {
            ruling.lies = of(&|voted| voted != truth);
            if ruling.is_void {
                ruling.wrong = keys(of(&|voted| voted == outcome));
            }
        }
        ruling
    }
}
