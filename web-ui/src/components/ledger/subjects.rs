//! What blocks are about: the jobs, programs and data that their entries name.

use super::titles::JobTitles;
use crate::components::short::short;
use crate::ledger::read_block;
use crate::submitter::use_submitter;
use crate::texts::Texts;
use page_protocol::ledger::{Head, ListedBlock, RawEntry};
use shared::ids::{JobId, NodeKey};
use shared::ledger::entry::statement::Statement;
use std::cell::Cell;
use std::collections::BTreeMap;
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// No more blocks are read for one page once they have so many entries. They would cost much
/// traffic.
const MAX_ENTRIES: u32 = 2_000;

/// The entries of verified blocks, by height.
pub(super) type Blocks = BTreeMap<u64, Rc<[Statement]>>;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Subject {
    Job(JobId),
    /// A program with its version.
    Program(String),
    /// The name of published data.
    Data(String),
    /// A private sum, with the name of its study or the beginning of its question's id.
    Sum(String),
    Volunteer(NodeKey),
    /// The rules for who must sign the ledger, with their version.
    Policy(u32),
    /// Results that no longer count.
    Void,
    StandingJob,
    Evidence,
}

impl Subject {
    /// `None` for the header of a block.
    fn of(statement: &Statement) -> Option<Self> {
        Some(match statement {
            Statement::Job(id, _) => Self::Job(*id),
            Statement::Cert(cert) => Self::Job(cert.job_id),
            Statement::Fail(fail) => Self::Job(fail.job_id),
            Statement::Done(done) => Self::Job(done.job_id),
            Statement::Reuse(reuse) => Self::Job(reuse.job_id),
            Statement::Prog(prog) => Self::Program(format!("{} {}", prog.name, prog.version)),
            Statement::Withdraw(withdraw) => {
                Self::Program(format!("{} {}", withdraw.name, withdraw.version))
            }
            Statement::Source(_, source) => Self::Data(source.name.clone()),
            Statement::Grant(grant) => Self::Data(grant.name.clone()),
            Statement::Study(study) => Self::Sum(study.name.clone()),
            Statement::Question(open) => Self::Sum(short(&open.id().to_string())),
            Statement::Total(total) => Self::Sum(short(&total.question_id.to_string())),
            Statement::Ban(ban) => Self::Volunteer(ban.node_key),
            Statement::Policy(policy) => Self::Policy(policy.version),
            Statement::Void(_) => Self::Void,
            Statement::StandingJob(..) => Self::StandingJob,
            Statement::Evidence(_) => Self::Evidence,
            Statement::Header(_) => return None,
        })
    }

    /// The subjects of a block, each once, in the order of its entries.
    pub(super) fn all(statements: &[Statement]) -> Vec<Self> {
        let mut subjects = Vec::new();
        for subject in statements.iter().filter_map(Self::of) {
            if !subjects.contains(&subject) {
                subjects.push(subject);
            }
        }
        subjects
    }

    pub(super) fn words(&self, texts: &Texts, titles: &JobTitles) -> String {
        let (kind, name) = match self {
            Self::Job(id) => (texts.say("entry-job"), titles.name(*id)),
            Self::Program(name) => (texts.say("entry-prog"), name.clone()),
            Self::Data(name) => (texts.say("entry-source"), name.clone()),
            Self::Sum(name) => (texts.say("entry-sum"), name.clone()),
            Self::Volunteer(key) => (texts.say("entry-node"), short(&key.to_string())),
            Self::Policy(version) => (texts.say("entry-policy"), version.to_string()),
            Self::Void => return texts.say("entry-void"),
            Self::StandingJob => return texts.say("entry-order"),
            Self::Evidence => return texts.say("entry-evid"),
        };
        format!("{kind} {name}")
    }
}

/// The entries of the newest of these blocks. Blocks are verified with all of their entries, one after the
/// other, so they appear one by one.
#[hook]
pub(super) fn use_blocks(head: &Rc<Head>, blocks: &[ListedBlock]) -> Blocks {
    let submitter = use_submitter();
    let subjects = use_state(Blocks::new);
    let mut room = MAX_ENTRIES;
    let readable = blocks
        .iter()
        .filter(|block| block.checked == Some(Ok(())))
        .take_while(|block| {
            let has_room = room > 0;
            room = room.saturating_sub(block.view.count);
            has_room
        });
    let heights: Vec<u64> = readable.map(|block| block.view.height).collect();
    let (head, setter, before) = (Rc::clone(head), subjects.setter(), (*subjects).clone());
    use_effect_with(heights, move |heights| {
        let is_shown = Rc::new(Cell::new(true));
        let (heights, shown) = (heights.clone(), Rc::clone(&is_shown));
        spawn_local(async move {
            let mut known = before;
            known.retain(|height, _| heights.contains(height));
            setter.set(known.clone());
            for height in heights {
                if known.contains_key(&height) {
                    continue;
                }
                let block = read_block(&submitter, &head, height).await;
                // Tried again with the next block. The page of the block says what is wrong.
                let entries = block.ok().and_then(|block| block.entries);
                let Some(entries) = entries.filter(|_| shown.get()) else {
                    return;
                };
                let read = |entry: &RawEntry| Statement::read(head.chain(), &entry.0);
                known.insert(height, entries.iter().filter_map(read).collect());
                setter.set(known.clone());
            }
        });
        move || is_shown.set(false)
    });
    (*subjects).clone()
}

#[cfg(test)]
mod tests {
    use super::*;
    use shared::crypto::codec::Canonical as _;
    use shared::ledger::fixture::{cert, chain, fail, id_of, job, policy};

    #[test]
    fn a_block_names_each_job_once_and_in_the_order_of_its_entries() {
        let entries = [
            cert(&job(), 0, &[0, 0, 1]).encode(chain()),
            policy(1).encode(chain()),
            fail(&job(), 1).encode(chain()),
        ];
        let subjects =
            Subject::all(&entries.map(|entry| Statement::read(chain(), &entry).unwrap()));
        assert_eq!(subjects, [Subject::Job(id_of(&job())), Subject::Policy(1)]);
    }
}
