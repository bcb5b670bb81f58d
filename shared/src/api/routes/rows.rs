//! The macro in which the rows of the table are written.

/// Defines `ROWS`, and a function for each row. Rows are grouped by who may call them:
///
/// ```text
/// for [Owner, Token(Admin)] {
///     pause_job(id: JobId) = POST "jobs/{id}/pause" with PauseJob => JobView;
/// }
/// ```
///
/// The function's arguments fill the placeholders of the path, and `with TYPE` adds an argument for
/// a JSON body. With `uploads Raw`, the sender attaches the bytes itself. `query(NAME: TYPE)` after
/// the answer defines a method that adds this parameter. Routes with the same answer type share
/// these methods.
macro_rules! rows {
    ($(for $callers:tt {$(
        $(#[$doc:meta])*
        $name:ident($($part:ident: $part_type:ty),*) = $method:ident $path:literal
            $(uploads $raw:ident)? $(with $body:ty)? => $answer:ty
            $(, query($($parameter:ident: $parameter_type:ty),*))?;
    )*})*) => {
        $($(
            $(#[$doc])*
            pub fn $name($($part: $part_type,)* $(body: &$body)?) -> super::Request<$answer> {
                let path = format!($path $(, $part = super::request::percent_encoded(&$part))*);
                super::Request::new(stringify!($method), path)$(.with_body::<$body>(body))?
            }

            $(impl super::Request<$answer> {$(
                pub fn $parameter(self, value: impl super::QueryValue<$parameter_type>) -> Self {
                    self.with_parameter(stringify!($parameter), value.encoded())
                }
            )*})?
        )*)*

        pub(super) const ROWS: &[super::Route] = &[$($(super::Route {
            method: stringify!($method),
            path: $path,
            query: &[$($(stringify!($parameter)),*)?],
            body: stringify!($($raw)? $($body)?),
            answer: stringify!($answer),
            callers: &$callers,
        },)*)*];
    };
}

pub(super) use rows;
