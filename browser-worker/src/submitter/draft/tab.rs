//! The draft of this worker's tab.
//!
//! The draft is in memory, and the store has a copy under an id that only this tab writes to. The
//! page keeps the id in sessionStorage, where it survives a reload. Browsers copy sessionStorage
//! into a duplicated tab, so the id alone proves nothing: the worker also holds a Web Lock for it.
//! A stored draft whose lock is free is abandoned, and a new tab may take it.

use super::{Kind, Snapshot, released, store};
use crate::locks::Lock;
use crate::{clock, entropy};
use futures_util::lock::Mutex;
use gloo_timers::future::TimeoutFuture;
use page_protocol::submit::{DraftId, DraftNotice};
use shared::ids::JobId;
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::JsValue;

/// How often a tab asks for the lock of its id. After a reload, the browser may need a moment to
/// end the worker of the page before.
const LOCK_TRIES: u32 = 30;
/// Pause between two tries, ms.
const LOCK_PAUSE_MS: u32 = 100;

#[derive(Debug, Default)]
pub(in crate::submitter) struct TabDraft {
    /// `None` if the form is empty.
    current: RefCell<Option<Rc<Snapshot>>>,
    /// `None` until the tab first needs a draft.
    slot: Mutex<Option<Slot>>,
}

/// What a form is told about its draft.
#[derive(Debug)]
pub(in crate::submitter) struct Opened {
    pub(in crate::submitter) id: DraftId,
    pub(in crate::submitter) notice: Option<DraftNotice>,
}

impl TabDraft {
    /// `remembered` is the id that the page has found in sessionStorage.
    pub(in crate::submitter) async fn open(&self, remembered: Option<DraftId>) -> Opened {
        let mut guard = self.slot.lock().await;
        let mut notice = None;
        let slot = if let Some(slot) = guard.take() {
            let earlier = remembered.filter(|id| *id != slot.id && slot.lock.is_some());
            if let Some(id) = earlier
                && let Ok(Some(_)) = store::read(id).await
            {
                notice = Some(DraftNotice::SetAside);
            }
            slot
        } else {
            let (slot, snapshot) = match remembered {
                Some(id) => Slot::reclaim(id).await,
                None => Slot::for_new_tab().await,
            };
            if remembered.is_none() && snapshot.is_some() {
                notice = Some(DraftNotice::Recovered);
            }
            self.current.replace(snapshot);
            slot
        };
        let id = guard.insert(slot).id;
        // If deleting fails, the next form that opens tries again.
        if self.snapshot().is_none() {
            let _ = store::remove(id).await;
        }
        let _ = store::prune(id).await;
        Opened { id, notice }
    }

    /// `None` if the form is empty.
    pub(in crate::submitter) fn snapshot(&self) -> Option<Rc<Snapshot>> {
        self.current.borrow().clone()
    }

    /// The jobs of which the draft has data.
    pub(in crate::submitter) async fn jobs(&self) -> Vec<JobId> {
        match self.snapshot() {
            Some(snapshot) => snapshot.jobs().await,
            None => Vec::new(),
        }
    }

    /// Removes what the draft has of a deleted job.
    pub(in crate::submitter) async fn forget_job(&self, job: JobId) {
        if let Some(snapshot) = self.snapshot()
            && snapshot.jobs().await.contains(&job)
        {
            self.save(snapshot.without(job)).await;
        }
    }

    /// Saves what the form shows. `None` means that it is empty.
    pub(in crate::submitter) async fn save(&self, snapshot: Option<Snapshot>) {
        self.current.replace(snapshot.map(Rc::new));
        if let Some(slot) = &mut *self.slot.lock().await {
            // Calls may get the mutex in any order, so each one stores the newest state.
            let newest = self.current.borrow().clone();
            slot.store(newest).await;
        }
    }

    /// Ends the draft of a posted job. The next job must inherit nothing, least of all who may see
    /// it. A draft that the user has begun or changed since is kept.
    pub(in crate::submitter) async fn end(&self, posted: &Snapshot) {
        let is_posted = self.current.borrow().as_deref() == Some(posted);
        if is_posted {
            self.save(None).await;
        }
    }

