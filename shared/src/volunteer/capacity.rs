//! Capacity of a volunteer: which tasks it takes, and when it tells the coordinator.

use super::protocol::{Assignment, Capacity, MAX_FILE_LISTS, Pause, ProjectChoice, ToCoordinator};
use super::{Effect, Volunteer, WorkMode};
use crate::ids::Digest;

impl Volunteer {
    pub(super) fn set_capacity(&mut self, capacity: Capacity) {
        if self.settings.capacity != capacity {
            self.settings.capacity = capacity;
            self.capacity_changed();
        }
    }

    pub(super) fn set_project(&mut self, project: Option<ProjectChoice>) {
        if self.project != project {
            self.project = project;
            self.capacity_changed();
        }
    }

    pub(super) fn set_file_lists(&mut self, mut lists: Vec<Digest>) {
        lists.truncate(MAX_FILE_LISTS);
        // Their order changes with each task, which needs no message.
        lists.sort_unstable();
        if self.file_lists != lists {
            self.file_lists = lists;
            self.capacity_changed();
        }
    }

    pub(super) fn set_on_battery(&mut self, is_on_battery: bool) {
        if std::mem::replace(&mut self.is_on_battery, is_on_battery) != is_on_battery {
            self.capacity_changed();
        }
    }

    pub(super) fn capacity_changed(&mut self) {
        if let Some(joined) = self.link.joined() {
            joined.knows_capacity = false;
        }
    }

    /// Whether the limits of a task are within what the node offers. Only the shell learns the
    /// sizes of module and files.
    pub(super) fn can_run(&self, assignment: &Assignment) -> bool {
        assignment.limits.memory_pages <= self.settings.capabilities.memory_pages
            && assignment.limits.wall_ms <= self.settings.capacity.wall_ms
    }

    /// Sends the capacity if the coordinator does not know it yet.
    pub(super) fn send_capacity(&mut self) {
        if let Some(joined) = self.link.joined()
            && !joined.knows_capacity
        {
            joined.knows_capacity = true;
            let project = ToCoordinator::Project(self.project.clone());
            self.effects.push(Effect::Send(project));
            let pause = match (self.mode, self.is_on_battery) {
                (WorkMode::Active, _) => None,
                (_, true) => Some(Pause::Battery),
                (_, false) => Some(Pause::Other),
            };
            self.effects.push(Effect::Send(ToCoordinator::Capacity {
                capacity: Capacity {
                    pause,
                    ..self.settings.capacity
                },
                file_lists: self.file_lists.clone(),
            }));
        }
    }
}
