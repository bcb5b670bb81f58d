//! Needs of jobs and capacities of nodes, and the rule that nobody gets what it cannot take.

use crate::world::World;
use scheduler::{Event, JobPlan, NeededFiles, Needs, NodeId, SeatRef};
use shared::ids::{Digest, JobId};
use shared::volunteer::protocol::Capacity;
use std::collections::BTreeMap;

const MIB: u64 = 1 << 20;
const LISTS: [Digest; 2] = [Digest([1; 32]), Digest([2; 32])];

#[derive(Default)]
pub(crate) struct Capacities {
    /// Whether the run has needs and capacities at all.
    pub(crate) are_used: bool,
    needs: BTreeMap<JobId, Needs>,
    nodes: BTreeMap<NodeId, (Capacity, Vec<Digest>)>,
}

impl Capacities {
    pub(crate) fn is_long(&self, job: JobId) -> bool {
        self.needs
            .get(&job)
            .is_some_and(|needs| needs.wall_ms > 120_000)
    }

    /// The event that adds a job with its needs.
    pub(crate) fn job_added(&self, plan: JobPlan) -> Event {
        match self.needs.get(&plan.id) {
            Some(needs) => Event::JobAddedWithNeeds(plan, *needs),
            None => Event::JobAdded(plan),
        }
    }
}

impl World {
    pub(crate) fn draw_needs(&mut self, plan: &JobPlan) {
        if !self.capacities.are_used {
            return;
        }
        let files = NeededFiles {
            list: self.chance.pick(&LISTS).unwrap(),
            bytes: self.chance.pick(&[0, 50 * MIB]).unwrap(),
        };
        let needs = Needs {
            is_private: false,
            project: None,
            loads_code: false,
            webassembly: false,
            memory_pages: plan.memory_pages,
            module_bytes: self.chance.pick(&[MIB, 16 * MIB, 20 * MIB]).unwrap(),
            files: self.chance.percent(50).then_some(files),
            wall_ms: self.chance.pick(&[10_000, 120_000, 600_000]).unwrap(),
        };
        self.capacities.needs.insert(plan.id, needs);
    }

    /// Usually lets a node say what it takes. One that never does is a released one.
    pub(crate) fn draw_capacity(&mut self, node: NodeId) {
        if !self.capacities.are_used || self.chance.percent(20) {
            return;
        }
        let capacity = Capacity {
            module_bytes: self.chance.pick(&[MIB, 20 * MIB, u64::MAX]).unwrap(),
            files_bytes: self.chance.pick(&[0, 50 * MIB]).unwrap(),
            wall_ms: self.chance.pick(&[60_000, 600_000, u32::MAX]).unwrap(),
            ..Capacity::UNLIMITED
        };
        let lists = LISTS
            .into_iter()
            .filter(|_| self.chance.percent(50))
            .collect();
        self.say_capacity(node, capacity, lists);
    }

    pub(crate) fn say_capacity(
        &mut self,
        node: NodeId,
        capacity: Capacity,
        file_lists: Vec<Digest>,
    ) {
        if self.capacities.are_used {
            self.capacities
                .nodes
                .insert(node, (capacity, file_lists.clone()));
            self.tell(Event::Capacity {
                node,
                capacity,
                file_lists,
            });
        }
    }

    /// Checks an assignment of any kind.
    pub(crate) fn check_capacity(&mut self, node: NodeId, seat: SeatRef) {
        let Some(needs) = self.capacities.needs.get(&seat.job) else {
            return;
        };
        let held = self.reference.running(node).into_iter();
        let long = held.filter(|nonce| {
            *nonce != seat.nonce
                && self
                    .capacities
                    .is_long(self.reference.assignments[nonce].seat.job)
        });
        assert!(
            long.count() < usize::from(self.nodes[&node].slots),
            "a task waits behind long ones"
        );
        let Some((capacity, lists)) = self.capacities.nodes.get(&node) else {
            assert!(needs.files.is_none() && needs.module_bytes <= 16 * MIB);
            assert!(needs.wall_ms <= 120_000);
            self.seen.insert("released node");
            return;
        };
        assert!(needs.module_bytes <= capacity.module_bytes && needs.wall_ms <= capacity.wall_ms);
        if let Some(files) = needs
            .files
            .filter(|files| files.bytes > capacity.files_bytes)
        {
            assert!(lists.contains(&files.list));
            self.seen.insert("files held");
        }
        if self.reference.assignments[&seat.nonce].is_check && self.capacities.is_long(seat.job) {
            self.seen.insert("long check");
        }
    }
}
