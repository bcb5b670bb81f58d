//! Where the values on the operand stack have come from. That saves many checks.

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Origin {
    Unknown,
    Constant(i64),
    /// The present value of a local, plus a constant.
    Local {
        local: u32,
        plus: u32,
    },
}

/// The last place in the new code at which an operand was on top. Code for it can be put there.
#[derive(Debug, Clone, Copy)]
pub(super) struct Place {
    pub(super) position: usize,
    /// Whether the copy of the memory's base is up to date there.
    pub(super) has_base: bool,
}

#[derive(Debug, Default)]
pub(super) struct Operands(Vec<(Origin, Option<Place>)>);

impl Operands {
    /// `depth` is 0 for the top operand.
    pub(super) fn origin(&self, depth: usize) -> Origin {
        let operand = self.0.iter().nth_back(depth);
        operand.map_or(Origin::Unknown, |(origin, _)| *origin)
    }

    pub(super) fn place(&self, depth: usize) -> Option<Place> {
        self.0.iter().nth_back(depth)?.1
    }

    /// The origin of the result of `i32.add`.
    pub(super) fn sum(&self) -> Origin {
        match (self.origin(1), self.origin(0)) {
            (Origin::Local { local, plus: 0 }, Origin::Constant(plus)) => {
                u32::try_from(plus).map_or(Origin::Unknown, |plus| Origin::Local { local, plus })
            }
            _ => Origin::Unknown,
        }
    }

    /// Follows an instruction. One that may change more than the top operand must call
    /// [`forget_all`](Self::forget_all).
    pub(super) fn update(&mut self, height: u32, origin: Origin, place: Option<Place>) {
        self.0.resize(height as usize, (Origin::Unknown, None));
        if let Some(top) = self.0.last_mut() {
            *top = (origin, place);
        }
    }

    pub(super) fn forget_local(&mut self, assigned: u32) {
        for (origin, _) in &mut self.0 {
            if matches!(*origin, Origin::Local { local, .. } if local == assigned) {
                *origin = Origin::Unknown;
            }
        }
    }

    /// Follows whatever moves code or the memory, or hands operands to a label.
    pub(super) fn forget_places(&mut self) {
        for (_, place) in &mut self.0 {
            *place = None;
        }
    }

    pub(super) fn forget_all(&mut self) {
        self.0.clear();
    }
}
