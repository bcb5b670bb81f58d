//! Placeholders of GNU parallel in the arguments of a tool. Tasks get them unchanged.

/// Those for parts of the input's path (parallel(1), "Options").
const OF_PATHS: [&str; 4] = ["{.}", "{/}", "{//}", "{/.}"];
/// Those for the number of a job and of its slot. A sweep may have parameters of these names.
const OF_NUMBERS: [&str; 2] = ["{#}", "{%}"];

/// A placeholder in `args` that only GNU parallel replaces.
pub fn foreign_placeholder(args: &str, has_sweep: bool) -> Option<&'static str> {
    let numbers = OF_NUMBERS.into_iter().filter(|_| !has_sweep);
    let mut known = OF_PATHS.into_iter().chain(numbers);
    known.find(|placeholder| args.contains(placeholder))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn placeholders_of_parallel_are_found_and_ours_are_not() {
        for (args, has_sweep, expected) in [
            ("{} out/{.}.up", false, Some("{.}")),
            ("{} out/{/.}", true, Some("{/.}")),
            ("out/{#}", false, Some("{#}")),
            ("out/{#}", true, None),
            ("{} out/{}.png {rate} a{1} {.name}", false, None),
        ] {
            assert_eq!(foreign_placeholder(args, has_sweep), expected, "{args}");
        }
    }
}
