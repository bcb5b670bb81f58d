//! What an operator needs, with real processes: blob stores, followers, quotas, deletion and checks.

mod blobs;
mod chaos;
mod copies;
mod deletion;
mod followers;
mod lost_data;
mod migration;
mod nginx;
mod quotas;
mod running;
mod s3;
mod stolen;

use shared::ids::Digest;
use tests::cluster::{Cluster, get_with};
use tests::command_line::{Ran, words};

/// Splits `input.txt` into chunks that are too large for the database.
const LARGE: &str = "lines:100KiB";

/// Runs a deletion until it is done, and returns its report. On a busy machine a server may have to
/// wait at first.
pub(crate) fn deleted(cluster: &Cluster, delete: impl Fn() -> Ran) -> serde_json::Value {
    let ended = cluster.until("it is deleted", |_| {
        Some(delete()).filter(|ran| ran.code != 6)
    });
    ended.ended(0).json()
}

/// Asks for a blob with the admin's token.
fn download(cluster: &Cluster, blob: &[u8]) -> (u16, Vec<u8>) {
    download_with(cluster, cluster.address(), blob, &[])
}

/// Like [`download`], from any coordinator, with more lines in the header.
fn download_with(
    cluster: &Cluster,
    from: std::net::SocketAddr,
    blob: &[u8],
    more: &[&str],
) -> (u16, Vec<u8>) {
    let token = std::fs::read_to_string(cluster.coordinator.directory().join("admin.token"));
    let token = format!("Authorization: Bearer {}", token.unwrap().trim());
    let (host, path) = (
        format!("Host: {from}"),
        format!("/api/v1/blobs/{}", Digest::of(blob)),
    );
    get_with(from, &path, &[&[host.as_str(), &token], more].concat()).expect("an answer")
}

/// Posts a job whose one input is a large blob. Returns the job and the blob.
fn post_one_blob(cluster: &Cluster, bytes: usize) -> (String, Vec<u8>) {
    cluster.text_file(bytes);
    let job = cluster.submit(&words(
        "--program wordcount --input input.txt --split lines:2MiB",
    ));
    let blob = std::fs::read(cluster.user.home().join("input.txt"));
    (job, blob.unwrap())
}
