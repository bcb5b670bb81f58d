//! Decides which functions are compiled and when, and keeps what their code needs.
//!
//! The engine asks whenever a function has used up its patience with watched instructions and
//! exits. Everything here is decided by counts, so all volunteers compile the same code at the same
//! moment.

use super::Mode;
use super::assembler::{Cells, Module};
use super::bytecode::{self, Instruction, Op};
use super::engine::{self, Activation, Object, Profile};
use super::feedback::Flag;
use super::graph::Graph;
use super::liveness::{self, Live};
use super::transfer::{Entry, Exit, MAX_SLOTS};
use super::translate::{Basis, Surroundings, Translation, translate};
use crate::random::Random;
use crate::side_module::{self, COMPILER_SLOTS, Refusal, narrow};
use std::cell::Cell;
use std::ops::Range;
use std::rc::Rc;

/// Feedback takes 36 bytes for each byte of a function.
const MAX_BYTECODE: usize = 32 << 10;
/// Watched instructions before a function is compiled, for each instruction that it has. They take
/// less time than compiling, and reach most of the paths that are often taken.
const PATIENCE: i32 = 150;
const EAGER_PATIENCE: i32 = 1;
/// A module has a cost of its own, which is like that of so many instructions.
const MODULE_INSTRUCTIONS: i32 = 30;
/// A function joins the module of another one if it has used this part of its patience.
const JOINING_PART: i32 = 8;
/// An exit that is taken so often without new feedback belongs to a wrong guess.
const FAILURES: u32 = 8;
/// What a call or a jump in compiled code saves with the instructions before it, in units of
/// patience.
const SAVED_PER_JUMP: u64 = 2;
/// The compiler stops after so many of the 256 loads of a run. The others are for `WebAssembly`,
/// which cannot do without them.
const MAX_LOADS: u32 = 224;

thread_local! {
    /// The first free place in the table.
    static NEXT_CODE: Cell<u32> = const { Cell::new(COMPILER_SLOTS.start) };
}

/// A function that is watched, and what is known of it before it runs.
#[derive(Debug)]
pub(super) struct Function {
    pub(super) profile: &'static Profile,
    pub(super) instructions: Vec<Instruction>,
    pub(super) graph: Graph,
    pub(super) live: Vec<Live>,
}

/// The latest code of a function.
#[derive(Debug, Default)]
struct Version {
    /// 0 before the first.
    number: u32,
    entries: Vec<Entry>,
    exits: Range<usize>,
    /// The functions whose feedback it was made from, and the sum of their changes by then.
    sources: Vec<&'static Profile>,
    changes: u32,
    /// No further version can be loaded.
    is_last: bool,
    /// [`engine::progress`] when the function last got its patience.
    progress: u64,
}

#[derive(Debug)]
pub(super) struct Compiler {
    mode: Mode,
    /// By the numbers of their profiles.
    functions: Vec<Function>,
    versions: Vec<Version>,
    /// Those of earlier versions too, which may still be running.
    exits: Vec<Exit>,
    cells: Cells,
    is_exhausted: bool,
    /// `Math.random`, and its numbers.
    pub(super) random: Option<(Object, Rc<Random>)>,
}

impl Compiler {
    /// `outer` is the compiler of the engine that waits for this one.
    pub(super) fn new(mode: Mode, outer: Option<&Self>) -> Self {
        Self {
            mode,
            functions: Vec::new(),
            versions: Vec::new(),
            exits: Vec::new(),
            cells: outer.map_or_default(|outer| Cells::after(&outer.cells)),
            is_exhausted: false,
            random: None,
        }
    }

    /// Returns whether the engine should watch the function.
    pub(super) fn prepare(&mut self, profile: &'static Profile) -> bool {
        let Some(function) = Function::new(profile) else {
            return false;
        };
        if self.is_exhausted || !profile.make_sites() {
            return false;
        }

        if !profile.can_suspend {
            profile.mark(0, Flag::Start);
        }
        let blocks = &function.graph.blocks;
        for block in blocks.iter().filter(|block| block.is_resumable()) {
            profile.mark(block.at, Flag::Resumable);
        }

        let number = self.functions.len();
        profile.number.set(number);
        self.functions.push(function);
        self.versions.push(Version::default());

        let is_due = self.basis(number) == Basis::Nothing;
        let patience = if is_due { -1 } else { self.patience(number) };
        profile.patience.set(patience);
        true
    }

