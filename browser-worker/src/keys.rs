//! Ed25519 keys of a browser profile. Each is stored in WebCrypto, where scripts cannot read it. If
//! that fails, its seed is stored encrypted, or the key lasts until the window closes. Signatures
//! are always verified by `shared::crypto`. A stored key is never overwritten, because it may be
//! its owner's only access to their results.

mod sealed;
mod unsaved;
mod web_crypto;

pub use unsaved::{forget as forget_seed, note_download, was_downloaded};

use crate::clock;
use crate::database::{Database, DatabaseError};
use crate::entropy::random_bytes;
use gloo_timers::future::TimeoutFuture;
use js_sys::{Object, Reflect, Uint8Array};
use page_protocol::volunteer::KeyStorage;
use sealed::Sealed;
use shared::crypto::SecretKey;
use shared::ids::Signature;
use std::fmt;
use std::pin::Pin;
use std::rc::Rc;
use wasm_bindgen::{JsCast as _, JsValue};
use web_crypto::WebCryptoKey;

/// Name of the volunteer's key.
pub const NODE: &str = "node-key";
/// Name of the submitter's key.
pub const SUBMITTER: &str = "submitter-key";

/// Pauses between attempts to open the storage, ms. Browsers sometimes lose the process behind the
/// storage and start it again.
const TRIES_AFTER_MS: [u32; 3] = [100, 400, 1000];
/// Separates the name of an archived key from the time when it was archived.
const ARCHIVED: &str = " until ";
/// Field of a stored record that holds the public key.
const PUBLIC: &str = "public";

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum KeyError {
    #[error("this browser gives no randomness")]
    Entropy,
    /// The storage cannot be read. No new key is made, because there may be one already.
    #[error("{0}")]
    Unreadable(DatabaseError),
    /// The stored key is unusable. It is not replaced, because its owner may still need it.
    #[error("the key that this browser keeps cannot be read: {0}")]
    Damaged(String),
    #[error("this browser cannot sign: {0}")]
    Signing(String),
}

pub trait Signer: fmt::Debug {
    fn sign(&self, message: Vec<u8>) -> Signing;
}

/// Future of a signature.
pub type Signing = Pin<Box<dyn Future<Output = Result<Signature, KeyError>>>>;

impl Signer for SecretKey {
    fn sign(&self, message: Vec<u8>) -> Signing {
        let signature = Self::sign(self, &message);
        Box::pin(std::future::ready(Ok(signature)))
    }
}

#[derive(Debug, Clone)]
pub struct ProfileKey {
    pub public: [u8; 32],
    /// How the browser stores the key.
    pub storage: KeyStorage,
    /// The secret key, while it can still be saved to a file: until [`forget_seed`], and for the rest
    /// of that session.
    pub unsaved: Option<SecretKey>,
    signer: Rc<dyn Signer>,
}

impl ProfileKey {
    pub fn sign(&self, message: Vec<u8>) -> Signing {
        self.signer.sign(message)
    }
}

/// Loads a key. `None` if there is none, also in a browser that stores nothing.
pub async fn load(name: &str) -> Result<Option<ProfileKey>, KeyError> {
    match open().await? {
        Some(database) => read(&database, name).await,
        None => Ok(None),
    }
}

/// Loads a key. Makes and stores a new one if there is none.
pub async fn load_or_make(name: &str) -> Result<ProfileKey, KeyError> {
    let database = open().await?;
    if let Some(database) = &database
        && let Some(key) = read(database, name).await?
    {
        return Ok(key);
    }
    let secret = new_secret()?;
    let Some(database) = database else {
        return Ok(in_memory(secret));
    };
    let Some(keepable) = Keepable::of(&database, &secret).await else {
        return Ok(in_memory(secret));
    };
    if database.add(name, &keepable.record).await.is_ok() {
        unsaved::keep(&database, &secret).await;
        return Ok(keepable.kept(secret));
    }
    // If another tab stored a key in the meantime, that one counts.
    let others = read(&database, name).await?;
    Ok(others.unwrap_or_else(|| in_memory(secret)))
}

/// Makes a new key and [replaces](replace) the stored one with it.
pub async fn replace_with_new(name: &str) -> Result<ProfileKey, KeyError> {
    Ok(replace_and_keep_seed(name, new_secret()?).await)
}

