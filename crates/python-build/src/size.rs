//! Refuses packages that exceed the limits of a program or of a job's files, and names the largest.

use super::bytecode::FileStream;
use anyhow::{Result, bail};
use flate2::Compression;
use flate2::read::DeflateEncoder;
use linker::Linked;
use shared::guest::files::MAX_FILES;
use shared::guest::module_check::{MAX_FUNCTIONS, MAX_MODULE_BYTES};
use shared::text::plain::plain;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::io;
use terminal::failure::usage;
use terminal::progress;

const PACKAGES_NAMED: usize = 5;

/// An amount for each package.
pub(super) type Shares = BTreeMap<String, u64>;

/// Checks a program to which the `pending` files have yet to be added. `unpacked` has the bytes of
/// each package.
pub(super) fn check_program(
    linked: &Linked,
    pending: &[&FileStream],
    unpacked: &Shares,
) -> Result<()> {
    let (mut bytes, limit) = (linked.module.len() as u64, MAX_MODULE_BYTES as u64);
    // Compressing takes seconds, so it is skipped if the files fit without it.
    if bytes <= limit && bytes + pending.iter().copied().map(bytes_of).sum::<u64>() > limit {
        // A low estimate: compressed bytecode is larger than its compressed source.
        for (_, content) in pending.iter().flat_map(|files| files.files()) {
            let mut compressed = DeflateEncoder::new(&*content, Compression::default());
            bytes += io::copy(&mut compressed, &mut io::sink())?;
        }
    }
    let excess = if bytes > limit {
        let (bytes, limit) = (progress::size(bytes), progress::size(limit));
        format!("at least {bytes}, and the limit is {limit}")
    } else if linked.functions > MAX_FUNCTIONS {
        let functions = linked.functions;
        format!("{functions} functions, and the limit is {MAX_FUNCTIONS}")
    } else {
        return Ok(());
    };
    bail!(
        "the packages are too large for one program: it would have {excess}. The largest are {}. \
         Leave one out, or split the work into jobs that need fewer packages",
        largest(unpacked, progress::size)
    )
}

/// Checks the pure packages that become files of a job.
pub(super) fn check_job_files(files: &FileStream) -> Result<()> {
    let mut counts = Shares::new();
    for (path, _) in files.files() {
        let top = path.split('/').next().unwrap_or_default();
        *counts.entry(top.to_owned()).or_default() += 1;
    }
    let count: u64 = counts.values().sum();
    if count > MAX_FILES as u64 {
        return Err(usage(format!(
            "the packages have {count} files, and a job can have {MAX_FILES}. The largest are {}. \
             Leave out those that the function does not need",
            largest(&counts, |count| count.to_string())
        )));
    }
    Ok(())
}

pub(super) fn bytes_of(files: &FileStream) -> u64 {
    files.files().map(|(_, content)| content.len() as u64).sum()
}

fn largest(shares: &Shares, in_words: fn(u64) -> String) -> String {
    let mut shares = Vec::from_iter(shares);
    shares.sort_by_key(|(_, amount)| Reverse(**amount));
    let named = shares.into_iter().take(PACKAGES_NAMED);
    let named = named.map(|(name, amount)| format!("{name} ({})", in_words(*amount)));
    plain(&named.collect::<Vec<_>>().join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_program_is_refused_only_if_it_cannot_fit_with_its_files_compressed() {
        let mut files = FileStream::default();
        files.push("a.py", &[b'a'; 1000]);
        let shares = Shares::from([("numpy".into(), 1), ("pyarrow".into(), 2)]);
        let check = |spare_bytes: usize, functions| {
            let linked = Linked {
                module: vec![0; MAX_MODULE_BYTES - spare_bytes],
                functions,
                missing: Vec::new(),
            };
            check_program(&linked, &[&files], &shares).map_err(|error| error.to_string())
        };
        check(100, MAX_FUNCTIONS).unwrap();
        assert!(check(1, 0).unwrap_err().contains("largest are pyarrow ("));
        let refused = check(100, MAX_FUNCTIONS + 1).unwrap_err();
        assert!(refused.contains("100001 functions"), "{refused}");
    }

    #[test]
    fn the_package_with_too_many_files_for_a_job_is_named() {
        let mut files = FileStream::from(b"0 many/a\n".repeat(MAX_FILES));
        check_job_files(&files).unwrap();
        files.push("few/a", b"");
        let refused = check_job_files(&files).unwrap_err().to_string();
        assert!(refused.contains("many (20000), few (1)"), "{refused}");
    }
}
