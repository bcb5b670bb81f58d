//! Limited slots, for example for connections or streams. There is a maximum in all and one for
//! each holder, so that no holder can take all slots.

use std::collections::HashMap;
use std::hash::Hash;
use std::sync::{Arc, Mutex, PoisonError};

/// Counts the slots that each holder has.
#[derive(Debug)]
pub struct Slots<K: Eq + Hash> {
    total: usize,
    of_each: usize,
    taken: Mutex<UsedSlots<K>>,
}

#[derive(Debug)]
struct UsedSlots<K> {
    total: usize,
    by_holder: HashMap<K, usize>,
}

/// One slot, until it is dropped.
#[derive(Debug)]
pub struct Slot<K: Eq + Hash> {
    slots: Arc<Slots<K>>,
    holder: Option<K>,
}

/// Why no slot is available.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Full {
    /// All slots are taken.
    Total,
    /// The holder has its maximum.
    Holder,
}

impl<K: Eq + Hash + Clone> Slots<K> {
    pub fn new(total: usize, of_each: usize) -> Arc<Self> {
        Arc::new(Self {
            total,
            of_each,
            taken: Mutex::new(UsedSlots {
                total: 0,
                by_holder: HashMap::new(),
            }),
        })
    }

    /// Takes a slot. A holder of `None` has no maximum of its own.
    pub fn take(self: &Arc<Self>, holder: Option<K>) -> Result<Slot<K>, Full> {
        // A poisoned lock still holds valid numbers.
        let mut taken = self.taken.lock().unwrap_or_else(PoisonError::into_inner);
        if taken.total >= self.total {
            return Err(Full::Total);
        }
        if let Some(holder) = &holder {
            let has = taken.by_holder.get(holder).copied().unwrap_or(0);
            if has >= self.of_each {
                return Err(Full::Holder);
            }
            taken.by_holder.insert(holder.clone(), has + 1);
        }
        taken.total += 1;
        Ok(Slot {
            slots: self.clone(),
            holder,
        })
    }
}

impl<K: Eq + Hash> Drop for Slot<K> {
    fn drop(&mut self) {
        let taken = &self.slots.taken;
        let mut taken = taken.lock().unwrap_or_else(PoisonError::into_inner);
        taken.total = taken.total.saturating_sub(1);
        if let Some(holder) = &self.holder
            && let Some(has) = taken.by_holder.get_mut(holder)
        {
            *has = has.saturating_sub(1);
            if *has == 0 {
                taken.by_holder.remove(holder);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_has_a_share_and_gets_a_place_back_for_one_that_is_given_up() {
        let slots = Slots::new(4, 2);
        let take = |holder| slots.take(holder);
        let (first, _second) = (take(Some("ann")).unwrap(), take(Some("ann")).unwrap());
        assert_eq!(take(Some("ann")).unwrap_err(), Full::Holder);
        let bob = take(Some("bob")).unwrap();
        drop(first);
        let _third = take(Some("ann")).unwrap();
        let _without_limit = take(None).unwrap();
        assert_eq!(take(None).unwrap_err(), Full::Total);
        drop(bob);
        assert!(take(None).is_ok());
        assert!(!slots.taken.lock().unwrap().by_holder.contains_key("bob"));
    }
}
