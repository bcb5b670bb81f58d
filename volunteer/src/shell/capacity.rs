//! Tells the state machine what the cache holds, and what the download limit still allows.

use super::Shell;
use shared::volunteer::protocol::Capacity;
use shared::volunteer::{Event, Intake};

impl Shell {
    /// Called after every event. The coordinator's pings are enough to notice a new day.
    pub(super) fn update_capacity(&mut self) {
        let files = &self.parts.input_cache.files;
        let left = self.parts.fetcher.limit.left();
        // Each change is a message, so only the four highest bits count.
        let step = 1_u64 << left.max(1).ilog2().saturating_sub(3);
        self.inbox.push_back(Event::Capacity(Capacity {
            files_bytes: files.max_bytes.min(left / step * step),
            ..self.parts.capacity
        }));
        self.inbox.push_back(Event::FileLists(files.held_lists()));
        match (self.is_paused, left) {
            (false, 0) => {
                let paused = "today's download limit (--max-download) is reached. New tasks start \
                              after midnight UTC";
                self.parts.console.warn(paused);
                self.inbox.push_back(Event::Take(Intake::Finish));
            }
            (true, 1..) => self.inbox.push_back(Event::Take(Intake::Open)),
            _ => {}
        }
        self.is_paused = left == 0;
    }
}
