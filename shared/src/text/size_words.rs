//! Sizes in words.

/// A number of bytes in the largest unit that it fills, with one decimal: `1.5 GiB`.
pub fn bytes(count: u64) -> String {
    let units = [("TiB", 40), ("GiB", 30), ("MiB", 20), ("KiB", 10)];
    let Some((unit, bits)) = units.into_iter().find(|(_, bits)| count >> bits > 0) else {
        return format!("{count} B");
    };
    let tenths = (u128::from(count) * 10 + (1 << (bits - 1))) >> bits;
    format!("{}.{} {unit}", tenths / 10, tenths % 10)
}

/// A size as users type it: in MiB or KiB, if that is exact.
pub fn exact(count: u64) -> String {
    if count > 0 && count.is_multiple_of(1 << 20) {
        format!("{}MiB", count >> 20)
    } else if count > 0 && count.is_multiple_of(1 << 10) {
        format!("{}KiB", count >> 10)
    } else {
        count.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::bytes;

    #[test]
    fn a_size_is_rounded_to_a_tenth_of_its_unit() {
        let sizes = [1023, 1024, 1_500_000, 10 << 30].map(bytes);
        assert_eq!(sizes, ["1023 B", "1.0 KiB", "1.4 MiB", "10.0 GiB"]);
    }
}
