//! What is left after a deletion: things that need the same bytes, and results of a source.

use super::DeletionRecord;
use crate::store::names::named;
use crate::store::{Result, Store};
use server::query::{Columns as _, sql};
use shared::api::deletions::{Holder, Target};
use shared::guest::files::FileList;
use shared::ids::{Digest, JobId, to_hex};
use shared::job::read_job;
use std::collections::{BTreeMap, BTreeSet};

/// Each finds holders of the kept blobs of the deletion `$1`: those of the key `$2`, or all if `$3`
/// is 1.
macro_rules! holders {
    ($name:literal, $from:literal, $owner:literal, $condition:literal) => {
        concat!(
            "SELECT DISTINCT ",
            $name,
            " AS name FROM deleted_blobs x ",
            $from,
            " WHERE x.deletion = $1 AND x.kept = 1 AND (",
            $owner,
            " = $2 OR $3 = 1) AND ",
            $condition,
            " LIMIT 100"
        )
    };
}

/// A way in which something needs a blob.
struct Usage {
    kind: &'static str,
    /// Whether an id names the holder.
    has_id: bool,
    role: Role,
    sql: &'static str,
}

/// What a blob is to its holder.
#[derive(Clone, Copy)]
enum Role {
    /// The holder's data as a whole.
    Contents,
    Named(&'static str),
    /// The common file or one of the files of a job.
    JobFile,
}

const COMMON_FILE: &str = "function or common file";

macro_rules! jobs_with_blob {
    ($condition:literal) => {
        holders!(
            "j.id",
            "JOIN job_blobs b ON b.sha256 = x.sha256 JOIN jobs j ON j.num = b.job",
            "j.submitter_key",
            $condition
        )
    };
}

/// Files come last: many jobs share a function, and they must not push the others off the list.
const USAGES: [Usage; 8] = [
    Usage {
        kind: "job",
        has_id: true,
        role: Role::Named("input"),
        sql: named!(jobs_with_blob!(
            "b.role IN ({BlobRole::Input}, {BlobRole::Leaves}, {BlobRole::OfSource})"
        )),
    },
    Usage {
        kind: "job",
        has_id: true,
        role: Role::Named("output"),
        sql: named!(jobs_with_blob!("b.role = {BlobRole::Output}")),
    },
    Usage {
        kind: "job",
        has_id: true,
        role: Role::Named("output"),
        sql: holders!(
            "j.id",
            "JOIN decisions d ON d.output_sha256 = x.sha256 JOIN jobs j ON j.num = d.job",
            "j.submitter_key",
            "d.output IS NOT NULL"
        ),
    },
    Usage {
        kind: "source",
        has_id: false,
        role: Role::Contents,
        sql: holders!(
            "s.name",
            "JOIN source_chunks c ON c.sha256 = x.sha256 JOIN sources s ON s.num = c.source",
            "s.owner_key",
            "1 = 1"
        ),
    },
    Usage {
        kind: "program",
        has_id: false,
        role: Role::Contents,
        sql: holders!(
            "p.name || '@' || p.version",
            "JOIN programs p ON p.original_sha256 = x.sha256",
            "p.publisher_key",
            "1 = 1"
        ),
    },
    Usage {
        kind: "upload",
        has_id: true,
        role: Role::Contents,
        sql: named!(holders!(
            "o.owner",
            "JOIN blob_owners o ON o.sha256 = x.sha256",
            "o.owner",
            "o.referenced = {Reference::None}"
        )),
    },
    Usage {
        kind: "standing job",
        has_id: true,
        role: Role::Named("function or other file"),
        sql: holders!(
            "o.id",
            "JOIN order_blobs k ON k.sha256 = x.sha256 JOIN orders o ON o.num = k.order_num",
            "o.submitter_key",
            "o.state <> 'ended'"
        ),
    },
    Usage {
        kind: "job",
        has_id: true,
        role: Role::JobFile,
        sql: named!(jobs_with_blob!("b.role = {BlobRole::Common}")),
    },
];
const KEPT_OF_JOB: &str = named!(
    "SELECT x.sha256 FROM deleted_blobs x JOIN job_blobs b ON b.sha256 = x.sha256 \
     WHERE x.deletion = $1 AND x.kept = 1 AND b.job = $2 AND b.role = {BlobRole::Common}"
);
const RESULTS: &str = "SELECT j.id FROM sources s JOIN jobs j ON j.source_num = s.num \
     WHERE (s.name = $1 OR s.owner_key = $2) AND j.blobs_deleted = 0 AND j.accepted + j.failed > 0 \
     ORDER BY j.num LIMIT 100";
const MAX_HOLDERS: usize = 100;
/// Files of one job that are named. The others are counted.
const MAX_NAMED_FILES: usize = 10;

impl Store {
    /// What needs blobs of a deletion. Without `of_all`, only what belongs to its owner: the others
    /// would tell that somebody else has the same bytes.
    pub async fn deletion_holders(
        &self,
        deletion: &DeletionRecord,
        of_all: bool,
    ) -> Result<Vec<Holder>> {
        let mut holders: Vec<Holder> = Vec::new();
        let mut files_by_list = BTreeMap::new();
        for usage in USAGES {
            let query = sql!(usage.sql, deletion.num, deletion.owner, of_all);
            for row in query.fetch_all(&self.reader).await? {
                let name = if usage.has_id {
                    to_hex(&row.bytes("name")?)
                } else {
                    row.string("name")?
                };
                let used_as = match usage.role {
                    Role::Contents => Vec::new(),
                    Role::Named(role) => vec![role.to_owned()],
                    Role::JobFile => {
                        let job = row.id("name")?;
                        self.kept_files(deletion, job, &mut files_by_list).await?
                    }
                };
                let kind = usage.kind.to_owned();
                let mut known = holders.iter_mut();
                if let Some(known) = known.find(|one| one.kind == kind && one.name == name) {
                    known.used_as.extend(used_as);
                    known.used_as.dedup();
                } else if holders.len() < MAX_HOLDERS {
                    holders.push(Holder {
                        kind,
                        name,
                        used_as,
                    });
                }
            }
        }
        Ok(holders)
    }

