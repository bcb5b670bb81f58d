//! Text for people: without hidden characters, with numbers and fuel in words, and as QR codes.

pub mod cell;
pub mod fuel_words;
pub mod json;
pub mod links;
pub mod number;
pub mod plain;
pub mod plural;
pub mod qr;
pub mod shell;
pub mod size_words;
pub mod time_words;
