//! Calls between the compiler and the engine's files in `engine/jit/`.
//!
//! The program has one thread. The engine holds every profile, shape and object that the compiler
//! learns of, until [`stop`]. By then the compiler has been dropped.
#![expect(unsafe_code, reason = "the engine is written in C")]

use super::bytecode::CallKind;
use super::feedback::{Kinds, Site};
use super::layout::Layout;
use super::value::Boxed;
use super::with_compiler;
use crate::side_module::address_of;
use rquickjs::{Context, Function};
use std::cell::Cell;
use std::ffi::{CStr, CString, c_char, c_void};
use std::num::NonZeroU32;
use std::slice;

/// The engine's number for a name.
pub(super) type Atom = u32;

/// The address of an object that the engine holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(transparent)]
pub(super) struct Object(NonZeroU32);

/// The address of a shape that the engine holds: a prototype, and names of properties.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(transparent)]
pub(super) struct Shape(NonZeroU32);

/// The address of the address of a property's value. That value is [`Boxed::MISS`] while the
/// property may have moved.
#[derive(Debug, Clone, Copy)]
#[repr(transparent)]
pub(super) struct Lookup(NonZeroU32);

#[derive(Debug, Clone, Copy)]
#[repr(u32)]
pub(super) enum Access {
    Read,
    Getter,
    Add,
    ReadGlobal,
    WriteGlobal,
}

/// What an instruction has worked on.
#[derive(Debug, Clone, Copy, Default)]
#[repr(transparent)]
pub(super) struct Target(Option<NonZeroU32>);

/// `engine/jit.h` explains the fields.
#[derive(Debug)]
#[repr(C)]
pub(super) struct Profile {
    bytecode: *const u8,
    sites: Cell<*const RawSite>,
    constants: *const Boxed,
    length: u32,
    constant_count: u32,
    pub(super) arg_count: usize,
    pub(super) var_count: usize,
    pub(super) is_strict: bool,
    pub(super) can_suspend: bool,
    pub(super) is_derived_constructor: bool,
    pub(super) has_captured_variables: bool,
    pub(super) is_self_contained: Cell<bool>,
    pub(super) is_provisional: Cell<bool>,
    pub(super) number: Cell<usize>,
    code: Cell<u32>,
    words: Cell<u32>,
    pub(super) patience: Cell<i32>,
    pub(super) changes: Cell<u32>,
}

#[repr(C)]
struct RawSite {
    site: Cell<Site>,
    slots: Cell<*const Kinds>,
    slot_count: Cell<usize>,
}

/// A call that runs as compiled code.
#[derive(Debug, Clone, Copy)]
#[repr(transparent)]
pub(super) struct Activation(*mut c_void);

#[derive(Debug)]
#[repr(C)]
pub(super) struct Opcode {
    name: *const c_char,
    format: *const c_char,
    pub(super) size: u8,
    pub(super) pops: u8,
    pub(super) pushes: u8,
}

#[derive(Debug, Clone, Copy)]
#[repr(C)]
pub(super) struct Originals {
    pub(super) array_shape: Shape,
    pub(super) array_prototype: Object,
    pub(super) object_prototype: Object,
    pub(super) string_prototype: Object,
    pub(super) array_iterators: Object,
    pub(super) array_values: Object,
    pub(super) array_next: Object,
}

#[derive(Debug, Clone, Copy, Default)]
#[repr(C)]
pub(super) struct ShapeFacts {
    pub(super) prototype: Option<Object>,
    pub(super) count: u32,
    /// Properties that its objects have room for.
    pub(super) size: u32,
}