    /// Names the files of a job that have kept blobs of the deletion. `by_list` caches the answers.
    async fn kept_files(
        &self,
        deletion: &DeletionRecord,
        id: JobId,
        by_list: &mut BTreeMap<Digest, Vec<String>>,
    ) -> Result<Vec<String>> {
        let Some(record) = self.job_get(id).await? else {
            return Ok(Vec::new());
        };
        let Some(job) = read_job(&record.job.signed).ok().filter(|job| job.files) else {
            return Ok(vec![COMMON_FILE.to_owned()]);
        };
        if let Some(names) = by_list.get(&job.common_sha256) {
            return Ok(names.clone());
        }
        let rows = sql!(KEPT_OF_JOB, deletion.num, record.num);
        let rows = rows.fetch_all(&self.reader).await?;
        let kept = rows.iter().map(|row| row.digest("sha256"));
        let kept: BTreeSet<Digest> = kept.collect::<Result<_>>()?;
        // The report must not fail while the blob store is unavailable.
        let list = self.file_list(job.common_sha256).await.ok().flatten();
        let names = list.map(|list| files_in(&list, &kept));
        let names = names.filter(|names| !names.is_empty());
        let names = names.unwrap_or_else(|| vec!["files".to_owned()]);
        by_list.insert(job.common_sha256, names.clone());
        Ok(names)
    }

    /// Jobs on the ledger that have results of the sources of a target.
    pub async fn deletion_results(&self, target: &Target) -> Result<Vec<JobId>> {
        let (name, owner) = match target {
            Target::Job(_) => return Ok(Vec::new()),
            Target::Source(name) => (name.as_str(), &[][..]),
            Target::Key(key) => ("", &key.0[..]),
        };
        let rows = sql!(RESULTS, name, owner).fetch_all(&self.reader).await?;
        rows.iter().map(|row| row.id("id")).collect()
    }
}

/// Names the files that have bytes in these chunks.
fn files_in(list: &FileList, chunks: &BTreeSet<Digest>) -> Vec<String> {
    let (mut ranges, mut end) = (Vec::new(), 0);
    for chunk in list.chunks() {
        let start = end;
        end += u64::from(chunk.len);
        if chunks.contains(&Digest(chunk.sha256)) {
            ranges.push(start..end);
        }
    }
    let (mut names, mut end) = (Vec::new(), 0);
    for file in list.files().iter().filter(|file| file.len > 0) {
        let start = end;
        end += file.len;
        let first = ranges.get(ranges.partition_point(|range| range.end <= start));
        if first.is_some_and(|range| range.start < end) {
            names.push(match file.path.as_str() {
                "common" => COMMON_FILE.to_owned(),
                path => format!("file {path}"),
            });
        }
    }
    if names.len() > MAX_NAMED_FILES {
        let more = names.split_off(MAX_NAMED_FILES).len();
        names.push(format!("and {more} more"));
    }
    names
}
