//! Volunteers connect, send heartbeats and leave, some of them without notice.

use super::{Happening, Simulation, whole};
use crate::trust::conspiracy::engines;
use crate::trust::kind::Kind;
use crate::trust::volunteer::{SLOTS, Volunteer, whose};
use anyhow::Result;
use coordinator::scheduler::{Event, NodeId, NodeInfo};

/// Time between two heartbeats, ms.
const ALIVE_MS: u64 = 15_000;
/// Time for which a silent connection stays open, ms: two pings without an answer.
const SILENCE_MS: u64 = 40_000;
/// Average length of a visit (measured by another browser network), and of an absence.
const VISIT_MS: f64 = 410_000.0;
/// Spread of the visits: half of them end within 133 s, and one in a hundred lasts longer than an
/// hour.
const VISIT_SPREAD: f64 = 1.5;

impl Simulation {
    pub(super) fn on(&mut self, node: NodeId) -> Option<&mut Volunteer> {
        let volunteer = self.volunteers.get_mut(whose(node) as usize)?;
        volunteer.is_on(node).then_some(volunteer)
    }

    pub(super) fn comes(&mut self, number: usize) -> Result<()> {
        let fit = |volunteer: &&mut Volunteer| !volunteer.is_banned;
        let Some(volunteer) = self.volunteers.get_mut(number).filter(fit) else {
            return Ok(());
        };
        volunteer.comes();
        let node = volunteer.connection();
        if volunteer.kind.is_restless() || volunteer.habits.is_restless {
            // The mean of a lognormal distribution is above its median.
            let middle = VISIT_MS / (VISIT_SPREAD * VISIT_SPREAD / 2.0).exp();
            let visit = whole(self.chance.around(middle, VISIT_SPREAD));
            self.clock.after(visit, Happening::Parts(node));
        }
        self.clock.after(ALIVE_MS, Happening::SaysAlive(node));
        let owners = self.conspiracy.map(|one| one.owners(volunteer));
        let info = NodeInfo {
            id: node,
            key: volunteer.key(),
            owners: owners.unwrap_or_default(),
            network: volunteer.network,
            slots: SLOTS,
            memory_pages: 4096,
            engines: engines(volunteer),
            machine: 0,
            pools: Vec::new(),
            reputation: volunteer.reputation.clone(),
        };
        self.tell(Event::NodeJoined(info))?;
        self.says_free(node)
    }

    pub(super) fn parts(&mut self, node: NodeId) -> Result<()> {
        let Some(volunteer) = self.on(node) else {
            return Ok(());
        };
        let away = if volunteer.kind == Kind::Vanishing {
            volunteer.falls_silent();
            self.clock.after(SILENCE_MS, Happening::Closes(node));
            SILENCE_MS
        } else {
            self.closes(node)?;
            0
        };
        let away = away + whole(self.chance.wait(VISIT_MS));
        let number = whose(node) as usize;
        self.clock.after(away, Happening::Comes(number));
        Ok(())
    }

    pub(super) fn closes(&mut self, node: NodeId) -> Result<()> {
        let Some(volunteer) = self.on(node) else {
            return Ok(());
        };
        volunteer.goes();
        self.tell(Event::NodeLeft { node })
    }

    pub(super) fn says_alive(&mut self, node: NodeId) -> Result<()> {
        let Some(volunteer) = self.on(node).filter(|volunteer| volunteer.is_awake()) else {
            return Ok(());
        };
        let running = volunteer.holds();
        self.clock.after(ALIVE_MS, Happening::SaysAlive(node));
        if running.is_empty() {
            return Ok(());
        }
        self.tell(Event::Alive { node, running })
    }

    pub(super) fn says_free(&mut self, node: NodeId) -> Result<()> {
        let Some(volunteer) = self.on(node).filter(|volunteer| volunteer.is_awake()) else {
            return Ok(());
        };
        let free = volunteer.free();
        self.tell(Event::Slots { node, free })
    }
}
