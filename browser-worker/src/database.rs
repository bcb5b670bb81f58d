//! IndexedDB storage for values that outlive a page. Each database has one object store.

use crate::locks;
use js_sys::{Array, Function, Object, Promise, Reflect};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{
    DomException, IdbDatabase, IdbFactory, IdbObjectStore, IdbRequest, IdbTransaction,
    IdbTransactionMode,
};

const NAME: &str = "manyhands";
const STORE: &str = "values";

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DatabaseError {
    /// The browser stores no data for this site, for example because the user switched storage off.
    /// Nothing was stored earlier either.
    #[error("this browser keeps no data: {0}")]
    Forbidden(String),
    /// This attempt failed. Data that was stored earlier may still be there.
    #[error("this browser's storage does not answer: {0}")]
    Failed(String),
}

impl From<JsValue> for DatabaseError {
    fn from(error: JsValue) -> Self {
        let exception = error.dyn_ref::<DomException>();
        Self::Failed(exception.map_or_else(
            || format!("{error:?}"),
            |exception| format!("{}: {}", exception.name(), exception.message()),
        ))
    }
}

#[derive(Debug, Clone)]
pub struct Database(IdbDatabase);

impl Database {
    /// Opens the database for keys and other small values.
    pub async fn open() -> Result<Self, DatabaseError> {
        Self::open_named(NAME).await
    }

    /// Opens a database. Creates it if it does not exist.
    pub async fn open_named(name: &str) -> Result<Self, DatabaseError> {
        let factory: IdbFactory = Reflect::get(&js_sys::global(), &"indexedDB".into())?
            .dyn_into()
            .map_err(|_| DatabaseError::Forbidden("there is no IndexedDB".into()))?;
        let request = factory.open_with_u32(name, 1).map_err(open_error)?;
        let opened = request.clone();
        let upgrade = Closure::<dyn FnMut()>::new(move || {
            if let Ok(database) = opened.result()
                && let Ok(database) = database.dyn_into::<IdbDatabase>()
            {
                // Fails only if the store already exists.
                let _ = database.create_object_store(STORE);
            }
        });
        request.set_onupgradeneeded(Some(upgrade.as_ref().unchecked_ref()));
        let database = result_of(&request).await;
        request.set_onupgradeneeded(None);

        // Chromium reports blocked storage like a temporary failure. Its locks tell them apart.
        if database.is_err()
            && locks::held()
                .await
                .is_err_and(|error| locks::is_refusal(&error))
        {
            return Err(forbidden());
        }
        database?
            .dyn_into()
            .map(Self)
            .map_err(|_| DatabaseError::Failed("it does not open".into()))
    }

    /// Returns the value with this name, or `undefined`.
    pub async fn get(&self, name: &str) -> Result<JsValue, DatabaseError> {
        let request = self
            .store(IdbTransactionMode::Readonly)?
            .get(&name.into())?;
        result_of(&request).await
    }

    /// Returns the values that these names have at one moment.
    pub async fn get_many(&self, names: &[String]) -> Result<Vec<JsValue>, DatabaseError> {
        let store = self.store(IdbTransactionMode::Readonly)?;
        let requests = names.iter().map(|name| store.get(&name.into()));
        let requests = requests.collect::<Result<Vec<_>, _>>()?;
        // The requests of a transaction run in order (Indexed Database API 3.0, "Transaction
        // lifecycle").
        if let Some(last) = requests.last() {
            result_of(last).await?;
        }
        let values = requests.iter().map(IdbRequest::result);
        Ok(values.collect::<Result<_, _>>()?)
    }

    /// All names that have a value, sorted.
    pub async fn names(&self) -> Result<Vec<String>, DatabaseError> {
        let store = self.store(IdbTransactionMode::Readonly)?;
        let names = result_of(&store.get_all_keys()?).await?;
        let names = Array::from(&names);
        Ok(names.iter().filter_map(|name| name.as_string()).collect())
    }

    /// Stores or replaces a value. It may not be on the disk yet when this returns. Fails if the
    /// browser cannot store this kind of value.
    pub async fn put(&self, name: &str, value: &JsValue) -> Result<(), DatabaseError> {
        let store = self.store(IdbTransactionMode::Readwrite)?;
        result_of(store.put_with_key(value, &name.into())?.as_ref()).await?;
        Ok(())
    }

