//! Draws the picture of a job while its parts arrive.

use js_sys::Uint8Array;
use shared::pixels::{GrowingPicture, Pixels};
use shared::program::picture::PictureShape;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::Blob;

/// The picture so far, and the parts that are not drawn yet.
pub(super) struct Drawing(Rc<Inner>);

struct Inner {
    /// `None` until its shape is known.
    picture: RefCell<Option<GrowingPicture>>,
    parts: RefCell<Vec<Blob>>,
    is_drawing: Cell<bool>,
    show: Box<dyn Fn(Pixels)>,
}

impl Drawing {
    /// `show` gets the picture whenever it has changed.
    pub(super) fn new(show: impl Fn(Pixels) + 'static) -> Self {
        Self(Rc::new(Inner {
            picture: RefCell::default(),
            parts: RefCell::default(),
            is_drawing: Cell::new(false),
            show: Box::new(show),
        }))
    }

    /// Shows the empty picture, unless the shape was known before.
    pub(super) fn set_shape(&self, shape: PictureShape) {
        if self.0.picture.borrow().is_none() {
            *self.0.picture.borrow_mut() = Some(GrowingPicture::new(shape));
            self.0.show();
            self.draw();
        }
    }

    /// Adds the verified output of a task.
    pub(super) fn add(&self, part: Blob) {
        self.0.parts.borrow_mut().push(part);
        self.draw();
    }

    /// Draws what has arrived. Parts that arrive meanwhile are drawn together, so that a page that
    /// gets many at once draws itself only a few times.
    fn draw(&self) {
        if self.0.picture.borrow().is_none() || self.0.is_drawing.replace(true) {
            return;
        }
        let inner = Rc::clone(&self.0);
        spawn_local(async move {
            loop {
                let parts = inner.parts.take();
                if parts.is_empty() {
                    break;
                }
                for part in parts {
                    // A blob in memory can be read.
                    if let Ok(bytes) = JsFuture::from(part.array_buffer()).await {
                        inner.add(&Uint8Array::new(&bytes).to_vec());
                    }
                }
                inner.show();
            }
            inner.is_drawing.set(false);
        });
    }
}

impl Inner {
    fn add(&self, output: &[u8]) {
        if let Some(picture) = &mut *self.picture.borrow_mut() {
            // An output that is no part of the picture leaves a gap in it.
            picture.add(output);
        }
    }

    fn show(&self) {
        let pixels = self.picture.borrow().as_ref().map(GrowingPicture::pixels);
        if let Some(pixels) = pixels {
            (self.show)(pixels);
        }
    }
}
