//! The pages for submitters keep what was entered, and show the server's state.

mod editor;
mod entries;
mod lists;
