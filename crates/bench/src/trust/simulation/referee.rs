//! Simulated referee: it knows the right answer, and gives it after the time that a run takes.

use super::{Happening, Question, Simulation, whole};
use crate::trust::kind::Answer;
use crate::trust::volunteer::who;
use crate::trust::vote::{REFEREE, outcome, signature};
use anyhow::{Context as _, Result, ensure};
use coordinator::scheduler::{Event, Lie, Refereed};
use shared::ids::{Digest, NodeKey, SeatNonce};
use shared::vote::{REFEREE_SEAT, Vote};

impl Simulation {
    pub(super) fn ask_referee(&mut self, question: Question) {
        let takes = whole(self.chance.around(self.task_ms, 0.3));
        self.clock.after(takes, Happening::Refereed(question));
    }

    pub(super) fn refereed(&mut self, question: &Question) -> Result<()> {
        let Question {
            job,
            task,
            attempt,
            case,
        } = *question;
        self.course.refereed += 1;
        self.progress_ms = self.clock.now_ms();
        if self.doubts.is_disputed(job, task) {
            self.shared_answers.refereed(job, task);
        }
        let mut nonce = [0; SeatNonce::LEN];
        if let Some(front) = nonce.first_chunk_mut() {
            *front = case.0.to_be_bytes();
        }
        let nonce = SeatNonce(nonce);
        let outcome = outcome(task, Answer::Truth);
        let vote = Vote {
            job_id: job,
            task,
            attempt,
            seat: REFEREE_SEAT,
            nonce,
            input_sha256: Digest::NONE,
            module_sha256: Digest::NONE,
            outcome,
            node_key: REFEREE,
        };
        let signature = signature(&self.ledger.vote(job, vote)?);
        let result = Some(Refereed {
            nonce,
            outcome,
            signature,
        });
        self.tell(Event::Refereed { case, result })
    }

    /// Disconnects the node of a refuted lie.
    pub(super) fn ban(&mut self, key: &NodeKey, lie: &Lie) -> Result<()> {
        let volunteer = self.volunteers.get_mut(who(key) as usize);
        let volunteer = volunteer.context("nobody has this key")?;
        let is_refuted = lie.outcome != lie.truth.outcome
            && lie.truth.outcome == outcome(lie.seat.task, Answer::Truth);
        ensure!(is_refuted, "a node is banned for the truth");
        if !volunteer.is_banned {
            volunteer.is_banned = true;
            let decisions = self.course.decisions.len();
            self.course.banned.push((decisions, volunteer.kind));
        }
        let node = volunteer.connection();
        self.clock.after(0, Happening::Closes(node));
        Ok(())
    }
}