/// Like [`replace`], but the key can be saved to a file later.
pub async fn replace_and_keep_seed(name: &str, secret: SecretKey) -> ProfileKey {
    let key = replace(name, secret.clone()).await;
    if key.storage != KeyStorage::Memory
        && let Ok(Some(database)) = open().await
    {
        unsaved::keep(&database, &secret).await;
    }
    key
}

fn new_secret() -> Result<SecretKey, KeyError> {
    let seed = random_bytes().ok_or(KeyError::Entropy)?;
    Ok(SecretKey::from_seed(&seed))
}

/// Stores a key that was read from a file and archives the previous one. If storing fails, the
/// previous key stays, and the new one lasts until the window closes.
pub async fn replace(name: &str, secret: SecretKey) -> ProfileKey {
    forget_seed(secret.public_bytes()).await;
    match store_instead(name, &secret).await {
        Some(keepable) => keepable.kept(secret),
        None => in_memory(secret),
    }
}

async fn store_instead(name: &str, secret: &SecretKey) -> Option<Keepable> {
    let database = open().await.ok()??;
    let keepable = Keepable::of(&database, secret).await?;
    let kept = replace_record(&database, name, &keepable.record).await;
    kept.ok().map(|()| keepable)
}

/// Stores a record. If there is a record of another key, that is archived first.
async fn replace_record(
    database: &Database,
    name: &str,
    record: &JsValue,
) -> Result<(), DatabaseError> {
    let before = database.get(name).await?;
    let public = |record| bytes::<32>(record, PUBLIC).ok();
    if before.is_object() && public(&before) != public(record) {
        let archived = format!("{name}{ARCHIVED}{}", clock::now().0);
        database.add(&archived, &before).await?;
    }
    database.replace(name, record).await
}

/// Archived records of this name with their public keys, newest first, one for each key.
async fn archived_records(database: &Database, name: &str) -> Vec<([u8; 32], JsValue)> {
    let names = database.names().await.unwrap_or_default();
    let beginning = format!("{name}{ARCHIVED}");
    let archives = names.iter().filter(|name| name.starts_with(&beginning));
    let mut found: Vec<([u8; 32], JsValue)> = Vec::new();
    for archived in archives.rev() {
        if let Ok(record) = database.get(archived).await
            && let Ok(public) = bytes(&record, PUBLIC)
            && !found.iter().any(|(other, _)| *other == public)
        {
            found.push((public, record));
        }
    }
    found
}

/// Public keys that were archived under this name, newest first.
pub async fn earlier(name: &str) -> Vec<[u8; 32]> {
    let Ok(Some(database)) = open().await else {
        return Vec::new();
    };
    let found = archived_records(&database, name).await;
    found.into_iter().map(|(public, _)| public).collect()
}

/// Loads the key of this name and all its archived keys, each once.
pub async fn load_all(name: &str) -> Result<Vec<ProfileKey>, KeyError> {
    let Some(database) = open().await? else {
        return Ok(Vec::new());
    };

    let mut all = Vec::from_iter(read(&database, name).await?);
    for (public, record) in archived_records(&database, name).await {
        if all.iter().all(|key| key.public != public) {
            all.push(key_in(&database, &record).await?);
        }
    }
    Ok(all)
}

/// Uses an archived key again. The current one is archived.
pub async fn return_to(name: &str, public: [u8; 32]) -> Result<ProfileKey, KeyError> {
    let missing = || KeyError::Damaged("it is not there".into());
    let database = open().await?.ok_or_else(missing)?;
    let found = archived_records(&database, name).await;
    let record = found.into_iter().find(|(other, _)| *other == public);
    let (_, record) = record.ok_or_else(missing)?;
    let exchanged = replace_record(&database, name, &record).await;
    exchanged.map_err(KeyError::Unreadable)?;
    read(&database, name).await?.ok_or_else(missing)
}

/// Opens the database, with retries. `None` if the browser stores nothing for this site.
async fn open() -> Result<Option<Database>, KeyError> {
    let mut pauses = TRIES_AFTER_MS.into_iter();
    loop {
        match Database::open().await {
            Ok(database) => return Ok(Some(database)),
            Err(DatabaseError::Forbidden(_)) => return Ok(None),
            Err(error) => match pauses.next() {
                Some(pause_ms) => TimeoutFuture::new(pause_ms).await,
                None => return Err(KeyError::Unreadable(error)),
            },
        }
    }
}

