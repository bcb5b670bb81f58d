//! Limit of open files: each connection needs one. Windows has no such limit.

#[cfg(unix)]
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// Files that are not client connections: databases, logs, programs, connections to others.
const RESERVED: u64 = 256;
/// Largest limit that macOS accepts when the hard limit is "unlimited" (`OPEN_MAX`, getrlimit(2)
/// there).
#[cfg(unix)]
const OPEN_MAX: u64 = 10_240;

/// Raises the soft limit to the hard one. systemd and many shells leave it at 1,024.
#[cfg(unix)]
pub fn raise() {
    let limit = getrlimit(Resource::Nofile);
    for wanted in [limit.maximum, Some(OPEN_MAX)] {
        let raised = Rlimit {
            current: wanted,
            maximum: limit.maximum,
        };
        let is_more = limit
            .current
            .is_some_and(|now| wanted.is_none_or(|wanted| wanted > now));
        if is_more && setrlimit(Resource::Nofile, raised).is_ok() {
            return;
        }
    }
}

#[cfg(windows)]
pub const fn raise() {}

/// Number of connections that fit into the limit.
pub fn connections() -> usize {
    #[cfg(unix)]
    return connections_within(getrlimit(Resource::Nofile).current);
    #[cfg(windows)]
    connections_within(None)
}

fn connections_within(files: Option<u64>) -> usize {
    // With a very low limit, half of the files are for connections.
    let room = files.map(|files| files.saturating_sub(RESERVED).max(files / 2));
    room.map_or(usize::MAX, |room| {
        usize::try_from(room).unwrap_or(usize::MAX)
    })
}

/// Warns if the limit leaves fewer connections than `max_nodes`.
pub fn warn_unless_fits(max_nodes: usize) {
    let room = connections();
    if room < max_nodes {
        tracing::warn!(
            "the system lets this process open files for {room} connections, and --max-nodes is {max_nodes}: raise its limit of open \
             files (`ulimit -Hn`, or LimitNOFILE= in a systemd unit), or lower --max-nodes"
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_soft_limit_is_raised_and_leaves_files_for_the_rest() {
        raise();
        let limit = getrlimit(Resource::Nofile);
        assert!(limit.current == limit.maximum || limit.current >= Some(OPEN_MAX));
        assert_eq!(connections_within(Some(1024)), 768);
        assert_eq!(connections_within(Some(256)), 128);
        assert_eq!(connections_within(None), usize::MAX);
    }
}
