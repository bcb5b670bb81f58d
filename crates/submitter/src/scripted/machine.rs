//! A reader's machine that runs nothing, and whose clock the test sets.

use crate::error::ClientError;
use crate::reader::{Disproof, DisproofChanges, Machine, Run, RunMode};
use shared::ids::Digest;
use shared::job::Limits;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::time::Duration;

/// Clones share the storage and the clock.
#[derive(Debug, Clone, Default)]
pub(crate) struct TestMachine {
    pub(crate) stored: Rc<RefCell<Vec<Disproof>>>,
    pub(crate) clock: Rc<Cell<Duration>>,
}

impl Machine for TestMachine {
    type Error = ();

    async fn run(&self, _: u32, _: Limits, _: RunMode, _: bool) -> Result<Option<Run>, ()> {
        Err(())
    }

    fn cores(&self) -> usize {
        1
    }

    fn elapsed(&self) -> Duration {
        self.clock.get()
    }

    async fn wait(&self, _: Duration) {}

    fn secret(&self) -> Result<[u8; 32], ClientError> {
        Ok([0; 32])
    }

    async fn load_disproofs(&self, _: Digest) -> Result<Vec<Disproof>, ClientError> {
        Ok(self.stored.borrow().clone())
    }

    async fn save_disproofs(
        &self,
        _: Digest,
        changes: &DisproofChanges,
    ) -> Result<(), ClientError> {
        let mut stored = self.stored.borrow_mut();
        stored.retain(|disproof| !changes.removed.contains(disproof));
        stored.extend(&changes.added);
        Ok(())
    }
}
