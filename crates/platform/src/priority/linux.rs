//! The lowest priority on Linux, where a priority counts only within a scheduling group.
//!
//! The processor is first divided among control groups that have the cpu controller. Outside of
//! these, it is divided among sessions. A process can leave its session (see `session`), but its
//! control group belongs to systemd or to a container runtime.

use std::fs;
use std::path::Path;

/// A control group with at most this weight takes under 5 % from one with the default of 100.
const LOW_WEIGHT: u32 = 5;

/// Gives this process the lowest priority, as far as the system allows. It must have no other
/// thread, because each thread has its own priority.
#[expect(unsafe_code, reason = "the standard library has no such calls")]
pub fn lower() {
    // SAFETY: `sched_param` consists of integers and outlives the call, which only reads it.
    unsafe {
        let parameters: libc::sched_param = std::mem::zeroed();
        // For sandboxes that refuse the idle policy.
        libc::setpriority(libc::PRIO_PROCESS, 0, 19);
        libc::sched_setscheduler(0, libc::SCHED_IDLE, &raw const parameters);
    }
}

/// The control group (version 2) in which this process competes with programs outside it, whatever
/// its priority. `None` if there is none, or if its weight or that of a group above it is low.
pub fn competing_control_group() -> Option<String> {
    let groups = fs::read_to_string("/proc/self/cgroup").ok()?;
    let own = groups.lines().find_map(|line| line.strip_prefix("0::/"))?;
    competing_group_in(Path::new("/sys/fs/cgroup"), Path::new(own))
}

fn competing_group_in(root: &Path, own: &Path) -> Option<String> {
    let number = |group: &Path, name: &str| {
        let text = fs::read_to_string(root.join(group).join(name)).ok()?;
        text.trim().parse::<u32>().ok()
    };
    let is_low = |group: &Path| {
        number(group, "cpu.idle") == Some(1)
            || number(group, "cpu.weight").is_some_and(|weight| weight <= LOW_WEIGHT)
    };
    if own.ancestors().any(is_low) {
        return None;
    }
    // Only groups with the cpu controller have this file, and the machine's root group has none.
    let has_weight = |group: &&Path| number(group, "cpu.weight").is_some();
    let group = own.ancestors().find(has_weight)?;
    Some(format!("/{}", group.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_control_group_competes_if_it_has_the_cpu_controller_and_no_low_weight() {
        let root = tempfile::tempdir().unwrap();
        let own = Path::new("a.slice/b.service");
        fs::create_dir_all(root.path().join(own)).unwrap();
        for (file, value, expected) in [
            ("a.slice/memory.max", "9", None),
            ("a.slice/cpu.weight", "100", Some("/a.slice")),
            ("a.slice/b.service/cpu.weight", "1", None),
            (
                "a.slice/b.service/cpu.weight",
                "100",
                Some("/a.slice/b.service"),
            ),
            ("a.slice/cpu.idle", "1", None),
        ] {
            fs::write(root.path().join(file), format!("{value}\n")).unwrap();
            let found = competing_group_in(root.path(), own);
            assert_eq!(found.as_deref(), expected, "{file}");
        }
    }
}
