//! What the interpreter has seen at an instruction. `engine/jit/watching.h` records it.

use super::engine::{Object, Profile, Shape, Target};
use std::ops::BitOr;

/// A set of kinds of values.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(transparent)]
pub(super) struct Kinds(u16);

impl Kinds {
    /// An integer of 32 bits that the engine has stored as one.
    pub(super) const INT: Self = Self(1 << 0);
    /// Such an integer, stored as a float.
    pub(super) const WHOLE: Self = Self(1 << 1);
    /// Any other integer below 2^53.
    pub(super) const LARGE: Self = Self(1 << 2);
    /// Any other number, including -0.
    pub(super) const FLOAT: Self = Self(1 << 3);
    pub(super) const BOOL: Self = Self(1 << 4);
    pub(super) const NULLISH: Self = Self(1 << 5);
    pub(super) const OBJECT: Self = Self(1 << 6);
    pub(super) const STRING: Self = Self(1 << 7);
    pub(super) const UNINITIALIZED: Self = Self(1 << 9);
    pub(super) const CATCH: Self = Self(1 << 10);
    pub(super) const ARRAY_ITERATOR: Self = Self(1 << 11);

    pub(super) const INT32: Self = Self(Self::INT.0 | Self::WHOLE.0);
    pub(super) const INTEGER: Self = Self(Self::INT32.0 | Self::LARGE.0);
    pub(super) const NUMBER: Self = Self(Self::INTEGER.0 | Self::FLOAT.0);
    pub(super) const ANY: Self = Self(u16::MAX);

    /// False if nothing has been seen.
    pub(super) const fn are_only(self, kinds: Self) -> bool {
        self.0 != 0 && self.0 & !kinds.0 == 0
    }

    pub(super) const fn have(self, kinds: Self) -> bool {
        self.0 & kinds.0 != 0
    }
}

impl BitOr for Kinds {
    type Output = Self;

    fn bitor(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }
}

#[derive(Debug, Clone, Copy)]
#[repr(u16)]
pub(super) enum Flag {
    Seen = 1 << 0,
    /// More than the site has room for.
    ManyTargets = 1 << 1,
    /// An index was outside its array, or a string was not a flat one of 8-bit characters.
    Outside = 1 << 2,
    /// Something happened that only the interpreter can do, such as the call of a getter.
    Irregular = 1 << 3,
    /// The first instruction of a function that is entered there.
    Start = 1 << 4,
    /// Compiled code can take over a running call here.
    Resumable = 1 << 5,
    /// Its guards get an exit of their own, to find out which guess fails.
    Suspected = 1 << 6,
    /// A guess has failed again and again, and the feedback does not say why.
    Distrusted = 1 << 7,
}

#[derive(Debug, Clone, Copy)]
#[repr(C)]
pub(super) struct Site {
    flags: u16,
    /// The values on top of the stack, the topmost first.
    pub(super) operands: [Kinds; 3],
    targets: [Target; 4],
    classes: [u8; 4],
}

/// The object of a property access.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Receiver {
    /// Any object of this shape and class.
    Shaped(Shape, u8),
    /// One that shares its shape with no other.
    Unique(Object),
}

#[derive(Debug, Clone, Copy)]
pub(super) enum Callee {
    /// Any closure of this function.
    Script(&'static Profile),
    Other(Object),
}

impl Site {
    /// Feedback that allows no guess.
    pub(super) fn unknown() -> Self {
        Self {
            flags: Flag::ManyTargets as u16 | Flag::Irregular as u16 | Flag::Distrusted as u16,
            operands: [Kinds::ANY; 3],
            targets: [Target::default(); 4],
            classes: [0; 4],
        }
    }

    pub(super) const fn is(&self, flag: Flag) -> bool {
        self.flags & flag as u16 != 0
    }

    /// Empty if there were too many.
    fn targets(&self) -> impl Iterator<Item = (Target, u8)> {
        let count = if self.is(Flag::ManyTargets) { 0 } else { 4 };
        let targets = self.targets.into_iter().zip(self.classes).take(count);
        targets.filter(|(target, _)| !target.is_none())
    }

    fn only_target(&self) -> Option<(Target, u8)> {
        if self.targets().count() == 1 {
            self.targets().next()
        } else {
            None
        }
    }

    /// For instructions that name a property.
    pub(super) fn receivers(&self) -> Vec<Receiver> {
        let receiver = |(target, class): (Target, u8)| match class {
            0 => target.object().map(Receiver::Unique),
            _ => target.shape().map(|shape| Receiver::Shaped(shape, class)),
        };
        self.targets().filter_map(receiver).collect()
    }

    /// The class that all objects of an access have had.
    pub(super) fn class(&self) -> Option<u8> {
        let (_, class) = self.targets().next()?;
        self.targets()
            .all(|(_, other)| other == class)
            .then_some(class)
    }

    /// For calls that have always reached the same function.
    pub(super) fn callee(&self) -> Option<Callee> {
        match self.only_target()? {
            (target, 0) => target.object().map(Callee::Other),
            (target, _) => target.profile().map(Callee::Script),
        }
    }
}

impl Profile {
    /// Sets a flag of a site. A new one counts as feedback.
    pub(super) fn mark(&self, at: u32, flag: Flag) {
        let mut site = self.site(at);
        if !site.is(flag) {
            site.flags |= flag as u16;
            self.set_site(at, site);
            self.changes.update(|changes| changes + 1);
        }
    }
}
