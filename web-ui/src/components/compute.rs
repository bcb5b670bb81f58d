//! Parts of the home page that control this browser's node and say what it does.

pub(crate) mod buttons;
pub(crate) mod counts;
pub(crate) mod helped;
pub(crate) mod key;
pub(crate) mod limits;
pub(crate) mod name;
pub(crate) mod reason;
pub(crate) mod record;
mod schedule;
