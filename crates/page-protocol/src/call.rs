//! Calls from a page to its submitter worker.
//!
//! A page sends a [`Request`] under a call number of its choice. The worker replies under that
//! number with any number of progress reports, and then with an answer or an error. A page that
//! loses interest cancels the call. The requests themselves are in [`requests`](crate::requests).
//!
//! A [`Frame`] keeps its body encoded. So the code for a request is only in the part of the pages
//! that makes it.

use crate::wire;
use js_sys::{Array, Uint8Array};
use serde::de::{DeserializeOwned, Error as _};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::cell::RefCell;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::Blob;

/// Something that a page can ask its worker to do. Implement it with [`request!`].
pub trait Request: Serialize + DeserializeOwned + 'static {
    /// Selects the worker's handler.
    const NAME: &'static str;
    /// What the worker reports before it answers.
    type Progress: Serialize + DeserializeOwned + 'static;
    type Answer: Serialize + DeserializeOwned + 'static;
}

/// The progress of a request that reports none, and the answer to one that lasts until it is
/// cancelled.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Never {}

/// Declares that a type is a [`Request`], with its answer and, optionally, its progress.
macro_rules! request {
    ($name:ident -> $answer:ty) => {
        request!($name -> $answer, progress: $crate::call::Never);
    };
    ($name:ident -> $answer:ty, progress: $progress:ty) => {
        impl $crate::call::Request for $name {
            const NAME: &'static str = stringify!($name);
            type Progress = $progress;
            type Answer = $answer;
        }
    };
}
pub(crate) use request;

/// Progress of work on a known number of bytes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ByteProgress {
    pub done: u64,
    pub total: u64,
}

/// A file in a request, an answer or a progress report. The browser passes it on without reading or
/// copying its content. A `File` keeps its name.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Attachment(pub Blob);

impl Attachment {
    pub fn new(file: impl Into<Blob>) -> Self {
        Self(file.into())
    }

    pub fn list(files: impl IntoIterator<Item = impl Into<Blob>>) -> Vec<Self> {
        files.into_iter().map(Self::new).collect()
    }

    pub fn blobs(attachments: Vec<Self>) -> Vec<Blob> {
        attachments.into_iter().map(|file| file.0).collect()
    }
}

thread_local! {
    /// The attachments of the body that is being encoded or decoded. In its bytes, an attachment is
    /// an index into this list. Serde has no other way to carry a value beside the bytes.
    static ATTACHMENTS: RefCell<Vec<Blob>> = const { RefCell::new(Vec::new()) };
}

impl Serialize for Attachment {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let index = ATTACHMENTS.with_borrow(Vec::len);
        ATTACHMENTS.with_borrow_mut(|blobs| blobs.push(self.0.clone()));
        index.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Attachment {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let index = usize::deserialize(deserializer)?;
        let blob = ATTACHMENTS.with_borrow(|blobs| blobs.get(index).cloned());
        blob.map(Self)
            .ok_or_else(|| D::Error::custom("an attachment is missing"))
    }
}

/// An encoded value, with its attachments.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Body {
    bytes: Vec<u8>,
    attachments: Vec<Blob>,
}

impl Body {
    pub fn encode<T: Serialize>(value: &T) -> Self {
        let bytes = wire::to_bytes(value);
        let attachments = ATTACHMENTS.take();
        Self { bytes, attachments }
    }

    /// `None` if it is no value of this type.
    pub fn decode<T: DeserializeOwned>(self) -> Option<T> {
        ATTACHMENTS.set(self.attachments);
        let value = wire::from_bytes(&self.bytes);
        ATTACHMENTS.take();
        value
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct CallId(pub u32);

/// The header of a frame from a page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ToWorker {
    /// The body is the request with this name.
    Call {
        id: CallId,
        name: String,
    },
    Cancel(CallId),
}

/// The header of a frame from a worker.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum FromWorker {
    /// The worker listens. Earlier frames to it are lost.
    Ready,
    Progress(CallId),
    Answer(CallId),
    /// The body is a [`PageError`](crate::submit::PageError).
    Error(CallId),
}

/// One message. It travels as an array of the header's bytes, the body's bytes and the attachments.
#[derive(Debug)]
pub struct Frame<H> {
    pub header: H,
    pub body: Body,
}

impl<H: Serialize + DeserializeOwned> Frame<H> {
    pub fn to_js(&self) -> JsValue {
        let header = Uint8Array::from(wire::to_bytes(&self.header).as_slice());
        let parts = Array::of2(&header, &Uint8Array::from(self.body.bytes.as_slice()));
        for blob in &self.body.attachments {
            parts.push(blob);
        }
        parts.into()
    }

    pub fn from_js(message: &JsValue) -> Option<Self> {
        let mut parts = message.dyn_ref::<Array>()?.iter();
        let header = parts.next()?.dyn_into::<Uint8Array>().ok()?.to_vec();
        let bytes = parts.next()?.dyn_into::<Uint8Array>().ok()?.to_vec();
        let attachments = parts.map(|part| part.dyn_into().ok());
        let attachments = attachments.collect::<Option<_>>()?;
        Some(Self {
            header: wire::from_bytes(&header)?,
            body: Body { bytes, attachments },
        })
    }
}
