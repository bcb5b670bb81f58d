//! Chains of sources and standing jobs: `GET sources/{name}/chain`, and their order as a picture.

use super::behind::Behind;
use super::standing_jobs::StandingJobView;
use crate::ids::{JobId, SubmitterKey, UnixMs};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Maximum number of sources in one picture.
pub const MAX_CHAIN_SOURCES: usize = 100;

/// The standing jobs around a source: all from which its data comes, and all that read what comes
/// from it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ChainView {
    /// The sources, by name.
    pub sources: Vec<ChainSource>,
    /// The standing jobs between them. Of those that have ended, only the one that published the
    /// newest version of a source.
    #[serde(rename = "orders")]
    pub standing_jobs: Vec<StandingJobView>,
    /// Whether the chain has more than 100 sources, so that some are missing.
    #[serde(default)]
    pub cut: bool,
}

/// A source in a chain, by its newest version.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ChainSource {
    /// Name of the source.
    pub name: String,
    /// Key of its owner.
    pub owner_key: SubmitterKey,
    /// Number of the newest version.
    pub version: u64,
    /// Number of its chunks. 0 means that the source was taken down.
    pub chunk_count: u32,
    /// Number of its chunks that the version before lacks.
    pub new_chunks: u32,
    /// When it was published.
    pub published_at_ms: UnixMs,
    /// The job whose outputs the chunks are.
    #[serde(default)]
    pub made_by: Option<JobId>,
    /// What that job has read, if it is a run of a standing job.
    #[serde(default)]
    pub made_from: Option<ChainInput>,
    /// The nearest step that is not up to date: this one, or one from which its data comes.
    #[serde(default)]
    pub behind: Option<Behind>,
}

/// The version that a run has read.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ChainInput {
    /// Name of the source.
    pub name: String,
    /// Number of the version that was read.
    pub version: u64,
    /// Number of the newest version of that source.
    pub newest_version: u64,
}

/// One line of the picture. What belongs to a line stands below it, one step further in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ChainRow<'a> {
    /// Number of steps from the left.
    pub depth: usize,
    pub item: ChainItem<'a>,
    /// Whether it stands further up, with everything that belongs to it.
    pub is_repeated: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChainItem<'a> {
    Source(&'a ChainSource),
    /// A standing job. It stands below the source that it reads, and above the one that gets its
    /// outputs.
    StandingJob(&'a StandingJobView),
}

impl ChainView {
    /// The picture: first the sources that no standing job makes, each with what comes from it.
    pub fn rows(&self) -> Vec<ChainRow<'_>> {
        let made: BTreeSet<&str> = self.standing_jobs.iter().filter_map(published).collect();
        let is_first = |source: &&ChainSource| !made.contains(source.name.as_str());
        let mut drawing = Drawing {
            chain: self,
            rows: Vec::new(),
            drawn: BTreeSet::new(),
        };
        // In a circle, every source is made by a standing job.
        for source in self.sources.iter().filter(is_first).chain(&self.sources) {
            if !drawing.drawn.contains(source.name.as_str()) {
                drawing.source(source, 0);
            }
        }
        drawing.rows
    }
}

fn published(standing: &StandingJobView) -> Option<&str> {
    standing.publishes.as_deref()
}

struct Drawing<'a> {
    chain: &'a ChainView,
    rows: Vec<ChainRow<'a>>,
    drawn: BTreeSet<&'a str>,
}

impl<'a> Drawing<'a> {
    fn source(&mut self, source: &'a ChainSource, depth: usize) {
        let is_repeated = !self.drawn.insert(&source.name);
        self.rows.push(ChainRow {
            depth,
            item: ChainItem::Source(source),
            is_repeated,
        });
        if is_repeated {
            return;
        }
        let chain = self.chain;
        for standing in chain
            .standing_jobs
            .iter()
            .filter(|one| one.reads == source.name)
        {
            self.rows.push(ChainRow {
                depth: depth.saturating_add(1),
                item: ChainItem::StandingJob(standing),
                is_repeated: false,
            });
            let mut sources = chain.sources.iter();
            if let Some(next) = sources.find(|next| Some(next.name.as_str()) == published(standing))
            {
                self.source(next, depth.saturating_add(2));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::jobs::Priority;
    use crate::api::standing_jobs::StandingJobState;
    use crate::ids::StandingJobId;

    fn source(name: &str) -> ChainSource {
        ChainSource {
            name: name.to_owned(),
            owner_key: SubmitterKey([1; 32]),
            version: 1,
            chunk_count: 1,
            new_chunks: 1,
            published_at_ms: UnixMs(1),
            made_by: None,
            made_from: None,
            behind: None,
        }
    }

    fn standing_job(reads: &str, publishes: Option<&str>) -> StandingJobView {
        StandingJobView {
            standing_id: StandingJobId([1; 32]),
            submitter_key: SubmitterKey([1; 32]),
            program: "count@1.0.0".to_owned(),
            reads: reads.to_owned(),
            publishes: publishes.map(str::to_owned),
            state: StandingJobState::Waiting,
            problem: None,
            end: None,
            runs: 0,
            most_runs: 9,
            until_ms: UnixMs(9),
            created_at_ms: UnixMs(1),
            priority: Priority::Normal,
            newest_runs: Vec::new(),
            standing: Vec::new(),
            refuses_wrong_input: false,
        }
    }

    /// The picture with two spaces for each step.
    fn text(sources: &str, standing_jobs: &[(&str, Option<&str>)]) -> String {
        let chain = ChainView {
            sources: sources.split(' ').map(source).collect(),
            standing_jobs: standing_jobs
                .iter()
                .map(|(from, to)| standing_job(from, *to))
                .collect(),
            cut: false,
        };
        let rows = chain.rows();
        let lines = rows.iter().map(|row| {
            let name = match row.item {
                ChainItem::Source(source) => source.name.clone(),
                ChainItem::StandingJob(standing) => format!("job on {}", standing.reads),
            };
            let again = if row.is_repeated { " again" } else { "" };
            format!("{}{name}{again}\n", "  ".repeat(row.depth))
        });
        lines.collect()
    }

    #[test]
    fn a_chain_begins_with_the_data_that_nobody_makes() {
        let picture = text(
            "counts logs totals",
            &[
                ("counts", Some("totals")),
                ("logs", Some("counts")),
                ("totals", None),
            ],
        );
        assert_eq!(
            picture,
            "logs\n  job on logs\n    counts\n      job on counts\n        totals\n          job on totals\n"
        );
    }

    #[test]
    fn data_from_two_places_has_its_own_branch_once() {
        let picture = text(
            "a b both",
            &[("a", Some("both")), ("b", Some("both")), ("both", None)],
        );
        assert_eq!(
            picture,
            "a\n  job on a\n    both\n      job on both\nb\n  job on b\n    both again\n"
        );
    }

    #[test]
    fn a_circle_ends() {
        let picture = text("a b", &[("a", Some("b")), ("b", Some("a"))]);
        assert_eq!(
            picture,
            "a\n  job on a\n    b\n      job on b\n        a again\n"
        );
    }
}
