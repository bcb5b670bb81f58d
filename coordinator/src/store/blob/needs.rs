//! Who still needs a blob. Garbage collection and deletions on request both ask here, so a new
//! table that refers to blobs needs only one more condition.

/// Whether nothing refers to the row of `blobs`. The two arguments narrow down which uses by jobs
/// (`u`) and which chunks of sources (`c`) count.
macro_rules! is_unneeded {
    () => {
        is_unneeded!("", "")
    };
    ($of_jobs:literal, $of_sources:literal) => {
        concat!(
            "NOT EXISTS (SELECT 1 FROM blob_owners o WHERE o.sha256 = blobs.sha256) \
             AND NOT EXISTS (SELECT 1 FROM job_blobs u WHERE u.sha256 = blobs.sha256",
            $of_jobs,
            ") AND NOT EXISTS (SELECT 1 FROM source_chunks c WHERE c.sha256 = blobs.sha256",
            $of_sources,
            ") AND NOT EXISTS (SELECT 1 FROM source_versions v WHERE v.leaves_sha256 = blobs.sha256) \
             AND NOT EXISTS (SELECT 1 FROM programs p WHERE p.original_sha256 = blobs.sha256) \
             AND NOT EXISTS (SELECT 1 FROM programs p WHERE p.module_sha256 = blobs.sha256) \
             AND NOT EXISTS (SELECT 1 FROM programs p WHERE p.manifest_sha256 = blobs.sha256)"
        )
    };
}
pub(in crate::store) use is_unneeded;
