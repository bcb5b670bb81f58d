//! What the store has of a job's tasks, from one scheduler to the next.

use super::world::{JOB, World};
use crate::{Event, SavedTask, SchedulerConfig};
use std::collections::BTreeMap;

#[derive(Default)]
pub(super) struct SavedRows {
    pub(super) rows: BTreeMap<u32, String>,
    restarts: u8,
}

impl SavedRows {
    pub(super) fn save(&mut self, world: &mut World) {
        for (_, number, task) in world.scheduler.take_unsaved() {
            match task {
                Some(task) => self
                    .rows
                    .insert(number, serde_json::to_string(&task).unwrap()),
                None => self.rows.remove(&number),
            };
        }
    }

    /// Replaces the scheduler after an outage. The new one has the saved tasks, but not their job.
    /// `join` connects the nodes.
    pub(super) fn restart(
        &mut self,
        world: &mut World,
        config: &SchedulerConfig,
        outage_ms: u64,
        join: impl FnOnce(&mut World),
    ) {
        self.save(world);
        self.restarts += 1;

        let mut next = World::seeded(config.clone(), [100 + self.restarts; 32]);
        next.now = world.now.plus(outage_ms);
        next.running = std::mem::take(&mut world.running);
        join(&mut next);

        let read = |row: &String| serde_json::from_str::<SavedTask>(row).unwrap();
        let tasks = self.rows.values().map(read).collect();
        next.tell(Event::TasksSaved { job: JOB, tasks });
        *world = next;
    }
}
