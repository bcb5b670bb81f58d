//! Volunteers run their assignments and vote, each as its kind does.

use super::{Happening, Simulation, whole};
use crate::trust::kind::{Answer, Kind, Knowledge};
use crate::trust::volunteer::{who, whose};
use crate::trust::vote::{outcome, signature};
use anyhow::{Context as _, Result};
use coordinator::scheduler::{Event, NodeId};
use shared::ids::{Digest, JobId, SeatNonce};
use shared::vote::Vote;
use shared::vote::tally::majority;

impl Simulation {
    /// Lets a volunteer begin tasks in its free slots.
    pub(super) fn begin(&mut self, node: NodeId) {
        let Some(volunteer) = self.volunteers.get_mut(whose(node) as usize) else {
            return;
        };
        while let Some(nonce) = volunteer.begins() {
            let task_ms = self.task_ms * volunteer.pace;
            let takes = whole(volunteer.kind.takes_ms(task_ms, &mut self.chance));
            self.clock.after(takes, Happening::Computed(node, nonce));
            self.course.runs += 1;
        }
    }

    /// Handles a volunteer's finished answer.
    pub(super) fn computed(&mut self, node: NodeId, nonce: SeatNonce) -> Result<()> {
        let Some(volunteer) = self.on(node).filter(|volunteer| volunteer.is_awake()) else {
            return Ok(());
        };
        let Some(seat) = volunteer.lets_go(nonce) else {
            return Ok(()); // called back while it ran
        };
        let (kind, number, good_answers) =
            (volunteer.kind, volunteer.number, volunteer.good_answers);
        let node_key = volunteer.key();
        let changes_keys = volunteer.habits.changes_keys;
        let known = if kind.is_honest() {
            Knowledge::default()
        } else {
            self.knowledge(seat.job, seat.task)
        };
        let in_job = self.conspiracy.zip(self.ledger.job(seat.job));
        let answer = if in_job.is_some_and(|(conspiracy, job)| conspiracy.tells_truth_in(job)) {
            Answer::Truth
        } else {
            kind.answer(number, seat.task, good_answers, known)
        };
        if !kind.is_honest() {
            self.shared_answers.add(seat.job, seat.task, answer);
        }
        let outcome = outcome(seat.task, answer);
        let vote = Vote {
            job_id: seat.job,
            task: seat.task,
            attempt: seat.attempt,
            seat: seat.seat,
            nonce,
            input_sha256: Digest::NONE,
            module_sha256: Digest::NONE,
            outcome,
            node_key,
        };
        let signature = signature(&self.ledger.vote(seat.job, vote)?);
        self.begin(node);
        self.tell(Event::Voted {
            node,
            nonce,
            outcome,
            signature,
            has_output: true,
        })?;
        self.course.votes += 1;
        // This includes a liar that this very vote got banned, so no ban keeps one away.
        if changes_keys && answer != Answer::Truth {
            return self.changes_key(node);
        }
        self.says_free(node)
    }

    fn knowledge(&self, job: JobId, task: u32) -> Knowledge {
        let mut known = match self.doubts.outcome(job, task) {
            Some(sealed) => {
                self.knowledge_of_check(job, task, sealed == outcome(task, Answer::Truth))
            }
            None => self.knowledge_of_open_task(job, task),
        };
        known.is_watched |= self.doubts.is_disputed(job, task);
        known
    }

    fn knowledge_of_check(&self, job: JobId, task: u32, is_right: bool) -> Knowledge {
        let seats = self.check_seats.get(&(job, task)).into_iter().flatten();
        let holders = seats.filter_map(|(node, nonce)| {
            let holder = self.volunteers.get(whose(*node) as usize)?;
            holder.holds().contains(nonce).then_some(holder.kind)
        });
        let kinds: Vec<Kind> = holders.collect();
        let mut known = self.shared_answers.knowledge(job, task, &kinds, u8::MAX);
        known.is_watched |= is_right;
        known
    }

    fn knowledge_of_open_task(&self, job: JobId, task: u32) -> Knowledge {
        let view = self.scheduler.task_view(job, task);
        let seats = view.iter().flat_map(|view| &view.seats);
        let has_votes = seats.clone().any(|seat| seat.voted);
        let holders = seats.filter_map(|seat| self.volunteers.get(who(&seat.node_key) as usize));
        let kinds: Vec<Kind> = holders.map(|holder| holder.kind).collect();
        let needed = view.map_or(u8::MAX, |view| majority(view.chosen));
        let mut known = self.shared_answers.knowledge(job, task, &kinds, needed);
        // A vote that was struck needs no backing.
        known.heard = known.heard.filter(|_| has_votes);
        known
    }

    fn changes_key(&mut self, node: NodeId) -> Result<()> {
        let number = self.volunteers.len();
        let before = self.on(node).context("the liar has left")?;
        let after = before.with_new_key(u32::try_from(number)?);
        self.volunteers.push(after);
        self.closes(node)?;
        self.comes(number)
    }
}
