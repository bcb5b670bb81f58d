//! Whether the machine runs on battery.

/// False if the machine has no battery, or if its system does not say.
#[cfg(target_os = "linux")]
pub fn is_on_battery() -> bool {
    is_discharging(std::path::Path::new("/sys/class/power_supply"))
}

/// False if the machine has no battery, or if its system does not say.
#[cfg(target_os = "macos")]
pub fn is_on_battery() -> bool {
    // The first line is "Now drawing from 'AC Power'", 'Battery Power' or 'UPS Power'.
    let mut pmset = std::process::Command::new("/usr/bin/pmset");
    pmset.args(["-g", "ps"]).output().is_ok_and(|output| {
        let text = String::from_utf8_lossy(&output.stdout);
        text.contains("'Battery Power'") || text.contains("'UPS Power'")
    })
}

/// False if the machine has no battery, or if its system does not say.
#[cfg(windows)]
#[expect(unsafe_code, reason = "the standard library has no such call")]
pub fn is_on_battery() -> bool {
    use windows_sys::Win32::System::Power::{GetSystemPowerStatus, SYSTEM_POWER_STATUS};
    let mut status = SYSTEM_POWER_STATUS::default();
    // SAFETY: the call only writes to `status`, which outlives it.
    let is_known = unsafe { GetSystemPowerStatus(&raw mut status) } != 0;
    // 0 is offline, 1 online and 255 unknown (`SYSTEM_POWER_STATUS` in winbase.h).
    is_known && status.ACLineStatus == 0
}

/// This system does not say.
#[cfg(not(any(target_os = "linux", target_os = "macos", windows)))]
pub const fn is_on_battery() -> bool {
    false
}

/// Reads the files of the kernel's `sysfs-class-power`.
#[cfg(target_os = "linux")]
fn is_discharging(supplies: &std::path::Path) -> bool {
    let (mut is_draining, mut is_plugged_in) = (false, false);
    for supply in std::fs::read_dir(supplies).into_iter().flatten().flatten() {
        let has = |name: &str, value: &str| {
            let text = std::fs::read_to_string(supply.path().join(name));
            text.is_ok_and(|text| text.trim() == value)
        };
        // Such as the battery of a mouse.
        if has("scope", "Device") {
            continue;
        }
        if has("type", "Battery") || has("type", "UPS") {
            is_draining |= has("status", "Discharging");
        } else {
            // 2 is a supply whose voltage can be programmed.
            is_plugged_in |= has("online", "1") || has("online", "2");
        }
    }
    is_draining && !is_plugged_in
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::*;

    #[test]
    fn only_a_discharging_battery_of_an_unplugged_machine_counts() {
        let supplies = tempfile::tempdir().unwrap();
        assert!(!is_discharging(&supplies.path().join("missing")));
        for (supply, files, expected) in [
            (
                "mouse",
                "type=Battery scope=Device status=Discharging",
                false,
            ),
            ("BAT0", "type=Battery status=Full", false),
            ("BAT0", "status=Discharging", true),
            ("AC", "type=Mains online=1", false),
            ("AC", "online=0", true),
        ] {
            let folder = supplies.path().join(supply);
            std::fs::create_dir_all(&folder).unwrap();
            for (name, value) in files.split(' ').filter_map(|file| file.split_once('=')) {
                std::fs::write(folder.join(name), format!("{value}\n")).unwrap();
            }
            assert_eq!(
                is_discharging(supplies.path()),
                expected,
                "{supply}: {files}"
            );
        }
    }
}