    /// Makes the copy of a job the draft. The draft before is abandoned, not overwritten.
    pub(in crate::submitter) async fn begin_copy(&self, copy: Snapshot) {
        let mut guard = self.slot.lock().await;
        let (slot, snapshot) = Slot::with_copy(copy).await;
        self.current.replace(snapshot);
        *guard = Some(slot);
    }
}

/// The place of a tab in the store.
#[derive(Debug)]
struct Slot {
    id: DraftId,
    /// `None` in a browser without Web Locks.
    lock: Option<Lock>,
    /// What the store has under the id. `None` if that is nothing or unknown.
    stored: Option<Rc<Snapshot>>,
}

/// A slot and its draft.
type Claimed = (Slot, Option<Rc<Snapshot>>);

impl Slot {
    async fn new() -> Self {
        let id = DraftId(entropy::random_bytes().map_or(clock::now().0, u64::from_le_bytes));
        Self {
            id,
            lock: Lock::try_take(&store::name(id)).await.ok().flatten(),
            stored: None,
        }
    }

    /// The slot of a tab that has had one before, or that was duplicated from such a tab.
    async fn reclaim(id: DraftId) -> Claimed {
        let claimed = match wait_for_lock(id).await {
            Ok(Some(lock)) => Self::read(id, lock).await,
            // The draft belongs to another open tab.
            Ok(None) => None,
            // Without Web Locks, another open tab may have the same id. So this one takes a copy.
            Err(_) => match store::read(id).await {
                Ok(Some(snapshot)) => Some(Self::with_copy(snapshot).await),
                Ok(None) | Err(_) => None,
            },
        };
        match claimed {
            Some(claimed) => claimed,
            None => (Self::new().await, None),
        }
    }

    /// Takes the draft of an earlier release, or the newest abandoned one, or none.
    async fn for_new_tab() -> Claimed {
        if let Some(taken) = released::Taken::find().await {
            let claimed = Self::with_copy(taken.snapshot.clone()).await;
            taken.delete().await;
            return claimed;
        }
        let empty = Self::new().await;
        for id in store::prune(empty.id).await.unwrap_or_default() {
            if let Ok(Some(lock)) = Lock::try_take(&store::name(id)).await
                && let Some(claimed @ (_, Some(_))) = Self::read(id, lock).await
            {
                return claimed;
            }
        }
        (empty, None)
    }

    /// `None` if the store does not answer. The draft then stays there for a later tab.
    async fn read(id: DraftId, lock: Lock) -> Option<Claimed> {
        let stored = store::read(id).await.ok()?.map(Rc::new);
        let slot = Self {
            id,
            lock: Some(lock),
            stored: stored.clone(),
        };
        Some((slot, stored))
    }

    /// A new slot with a draft whose files come from elsewhere.
    async fn with_copy(mut copy: Snapshot) -> Claimed {
        let mut slot = Self::new().await;
        slot.store(Some(Rc::new(copy.clone()))).await;
        // Use the slot's own files from now on, so that the browser can free the originals.
        if let Ok(Some(own)) = store::read(slot.id).await {
            for kind in Kind::ALL {
                if !own.files.get(kind).is_empty() {
                    copy.files.set(kind, own.files.get(kind).to_vec());
                }
            }
        }
        let copy = Rc::new(copy);
        slot.stored = slot.stored.map(|_| Rc::clone(&copy));
        (slot, Some(copy))
    }

    /// If storing fails, only the draft is lost when the page is closed.
    async fn store(&mut self, snapshot: Option<Rc<Snapshot>>) {
        if let Some(new) = &snapshot
            && (snapshot == self.stored
                || store::write(self.id, new, self.stored.as_deref())
                    .await
                    .is_ok())
        {
            self.stored = snapshot;
        } else {
            // An older state must not come back after a reload.
            let _ = store::end(self.id).await;
            self.stored = None;
        }
    }
}

async fn wait_for_lock(id: DraftId) -> Result<Option<Lock>, JsValue> {
    for _ in 0..LOCK_TRIES {
        if let Some(lock) = Lock::try_take(&store::name(id)).await? {
            return Ok(Some(lock));
        }
        TimeoutFuture::new(LOCK_PAUSE_MS).await;
    }
    Ok(None)
}