    /// Compiles the function if that promises better code, along with others that will soon be due.
    pub(super) fn reconsider(&mut self, profile: &Profile) {
        let due = profile.number.get();
        if !self.has_learnt(due) {
            self.blame_guesses(due);
        }

        if self.basis(due) == Basis::Nothing {
            self.compile(&[due]);
        } else if self.has_learnt(due) {
            let joins = |&number: &usize| number == due || self.is_nearly_due(number);
            let batch: Vec<usize> = (0..self.functions.len()).filter(joins).collect();
            self.compile(&batch);
        } else if self.is_loss(due) {
            profile.stop_watching();
        }

        self.renew_patience(due);
    }

    /// Whether exits and watched instructions have cost more than all compiled code has saved
    /// meanwhile, as in a loop that is mostly `yield` or `finally`.
    fn is_loss(&self, number: usize) -> bool {
        let progress = engine::progress() - self.versions[number].progress;
        let left = self.functions[number].profile.patience.get();
        let spent = self.patience(number).abs_diff(left);
        self.mode == Mode::Hot && progress * SAVED_PER_JUMP < spent.into()
    }

    fn renew_patience(&mut self, number: usize) {
        self.versions[number].progress = engine::progress();
        self.functions[number]
            .profile
            .patience
            .set(self.patience(number));
    }

    pub(super) fn enter(&self, activation: Activation, profile: &Profile, at: u32) -> Option<u32> {
        let mut entries = self.versions[profile.number.get()].entries.iter();
        entries
            .find(|entry| entry.at == at)?
            .take_over(activation, profile)
    }

    pub(super) fn leave(&mut self, activation: Activation, exit: usize, is_interrupted: bool) {
        let exit = &mut self.exits[exit];
        exit.count = exit.count.saturating_add(1);
        exit.hand_over(activation, is_interrupted);
    }

    fn basis(&self, number: usize) -> Basis {
        let is_first = self.versions[number].number == 0;
        let starts_plainly = !self.functions[number].graph.blocks[0].is_resumable();
        let can_start = !self.functions[number].profile.can_suspend && starts_plainly;
        if self.mode == Mode::Always && is_first && can_start {
            Basis::Nothing
        } else {
            Basis::Feedback
        }
    }

    /// It doubles with each version, which bounds the time that is spent on compiling.
    fn patience(&self, number: usize) -> i32 {
        let version = &self.versions[number];
        let each = if self.mode == Mode::Always {
            EAGER_PATIENCE
        } else {
            PATIENCE
        };
        let instructions = i32::try_from(self.functions[number].instructions.len()).unwrap_or(0);
        let first = each * (instructions + MODULE_INSTRUCTIONS);
        first.saturating_mul(2_i32.saturating_pow(version.number))
    }

    fn has_learnt(&self, number: usize) -> bool {
        let version = &self.versions[number];
        let has_changed =
            version.sources.is_empty() || changes(&version.sources) != version.changes;
        has_changed && !version.is_last && self.functions[number].profile.is_watched()
    }

    fn is_nearly_due(&self, number: usize) -> bool {
        let patience = self.patience(number);
        let left = self.functions[number].profile.patience.get();
        let has_feedback = self.basis(number) == Basis::Feedback && self.has_learnt(number);
        has_feedback && left <= patience - patience / JOINING_PART
    }

    /// Instructions share their exits. So those of a failing exit first get exits of their own.
    fn blame_guesses(&mut self, number: usize) {
        for exit in &mut self.exits[self.versions[number].exits.clone()] {
            if std::mem::take(&mut exit.count) < FAILURES {
                continue;
            }

            let is_certain = exit.guesses.len() == 1;
            for (profile, at) in exit
                .guesses
                .iter()
                .filter(|(profile, _)| profile.is_watched())
            {
                let is_suspected = profile.site(*at).is(Flag::Suspected);
                let flag = if is_certain || is_suspected {
                    Flag::Distrusted
                } else {
                    Flag::Suspected
                };
                profile.mark(*at, flag);
            }
        }
    }

