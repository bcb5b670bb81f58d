//! The submitter's key, and the client that signs with it.

use crate::keys::{self, ProfileKey};
use crate::submitter::api::{Api, connect};
use crate::submitter::key;
use crate::submitter::port::Port;
use crate::transport::FetchTransport;
use page_protocol::submit::{ErrorCode, FromSubmitter, KeyFacts, PageError};
use shared::crypto::key_file::{self, KeyRole};
use shared::ids::SubmitterKey;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use wasm_bindgen_futures::spawn_local;

/// The current key.
#[derive(Debug)]
struct Key {
    current: ProfileKey,
    /// Whether the user got the key file.
    is_saved: bool,
    /// Earlier keys that are still stored.
    earlier: Vec<SubmitterKey>,
}

#[derive(Debug)]
pub(super) struct Account {
    port: Port,
    key: RefCell<Option<Key>>,
    /// Whether the browser's storage was read.
    is_loaded: Cell<bool>,
    api: RefCell<Option<Rc<Api>>>,
}

impl Account {
    pub(super) fn new(port: Port) -> Self {
        Self {
            port,
            key: RefCell::default(),
            is_loaded: Cell::new(false),
            api: RefCell::default(),
        }
    }

    /// The public key, if one is loaded.
    pub(super) fn key(&self) -> Option<SubmitterKey> {
        Some(SubmitterKey(self.key.borrow().as_ref()?.current.public))
    }

    /// Whether this browser can read the key of `submitter`.
    pub(super) async fn has_key(&self, submitter: SubmitterKey) -> bool {
        self.load_key().await.is_ok() && self.key() == Some(submitter)
    }

    /// The client for the coordinator, made at first use.
    pub(super) async fn api(&self) -> Result<Rc<Api>, PageError> {
        if let Some(api) = &*self.api.borrow() {
            return Ok(Rc::clone(api));
        }
        self.load_key().await?;
        let key = self.key.borrow().as_ref().map(|key| key.current.clone());
        let api = Rc::new(connect(FetchTransport::new(key)).await?);
        // The user may have another key by now.
        if api.submitter_key() == self.key() {
            self.api.replace(Some(Rc::clone(&api)));
        }
        Ok(api)
    }

    pub(super) async fn load_key(&self) -> Result<(), PageError> {
        if !self.is_loaded.get() {
            self.set_key(key::load().await?).await;
        }
        Ok(())
    }

    async fn set_key(&self, key: Option<ProfileKey>) {
        let earlier = key::earlier(key.as_ref()).await;
        let is_saved = match &key {
            Some(key) => keys::was_downloaded(key.public).await,
            None => false,
        };
        self.key.replace(key.map(|current| Key {
            current,
            is_saved,
            earlier,
        }));
        self.is_loaded.set(true);
    }

    /// Makes a key unless there is one.
    pub(super) async fn make_key(&self) -> Result<(), PageError> {
        self.load_key().await?;
        if self.key().is_none() {
            let key = key::load_or_make().await?;
            self.use_key(key).await;
        }
        Ok(())
    }

    pub(super) async fn use_key(&self, key: ProfileKey) {
        // If it is the same key, keep the current object: it may still have the seed to save.
        if self.key() != Some(SubmitterKey(key.public)) {
            self.set_key(Some(key)).await;
            self.api.replace(None);
            key::tell_volunteer();
        }
        self.tell_key();
    }

    pub(super) fn tell_key(&self) {
        let facts = self.key.borrow().as_ref().map(|key| KeyFacts {
            key: SubmitterKey(key.current.public),
            storage: key.current.storage,
            can_save: key.current.unsaved.is_some(),
            is_saved: key.is_saved,
            earlier: key.earlier.clone(),
        });
        self.port.post(&FromSubmitter::Key(facts));
    }

    /// Tells the page whether the key may post here, after having it approved with a `code`.
    pub(super) async fn check_posting(&self, code: Option<String>) -> Result<(), PageError> {
        let approved = match code {
            Some(code) => self.approve_key(code).await,
            None => Ok(()),
        };
        let right = self.api().await?.posting_right().await?;
        self.port.post(&FromSubmitter::Posting(right));
        approved
    }

    pub(super) async fn ask_to_post(&self, note: String) -> Result<(), PageError> {
        self.make_key().await?;
        let right = self.api().await?.ask_to_post(note).await?;
        self.port.post(&FromSubmitter::Posting(right));
        Ok(())
    }

    async fn approve_key(&self, code: String) -> Result<(), PageError> {
        self.make_key().await?;
        self.api().await?.approve_own_key(code).await?;
        Ok(())
    }

    /// Gives the page the key file.
    pub(super) async fn export_key(&self) -> Result<(), PageError> {
        if let Some(key) = self.key() {
            keys::note_download(key.0).await;
        }
        let text = self.key.borrow_mut().as_mut().and_then(|key| {
            let secret = key.current.unsaved.as_ref()?;
            key.is_saved = true;
            Some(key_file::write(KeyRole::Submitter, secret))
        });
        let text = text
            .ok_or_else(|| PageError::new(ErrorCode::Key, "the key can no longer be read here"))?;
        self.port.post(&FromSubmitter::KeyFile { text });
        self.tell_key();
        Ok(())
    }

    /// Removes the seed: the user has saved the key file. The key can no longer be saved to a file.
    pub(super) fn forget_seed(&self) {
        if let Some(key) = &mut *self.key.borrow_mut() {
            key.current.unsaved = None;
            spawn_local(keys::forget_seed(key.current.public));
        }
        self.tell_key();
    }
}
