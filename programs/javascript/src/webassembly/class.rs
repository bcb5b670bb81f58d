//! Makes Rust's types objects of the engine, so that its garbage collector frees them.

/// Implements `JsClass` and `Trace`. The fields are those that hold JavaScript values. The objects
/// have no prototype until `api.js` gives them one.
macro_rules! impl_class {
    ($class:ty, $name:literal, [$($field:ident),*] $(, { $($items:tt)+ })?) => {
        impl<'js> rquickjs::class::JsClass<'js> for $class {
            const NAME: &'static str = $name;
            type Mutable = rquickjs::class::Readable;

            fn prototype(_: &rquickjs::Ctx<'js>) -> rquickjs::Result<Option<rquickjs::Object<'js>>> {
                Ok(None)
            }

            fn constructor(
                _: &rquickjs::Ctx<'js>,
            ) -> rquickjs::Result<Option<rquickjs::Constructor<'js>>> {
                Ok(None)
            }

            $($($items)+)?
        }

        impl<'js> rquickjs::class::Trace<'js> for $class {
            fn trace<'a>(&self, _tracer: rquickjs::class::Tracer<'a, 'js>) {
                $(self.$field.trace(_tracer);)*
            }
        }
    };
}

pub(super) use impl_class;

use rquickjs::class::{Trace, Tracer};
use std::cell::RefCell;
use std::ops::Deref;

/// JavaScript values that can change.
#[derive(Debug, Default)]
pub(super) struct Traced<T>(RefCell<T>);

impl<T> Traced<T> {
    pub(super) const fn new(values: T) -> Self {
        Self(RefCell::new(values))
    }

    /// The collector keeps values that it cannot see.
    pub(super) fn trace<'js>(&self, tracer: Tracer<'_, 'js>)
    where
        T: Trace<'js>,
    {
        if let Ok(values) = self.0.try_borrow() {
            values.trace(tracer);
        }
    }
}

impl<T> Deref for Traced<T> {
    type Target = RefCell<T>;

    fn deref(&self) -> &RefCell<T> {
        &self.0
    }
}
