//! Which vectors flow into which, and where they are made canonical on their way from arithmetic to
//! an operator that sees their bits. Wherever that is, the operator sees the same bits.

use super::super::canonical::Lane;
use super::super::floats::Position;
use std::collections::BTreeMap;

/// Deeper loops count as this deep. It bounds how often the [`Origins`] of a value change.
const MAX_DEPTH: usize = 10;
/// At most so many locals are made canonical after one loop, because its `end` costs no fuel.
const MAX_LOCALS_PER_END: usize = 16;

/// Index of a value in the graph.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Node(usize);

impl Node {
    /// A value without NaNs.
    pub(super) const CLEAN: Self = Self(0);
    /// A value whose bits must not change: it was loaded or passed in, or is no float.
    pub(super) const GIVEN: Self = Self(1);
}

/// Where a value may come from, over all paths.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct Origins {
    given: bool,
    /// Arithmetic of this shape.
    f32x4: bool,
    f64x2: bool,
    /// Number of loops around the deepest such arithmetic.
    depth: usize,
}

impl Origins {
    fn or(self, other: Self) -> Self {
        Self {
            given: self.given || other.given,
            f32x4: self.f32x4 || other.f32x4,
            f64x2: self.f64x2 || other.f64x2,
            depth: self.depth.max(other.depth),
        }
    }

    /// Whether an operator that ignores the NaNs of this shape may see bits that an engine chose.
    fn shows_nans(self, ignored: Option<Lane>) -> bool {
        (self.f32x4 && ignored != Some(Lane::F32x4)) || (self.f64x2 && ignored != Some(Lane::F64x2))
    }

    /// The shape in which the value can be made canonical, whichever path it took.
    const fn only_lane(self) -> Option<Lane> {
        match (self.given, self.f32x4, self.f64x2) {
            (false, true, false) => Some(Lane::F32x4),
            (false, false, true) => Some(Lane::F64x2),
            _ => None,
        }
    }
}

#[derive(Debug, Clone, Copy)]
enum Kind {
    /// Has no place in the code at which it could be changed.
    Merge,
    /// On top of the stack after arithmetic.
    Result(Position),
    /// Another value at a later place: in this local, or else on top of the stack.
    Copy(Position, Option<u32>),
}

#[derive(Debug, Clone, Copy)]
struct Value {
    kind: Kind,
    origins: Origins,
    is_seen: bool,
}

/// Where vectors are made canonical: after the operators with these numbers.
#[derive(Debug, Default)]
pub(in super::super) struct Places {
    pub(in super::super) on_stack: Vec<(usize, Lane)>,
    /// With the index of the local. Sorted.
    pub(in super::super) in_locals: Vec<(usize, u32, Lane)>,
}

#[derive(Debug)]
pub(super) struct Graph {
    values: Vec<Value>,
    /// From, to.
    flows: Vec<(Node, Node)>,
    /// Operands, with the shape whose NaNs their operator ignores.
    uses: Vec<(Node, Option<Lane>)>,
}

impl Graph {
    /// Begins with [`Node::CLEAN`] and [`Node::GIVEN`].
    pub(super) fn new() -> Self {
        let mut graph = Self {
            values: Vec::new(),
            flows: Vec::new(),
            uses: Vec::new(),
        };
        for given in [false, true] {
            let origins = Origins {
                given,
                ..Origins::default()
            };
            graph.add(Kind::Merge, origins);
        }
        graph
    }

    pub(super) fn add_merge(&mut self) -> Node {
        self.add(Kind::Merge, Origins::default())
    }

    pub(super) fn add_result(&mut self, lane: Lane, at: Position) -> Node {
        let origins = Origins {
            given: false,
            f32x4: lane == Lane::F32x4,
            f64x2: lane == Lane::F64x2,
            depth: at.depth.min(MAX_DEPTH),
        };
        self.add(Kind::Result(at), origins)
    }

    pub(super) fn add_copy(&mut self, of: Node, at: Position, local: Option<u32>) -> Node {
        let copy = self.add(Kind::Copy(at, local), Origins::default());
        self.add_flow(of, copy);
        copy
    }

    pub(super) fn add_flow(&mut self, from: Node, to: Node) {
        if from != Node::CLEAN {
            self.flows.push((from, to));
        }
    }

    pub(super) fn add_use(&mut self, operand: Node, ignored: Option<Lane>) {
        if operand != Node::GIVEN {
            self.uses.push((operand, ignored));
        }
    }

    /// Goes back from each operand whose NaNs are seen: to the first copy that is in fewer loops
    /// than the arithmetic and can be changed, or else to the arithmetic itself.
    pub(super) fn places(mut self) -> Places {
        self.spread_origins();
        let mut sources: Vec<_> = self.flows.iter().map(|(from, to)| (*to, *from)).collect();
        sources.sort_unstable();
        let mut places = Places::default();
        let mut locals_per_end = BTreeMap::<usize, usize>::new();
        let mut take_place = |end: Position| {
            let count = locals_per_end.entry(end.number).or_default();
            *count += 1;
            *count <= MAX_LOCALS_PER_END
        };
        while let Some((node, ignored)) = self.uses.pop() {
            let is_open = |value: &&mut Value| !value.is_seen && value.origins.shows_nans(ignored);
            let Some(value) = self.values.get_mut(node.0).filter(is_open) else {
                continue;
            };
            value.is_seen = true;
            match (value.kind, value.origins.only_lane()) {
                (Kind::Result(at), Some(lane)) => places.on_stack.push((at.number, lane)),
                (Kind::Copy(at, local), Some(lane))
                    if at.depth < value.origins.depth && (local.is_none() || take_place(at)) =>
                {
                    match local {
                        Some(local) => places.in_locals.push((at.number, local, lane)),
                        None => places.on_stack.push((at.number, lane)),
                    }
                }
                _ => {
                    let sources = neighbours(&sources, node);
                    self.uses.extend(sources.map(|source| (source, None)));
                }
            }
        }
        let in_locals = &mut places.in_locals;
        in_locals.sort_unstable_by_key(|(number, local, _)| (*number, *local));
        places
    }

    fn add(&mut self, kind: Kind, origins: Origins) -> Node {
        self.values.push(Value {
            kind,
            origins,
            is_seen: false,
        });
        Node(self.values.len() - 1)
    }

    /// Gives each value the origins of all that flow into it.
    fn spread_origins(&mut self) {
        self.flows.sort_unstable();
        let all = self.values.iter().zip(0..);
        let known = all.filter(|(value, _)| value.origins != Origins::default());
        let mut waiting: Vec<_> = known.map(|(value, at)| (Node(at), value.origins)).collect();
        while let Some((from, origins)) = waiting.pop() {
            for to in neighbours(&self.flows, from) {
                if let Some(value) = self.values.get_mut(to.0)
                    && value.origins.or(origins) != value.origins
                {
                    value.origins = value.origins.or(origins);
                    waiting.push((to, value.origins));
                }
            }
        }
    }
}

/// The second nodes of the sorted pairs that begin with `node`.
fn neighbours(pairs: &[(Node, Node)], node: Node) -> impl Iterator<Item = Node> {
    let (_, rest) = pairs.split_at(pairs.partition_point(|(first, _)| *first < node));
    rest.iter()
        .map_while(move |(first, second)| (*first == node).then_some(*second))
}