unsafe extern "C" {
    safe static jit_opcodes: [Opcode; 256];
    safe static jit_layout: Layout;
    safe static jit_helpers: [u32; super::assembler::HELPERS];

    fn jit_start(context: *mut c_void, script: *const c_char, is_eager: bool);
    fn jit_stop();
    fn jit_hold(value: Boxed);
    fn jit_originals(originals: *mut Originals);
    safe fn jit_make_sites(profile: &Profile) -> bool;
    fn jit_stop_watching(profile: &Profile) -> bool;
    safe fn jit_progress() -> u64;
    fn jit_is_captured(profile: &Profile, variable: usize) -> bool;
    fn jit_text(atom: Atom) -> Boxed;
    fn jit_letter(code: u32) -> Boxed;
    fn jit_letter_code(value: Boxed) -> i32;
    fn jit_global_constant(atom: Atom) -> Boxed;
    fn jit_is_plain_name(class: u32, atom: Atom) -> bool;
    fn jit_lookup(start: Option<Object>, atom: Atom, access: Access) -> Option<Lookup>;
    safe fn jit_look(lookup: Lookup) -> Boxed;
    safe fn jit_find_in_shape(shape: Shape, atom: Atom, flags: &mut u32) -> i32;
    safe fn jit_describe_shape(shape: Shape, facts: &mut ShapeFacts);
    safe fn jit_empty_shape(prototype: Object) -> Shape;
    fn jit_next_shape(shape: Shape, atom: Atom) -> Shape;
    safe fn jit_class_of(object: Object) -> u8;
    safe fn jit_constructor_profile(object: Object) -> Option<&'static Profile>;
    safe fn jit_built_in_name(object: Object, code: &mut u32) -> *const c_char;

    fn jit_slot(activation: Activation, index: usize) -> *mut Boxed;
    fn jit_set_position(activation: Activation, at: u32, depth: usize);
    fn jit_push_inlined(activation: Activation, argc: usize, kind: u32, this: Boxed);
    fn jit_retain(value: Boxed);
    fn jit_release(value: Boxed);
    fn jit_iterated_array(iterator: Boxed, next: Boxed, index: &mut u32) -> Boxed;
    fn jit_new_array_iterator(array: Boxed, index: u32) -> Boxed;
}

#[unsafe(no_mangle)]
extern "C" fn jit_prepare(profile: &'static Profile) -> bool {
    with_compiler(|compiler| compiler.prepare(profile))
}

#[unsafe(no_mangle)]
extern "C" fn jit_compile(profile: &'static Profile) {
    with_compiler(|compiler| compiler.reconsider(profile));
}

#[unsafe(no_mangle)]
extern "C" fn jit_enter(activation: Activation, profile: &'static Profile, at: u32) -> i32 {
    let entry = with_compiler(|compiler| compiler.enter(activation, profile, at));
    entry.map_or(-1, u32::cast_signed)
}

#[unsafe(no_mangle)]
extern "C" fn jit_leave(activation: Activation, exit: usize, is_interrupted: bool) {
    with_compiler(|compiler| compiler.leave(activation, exit, is_interrupted));
}

extern "C" fn draw_random() -> f64 {
    with_compiler(|compiler| {
        compiler
            .random
            .as_ref()
            .map_or(0.0, |(_, random)| random.number())
    })
}

/// The place in the table of the function that gives the next random number.
pub(super) fn random_code() -> u32 {
    address_of(draw_random as *const ())
}

pub(super) fn start(context: &Context, is_eager: bool) {
    let script = CString::new(crate::script::NAME).expect("it has no NUL");
    // SAFETY: `Compiling` calls `stop` before the context is freed.
    unsafe { jit_start(context.as_raw().as_ptr().cast(), script.as_ptr(), is_eager) }
}

pub(super) fn stop() {
    // SAFETY: Only `Compiling` calls this, once, when no script is running.
    unsafe { jit_stop() }
}

pub(super) fn hold(function: &Function<'_>) -> Object {
    let value = Boxed(function.as_raw());
    // SAFETY: The function is alive.
    unsafe { jit_hold(value) };
    Object::held(value).expect("a function is an object")
}

/// The calls and jumps that all compiled code has counted.
pub(super) fn progress() -> u64 {
    jit_progress()
}

pub(super) fn layout() -> &'static Layout {
    &jit_layout
}

/// The place of a helper in the table.
pub(super) fn helper_code(number: usize) -> u32 {
    jit_helpers[number]
}

pub(super) fn originals() -> Originals {
    let mut originals = std::mem::MaybeUninit::uninit();
    // SAFETY: The engine fills in every field.
    unsafe {
        jit_originals(originals.as_mut_ptr());
        originals.assume_init()
    }
}

/// The engine holds the string from now on.
pub(super) fn text(atom: Atom) -> Boxed {
    // SAFETY: Atoms come from bytecode that the engine holds.
    unsafe { jit_text(atom) }
}

/// The string of this character. Compiled code finds all of them at [`Layout::letters`] afterwards.
pub(super) fn letter(code: u8) -> Boxed {
    // SAFETY: The engine has 256 of them.
    unsafe { jit_letter(code.into()) }
}