    /// Loads one module for all these functions, or else one for each.
    fn compile(&mut self, batch: &[usize]) {
        if self.try_compile(batch).is_some() {
            return;
        }

        for &number in batch {
            if batch.len() == 1 || self.try_compile(&[number]).is_none() {
                self.give_up(number);
            }
        }
    }

    fn try_compile(&mut self, batch: &[usize]) -> Option<()> {
        let first_code = NEXT_CODE.get();
        self.is_exhausted |= side_module::loads() >= MAX_LOADS;
        if self.is_exhausted || first_code + narrow(batch.len()) > COMPILER_SLOTS.end {
            return None;
        }

        let mut module = Module::new();
        let mut translations = Vec::new();
        let mut first_exit = self.exits.len();
        for &number in batch {
            let basis = self.basis(number);
            let surroundings = Surroundings {
                functions: &self.functions,
                random: self.random.as_ref().map(|(function, _)| *function),
                cells: &mut self.cells,
                module: &mut module,
                first_exit,
            };
            let translation = translate(&self.functions[number], basis, surroundings)?;
            first_exit += translation.exits.len();
            translations.push(translation);
        }

        if let Err(refusal) = side_module::load(&module.finish(first_code)) {
            self.is_exhausted = refusal == Refusal::Exhausted;
            return None;
        }

        for (&number, translation) in batch.iter().zip(translations) {
            self.install(number, translation);
        }
        Some(())
    }

    fn install(&mut self, number: usize, translation: Translation) {
        let profile = self.functions[number].profile;
        let is_provisional = self.basis(number) == Basis::Nothing;
        profile.is_provisional.set(is_provisional);
        profile.is_self_contained.set(!translation.has_steps);

        let code = NEXT_CODE.get();
        NEXT_CODE.set(code + 1);
        profile.install(code, translation.words);

        let first_exit = self.exits.len();
        self.exits.extend(translation.exits);
        let sources = if is_provisional {
            Vec::new()
        } else {
            translation.sources
        };

        self.versions[number] = Version {
            number: self.versions[number].number + 1,
            entries: translation.entries,
            exits: first_exit..self.exits.len(),
            changes: changes(&sources),
            sources,
            ..Version::default()
        };
        self.renew_patience(number);
    }

    /// The function keeps the code that it has.
    fn give_up(&mut self, number: usize) {
        let profile = self.functions[number].profile;
        self.versions[number].is_last = true;
        if self.versions[number].number == 0 {
            profile.stop_watching();
        }
    }
}

fn changes(profiles: &[&Profile]) -> u32 {
    profiles.iter().map(|profile| profile.changes.get()).sum()
}

impl Function {
    /// `None` if it is better left to the interpreter.
    fn new(profile: &'static Profile) -> Option<Self> {
        if profile.bytecode().len() > MAX_BYTECODE || profile.variables() > MAX_SLOTS / 2 {
            return None;
        }

        let instructions = bytecode::decode(profile);
        let is_unsupported = |instruction: &Instruction| instruction.op == Op::Unsupported;
        if instructions.iter().any(is_unsupported) {
            return None;
        }

        let graph = Graph::new(&instructions)?;
        if profile.can_suspend && !has_loop_without_suspension(&graph) {
            return None;
        }

        Some(Self {
            profile,
            live: liveness::analyse(&instructions, &graph),
            instructions,
            graph,
        })
    }
}

/// Leaving compiled code and entering it again takes longer than interpreting a few instructions.
fn has_loop_without_suspension(graph: &Graph) -> bool {
    let suspends = |block: &usize| graph.blocks[*block].follows_suspension;
    let mut heads = (0..graph.blocks.len()).filter(|block| graph.blocks[*block].members.is_some());
    heads.any(|head| !graph.within(head).iter().skip(1).any(suspends))
}
