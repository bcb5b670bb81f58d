//! Buffers of one read or write: an array of (pointer, length) pairs in the guest's memory.

use super::memory::{GuestMemory, check};
use super::{Errno, Fuel, WasiResult, low_half};

const IOVEC_BYTES: usize = 8;
/// Number of pairs read from the guest at once. A guest may pass 2^29 of them, so they are never
/// all held.
const BATCH: usize = 64;

/// An array of buffers that were all inside the memory when it was checked.
#[derive(Debug, Clone, Copy)]
pub(super) struct Iovecs {
    at: u32,
    count: u32,
    total: u64,
}

impl Iovecs {
    /// Checks the array and every buffer in it. This charges fuel for the array, because a guest
    /// may pass millions of empty buffers.
    pub(super) fn checked(
        memory: &mut impl GuestMemory,
        fuel: &mut Fuel,
        at: u32,
        count: u32,
    ) -> Result<Self, WasiResult> {
        let bytes = u64::from(count) * IOVEC_BYTES as u64;
        check(memory, at, bytes)?;
        fuel.charge_for_bytes(bytes)?;
        let mut iovecs = Self {
            at,
            count,
            total: 0,
        };
        let mut total = 0;
        iovecs.each(memory, |memory, at, len| {
            check(memory, at, u64::from(len))?;
            total += u64::from(len);
            Ok(true)
        })?;
        iovecs.total = total;
        Ok(iovecs)
    }

    /// Size of all buffers together, bytes.
    pub(super) const fn total(&self) -> u64 {
        self.total
    }

    /// How many of `left` bytes a read moves. The count that the guest gets has 32 bits.
    pub(super) fn readable(&self, left: u64) -> u32 {
        u32::try_from(self.total.min(left)).unwrap_or(u32::MAX)
    }

    /// Visits the buffers in order until `visit` returns false.
    ///
    /// A buffer may lie over the array itself, so a visit can change the pairs after it to any
    /// address and length. `visit` must move no more than was paid for. Memory accesses check the
    /// address again.
    pub(super) fn each<M: GuestMemory>(
        &self,
        memory: &mut M,
        mut visit: impl FnMut(&mut M, u32, u32) -> Result<bool, WasiResult>,
    ) -> Result<(), WasiResult> {
        let mut batch = [0; BATCH * IOVEC_BYTES];
        let mut at = u64::from(self.at);
        let mut left = usize::try_from(self.count).map_err(|_| Errno::Fault)?;
        while left > 0 {
            let size = left.min(BATCH) * IOVEC_BYTES;
            let pairs = batch.get_mut(..size).ok_or(Errno::Fault)?;
            memory.read(low_half(at), pairs)?;
            for pair in pairs.as_chunks::<IOVEC_BYTES>().0 {
                let pair = u64::from_le_bytes(*pair);
                if !visit(memory, low_half(pair), low_half(pair >> 32))? {
                    return Ok(());
                }
            }
            at += size as u64;
            left -= left.min(BATCH);
        }
        Ok(())
    }
}

/// Fills the guest's buffers from a source with `left` unread bytes. Writes the number of moved
/// bytes to `count_at`. `array` is the address of the array and its length in pairs.
///
/// `read` gets an address and a length. It moves as many bytes of the source there, or all that are
/// left, and returns their number.
pub(super) fn fill_buffers<M: GuestMemory>(
    memory: &mut M,
    fuel: &mut Fuel,
    array: (u32, u32),
    count_at: u32,
    left: u64,
    mut read: impl FnMut(&mut M, &mut Fuel, u32, u32) -> Result<u32, WasiResult>,
) -> Result<(), WasiResult> {
    let iovecs = Iovecs::checked(memory, fuel, array.0, array.1)?;
    check(memory, count_at, 4)?;
    let paid = iovecs.readable(left);
    fuel.charge_for_bytes(paid.into())?;
    let mut done = 0_u32;
    iovecs.each(memory, |memory, at, len| {
        let now = read(memory, fuel, at, len.min(paid - done))?;
        done += now;
        Ok(now == len)
    })?;
    memory.write(count_at, &done.to_le_bytes())?;
    Ok(())
}
