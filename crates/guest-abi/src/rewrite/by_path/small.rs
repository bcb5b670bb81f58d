//! Finds functions that need no stack budget, because little is called from them.

use super::{FREE_WORDS, HOST_WORDS, Plan};

/// Functions that take at most [`FREE_WORDS`] with all that they call.
#[derive(Debug)]
pub(in super::super) struct SmallFunctions {
    imported: u32,
    /// For each of the program's own functions: the words that it takes with all that it calls;
    /// `None` if it is not small.
    words: Vec<Option<u32>>,
}

impl SmallFunctions {
    /// `plans` are those of all functions, in their order.
    pub(in super::super) fn find(imported: u32, plans: &[Plan]) -> Self {
        let mut found = Self {
            imported,
            words: vec![None; plans.len()],
        };
        // Every frame takes eight words or more, so calls of small functions are nested at most 16
        // deep. Each round but the last one finds functions that are nested deeper.
        while found.add(plans) {}
        found
    }

    /// Index is that among the program's own functions.
    pub(in super::super) fn has_own(&self, index: usize) -> bool {
        self.words.get(index).is_some_and(Option::is_some)
    }

    /// Index is that among all functions. Imported ones are small.
    pub(super) fn has(&self, function: u32) -> bool {
        function < self.imported || self.words_of(function).is_some()
    }

    /// Adds the functions that call only known ones. Returns whether there are any.
    fn add(&mut self, plans: &[Plan]) -> bool {
        let mut is_any_new = false;
        for (index, plan) in plans.iter().enumerate() {
            if self.has_own(index) {
                continue;
            }
            let words = self.total(plan);
            is_any_new |= words.is_some();
            if let Some(known) = self.words.get_mut(index) {
                *known = words;
            }
        }
        is_any_new
    }

    fn total(&self, plan: &Plan) -> Option<u32> {
        if plan.calls.indirect {
            return None;
        }
        let mut deepest = if plan.calls.host { HOST_WORDS } else { 0 };
        for function in &plan.calls.own {
            deepest = deepest.max(self.words_of(*function)?);
        }
        let total = plan.shape.words.saturating_add(deepest);
        (total <= FREE_WORDS).then_some(total)
    }

    fn words_of(&self, function: u32) -> Option<u32> {
        let index = usize::try_from(function.checked_sub(self.imported)?).ok()?;
        self.words.get(index).copied().flatten()
    }
}
