//! Detects cycles of standing jobs, in which each reads what another one publishes. Such jobs would
//! run until their signed numbers of runs are used up.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, VecDeque};

/// A step from one source to another: a standing job reads the first and publishes the second.
pub(super) type Step<'a> = (&'a str, &'a str);

/// The cycle that a new step would close among `others`: names of sources, of which the first is
/// also the last. `None` if it closes none.
pub(super) fn cycle<'a>(new: Step<'a>, others: &[Step<'a>]) -> Option<Vec<&'a str>> {
    let (first, next) = new;
    // The source from which each one is reached.
    let mut before = BTreeMap::from([(next, first)]);
    let mut waiting = VecDeque::from([next]);
    while let Some(name) = waiting.pop_front() {
        if name == first {
            return Some(way_back(first, &before));
        }
        for &(_, next) in others.iter().filter(|(from, _)| *from == name) {
            if let Entry::Vacant(new) = before.entry(next) {
                new.insert(name);
                waiting.push_back(next);
            }
        }
    }
    None
}

fn way_back<'a>(first: &'a str, before: &BTreeMap<&'a str, &'a str>) -> Vec<&'a str> {
    let mut way = vec![first];
    let mut name = first;
    while let Some(&earlier) = before.get(name) {
        way.push(earlier);
        name = earlier;
        if name == first {
            break;
        }
    }
    way.reverse();
    way
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cycle_of_any_length_is_found() {
        let others = [("counts", "totals"), ("totals", "report"), ("air", "logs")];
        let found = |new| cycle(new, &others).map(|path| path.join(" "));
        assert_eq!(found(("logs", "logs")).unwrap(), "logs logs");
        assert_eq!(found(("logs", "air")).unwrap(), "logs air logs");
        let long = found(("report", "counts")).unwrap();
        assert_eq!(long, "report counts totals report");
    }

    #[test]
    fn branches_that_meet_again_are_no_cycle() {
        let others = [("a", "b"), ("a", "c"), ("b", "d"), ("c", "d")];
        assert_eq!(cycle(("logs", "a"), &others), None);
        assert_eq!(cycle(("a", "d"), &others), None);
        // An older cycle is not the new one's.
        let old = [("a", "b"), ("b", "a")];
        assert_eq!(cycle(("logs", "a"), &old), None);
    }
}
