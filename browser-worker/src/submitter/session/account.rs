//! The submitter's key, and the client that signs with it.

use crate::keys::{self, ProfileKey};
use crate::submitter::api::{Api, connect};
use crate::submitter::calls::{Answer, Call, Router, Watchers};
use crate::submitter::key;
use crate::transport::FetchTransport;
use page_protocol::requests::account::{
    ApproveKey, AskToPost, ExportKey, ForgetSeed, GetPostingRight, ImportKey, LoadKey, MakeKey,
    ReplaceKey, UseEarlierKey, WatchKey,
};
use page_protocol::submit::{ErrorCode, KeyFacts, PageError};
use shared::crypto::key_file::{self, KeyRole};
use shared::ids::SubmitterKey;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use submitter::error::ClientError;
use wasm_bindgen_futures::spawn_local;

/// The current key.
#[derive(Debug)]
struct Key {
    current: ProfileKey,
    /// Whether the user got the key file.
    is_saved: bool,
    /// Earlier keys that are still stored.
    earlier: Vec<SubmitterKey>,
    /// Whether the server has refused it as stolen, when it was last asked.
    is_stolen: bool,
}

#[derive(Debug, Default)]
pub(super) struct Account {
    watchers: Watchers<WatchKey>,
    key: RefCell<Option<Key>>,
    /// Whether the browser's storage was read.
    is_loaded: Cell<bool>,
    api: RefCell<Option<Rc<Api>>>,
}

impl Account {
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
            is_stolen: false,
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

    async fn use_key(&self, key: ProfileKey) {
        // If it is the same key, keep the current object: it may still have the seed to save.
        if self.key() != Some(SubmitterKey(key.public)) {
            self.set_key(Some(key)).await;
            self.api.replace(None);
            key::tell_volunteer();
        }
        self.report_key();
    }

    /// Tells the pages whether the server refuses the key of `api` as stolen, if that is still the
    /// current key.
    pub(super) fn set_stolen(&self, api: &Api, is_stolen: bool) {
        if api.submitter_key() != self.key() {
            return;
        }

        let has_changed = self.key.borrow_mut().as_mut().is_some_and(|key| {
            let was_stolen = std::mem::replace(&mut key.is_stolen, is_stolen);
            was_stolen != is_stolen
        });
        if has_changed {
            self.report_key();
        }
    }

    /// Learns from an answer that [`key::is_stolen`] can judge whether the key counts as stolen.
    pub(super) fn note_answer<T>(&self, api: &Api, answer: &Result<T, ClientError>) {
        match answer {
            Ok(_) => self.set_stolen(api, false),
            Err(refusal) if key::is_stolen(refusal) => self.set_stolen(api, true),
            Err(_) => {}
        }
    }

    fn report_key(&self) {
        let facts = self.key.borrow().as_ref().map(|key| KeyFacts {
            key: SubmitterKey(key.current.public),
            storage: key.current.storage,
            can_save: key.current.unsaved.is_some(),
            is_saved: key.is_saved,
            earlier: key.earlier.clone(),
            is_stolen: key.is_stolen,
        });
        self.watchers.report(&facts);
    }
}

pub(super) fn add_handlers(router: &mut Router, account: &Rc<Account>) {
    router.on_call(account, watch_key);
    router.on(account, load_key);
    router.on(account, make_key);
    router.on(account, replace_key);
    router.on(account, import_key);
    router.on(account, use_earlier_key);
    router.on(account, export_key);
    router.on(account, forget_seed);
    router.on(account, get_posting_right);
    router.on(account, approve_key);
    router.on(account, ask_to_post);
}

async fn watch_key(account: &Account, _: WatchKey, call: Call<WatchKey>) -> Answer<WatchKey> {
    account.watchers.watch(call).await
}

async fn load_key(account: &Account, _: LoadKey) -> Answer<LoadKey> {
    account.load_key().await?;
    account.report_key();
    Ok(())
}

async fn make_key(account: &Account, _: MakeKey) -> Answer<MakeKey> {
    account.make_key().await?;
    account.report_key();
    Ok(())
}

async fn replace_key(account: &Account, _: ReplaceKey) -> Answer<ReplaceKey> {
    account.use_key(key::replace_with_new().await?).await;
    Ok(())
}

async fn import_key(account: &Account, ImportKey { text }: ImportKey) -> Answer<ImportKey> {
    account.use_key(key::import(&text).await?).await;
    Ok(())
}

async fn use_earlier_key(
    account: &Account,
    UseEarlierKey(key): UseEarlierKey,
) -> Answer<UseEarlierKey> {
    account.use_key(key::return_to(key).await?).await;
    Ok(())
}

async fn export_key(account: &Account, _: ExportKey) -> Answer<ExportKey> {
    if let Some(key) = account.key() {
        keys::note_download(key.0).await;
    }
    let text = account.key.borrow_mut().as_mut().and_then(|key| {
        let secret = key.current.unsaved.as_ref()?;
        key.is_saved = true;
        Some(key_file::write(KeyRole::Submitter, secret))
    });
    account.report_key();
    text.ok_or_else(|| PageError::new(ErrorCode::Key, "the key can no longer be read here"))
}

/// From now on, the key cannot be saved to a file.
async fn forget_seed(account: &Account, _: ForgetSeed) -> Answer<ForgetSeed> {
    if let Some(key) = &mut *account.key.borrow_mut() {
        key.current.unsaved = None;
        spawn_local(keys::forget_seed(key.current.public));
    }
    account.report_key();
    Ok(())
}

async fn get_posting_right(account: &Account, _: GetPostingRight) -> Answer<GetPostingRight> {
    let api = account.api().await?;
    let answer = api.posting_right().await;
    account.note_answer(&api, &answer);
    Ok(answer?)
}

async fn approve_key(account: &Account, ApproveKey { code }: ApproveKey) -> Answer<ApproveKey> {
    account.make_key().await?;
    account.api().await?.approve_own_key(code).await?;
    Ok(())
}

async fn ask_to_post(account: &Account, AskToPost { note }: AskToPost) -> Answer<AskToPost> {
    account.make_key().await?;
    Ok(account.api().await?.ask_to_post(note).await?)
}