/// The code of a constant that is one 8-bit character.
pub(super) fn letter_code(constant: Boxed) -> Option<u8> {
    // SAFETY: The engine holds constants.
    u8::try_from(unsafe { jit_letter_code(constant) }).ok()
}

pub(super) fn global_constant(atom: Atom) -> Option<Boxed> {
    // SAFETY: As for `text`.
    let value = unsafe { jit_global_constant(atom) };
    (value != Boxed::MISS).then_some(value)
}

/// Whether an object of this class lacks the property if its shape does.
pub(super) fn is_plain_name(class: u8, atom: Atom) -> bool {
    // SAFETY: As for `text`. Classes come from objects.
    unsafe { jit_is_plain_name(class.into(), atom) }
}

impl Opcode {
    pub(super) fn of(byte: u8) -> &'static Self {
        &jit_opcodes[usize::from(byte)]
    }

    pub(super) fn name(&self) -> &'static [u8] {
        // SAFETY: The opcodes of bytecode have constant names.
        unsafe { CStr::from_ptr(self.name) }.to_bytes()
    }

    pub(super) fn format(&self) -> &'static [u8] {
        // SAFETY: As for `name`.
        unsafe { CStr::from_ptr(self.format) }.to_bytes()
    }
}

impl Object {
    /// The value must be a constant, or come from [`Lookup::value`].
    pub(super) fn held(value: Boxed) -> Option<Self> {
        if !value.is_object() {
            return None;
        }
        NonZeroU32::new(value.payload()).map(Self)
    }

    pub(super) const fn address(self) -> u32 {
        self.0.get()
    }

    pub(super) fn class(self) -> u8 {
        jit_class_of(self)
    }

    /// The shape of a new object that has this prototype.
    pub(super) fn empty_heir(self) -> Shape {
        jit_empty_shape(self)
    }

    pub(super) fn constructor_profile(self) -> Option<&'static Profile> {
        jit_constructor_profile(self)
    }

    /// Its name in `jit_built_in_name`, and the place of its code in the table.
    pub(super) fn built_in(self) -> Option<(&'static [u8], u32)> {
        let mut code = 0;
        let name = jit_built_in_name(self, &mut code);
        if name.is_null() {
            return None;
        }

        // SAFETY: A name is a constant.
        let name = unsafe { CStr::from_ptr(name) };
        Some((name.to_bytes(), code))
    }
}

impl Shape {
    pub(super) const fn address(self) -> u32 {
        self.0.get()
    }

    pub(super) fn facts(self) -> ShapeFacts {
        let mut facts = ShapeFacts::default();
        jit_describe_shape(self, &mut facts);
        facts
    }

    /// The index and the flags of a property.
    pub(super) fn find(self, atom: Atom) -> Option<(u32, u32)> {
        let mut flags = 0;
        let index = u32::try_from(jit_find_in_shape(self, atom, &mut flags)).ok()?;
        Some((index, flags))
    }

    /// The shape after an assignment has added this property.
    pub(super) fn with(self, atom: Atom) -> Self {
        // SAFETY: As for `text`.
        unsafe { jit_next_shape(self, atom) }
    }
}

impl Lookup {
    /// `None` unless the property can be accessed in this way today.
    pub(super) fn new(start: Option<Object>, atom: Atom, access: Access) -> Option<Self> {
        // SAFETY: As for `text`.
        unsafe { jit_lookup(start, atom, access) }
    }

    pub(super) const fn address(self) -> u32 {
        self.0.get()
    }

    /// Today's value, or the getter.
    pub(super) fn value(self) -> Boxed {
        jit_look(self)
    }
}

/// [`super::feedback`] knows which of these a target is.
impl Target {
    pub(super) const fn is_none(self) -> bool {
        self.0.is_none()
    }

    pub(super) fn object(self) -> Option<Object> {
        self.0.map(Object)
    }

    pub(super) fn shape(self) -> Option<Shape> {
        self.0.map(Shape)
    }

    pub(super) fn profile(self) -> Option<&'static Profile> {
        let pointer = std::ptr::with_exposed_provenance::<Profile>(self.0?.get() as usize);
        // SAFETY: The caller has checked the target's class.
        unsafe { pointer.as_ref() }
    }
}

impl Profile {
    pub(super) fn address(&self) -> u32 {
        address_of(self)
    }

