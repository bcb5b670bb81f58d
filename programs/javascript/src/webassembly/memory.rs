//! A package's memory: a block of the program's heap, which may move when it grows.

use super::class::{Traced, impl_class};
use super::convention::{PAGE_BYTES, State, Stop};
use super::realm::Realm;
use crate::side_module::{address_of, narrow};
use rquickjs::{ArrayBuffer, Class, Exception, Result, Value};
use std::arch::wasm32;
use std::cell::{Cell, RefCell};
use std::hint::black_box;
use std::rc::{Rc, Weak};

/// What 32-bit addresses can reach.
const MAX_PAGES: u64 = 1 << 16;
/// The least step by which [`extend_heap_behind`] fills the holes of the heap.
const PROBE_BYTES: usize = 1 << 20;

const NO_ROOM: &str = "out of memory for the memory of a WebAssembly module";

/// A buffer shares them, because a script may keep its views longer than the memory.
#[derive(Debug, Clone, Default)]
pub(super) struct Bytes(pub(super) Rc<RefCell<Vec<u8>>>);

pub(super) struct Memory<'js> {
    realm: Class<'js, Realm<'js>>,
    bytes: Bytes,
    pub(super) maximum: Option<u64>,
    /// The `ArrayBuffer`, if the script has asked for it since the last growth.
    buffer: Traced<Option<Value<'js>>>,
    /// The states of the instances that use it.
    users: RefCell<Vec<Weak<[Cell<u32>]>>>,
}

impl_class!(Memory<'js>, "WebAssembly.Memory", [realm, buffer]);

impl<'js> Memory<'js> {
    pub(super) fn new(
        realm: &Class<'js, Realm<'js>>,
        pages: u64,
        maximum: Option<u64>,
    ) -> Result<Class<'js, Self>> {
        let memory = Self {
            realm: realm.clone(),
            bytes: Bytes::default(),
            maximum,
            buffer: Traced::default(),
            users: RefCell::default(),
        };

        realm.borrow().collect_if_due();
        if memory.grow(pages).is_none() {
            return Err(Exception::throw_range(realm.ctx(), NO_ROOM));
        }
        Class::instance(realm.ctx().clone(), memory)
    }

    pub(super) fn pages(&self) -> u32 {
        narrow(self.bytes.0.borrow().len() / PAGE_BYTES)
    }

    pub(super) fn buffer(&self) -> Result<Value<'js>> {
        if let Some(buffer) = &*self.buffer.borrow() {
            return Ok(buffer.clone());
        }

        let buffer = ArrayBuffer::from_source(self.realm.ctx().clone(), self.bytes.clone())?;
        self.buffer.replace(Some(buffer.as_value().clone()));
        Ok(buffer.into_value())
    }

    pub(super) fn add_user(&self, state: &State) {
        self.users.borrow_mut().push(Rc::downgrade(&state.0));
        self.inform_users();
    }

    fn inform_users(&self) {
        let mut bytes = self.bytes.0.borrow_mut();
        self.users.borrow_mut().retain(|user| {
            let Some(state) = user.upgrade() else {
                return false;
            };
            state[State::BASE].set(address_of(bytes.as_mut_ptr()));
            state[State::SIZE].set(narrow(bytes.len()));
            true
        });
    }

    /// Returns the earlier number of pages, or `None` if it cannot grow so much.
    pub(super) fn grow(&self, further_pages: u64) -> Option<u32> {
        let old_pages = self.pages();
        if u64::from(old_pages) + further_pages > self.maximum.unwrap_or(MAX_PAGES) {
            return None;
        }
        let further = usize::try_from(further_pages)
            .ok()?
            .checked_mul(PAGE_BYTES)?;

        // A script that has transferred the buffer still has the bytes, so they cannot move.
        let buffer = self
            .buffer
            .borrow()
            .clone()
            .and_then(ArrayBuffer::from_value);
        let owners = 1 + usize::from(buffer.is_some());
        if Rc::strong_count(&self.bytes.0) > owners {
            return None;
        }

        let try_to_extend = || extend(&mut self.bytes.0.borrow_mut(), further);
        try_to_extend().or_else(|| {
            self.realm.ctx().run_gc();
            try_to_extend()
        })?;
        self.realm.borrow().note_allocation(further);

        if let Some(mut buffer) = buffer {
            buffer.detach();
        }
        self.buffer.take();
        self.inform_users();
        Some(old_pages)
    }

    pub(super) fn write(&self, address: usize, data: &[u8]) -> std::result::Result<(), Stop> {
        let mut bytes = self.bytes.0.borrow_mut();
        let place = bytes
            .get_mut(address..)
            .and_then(|rest| rest.get_mut(..data.len()));
        place.ok_or(Stop::MemoryBounds)?.copy_from_slice(data);
        Ok(())
    }
}

fn extend(bytes: &mut Vec<u8>, further: usize) -> Option<()> {
    if !bytes.is_empty() {
        extend_heap_behind(bytes.as_ptr_range().end.addr(), further);
    }

    bytes.try_reserve_exact(further).ok()?;
    bytes.resize(bytes.len() + further, 0);
    Some(())
}

/// Lets a block that ends the heap grow without a second copy.
///
/// The allocator, dlmalloc, extends a block only into space that it already has
/// (`try_realloc_chunk`). So this allocates until the heap has grown, and frees all of that again.
fn extend_heap_behind(block_end: usize, further: usize) {
    let probe_bytes = further.max(PROBE_BYTES);
    let heap_end = wasm32::memory_size::<0>() * PAGE_BYTES;
    if heap_end - block_end > probe_bytes {
        return;
    }

    let mut probes = Vec::with_capacity(block_end / probe_bytes + 1);
    loop {
        let mut probe = Vec::<u8>::new();
        let is_refused = probe.try_reserve_exact(probe_bytes).is_err();
        if is_refused || black_box(probe.as_ptr()).addr() > block_end {
            return;
        }
        probes.push(probe);
    }
}