async fn read(database: &Database, name: &str) -> Result<Option<ProfileKey>, KeyError> {
    let record = database.get(name).await.map_err(KeyError::Unreadable)?;
    if !record.is_object() {
        return Ok(None);
    }
    key_in(database, &record).await.map(Some)
}

async fn key_in(database: &Database, record: &JsValue) -> Result<ProfileKey, KeyError> {
    let public = bytes(record, PUBLIC)?;
    let (storage, signer): (_, Rc<dyn Signer>) = match WebCryptoKey::read(record) {
        Some(key) => (KeyStorage::WebCrypto, Rc::new(key)),
        None => (
            KeyStorage::Wrapped,
            Rc::new(Sealed::read(record)?.open().await?),
        ),
    };
    Ok(ProfileKey {
        public,
        storage,
        unsaved: unsaved::read(database, public).await,
        signer,
    })
}

/// A key that lasts until the window closes.
pub fn in_memory(secret: SecretKey) -> ProfileKey {
    ProfileKey {
        public: secret.public_bytes(),
        storage: KeyStorage::Memory,
        signer: Rc::new(secret.clone()),
        unsaved: Some(secret),
    }
}

/// A key in the safest form that this browser can store.
struct Keepable {
    record: JsValue,
    storage: KeyStorage,
    signer: Rc<dyn Signer>,
}

impl Keepable {
    /// Self-test: imports, stores, reads back, signs and verifies. If a step fails, the next form
    /// is tried. The test uses its own record name, so that it cannot damage a stored key.
    async fn of(database: &Database, secret: &SecretKey) -> Option<Self> {
        let test = format!("test of {}", secret.node_key());
        let found = match Self::in_web_crypto(database, &test, secret).await {
            Some(found) => Some(found),
            None => Self::sealed(database, &test, secret).await,
        };
        // If this fails, an unused record remains.
        let _ = database.remove(&test).await;
        found
    }

    async fn in_web_crypto(database: &Database, test: &str, secret: &SecretKey) -> Option<Self> {
        let imported = WebCryptoKey::import(secret).await?;
        if !imported.works(secret).await {
            return None;
        }
        let record = record(&secret.public_bytes()).ok()?;
        imported.write(&record).ok()?;
        database.put(test, &record).await.ok()?;
        let read_back = WebCryptoKey::read(&database.get(test).await.ok()?)?;
        let works = read_back.works(secret).await;
        works.then(|| Self {
            record,
            storage: KeyStorage::WebCrypto,
            signer: Rc::new(read_back),
        })
    }

    async fn sealed(database: &Database, test: &str, secret: &SecretKey) -> Option<Self> {
        let sealed = Sealed::of(secret).await?;
        let record = record(&secret.public_bytes()).ok()?;
        sealed.write(&record).ok()?;
        database.put(test, &record).await.ok()?;
        let read_back = database.get(test).await.ok()?;
        let opened = Sealed::read(&read_back).ok()?.open().await.ok()?;
        let works = opened.public_bytes() == secret.public_bytes();
        works.then(|| Self {
            record,
            storage: KeyStorage::Wrapped,
            signer: Rc::new(opened),
        })
    }

    /// The key to use after `record` was stored.
    fn kept(self, secret: SecretKey) -> ProfileKey {
        ProfileKey {
            public: secret.public_bytes(),
            storage: self.storage,
            unsaved: Some(secret),
            signer: self.signer,
        }
    }
}

fn record(public: &[u8; 32]) -> Result<JsValue, JsValue> {
    let record = Object::new();
    Reflect::set(
        &record,
        &PUBLIC.into(),
        &Uint8Array::from(public.as_slice()),
    )?;
    Ok(record.into())
}

/// Reads a field of `N` bytes from a stored record.
fn bytes<const N: usize>(record: &JsValue, name: &str) -> Result<[u8; N], KeyError> {
    let damaged = || KeyError::Damaged(format!("{name} is missing"));
    let value = Reflect::get(record, &name.into()).map_err(|_| damaged())?;
    if !value.is_instance_of::<Uint8Array>() {
        return Err(damaged());
    }
    Uint8Array::new(&value)
        .to_vec()
        .try_into()
        .map_err(|_| damaged())
}