    /// Stores a value under a new name and waits until it is on the disk. Fails if the name already
    /// has a value, which then stays.
    pub async fn add(&self, name: &str, value: &JsValue) -> Result<(), DatabaseError> {
        self.write(|store| store.add_with_key(value, &name.into()))
            .await
    }

    /// Stores or replaces a value and waits until it is on the disk.
    pub async fn replace(&self, name: &str, value: &JsValue) -> Result<(), DatabaseError> {
        self.write(|store| store.put_with_key(value, &name.into()))
            .await
    }

    /// Removes a value, if there is one.
    pub async fn remove(&self, name: &str) -> Result<(), DatabaseError> {
        self.write(|store| store.delete(&name.into())).await
    }

    /// Stores the values and removes the names that have `None`. Makes all of these changes or
    /// none, and waits until they are on the disk.
    pub async fn change_many(
        &self,
        changes: &[(String, Option<JsValue>)],
    ) -> Result<(), DatabaseError> {
        self.write(|store| {
            for (name, value) in changes {
                match value {
                    Some(value) => store.put_with_key(value, &name.into())?,
                    None => store.delete(&name.into())?,
                };
            }
            Ok(())
        })
        .await
    }

    /// Runs a change in its own transaction and waits until it is on the disk.
    async fn write<T>(
        &self,
        change: impl FnOnce(&IdbObjectStore) -> Result<T, JsValue>,
    ) -> Result<(), DatabaseError> {
        let options = Object::new();
        Reflect::set(&options, &"durability".into(), &"strict".into())?;
        // web-sys offers the parameter `options` only as an unstable interface, so `transaction` is
        // called by name. Browsers that do not know the parameter ignore it.
        let begin: Function = Reflect::get(&self.0, &"transaction".into())?.dyn_into()?;
        let transaction: IdbTransaction = begin
            .call3(&self.0, &STORE.into(), &"readwrite".into(), &options)?
            .dyn_into()?;
        if let Err(error) = change(&transaction.object_store(STORE)?) {
            // Otherwise the browser would commit the requests before the one that has failed.
            transaction.abort()?;
            return Err(error.into());
        }
        let ended = Promise::new(&mut |resolve, reject| {
            transaction.set_oncomplete(Some(&resolve));
            transaction.set_onabort(Some(&reject));
        });
        let ended = JsFuture::from(ended).await;
        transaction.set_oncomplete(None);
        transaction.set_onabort(None);
        match (ended, transaction.error()) {
            (Ok(_), _) => Ok(()),
            (Err(_), Some(error)) => Err(JsValue::from(error).into()),
            (Err(_), None) => Err(DatabaseError::Failed("the change was given up".into())),
        }
    }

    fn store(&self, mode: IdbTransactionMode) -> Result<IdbObjectStore, DatabaseError> {
        let transaction = self.0.transaction_with_str_and_mode(STORE, mode)?;
        Ok(transaction.object_store(STORE)?)
    }
}

/// Interprets an exception of `open`. A `SecurityError` means that the site may not store data
/// (Indexed Database API 3.0, section 4.3). Errors that arrive later as events do not mean that:
/// browsers also report `UnknownError` for temporary failures.
fn open_error(error: JsValue) -> DatabaseError {
    let exception = error.dyn_ref::<DomException>();
    if exception.is_some_and(|exception| exception.name() == "SecurityError") {
        return forbidden();
    }
    error.into()
}

fn forbidden() -> DatabaseError {
    DatabaseError::Forbidden("the site may not keep data".into())
}

/// Waits for a request and returns its result.
async fn result_of(request: &IdbRequest) -> Result<JsValue, DatabaseError> {
    let promise = Promise::new(&mut |resolve, reject| {
        request.set_onsuccess(Some(&resolve));
        request.set_onerror(Some(&reject));
    });
    let outcome = JsFuture::from(promise).await;
    request.set_onsuccess(None);
    request.set_onerror(None);
    match outcome {
        Ok(_) => Ok(request.result()?),
        Err(_) => Err(match request.error() {
            Ok(Some(error)) => JsValue::from(error).into(),
            _ => DatabaseError::Failed("there is no answer".into()),
        }),
    }
}