    pub(super) const fn bytecode(&self) -> &[u8] {
        // SAFETY: The copy lives as long as the profile, and never changes.
        unsafe { slice::from_raw_parts(self.bytecode, self.length as usize) }
    }

    pub(super) fn constant(&self, index: u32) -> Boxed {
        assert!(index < self.constant_count, "no such constant");
        // SAFETY: The index is inside the function's constants.
        unsafe { *self.constants.add(index as usize) }
    }

    /// Arguments and variables, which are numbered in this order.
    pub(super) const fn variables(&self) -> usize {
        self.arg_count + self.var_count
    }

    /// Closures can reach such a variable, so it stays in the frame.
    pub(super) fn is_captured(&self, variable: usize) -> bool {
        // SAFETY: The engine is asked only about variables that exist.
        variable < self.variables() && unsafe { jit_is_captured(self, variable) }
    }

    /// Returns false if there is not enough memory.
    pub(super) fn make_sites(&self) -> bool {
        jit_make_sites(self)
    }

    pub(super) const fn is_watched(&self) -> bool {
        !self.sites.get().is_null()
    }

    /// Leaves the function to the interpreter. Returns false while compiled code of it is running.
    pub(super) fn stop_watching(&self) -> bool {
        assert!(self.is_watched(), "it is not watched");
        // SAFETY: No reference to a site outlives a method of the profile.
        unsafe { jit_stop_watching(self) }
    }

    fn raw_site(&self, at: u32) -> &RawSite {
        assert!(self.is_watched() && at <= self.length, "no such site");
        // SAFETY: There is a site for each byte, and one more.
        unsafe { &*self.sites.get().add(at as usize) }
    }

    pub(super) fn site(&self, at: u32) -> Site {
        self.raw_site(at).site.get()
    }

    pub(super) fn set_site(&self, at: u32, site: Site) {
        self.raw_site(at).site.set(site);
    }

    /// What the frame's slots have held at an instruction where compiled code can take over.
    pub(super) fn slots(&self, at: u32) -> Option<Vec<Kinds>> {
        let site = self.raw_site(at);
        let slots = site.slots.get();
        if slots.is_null() {
            return None;
        }

        // SAFETY: The engine has allocated so many.
        let kinds = unsafe { slice::from_raw_parts(slots, site.slot_count.get()) };
        Some(kinds.to_vec())
    }

    /// `code` is the place of a loaded function in the table.
    pub(super) fn install(&self, code: u32, words: u32) {
        self.code.set(code);
        self.words.set(words);
    }
}

/// Only [`super::transfer`] calls these, with slots and values that compiled code has described.
impl Activation {
    pub(super) fn slot(self, index: usize) -> Boxed {
        // SAFETY: The slot is in the frame.
        unsafe { *jit_slot(self, index) }
    }

    /// The frame takes the value. What the slot has held is not released.
    pub(super) fn set_slot(self, index: usize, value: Boxed) {
        // SAFETY: As for `slot`.
        unsafe { *jit_slot(self, index) = value }
    }

    pub(super) fn set_position(self, at: u32, depth: usize) {
        // SAFETY: The instruction has so many values on its stack.
        unsafe { jit_set_position(self, at, depth) }
    }

    /// Makes a call that was inlined. The activation is then the callee's.
    pub(super) fn push_inlined(self, argc: usize, kind: CallKind, this: Boxed) {
        // SAFETY: The operands are on the stack.
        unsafe { jit_push_inlined(self, argc, kind.bits(), this) }
    }
}

/// Only [`super::transfer`] calls these, with values that are alive.
impl Boxed {
    pub(super) fn retain(self) {
        // SAFETY: See above.
        unsafe { jit_retain(self) }
    }

    pub(super) fn release(self) {
        // SAFETY: The caller owns a reference.
        unsafe { jit_release(self) }
    }

    /// The borrowed array and the next index, if this is a plain iterator that nothing else knows.
    pub(super) fn iterated_array(self, next: Self) -> Option<(Self, u32)> {
        let mut index = 0;
        // SAFETY: See above.
        let array = unsafe { jit_iterated_array(self, next, &mut index) };
        (array != Self::MISS).then_some((array, index))
    }

    pub(super) fn new_array_iterator(self, index: u32) -> Self {
        // SAFETY: See above.
        unsafe { jit_new_array_iterator(self, index) }
    }
}
