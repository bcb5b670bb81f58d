//! Large sources: nobody who publishes, serves or follows them has their data in memory.

use std::fs::File;
use std::io::{BufReader, BufWriter, Read as _, Write as _};
use std::path::Path;
use tests::cluster::Cluster;

/// Memory that a process may need for the second version beyond that for the first one, bytes. The
/// list of 65,536 chunks has 2.5 MiB and is there several times, also as JSON.
const MOST_MORE: u64 = 96 << 20;

/// Versions of a source, as the numbers of their chunks. The second one has 128 MiB.
struct Versions {
    chunk_bytes: usize,
    first: Vec<usize>,
    second: Vec<usize>,
}

impl Versions {
    fn chunk(&self, number: usize) -> Vec<u8> {
        format!("{number:016x}")
            .repeat(self.chunk_bytes / 16)
            .into_bytes()
    }

    /// Publishes a version. Returns the memory that this took, bytes.
    fn publish(&self, cluster: &Cluster, chunks: &[usize]) -> u64 {
        let file = File::create(cluster.user.home().join("data")).unwrap();
        let mut file = BufWriter::new(file);
        for number in chunks {
            file.write_all(&self.chunk(*number)).unwrap();
        }
        file.flush().unwrap();
        let (url, split) = (cluster.url(), format!("bytes:{}", self.chunk_bytes));
        let publish = ["source", "publish", "large", "--url", &url];
        let input = ["--input", "data", "--split", &split];
        let publish = [publish.as_slice(), &input].concat();
        cluster.user.start(&publish, "publish.log").until_done()
    }

    /// Fails unless the file has exactly these chunks.
    fn compare(&self, file: &Path, chunks: &[usize]) {
        let mut file = BufReader::new(File::open(file).unwrap());
        let mut part = vec![0; self.chunk_bytes];
        for number in chunks {
            file.read_exact(&mut part).unwrap();
            assert!(part == self.chunk(*number), "the copy has other bytes");
        }
        assert_eq!(file.read(&mut part).unwrap(), 0);
    }

    /// Publishes both versions while somebody follows them. Fails if a process needs much more
    /// memory for the second one.
    fn assert_memory_stays(&self) {
        let cluster = Cluster::start(&[]);
        let publisher = self.publish(&cluster, &self.first);
        let url = cluster.url();
        let follow = ["source", "follow", "large", "--into", "copy", "--url", &url];
        let follower = cluster.user.start(&follow, "follow.log");
        let copies = cluster.user.home().join("copy");
        let until_there = |copy: &Path| {
            cluster.until("the follower has the version", |_| {
                copy.exists().then_some(())
            });
        };
        let peaks = |publisher| {
            [
                publisher,
                follower.peak_memory(),
                cluster.coordinator.peak_memory(),
            ]
        };
        until_there(&copies.join("1/data"));
        let small = peaks(publisher);
        let publisher = self.publish(&cluster, &self.second);
        // The follower hears of the version by itself.
        let copy = copies.join("2/data");
        until_there(&copy);
        let large = peaks(publisher);
        let who = ["publisher", "follower", "coordinator"];
        for ((who, small), large) in who.iter().zip(small).zip(large) {
            assert!(
                large < small + MOST_MORE,
                "{who}: {small} and {large} bytes"
            );
        }
        self.compare(&copy, &self.second);
    }
}

#[test]
fn memory_does_not_grow_with_65536_chunks_that_are_published_and_followed() {
    // Many are equal: to upload 65,536 different ones takes minutes.
    let versions = Versions {
        chunk_bytes: 2 << 10,
        first: (0..256).collect(),
        second: (0..65_536).map(|number| number % 256).collect(),
    };
    versions.assert_memory_stays();
}
